//! Checkpoints: a node's signed statement of where its log ends. A node puts one into each report to a coordinator, by
//! default once a second.

use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use serde::{Deserialize, Serialize};

use crate::{codec, ids::LogId, time::Instant, watermark::Watermark};

/// The signing context, which keeps a checkpoint's signature from ever being valid for a receipt or anything else.
const CONTEXT: &[u8] = b"pariksha checkpoint v1\0";

/// The end of a log at one instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checkpoint {
    /// The log that the checkpoint describes.
    pub log: LogId,
    /// The log's last durable frame.
    pub head: Watermark,
    /// When the node created the checkpoint, in district time.
    pub at: Instant,
}

/// A checkpoint with its node's signature.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedCheckpoint {
    /// The signed content.
    pub checkpoint: Checkpoint,
    /// The Ed25519 signature, 64 bytes.
    pub signature: Vec<u8>,
}

/// A node's public signing key.
pub type PublicKey = [u8; 32];

/// Signs `context` followed by `bytes`. All signatures in this crate are made here.
pub fn sign(key: &SigningKey, context: &[u8], bytes: &[u8]) -> Vec<u8> {
    key.sign(&[context, bytes].concat()).to_bytes().to_vec()
}

/// Returns whether `signature` is a valid signature by `key` over `context` followed by `bytes`. Malleable signatures
/// are rejected.
pub fn is_signed_by(key: &PublicKey, context: &[u8], bytes: &[u8], signature: &[u8]) -> bool {
    let (Ok(key), Ok(signature)) = (VerifyingKey::from_bytes(key), Signature::from_slice(signature)) else {
        return false;
    };
    key.verify_strict(&[context, bytes].concat(), &signature).is_ok()
}

impl Checkpoint {
    /// Signs the checkpoint with the node's key.
    pub fn sign(self, key: &SigningKey) -> SignedCheckpoint {
        let bytes = codec::encode(&self).expect("a checkpoint has a fixed small size");
        SignedCheckpoint {
            signature: sign(key, CONTEXT, &bytes),
            checkpoint: self,
        }
    }
}

impl SignedCheckpoint {
    /// Returns whether the signature is valid under `key`.
    pub fn is_signed_by(&self, key: &PublicKey) -> bool {
        codec::encode(&self.checkpoint).is_ok_and(|bytes| is_signed_by(key, CONTEXT, &bytes, &self.signature))
    }
}
