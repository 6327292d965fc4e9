//! Decides whether an attempt is over. Retention uses this to tell when the logs that contain the attempt may be
//! removed. Pure.

use protocol::{deadline, time::Instant};

use super::state::AttemptState;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Completion {
    /// The attempt may still be written to, or is unknown here. A group is open if any of its attempts is.
    Open,
    /// The attempt has been submitted or expired since this time. For a group, this is the latest such time.
    Since(Instant),
}

/// Returns whether the attempt is over, that is, submitted, or expired and not paused. It counts as over from the later
/// of its submission and its deadline. An attempt that was never started counts as over since the earliest possible
/// time.
pub(super) fn completion(state: &AttemptState, now: Instant) -> Completion {
    let deadline = state.merged.deadline();
    match (state.merged.submission(), deadline) {
        (Some(submitted), deadline) => Completion::Since(submitted.at.max(deadline.unwrap_or(submitted.at))),
        (None, Some(_)) if state.merged.is_paused() => Completion::Open,
        (None, Some(deadline)) if deadline::is_expired(now, deadline) => Completion::Since(deadline),
        (None, Some(_)) => Completion::Open,
        (None, None) => Completion::Since(Instant(i64::MIN)),
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        epoch::Epoch,
        hash::Hash,
        ids::{
            AttemptKey, CandidateId, DeviceTag, Incarnation, LogId, NodeId, PaperId, PaperRef, PaperVersion,
            Sequence, SittingId,
        },
        record::{Event, Record, Submission, SubmittedBy},
        time::When,
    };

    use super::*;
    use crate::attempts::state::RecordPosition;

    const DEADLINE: Instant = Instant(100_000);

    fn state(events: &[(i64, Event)]) -> AttemptState {
        let attempt = AttemptKey {
            sitting: SittingId(1),
            candidate: CandidateId(1),
        };
        let log = LogId {
            node: NodeId(1),
            incarnation: Incarnation(1),
        };
        let mut state = AttemptState::new(attempt);
        for (at, event) in events {
            let when = When {
                at: Instant(*at),
                elapsed_ms: 0,
                error_ms: 0,
            };
            let record = Record {
                when,
                attempt,
                event: event.clone(),
            };
            let place = RecordPosition {
                log,
                sequence: Sequence(1),
            };
            state.apply(&record, place, NodeId(1));
        }
        state
    }

    fn started() -> Event {
        let paper = PaperRef {
            paper: PaperId(1),
            version: PaperVersion(1),
        };
        Event::Started {
            epoch: Epoch::first(DeviceTag(1)),
            paper,
            deadline: DEADLINE,
        }
    }

    fn submitted() -> Event {
        Event::Submitted(Submission {
            id: [7; 16],
            by: SubmittedBy::Candidate,
            digest: Hash::ZERO,
            answered: 0,
        })
    }

    #[test]
    fn an_attempt_is_over_when_it_was_handed_in_or_its_time_has_passed() {
        let (before, after) = (DEADLINE, DEADLINE.plus_ms(deadline::GRACE_MS + 1));
        assert_eq!(
            completion(&state(&[]), before),
            Completion::Since(Instant(i64::MIN))
        );
        let open = state(&[(0, started())]);
        assert_eq!(completion(&open, before), Completion::Open);
        assert_eq!(completion(&open, after), Completion::Since(DEADLINE));
        let early = state(&[(0, started()), (50, submitted())]);
        assert_eq!(completion(&early, before), Completion::Since(DEADLINE));
        let late = state(&[(0, started()), (200_000, submitted())]);
        assert_eq!(completion(&late, after), Completion::Since(Instant(200_000)));
    }
}
