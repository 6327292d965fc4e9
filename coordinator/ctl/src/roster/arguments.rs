//! `parikshactl roster …` as it is typed.

use std::path::PathBuf;

use clap::Subcommand;
use protocol::ids::SittingId;

use super::{applicants::ExamFlags, cards::CardsOptions};
use crate::import_flags::ColumnFlags;

#[derive(Debug, Subcommand)]
pub(crate) enum RosterCommand {
    /// Imports candidates from a CSV file, a spreadsheet (.xlsx) or a OneRoster zip
    ///
    /// The first line of a CSV file or spreadsheet names its columns: number, name, roll, district, batch, disability,
    /// extra_minutes_per_hour, access_code, slot, centre, hall, seat, needs, medium, electives; number is required, and name and district
    /// for who is new. Needs are scribe, letters, contrast and reader, with commas between them.
    ///
    /// Nothing is imported while any line has an error, unless --partial is given. A candidate without an access_code
    /// in the file who is not registered yet gets a new code; these are written to --codes, once: the centre keeps
    /// only a keyed hash. A registered candidate keeps the code they have.
    ///
    /// With --exam the file is an application site's export. Its key is the column application, and new people get candidate numbers. It
    /// may also have exam, preference, category, gender, date_of_birth, mothers_name, sitting and venue. Other exams and the roster stay.
    Import(Box<Import>),
    /// Shows what an import of the file would change, and its errors; changes nothing
    Preview {
        /// The file
        file: PathBuf,
        #[command(flatten)]
        columns: ColumnFlags,
        #[command(flatten)]
        exams: ExamFlags,
    },
    /// Prints the first line of a roster: the names of its columns
    Template,
    /// Makes admit cards as PDF, with each candidate's access code and a QR code to sign in at
    ///
    /// The access codes come from the codes files. Typeset by pariksha-cards, in fonts that are installed on this machine.
    Cards(CardsOptions),
}

#[derive(Debug, clap::Args)]
pub(crate) struct Import {
    /// The file
    pub(super) file: PathBuf,
    #[command(flatten)]
    pub(super) columns: ColumnFlags,
    #[command(flatten)]
    pub(super) exams: ExamFlags,
    /// Only show what would change, as `roster preview` does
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
    /// The file corrects the names of people who sat these sittings: their results take the names and roll numbers that it changes
    #[arg(
            long,
            value_name = "SITTINGS",
            value_delimiter = ',',
            conflicts_with_all = ["replace_codes", "exams"]
        )]
    pub(super) correct_results: Vec<SittingId>,
}
