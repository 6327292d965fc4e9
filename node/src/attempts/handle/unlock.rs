//! Another device may go on with an attempt once an invigilator has unlocked it here; asked by starts, done by the operator
//! port. It is unlocked for the device that waits: somebody elsewhere who has the access code may ask as well.

use std::fmt;

use protocol::{
    ids::{AttemptKey, DeviceTag},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Attempts, Slot};
use crate::attempts::{
    completion::{Completion, completion},
    rules::{Elsewhere, StartRequest, is_closed_by_person},
    unlocks::UNLOCKED_MS,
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
    #[error("it was not begun, as far as this node has heard: it can be begun on any device")]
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
    /// More are unlocked than anybody needs.
    #[error("too many are unlocked just now; wait until some were used")]
    TooMany,
}

impl Attempts {
    /// Lets the device that waits, or else the next that asks, go on with an attempt, once; says until when.
    pub fn unlock(&self, key: AttemptKey) -> Result<Instant, NotUnlocked> {
        self.unlock_for(key, None)
    }

    /// The same for the device of this number.
    pub fn unlock_for(&self, key: AttemptKey, number: Option<DeviceNumber>) -> Result<Instant, NotUnlocked> {
        let slot = self.table.get(key).ok_or(NotUnlocked::NotBegun)?;
        let now = self.when().at;
        slot.read(|state| match completion(state, now) {
            _ if state.merged.epoch().is_none() => Err(NotUnlocked::NotBegun),
            // Its answers came here before its start did: whoever gave them holds it.
            _ if state.merged.started.is_none() => Ok(()),
            Completion::Open => Ok(()),
            Completion::Since(_) if is_closed_by_person(&state.merged) => Err(NotUnlocked::HandedIn),
            Completion::Since(_) => Err(NotUnlocked::Completion),
        })?;
        let now_ms = self.time.monotonic_ms();
        let device = chosen(&self.unlocks.waiting(key, now_ms), number)?;
        if !self.unlocks.unlock(key, device, now_ms) {
            return Err(NotUnlocked::TooMany);
        }
        Ok(now.plus_ms(UNLOCKED_MS.cast_signed()))
    }

    /// The request as the rules are to judge it: who wants to move the attempt without an invigilator's leave may not.
    pub(super) fn within_leave<'a>(&self, key: AttemptKey, request: StartRequest<'a>) -> StartRequest<'a> {
        let (device, now_ms) = (request.device, self.time.monotonic_ms());
        let is_free = !self.move_needs_unlock || self.unlocks.may_move(key, device, now_ms);
        match request.elsewhere {
            Elsewhere::Move if !is_free => {
                if self
                    .table
                    .get(key)
                    .is_some_and(|slot| is_at_another(&slot, device))
                {
                    self.unlocks.wait(key, device, now_ms);
                }
                StartRequest {
                    elsewhere: Elsewhere::Locked,
                    ..request
                }
            }
            Elsewhere::Move | Elsewhere::Refuse | Elsewhere::Locked => request,
        }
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

/// Whether another device than this one holds the attempt.
pub(super) fn is_at_another(slot: &Slot, device: DeviceTag) -> bool {
    let epoch = slot.read(|state| state.merged.epoch());
    epoch.is_some_and(|epoch| epoch.device != device)
}
