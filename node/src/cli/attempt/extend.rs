//! `attempt extend`: the invigilator gives candidates more time than planned.

use std::time::Duration;

use anyhow::anyhow;
use daemon::stdout;
use protocol::{
    ids::{CandidateId, SittingId},
    zone::Zone,
};

use super::{super::NOT_SOUND, Failure, NodeArgs, clock};
use crate::service::{CANDIDATES_MAX, ExtendForm, ExtendReply, ExtendedAttempt, MINUTES_MAX};

/// The request timeout. It allows for a whole site, and is longer than the node's own timeout for the route.
const ANSWER_MAX: Duration = Duration::from_secs(70);

/// The flags of `attempt extend`.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Extend {
    #[command(flatten)]
    here: NodeArgs,
    /// The candidates' numbers.
    #[arg(required_unless_present = "everybody", num_args = 1..=CANDIDATES_MAX, value_name = "CANDIDATE")]
    candidates: Vec<u32>,
    /// Everybody at either exam server whose exam is open in the sitting, or was ended by its time.
    #[arg(long, conflicts_with = "candidates", requires = "sitting")]
    everybody: bool,
    /// In which sitting, if not in the one that the candidate began last.
    #[arg(long, value_name = "N")]
    sitting: Option<u32>,
    /// How many minutes to add to what each candidate has.
    #[arg(long, value_name = "N", value_parser = minutes(), required_unless_present = "minutes", conflicts_with = "minutes")]
    add: Option<u16>,
    /// The total of extra minutes for each. Those who already have that many get none.
    #[arg(long, value_name = "N", value_parser = minutes())]
    minutes: Option<u16>,
    /// The time is for a disability, and adds to any for lost time. --minutes then includes the minutes in their registration.
    #[arg(long)]
    entitled: bool,
    /// The reason, for the record: it is kept in the exam server's log and shown at the main server.
    #[arg(long = "reason", value_name = "REASON")]
    why: String,
}

fn minutes() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(1..=i64::from(MINUTES_MAX))
}

pub(super) fn run(flags: &Extend) -> Result<(), Failure> {
    let form = ExtendForm {
        candidates: flags.candidates.iter().copied().map(CandidateId).collect(),
        sitting: flags.sitting.map(SittingId),
        minutes: flags.add.or(flags.minutes).unwrap_or_default(),
        add: flags.add.is_some(),
        entitled: flags.entitled,
        why: flags.why.clone(),
        ..ExtendForm::default()
    };
    let answer: ExtendReply = flags.here.ask("/attempts/extend", &form, ANSWER_MAX)?;
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&answer)?)?;
    } else {
        print_result(&flags.here.zone(), &answer)?;
    }
    if answer.not_begun > 0 {
        daemon::telemetry::say(format_args!(
            "pariksha-node: {} others have not begun, as far as this exam server has heard; while exam servers are cut off from each other, give \
             the command at each, with --minutes",
            answer.not_begun
        ));
    }
    let (done, refused) = (answer.extended.len(), answer.refused.len());
    if refused == 0 {
        return Ok(());
    }
    Err(Failure {
        error: anyhow!("{done} of {} exams have the time", done + refused),
        code: NOT_SOUND,
    })
}

/// Formats one extended attempt, such as
/// `candidate 7 (…), sitting 1: 5 minutes added; 15 minutes more than planned, until 12:15; 75 min = 60 min + 15 min for lost time`.
fn describe(zone: &Zone, one: &ExtendedAttempt) -> String {
    let added = match one.gain.map(|gain| gain.added_ms / 1000) {
        _ if one.already => "NOTHING added; ".into(),
        Some(seconds) if seconds.is_multiple_of(60) => format!("{} minutes added; ", seconds / 60),
        Some(seconds) => format!("{seconds} seconds added; "),
        None => String::new(),
    };
    let parts = one.gain.map(|gain| format!("; {}", gain.time));
    format!(
        "candidate {} ({}, admit card {}), sitting {}: {added}{} minutes more than planned{}, until {}{}",
        one.candidate,
        one.name,
        one.roll,
        one.sitting,
        one.minutes,
        if one.already { ", as before" } else { "" },
        clock(zone, one.deadline),
        parts.unwrap_or_default()
    )
}

fn print_result(zone: &Zone, answer: &ExtendReply) -> anyhow::Result<()> {
    for one in &answer.extended {
        stdout::line(describe(zone, one))?;
    }
    let unchanged = answer.extended.iter().filter(|one| one.already).count();
    if unchanged > 0 {
        daemon::telemetry::say(format_args!(
            "pariksha-node: {unchanged} had as much before and got nothing, because --minutes is a total. To give them more, use --add"
        ));
    }
    for one in &answer.refused {
        stdout::line(format_args!(
            "candidate {}: NOT extended: {}",
            one.candidate, one.why
        ))?;
    }
    Ok(())
}
