//! Loads the HTTPS certificate and its key from files that another program renews.

use std::{fs, io, path::PathBuf, sync::Arc};

use link::https::{HttpsError, server_config};
use protocol::{hash::Hash, time::Instant};
use tokio_rustls::rustls::{self, ServerConfig};

use crate::settings::HttpSettings;

#[derive(Debug, Clone)]
pub(crate) struct CertificateFiles {
    pub(crate) chain: PathBuf,
    pub(crate) key: PathBuf,
}

/// The contents of the certificate and key files. It has no `Debug`, because it contains the private key.
pub(crate) struct Pem {
    chain: String,
    key: String,
}

pub(crate) struct Certificate {
    pub(crate) config: Arc<ServerConfig>,
    pub(crate) not_after: Instant,
    pub(crate) names: Vec<String>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum CertificateError {
    #[error("{} cannot be read: {}", .0.display(), .1)]
    Read(PathBuf, io::Error),
    #[error("the key belongs to another certificate than the first in the chain")]
    OtherKey,
    #[error("{0}")]
    Https(HttpsError),
    #[error(transparent)]
    Content(#[from] link::CertificateError),
}

impl CertificateFiles {
    /// Returns the configured paths, or `None` if the portal runs behind a proxy.
    pub(crate) fn of(settings: &HttpSettings) -> Option<Self> {
        (!settings.behind_proxy).then(|| Self {
            chain: settings.certificate_file.clone(),
            key: settings.key_file.clone(),
        })
    }

    pub(crate) fn read(&self) -> Result<Pem, CertificateError> {
        let read = |path: &PathBuf| {
            fs::read_to_string(path).map_err(|error| CertificateError::Read(path.clone(), error))
        };
        Ok(Pem {
            chain: read(&self.chain)?,
            key: read(&self.key)?,
        })
    }

    pub(crate) fn load(&self) -> Result<Certificate, CertificateError> {
        self.read()?.parse()
    }
}

impl Pem {
    pub(crate) fn hash(&self) -> Hash {
        Hash::blake3(format!("{}\n{}", self.chain, self.key).as_bytes())
    }

    pub(crate) fn parse(&self) -> Result<Certificate, CertificateError> {
        Ok(Certificate {
            config: server_config(&self.chain, &self.key).map_err(|error| match error {
                HttpsError::Rustls(rustls::Error::InconsistentKeys(_)) => CertificateError::OtherKey,
                other => CertificateError::Https(other),
            })?,
            not_after: link::validity_of(&self.chain)?.not_after.into(),
            names: link::https_names(&self.chain)?,
        })
    }
}

impl Certificate {
    pub(crate) fn is_for(&self, host: &str) -> bool {
        let wildcard = host.split_once('.').map(|(_, domain)| format!("*.{domain}"));
        let is_named = |host: &str| self.names.iter().any(|name| name.eq_ignore_ascii_case(host));
        is_named(host) || wildcard.is_some_and(|wildcard| is_named(&wildcard))
    }
}

pub(crate) fn host_of(url: &str) -> &str {
    let authority = url.split_once("://").map_or(url, |(_, rest)| rest);
    let host = match authority.strip_prefix('[') {
        Some(ipv6) => ipv6.split(']').next(),
        None => authority.split([':', '/']).next(),
    };
    host.unwrap_or_default()
}
