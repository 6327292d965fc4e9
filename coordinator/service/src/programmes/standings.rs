//! What each person has in a round. Certificates, repeats, a person's page and the workbook all ask here, so that they
//! agree with each other and with the portal. Everything here blocks the thread.

use std::{cmp::Ordering, collections::BTreeMap};

use protocol::{exam::ExamId, ids::CandidateId};
use state::rounds::RoundId;

pub(crate) use super::selection::tests_with_repeats;
pub(crate) use crate::publish::results::standings::{MarkStatus, Source, in_test, was_missed};
use crate::{Service, ServiceError, blocking};

/// A person's standing in a round, and the test that it comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct InRound {
    /// The round, or one of its repeats.
    pub(crate) round: RoundId,
    pub(crate) exam: ExamId,
    pub(crate) standing: MarkStatus,
    /// A repeat whose marks are still to come, and may be better.
    pub(crate) awaited: Option<RoundId>,
}

impl MarkStatus {
    /// Orders the better standing last: marks by their share of the maximum, and below them what may still become marks.
    pub(crate) fn rank(self, other: Self) -> Ordering {
        let step = |standing| match standing {
            Self::Absent => 0,
            Self::Awaited => 1,
            Self::HeldBack => 2,
            Self::Marks(_) => 3,
        };
        let (Self::Marks(own), Self::Marks(theirs)) = (self, other) else {
            return step(self).cmp(&step(other));
        };
        let product = |total: i64, max: i64| i128::from(total) * i128::from(max.max(1));
        product(own.total.0, theirs.max.0).cmp(&product(theirs.total.0, own.max.0))
    }
}

/// Returns each person's best standing in these tests. Somebody who was moved between them counts by the one that
/// they sat. Of two equal ones it keeps the first. Nobody awaits the marks of a cancelled round that they have not begun.
pub(crate) fn best_in(
    service: &Service,
    tests: Vec<(RoundId, ExamId)>,
    source: Source,
) -> Result<BTreeMap<CandidateId, InRound>, ServiceError> {
    let mut all = BTreeMap::<_, InRound>::new();
    let each = blocking::map_in_parallel(&tests, |(_, exam)| in_test(service, *exam, source));
    let each: Vec<_> = each.collect::<Result<_, _>>()?;
    for ((round, exam), mut own) in tests.into_iter().zip(each) {
        service.centre.read(|state| {
            let row = state
                .programme_of(exam)
                .and_then(|owner| state.round(owner, round));
            if row.is_some_and(|row| row.is_cancelled) {
                own.retain(|id, _| state.originals_in(exam).any(|one| state.has_begun(one.id, *id)));
            }
        });
        for (id, standing) in own {
            let new = InRound {
                round,
                exam,
                standing,
                awaited: None,
            };
            let held = all.entry(id).or_insert(new);
            let is_awaited =
                round.repeat > 0 && matches!(standing, MarkStatus::Awaited | MarkStatus::HeldBack);
            let awaited = held.awaited.or(is_awaited.then_some(round));
            if held.standing.rank(standing).is_lt() {
                *held = new;
            }
            held.awaited = awaited;
        }
    }
    Ok(all)
}
