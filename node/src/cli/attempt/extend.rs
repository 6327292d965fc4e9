//! `attempt extend`: the invigilator gives candidates more time than planned.

use std::time::Duration;

use anyhow::anyhow;
use daemon::stdout;
use protocol::ids::{CandidateId, SittingId};

use super::{super::NOT_SOUND, Failure, NodeArgs, clock};
use crate::service::{CANDIDATES_MAX, ExtendForm, ExtendReply, ExtendedAttempt, MINUTES_MAX};

/// How long the node may take for a whole district, with its own limit within.
const ANSWER_MAX: Duration = Duration::from_secs(70);

/// The flags of `attempt extend`.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Extend {
    #[command(flatten)]
    here: NodeArgs,
    /// The candidates' numbers.
    #[arg(required_unless_present = "everybody", num_args = 1..=CANDIDATES_MAX, value_name = "CANDIDATE")]
    candidates: Vec<u32>,
    /// Everybody in the district whose exam is open in the sitting, or was ended by its time.
    #[arg(long, conflicts_with = "candidates", requires = "sitting")]
    everybody: bool,
    /// In which sitting, if not in the one that the candidate began last.
    #[arg(long, value_name = "N")]
    sitting: Option<u32>,
    /// How many minutes were lost, in all: after a second cut, name the sum of both. What is for a disability counts apart.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=i64::from(MINUTES_MAX)))]
    minutes: u16,
    /// It is what the candidates are entitled to, for a disability, and not what was lost: the two add up. Here the minutes count
    /// from the planned duration, with those of the roster.
    #[arg(long)]
    entitled: bool,
    /// The reason, for the record: it is kept in the node's log and shown at the centre.
    #[arg(long, value_name = "REASON")]
    why: String,
}

pub(super) fn run(flags: &Extend) -> Result<(), Failure> {
    let form = ExtendForm {
        candidates: flags.candidates.iter().copied().map(CandidateId).collect(),
        sitting: flags.sitting.map(SittingId),
        minutes: flags.minutes,
        entitled: flags.entitled,
        why: flags.why.clone(),
    };
    let answer: ExtendReply = flags.here.ask("/attempts/extend", &form, ANSWER_MAX)?;
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&answer)?)?;
    } else {
        print_result(flags, &answer)?;
    }
    if answer.not_begun > 0 {
        daemon::telemetry::say(format_args!(
            "pariksha-node: {} others have not begun, as far as this node has heard; while nodes are cut off from each other, give \
             the command at each",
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

fn print_result(flags: &Extend, answer: &ExtendReply) -> anyhow::Result<()> {
    for one in &answer.extended {
        let ExtendedAttempt {
            candidate,
            name,
            roll,
            sitting,
            deadline,
            minutes,
            lost,
            already,
        } = one;
        let before = if *already { ", as before" } else { "" };
        let parts = match minutes.saturating_sub(*lost) {
            0 => String::new(),
            entitled => format!(" ({lost} that were lost, {entitled} for a disability)"),
        };
        stdout::line(format_args!(
            "candidate {candidate} ({name}, roll {roll}), sitting {sitting}: {minutes} minutes more than planned{parts}{before}, until {}",
            clock(*deadline)?
        ))?;
    }
    if !flags.entitled && answer.extended.iter().any(|one| one.already) {
        daemon::telemetry::say(format_args!(
            "pariksha-node: who had as much before has not got more. Were minutes lost a second time? Name the sum of both. Is it \
             for a disability? Give it with --entitled: that adds up with what was lost"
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
