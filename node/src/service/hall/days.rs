//! Decides which sittings a hall's code is for, and how long the code is valid. An evening's sitting belongs to its day
//! until it has ended.

use std::ops::RangeInclusive;

use protocol::{
    exam::ExamId,
    hall::{Day, HallId},
    sitting::Sitting,
    time::Instant,
};

use super::seat::Exam;
use crate::{
    attempts::{eligibility::OVERRUN_MS, wall},
    feed::Catalogue,
    service::{Service, caller::Scope},
};

/// A sitting counts as due in its hall from this long before it opens.
const DUE_WITHIN_MS: i64 = 2 * 3_600_000;
/// How long after the last deadline staff can still collect answers, write reports and end the day.
pub(super) const MARGIN_MS: i64 = 2 * 3_600_000;
/// How far into the next day an evening's sitting may stay open. A sitting that is open later than that needs the next
/// day's code.
const NIGHT_MS: i64 = 5 * 3_600_000;

/// Returns the sittings other than drills, unsupervised tests and reserve sittings, which replace an original with a
/// reserve paper.
pub(super) fn originals(catalogue: &Catalogue) -> impl Iterator<Item = &Sitting> {
    catalogue
        .sittings
        .values()
        .filter(|one| !one.id.is_drill() && catalogue.original_of(one.id) == one.id)
        .filter(|one| !catalogue.is_unsupervised(one))
}

/// Returns the [`originals`] of one examiner's test, or for `None` those of no examiner's test.
pub(super) fn originals_of(catalogue: &Catalogue, test: Option<ExamId>) -> impl Iterator<Item = &Sitting> {
    originals(catalogue).filter(move |one| wall::test_of(catalogue, one) == test)
}

/// Returns the days on which a sitting may be sat. If the board has delayed its start, they still include the planned
/// day, for which the hall code was printed.
pub(super) fn days_of(catalogue: &Catalogue, sitting: &Sitting) -> RangeInclusive<Day> {
    let late_ms = i64::from(catalogue.amendment(sitting.id).opens_late_ms);
    catalogue.zone.day(sitting.opens.plus_ms(-late_ms))
        ..=catalogue
            .zone
            .day(sitting.closes.plus_ms(sitting.duration_ms.into()))
}

/// Returns whether a sitting has opened, or opens within [`DUE_WITHIN_MS`].
pub(super) fn is_due(sitting: &Sitting, now: Instant) -> bool {
    sitting.opens.since_ms(now) < DUE_WITHIN_MS
}

/// Returns whether `sitting` may be running or about to open, judging only by the time.
pub(super) fn may_be_on(sitting: &Sitting, now: Instant) -> bool {
    is_due(sitting, now) && now.since_ms(sitting.closes) < OVERRUN_MS
}

impl Service {
    /// Returns whether an invigilator who signed in with the code for `scope` may act in `sitting`. They may in a
    /// sitting of that day, and in any sitting that is running in the hall now. Only its own code reaches a test.
    pub(in crate::service) fn is_in_scope(
        &self,
        catalogue: &Catalogue,
        scope: Scope,
        sitting: &Sitting,
    ) -> bool {
        wall::test_of(catalogue, sitting) == scope.test
            && (days_of(catalogue, sitting).contains(&scope.day)
                || self.is_on(catalogue, scope.hall, sitting))
    }

    /// Returns whether the code for `scope`, and its sessions, are valid now. They are valid on that day, and
    /// after midnight while one of that day's sittings is still running in the hall.
    pub(super) fn is_code_valid(&self, catalogue: &Catalogue, scope: Scope) -> bool {
        let Scope { hall, day, test } = scope;
        let (now, next) = (self.deps.time.now(), Day(day.0 + 1));
        let morning = catalogue.zone.begins(next).plus_ms(NIGHT_MS);
        let goes_on = |sitting: &Sitting| {
            days_of(catalogue, sitting).contains(&day)
                && sitting.closes.min(now) < morning
                && self.is_on(catalogue, hall, sitting)
        };
        catalogue.zone.day(now) == day
            || (catalogue.zone.day(now) == next && originals_of(catalogue, test).any(goes_on))
    }

    fn is_on(&self, catalogue: &Catalogue, hall: HallId, sitting: &Sitting) -> bool {
        let now = self.deps.time.now();
        let original = catalogue.sittings.get(&catalogue.original_of(sitting.id));
        original.filter(|one| may_be_on(one, now)).is_some_and(|one| {
            let exam = Exam::new(self, catalogue, one);
            now.since_ms(exam.ends_in(hall)) < MARGIN_MS && exam.seats_in(hall).next().is_some()
        })
    }
}
