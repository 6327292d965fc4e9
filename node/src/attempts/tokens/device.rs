//! Identifies the device that asks to start an attempt. Pure.
//!
//! A device proves that it holds an attempt in one of two ways: with a token that a node issued to it for this attempt,
//! however old, or with the secret of the start request that began its epoch. The device tag from a sign-in proves
//! nothing about an attempt that was begun under another tag. The page's own description of its device is not used,
//! because school computers are cloned from one disk.

use protocol::{
    hash::Hash,
    ids::{AttemptKey, DeviceTag},
    token::{AttemptClaim, Claims},
};
use serde::Deserialize;

use super::Keys;

const TAG_CONTEXT: &str = "pariksha 2026-12 device of a start v1";

/// A random value that the page generates for one start and resends until it gets a response, so that a retry is
/// recognised as the same start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
pub struct StartSecret(#[serde(with = "hex::serde")] pub [u8; 16]);

#[derive(Debug, Clone, Copy)]
pub struct DeviceProof<'a> {
    /// The claims of the token that authorises the request.
    pub claims: &'a Claims,
    /// An earlier token for this attempt, which may have expired.
    pub proof: Option<&'a str>,
    pub secret: Option<StartSecret>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Device {
    /// The claims to use from now on, including the device's tag for this attempt.
    pub claims: Claims,
    /// The device's own claim to the attempt, if one of its tokens has one.
    pub stay: Option<AttemptClaim>,
}

impl Device {
    /// Identifies the device from the credentials in `shown`. A token for `attempt` takes precedence over the start
    /// secret.
    pub fn of(keys: Keys<'_>, attempt: AttemptKey, shown: DeviceProof<'_>) -> Self {
        let proof = shown.proof.and_then(|token| keys.claims(token).ok());
        for claims in [Some(shown.claims), proof.as_ref()].into_iter().flatten() {
            let stay = stay_in(attempt, claims);
            if stay.is_some() {
                let claims = claims.clone();
                return Self { claims, stay };
            }
        }
        let mut claims = shown.claims.clone();
        if let Some(secret) = shown.secret {
            claims.device = tag(keys.own, attempt, secret);
        }
        Self { claims, stay: None }
    }
}

/// Returns the claim to `attempt` in `claims`, if its epoch belongs to the token's device. This excludes a token issued
/// only to view a receipt, which names the submitting device's epoch.
fn stay_in(attempt: AttemptKey, claims: &Claims) -> Option<AttemptClaim> {
    let stay = claims.attempt?;
    let is_own = claims.candidate == attempt.candidate && stay.epoch.device == claims.device;
    (is_own && stay.sitting == attempt.sitting).then_some(stay)
}

/// Derives a device tag from a start secret. It is the same at every node, and cannot be reproduced without the secret.
fn tag(key: &Hash, attempt: AttemptKey, secret: StartSecret) -> DeviceTag {
    let mut hasher = blake3::Hasher::new_derive_key(TAG_CONTEXT);
    hasher.update(key.as_bytes());
    hasher.update(&attempt.sitting.0.to_be_bytes());
    hasher.update(&attempt.candidate.0.to_be_bytes());
    hasher.update(&secret.0);
    let mut tag = [0; 4];
    hasher.finalize_xof().fill(&mut tag);
    DeviceTag(u32::from_be_bytes(tag))
}

#[cfg(test)]
mod tests {
    use protocol::{
        epoch::{Epoch, Stays},
        ids::{CandidateId, DistrictId, SittingId},
        time::Instant,
    };

    use super::*;
    use crate::attempts::tokens::seal;

    const ATTEMPT: AttemptKey = AttemptKey {
        sitting: SittingId(1),
        candidate: CandidateId(5),
    };
    const PHONE: DeviceTag = DeviceTag(11);
    const TABLET: DeviceTag = DeviceTag(22);

    fn key() -> Hash {
        Hash::blake3(b"token key")
    }

    fn signed_in(device: DeviceTag) -> Claims {
        Claims {
            candidate: ATTEMPT.candidate,
            district: DistrictId(1),
            device,
            expires: Instant(0),
            attempt: None,
            stays: Stays::default(),
            code: None,
            only: None,
            test: None,
        }
    }

    fn in_attempt(device: DeviceTag, holder: DeviceTag) -> Claims {
        Claims {
            attempt: Some(AttemptClaim {
                sitting: ATTEMPT.sitting,
                epoch: Epoch::first(holder),
                deadline: Instant(0),
                extra_time_ms: 0,
                entitled_ms: 0,
                board_ms: 0,
                late_start_ms: 0,
                electives: None,
            }),
            ..signed_in(device)
        }
    }

    fn shown(claims: &Claims, proof: Option<&Claims>, secret: Option<u8>) -> Device {
        let proof = proof.map(|claims| seal(&key(), claims).unwrap());
        let shown = DeviceProof {
            claims,
            proof: proof.as_deref(),
            secret: secret.map(|byte| StartSecret([byte; 16])),
        };
        Device::of(Keys::alone(&key()), ATTEMPT, shown)
    }

    #[test]
    fn a_token_of_the_attempt_proves_its_device_also_when_it_has_expired() {
        let phone = in_attempt(PHONE, PHONE);
        for device in [
            shown(&phone, None, Some(1)),
            shown(&signed_in(TABLET), Some(&phone), Some(1)),
        ] {
            assert_eq!((device.claims, device.stay), (phone.clone(), phone.attempt));
        }
    }

    #[test]
    fn a_token_of_another_attempt_and_one_that_only_shows_a_receipt_prove_nothing() {
        let phone = in_attempt(PHONE, PHONE);
        let another_candidates = Claims {
            candidate: CandidateId(6),
            ..phone.clone()
        };
        let mut of_another_sitting = phone.clone();
        of_another_sitting.attempt.as_mut().unwrap().sitting = SittingId(2);
        for proof in [another_candidates, of_another_sitting, in_attempt(TABLET, PHONE)] {
            let device = shown(&signed_in(TABLET), Some(&proof), None);
            assert_eq!((device.claims.device, device.stay), (TABLET, None), "{proof:?}");
        }
        let (claims, forged) = (signed_in(TABLET), seal(&Hash::ZERO, &phone).unwrap());
        let shown = DeviceProof {
            claims: &claims,
            proof: Some(&forged),
            secret: None,
        };
        assert_eq!(Device::of(Keys::alone(&key()), ATTEMPT, shown).claims, claims);
    }

    #[test]
    fn the_same_start_again_is_of_the_same_device_whoever_signed_in_meanwhile() {
        let first = shown(&signed_in(PHONE), None, Some(1));
        assert_ne!(
            first.claims.device, PHONE,
            "a copy of the sign-in does not know it"
        );
        assert_eq!(shown(&signed_in(TABLET), None, Some(1)), first);
        assert_ne!(shown(&signed_in(PHONE), None, Some(2)), first);
    }
}
