//! Records when each owner's marks and certificates last may have changed, so that a program can ask for what is new.
//!
//! There is no list of the commands that change marks. A closed test counts as changed whenever a command writes a row
//! whose key names it, one of its sittings or one of its papers. So an input of a test's marks must be stored under such
//! a key. A test is often reported although its marks are the same.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use protocol::{exam::ExamId, ids::CandidateId, sitting::Sitting};

use super::examiner_id::{ExaminerId, PROGRAMMES_LEVEL};
use crate::{
    model::effects::{Changes, KeyPart},
    state::State,
    storage::{
        any_table::tables,
        row::{Number, Offset},
        table::Table,
    },
};

/// The certificates of this many consecutive candidate numbers share one revision, which keeps the table small.
pub const CERTIFICATES_PER_BLOCK: u32 = 64;
/// Lies after the tests that have no revision, and before every revision.
const NO_REVISION: u64 = 1;

/// Something that may have changed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Changed {
    /// A closed test that the owner has, or once had.
    Test(ExamId),
    /// The certificates of [`CERTIFICATES_PER_BLOCK`] candidate numbers from this one on.
    Certificates(CandidateId),
}

/// A place in the order of one owner's changes. The default lies before all of them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ChangePosition {
    /// It is 0 for the tests that have not changed since the upgrade which introduced revisions.
    pub revision: u64,
    /// Orders those tests by their ids. It is 0 otherwise.
    pub test: u64,
}

tables! {
    /// Each value is a revision. No two rows of one owner have the same.
    pub(crate) struct MarkChanges {
        /// A test that was given away keeps its row under its former owner.
        tests: Table<(Number, ExamId), u64> = Table::new(127_u8),
        certificates: Table<(Number, Offset), u64> = Table::new(128_u8),
        newest: Table<Number, u64> = Table::new(129_u8),
    }
}

impl ChangePosition {
    fn at(revision: u64) -> Self {
        Self { revision, test: 0 }
    }
}

impl State {
    /// Returns the position after which an owner has no change yet.
    pub fn newest_change(&self, owner: ExaminerId) -> ChangePosition {
        let newest = self.subjects.mark_changes.newest.get(&Number(owner.0));
        ChangePosition::at(newest.copied().unwrap_or(NO_REVISION))
    }

    /// Returns an owner's first `limit` changes after a position, in order. Each thing appears once, at its last change.
    pub fn changes_after(
        &self,
        owner: ExaminerId,
        after: ChangePosition,
        limit: usize,
    ) -> Vec<(ChangePosition, Changed)> {
        if after >= self.newest_change(owner) {
            return Vec::new();
        }
        let (tables, own) = (&self.subjects.mark_changes, Number(owner.0));
        let tests = tables.tests.range((own, ExamId(0))..=(own, ExamId(u64::MAX)));
        let tests = tests.map(|((_, exam), revision)| (*revision, Changed::Test(*exam)));
        let blocks = (own, Offset(0))..=(own, Offset(u32::MAX));
        let blocks = tables.certificates.range(blocks);
        let blocks =
            blocks.map(|((_, first), revision)| (*revision, Changed::Certificates(CandidateId(first.0))));
        let mut found: Vec<_> = tests
            .chain(blocks)
            .filter(|(revision, _)| *revision > after.revision)
            .map(|(revision, changed)| (ChangePosition::at(revision), changed))
            .collect();
        if after.revision == 0 {
            let unrevised = self.tests().filter(|(exam, test)| {
                test.owner == owner
                    && exam.0 > after.test
                    && !tables.tests.contains(&(own, *exam))
                    && self.editions(*exam).next().is_some()
            });
            found.extend(unrevised.take(limit).map(|(exam, _)| {
                let test = exam.0;
                (ChangePosition { revision: 0, test }, Changed::Test(exam))
            }));
        }
        if found.len() > limit {
            found.select_nth_unstable(limit);
            found.truncate(limit);
        }
        found.sort_unstable();
        found
    }

    /// Gives a new revision to every closed test and every certificate whose rows a command has written.
    pub(crate) fn revise_changed_marks(&mut self, changes: &mut Changes) {
        let mut exams = BTreeSet::new();
        for part in std::mem::take(&mut changes.key_parts) {
            match part {
                KeyPart::Exam(exam) => exams.extend([exam]),
                KeyPart::Sitting(id) => exams.extend(self.sitting(id).and_then(Sitting::exam)),
                KeyPart::Paper(paper) => exams.extend(self.sittings_on(paper).filter_map(Sitting::exam)),
            }
        }
        for exam in exams {
            self.revise_marks_of(exam, changes);
        }
        let blocks: BTreeSet<_> = self
            .written_completions(changes)
            .map(|(programme, id)| (programme, id.0 - id.0 % CERTIFICATES_PER_BLOCK))
            .collect();
        for (programme, first) in blocks {
            let revision = self.next_revision_of(programme, changes);
            let table = &mut self.subjects.mark_changes.certificates;
            table.put(changes, (Number(programme.0), Offset(first)), revision);
        }
    }

    /// Reports a closed test to its present owner. Call it before the test gets another owner.
    pub(crate) fn revise_marks_of(&mut self, exam: ExamId, changes: &mut Changes) {
        let is_tracked = self.level() >= PROGRAMMES_LEVEL && self.editions(exam).next().is_some();
        if let Some(owner) = self.test(exam).map(|test| test.owner).filter(|_| is_tracked) {
            let revision = self.next_revision_of(owner, changes);
            let table = &mut self.subjects.mark_changes.tests;
            table.put(changes, (Number(owner.0), exam), revision);
        }
    }

    /// Revisions follow the clock, so that data which was put back from a copy does not use a lost one again.
    fn next_revision_of(&mut self, owner: ExaminerId, changes: &mut Changes) -> u64 {
        let now = u64::try_from(changes.at.0).unwrap_or_default();
        let revision = now.max(self.newest_change(owner).revision + 1);
        let table = &mut self.subjects.mark_changes.newest;
        table.put(changes, Number(owner.0), revision);
        revision
    }
}
