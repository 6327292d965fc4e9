//! `clock`: lets a person confirm the machine's clock to the running node.

use std::{
    io::{self, BufRead, IsTerminal, Write},
    time::Duration,
};

use anyhow::{Context, bail};
use daemon::{Clock, SystemClock, stdout};
use protocol::{time::Instant, zone::Zone};

use super::{Failure, attempt, operator_port::NodeArgs};
use crate::service::{ConfirmClockForm, ConfirmedClock};

const ANSWER_MAX: Duration = Duration::from_secs(10);

#[derive(Debug, clap::Subcommand)]
pub(super) enum ClockCommand {
    /// Say that this machine's clock is right, after you compared it with a watch
    Confirm(Confirm),
}

/// The flags of `clock confirm`.
#[derive(Debug, clap::Args)]
pub(super) struct Confirm {
    #[command(flatten)]
    here: NodeArgs,
    /// You have compared day, hour and minute already: nothing is asked.
    #[arg(long)]
    yes: bool,
}

pub(super) fn run(ClockCommand::Confirm(flags): &ClockCommand) -> Result<(), Failure> {
    let zone = flags.here.zone();
    let shown = Instant(SystemClock.wall_ms());
    let confirm = |preview| {
        let form = ConfirmClockForm { shown, preview };
        flags
            .here
            .ask::<ConfirmedClock>("/clock/confirm", &form, ANSWER_MAX)
    };
    if !flags.yes {
        let would = confirm(true)?;
        // Do not ask about the machine's clock if the node already knows the time.
        if !would.already {
            ask(&zone, shown, &would.consequence())?;
        }
    }
    let answer = confirm(false)?;
    if flags.here.json {
        stdout::line(serde_json::to_string_pretty(&answer)?)?;
        return Ok(());
    }
    let now = attempt::clock(&zone, answer.now);
    if answer.already {
        stdout::line(format_args!(
            "The exam server knew the time already: it is {now}. Nothing has changed."
        ))?;
    } else {
        stdout::line(format_args!(
            "The exam server knows the time now: it is {now}. Exams begin and end as planned.\n{}",
            answer.consequence()
        ))?;
    }
    Ok(())
}

fn ask(zone: &Zone, shown: Instant, consequence: &str) -> anyhow::Result<()> {
    let (clock, place) = (zone.format(shown, "%A, %-d %B %Y, %H:%M"), zone.place());
    if !io::stdin().is_terminal() {
        bail!(
            "nothing was confirmed. This machine's clock shows {clock} in {place}. {consequence} If a watch says the same, add --yes"
        );
    }
    let mut terminal = io::stderr().lock();
    write!(
        terminal,
        "This machine's clock shows {clock} in {place}.\n{consequence}\nDo a watch and a calendar say the same? [y/N] "
    )?;
    terminal.flush()?;
    let mut answer = String::new();
    io::stdin()
        .lock()
        .read_line(&mut answer)
        .context("the answer cannot be read")?;
    if ["y", "yes"].contains(&answer.trim().to_ascii_lowercase().as_str()) {
        return Ok(());
    }
    bail!(
        "nothing was confirmed. {}\nThen give this command again",
        upkeep::centre::set_clock_by_hand(zone)
    )
}
