//! `attempt`: what an invigilator has the running node on this machine do with candidates' exams.

mod extend;
mod reopen;
mod unlock;

use protocol::{india, time::Instant};

use super::{Failure, operator_port::NodeArgs};

#[derive(Debug, clap::Subcommand)]
pub(super) enum AttemptCommand {
    /// Let another device go on with a candidate's open exam: once, within ten minutes, at this node; look at who asks first
    Unlock(unlock::Unlock),
    /// Give candidates more time than planned, after a power cut for example; only with --minutes is it safe to repeat
    Extend(extend::Extend),
    /// Open an exam again that a candidate submitted by mistake
    Reopen(reopen::Reopen),
}

pub(super) fn run(command: &AttemptCommand) -> Result<(), Failure> {
    match command {
        AttemptCommand::Unlock(flags) => unlock::run(flags),
        AttemptCommand::Extend(flags) => extend::run(flags),
        AttemptCommand::Reopen(flags) => reopen::run(flags),
    }
}

/// A moment as clocks in the hall show it.
pub(super) fn clock(at: Instant) -> anyhow::Result<String> {
    let at = jiff::Timestamp::from_millisecond(at.0)?.in_tz(india::ZONE)?;
    Ok(at.strftime("%H:%M:%S").to_string())
}
