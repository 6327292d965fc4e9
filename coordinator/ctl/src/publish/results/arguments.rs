//! The arguments of the `parikshactl exam` subcommands for an exam's result.

use std::path::PathBuf;

use clap::{ArgGroup, Subcommand};
use ops_api::close::screening::FALSE_LEADS_MAX;
use protocol::ids::CandidateId;

use super::adjustments::{AnnulOptions, AwardOptions, RevokeOptions};

#[derive(Debug, Subcommand)]
pub(crate) enum ExamResultCommand {
    /// Shows an exam's pass marks, tie-breaks and scale, or replaces them by a file's; that takes two officers
    Rules(RulesOptions),
    /// Keeps results back until they are reinstated; takes two officers
    Withhold(OrderOptions),
    /// Gives candidates no result, and leaves them out of everybody's rank; takes two officers
    Disqualify(OrderOptions),
    /// Ends a withholding or a disqualification; takes two officers
    Reinstate(OrderOptions),
    /// Makes the attempts at an exam centre, or of some candidates, count for nobody; takes two officers
    ///
    /// Their status is `cancelled` unless a resit follows, which `sitting resit` plans.
    Annul(AnnulOptions),
    /// Gives candidates marks, which every result shows separately; takes two officers
    ///
    /// The marks are added after normalisation, and no total passes its maximum.
    Award(AwardOptions),
    /// Ends one annulment or award; takes two officers
    Revoke(RevokeOptions),
    /// Lists an exam's orders, with the number of each annulment and award
    Orders {
        /// The exam's name, as `exam list` shows it
        exam: String,
    },
    /// Counts a closed exam's results, says what blocks them, and writes their list
    Results(ListOptions),
    /// Looks for copying and implausible speed in a closed exam, and opens a case for each lead
    ///
    /// A lead is for a committee to look at. It is never a verdict, and changes no result.
    Screen(ScreenOptions),
    /// Explains one result: each question, each key correction, the rule and the status
    Explain {
        /// The exam's name, as `exam list` shows it
        exam: String,
        /// The number on the admit card
        candidate: CandidateId,
        /// As this publication declared it [default: as it would be declared now]
        #[arg(long, value_name = "NUMBER")]
        publication: Option<u32>,
    },
}

#[derive(Debug, clap::Args)]
pub(crate) struct RulesOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// All of the new rules. Without a file, the present ones are printed in this form
    #[arg(value_name = "RULES.toml")]
    pub(super) file: Option<PathBuf>,
    /// Only show what the rules would do
    #[arg(long, requires = "file")]
    pub(super) dry_run: bool,
}

#[derive(Debug, clap::Args)]
#[command(group(ArgGroup::new("whom").required(true).multiple(true)))]
pub(crate) struct OrderOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// The numbers on their admit cards
    #[arg(group = "whom", value_name = "CANDIDATE", value_delimiter = ',')]
    pub(super) candidates: Vec<CandidateId>,
    /// CSV or a workbook with the column number or application; or one candidate number on each line
    #[arg(long, group = "whom", value_name = "FILE")]
    pub(super) file: Option<PathBuf>,
    #[command(flatten)]
    pub(super) columns: crate::prepare::import_flags::ColumnFlags,
    /// Why. Each of the candidates may read it, and so may the auditor
    #[arg(long, value_name = "TEXT")]
    pub(super) reason: String,
    /// Disqualify or reinstate them in these other exams too; the preview lists them
    #[arg(long, value_name = "EXAMS", value_delimiter = ',')]
    pub(super) also: Vec<String>,
    /// Only show whom it would concern
    #[arg(long)]
    pub(super) dry_run: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ListOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// The file for the list (mode 0600): CSV where the name ends in .csv, a workbook in .xlsx, a page to print in .html
    #[arg(long, value_name = "FILE")]
    pub(super) out: Option<PathBuf>,
    /// As this publication declared them [default: as they would be declared now]
    #[arg(long, value_name = "NUMBER")]
    pub(super) publication: Option<u32>,
    /// For a page to print: only the candidates of the district with this name
    #[arg(long, requires = "out")]
    pub(super) district: Option<String>,
    /// For a page to print: no names and application numbers, which would show whose answers the auditor's set has
    #[arg(long, requires = "out")]
    pub(super) without_names: bool,
    /// Count by exam centre. With --out, the file has only these counts, and no candidate's name or number
    #[arg(long, conflicts_with_all = ["district", "without_names"])]
    pub(super) by_venue: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ScreenOptions {
    /// The exam's name, as `exam list` shows it
    pub(super) exam: String,
    /// The file for the leads, with each pair's seats and answers (mode 0600): CSV, or a workbook where the name ends in .xlsx
    #[arg(long, value_name = "FILE")]
    pub(super) out: Option<PathBuf>,
    /// Look wider, and accept so many false leads: a whole number up to 100 [default: an honest exam names nobody in 19 of 20 cases]
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..=i64::from(FALSE_LEADS_MAX)))]
    pub(super) false_leads: Option<u32>,
    /// Only show the leads, and open no case
    #[arg(long)]
    pub(super) dry_run: bool,
}
