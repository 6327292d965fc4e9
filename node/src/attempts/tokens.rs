//! Candidates' tokens: PASETO v4.local under a key from the feed, so that every node with that key can validate them
//! offline. They are issued at sign-in and at the start of an attempt, and validated on every other request. A token's
//! text is never logged.

mod device;
mod keys;
mod verified;

use pasetors::{
    keys::SymmetricKey,
    token::{Local, UntrustedToken},
    version4::{LocalToken, V4},
};
use protocol::{hash::Hash, token::Claims};

pub use device::{Device, DeviceProof, StartSecret};
pub use keys::Keys;
pub use verified::Verified;

/// The PASETO implicit assertion. A token sealed under the same key for another purpose is rejected.
const PURPOSE: &[u8] = b"pariksha candidate v1";

/// The maximum length of a token. A typical token has about 400 bytes.
const TOKEN_BYTES_MAX: usize = 1200;

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    /// The token was not sealed under an accepted key, or it was altered.
    #[error("the token is not valid here; sign in again")]
    Invalid,
    #[error("the token has expired; sign in again, everything that was saved is still there")]
    Expired,
}

pub fn seal(key: &Hash, claims: &Claims) -> Result<String, TokenError> {
    let key = SymmetricKey::<V4>::from(key.as_bytes()).map_err(|_| TokenError::Invalid)?;
    let text = serde_json::to_vec(claims).map_err(|_| TokenError::Invalid)?;
    LocalToken::encrypt(&key, &text, None, Some(PURPOSE)).map_err(|_| TokenError::Invalid)
}

/// How long after its expiry an attempt's token can still deliver answers and submit them, for example from a USB drive
/// that is found days later, or from a PC that is switched on after the weekend. Such answers are late, and the scoring
/// policy decides whether they count. The expired token authorises no other request.
pub const WRITE_GRACE_MS: i64 = 7 * 24 * 3_600_000;

/// Decrypts a token without checking its expiry. The claims identify the holder, but authorise nothing by themselves.
fn open_at_any_time(key: &Hash, token: &str) -> Result<Claims, TokenError> {
    if token.len() > TOKEN_BYTES_MAX {
        return Err(TokenError::Invalid);
    }
    let key = SymmetricKey::<V4>::from(key.as_bytes()).map_err(|_| TokenError::Invalid)?;
    let untrusted = UntrustedToken::<Local, V4>::try_from(token).map_err(|_| TokenError::Invalid)?;
    let trusted =
        LocalToken::decrypt(&key, &untrusted, None, Some(PURPOSE)).map_err(|_| TokenError::Invalid)?;
    serde_json::from_str(trusted.payload()).map_err(|_| TokenError::Invalid)
}

#[cfg(test)]
mod tests {
    use protocol::{
        epoch::{Epoch, Stays},
        feed::FormerTokenKey,
        ids::{CandidateId, DeviceTag, DistrictId, SittingId},
        time::Instant,
        token::AttemptClaim,
    };

    use super::*;

    fn claims() -> Claims {
        Claims {
            candidate: CandidateId(27_001),
            district: DistrictId(1),
            device: DeviceTag(u32::MAX),
            expires: Instant(2_000),
            attempt: Some(AttemptClaim {
                sitting: SittingId(1),
                epoch: Epoch::first(DeviceTag(u32::MAX)),
                deadline: Instant(1_500),
                extra_time_ms: 0,
                entitled_ms: 0,
                board_ms: 0,
                late_start_ms: 0,
                electives: None,
            }),
            stays: Stays::default(),
            code: None,
            only: None,
            test: None,
        }
    }

    fn open(key: &Hash, token: &str, now: Instant) -> Result<Claims, TokenError> {
        Keys::alone(key).open(token, now)
    }

    #[test]
    fn a_token_under_a_key_that_was_replaced_is_good_until_that_ends() {
        let (before, now) = (Hash::blake3(b"before"), Hash::blake3(b"now"));
        let token = seal(&before, &claims()).unwrap();
        let former = [FormerTokenKey {
            key: before,
            until: Instant(1_800),
        }];
        let keys = Keys {
            own: &now,
            former: &former,
        };
        assert_eq!(
            keys.open(&token, Instant(1_800)).unwrap().candidate,
            CandidateId(27_001)
        );
        assert_eq!(keys.open(&token, Instant(1_801)), Err(TokenError::Expired));
        assert_eq!(open(&now, &token, Instant(0)), Err(TokenError::Invalid));
        let verified = Verified::default();
        for _ in 0..2 {
            assert!(verified.open(keys, token.as_bytes(), Instant(1_800)).is_ok());
            let over = verified.open(keys, token.as_bytes(), Instant(1_801));
            assert_eq!(over, Err(TokenError::Expired));
        }
    }

    #[test]
    fn a_token_is_opened_until_it_expires() {
        let key = Hash::blake3(b"token key");
        let token = seal(&key, &claims()).unwrap();
        assert!(token.starts_with("v4.local."), "{token}");
        assert!(token.len() < TOKEN_BYTES_MAX);
        assert_eq!(open(&key, &token, Instant(2_000)), Ok(claims()));
        assert_eq!(open(&key, &token, Instant(2_001)), Err(TokenError::Expired));
        assert_eq!(open_at_any_time(&key, &token), Ok(claims()));
    }

    #[test]
    fn a_forged_or_foreign_token_is_refused() {
        let key = Hash::blake3(b"token key");
        let token = seal(&key, &claims()).unwrap();
        assert_eq!(open(&Hash::ZERO, &token, Instant(0)), Err(TokenError::Invalid));
        assert_eq!(open_at_any_time(&Hash::ZERO, &token), Err(TokenError::Invalid));
        for at in [9, token.len() / 2, token.len() - 1] {
            let mut altered = token.clone().into_bytes();
            altered[at] = if altered[at] == b'A' { b'B' } else { b'A' };
            let altered = String::from_utf8(altered).unwrap();
            assert_eq!(open(&key, &altered, Instant(0)), Err(TokenError::Invalid), "{at}");
        }
        for text in [
            "",
            "v4.local.",
            "v4.local.AAAA",
            "v4.public.AAAA",
            "x",
            "v4.local.ą",
        ] {
            assert_eq!(open(&key, text, Instant(0)), Err(TokenError::Invalid), "{text}");
        }
        assert_eq!(
            open(&key, &"v4.local.".repeat(200), Instant(0)),
            Err(TokenError::Invalid)
        );
    }
}
