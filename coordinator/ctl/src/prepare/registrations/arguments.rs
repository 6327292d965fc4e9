//! The arguments of the `parikshactl candidate` commands that work on a whole list.

use std::path::PathBuf;

use clap::Subcommand;

use super::{applicants::ExamFlags, cards::CardsOptions};
use crate::prepare::import_flags::ColumnFlags;

/// The commands of `parikshactl candidate` that work on a whole list.
#[derive(Debug, Subcommand)]
pub(crate) enum ListCommand {
    /// Registers a list of applicants for exams, from a CSV file, a workbook or a OneRoster zip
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
