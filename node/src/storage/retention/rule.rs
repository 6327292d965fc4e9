//! The rule for when a log may be removed. It is pure: the sweeper gathers the facts, and this module returns a
//! verdict. Any unknown fact is a reason to keep the log.

use protocol::{ids::Sequence, time::Instant, watermark::Watermark};

use crate::{attempts::Completion, log::on_disk::HighWatermark};

/// What is known of the peers' copies of a log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Others {
    /// The node directory has not arrived in the feed yet, so the peers are unknown.
    Unknown,
    /// The site has no other node.
    None,
    /// The watermark that each peer has reported.
    Reported(Vec<HighWatermark>),
}

/// What is known of one log on this disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Facts {
    /// Whether the log is no longer being written.
    pub is_closed: bool,
    /// The log's head on this disk.
    pub head: Watermark,
    /// The timestamp of the log's last record, or `None` if it cannot be read.
    pub last_record: Option<Instant>,
    /// The watermark that the centre has reported.
    pub centre: HighWatermark,
    pub others: Others,
    /// Whether the log's attempts are over. `None` if that has not been checked, because it is expensive.
    pub attempts: Option<Completion>,
}

/// The decision about a log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Verdict {
    Remove,
    Keep(KeepReason),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum KeepReason {
    #[error("it may still be written")]
    Written,
    #[error("district time has not been measured since the start")]
    TimeUnmeasured,
    /// The centre is not known to have the log up to its head.
    #[error("the centre does not hold it to its head")]
    NotDelivered,
    /// No peer is known to have the log up to its head.
    #[error("no other node of the district holds it to its head")]
    NotCopied,
    #[error("its last record cannot be read by this version")]
    Unreadable,
    #[error("it is kept until {0}")]
    Until(Instant),
    /// Everything else allows the removal, but [`Facts::attempts`] has not been determined yet.
    #[error("its attempts must be looked at")]
    AttemptsNotSeen,
    /// An attempt in the log may still be written to.
    #[error("an attempt in it is still open")]
    AttemptOpen,
}

/// Decides whether the log may be removed. `now` is `None` while district time is unconfirmed.
pub fn judge(facts: &Facts, now: Option<Instant>, retention_ms: i64) -> Verdict {
    match why_not(facts, now, retention_ms) {
        None => Verdict::Remove,
        Some(why) => Verdict::Keep(why),
    }
}

