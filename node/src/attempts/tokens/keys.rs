//! The keys under which tokens are accepted: the current key, and earlier keys until they expire. The key is replaced
//! when a node that knew it is removed, and candidates in an exam then stay signed in.

use protocol::{feed::FormerTokenKey, hash::Hash, sign_in_link::Sealed, time::Instant, token::Claims};

use super::{TokenError, open_at_any_time};

#[derive(Debug, Clone, Copy)]
pub struct Keys<'a> {
    /// The current key, which seals new tokens.
    pub own: &'a Hash,
    /// The earlier keys, each with the time until which it is accepted.
    pub former: &'a [FormerTokenKey],
}

// === impl Keys ===

impl Keys<'_> {
    #[cfg(test)]
    pub(crate) fn alone(own: &Hash) -> Keys<'_> {
        Keys { own, former: &[] }
    }

    /// Decrypts a token, and checks that it has not expired.
    pub fn open(&self, token: &str, now: Instant) -> Result<Claims, TokenError> {
        let claims = self.claims(token)?;
        if claims.expires < now {
            return Err(TokenError::Expired);
        }
        Ok(claims)
    }

    /// Returns whether a link for one test was sealed for `code_hash`, under a key that is accepted at `now`.
    pub fn has_sealed(&self, link: &Sealed, code_hash: Hash, now: Instant) -> bool {
        let former = self.former.iter().filter(|former| now <= former.until);
        let mut keys = std::iter::once(self.own).chain(former.map(|former| &former.key));
        keys.any(|key| link.is_sealed_under(key, code_hash))
    }

    /// Decrypts a token without checking its expiry. For a token under a former key, `expires` is capped at the end of
    /// that key's validity.
    pub fn claims(&self, token: &str) -> Result<Claims, TokenError> {
        open_at_any_time(self.own, token).or_else(|invalid| {
            let mut former = self.former.iter();
            let claims = former.find_map(|former| {
                let claims = open_at_any_time(&former.key, token).ok()?;
                Some(Claims {
                    expires: claims.expires.min(former.until),
                    ..claims
                })
            });
            claims.ok_or(invalid)
        })
    }
}
