//! Validates the tokens in an answers file. Each token proves one epoch ("stay"), which is one device's spell on the
//! attempt, and the deadline that applied in it. Pure.

use std::collections::BTreeMap;

use protocol::{ids::AttemptKey, time::Instant};

use crate::{
    attempts::{
        rules::Sender,
        tokens::{self, Keys, TokenError},
    },
    feed::Catalogue,
};

/// The reason why a file's tokens do not authenticate the responses of an epoch. The number in a variant is the
/// epoch's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub(super) enum StayFault {
    #[error("the file does not prove stay {0} of the attempt: its token is missing")]
    Missing(u16),
    #[error("the file has no token that proves the attempt")]
    NoToken,
    /// The token is invalid, or is for another attempt, epoch or device.
    #[error("the file does not prove stay {0} of the attempt: its token is not one of this attempt")]
    Foreign(u16),
    #[error("the token of stay {0} expired more than 7 days ago")]
    Expired(u16),
}

/// The result of validating each token in a file, by epoch number.
pub(super) struct Stays(BTreeMap<u16, Result<Sender, StayFault>>);

impl Stays {
    /// Validates the tokens of a file that was sealed for `attempt`.
    pub(super) fn of(
        tokens: &BTreeMap<u16, String>,
        (keys, catalogue): (Keys<'_>, &Catalogue),
        attempt: AttemptKey,
        now: Instant,
    ) -> Self {
        let stays = tokens
            .iter()
            .map(|(number, token)| (*number, stay(*number, token, (keys, catalogue), attempt, now)));
        let mut stays: BTreeMap<_, _> = stays.collect();
        // One device made the file, so its latest token shows whether it has gone on with the code in force.
        let replaced_in = stays
            .values()
            .flatten()
            .next_back()
            .and_then(|last| last.replaced_in);
        for sender in stays.values_mut().flatten() {
            sender.replaced_in = replaced_in;
        }
        Self(stays)
    }

    /// Returns the sender that the token of epoch `number` authenticates.
    pub(super) fn get(&self, number: u16) -> Result<Sender, StayFault> {
        self.0
            .get(&number)
            .cloned()
            .unwrap_or(Err(StayFault::Missing(number)))
    }

    /// Returns the sender of the latest epoch, in which any submission in the file was made.
    pub(super) fn latest(&self) -> Result<Sender, StayFault> {
        self.0
            .last_key_value()
            .map_or(Err(StayFault::NoToken), |(_, stay)| stay.clone())
    }
}

fn stay(
    number: u16,
    token: &str,
    (keys, catalogue): (Keys<'_>, &Catalogue),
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
    Ok(Sender::of(claims, claim.epoch, claim.deadline, catalogue))
}
