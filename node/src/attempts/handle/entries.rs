//! Writes what staff do in a hall, and notes that a candidate's page is there.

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

/// More than the clocks of two nodes differ by.
const SKEW_MS: i64 = 5_000;

/// Who writes an entry, and for which request. A request that comes again writes nothing.
#[derive(Debug, Clone)]
pub struct Author {
    /// Empty for the node and its commands.
    pub name: String,
    /// Becomes the id of the entry.
    pub request: EntryId,
}

impl Author {
    /// For a command, which is never sent twice.
    pub fn command() -> Self {
        Self {
            name: String::new(),
            request: EntryId(rand::random()),
        }
    }

    /// The entry's records; none for a repeat. A correction is dated after what it corrects, also if another node's clock dated that.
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
    /// Durable when it returns. Says whether the entry is new.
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

    /// Hands in what this node holds of an open attempt.
    pub async fn submit_for(&self, key: AttemptKey, author: &Author) -> Result<(), AppendError> {
        let id = u128::from(author.request.record_id().0).to_be_bytes();
        self.complete(key, |state, now| {
            let events = decide_staff_submit(state, id, now).filter(|_| !state.has_entry(author.request));
            let entry = || author.events(state, Act::HandedIn, now);
            events.map_or_else(Vec::new, |events| events.into_iter().chain(entry()).collect())
        })
        .await
    }

    /// A page says how often it was left. A failure costs nobody anything, and the next heartbeat says it again.
    pub async fn note_page_left(&self, key: AttemptKey, device: DeviceTag, times: u16) {
        let decide = |state: &AttemptState, now: Instant| decide_page_left(state, device, times, now);
        if let Err(error) = self.complete(key, decide).await {
            tracing::debug!(%error, "that a page was left is not recorded yet");
        }
    }

    /// A device made a request. One that the attempt has left does not count.
    pub fn hear(&self, slot: &Slot, device: DeviceTag, unsent: Option<u16>, now: Instant) {
        slot.with_presence(|state, presence| {
            if !state.is_at_another(device) {
                presence.hear(now, unsent, self.time.stopped_at());
            }
        });
    }
}
