//! `pariksha-coordinator init` creates a new cluster. All secrets are generated here from the system's randomness. An
//! existing data directory is only compared with the arguments, and never touched.

use std::path::{Path, PathBuf};

use anyhow::Result;
use cluster::keys::{
    authority,
    cluster_key::{ClusterKey, Secret},
};
use daemon::{Clock, SystemClock, stdout};
use link::{CertificateAuthority, Identity, PeerName, PrivateKey, Validity};
use ops_api::{
    access::token_secret::token_hash,
    context_file::{CONTEXT_FILE, ContextFile},
};
use protocol::{
    hash::Hash,
    time::Instant,
    zone::{UnknownZone, Zone},
};
use state::Command;
use upkeep::{Differences, Outcome};

use super::place::{self, HOW_TO_DIFFER, MachineArguments};
use crate::data_dir::founding_file;

/// The Raft id of a cluster's founder.
const FOUNDER: u64 = 1;

#[derive(Debug, clap::Args)]
pub(super) struct Init {
    #[command(flatten)]
    pub(super) place: MachineArguments,
    /// The installation's name
    #[arg(long)]
    pub(super) cluster: String,
    /// The file with the main server's key; made if there is none. Keep it apart from the data directory and its backups
    #[arg(long, value_name = "FILE")]
    pub(super) cluster_key: PathBuf,
    /// The time zone in which people read and type times, such as Europe/Berlin [default: Asia/Kolkata]
    #[arg(long, value_parser = zone)]
    pub(super) zone: Option<Zone>,
    /// For `pariksha serve`: one officer may approve alone
    #[arg(long, hide = true)]
    pub(super) one_pc: bool,
}

pub(super) fn zone(name: &str) -> Result<Zone, UnknownZone> {
    Zone::named(name, Instant(SystemClock.wall_ms()))
}

pub(super) fn run(init: &Init) -> Result<Outcome> {
    let (place, context) = (&init.place, init.place.data.join(CONTEXT_FILE));
    if let Some(identity) = place::identity(&place.data)? {
        let mut differences = place.differences(&init.cluster_key)?;
        compare_founding(
            &place.data,
            &identity,
            (Some(&init.cluster), init.zone.as_ref()),
            &mut differences,
        )?;
        let outcome = differences.refuse(&place.data, HOW_TO_DIFFER)?;
        if context.exists() {
            stdout::line(context.display())?;
        }
        return Ok(outcome);
    }
    let key_path = found(init)?;
    daemon::telemetry::say(format_args!(
        "The main server {} is made. {}",
        init.cluster,
        place.how_to_start()
    ));
    daemon::telemetry::say(format_args!(
        "Keep {} apart from backups of the data.",
        key_path.display()
    ));
    stdout::line(context.display())?;
    Ok(Outcome::Changed)
}

/// Compares the name and the time zone that are asked for, if any, with those that the cluster in `data` began with.
pub(super) fn compare_founding(
    data: &Path,
    identity: &Identity,
    (cluster, zone): (Option<&str>, Option<&Zone>),
    differences: &mut Differences,
) -> Result<()> {
    if let Some(cluster) = cluster {
        differences.compare(
            "--cluster",
            identity.authorities().cluster_name().unwrap_or_default(),
            cluster,
        );
    }
    let first = founding_file::read_zone(data)?.unwrap_or_default();
    if let Some(zone) = zone.filter(|zone| zone.name() != first.name()) {
        differences.add(format_args!(
            "it was not made with --zone {}. Leave that out, and use `parikshactl zone set`",
            zone.name()
        ));
    }
    Ok(())
}

/// Writes the data directory of a new cluster, and returns the path of the cluster key.
pub(super) fn found(init: &Init) -> Result<PathBuf> {
    let place = &init.place;
    place.refuse_existing()?;
    let now = Instant(SystemClock.wall_ms());
    let key_path = std::path::absolute(&init.cluster_key)?;
    let cluster_key = ClusterKey::read_or_create(&key_path, rand::random())?;
    let ca = CertificateAuthority::generate(&init.cluster, authority::system_time(now))?;
    let token = if init.one_pc {
        cluster_key.one_pc_ops_token()
    } else {
        format!("pko1-{}", hex::encode(rand::random::<[u8; 32]>()))
    };
    let founding = Command::InitCluster {
        name: init.cluster.clone(),
        ca_certificate: ca.certificate_pem().to_owned(),
        wrapped_ca_key: cluster_key.wrap(Secret::Ca, ca.key_pem().as_bytes())?,
        token_key: Hash(rand::random()),
        code_key: Hash(rand::random()),
        ops_token_hash: token_hash(&token),
    };
    let directory = place.make()?;
    founding_file::write(&place.data, &founding)?;
    if init.one_pc {
        founding_file::mark_one_pc(&place.data)?;
    }
    if let Some(zone) = init.zone.as_ref().filter(|zone| !zone.is_india()) {
        founding_file::write_zone(&place.data, zone)?;
    }
    make_identity(place, &ca, FOUNDER, now)?.save(&directory)?;
    let context = ContextFile {
        urls: vec![place.ops_url()],
        ca: ca.certificate_pem().to_owned(),
        token,
    };
    context.write(&place.data)?;
    place.write_config(&key_path)?;
    Ok(key_path)
}

/// Writes the ops API's certificate, and returns the identity for the QUIC link. The caller saves that identity late,
/// because its presence marks the data directory as complete.
pub(super) fn make_identity(
    place: &MachineArguments,
    ca: &CertificateAuthority,
    id: u64,
    now: Instant,
) -> Result<Identity> {
    let validity = Validity::leaf(authority::system_time(now));
    let link_key = PrivateKey::generate()?;
    let certificate = ca.issue(PeerName::Coordinator(id), &link_key.signing_request()?, validity)?;
    let https_key = PrivateKey::generate()?;
    let https = ca.issue_https(&place.https_names(), &https_key.signing_request()?, validity)?;
    place.write_https(&ca.authorities().https_chain(&https), &https_key)?;
    Ok(Identity::new(&certificate, link_key, ca.certificate_pem())?)
}
