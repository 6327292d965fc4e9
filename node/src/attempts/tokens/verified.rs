//! A cache of validated tokens, used by the HTTP extractors. Decrypting a token costs two passes of BLAKE2b and an
//! XChaCha20, and a candidate presents the same token hundreds of times. Expiry is still checked on every call, and the
//! caller checks what the token authorises.
//!
//! The cache key is a 128-bit SipHash-2-4 of the token, which takes a quarter of the time of BLAKE3. The hash key is
//! random for each process and no hash is ever revealed, so nobody can construct a colliding token. The tokens
//! themselves are not stored. A change of the token key empties the cache.

use std::{
    collections::HashMap,
    fmt,
    hash::{BuildHasherDefault, Hasher},
    sync::{Mutex, PoisonError},
};

use protocol::{hash::Hash, time::Instant, token::Claims};
use siphasher::sip128::{Hasher128, SipHasher24};

use super::{Keys, TOKEN_BYTES_MAX, TokenError};

const SHARDS: usize = 16;

/// The maximum number of tokens in one generation of a shard. With two generations, at least 131,072 tokens that are
/// used round-robin stay cached, ten times the candidates of the largest district. At 90 bytes a token, that is at most
/// 24 MB. With a quarter of this size, a node with 100,000 attempts missed on every token and took 25 % longer for an
/// answer.
const GENERATION_MAX: usize = 8_192;

pub struct Verified {
    hasher: SipHasher24,
    shards: [Mutex<Shard>; SHARDS],
}

/// A token's hash.
type KnownBy = u128;

/// Two generations of cached claims. A token that is not used for a whole generation is evicted.
#[derive(Debug, Default)]
struct Shard {
    /// The token key that was current when these entries were cached.
    key: Option<Hash>,
    young: Generation,
    old: Generation,
}

type Generation = HashMap<KnownBy, Claims, BuildHasherDefault<IdentityHasher>>;

/// A hasher for keys that are already hashes: it returns their low 64 bits.
#[derive(Debug, Default)]
struct IdentityHasher(u64);

impl Hasher for IdentityHasher {
    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = self.0.rotate_left(8) ^ u64::from(*byte);
        }
    }

    fn write_u128(&mut self, number: u128) {
        self.0 = number as u64;
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

impl fmt::Debug for Verified {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Print no fields, because the hasher contains a secret key.
        f.write_str("Verified")
    }
}

impl Default for Verified {
    fn default() -> Self {
        Self {
            hasher: SipHasher24::new_with_key(&rand::random()),
            shards: Default::default(),
        }
    }
}

impl Verified {
    /// Validates a token like [`Keys::open`], using the cache where possible.
    pub fn open(&self, keys: Keys<'_>, token: &[u8], now: Instant) -> Result<Claims, TokenError> {
        if token.len() > TOKEN_BYTES_MAX {
            return Err(TokenError::Invalid);
        }
        let mut hasher = self.hasher;
        hasher.write(token);
        let known_by = hasher.finish128().as_u128();
        // Choose the shard by the high bits, because the maps use the low bits.
        let shard = &self.shards[(known_by >> 64) as usize % SHARDS];
        let seen = shard
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .under(keys.own)
            .get(known_by);
        match seen {
            Some(claims) if claims.expires < now => Err(TokenError::Expired),
            Some(claims) => Ok(claims),
            None => {
                let token = str::from_utf8(token).map_err(|_| TokenError::Invalid)?;
                let claims = keys.open(token, now)?;
                let mut shard = shard.lock().unwrap_or_else(PoisonError::into_inner);
                shard.under(keys.own).put(known_by, claims.clone());
                Ok(claims)
            }
        }
    }
}

impl Shard {
    /// Returns the shard, after emptying it if the token key is no longer the one under which it was filled.
    fn under(&mut self, key: &Hash) -> &mut Self {
        if self.key.as_ref() != Some(key) {
            *self = Self {
                key: Some(*key),
                ..Self::default()
            };
        }
        self
    }

    fn get(&mut self, known_by: KnownBy) -> Option<Claims> {
        if let Some(claims) = self.young.get(&known_by) {
            return Some(claims.clone());
        }
        let claims = self.old.remove(&known_by)?;
        self.put(known_by, claims.clone());
        Some(claims)
    }

    fn put(&mut self, known_by: KnownBy, claims: Claims) {
        if self.young.len() >= GENERATION_MAX {
            self.old = std::mem::take(&mut self.young);
        }
        self.young.insert(known_by, claims);
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        epoch::Stays,
        ids::{CandidateId, DeviceTag, DistrictId},
    };

    use super::*;
    use crate::attempts::tokens::seal;

    fn claims(candidate: u32) -> Claims {
        Claims {
            candidate: CandidateId(candidate),
            district: DistrictId(1),
            device: DeviceTag(7),
            expires: Instant(2_000),
            attempt: None,
            stays: Stays::default(),
            code: None,
            only: None,
            test: None,
        }
    }

    #[test]
    fn a_token_that_was_opened_before_still_expires() {
        let (verified, key) = (Verified::default(), Hash::blake3(b"key"));
        let token = seal(&key, &claims(1)).unwrap();
        for _ in 0..2 {
            assert_eq!(
                verified.open(Keys::alone(&key), token.as_bytes(), Instant(2_000)),
                Ok(claims(1))
            );
            assert_eq!(
                verified.open(Keys::alone(&key), token.as_bytes(), Instant(2_001)),
                Err(TokenError::Expired)
            );
        }
    }

    #[test]
    fn a_token_that_was_opened_before_is_not_good_under_another_key_or_altered() {
        let (verified, key) = (Verified::default(), Hash::blake3(b"key"));
        let token = seal(&key, &claims(1)).unwrap();
        assert_eq!(
            verified.open(Keys::alone(&key), token.as_bytes(), Instant(0)),
            Ok(claims(1))
        );
        let other = Hash::blake3(b"the key that came after it");
        assert_eq!(
            verified.open(Keys::alone(&other), token.as_bytes(), Instant(0)),
            Err(TokenError::Invalid)
        );
        assert_eq!(
            verified.open(Keys::alone(&key), token.as_bytes(), Instant(0)),
            Ok(claims(1)),
            "and again"
        );
        let ending = if token.ends_with("AA") { "BA" } else { "AA" };
        let altered = format!("{}{ending}", &token[..token.len() - 2]);
        assert_eq!(
            verified.open(Keys::alone(&key), altered.as_bytes(), Instant(0)),
            Err(TokenError::Invalid)
        );
    }

    #[test]
    fn as_many_are_kept_as_two_generations_hold_and_those_in_use_stay() {
        let mut shard = Shard::default();
        let name = |number: u32| KnownBy::from(number) << 3;
        for number in 0..5 * GENERATION_MAX as u32 {
            shard.put(name(number), claims(number));
            assert_eq!(shard.get(name(0)), Some(claims(0)), "asked for all the time");
        }
        assert!(shard.young.len() + shard.old.len() <= 2 * GENERATION_MAX);
        assert_eq!(shard.get(name(1)), None, "not asked for since");
    }
}
