//! Reopens an attempt that was submitted by mistake. An invigilator or the centre requests this, and gives a reason.

use protocol::{
    ids::{AttemptKey, GrantId},
    time::Instant,
};

use super::{Attempts, Failure};
use crate::attempts::rules::{ReopenRefusal, decide_reopening};

impl Attempts {
    /// Undoes the submission durably, and returns the deadline, which is at least `left_ms` from now. `random` is the
    /// id of this reopening, by which a retry is recognised.
    pub async fn reopen(
        &self,
        key: AttemptKey,
        left_ms: u32,
        random: u64,
    ) -> Result<Instant, Failure<ReopenRefusal>> {
        if self.table.get(key).is_none() {
            return Err(Failure::Refused(ReopenRefusal::NotBegun));
        }
        let (slot, turn) = self.turn_of(key).await;
        let when = self.when();
        // The hall page sends a request again when its reply was lost.
        let repeated = slot.read(|state| {
            state
                .merged
                .reopened
                .get(&GrantId(random))
                .and(state.merged.deadline())
        });
        if let Some(deadline) = repeated {
            return Ok(deadline);
        }
        if slot.read(|state| self.is_final(state)) {
            return Err(Failure::Refused(ReopenRefusal::Final));
        }
        let events = slot
            .read(|state| decide_reopening(state, left_ms, GrantId(random), when.at))
            .map_err(Failure::Refused)?;
        self.append(key, when, events, turn).await?;
        let deadline = slot.read(|state| state.merged.deadline());
        deadline.ok_or(Failure::Refused(ReopenRefusal::NotBegun))
    }

    /// Logs the reason for a reopening, both as an incident of the node and on the attempt. The centre shows it in its
    /// status and among the exam's events.
    pub async fn note_reopening(&self, key: AttemptKey, by_whom: &str, why: &str, random: u64) {
        let AttemptKey { candidate, sitting } = key;
        tracing::warn!(%candidate, %sitting, by_whom, "an exam was opened again");
        let note = format!(
            "the exam of candidate {candidate} (sitting {sitting}) was opened again {by_whom} after it had been submitted, because: {why}"
        );
        if let Err(error) = self
            .note_with(&[AttemptKey::OF_NO_CANDIDATE, key], &note, random)
            .await
        {
            tracing::error!(%candidate, %error, "why an exam was opened again could not be noted in the log");
        }
    }
}
