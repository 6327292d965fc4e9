//! The keys under which tokens are good: the cluster's own, and those before it until they end. It is replaced when a node is removed that
//! knew it; whoever sits then is not signed out.

use protocol::{feed::FormerTokenKey, hash::Hash, time::Instant, token::Claims};

use super::{TokenError, open_at_any_time};

/// The current token key, and the retired ones that are still accepted.
#[derive(Debug, Clone, Copy)]
pub struct Keys<'a> {
    /// The one that seals.
    pub own: &'a Hash,
    /// Those before it.
    pub former: &'a [FormerTokenKey],
}

// === impl Keys ===

impl Keys<'_> {
    /// One that was never replaced.
    #[cfg(test)]
    pub(crate) fn alone(own: &Hash) -> Keys<'_> {
        Keys { own, former: &[] }
    }

    /// Opens a token and checks its time.
    pub fn open(&self, token: &str, now: Instant) -> Result<Claims, TokenError> {
        let claims = self.claims(token)?;
        if claims.expires < now {
            return Err(TokenError::Expired);
        }
        Ok(claims)
    }

    /// What a token says that may have expired. Under a former key it ends with that.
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
