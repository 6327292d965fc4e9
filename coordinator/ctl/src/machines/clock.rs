//! `parikshactl clock`: the time of an installation on one PC.

use ops_api::machines::one_pc::{ConfirmTime, GetInstallation, NewTime};

use crate::{
    client::Client,
    failure::Failure,
    output::{Output, printable},
    times::{self, Moment},
};

#[derive(Debug, clap::Subcommand)]
pub(crate) enum ClockCommand {
    /// Shows the main server's time, and whether it must be confirmed
    Show,
    /// Confirms the time after the PC has started without network time
    Confirm {
        /// The right time, if the PC's clock is wrong: 14:00, or 2027-01-31T14:00
        #[arg(long, value_name = "TIME", value_parser = times::moment)]
        at: Option<Moment>,
        /// Only shows what would follow
        #[arg(long)]
        dry_run: bool,
        /// Do not ask
        #[arg(long)]
        yes: bool,
    },
}

const HALF_DAY_MS: i64 = 12 * 3_600_000;

pub(crate) async fn run(command: ClockCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    let installation = client.call(GetInstallation {}).await?;
    let ClockCommand::Confirm { at, dry_run, yes } = command else {
        return output.show(&installation, |one| {
            let machine = times::shown(one.machine_time);
            if one.time_unconfirmed {
                format!("the time is not confirmed. The PC's clock shows {machine}; compare it with a watch, then: parikshactl clock confirm")
            } else {
                format!("it is {}; the machine's clock shows {machine}", times::shown(one.now))
            }
        });
    };
    let zone = client.zone().await?;
    let at = at.map(|at| match at.resolve_ms(&zone, installation.machine_time)? {
        // A clock that runs ahead may already be past midnight. A typed evening time then belongs to the day before.
        ms if matches!(at, Moment::OfDay(_)) && ms > installation.machine_time + HALF_DAY_MS => {
            at.resolve_ms(&zone, ms - 2 * HALF_DAY_MS)
        }
        ms => Ok(ms),
    });
    let at = at.transpose()?;
    let request = |dry_run| ConfirmTime {
        body: NewTime { at, dry_run },
    };
    let preview = client.call(request(true)).await?;
    for effect in &preview.effects {
        output.warn(&printable(effect));
    }
    let shown = times::shown(preview.at);
    if dry_run {
        return output.show(&preview, |_| format!("the time would be {shown}"));
    }
    if !yes && !output.agreed(&format!("Is it {shown} now?")) {
        return Err(Failure::Other(
            "nothing was confirmed; give the right time with --at".into(),
        ));
    }
    let change = client.call(request(false)).await?;
    output.show(&change, |change| {
        format!("the time is confirmed: {}", times::shown(change.at))
    })
}
