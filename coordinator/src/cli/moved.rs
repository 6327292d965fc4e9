//! `pariksha-coordinator moved` lets an administrator enter the peers' new addresses, when several coordinators have
//! moved at once and cannot find each other.

use std::{path::PathBuf, str::FromStr};

use anyhow::{Context, Result, bail};
use cluster::{keys::own_certificates::IDENTITY_DIRECTORY, raft};
use daemon::{Clock, SystemClock, machine::OwnData, telemetry};
use link::{Identity, PeerName};
use protocol::{ids::CoordinatorId, time::Instant};

#[derive(Debug, clap::Args)]
pub(super) struct Moved {
    /// The data directory
    #[arg(long, env = "PARIKSHA_COORDINATOR_DATA", value_name = "DIR")]
    data: PathBuf,
    /// Another machine's number and link address; one that runs is enough, because it knows the rest
    #[arg(long = "coordinator", value_name = "ID=HOST:PORT", required = true)]
    coordinators: Vec<CoordinatorAddress>,
}

/// A coordinator's id and link address, parsed from `ID=HOST:PORT`.
#[derive(Debug, Clone)]
struct CoordinatorAddress(CoordinatorId, String);

impl FromStr for CoordinatorAddress {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let wrong = || format!("`{text}` is not of the form 2=10.1.2.3:7400");
        let (id, address) = text.split_once('=').ok_or_else(wrong)?;
        let (host, port) = address.rsplit_once(':').ok_or_else(wrong)?;
        let id = id.trim().parse().map_err(|_| wrong())?;
        if host.is_empty() || host.contains('/') || port.parse::<u16>().is_err() {
            return Err(wrong());
        }
        Ok(Self(CoordinatorId(id), address.to_owned()))
    }
}

pub(super) fn run(moved: &Moved) -> Result<()> {
    let _own = OwnData::take(&moved.data, "pariksha-coordinator run")?;
    let own = Identity::load(&moved.data.join(IDENTITY_DIRECTORY))?.name();
    if let Some(CoordinatorAddress(id, _)) = moved
        .coordinators
        .iter()
        .find(|place| own == PeerName::Coordinator(place.0.0))
    {
        bail!("machine {id} is this one: its own address stands in coordinator.toml; name the others");
    }
    let places: Vec<(CoordinatorId, String)> = moved
        .coordinators
        .iter()
        .map(|CoordinatorAddress(id, address)| (*id, address.clone()))
        .collect();
    let now = Instant(SystemClock.wall_ms());
    let known =
        raft::place_others(&moved.data, &places, now).with_context(|| moved.data.display().to_string())?;
    // Only warn about unknown ids, because the other coordinators may have been replaced while this one was off.
    for (id, _) in places.iter().filter(|(id, _)| !known.contains(id)) {
        let known: Vec<String> = known.iter().map(ToString::to_string).collect();
        telemetry::say(format_args!(
            "WARNING: this machine has never heard of machine {id}; it knows {}. If the number is wrong, give the command again with the right one.",
            known.join(", ")
        ));
    }
    telemetry::say(format_args!(
        "Noted. Put this machine's own new addresses into coordinator.toml, then start the main server."
    ));
    Ok(())
}
