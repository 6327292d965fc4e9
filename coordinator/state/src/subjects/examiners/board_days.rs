//! How examiners' tests share a district's nodes with the board's exams. The nodes decide by their feed, with the same
//! rule as here, so the centre only predicts what they will do.

use std::collections::BTreeSet;

use protocol::{exam::ExamId, hall::Day, ids::DistrictId, sitting::Sitting, time::Instant};

use super::ExaminerId;
use crate::state::State;

impl State {
    /// Whether `exam` is an examiner's test. The tests of one PC's sole officer are not.
    pub fn is_examiners_exam(&self, exam: Option<ExamId>) -> bool {
        let test = exam.and_then(|exam| self.test(exam));
        test.is_some_and(|test| test.owner != ExaminerId::OFFICER)
    }

    /// Whether the main server's restart and a new hall key wait for `sitting`. They do not wait for examiners' tests,
    /// because some test is near on every day of the year. One PC has no other server, so there they do. They never
    /// wait for an unsupervised test, which may be open for days.
    pub fn delays_upkeep(&self, sitting: &Sitting) -> bool {
        !self.registry.active.is_unsupervised(sitting.exam())
            && (self.is_one_pc() || !self.is_examiners_exam(sitting.exam()))
    }

    /// Returns the days between `from` and `until` on which the district's own nodes serve no examiner's test. A
    /// sitting takes no day unless those nodes serve one of its candidates.
    pub fn board_days(&self, district: DistrictId, from: Instant, until: Instant) -> BTreeSet<Day> {
        let own = self
            .board_sittings()
            .filter(|one| one.districts.contains(&district) && self.claims_its_days(one));
        let held = own
            .map(|one| self.terms(one, district))
            .filter(crate::Terms::takes_place);
        held.flat_map(|terms| {
            let last = terms.closes().plus_ms(terms.planned.duration_ms.into());
            let mut days = self
                .zone()
                .days(terms.opens().max(from), last.min(until))
                .peekable();
            let is_sat = days.peek().is_some() && !self.members_at(terms.site, &terms).is_empty();
            days.filter(move |_| is_sat)
        })
        .collect()
    }

    /// Every exam that is no test claims its days, and so does a sole officer's test that requires locked computers.
    fn claims_its_days(&self, sitting: &Sitting) -> bool {
        let test = sitting.exam().filter(|exam| self.test(*exam).is_some());
        test.is_none_or(|exam| !self.is_examiners_exam(Some(exam)) && self.needs_lock(exam))
    }
}
