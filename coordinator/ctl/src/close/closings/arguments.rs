//! The arguments of the `parikshactl exam` subcommands for a closing and its exceptions.

use std::path::PathBuf;

use clap::{ArgGroup, Subcommand};
use protocol::ids::{CandidateId, SittingId};

#[derive(Debug, Subcommand)]
pub(crate) enum ClosingCommand {
    /// Closes an exam: writes and signs its answer sheets, and opens its answer keys; takes two officers
    ///
    /// Shows what the closing finds, and gives your approval. After the second approval it waits until the sheets are signed. On an exam
    /// that is closed already it only writes the folder; after a resit it closes that.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Close(CloseOptions),
    /// Late answers and changed details of a closed exam; two officers admit them
    #[command(subcommand)]
    Exception(ExceptionCommand),
    /// Moves ended sittings that have no exam into one, so that they can be closed; takes two officers
    ///
    /// Their reserves, their resits and all sittings of their papers come with them.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Adopt {
        /// The exam's name, as `exam list` shows it
        name: String,
        /// Their numbers, such as 1,2
        #[arg(long, required = true, value_delimiter = ',')]
        sittings: Vec<SittingId>,
        /// Only check that it is possible, and say what it would do
        #[arg(long)]
        dry_run: bool,
    },
    /// Gives a main server that was restored from an older backup its closing and exceptions back, or one publication
    ///
    /// First the closing, then each publication in its order. What the main server has stays as it is. If the command breaks off, run it
    /// again: it continues.
    TakeBack {
        /// The exam's name, as `exam list` shows it
        name: String,
        /// What `exam close --out` wrote last, or what `exam publish --out` wrote
        #[arg(value_name = "DIR")]
        folder: PathBuf,
    },
    /// Checks the signatures, sheets and names of a closing; works offline
    ///
    /// Compare the key and the roots that it prints with those that the observer took away.
    Verify {
        /// What `exam close --out` wrote, or one observer's file
        #[arg(value_name = "DIR|FILE")]
        path: PathBuf,
    },
}

#[derive(Debug, clap::Args)]
pub(crate) struct CloseOptions {
    /// Its name, as `exam list` shows it
    pub(super) name: String,
    /// The folder for the observer's file, the sheets and the names; a file that differs is never written over
    #[arg(long, value_name = "DIR")]
    pub(super) out: Option<PathBuf>,
    /// Only show what a closing would find
    #[arg(long)]
    pub(super) dry_run: bool,
    /// The six digits in your authenticator app. They may lapse during a long preview [default: asked for after it, or a line on stdin]
    #[arg(long, value_name = "DIGITS")]
    pub(super) code: Option<String>,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ExceptionCommand {
    /// Lists an exam's closings and exceptions, and the answers that do not count yet
    List {
        /// The exam's name, as `exam list` shows it
        name: String,
    },
    /// Changes answer sheets of a closed exam; takes two officers
    ///
    /// Afterwards write the board's folder again. The next publication lists the exception.
    ///
    /// This cannot be undone. --dry-run checks it first.
    Add(Box<AddOptions>),
}

#[derive(Debug, clap::Args)]
#[command(group(ArgGroup::new("admit").required(true)), group(ArgGroup::new("detail").multiple(true)))]
pub(crate) struct AddOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// Why. It leaves the board with the observer's file, so name candidates by number
    #[arg(long, value_name = "TEXT")]
    pub(super) reason: String,
    /// Admits what this district's exam servers recorded until the closing, and delivered after it
    #[arg(long, group = "admit", value_name = "DISTRICT", conflicts_with = "detail")]
    pub(super) logs: Option<String>,
    /// Admits all that was recorded of these candidates, also after the closing
    #[arg(
        long,
        group = "admit",
        value_name = "NUMBERS",
        value_delimiter = ',',
        conflicts_with = "detail"
    )]
    pub(super) attempts: Vec<CandidateId>,
    /// Like --attempts, plus answers saved after the end
    #[arg(
        long,
        group = "admit",
        value_name = "NUMBERS",
        value_delimiter = ',',
        conflicts_with = "detail"
    )]
    pub(super) late_answers: Vec<CandidateId>,
    /// Changes the details of up to 500 candidates: a CSV file with the column number, and any of name, roll, category, disability,
    /// gender, `date_of_birth`, `mothers_name` and medium. An empty cell changes nothing
    #[arg(long, group = "admit", value_name = "DETAILS.csv", conflicts_with = "detail")]
    pub(super) file: Option<PathBuf>,
    #[command(flatten)]
    pub(super) columns: crate::prepare::import_flags::ColumnFlags,
    /// Gives this candidate the details that follow
    #[arg(long, group = "admit", value_name = "NUMBER", requires = "detail")]
    pub(super) candidate: Option<CandidateId>,
    /// Their name
    #[arg(long, group = "detail")]
    pub(super) name: Option<String>,
    /// The board's own number for them, from the column `roll`; "" for none
    #[arg(long, group = "detail")]
    pub(super) roll: Option<String>,
    /// Their category; "" for none
    #[arg(long, group = "detail")]
    pub(super) category: Option<String>,
    /// Whether they have a disability
    #[arg(long, group = "detail", value_name = "yes|no", value_parser = yes_or_no)]
    pub(super) disability: Option<bool>,
    /// Their gender; "" for none
    #[arg(long, group = "detail")]
    pub(super) gender: Option<String>,
    /// Such as 1980-01-31; "" for none
    #[arg(long, group = "detail", value_name = "DATE")]
    pub(super) date_of_birth: Option<String>,
    /// Their mother's name; "" for none
    #[arg(long, group = "detail", value_name = "NAME")]
    pub(super) mothers_name: Option<String>,
    /// The code of their medium, such as mr
    #[arg(long, group = "detail", value_name = "CODE")]
    pub(super) medium: Option<String>,
    /// Give them the new name, date of birth and mother's name in these other exams too
    #[arg(long, value_name = "EXAMS", value_delimiter = ',')]
    pub(super) also: Vec<String>,
    /// Only show which sheets would change
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Write the board's folder here, if yours is the second approval
    #[arg(long, value_name = "DIR")]
    pub(super) out: Option<PathBuf>,
}

fn yes_or_no(text: &str) -> Result<bool, &'static str> {
    match text.to_lowercase().as_str() {
        "yes" => Ok(true),
        "no" => Ok(false),
        _ => Err("write yes or no"),
    }
}
