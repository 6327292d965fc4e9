//! The node's part in making a candidate's own hand-in final in an unsupervised test ([`protocol::total`]).

use protocol::{
    ids::AttemptKey,
    record::SubmissionId,
    total::{self, HandIn},
};

use super::Attempts;
use crate::{attempts::state::AttemptState, log::AppendError};

impl Attempts {
    /// Returns whether the attempt belongs to an unsupervised test.
    pub fn is_unsupervised(&self, key: AttemptKey) -> bool {
        self.feed.as_ref().is_some_and(|feed| {
            let catalogue = feed.catalogue();
            let sitting = catalogue.sittings.get(&key.sitting);
            sitting.is_some_and(|sitting| catalogue.is_unsupervised(sitting))
        })
    }

    /// Returns whether nobody may reopen the attempt, because the candidate may have seen their total.
    pub(super) fn is_final(&self, state: &AttemptState) -> bool {
        state.merged.has_own_hand_in() && self.is_unsupervised(state.key)
    }

    /// Returns the id under which this node records the hand-in that the page calls `chosen`.
    pub(super) fn submission_id(&self, key: AttemptKey, chosen: SubmissionId) -> SubmissionId {
        if self.is_unsupervised(key) {
            total::submission_id(chosen, self.log.id())
        } else {
            chosen
        }
    }

    /// Logs durably that the total of `hand_in` is shown, so that a restored centre counts the same hand-in.
    pub async fn note_total(&self, key: AttemptKey, hand_in: HandIn) -> Result<(), AppendError> {
        let (slot, turn) = self.turn_of(key).await;
        if !slot.read(|state| state.merged.incidents.contains_key(&total::SHOWN_NOTE_ID)) {
            let note = vec![total::shown_note(hand_in)];
            self.append(key, self.when(), note, turn).await?;
        }
        Ok(())
    }
}
