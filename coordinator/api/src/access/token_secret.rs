//! Generates the secret of a named token on the user's own machine. The centre gets only its hash.

use protocol::hash::Hash;

/// Generates the secret of a named token from 256 random bits.
pub fn new_token() -> String {
    format!("pkt1-{}", hex::encode(rand::random::<[u8; 32]>()))
}

/// Returns the hash of a token, which the state stores instead of the token.
pub fn token_hash(token: &str) -> Hash {
    Hash::blake3(token.trim().as_bytes())
}
