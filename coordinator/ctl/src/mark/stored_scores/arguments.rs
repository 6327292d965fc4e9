//! The command line of `parikshactl result`.

use std::path::PathBuf;

use clap::{
    Args, Subcommand, ValueEnum,
    builder::{PossibleValuesParser, TypedValueParser},
};
use protocol::ids::{CandidateId, ItemNo, SittingId};

/// Scores, exports, comparisons.
#[derive(Debug, Subcommand)]
pub(crate) enum ResultCommand {
    /// Scores every attempt of a sitting by the latest answer key and the marks that people gave
    Score {
        /// The sitting's number
        sitting: SittingId,
        /// Count responses that came after the deadline
        #[arg(long)]
        count_late: bool,
    },
    /// Writes the results of a sitting; with --dir all of its tables and a manifest with their hashes
    Export(ExportOptions),
    /// Lists the sets of scores: one for each answer key version that the sitting was scored by
    Versions {
        /// The sitting's number
        sitting: SittingId,
    },
    /// Lists each candidate whose marks differ between two answer key versions, and by what
    Compare {
        /// The sitting's number
        sitting: SittingId,
        /// The answer key version before
        #[arg(long)]
        from: u16,
        /// The answer key version after
        #[arg(long)]
        to: u16,
    },
    /// Writes the merit list of several sittings, by percentile within each (CSV)
    Normalise {
        /// The sittings' numbers, e.g. 1,2,3
        #[arg(long, value_delimiter = ',', required = true)]
        sittings: Vec<SittingId>,
        /// Into a file (created with mode 0600) instead of stdout; a workbook where its name ends in .xlsx
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Corrects one candidate's name or roll number in the results of a sitting, and leaves the roster as it is
    CorrectName {
        /// The sitting's number
        sitting: SittingId,
        /// The candidate's number
        candidate: CandidateId,
        /// The right name
        #[arg(long, required_unless_present = "roll")]
        name: Option<String>,
        /// The right roll number
        #[arg(long)]
        roll: Option<String>,
    },
}

/// The commands of `parikshactl sitting` that report on its answers.
#[derive(Debug, Subcommand)]
pub(crate) enum ReportCommand {
    /// Shows how hard each question was, and whether it told strong candidates from weak
    ///
    /// The terminal and a workbook get a summary. JSON has every answer's count, also by district.
    Analyse {
        /// The sitting's number
        sitting: SittingId,
        /// Use this version of the answer key [default: that of the current scores]
        #[arg(long)]
        key_version: Option<u16>,
        /// Into a file (created with mode 0600): everything as JSON, or the table as a workbook where the name ends in .xlsx
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Checks that every candidate and every confirmed answer is accounted for
    ///
    /// The report must end with `balances`. Otherwise it lists the differences by candidate, and the exit code is 6.
    Reconcile {
        /// The sitting's number
        sitting: SittingId,
    },
}

/// The commands of `parikshactl marks` for answers under review.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewCommand {
    /// Shows the answers that wait for a person's decision, because a question has two or the key cannot judge them
    Review {
        /// The sitting's number
        sitting: SittingId,
    },
    /// Decides an answer under review; a later decision replaces an earlier one, and both are kept
    Decide {
        /// The sitting's number
        sitting: SittingId,
        /// The candidate's number
        candidate: CandidateId,
        /// The question's number in the paper
        #[arg(value_name = "QUESTION")]
        item: ItemNo,
        /// The answer that counts, by its id in `marks review`
        #[arg(long, value_name = "ID", required_unless_present = "marks")]
        answer: Option<String>,
        /// The marks for an answer that the key cannot judge
        #[arg(long)]
        marks: Option<String>,
        /// The reason, for the record: up to 130 letters of Marathi or Hindi, 390 of English
        #[arg(long)]
        reason: String,
    },
}

/// What is exported, and how.
#[derive(Debug, Args)]
pub(crate) struct ExportOptions {
    /// The sitting's number
    pub(super) sitting: SittingId,
    /// The format [default: csv, or json with --json]
    #[arg(long, value_enum)]
    pub(super) format: Option<ExportFormat>,
    /// Into a file (created with mode 0600) instead of stdout; a workbook where its name ends in .xlsx
    #[arg(long, value_name = "FILE", conflicts_with = "dir")]
    pub(super) out: Option<PathBuf>,
    /// Into a folder: results, responses, events, marks and manifest.json, as csv, xlsx or parquet
    #[arg(long, value_name = "DIR")]
    pub(super) dir: Option<PathBuf>,
    /// Use this version of the answer key [default: that of the current scores]
    #[arg(long)]
    pub(super) key_version: Option<u16>,
}

#[derive(Debug, Args)]
pub(crate) struct RecordsOptions {
    /// The sitting's number
    pub(super) sitting: SittingId,
    /// A new folder, which only you can read
    #[arg(long, value_name = "DIR")]
    pub(super) out: PathBuf,
    /// The tables' format; a workbook holds at most 1,048,576 rows
    #[arg(long, default_value = "csv", value_parser = table_format())]
    pub(super) format: ExportFormat,
}

/// A form of tables.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ExportFormat {
    /// With a header line
    Csv,
    /// One array
    Json,
    /// Workbooks for Excel and LibreOffice, in which names and roll numbers stay text
    Xlsx,
    /// Typed, compressed columns; with --dir
    Parquet,
}

fn table_format() -> impl TypedValueParser<Value = ExportFormat> {
    PossibleValuesParser::new(["csv", "xlsx", "parquet"]).try_map(|name| ExportFormat::from_str(&name, false))
}

impl ResultCommand {
    /// Returns the sittings whose stored scores or ranks the command outputs.
    pub(super) fn scored_sittings(&self) -> &[SittingId] {
        match self {
            Self::Normalise { sittings, .. } => sittings,
            Self::Score { sitting, .. }
            | Self::Compare { sitting, .. }
            | Self::Export(ExportOptions { sitting, .. }) => std::slice::from_ref(sitting),
            Self::Versions { .. } | Self::CorrectName { .. } => &[],
        }
    }
}

impl ExportFormat {
    pub(super) fn ending(self) -> &'static str {
        match self {
            Self::Csv => "csv",
            Self::Json => "json",
            Self::Xlsx => "xlsx",
            Self::Parquet => "parquet",
        }
    }
}
