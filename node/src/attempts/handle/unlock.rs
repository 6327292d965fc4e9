//! Another device may go on with an attempt once an invigilator has unlocked it. That is an entry in the log, so it holds at every node
//! that has it. It is for the device that waits: somebody elsewhere who has the access code may ask as well.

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

/// What a screen shows of its device's tag, for the invigilator to read: four digits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeviceNumber(pub u16);

impl DeviceNumber {
    /// Of a device.
    pub fn of(device: DeviceTag) -> Self {
        Self((device.0 % 10_000) as u16)
    }
}

impl fmt::Display for DeviceNumber {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:04}", self.0)
    }
}

/// Why an attempt was not unlocked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotUnlocked {
    /// Nobody began it, or this node has not heard of that.
    #[error("it was not begun, as far as this exam server has heard: it can be begun on any device")]
    NotBegun,
    /// It was handed in.
    #[error("it was handed in: its receipt can be seen on any device")]
    HandedIn,
    /// Its time has run out.
    #[error("its time is over")]
    Completion,
    /// One of them may be somebody else's.
    #[error(
        "{count} devices wait for it: add --device with the number that the candidate's screen shows (if it shows none, have \
         that page loaded again)"
    )]
    SeveralWait {
        /// The number of devices that wait for this attempt.
        count: usize,
    },
    /// The number was mistyped, or the page was closed.
    #[error("no device with the number {0} waits for it: read the number on the candidate's screen again")]
    NotWaiting(DeviceNumber),
}

impl Attempts {
    /// Lets the device that waits, or else the next that asks, go on with an attempt, once; says until when.
    #[cfg(test)]
    pub(crate) async fn unlock(&self, key: AttemptKey) -> Result<Instant, Failure<NotUnlocked>> {
        self.unlock_for(key, None, &Author::command()).await
    }

    /// Lets one device go on with an attempt, once; says until when. Without a number it is the one that waits, or else the next that asks.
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
                // Where its answers came here before its start did, whoever gave them holds it.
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

    /// Ends an unused unlock that any device could take. Only the latest unlock counts, so this writes one for the device that holds the attempt.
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

    /// The request as the rules are to judge it: who wants to move the attempt without an invigilator's leave may not.
    pub(super) fn within_leave<'a>(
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

/// Which of the devices that wait is meant; none where none waits, and none was named.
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
