//! Unlocking: an invigilator allows another device to continue an attempt. The unlock is an entry in the log, so it is
//! valid at every node that has the entry. It names the waiting device if there is one, because somebody elsewhere who
//! knows the access code could also ask for the attempt.

use std::fmt;

use protocol::{
    hall::Act,
    ids::{AttemptKey, DeviceTag},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Attempts, Author, Failure, Slot};
use crate::attempts::{
    completion::{Completion, completion},
    rules::{Elsewhere, StartRequest, is_closed_by_person},
    state::UNLOCKED_MS,
};

/// A four-digit abbreviation of a device's tag, which its screen shows for the invigilator to read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeviceNumber(pub u16);

impl DeviceNumber {
    pub fn of(device: DeviceTag) -> Self {
        Self((device.0 % 10_000) as u16)
    }
}

impl fmt::Display for DeviceNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:04}", self.0)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotUnlocked {
    /// The attempt has not begun, as far as this node knows.
    #[error("it was not begun, as far as this exam server has heard: it can be begun on any device")]
    NotBegun,
    #[error("it was handed in: its receipt can be seen on any device")]
    HandedIn,
    #[error("its time is over")]
    Completion,
    /// Several devices are waiting, and one of them may belong to an impostor.
    #[error(
        "{count} devices wait for it: add --device with the number that the candidate's screen shows (if it shows none, have \
         that page loaded again)"
    )]
    SeveralWait { count: usize },
    /// No waiting device has this number: it was mistyped, or the page was closed.
    #[error("no device with the number {0} waits for it: read the number on the candidate's screen again")]
    NotWaiting(DeviceNumber),
}

impl Attempts {
    #[cfg(test)]
    pub(crate) async fn unlock(&self, key: AttemptKey) -> Result<Instant, Failure<NotUnlocked>> {
        self.unlock_for(key, None, &Author::command()).await
    }

    /// Allows one device to take over the attempt once, and returns the time at which the unlock expires. Without
    /// `number`, the unlock is for the waiting device or, if none is waiting, for the next device that asks.
    pub async fn unlock_for(
        &self,
        key: AttemptKey,
        number: Option<DeviceNumber>,
        author: &Author,
    ) -> Result<Instant, Failure<NotUnlocked>> {
        self.table
            .get(key)
            .ok_or(Failure::Refused(NotUnlocked::NotBegun))?;
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        let events = slot.with_presence(|state, presence| {
            let from = state.merged.epoch().ok_or(NotUnlocked::NotBegun)?;
            match completion(state, when.at) {
                _ if state.has_entry(author.request) => Ok(Vec::new()),
                Completion::Since(_) if is_closed_by_person(&state.merged) => Err(NotUnlocked::HandedIn),
                // Answers may arrive before the attempt's start record. Such an attempt is not over: the device that
                // gave them holds it.
                Completion::Since(_) if state.merged.started.is_some() => Err(NotUnlocked::Completion),
                Completion::Since(_) | Completion::Open => {
                    let device = chosen(&presence.waiting(state, when.at), number)?;
                    Ok(author.events(state, Act::Unlocked { from, device }, when.at))
                }
            }
        });
        let events = events.map_err(Failure::Refused)?;
        if !events.is_empty() {
            self.append(key, when, events, turn).await?;
        }
        Ok(when.at.plus_ms(UNLOCKED_MS))
    }

    /// Revokes an unused unlock that is open to any device. Only the latest unlock counts, so this writes a new one for
    /// the attempt's current device.
    pub async fn revoke_unlock(&self, key: AttemptKey, author: &Author) -> Result<(), Failure<NotUnlocked>> {
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        let events = slot.read(|state| {
            let from = state.merged.epoch()?;
            let (device, stranger) = (Some(from.device), DeviceTag(!from.device.0));
            let is_unlocked = state.may_move_to(stranger, when.at);
            is_unlocked.then(|| author.events(state, Act::Unlocked { from, device }, when.at))
        });
        if let Some(events) = events {
            self.append(key, when, events, turn).await?;
        }
        Ok(())
    }

    /// Downgrades a request's [`Elsewhere::Move`] to [`Elsewhere::Locked`] if the move needs an unlock and has none. If
    /// the attempt is open on another device, the requesting device is then noted as waiting.
    pub(super) fn require_unlock<'a>(
        &self,
        slot: &Slot,
        mut request: StartRequest<'a>,
        now: Instant,
    ) -> StartRequest<'a> {
        slot.with_presence(|state, presence| {
            if request.elsewhere == Elsewhere::Move
                && self.move_needs_unlock
                && !state.may_move_to(request.device, now)
            {
                request.elsewhere = Elsewhere::Locked;
                if state.is_at_another(request.device) {
                    presence.wait(request.device, now);
                }
            }
        });
        request
    }
}

/// Picks the waiting device that `number` names, or the only waiting device. Returns `None` if no device is waiting and
/// no number was given.
fn chosen(waiting: &[DeviceTag], number: Option<DeviceNumber>) -> Result<Option<DeviceTag>, NotUnlocked> {
    let is_meant = |device: &&DeviceTag| number.is_none_or(|number| DeviceNumber::of(**device) == number);
    let meant: Vec<&DeviceTag> = waiting.iter().filter(is_meant).collect();
    match (meant.as_slice(), number) {
        ([], None) => Ok(None),
        ([], Some(number)) => Err(NotUnlocked::NotWaiting(number)),
        ([device], _) => Ok(Some(**device)),
        (several, _) => Err(NotUnlocked::SeveralWait { count: several.len() }),
    }
}
