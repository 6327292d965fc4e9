//! A coordinator's own certificates. It has the cluster's CA, so it renews them by itself: also where those of all coordinators have
//! expired and nobody can link to anybody.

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

/// The directory of certificates and keys in a data directory.
pub const IDENTITY_DIRECTORY: &str = "identity";
/// The HTTPS certificate in it, PEM.
pub const HTTPS_CERTIFICATE_FILE: &str = "https.crt";
/// The HTTPS key in it, PEM.
pub const HTTPS_KEY_FILE: &str = "https.key";

/// What they are and where they are used.
#[derive(Clone)]
pub struct OwnCertificates {
    /// The link's endpoint, which takes a renewed certificate while it runs.
    pub endpoint: Endpoint,
    /// The directory that holds the certificate files.
    pub directory: PathBuf,
    /// The ops API's.
    pub served: https::InUse,
    /// The time by which a certificate is issued and judged.
    pub clock: CentreClock,
}

impl OwnCertificates {
    /// Takes new ones into use once a third of their time has passed or the CA has changed, and where the ops API's is not good for all
    /// `names` by which this coordinator is reached. While this machine's clock contradicts the others', they stay: new ones would be good
    /// at the wrong time.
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
        // On one PC a person has said what time it is, and a new address needs its certificate whatever the machine's clock shows.
        let is_doubted = is_doubted && !(centre.read(state::State::is_one_pc) && centre.members().len() == 1);
        // After a start the state passes through what was true earlier.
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

    /// What it has now.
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

/// Renews the files of a coordinator that does not run, due or not.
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

/// The ops API's certificate, unless others issued it: then it is theirs to renew.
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
