//! Generates the secrets of officers and tokens on the user's own machine, and encodes their hashes for passing on to
//! others.

use protocol::hash::Hash;

const CHECK_DIGITS: usize = 4;

/// Generates an officer's secret from 256 random bits.
pub fn new() -> String {
    format!("pkof1-{}", hex::encode(rand::random::<[u8; 32]>()))
}

/// Generates the secret of a named token.
pub fn new_token() -> String {
    format!("pkt1-{}", hex::encode(rand::random::<[u8; 32]>()))
}

/// Encodes a secret's hash for its officer to pass on to others. Four check digits reveal typing errors, because nobody
/// could ever act as an officer who was registered with a wrong hash.
pub fn encode_hash(secret_hash: &Hash) -> String {
    format!("{secret_hash}-{}", &secret_hash.fingerprint()[..CHECK_DIGITS])
}

/// Parses the output of [`encode_hash`]. A hash without check digits is accepted too, because programs do not mistype.
pub fn parse_hash(text: &str) -> Option<Hash> {
    let text = text.trim();
    let digits = text.split('-').next().unwrap_or_default();
    let secret_hash = digits.parse().ok()?;
    (text == digits || text.eq_ignore_ascii_case(&encode_hash(&secret_hash))).then_some(secret_hash)
}

/// Returns the hash of a token, which the state stores instead of the token.
pub fn token_hash(token: &str) -> Hash {
    Hash::blake3(token.trim().as_bytes())
}
