//! Grants more time: asked by the operator port, where an invigilator says for whom, how much and why, and where the roster says so.

use protocol::{ids::AttemptKey, time::Instant};

use super::{Attempts, Failure};
use crate::attempts::rules::{ExtendRefusal, MoreTime, decide_extension, undo_what_is_ahead};

/// What an attempt has after it was extended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Extension {
    /// When it ends now.
    pub deadline: Instant,
    /// How much more than planned that is, in all, in milliseconds.
    pub extra_ms: u32,
    /// How much of it was lost, in milliseconds.
    pub lost_ms: u32,
    /// Whether it had that much before, or more.
    pub already: bool,
}

impl Attempts {
    /// Gives an attempt more time than planned; durable when it returns. Idempotent.
    pub async fn extend(
        &self,
        key: AttemptKey,
        more: &MoreTime,
    ) -> Result<Extension, Failure<ExtendRefusal>> {
        if self.table.get(key).is_none() {
            return Err(Failure::Refused(ExtendRefusal::NotBegun));
        }
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        let event = slot
            .read(|state| decide_extension(state, more, when.at))
            .map_err(Failure::Refused)?;
        let mut events = Vec::from_iter(event);
        // People say that time was lost; the roster alone opens nothing again.
        if matches!(more, MoreTime::Lost(_)) {
            events.extend(slot.read(|state| undo_what_is_ahead(state, when.at)));
        }
        let already = events.is_empty();
        if !already {
            self.append(key, when, events, turn).await?;
        }
        slot.read(|state| {
            let deadline = state.merged.deadline().ok_or(ExtendRefusal::NotBegun)?;
            Ok(Extension {
                deadline,
                extra_ms: state.merged.extra_time_ms() + state.merged.entitled_ms(),
                lost_ms: state.merged.extra_time_ms(),
                already,
            })
        })
        .map_err(Failure::Refused)
    }
}
