//! An index of the exams and sittings that are **active**: all except those of examiners' retired tests. Tests are many,
//! so whatever runs for each command, feed request or poll iterates over these. The index is derived from the tables.

use std::collections::BTreeSet;

use protocol::{
    exam::ExamId,
    ids::{PaperId, SittingId},
};

use super::{Registry, SittingRow};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Active {
    /// The exams that are no examiner's test.
    pub(crate) exams: BTreeSet<ExamId>,
    /// The examiners' current tests.
    pub(crate) tests: BTreeSet<ExamId>,
    pub(crate) retired: BTreeSet<ExamId>,
    /// The unsupervised tests, including retired ones.
    pub(crate) unsupervised: BTreeSet<ExamId>,
    pub(crate) sittings: BTreeSet<SittingId>,
    /// The sittings that belong to no examiner's test.
    pub(crate) board_sittings: BTreeSet<SittingId>,
    pub(crate) lingering: Lingering,
}

/// The sittings of retired tests whose answers or answer sheets are outstanding. It may name others too, depending on when this
/// process started, so any two values compare as equal and no command may depend on it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Lingering(pub(crate) BTreeSet<SittingId>);

impl PartialEq for Lingering {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Lingering {}

impl Active {
    /// Returns the number of all exams, including retired tests.
    pub(crate) fn exam_count(&self) -> usize {
        self.exams.len() + self.tests.len() + self.retired.len()
    }

    pub(crate) fn is_unsupervised(&self, exam: Option<ExamId>) -> bool {
        exam.is_some_and(|exam| self.unsupervised.contains(&exam))
    }

    pub(super) fn index_sitting(&mut self, id: SittingId, exam: Option<ExamId>) {
        let is_in = |all: &BTreeSet<ExamId>| exam.is_some_and(|exam| all.contains(&exam));
        let (is_retired, is_current) = (is_in(&self.retired), is_in(&self.tests));
        for (set, is_member) in [
            (&mut self.sittings, !is_retired),
            (&mut self.board_sittings, !is_retired && !is_current),
        ] {
            if is_member {
                set.insert(id);
            } else {
                set.remove(&id);
            }
        }
    }
}

impl Registry {
    /// Returns the active sittings in the order of their numbers.
    pub(crate) fn active_sittings(&self) -> impl Iterator<Item = &SittingRow> {
        self.active.sittings.iter().filter_map(|id| self.sittings.get(id))
    }

    /// Returns the active sittings, followed by those of `exam` if it is a retired test.
    pub(crate) fn active_sittings_with(&self, exam: Option<ExamId>) -> impl Iterator<Item = &SittingRow> {
        let retired = exam.filter(|exam| self.active.retired.contains(exam));
        let own = retired.into_iter().flat_map(|exam| self.sitting_numbers(exam));
        self.active_sittings()
            .chain(own.filter_map(|id| self.sittings.get(&id)))
    }

    pub(crate) fn sittings_on_any_version(&self, paper: PaperId) -> impl Iterator<Item = &SittingRow> {
        let own = (paper, SittingId(0))..=(paper, SittingId(u32::MAX));
        self.sittings_by_paper
            .range(own)
            .filter_map(|(_, id)| self.sittings.get(id))
    }

    /// Indexes an exam that is no examiner's test.
    pub(crate) fn index_active_exam(&mut self, exam: ExamId) {
        self.index_exam(exam, |active| &mut active.exams);
    }

    pub(crate) fn index_current_test(&mut self, exam: ExamId) {
        self.index_exam(exam, |active| &mut active.tests);
    }

    pub(crate) fn index_retired_test(&mut self, exam: ExamId) {
        self.index_exam(exam, |active| &mut active.retired);
    }

    fn index_exam(&mut self, exam: ExamId, set: fn(&mut Active) -> &mut BTreeSet<ExamId>) {
        let (own, active) = (self.sitting_numbers(exam), &mut self.active);
        for all in [&mut active.exams, &mut active.tests, &mut active.retired] {
            all.remove(&exam);
        }
        set(active).insert(exam);
        for id in own {
            active.index_sitting(id, Some(exam));
        }
    }

    fn sitting_numbers(&self, exam: ExamId) -> Vec<SittingId> {
        let own = (Some(exam), SittingId(0))..=(Some(exam), SittingId(u32::MAX));
        self.sittings_by_exam.range(own).map(|(_, id)| *id).collect()
    }
}
