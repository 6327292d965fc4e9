//! Grants extra time, either at the request of staff or because the registration specifies it.

use protocol::{ids::AttemptKey, time::Instant};

use super::{Attempts, Author, Failure};
use crate::attempts::rules::{
    ExtendRefusal, Extension, MoreTime, TimeRequest, decide_extension, decide_time,
};

impl Attempts {
    /// Raises an attempt's extra time to the total in `more`, and returns the new deadline. Unlike [`Self::give_time`],
    /// it logs no entry that names an author. Idempotent, and durable on return.
    pub async fn extend(&self, key: AttemptKey, more: &MoreTime) -> Result<Instant, Failure<ExtendRefusal>> {
        let not_begun = || Failure::Refused(ExtendRefusal::NotBegun);
        self.table.get(key).ok_or_else(not_begun)?;
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        let event = slot.read(|state| decide_extension(state, more, when.at));
        if let Some(event) = event.map_err(Failure::Refused)? {
            self.append(key, when, vec![event], turn).await?;
        }
        slot.read(|state| state.merged.deadline()).ok_or_else(not_begun)
    }

    /// Grants the time that staff request. The grant and its entry are committed together, so any node that has the
    /// grant also recognises a repeated request.
    pub async fn give_time(
        &self,
        key: AttemptKey,
        request: &TimeRequest<'_>,
        author: &Author,
    ) -> Result<Extension, Failure<ExtendRefusal>> {
        self.table
            .get(key)
            .ok_or(Failure::Refused(ExtendRefusal::NotBegun))?;
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        let decided = slot.read(|state| {
            let mut decision = decide_time(state, request, author.request, when.at)?;
            if self.is_final(state) {
                decision
                    .events
                    .retain(|event| !matches!(event, protocol::record::Event::Reopened { .. }));
            }
            if let Some(deed) = decision.entry {
                decision.events.extend(author.events(state, deed, when.at));
            }
            Ok((decision.events, decision.extension))
        });
        let (events, extension) = decided.map_err(Failure::Refused)?;
        if !events.is_empty() {
            self.append(key, when, events, turn).await?;
        }
        Ok(extension)
    }

    /// Returns what [`Self::give_time`] would return now, without writing anything.
    pub fn preview_time(
        &self,
        key: AttemptKey,
        request: &TimeRequest<'_>,
        author: &Author,
    ) -> Result<Extension, ExtendRefusal> {
        let slot = self.table.get(key).ok_or(ExtendRefusal::NotBegun)?;
        let now = self.when().at;
        slot.read(|state| Ok(decide_time(state, request, author.request, now)?.extension))
    }
}
