//! Logs the actions of hall staff as entries in an attempt's log, and tracks when each candidate's exam page last made
//! a request.

use protocol::{
    hall::{Act, Deed, EntryId, FullEntry},
    ids::{AttemptKey, DeviceTag},
    record::Event,
    time::Instant,
};

use super::{Attempts, Slot};
use crate::{
    attempts::{
        rules::{decide_page_left, decide_staff_submit},
        state::AttemptState,
    },
    log::AppendError,
};

/// An upper bound on the difference between two nodes' clocks.
const SKEW_MS: i64 = 5_000;

/// The author of an entry, and the id of their request. The id makes a repeated request write nothing.
#[derive(Debug, Clone)]
pub struct Author {
    /// The staff member's name. Empty for the node itself and its commands.
    pub name: String,
    /// The request's id, which becomes the entry's id.
    pub request: EntryId,
}

impl Author {
    /// Returns an anonymous author with a random request id, for commands and the node itself. A repeat therefore
    /// counts as a new request.
    pub fn command() -> Self {
        Self {
            name: String::new(),
            request: EntryId(rand::random()),
        }
    }

    /// Returns the events that record `deed`, or none if this request was already recorded. The new entry is dated
    /// after the attempt's last entry, even if a node whose clock is up to [`SKEW_MS`] ahead wrote that one. So a
    /// correction sorts after the entry that it corrects.
    pub(super) fn events(&self, state: &AttemptState, deed: impl Into<Deed>, now: Instant) -> Vec<Event> {
        if state.has_entry(self.request) {
            return Vec::new();
        }
        let earlier = FullEntry::all_in(&state.merged.incidents);
        let after_last = earlier.last().map(|(_, last)| last.at.plus_ms(1));
        let at = after_last
            .filter(|at| (now..now.plus_ms(SKEW_MS)).contains(at))
            .unwrap_or(now);
        FullEntry::new(at, self.name.clone(), deed).events(self.request)
    }
}

impl Attempts {
    /// Logs an entry durably. Returns `false` if the request was already recorded.
    pub async fn write_entry(
        &self,
        key: AttemptKey,
        author: &Author,
        deed: impl Into<Deed>,
    ) -> Result<bool, AppendError> {
        let mut is_new = false;
        self.complete(key, |state, now| {
            let events = author.events(state, deed, now);
            is_new = !events.is_empty();
            events
        })
        .await?;
        Ok(is_new)
    }

    /// Submits an open attempt on an invigilator's behalf, with the answers that this node has.
    pub async fn submit_for(&self, key: AttemptKey, author: &Author) -> Result<(), AppendError> {
        let id = u128::from(author.request.record_id().0).to_be_bytes();
        self.complete(key, |state, now| {
            let events = decide_staff_submit(state, id, now).filter(|_| !state.has_entry(author.request));
            let entry = || author.events(state, Act::HandedIn, now);
            events.map_or_else(Vec::new, |events| events.into_iter().chain(entry()).collect())
        })
        .await
    }

    /// Records that the exam page went out of view. `times` is the page's own count so far. A failure is harmless,
    /// because the next heartbeat repeats the count.
    pub async fn note_page_left(&self, key: AttemptKey, device: DeviceTag, times: u16) {
        let decide = |state: &AttemptState, now: Instant| decide_page_left(state, device, times, now);
        if let Err(error) = self.complete(key, decide).await {
            tracing::debug!(%error, "that a page was left is not recorded yet");
        }
    }

    /// Updates the attempt's presence for a request from `device`. Ignores the request if the attempt has moved to
    /// another device.
    pub fn hear(&self, slot: &Slot, device: DeviceTag, unsent: Option<u16>, now: Instant) {
        slot.with_presence(|state, presence| {
            if !state.is_at_another(device) {
                presence.hear(now, unsent, self.time.stopped_at());
            }
        });
    }
}
