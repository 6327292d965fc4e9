//! An index of the exams and sittings that are **active**: all except those of examiners' retired tests. Tests are many,
//! so whatever runs for each command, feed request or poll iterates over these. The index is derived from the tables.

use std::collections::BTreeSet;

use protocol::{exam::ExamId, ids::SittingId};

use super::{Registry, SittingRow};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Active {
    pub(crate) exams: BTreeSet<ExamId>,
    pub(crate) retired: BTreeSet<ExamId>,
    pub(super) sittings: BTreeSet<SittingId>,
}

impl Registry {
    /// Returns the active sittings in the order of their numbers.
    pub(crate) fn active_sittings(&self) -> impl Iterator<Item = &SittingRow> {
        self.active.sittings.iter().filter_map(|id| self.sittings.get(id))
    }

    pub(crate) fn index_active_exam(&mut self, exam: ExamId) {
        let own = self.sitting_numbers(exam);
        self.active.retired.remove(&exam);
        self.active.exams.insert(exam);
        self.active.sittings.extend(own);
    }

    pub(crate) fn index_retired_exam(&mut self, exam: ExamId) {
        self.active.exams.remove(&exam);
        self.active.retired.insert(exam);
        for id in self.sitting_numbers(exam) {
            self.active.sittings.remove(&id);
        }
    }

    fn sitting_numbers(&self, exam: ExamId) -> Vec<SittingId> {
        let own = (Some(exam), SittingId(0))..=(Some(exam), SittingId(u32::MAX));
        self.sittings_by_exam.range(own).map(|(_, id)| *id).collect()
    }
}
