//! `attempt`: the invigilator's commands on candidates' attempts, which are sent to the running node on this machine.

mod extend;
mod reopen;
mod unlock;

use protocol::{time::Instant, zone::Zone};

use super::{Failure, operator_port::NodeArgs};

#[derive(Debug, clap::Subcommand)]
pub(super) enum AttemptCommand {
    /// Let a candidate continue on another device; check first who asks
    ///
    /// It allows one move within ten minutes, to the device that waits or else the first that asks. It survives a restart, and holds at
    /// both exam servers.
    Unlock(unlock::Unlock),
    /// Give candidates more time, for example after a power cut
    ///
    /// --add adds again each time that you run it. --minutes names the total, so it is safe to repeat. The most is 240
    /// minutes for lost time, and 240 with --entitled. While the two exam servers are cut off from each other, give
    /// --minutes at each.
    ///
    /// With exit code 4 some candidates were refused, and the others got the time.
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

/// Formats `at` as a time of day.
pub(super) fn clock(zone: &Zone, at: Instant) -> String {
    zone.format(at, "%H:%M:%S")
}
