//! A bundle's encryption key, and how it is wrapped for each node.
//!
//! The centre knows one key of each node: the Ed25519 key that signs its receipts. The file's key is wrapped for the
//! X25519 form of that key (RFC 7748, section 4.1), by ephemeral-static Diffie-Hellman and HKDF. `docs/decisions/0030`
//! explains why.

use aws_lc_rs::{
    aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey},
    agreement::{PrivateKey, UnparsedPublicKey, X25519, agree},
    hkdf::{HKDF_SHA256, Salt},
};
use ed25519_dalek::{SigningKey, VerifyingKey};

use crate::checkpoint::PublicKey;

const INFO: &[u8] = b"pariksha bundle key v1";

/// The key that encrypts the pieces of one bundle. It is used for that file only, so a piece's index is a unique nonce.
pub struct FileKey(LessSafeKey);

impl FileKey {
    pub(super) fn new(key: &[u8; 32]) -> Self {
        let key = UnboundKey::new(&AES_256_GCM, key).expect("AES-256 takes 32 bytes");
        Self(LessSafeKey::new(key))
    }

    pub(super) fn encrypt(&self, index: u32, mut bytes: Vec<u8>) -> Vec<u8> {
        self.0
            .seal_in_place_append_tag(nonce(index), Aad::empty(), &mut bytes)
            .expect("a piece is far below the 64 GiB that AES-GCM takes");
        bytes
    }

    /// Returns `None` if the bytes were altered or encrypted under another key.
    pub(super) fn decrypt(&self, index: u32, mut bytes: Vec<u8>) -> Option<Vec<u8>> {
        let plain = self.0.open_in_place(nonce(index), Aad::empty(), &mut bytes);
        let length = plain.ok()?.len();
        bytes.truncate(length);
        Some(bytes)
    }
}

/// Encrypts a file's key to a node. Returns `None` if the node's key is not a usable curve point.
pub(super) fn wrap(
    file_key: &[u8; 32],
    (secret, ephemeral): (&[u8; 32], &[u8; 32]),
    node: &PublicKey,
) -> Option<Vec<u8>> {
    let theirs = VerifyingKey::from_bytes(node).ok()?.to_montgomery().to_bytes();
    Some(wrapping_key(secret, &theirs, ephemeral, node)?.encrypt(0, file_key.to_vec()))
}

/// Decrypts a file's key with the node's secret key. Returns `None` if it was wrapped for another node.
pub(super) fn unwrap(wrapped: &[u8], ephemeral: &[u8; 32], node: &SigningKey) -> Option<FileKey> {
    let public = node.verifying_key().to_bytes();
    let wrapping = wrapping_key(&node.to_scalar_bytes(), ephemeral, ephemeral, &public)?;
    let key = wrapping.decrypt(0, wrapped.to_vec())?;
    Some(FileKey::new(&key.try_into().ok()?))
}

/// Derives the wrapping key by X25519 from one side's `secret` and the other side's public key `theirs`. Both public
/// keys go into the HKDF salt.
fn wrapping_key(
    secret: &[u8; 32],
    theirs: &[u8; 32],
    ephemeral: &[u8; 32],
    node: &PublicKey,
) -> Option<FileKey> {
    let secret = PrivateKey::from_private_key(&X25519, secret).ok()?;
    let salt = Salt::new(HKDF_SHA256, &[&ephemeral[..], node].concat());
    let derived = agree(&secret, UnparsedPublicKey::new(&X25519, theirs), (), |shared| {
        let extracted = salt.extract(shared);
        let expanded = extracted.expand(&[INFO], &AES_256_GCM).map_err(drop)?;
        Ok(UnboundKey::from(expanded))
    });
    Some(FileKey(LessSafeKey::new(derived.ok()?)))
}

fn nonce(index: u32) -> Nonce {
    let mut nonce = [0; 12];
    nonce[8..].copy_from_slice(&index.to_be_bytes());
    Nonce::assume_unique_for_key(nonce)
}
