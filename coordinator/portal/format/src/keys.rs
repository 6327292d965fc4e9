//! The encryption keys of candidates' records. None of these types can be printed.
//!
//! The centre derives one [`RecordKey`] for each registration. A portal has only [`PortalKeys`], which unwrap that key
//! when given the right access code. A new access code therefore changes only 32 bytes, and leaves the records and
//! objections as they are.

use papers::wrap::{self, NONCE_BYTES};
use protocol::{hash::Hash, ids::CandidateId};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

use crate::Error;

/// JSON is padded to a multiple of this size before encryption, so that a ciphertext's length reveals little about a
/// result or a name.
const PADDING_BYTES: usize = 256;

/// The centre's root secret, from which it derives record keys, bearer tokens and the portals' secret. It never leaves
/// the coordinators.
#[derive(Clone)]
pub struct CentreKey([u8; 32]);

/// The keys that a portal receives once, in its invitation.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortalKeys {
    /// The key for hashing access codes, the same as on the nodes.
    pub(crate) code_key: Hash,
    /// A secret that no node has, so that the code hashes on a stolen node decrypt nothing.
    secret: Hash,
}

/// The key that encrypts all of one candidate's data in one exam.
#[derive(Clone, PartialEq, Eq)]
pub struct RecordKey(pub(crate) [u8; 32]);

/// Returns the keyed BLAKE3 hash of `parts`, each prefixed with its length.
pub(crate) fn derive(key: &[u8; 32], parts: &[&[u8]]) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new_keyed(key);
    for part in parts {
        hasher.update(&(part.len() as u64).to_be_bytes()).update(part);
    }
    hasher.finalize().into()
}

impl CentreKey {
    /// `secret` must be the same after the centre is restored from a backup.
    pub fn new(secret: [u8; 32]) -> Self {
        Self(secret)
    }

    /// Derives the keys that portals receive. `code_key` is the cluster's key for hashing access codes.
    pub fn portal_keys(&self, code_key: Hash) -> PortalKeys {
        let secret = Hash(self.derive(&[b"portal secret"]));
        PortalKeys { code_key, secret }
    }

    /// Derives the candidate's record key, which is the same in every publication of the exam.
    pub fn record_key(&self, exam: &str, candidate: CandidateId) -> RecordKey {
        RecordKey(self.derive(&[b"record", exam.as_bytes(), &candidate.0.to_be_bytes()]))
    }

    /// Derives the bearer token that the centre presents to the portal at `url`.
    pub fn token(&self, url: &str) -> String {
        Hash(self.derive(&[b"token", url.as_bytes()])).to_string()
    }

    pub(crate) fn derive(&self, parts: &[&[u8]]) -> [u8; 32] {
        derive(&self.0, parts)
    }
}

impl PortalKeys {
    /// Wraps or unwraps a record key by XOR with a pad derived from `code_hash`. A wrong hash yields a key that
    /// decrypts nothing.
    pub(crate) fn mask(&self, exam: &str, code_hash: Hash, key: [u8; 32]) -> [u8; 32] {
        let pad = derive(&self.secret.0, &[b"code", exam.as_bytes(), &code_hash.0]);
        std::array::from_fn(|place| key[place] ^ pad[place])
    }

    pub(crate) fn derive(&self, parts: &[&[u8]]) -> RecordKey {
        RecordKey(derive(&self.secret.0, parts))
    }

    pub(crate) fn certificate_key(&self, number: &str, check_code: &str) -> RecordKey {
        self.derive(&[b"certificate", number.as_bytes(), check_code.as_bytes()])
    }
}

impl RecordKey {
    /// Encrypts `plain` with AES-256-GCM. The nonce is a keyed hash of the plaintext, so only equal plaintexts share a
    /// nonce, and every coordinator produces the same bytes.
    pub(crate) fn seal(&self, context: &str, plain: &[u8]) -> Result<Vec<u8>, Error> {
        let hash = derive(&self.0, &[b"nonce", context.as_bytes(), plain]);
        let nonce: [u8; NONCE_BYTES] = std::array::from_fn(|place| hash[place]);
        wrap::wrap(&self.cipher_key(), context, plain, nonce).map_err(Error::damaged)
    }

    /// Decrypts `sealed`. Returns `None` if the key or context is wrong, or the bytes were altered.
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
        // Discard the parser's message, which could quote the plaintext.
        parsed
            .transpose()
            .map_err(|_| Error::damaged(format!("{context} cannot be parsed")))
    }

    fn cipher_key(&self) -> [u8; 32] {
        derive(&self.0, &[b"cipher"])
    }
}
