//! `pariksha-coordinator renew` issues new certificates for a stopped coordinator, from its own copy of the cluster's
//! CA.

use anyhow::{Error, Result, ensure};
use cluster::{
    keys::{
        authority,
        cluster_key::ClusterKey,
        own_certificates::{self, IDENTITY_DIRECTORY},
    },
    raft,
};
use daemon::{Clock, SystemClock, machine::OwnData, telemetry};
use link::{Identity, LEAF_VALIDITY, PeerName};
use protocol::time::Instant;

use super::Run;
use crate::config::{self, CoordinatorSettings};

pub(super) fn run(run: &Run) -> Result<()> {
    let directory = run.data.join(IDENTITY_DIRECTORY);
    let held = Identity::load(&directory)?;
    ensure!(
        matches!(held.name(), PeerName::Coordinator(_)),
        "{} is an exam server's: see pariksha-node renew --help",
        run.data.display()
    );
    let layers = config::layers(&run.data, run.config.as_deref(), &run.overrides())?;
    let settings: CoordinatorSettings = layers.load()?;
    let cluster_key = ClusterKey::read(&settings.cluster_key_file)?;
    let _own = OwnData::take(&run.data, "pariksha-coordinator run")?;
    let cluster = raft::stored_cluster(&run.data, &settings.raft)?;
    let ca = authority::opened(&cluster, &cluster_key).map_err(Error::msg)?;
    ensure!(
        !held.authorities().are_later_than(ca.authorities()),
        "this machine was stopped before it had stored the last change of the CA. Start it once, stop it, and give the command again"
    );
    let now = authority::system_time(Instant(SystemClock.wall_ms()));
    ensure!(
        now >= ca.authorities().validity().not_before,
        "this machine's clock shows a day before the main server's CA was made. Set the clock, and give the command again"
    );
    own_certificates::renew_files(&directory, &held, &ca, now)?;
    telemetry::say(format_args!(
        "{} has new certificates, good for {} days by this machine's clock. Start it. If its data is from before the CA was replaced, the others still refuse it: then remove it, and join the machine with a new token.",
        held.name(),
        LEAF_VALIDITY.as_secs() / 86_400
    ));
    Ok(())
}
