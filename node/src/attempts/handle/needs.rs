//! Records in an attempt the accessibility needs that were registered while the attempt was open, so that later
//! changes of the registration do not erase them.

use protocol::{
    ids::AttemptKey,
    needs::{self, Needs},
    record::Event,
    time::Instant,
};

use super::Attempts;
use crate::attempts::{
    completion::{Completion, completion},
    state::AttemptState,
};

impl Attempts {
    /// Logs those of `needs` that an open attempt has not recorded yet. A failure does not block the exam, and the next
    /// poll retries.
    pub async fn note_needs(&self, key: AttemptKey, needs: &Needs) {
        if needs.is_empty() {
            return;
        }
        if let Err(error) = self
            .complete(key, |state, now| missing_notes(state, needs, now))
            .await
        {
            tracing::warn!(%error, sitting = %key.sitting, "a candidate's needs could not be noted yet");
        }
    }
}

fn missing_notes(state: &AttemptState, needs: &Needs, now: Instant) -> Vec<Event> {
    if needs.is_empty() || completion(state, now) != Completion::Open {
        return Vec::new();
    }
    let noted = needs::noted(&state.merged);
    needs.difference(&noted).map(|need| need.note()).collect()
}
