//! Finds the sittings of one exam or paper through indexes, without scanning those of all years. Results are ordered by
//! sitting number.

use std::collections::BTreeSet;

use protocol::{
    exam::ExamId,
    ids::{PaperId, PaperRef, SittingId},
    sitting::Sitting,
};

use crate::State;

impl State {
    /// Returns the sittings of `exam` including their reserves or, for `None`, the sittings that belong to no exam.
    pub fn sittings_in(&self, exam: Option<ExamId>) -> impl Iterator<Item = &Sitting> {
        let own = self
            .registry
            .sittings_by_exam
            .range((exam, SittingId(0))..=(exam, SittingId(u32::MAX)));
        own.filter_map(|(_, id)| self.sitting(*id))
    }

    /// Returns all sittings except those of examiners' retired tests, which ended at least 30 days ago. Use it instead of
    /// [`Self::sittings`] to find what is running or coming.
    pub fn active_sittings(&self) -> impl Iterator<Item = &Sitting> {
        self.registry.active_sittings().map(|row| &row.sitting)
    }

    /// Returns the active sittings, followed by those of `exam` if it is a retired test.
    pub(crate) fn active_sittings_with(&self, exam: Option<ExamId>) -> impl Iterator<Item = &Sitting> {
        self.registry.active_sittings_with(exam).map(|row| &row.sitting)
    }

    /// Returns the sittings that belong to no examiner's test.
    pub fn board_sittings(&self) -> impl DoubleEndedIterator<Item = &Sitting> {
        let own = self.registry.active.board_sittings.iter();
        own.filter_map(|id| self.sitting(*id))
    }

    /// Returns the exams that are no examiner's test, in no meaningful order.
    pub fn board_exams(&self) -> impl Iterator<Item = ExamId> {
        self.registry.active.exams.iter().copied()
    }

    /// Returns the exams in which the leader may have work: all except the retired tests, unless their answers or their
    /// answer sheets were outstanding lately.
    pub fn live_exams(&self) -> BTreeSet<ExamId> {
        let active = &self.registry.active;
        let lingering = active
            .lingering
            .0
            .iter()
            .filter_map(|id| self.sitting(*id)?.exam());
        active
            .exams
            .union(&active.tests)
            .copied()
            .chain(lingering)
            .collect()
    }

    /// Whether any examiner has ever had a test.
    pub fn has_examiners_tests(&self) -> bool {
        let active = &self.registry.active;
        !(active.tests.is_empty() && active.retired.is_empty())
    }

    /// The sittings of an exam without their reserves.
    pub fn originals_in(&self, exam: ExamId) -> impl Iterator<Item = &Sitting> {
        self.sittings_in(Some(exam))
            .filter(|one| self.registry.original_of(one.id) == one.id)
    }

    /// Returns the sittings that use exactly this version of a paper.
    pub fn sittings_on(&self, paper: PaperRef) -> impl Iterator<Item = &Sitting> {
        self.sittings_on_any_version(paper.paper)
            .filter(move |one| one.paper == paper)
    }

    pub fn sittings_on_any_version(&self, paper: PaperId) -> impl Iterator<Item = &Sitting> {
        self.registry
            .sittings_on_any_version(paper)
            .map(|row| &row.sitting)
    }
}
