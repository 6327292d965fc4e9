//! The keys of candidates' records. None of these types can be printed.
//!
//! The centre derives one [`RecordKey`] for each registration. A portal has only [`PortalKeys`], which unwrap that key together with the
//! right access code. So a new code changes 32 bytes, and leaves the records and objections as they are.

use papers::wrap::{self, NONCE_BYTES};
use protocol::{hash::Hash, ids::CandidateId};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::Error;

/// A ciphertext's length then says little about a result or a name.
const PADDING_BYTES: usize = 256;

/// The centre's secret behind all others. It never leaves the coordinators.
#[derive(Clone)]
pub struct CentreKey([u8; 32]);

/// What a portal gets once, in its invitation.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortalKeys {
    /// Makes the hash of an access code, as at the nodes.
    pub(crate) code_key: Hash,
    /// No node has it, so the hashes on a stolen node open nothing.
    secret: Hash,
}

/// Encrypts all that is one candidate's in one exam.
#[derive(Clone, PartialEq, Eq)]
pub struct RecordKey(pub(crate) [u8; 32]);

/// A keyed hash over parts, each with its length.
pub(crate) fn derive(key: &[u8; 32], parts: &[&[u8]]) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new_keyed(key);
    for part in parts {
        hasher.update(&(part.len() as u64).to_be_bytes()).update(part);
    }
    hasher.finalize().into()
}

impl CentreKey {
    /// From 32 secret bytes that a restored centre has too.
    pub fn new(secret: [u8; 32]) -> Self {
        Self(secret)
    }

    /// `code_key` is the cluster's key for the hashes of access codes.
    pub fn portal_keys(&self, code_key: Hash) -> PortalKeys {
        let secret = Hash(self.derive(&[b"portal secret"]));
        PortalKeys { code_key, secret }
    }

    /// The same in every publication of the exam.
    pub fn record_key(&self, exam: &str, candidate: CandidateId) -> RecordKey {
        RecordKey(self.derive(&[b"record", exam.as_bytes(), &candidate.0.to_be_bytes()]))
    }

    /// The bearer token that the centre shows to the portal at this address.
    pub fn token(&self, url: &str) -> String {
        Hash(self.derive(&[b"token", url.as_bytes()])).to_string()
    }

    pub(crate) fn derive(&self, parts: &[&[u8]]) -> [u8; 32] {
        derive(&self.0, parts)
    }
}

impl PortalKeys {
    /// Wraps a record's key under the hash of an access code, or unwraps it. A wrong hash gives a key that opens nothing.
    pub(crate) fn mask(&self, exam: &str, code_hash: Hash, key: [u8; 32]) -> [u8; 32] {
        let pad = derive(&self.secret.0, &[b"code", exam.as_bytes(), &code_hash.0]);
        std::array::from_fn(|place| key[place] ^ pad[place])
    }

    pub(crate) fn certificate_key(&self, number: &str, check_code: &str) -> RecordKey {
        let parts = [b"certificate", number.as_bytes(), check_code.as_bytes()];
        RecordKey(derive(&self.secret.0, &parts))
    }
}

impl RecordKey {
    /// AES-256-GCM. The nonce is a keyed hash of the plaintext, so only equal plaintexts share one, and every coordinator writes the same.
    pub(crate) fn seal(&self, context: &str, plain: &[u8]) -> Result<Vec<u8>, Error> {
        let hash = derive(&self.0, &[b"nonce", context.as_bytes(), plain]);
        let nonce: [u8; NONCE_BYTES] = std::array::from_fn(|place| hash[place]);
        wrap::wrap(&self.cipher_key(), context, plain, nonce).map_err(Error::damaged)
    }

    /// `None` under another key or context, or if the bytes were altered.
    pub(crate) fn open(&self, context: &str, sealed: &[u8]) -> Option<Vec<u8>> {
        wrap::unwrap(&self.cipher_key(), context, sealed).ok()
    }

    pub(crate) fn seal_json(&self, context: &str, value: &impl Serialize) -> Result<Vec<u8>, Error> {
        let mut json = serde_json::to_vec(value).map_err(Error::damaged)?;
        json.resize(json.len().next_multiple_of(PADDING_BYTES), b' ');
        self.seal(context, &json)
    }

    pub(crate) fn open_json<T: DeserializeOwned>(
        &self,
        context: &str,
        sealed: &[u8],
    ) -> Result<Option<T>, Error> {
        let parsed = self
            .open(context, sealed)
            .map(|json| serde_json::from_slice(&json));
        // The parser's message could quote the plaintext.
        parsed
            .transpose()
            .map_err(|_| Error::damaged(format!("{context} cannot be parsed")))
    }

    fn cipher_key(&self) -> [u8; 32] {
        derive(&self.0, &[b"cipher"])
    }
}
