//! Grants more time: where staff say for whom, how much and why, and where the roster says so.

use protocol::{ids::AttemptKey, time::Instant};

use super::{Attempts, Author, Failure};
use crate::attempts::rules::{
    ExtendRefusal, Extension, MoreTime, TimeRequest, decide_extension, decide_time,
};

impl Attempts {
    /// Gives an attempt a total for which nobody signs, and says when it ends. Durable when it returns, and idempotent.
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

    /// Gives what staff ask for. The grant and its entry are one commit, so a node that has either knows a repeat when it comes.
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

    /// What [`Self::give_time`] would say now. Writes nothing.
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
