//! The TLS configuration for new connections, which is reloaded when the certificate's files change.

use std::sync::Mutex;

use daemon::{Metrics, metrics::Gauge};
use link::https::InUse;
use protocol::hash::Hash;

use crate::{
    certificate_files::{CertificateError, CertificateFiles, Pem},
    lock::lock,
};

pub(crate) struct Tls {
    pub(crate) in_use: InUse,
    files: CertificateFiles,
    /// The hash of the files when they were last read; `None` if reading failed.
    seen: Mutex<Option<Hash>>,
    expiry: Gauge,
}

impl Tls {
    pub(crate) fn load(files: CertificateFiles, metrics: &Metrics) -> Result<Self, CertificateError> {
        let pem = files.read()?;
        let certificate = pem.parse()?;
        let expiry = metrics.gauge(
            "certificate_expiry_timestamp_seconds",
            "When the HTTPS certificate in use ends",
        );
        expiry.set(certificate.not_after.0 / 1000);
        Ok(Self {
            in_use: InUse::with(certificate.config),
            files,
            seen: Mutex::new(Some(pem.hash())),
            expiry,
        })
    }

    /// Reloads the certificate if its files have changed. This blocks. A renewal writes two files one after the other,
    /// so the old certificate stays in use while the pair does not match.
    pub(crate) fn reload(&self) {
        let pem = self.files.read();
        let hash = pem.as_ref().ok().map(Pem::hash);
        if std::mem::replace(&mut *lock(&self.seen), hash) == hash {
            return;
        }
        match pem.and_then(|pem| pem.parse()) {
            Ok(certificate) => {
                self.in_use.change(certificate.config);
                self.expiry.set(certificate.not_after.0 / 1000);
                tracing::info!("the HTTPS certificate was loaded again");
            }
            Err(error) => {
                tracing::warn!(%error, "the certificate's files have changed and cannot be used; the old one stays");
            }
        }
    }
}
