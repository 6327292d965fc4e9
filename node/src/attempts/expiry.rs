//! The expiry task, which submits attempts whose time is over. By default it scans once a second. It submits the
//! attempts that this node serves. It also submits a peer's attempts if no peer is live, or if the peer has failed to
//! submit them. It is harmless if two nodes submit the same attempt.

use std::time::Duration;

use daemon::Tasks;
use futures::StreamExt;
use protocol::{
    deadline,
    ids::{AttemptKey, NodeId},
    time::Instant,
};

use super::{Attempts, Settings, state::AttemptState};

/// How long this node leaves an expired attempt to the peer that serves it, before submitting the attempt itself.
const OTHERS_PATIENCE_MS: i64 = 60_000;

pub fn start(attempts: Attempts, settings: &Settings, tasks: &Tasks) {
    let shutdown = tasks.shutdown_token();
    let every = Duration::from_millis(settings.expiry_every_ms.max(1));
    let parallel = settings.expiry_parallel.max(1);
    tasks.spawn("attempt-expiry", async move {
        while tokio::time::timeout(every, shutdown.cancelled()).await.is_err() {
            let expired = expired(&attempts);
            if expired.is_empty() {
                continue;
            }
            tracing::info!(attempts = expired.len(), "handing in attempts whose time is over");
            futures::stream::iter(expired)
                .for_each_concurrent(parallel, |key| hand_in(&attempts, key))
                .await;
        }
    });
}

/// Submits one expired attempt. After a failure the attempt is still open, so the next scan retries it.
async fn hand_in(attempts: &Attempts, key: AttemptKey) {
    if let Err(error) = attempts.expire(key).await {
        tracing::warn!(%error, sitting = %key.sitting, candidate = %key.candidate, "not handed in yet");
    }
}

fn expired(attempts: &Attempts) -> Vec<AttemptKey> {
    let (now, own) = (attempts.when().at, attempts.table().own());
    let alone = *attempts.log().live_peers().borrow() == 0;
    let is_expired = |state: &AttemptState| {
        is_due(state, now) && (alone || is_ours(state, own) || is_left_behind(state, now))
    };
    let mut keys = attempts.table().past_deadline(now);
    keys.retain(|key| attempts.table().slot(*key).read(is_expired));
    keys
}

fn is_due(state: &AttemptState, now: Instant) -> bool {
    let deadline = state.merged.deadline();
    state.merged.submission().is_none()
        && deadline.is_some_and(|deadline| deadline::is_expired(now, deadline))
}

fn is_ours(state: &AttemptState, own: NodeId) -> bool {
    state.node().is_none_or(|node| node == own)
}

/// Returns whether the attempt expired [`OTHERS_PATIENCE_MS`] ago and is still not submitted. This covers three nodes
/// of which one is down: each survivor still has a live peer, so neither would otherwise submit the dead node's
/// attempts.
fn is_left_behind(state: &AttemptState, now: Instant) -> bool {
    is_due(state, now.plus_ms(-OTHERS_PATIENCE_MS))
}

#[cfg(test)]
mod tests {
    use protocol::{
        deadline::GRACE_MS,
        epoch::Epoch,
        ids::{
            CandidateId, DeviceTag, Incarnation, LogId, PaperId, PaperRef, PaperVersion, Sequence, SittingId,
        },
        record::{Event, Record},
        time::When,
    };

    use super::*;
    use crate::attempts::state::RecordPosition;

    #[test]
    fn another_nodes_attempt_is_left_to_it_for_a_while() {
        let (own, other, deadline) = (NodeId(1), NodeId(2), Instant(1_000_000));
        let attempt = AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(1),
        };
        let mut state = AttemptState::new(attempt);
        let paper = PaperRef {
            paper: PaperId(1),
            version: PaperVersion(1),
        };
        let event = Event::Started {
            epoch: Epoch::first(DeviceTag(1)),
            paper,
            deadline,
        };
        let when = When {
            at: Instant(0),
            elapsed_ms: 0,
            error_ms: 0,
        };
        let log = LogId {
            node: other,
            incarnation: Incarnation(1),
        };
        let place = RecordPosition {
            log,
            sequence: Sequence(1),
        };
        state.apply(&Record { when, attempt, event }, place, own);
        let due = deadline.plus_ms(GRACE_MS + 1);
        assert!(!is_due(&state, deadline.plus_ms(GRACE_MS)) && is_due(&state, due));
        assert!(!is_ours(&state, own) && is_ours(&state, other));
        assert!(!is_left_behind(&state, due.plus_ms(OTHERS_PATIENCE_MS - 1)));
        assert!(is_left_behind(&state, due.plus_ms(OTHERS_PATIENCE_MS)));
    }
}
