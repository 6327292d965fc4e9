//! Finds the sittings of one exam or paper through indexes, without scanning those of all years. Results are ordered by
//! sitting number.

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
        let retired = exam.filter(|exam| self.registry.active.retired.contains(exam));
        let own = retired
            .into_iter()
            .flat_map(move |exam| self.sittings_in(Some(exam)));
        self.active_sittings().chain(own)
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
        let own = self
            .registry
            .sittings_by_paper
            .range((paper, SittingId(0))..=(paper, SittingId(u32::MAX)));
        own.filter_map(|(_, id)| self.sitting(*id))
    }
}
