//! Renews a coordinator's own certificates. It has the cluster's CA, so it needs no peer for that, even when all
//! coordinators' certificates have expired and none can connect to another.

use std::{
    fs,
    path::{Path, PathBuf},
    time::SystemTime,
};

use anyhow::Result;
use daemon::Clock;
use link::{Authorities, CertificateAuthority, Endpoint, Identity, PrivateKey, Validity, https, https_names};
use protocol::{hash::Hash, time::Instant, wire::renewal::CertificatesInUse};
use store::whole_file;

use crate::{
    clock::CentreClock,
    keys::{authority, cluster_key::ClusterKey},
    raft::Centre,
};

pub const IDENTITY_DIRECTORY: &str = "identity";
/// The ops API's HTTPS certificate within [`IDENTITY_DIRECTORY`], as PEM.
pub const HTTPS_CERTIFICATE_FILE: &str = "https.crt";
/// The ops API's HTTPS key within [`IDENTITY_DIRECTORY`], as PEM.
pub const HTTPS_KEY_FILE: &str = "https.key";

/// The places where a running coordinator stores and uses its certificates.
#[derive(Clone)]
pub struct OwnCertificates {
    /// The link's endpoint, which accepts a renewed certificate without a restart.
    pub endpoint: Endpoint,
    pub directory: PathBuf,
    /// The ops API's current TLS configuration.
    pub served: https::InUse,
    /// The clock by which certificates are issued and checked for renewal.
    pub clock: CentreClock,
}

impl OwnCertificates {
    /// Renews the certificates and puts them into use once a third of their lifetime has passed or the CA has changed.
    /// Also renews the ops API's certificate if it lacks any of `names`, this coordinator's host names. A certificate
    /// from an outside CA is left alone.
    ///
    /// Except on one PC, does nothing while this machine's clock contradicts the coordinators' time, because new
    /// certificates would get the wrong validity period.
    pub fn renew_if_due(&self, centre: &Centre, cluster_key: &ClusterKey, names: &[String]) -> Result<()> {
        let Ok(cluster) = authority::cluster(centre) else {
            return Ok(());
        };
        let (held, theirs) = (
            self.endpoint.identity(),
            Authorities::from_pem(&cluster.ca_certificate)?,
        );
        let is_doubted = self
            .clock
            .doubts()
            .iter()
            .any(|doubt| doubt.coordinator == centre.id());
        // On one PC a person has confirmed the time, and a new address needs its certificate whatever the machine's
        // clock shows.
        let is_doubted = is_doubted && !(centre.read(state::State::is_one_pc) && centre.members().len() == 1);
        // After a start, the state may have an older CA until it has caught up.
        if is_doubted || held.authorities().are_later_than(&theirs) {
            return Ok(());
        }
        let now = authority::system_time(Instant(self.clock.wall_ms()));
        let ca = || authority::opened(&cluster, cluster_key).map_err(anyhow::Error::msg);
        if theirs.are_later_than(held.authorities()) || !theirs.is_fresh(held.certificate_pem(), now) {
            self.endpoint
                .renew(&renew_link(&self.directory, &held, &ca()?, now)?)?;
            tracing::info!("this coordinator has a new certificate");
        }
        let Some(shown) = own_https(&self.directory, &theirs)? else {
            return Ok(());
        };
        let known = https_names(&shown)?;
        let is_covered = names.iter().all(|name| known.contains(name));
        if !is_covered || !theirs.is_fresh(&shown, now) {
            let names = if is_covered { &known } else { names };
            let chain = issue_https(&self.directory, &ca()?, names, now)?;
            let key = fs::read(self.directory.join(HTTPS_KEY_FILE))?;
            self.served.change(https::server_config(&chain, &key)?);
            tracing::info!(?names, "the ops API has a new certificate");
        }
        Ok(())
    }

    /// Returns the expiry times and issuers of the current certificates.
    pub fn in_use(&self) -> Result<CertificatesInUse> {
        let held = self.endpoint.identity();
        let shown = fs::read_to_string(self.directory.join(HTTPS_CERTIFICATE_FILE))?;
        Ok(CertificatesInUse {
            link_ends: held.validity().not_after.into(),
            https_ends: link::validity_of(&shown)?.not_after.into(),
            link_issuer: Hash(*held.issuer().as_bytes()),
            https_issuer: held
                .authorities()
                .issuer_of(&shown)
                .map(|ca| Hash(*ca.as_bytes())),
        })
    }
}

/// Renews the certificate files of a stopped coordinator, whether or not they are due.
pub fn renew_files(
    directory: &Path,
    held: &Identity,
    ca: &CertificateAuthority,
    now: SystemTime,
) -> Result<()> {
    renew_link(directory, held, ca, now)?;
    if let Some(shown) = own_https(directory, ca.authorities())? {
        issue_https(directory, ca, &https_names(&shown)?, now)?;
    }
    Ok(())
}

fn renew_link(
    directory: &Path,
    held: &Identity,
    ca: &CertificateAuthority,
    now: SystemTime,
) -> Result<Identity> {
    let link = ca.issue(held.name(), &held.key().signing_request()?, Validity::leaf(now))?;
    let renewed = held.renewed(&link, ca.certificate_pem())?;
    renewed.save(directory)?;
    Ok(renewed)
}

/// Returns the ops API's certificate, or `None` if an outside CA issued it and so must renew it.
fn own_https(directory: &Path, authorities: &Authorities) -> Result<Option<String>> {
    let shown = fs::read_to_string(directory.join(HTTPS_CERTIFICATE_FILE))?;
    Ok(authorities.issuer_of(&shown).map(|_| shown))
}

fn issue_https(
    directory: &Path,
    ca: &CertificateAuthority,
    names: &[String],
    now: SystemTime,
) -> Result<String> {
    let key = PrivateKey::from_pem(&fs::read_to_string(directory.join(HTTPS_KEY_FILE))?)?;
    let leaf = ca.issue_https(names, &key.signing_request()?, Validity::leaf(now))?;
    let chain = ca.authorities().https_chain(&leaf);
    whole_file::replace(&directory.join(HTTPS_CERTIFICATE_FILE), chain.as_bytes())?;
    Ok(chain)
}
