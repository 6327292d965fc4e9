//! This node's certificate files: decides which are due, builds renewal requests, and installs the replies. All
//! functions here block on the disk.

use std::{
    fs,
    path::PathBuf,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::SystemTime,
};

use anyhow::{Context, Result, ensure};
use link::{Authorities, Endpoint, PrivateKey, https, https_names};
use protocol::{
    hash::Hash,
    wire::renewal::{CertificatesInUse, HeldCertificate, RenewalRequest, Renewed},
};
use store::whole_file;

use crate::identity::join::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE};

/// The file that stores a renewed HTTPS certificate until it is served.
const NEXT_FILE: &str = "https.next.crt";

/// The certificate files, and the endpoint and HTTPS server that use them. Clones share their state.
#[derive(Debug, Clone)]
pub struct CertificateFiles {
    directory: PathBuf,
    pub(super) endpoint: Endpoint,
    pub(super) served: Option<https::InUse>,
    /// Serialises writes, because an online renewal, an offline renewal and a change of address can all install
    /// certificates.
    writing: Arc<Mutex<()>>,
}

impl CertificateFiles {
    /// Creates the handle for the files in `directory`. `served` is `None` if the node serves no HTTPS.
    pub fn new(directory: PathBuf, endpoint: Endpoint, served: Option<https::InUse>) -> Self {
        Self {
            directory,
            endpoint,
            served,
            writing: Arc::default(),
        }
    }

    pub(super) fn in_use(&self) -> Result<CertificatesInUse> {
        let (held, shown) = (self.endpoint.identity(), self.read(HTTPS_CERTIFICATE_FILE)?);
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

    /// Returns a renewal request if a certificate is due. `announced` is the PEM of the trusted CAs that the centre
    /// last sent.
    pub(super) fn due(&self, announced: Option<&str>, now: SystemTime) -> Result<Option<RenewalRequest>> {
        let held = self.endpoint.identity();
        let later = announced
            .map(Authorities::from_pem)
            .transpose()?
            .filter(|theirs| theirs.are_later_than(held.authorities()));
        let latest = later.as_ref().unwrap_or(held.authorities());
        let https = self
            .read(NEXT_FILE)
            .or_else(|_| self.read(HTTPS_CERTIFICATE_FILE))?;
        let is_https_fresh = latest.is_fresh(&https, now);
        let is_https_due = !is_https_fresh && latest.issuer_of(&https).is_some();
        if later.is_none() && latest.is_fresh(held.certificate_pem(), now) && !is_https_due {
            return Ok(None);
        }
        let mut request = self.request()?;
        // Leave a fresh HTTPS certificate out of the request, so that browsers do not see a new one without need.
        request.https.take_if(|_| is_https_fresh);
        Ok(Some(request))
    }

    /// Builds a request to renew both the link certificate and the HTTPS certificate.
    pub(super) fn request(&self) -> Result<RenewalRequest> {
        let held = self.endpoint.identity();
        Ok(RenewalRequest {
            link: HeldCertificate {
                // Append the chain that links the current CA to the previous one, for a coordinator that knows only the
                // previous CA.
                certificate: held.authorities().https_chain(held.certificate_pem()),
                signing_request: held.key().signing_request()?,
            },
            // `held_https` fails for an unsupported kind of key. Somebody else issued such a key's certificate, so it
            // is left out.
            https: self.held_https().ok(),
        })
    }

    /// Installs the new link certificate, and stores the new HTTPS certificate for later use. Nothing is changed unless
    /// both are valid for this node.
    pub(super) fn take(&self, renewed: &Renewed) -> Result<()> {
        let _alone = self.alone();
        let identity = self
            .endpoint
            .identity()
            .renewed(&renewed.link_certificate, &renewed.ca_certificate);
        let identity = identity
            .inspect_err(|error| tracing::warn!(%error, "certificates are refused"))
            .ok()
            .context("these certificates are for another node or cluster, or they were altered")?;
        if let Some(leaf) = &renewed.https_certificate {
            let chain = identity.authorities().https_chain(leaf);
            let fits = https::server_config(&chain, &self.read(HTTPS_KEY_FILE)?).is_ok();
            ensure!(
                fits && identity.authorities().issuer_of(leaf).is_some(),
                "the HTTPS certificate is for another key, or it was altered"
            );
            whole_file::replace(&self.directory.join(NEXT_FILE), chain.as_bytes())?;
        }
        identity.save(&self.directory)?;
        self.endpoint.renew(&identity)?;
        tracing::info!("this node has new certificates");
        Ok(())
    }

    /// Returns whether a renewed HTTPS certificate is waiting to be served.
    pub(super) fn has_next(&self) -> bool {
        self.directory.join(NEXT_FILE).exists()
    }

    /// Starts serving the waiting HTTPS certificate. It is discarded instead if the node's names or key have changed
    /// since.
    pub(super) fn show_next(&self) -> Result<()> {
        let _alone = self.alone();
        let Ok(chain) = self.read(NEXT_FILE) else {
            return Ok(());
        };
        let is_for_here = https_names(&chain).ok() == Some(https_names(&self.read(HTTPS_CERTIFICATE_FILE)?)?);
        if is_for_here && https::server_config(&chain, &self.read(HTTPS_KEY_FILE)?).is_ok() {
            self.show(&chain)?;
        }
        Ok(fs::remove_file(self.directory.join(NEXT_FILE))?)
    }

    /// Returns the signing request for an HTTPS certificate with new names. `None` if the cluster did not issue the
    /// current certificate, in which case its issuer must change it.
    pub(crate) fn moving_request(&self) -> Option<String> {
        self.in_use().ok()?.https_issuer?;
        Some(self.held_https().ok()?.signing_request)
    }

    /// Starts serving the HTTPS certificate `leaf` that the centre issued for this node's new address.
    pub(crate) fn show_moved(&self, leaf: &str, ca: &str) -> Result<()> {
        let _alone = self.alone();
        self.show(&Authorities::from_pem(ca)?.https_chain(leaf))
    }

    fn show(&self, chain: &str) -> Result<()> {
        let settings = https::server_config(chain, &self.read(HTTPS_KEY_FILE)?)?;
        whole_file::replace(&self.directory.join(HTTPS_CERTIFICATE_FILE), chain.as_bytes())?;
        if let Some(served) = &self.served {
            served.change(settings);
            tracing::info!("browsers see the new certificate from now on");
        }
        Ok(())
    }

    fn held_https(&self) -> Result<HeldCertificate> {
        Ok(HeldCertificate {
            certificate: self.read(HTTPS_CERTIFICATE_FILE)?,
            signing_request: PrivateKey::from_pem(&self.read(HTTPS_KEY_FILE)?)?.signing_request()?,
        })
    }

    fn read(&self, name: &str) -> Result<String> {
        let path = self.directory.join(name);
        fs::read_to_string(&path).with_context(|| path.display().to_string())
    }

    fn alone(&self) -> MutexGuard<'_, ()> {
        self.writing.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
