//! A member's private key. It is generated locally, stored in a file that only its owner can read, and never displayed.
//!
//! It is ECDSA P-256, which rustls, OpenSSL and every browser can verify, so member and HTTPS certificates are made
//! alike. The key never leaves the machine: certificates are requested with a signing request.

use std::fmt;

use rcgen::{CertificateParams, DistinguishedName, KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls_pki_types::{PrivateKeyDer, PrivatePkcs8KeyDer};

#[derive(Debug, thiserror::Error)]
pub enum KeyError {
    #[error("the private key cannot be read (PKCS #8 PEM with an ECDSA P-256 key is expected): {0}")]
    Unreadable(rcgen::Error),
    #[error("a private key could not be made: {0}")]
    NotMade(rcgen::Error),
    #[error("a certificate signing request could not be made: {0}")]
    RequestNotMade(rcgen::Error),
}

/// An ECDSA P-256 private key.
pub struct PrivateKey(KeyPair);

// === impl PrivateKey ===

impl PrivateKey {
    /// Generates a key from the operating system's randomness.
    pub fn generate() -> Result<Self, KeyError> {
        KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)
            .map(Self)
            .map_err(KeyError::NotMade)
    }

    /// Reads a key from PKCS #8 PEM.
    pub fn from_pem(pem: &str) -> Result<Self, KeyError> {
        KeyPair::from_pkcs8_pem_and_sign_algo(pem, &PKCS_ECDSA_P256_SHA256)
            .map(Self)
            .map_err(KeyError::Unreadable)
    }

    /// Returns the key as PKCS #8 PEM. This is a secret: store it with owner-only permissions, or encrypted.
    pub fn to_pem(&self) -> String {
        self.0.serialize_pem()
    }

    /// Creates a certificate signing request in PEM. It proves possession of the key and claims no name, because the CA
    /// decides the requester's name.
    pub fn signing_request(&self) -> Result<String, KeyError> {
        let mut params = CertificateParams::default();
        params.distinguished_name = DistinguishedName::new();
        params
            .serialize_request(&self.0)
            .and_then(|request| request.pem())
            .map_err(KeyError::RequestNotMade)
    }

    pub(crate) fn pair(&self) -> &KeyPair {
        &self.0
    }

    pub(crate) fn into_pair(self) -> KeyPair {
        self.0
    }

    pub(crate) fn der(&self) -> PrivateKeyDer<'static> {
        PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(self.0.serialize_der()))
    }
}

impl Clone for PrivateKey {
    fn clone(&self) -> Self {
        let der = PrivatePkcs8KeyDer::from(self.0.serialized_der());
        let pair = KeyPair::from_pkcs8_der_and_sign_algo(&der, &PKCS_ECDSA_P256_SHA256);
        Self(pair.expect("the bytes come from a key of this algorithm"))
    }
}

impl fmt::Debug for PrivateKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PrivateKey(..)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_survives_its_pem_and_is_never_shown() {
        let key = PrivateKey::generate().unwrap();
        let read = PrivateKey::from_pem(&key.to_pem()).unwrap();
        assert_eq!(read.to_pem(), key.to_pem());
        assert_eq!(read.clone().to_pem(), key.to_pem());
        assert_eq!(format!("{key:?}"), "PrivateKey(..)");
        assert!(PrivateKey::from_pem("no key").is_err());
    }
}
