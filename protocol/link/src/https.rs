//! TLS for HTTPS: a node's listener for candidates, and a coordinator's ops API.
//!
//! It offers TLS 1.2 as well as 1.3, for the browsers on district machines, and HTTP/1.1 only. Session tickets let a
//! reconnecting browser skip the expensive half of the handshake. There are no client certificates: candidates and
//! operators authenticate with tokens.

use std::net::IpAddr;
use std::sync::{Arc, PoisonError, RwLock};

use rustls::ServerConfig;
use rustls::crypto::aws_lc_rs::Ticketer;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::version::{TLS12, TLS13};
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use webpki::EndEntityCert;

use crate::tls::provider;

#[derive(Debug, thiserror::Error)]
pub enum HttpsError {
    #[error("the HTTPS certificate chain cannot be read: {0}")]
    Chain(rustls_pki_types::pem::Error),
    #[error(
        "the HTTPS certificate chain has no certificate: the server's own is expected, then those above it"
    )]
    NoCertificate,
    #[error("the HTTPS private key cannot be read: {0}")]
    Key(rustls_pki_types::pem::Error),
    /// rustls refuses the certificate and key, usually because they do not belong together.
    #[error("HTTPS cannot be served with this certificate and key: {0}")]
    Rustls(#[from] rustls::Error),
}

/// Builds the server's TLS configuration from a certificate chain and its key, both in PEM.
pub fn server_config(
    certificate_chain_pem: &(impl AsRef<[u8]> + ?Sized),
    key_pem: &(impl AsRef<[u8]> + ?Sized),
) -> Result<Arc<ServerConfig>, HttpsError> {
    let (chain, key) = read(certificate_chain_pem.as_ref(), key_pem.as_ref())?;
    let mut config = ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13, &TLS12])?
        .with_no_client_auth()
        .with_single_cert(chain, key)?;
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    config.ticketer = Ticketer::new()?;
    Ok(Arc::new(config))
}

fn read(
    chain: &[u8],
    key: &[u8],
) -> Result<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>), HttpsError> {
    let chain: Vec<CertificateDer<'static>> = CertificateDer::pem_slice_iter(chain)
        .collect::<Result<_, _>>()
        .map_err(HttpsError::Chain)?;
    if chain.is_empty() {
        return Err(HttpsError::NoCertificate);
    }
    Ok((
        chain,
        PrivateKeyDer::from_pem_slice(key).map_err(HttpsError::Key)?,
    ))
}

/// The TLS configuration for new HTTPS connections, which is replaced when a certificate is renewed. Clones share it.
#[derive(Debug, Clone)]
pub struct InUse(Arc<RwLock<Shown>>);

#[derive(Debug)]
struct Shown {
    own: Arc<ServerConfig>,
    trusted: Option<Trusted>,
    both: Arc<ServerConfig>,
}

/// A certificate that browsers trust, with its key.
#[derive(Debug, Clone)]
pub struct Trusted {
    key: Arc<CertifiedKey>,
    is_for_an_address: bool,
}

/// Presents the browser-trusted certificate to clients that request one of its names, and the machine's own certificate
/// to all others.
#[derive(Debug)]
struct ByName {
    trusted: Trusted,
    own: Arc<dyn ResolvesServerCert>,
}

impl Trusted {
    pub fn of(chain_pem: &str, key_pem: &str) -> Result<Self, HttpsError> {
        let (chain, key) = read(chain_pem.as_bytes(), key_pem.as_bytes())?;
        let names = crate::certificate::https_names(chain_pem).unwrap_or_default();
        Ok(Self {
            key: Arc::new(CertifiedKey::from_der(chain, key, &provider())?),
            is_for_an_address: names.iter().any(|name| name.parse::<IpAddr>().is_ok()),
        })
    }

    fn is_for(&self, host: &str) -> Option<()> {
        let leaf = EndEntityCert::try_from(self.key.cert.first()?).ok()?;
        leaf.verify_is_valid_for_subject_name(&ServerName::try_from(host).ok()?)
            .ok()
    }
}

impl ResolvesServerCert for ByName {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        // A browser that connects to an IP address sends no server name.
        let fits = hello
            .server_name()
            .map_or(self.trusted.is_for_an_address, |host| {
                self.trusted.is_for(host).is_some()
            });
        if fits {
            Some(Arc::clone(&self.trusted.key))
        } else {
            self.own.resolve(hello)
        }
    }
}

// === impl InUse ===

impl InUse {
    pub fn with(settings: Arc<ServerConfig>) -> Self {
        Self(Arc::new(RwLock::new(Shown {
            own: Arc::clone(&settings),
            trusted: None,
            both: settings,
        })))
    }

    /// Returns the configuration for accepting a new connection.
    pub fn now(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.0.read().unwrap_or_else(PoisonError::into_inner).both)
    }

    /// Replaces the configuration that has the machine's own certificate. Open connections are not affected.
    pub fn change(&self, settings: Arc<ServerConfig>) {
        self.update(|shown| shown.own = settings);
    }

    /// Presents `trusted` instead of the machine's own certificate, for the names that it covers. `None` removes the
    /// trusted certificate.
    pub fn prefer(&self, trusted: Option<Trusted>) {
        self.update(|shown| shown.trusted = trusted);
    }

    fn update(&self, change: impl FnOnce(&mut Shown)) {
        let mut shown = self.0.write().unwrap_or_else(PoisonError::into_inner);
        change(&mut shown);
        let mut both = ServerConfig::clone(&shown.own);
        if let Some(trusted) = shown.trusted.clone() {
            let own = Arc::clone(&both.cert_resolver);
            both.cert_resolver = Arc::new(ByName { trusted, own });
        }
        shown.both = Arc::new(both);
    }
}

#[cfg(test)]
mod tests;