fn why_not(facts: &Facts, now: Option<Instant>, retention_ms: i64) -> Option<KeepReason> {
    if !facts.is_closed {
        return Some(KeepReason::Written);
    }
    let Some(now) = now else {
        return Some(KeepReason::TimeUnmeasured);
    };
    if facts.head.sequence == Sequence(0) {
        return None; // There is nothing in it.
    }
    if !facts.centre.covers(facts.head) {
        return Some(KeepReason::NotDelivered);
    }
    let is_copied = match &facts.others {
        Others::Unknown => false,
        Others::None => true,
        Others::Reported(marks) => marks.iter().any(|mark| mark.covers(facts.head)),
    };
    if !is_copied {
        return Some(KeepReason::NotCopied);
    }
    let until = |since: Instant| {
        let until = since.plus_ms(retention_ms);
        (now < until).then_some(KeepReason::Until(until))
    };
    let Some(last_record) = facts.last_record else {
        return Some(KeepReason::Unreadable);
    };
    until(last_record).or_else(|| match facts.attempts {
        None => Some(KeepReason::AttemptsNotSeen),
        Some(Completion::Open) => Some(KeepReason::AttemptOpen),
        Some(Completion::Since(since)) => until(since),
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use protocol::hash::Hash;

    use super::*;

    const NOW: Instant = Instant(1_800_000_000_000);
    const RETENTION_MS: i64 = 1_000;

    fn mark(sequence: u64) -> Watermark {
        Watermark {
            sequence: Sequence(sequence),
            hash: Hash::blake3(&sequence.to_be_bytes()),
        }
    }

    fn furthest(sequence: u64) -> HighWatermark {
        let mut furthest = HighWatermark::default();
        furthest.advance(mark(sequence));
        furthest
    }

    fn removable() -> Facts {
        Facts {
            is_closed: true,
            head: mark(10),
            last_record: Some(NOW.plus_ms(-RETENTION_MS)),
            centre: furthest(10),
            others: Others::Reported(vec![furthest(3), furthest(10)]),
            attempts: Some(Completion::Since(NOW.plus_ms(-RETENTION_MS))),
        }
    }

    fn why(change: impl FnOnce(&mut Facts)) -> Verdict {
        let mut facts = removable();
        change(&mut facts);
        judge(&facts, Some(NOW), RETENTION_MS)
    }

    #[test]
    fn a_log_goes_when_all_is_well_and_stays_for_each_single_reason() {
        use Verdict::{Keep, Remove};
        assert_eq!(why(|_| {}), Remove);
        assert_eq!(why(|facts| facts.others = Others::None), Remove);
        assert_eq!(why(|facts| facts.is_closed = false), Keep(KeepReason::Written));
        assert_eq!(
            judge(&removable(), None, RETENTION_MS),
            Keep(KeepReason::TimeUnmeasured)
        );
        assert_eq!(
            why(|facts| facts.centre = furthest(9)),
            Keep(KeepReason::NotDelivered)
        );
        assert_eq!(
            why(|facts| facts.centre = furthest(11)),
            Keep(KeepReason::NotDelivered)
        );
        assert_eq!(
            why(|facts| facts.others = Others::Unknown),
            Keep(KeepReason::NotCopied)
        );
        assert_eq!(
            why(|facts| facts.others = Others::Reported(vec![])),
            Keep(KeepReason::NotCopied)
        );
        assert_eq!(
            why(|facts| facts.last_record = None),
            Keep(KeepReason::Unreadable)
        );
        assert_eq!(
            why(|facts| facts.attempts = None),
            Keep(KeepReason::AttemptsNotSeen)
        );
        assert_eq!(
            why(|facts| facts.attempts = Some(Completion::Open)),
            Keep(KeepReason::AttemptOpen)
        );
        let just_over = NOW.plus_ms(1 - RETENTION_MS);
        let until = Keep(KeepReason::Until(NOW.plus_ms(1)));
        assert_eq!(why(|facts| facts.last_record = Some(just_over)), until);
        assert_eq!(
            why(|facts| facts.attempts = Some(Completion::Since(just_over))),
            until,
            "an attempt that ended later keeps the log in which it began"
        );
        let empty = |facts: &mut Facts| {
            facts.head = Watermark::default();
            facts.centre = HighWatermark::default();
            facts.others = Others::Unknown;
        };
        assert_eq!(why(empty), Remove, "an empty log holds nothing");
    }

    #[test]
    fn another_history_of_the_same_length_covers_nothing() {
        let other = Watermark {
            hash: Hash::ZERO,
            ..mark(10)
        };
        let mut centre = HighWatermark::default();
        centre.advance(other);
        assert_eq!(
            why(|facts| facts.centre = centre),
            Verdict::Keep(KeepReason::NotDelivered)
        );
    }

    fn others() -> impl Strategy<Value = Others> {
        let marks = proptest::collection::vec(proptest::collection::vec(0..12_u64, 0..4), 0..4);
        prop_oneof![
            Just(Others::Unknown),
            Just(Others::None),
            marks.prop_map(|nodes| Others::Reported(nodes.iter().map(|reported| all(reported)).collect())),
        ]
    }

    fn all(reported: &[u64]) -> HighWatermark {
        let mut furthest = HighWatermark::default();
        for at in reported {
            furthest.advance(mark(*at));
        }
        furthest
    }

    fn over() -> impl Strategy<Value = Option<Completion>> {
        prop_oneof![
            Just(None),
            Just(Some(Completion::Open)),
            (-3_000..3_000_i64).prop_map(|ms| Some(Completion::Since(NOW.plus_ms(ms)))),
        ]
    }

    prop_compose! {
        fn facts()(
            is_closed in any::<bool>(),
            head in 1..12_u64,
            last in proptest::option::of(-3_000..3_000_i64),
            centre in proptest::collection::vec(0..12_u64, 0..4),
            others in others(),
            attempts in over(),
        ) -> Facts {
            let last_record = last.map(|ms| NOW.plus_ms(ms));
            Facts { is_closed, head: mark(head), last_record, centre: all(&centre), others, attempts }
        }
    }

    proptest! {
        #[test]
        fn nothing_goes_that_is_open_or_below_a_watermark_or_before_its_time(
            facts in facts(),
            retention_ms in 0..4_000_i64,
        ) {
            if judge(&facts, Some(NOW), retention_ms) == Verdict::Remove {
                prop_assert!(facts.is_closed);
                prop_assert_eq!(facts.centre, furthest(facts.head.sequence.0));
                match &facts.others {
                    Others::Unknown => prop_assert!(false, "nobody was asked"),
                    Others::None => {}
                    Others::Reported(marks) => prop_assert!(marks.contains(&furthest(facts.head.sequence.0))),
                }
                prop_assert!(NOW.since_ms(facts.last_record.unwrap()) >= retention_ms);
                let Some(Completion::Since(since)) = facts.attempts else {
                    return Err(TestCaseError::fail("an attempt was open"));
                };
                prop_assert!(NOW.since_ms(since) >= retention_ms);
            }
        }

        #[test]
        fn time_alone_never_makes_a_log_stay_that_might_have_gone(facts in facts(), later_ms in 0..10_000_i64) {
            if judge(&facts, Some(NOW), RETENTION_MS) == Verdict::Remove {
                prop_assert_eq!(judge(&facts, Some(NOW.plus_ms(later_ms)), RETENTION_MS), Verdict::Remove);
            }
        }

        #[test]
        fn watermarks_that_go_back_do_not_matter(
            facts in facts(),
            back in proptest::collection::vec(0..12_u64, 0..6),
        ) {
            let before = judge(&facts, Some(NOW), RETENTION_MS);
            let mut after = facts.clone();
            let head = facts.head.sequence.0;
            let lower = |furthest: &mut HighWatermark| {
                // Report the same or lower watermarks again.
                let known = (0..12).find(|at| furthest.covers(mark(*at))).unwrap_or(0);
                for at in back.iter().filter(|at| **at <= known) {
                    furthest.advance(mark(*at));
                }
            };
            lower(&mut after.centre);
            if let Others::Reported(marks) = &mut after.others {
                marks.iter_mut().for_each(lower);
            }
            if head > 0 && before == Verdict::Remove {
                prop_assert_eq!(judge(&after, Some(NOW), RETENTION_MS), before);
            }
            if judge(&after, Some(NOW), RETENTION_MS) == Verdict::Remove {
                prop_assert_eq!(before, Verdict::Remove, "hearing less never removes more");
            }
        }
    }
}
