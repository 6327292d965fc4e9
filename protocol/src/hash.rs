//! A 32-byte hash: BLAKE3 for frames and blobs, and SHA-256 where browsers must compute it too. It is hexadecimal in
//! text and JSON, and raw bytes in bincode.

use std::{borrow::Cow, fmt, str::FromStr};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

const FINGERPRINT_DIGITS: usize = 20;

/// A 32-byte hash value. The type is also used for 32-byte secrets.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Hash(pub [u8; 32]);

impl Hash {
    /// The all-zero value, which a log's first frame uses as its previous hash.
    pub const ZERO: Self = Self([0; 32]);

    /// Computes the BLAKE3 hash of `bytes`.
    pub fn blake3(bytes: &[u8]) -> Self {
        Self(*blake3::hash(bytes).as_bytes())
    }

    /// Computes the SHA-256 hash of `bytes`, which browsers can also compute with WebCrypto.
    pub fn sha256(bytes: &[u8]) -> Self {
        // Unlike the crate `sha2`, this has vector code for processors without SHA instructions.
        let digest = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, bytes);
        Self(digest.as_ref().try_into().expect("SHA-256 has 32 bytes"))
    }

    /// Returns a short fingerprint for people to compare: 80 bits, as five groups of four hexadecimal digits. It hashes
    /// this value again, so one mistyped digit changes the whole fingerprint.
    pub fn fingerprint(&self) -> String {
        let digits = Self::blake3(&self.0).to_string();
        let groups = (0..FINGERPRINT_DIGITS).step_by(4);
        let groups: Vec<&str> = groups.filter_map(|at| digits.get(at..at + 4)).collect();
        groups.join("-")
    }

    /// Returns the raw bytes.
    pub fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

impl fmt::Display for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

impl fmt::Debug for Hash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}…", hex::encode(&self.0[..4]))
    }
}

impl FromStr for Hash {
    type Err = hex::FromHexError;
    fn from_str(text: &str) -> Result<Self, hex::FromHexError> {
        let mut bytes = [0; 32];
        hex::decode_to_slice(text, &mut bytes)?;
        Ok(Self(bytes))
    }
}

impl Serialize for Hash {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.collect_str(self)
        } else {
            self.0.serialize(serializer)
        }
    }
}

impl JsonSchema for Hash {
    fn schema_name() -> Cow<'static, str> {
        "Hash".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "pattern": "^[0-9a-fA-F]{64}$", "description": "32 bytes in hexadecimal." })
    }
}

impl<'de> Deserialize<'de> for Hash {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            let text = String::deserialize(deserializer)?;
            text.parse()
                .map_err(|_| D::Error::custom("a hash is 64 hexadecimal digits"))
        } else {
            <[u8; 32]>::deserialize(deserializer).map(Self)
        }
    }
}
