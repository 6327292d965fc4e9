//! The arguments of `parikshactl exam`.

use std::path::PathBuf;

use clap::{ArgGroup, Subcommand};

use crate::{
    close::closings::ClosingCommand,
    publish::{publications::PublicationCommand, results::ExamResultCommand},
    times,
};

#[derive(Debug, Subcommand)]
pub(crate) enum ExamCommand {
    /// Creates an exam: what people register for, and get one result in
    Create {
        /// What commands call it, such as tet-1; it never changes
        name: String,
        /// The title that candidates see
        #[arg(long)]
        title: String,
        /// The board's name on the admit cards [default: that of `board set`, else of the newest exam, else the installation's name]
        #[arg(long)]
        board: Option<String>,
        /// How long before a sitting opens its candidates must be at the exam centre [default: 60m]
        #[arg(long, value_name = "DURATION", value_parser = minutes)]
        report_before: Option<u16>,
    },
    /// Changes what an exam's admit cards say about it, or whether it needs locked computers
    #[command(group(ArgGroup::new("change").required(true).multiple(true)))]
    Set {
        /// Its name, as `exam list` shows it
        name: String,
        /// The title that candidates see
        #[arg(long, group = "change")]
        title: Option<String>,
        /// The board's name on the admit cards
        #[arg(long, group = "change")]
        board: Option<String>,
        /// How long before a sitting opens its candidates must be at the exam centre, such as 90m
        #[arg(long, group = "change", value_name = "DURATION", value_parser = minutes)]
        report_before: Option<u16>,
        /// Whether candidates can begin only with the exam stick or in Safe Exam Browser; a new exam has `no`, and going back to it takes two officers
        #[arg(long, group = "change", value_name = "yes|no", value_parser = yes_or_no)]
        lock: Option<bool>,
    },
    /// Writes the files for Safe Exam Browser, one for each exam server, and prints the passwords that end it
    Seb(SebOptions),
    /// Lists the exams, the newest first
    List,
    /// Says where an exam stands, what comes next, and what is wrong
    Show {
        /// Its name, as `exam list` shows it
        name: String,
    },
    /// Draws a sitting, an exam centre, a hall and a seat for everybody who has none
    ///
    /// The same seed, registrations, sittings and exam centres give the same seats. People who stay without a seat are a warning, not a
    /// failure.
    Allot(AllotOptions),
    /// Takes seats back, so that `exam allot` gives new ones; those of sittings that have opened stay
    ///
    /// Without --district or --venue, it takes back every seat. Admit cards must be made again after the next draw.
    Unseat {
        /// Its name, as `exam list` shows it
        name: String,
        #[command(flatten)]
        among: Among,
    },
    /// Schedules the release of every shift's paper, each before its own sitting; it takes two officers
    Schedule(ScheduleOptions),
    /// Writes one of an exam's lists
    Export(ExportOptions),
    #[command(flatten)]
    Closing(ClosingCommand),
    #[command(flatten)]
    Result(ExamResultCommand),
    #[command(flatten)]
    Publication(PublicationCommand),
}

#[derive(Debug, clap::Args)]
pub(crate) struct AllotOptions {
    /// Its name, as `exam list` shows it. Name all exams of one day, in any order, to draw them together
    #[arg(required = true, value_name = "NAME")]
    pub(super) names: Vec<String>,
    /// The seed of a draw to repeat. Where two officers approve, only a dry run uses it [default: a random one, which is printed]
    #[arg(long)]
    pub(super) seed: Option<u64>,
    /// The share of each hall's computers that nobody gets, up to 50% [default: 10%]
    #[arg(long, value_name = "PERCENT", value_parser = percent)]
    pub(super) spare: Option<u8>,
    /// Give new seats to the candidates of this resit instead; its number, as `sitting list` shows it
    #[arg(long, value_name = "SITTING")]
    pub(super) resit: Option<protocol::ids::SittingId>,
    /// One of the exam's own exam centres, or `all`; repeat it for more. Later draws keep to them [default: as last named, else all]
    ///
    /// With --resit, an exam centre for the resit's candidates of its district [default: each stays at theirs]
    #[arg(long, value_name = "NAME")]
    pub(super) venue: Vec<String>,
    /// A text file with one such exam centre on each line
    #[arg(long, value_name = "FILE")]
    pub(super) venues_file: Option<PathBuf>,
    /// Only show the seats that it would give
    #[arg(long)]
    pub(super) dry_run: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ExportOptions {
    /// Its name, as `exam list` shows it
    pub(super) name: String,
    /// The file to write (mode 0600); a workbook where the name ends in .xlsx
    #[arg(long, value_name = "FILE")]
    pub(super) out: PathBuf,
    /// details has all personal columns, seating is sorted by hall and seat, and changes has all that changed since anybody could begin
    #[arg(long, default_value = "registrations", value_parser = ["registrations", "details", "seating", "unseated", "absentees", "changes"])]
    pub(super) list: String,
    #[command(flatten)]
    pub(super) among: Among,
}

#[derive(Debug, clap::Args)]
pub(crate) struct SebOptions {
    /// Its name, as `exam list` shows it
    pub(super) name: String,
    /// The folder to write them to; files of the same names are replaced
    #[arg(long, value_name = "DIR")]
    pub(super) out: PathBuf,
    /// Only this district, by name or number
    #[arg(long)]
    pub(super) district: Option<String>,
    /// Write the files for candidates who use NVDA or JAWS instead
    #[arg(long)]
    pub(super) screen_reader: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct Among {
    /// Only this district, by name or number
    #[arg(long)]
    pub(super) district: Option<String>,
    /// Only the exam centres of this name
    #[arg(long)]
    pub(super) venue: Option<String>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ScheduleOptions {
    /// Its name, as `exam list` shows it
    pub(super) name: String,
    /// How long before its first sitting each paper is released, such as 15m
    #[arg(long, value_name = "DURATION", value_parser = minutes)]
    pub(super) before: u16,
    /// Only show when each paper would be released
    #[arg(long)]
    pub(super) dry_run: bool,
}

fn minutes(text: &str) -> Result<u16, String> {
    let seconds = times::seconds(text)?;
    let minutes = u16::try_from(seconds / 60)
        .ok()
        .filter(|_| seconds.is_multiple_of(60));
    minutes.ok_or_else(|| "write whole minutes, such as 60m or 1h30m".to_owned())
}

fn yes_or_no(text: &str) -> Result<bool, String> {
    match text {
        "yes" => Ok(true),
        "no" => Ok(false),
        _ => Err("write yes or no".to_owned()),
    }
}

fn percent(text: &str) -> Result<u8, String> {
    let percent = text
        .trim_end_matches('%')
        .parse()
        .ok()
        .filter(|percent| *percent <= 50);
    percent.ok_or_else(|| "write a whole number from 0% to 50%".to_owned())
}
