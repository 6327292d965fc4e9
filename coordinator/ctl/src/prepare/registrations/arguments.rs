//! The arguments of `parikshactl roster`, and of the `candidate` commands that work on a whole list.

use std::path::PathBuf;

use clap::Subcommand;
use protocol::ids::SittingId;

use super::{applicants::ExamFlags, cards::CardsOptions};
use crate::prepare::import_flags::ColumnFlags;

#[derive(Debug, Subcommand)]
pub(crate) enum RosterCommand {
    /// Imports candidates from a CSV file, a spreadsheet (.xlsx) or a OneRoster zip
    ///
    /// The first line of a CSV file or spreadsheet names its columns: number, name, roll, district, batch, disability,
    /// extra_minutes_per_hour, access_code, slot, centre, hall, seat, needs, medium, electives; number is required, and name and district
    /// for who is new. Needs are scribe, letters, contrast and reader, with commas between them.
    ///
    /// Nothing is imported while any line has an error, unless --partial is given. A candidate without an access_code
    /// in the file who is not registered yet gets a new code; these are written to --codes, once: the main server keeps
    /// only a keyed hash. A registered candidate keeps the code they have.
    Import {
        #[command(flatten)]
        flags: Box<Import>,
        /// The file corrects the names of people who sat these sittings: their results take the names and roll numbers that it changes
        #[arg(
            long,
            value_name = "SITTINGS",
            value_delimiter = ',',
            conflicts_with = "replace_codes"
        )]
        correct_results: Vec<SittingId>,
    },
    /// Shows what an import of the file would change, and its errors; changes nothing
    Preview {
        /// The file
        file: PathBuf,
        #[command(flatten)]
        columns: ColumnFlags,
    },
    /// Prints the first line of a roster: the names of its columns
    Template,
}

/// The commands of `parikshactl candidate` that work on a whole list.
#[derive(Debug, Subcommand)]
pub(crate) enum ListCommand {
    /// Registers a list of applicants for exams, from a CSV file or a workbook
    ///
    /// The column `application` identifies each person, and new people get candidate numbers. Other columns are name, district, exam,
    /// preference, medium, electives, category, disability, needs, gender, `date_of_birth` and `mothers_name`. People whom the file
    /// lacks stay registered.
    ///
    /// New access codes are written to --codes before anything is sent. Keep that file: the main server has only their hashes. If an
    /// import breaks off, run it again with another file for --codes, and keep both.
    ///
    /// Nothing is imported while a line has an error, unless you give --partial. In a terminal the command asks what an unknown value
    /// means. In a script it ends with exit code 5, and prints the flags to add.
    Import {
        #[command(flatten)]
        flags: Box<Import>,
        #[command(flatten)]
        exams: Box<ExamFlags>,
    },
    /// Makes admit cards as PDF, each with the access code and a QR code for signing in
    ///
    /// It needs the program pariksha-cards, and the fonts of fonts-noto-core. It names the people who get no card, and --json lists them all.
    Cards(Box<CardsOptions>),
}

#[derive(Debug, clap::Args)]
pub(crate) struct Import {
    /// The file
    pub(super) file: PathBuf,
    #[command(flatten)]
    pub(super) columns: ColumnFlags,
    /// Only show what would change
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Import the good lines and list the others
    #[arg(long)]
    pub(super) partial: bool,
    /// Where to write new access codes (created with mode 0600; must not exist); a workbook where the name ends in .xlsx
    #[arg(long, value_name = "OUT.csv")]
    pub(super) codes: Option<PathBuf>,
    /// Make a new code for registered candidates too: their printed codes stop working
    #[arg(long, requires = "codes")]
    pub(super) replace_codes: bool,
}
