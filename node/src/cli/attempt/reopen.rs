//! `attempt reopen`: the invigilator reopens an attempt that was submitted by mistake.

use std::time::Duration;

use daemon::stdout;
use protocol::ids::{CandidateId, SittingId};

use super::{Failure, NodeArgs, clock};
use crate::service::{MINUTES_MAX, ReopenForm, ReopenedAttempt};

const ANSWER_MAX: Duration = Duration::from_secs(10);

/// The flags of `attempt reopen`.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Reopen {
    #[command(flatten)]
    here: NodeArgs,
    /// The candidate's number.
    candidate: u32,
    /// In which sitting, if not in the one that they began last.
    #[arg(long, value_name = "N")]
    sitting: Option<u32>,
    /// The least time that the candidate gets from now on, in minutes; 240 at most.
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u16).range(0..=i64::from(MINUTES_MAX)))]
    minutes: u16,
    /// The reason, for the record: it is kept in the exam server's log and shown at the main server.
    #[arg(long = "reason", value_name = "REASON")]
    why: String,
}

pub(super) fn run(flags: &Reopen) -> Result<(), Failure> {
    let form = ReopenForm {
        candidate: CandidateId(flags.candidate),
        sitting: flags.sitting.map(SittingId),
        minutes: flags.minutes,
        why: flags.why.clone(),
    };
    let answer: ReopenedAttempt = flags.here.ask("/attempts/reopen", &form, ANSWER_MAX)?;
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&answer)?)?;
        return Ok(());
    }
    let ReopenedAttempt {
        candidate,
        name,
        roll,
        sitting,
        deadline,
        now,
    } = answer;
    let minutes = (deadline.since_ms(now) + 30_000) / 60_000;
    stdout::line(format_args!(
        "candidate {candidate} ({name}, admit card {roll}), sitting {sitting}: open again, until {}: {minutes} minutes from now",
        clock(&flags.here.zone(), deadline)
    ))?;
    Ok(())
}
