//! The stays of an attempt that a file proves by their tokens: under which epoch and until which deadline a response was
//! given. Pure.

use std::collections::BTreeMap;

use protocol::{ids::AttemptKey, time::Instant};

use crate::attempts::{
    rules::Sender,
    tokens::{self, Keys, TokenError},
};

/// Why a stay is not proved.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(super) enum StayFault {
    /// There is no token.
    #[error("the file does not prove stay {0} of the attempt: its token is missing")]
    Missing(u16),
    /// There is none at all.
    #[error("the file has no token that proves the attempt")]
    NoToken,
    /// It cannot be opened, or is of something else.
    #[error("the file does not prove stay {0} of the attempt: its token is not one of this attempt")]
    Foreign(u16),
    /// The stay's token expired too long ago to vouch for its responses.
    #[error("the token of stay {0} expired more than 7 days ago")]
    Expired(u16),
}

/// All stays of a file.
pub(super) struct Stays(BTreeMap<u16, Result<Sender, StayFault>>);

impl Stays {
    /// Opens the tokens of a file that was sealed for `attempt`.
    pub(super) fn of(
        tokens: &BTreeMap<u16, String>,
        keys: Keys<'_>,
        attempt: AttemptKey,
        now: Instant,
    ) -> Self {
        let stays = tokens
            .iter()
            .map(|(number, token)| (*number, stay(*number, token, keys, attempt, now)));
        Self(stays.collect())
    }

    /// A stay by its epoch's number.
    pub(super) fn get(&self, number: u16) -> Result<Sender, StayFault> {
        self.0
            .get(&number)
            .cloned()
            .unwrap_or(Err(StayFault::Missing(number)))
    }

    /// The last stay: the one in which the attempt was handed in.
    pub(super) fn latest(&self) -> Result<Sender, StayFault> {
        self.0
            .last_key_value()
            .map_or(Err(StayFault::NoToken), |(_, stay)| stay.clone())
    }
}

fn stay(
    number: u16,
    token: &str,
    keys: Keys<'_>,
    attempt: AttemptKey,
    now: Instant,
) -> Result<Sender, StayFault> {
    let claims = keys.open(token, now.plus_ms(-tokens::WRITE_GRACE_MS));
    let claims = claims.map_err(|error| match error {
        TokenError::Invalid => StayFault::Foreign(number),
        TokenError::Expired => StayFault::Expired(number),
    })?;
    let claim = claims.attempt.filter(|claim| {
        let of = AttemptKey {
            sitting: claim.sitting,
            candidate: claims.candidate,
        };
        of == attempt && claim.epoch.number == number && claim.epoch.device == claims.device
    });
    let claim = claim.ok_or(StayFault::Foreign(number))?;
    Ok(Sender::of(claims, claim.epoch, claim.deadline))
}
