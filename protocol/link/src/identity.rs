//! This process's identity: its certificate, its key and the CAs that it trusts, stored in one directory.
//!
//! Nodes and coordinators load it at start, and save it when they join or renew. A renewal keeps the same key, so a
//! crash between writing two files never leaves a key and certificate that do not match.

use std::fs;
use std::io;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use rcgen::PublicKeyData;
use rustls_pki_types::CertificateDer;
use store::whole_file;
use webpki::EndEntityCert;

use crate::authorities::Authorities;
use crate::certificate::{self, CertificateError, Usage};
use crate::fingerprint::Fingerprint;
use crate::name::PeerName;
use crate::private_key::{KeyError, PrivateKey};
use crate::validity::Validity;

/// The file with the member's own certificate, in PEM.
pub const CERTIFICATE_FILE: &str = "identity.crt";
/// The file with the member's private key, in PEM, readable by its owner only.
pub const KEY_FILE: &str = "identity.key";
/// The file with the cluster's CA certificates, in PEM.
pub const CA_FILE: &str = "ca.crt";

const DIRECTORY_MODE: u32 = 0o700;

#[derive(Debug, thiserror::Error)]
pub enum IdentityError {
    #[error(
        "{0} is missing: this machine has not joined a cluster yet, or its identity was moved; join it first"
    )]
    Missing(PathBuf),
    #[error(
        "{path}: {source}; check that the directory exists and belongs to the user that runs the service"
    )]
    File { path: PathBuf, source: io::Error },
    #[error("the identity cannot be used: {0}")]
    Certificate(#[from] CertificateError),
    #[error("the identity cannot be used: {0}")]
    Key(#[from] KeyError),
    /// The certificate is not for this private key, or a renewed certificate names another member.
    #[error(
        "the identity of {0} cannot be used: its private key does not belong to its certificate; join again"
    )]
    KeyMismatch(PeerName),
}

/// A member's name, with the certificate and private key that prove it.
#[derive(Debug, Clone)]
pub struct Identity {
    name: PeerName,
    certificate: CertificateDer<'static>,
    certificate_pem: String,
    key: PrivateKey,
    authorities: Authorities,
    validity: Validity,
}

// === impl Identity ===

impl Identity {
    /// Builds an identity, checking that the CA signed the certificate and that the key matches it. Expiry is not
    /// checked, so that an expired identity can be loaded and reported: see [`Identity::validity`].
    pub fn new(certificate_pem: &str, key: PrivateKey, authority_pem: &str) -> Result<Self, IdentityError> {
        let certificate = certificate::from_pem(certificate_pem)?;
        let authorities = Authorities::from_pem(authority_pem)?;
        let name = certificate::member_name(&certificate)?;
        let validity = certificate::validity(&certificate)?;
        let time_within_validity = certificate::unix_time(validity.not_before);
        authorities.verify(&certificate, &[], Usage::Client, time_within_validity)?;
        let parsed = EndEntityCert::try_from(&certificate).map_err(CertificateError::Unreadable)?;
        if parsed.subject_public_key_info().as_ref() != key.pair().subject_public_key_info() {
            return Err(IdentityError::KeyMismatch(name));
        }
        Ok(Self {
            name,
            certificate_pem: certificate_pem.to_owned(),
            key,
            validity,
            certificate,
            authorities,
        })
    }

    /// Returns this identity with a new certificate and possibly a new CA. The sender need not be trusted, because both
    /// must chain to a CA that is already trusted.
    pub fn renewed(&self, certificate_pem: &str, authority_pem: &str) -> Result<Self, IdentityError> {
        let renewed = Self::new(certificate_pem, self.key.clone(), authority_pem)?;
        if renewed.name != self.name {
            return Err(IdentityError::KeyMismatch(renewed.name));
        }
        renewed
            .authorities
            .check_succession(&self.authorities, &renewed.certificate)?;
        Ok(renewed)
    }

    /// Reads the identity that [`Identity::save`] wrote.
    pub fn load(directory: &Path) -> Result<Self, IdentityError> {
        let certificate_pem = read(&directory.join(CERTIFICATE_FILE))?;
        let key_path = directory.join(KEY_FILE);
        let key = PrivateKey::from_pem(&read(&key_path)?)?;
        warn_if_exposed(&key_path);
        Self::new(&certificate_pem, key, &read(&directory.join(CA_FILE))?)
    }

    /// Writes the three files, replacing each atomically and durably. The certificate is written last, because its
    /// presence marks the machine as joined.
    pub fn save(&self, directory: &Path) -> Result<(), IdentityError> {
        let failed = |source| IdentityError::File {
            path: directory.to_owned(),
            source,
        };
        fs::DirBuilder::new()
            .recursive(true)
            .mode(DIRECTORY_MODE)
            .create(directory)
            .map_err(failed)?;
        let write = |name: &str, replace: fn(&Path, &[u8]) -> io::Result<()>, text: &str| {
            let path = directory.join(name);
            replace(&path, text.as_bytes()).map_err(|source| IdentityError::File { path, source })
        };
        write(CA_FILE, whole_file::replace_public, self.authorities.pem())?;
        write(KEY_FILE, whole_file::replace, &self.key.to_pem())?;
        write(
            CERTIFICATE_FILE,
            whole_file::replace_public,
            &self.certificate_pem,
        )
    }

    pub fn name(&self) -> PeerName {
        self.name
    }

    pub fn validity(&self) -> Validity {
        self.validity
    }

    /// Returns whether a third of the certificate's lifetime has passed.
    pub fn needs_renewal(&self, now: SystemTime) -> bool {
        self.validity.needs_renewal(now)
    }

    /// Returns the member's private key, for the signing request of a renewal.
    pub fn key(&self) -> &PrivateKey {
        &self.key
    }

    pub fn certificate_pem(&self) -> &str {
        &self.certificate_pem
    }

    pub fn authorities(&self) -> &Authorities {
        &self.authorities
    }

    /// Returns the fingerprint of the CA that issued this member's certificate.
    pub fn issuer(&self) -> Fingerprint {
        let issuer = self.authorities.issuer_of(&self.certificate_pem);
        issuer.unwrap_or_else(|| self.authorities.fingerprint())
    }

    /// Returns this identity, changed to trust a CA that did not sign it, as an intruder would set it up.
    #[cfg(test)]
    pub(crate) fn trusting(mut self, authority_pem: &str) -> Self {
        self.authorities = Authorities::from_pem(authority_pem).unwrap();
        self
    }

    /// Returns the chain to present in a handshake: this member's certificate, then the CA certificates. A joining
    /// machine needs those to check its pinned fingerprint.
    pub(crate) fn chain(&self) -> Vec<CertificateDer<'static>> {
        [
            std::slice::from_ref(&self.certificate),
            self.authorities.certificates(),
        ]
        .concat()
    }
}

fn read(path: &Path) -> Result<String, IdentityError> {
    fs::read_to_string(path).map_err(|source| match source.kind() {
        io::ErrorKind::NotFound => IdentityError::Missing(path.to_owned()),
        _ => IdentityError::File {
            path: path.to_owned(),
            source,
        },
    })
}

fn warn_if_exposed(key_path: &Path) {
    let mode = fs::metadata(key_path).map(|metadata| metadata.permissions().mode() & 0o777);
    if let Ok(mode) = mode
        && mode & 0o077 != 0
    {
        let mode = format!("{mode:o}");
        tracing::warn!(path = %key_path.display(), mode, "the private key can be read by others: chmod 600 it");
    }
}

#[cfg(test)]
mod tests;
