//! Grants open attempts the extra time that the registration now has, so that a disability entered after the
//! start counts as if it had been there before. Other accessibility needs entered after the start are recorded in the
//! same way. The task polls every few seconds, because the list and the attempt may reach this node in either order.
//! It is harmless if two nodes make the same grant.

use std::{collections::BTreeMap, time::Duration};

use daemon::Tasks;
use protocol::ids::AttemptKey;

use super::{
    Attempts,
    rules::{MoreTime, due_by_registration},
    state::AttemptState,
};
use crate::feed::{Catalogue, Feed, Listing};

/// The polling interval, which bounds how long a candidate waits for the extra time.
const EVERY: Duration = Duration::from_secs(2);

pub fn start(attempts: Attempts, feed: Feed, tasks: &Tasks) {
    let shutdown = tasks.shutdown_token();
    tasks.spawn("entitled-time", async move {
        while tokio::time::timeout(EVERY, shutdown.cancelled()).await.is_err() {
            let catalogue = feed.catalogue();
            let exams: BTreeMap<_, _> = catalogue
                .sittings
                .values()
                .filter_map(|one| Some((one.id, one.exam()?)))
                .collect();
            let needs_of = |key: AttemptKey| {
                let entrant = exams
                    .get(&key.sitting)
                    .and_then(|exam| catalogue.entrant(*exam, key.candidate));
                entrant.map_or_default(|one| Listing::new(one).needs())
            };
            // Extra time counts as an accessibility need, so this selects every attempt that may be due time.
            for key in attempts.table().select_keys(|key| !needs_of(key).is_empty()) {
                give(&attempts, &catalogue, key).await;
                attempts.note_needs(key, &needs_of(key)).await;
            }
        }
    });
}

fn due(catalogue: &Catalogue, state: &AttemptState, now: protocol::time::Instant) -> Option<MoreTime> {
    let sitting = catalogue.sittings.get(&state.key.sitting)?;
    let candidate = catalogue.listed(sitting, state.key.candidate)?.candidate;
    if candidate.extra_permille == 0 || state.merged.started.is_none() || catalogue.is_closed(sitting.id) {
        return None;
    }
    let sitting = catalogue.amendment(sitting.id).time.without_late_start(sitting);
    due_by_registration(state, &sitting, candidate.extra_permille, now)
}

/// Grants the attempt any extra time that it is due by the registration. A failure is retried at the next poll.
async fn give(attempts: &Attempts, catalogue: &Catalogue, key: AttemptKey) {
    let now = attempts.when().at;
    let slot = attempts.table().slot(key);
    let Some(more) = slot.read(|state| due(catalogue, state, now)) else {
        return;
    };
    match attempts.extend(key, &more).await {
        Ok(deadline) => tracing::info!(
            candidate = %key.candidate, sitting = %key.sitting, until = %deadline,
            "the registration gives this candidate more time; the open exam has it"
        ),
        Err(error) => {
            tracing::warn!(%error, candidate = %key.candidate, "the time that the registration gives could not be noted yet");
        }
    }
}
