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

    /// Returns the lowest of the `count` most recently assigned sitting numbers.
    pub fn first_of_newest_sittings(&self, count: u32) -> SittingId {
        SittingId(self.registry.counters().sitting.0.saturating_sub(count) + 1)
    }
}
