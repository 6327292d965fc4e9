//! Tests and their examiners (decision 66). A **test** is an exam with an owner, who runs it without approvals. An
//! **examiner** is an account without a role.
//!
//! This module records whose each exam, paper and candidate number is. [`wall`] uses that to refuse every command that
//! would cross between tests and the board, or between examiners.

mod board_days;
mod colleagues;
mod command;
#[cfg(test)]
mod golden;
mod limits;
mod people;
mod wall;
#[cfg(test)]
mod wall_tests;

use std::collections::BTreeSet;

use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperRef, Revision, SittingId},
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

pub use self::colleagues::OwnersAct;
pub use self::command::{ExaminerCommand, NewTest};
#[cfg(test)]
pub(crate) use self::golden::{golden, prepare_golden, with_examiners};
pub use self::limits::{BATCH_MS_MAX, WINDOW_MS_MAX, check_window};
pub use super::examiner_id::ExaminerId;
use crate::{
    model::effects::Changes,
    state::State,
    storage::{any_table::tables, row::Offset, table::Table},
    tables::registry::Account,
};

/// The cluster's feature level from which there are examiners and tests.
pub const TESTS_LEVEL: u16 = 12;

/// The short name of an examiner's test begins with this, so that she cannot take a name that the board wants.
pub const TEST_NAME_PREFIX: &str = "test-";

/// Whose an exam, a paper or a candidate number is. It is fixed at the creation, except that officers can give a test
/// to another examiner.
#[numbered::numbered]
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Side {
    #[default]
    Board = 0,
    Examiner(ExaminerId) = 1,
    /// A paper that was uploaded as a bank for all examiners. Nobody sits it.
    Shared = 2,
}

/// What makes an exam a test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Test {
    pub owner: ExaminerId,
    /// The further examiners, who may do all that the owner may.
    pub colleagues: BTreeSet<ExaminerId>,
    /// The district whose own nodes serve the test.
    pub district: DistrictId,
    pub options: TestOptions,
    /// The feed revision of the test's notice: see [`State::send_test`].
    pub(crate) revision: Revision,
}

/// The choices that an examiner can change at any time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestOptions {
    /// Whether the leader closes the test once every answer has arrived, and then shows the marks without the key.
    pub closes_itself: bool,
    /// Whether candidates see their rank and percentile.
    pub shows_rank: bool,
}

tables! {
    pub(crate) struct Examiners {
        tests: Table<ExamId, Test> = Table::new(205_u8),
        /// The side of each sealed paper that is not the board's, keyed by the hash of its bytes.
        blobs: Table<Hash, Side> = Table::new(206_u8),
        /// The owner of each draw that is not the board's, keyed by the draw's number.
        draws: Table<Offset, ExaminerId> = Table::new(207_u8),
        /// The ranges of candidate numbers that were reserved for a test: the first number, then the count and the test.
        numbers: Table<CandidateId, (u32, ExamId)> = Table::new(208_u8),
        /// When somebody who could print a test's slips last ceased to run it. New codes for its people remove the row.
        exposed: Table<ExamId, Instant> = Table::new(198_u8),
        /// The tests that were created to need no invigilator.
        unsupervised: Table<ExamId, ()> = Table::new(228_u8),
    }
}

impl Examiners {
    pub(crate) fn is_examiners_blob(&self, blob: &Hash) -> bool {
        matches!(self.blobs.get(blob), Some(Side::Examiner(_)))
    }
}

impl ExaminerId {
    /// The owner of the tests that one PC's sole officer creates. No account has this number. She is the board too, so
    /// her tests may take its people and papers. Once a second officer exists, two officers run them.
    pub const OFFICER: Self = Self(0);
}

impl State {
    /// Returns an examiner's account, unless it was removed.
    pub fn examiner(&self, id: ExaminerId) -> Option<&Account> {
        self.account_by_number(id.0)
            .filter(|account| account.profile.is_examiner())
    }

    /// Returns `None` for an exam of the board.
    pub fn test(&self, exam: ExamId) -> Option<&Test> {
        self.subjects.examiners.tests.get(&exam)
    }

    /// Returns all tests in no meaningful order.
    pub fn tests(&self) -> impl Iterator<Item = (ExamId, &Test)> {
        self.subjects.examiners.tests.iter().map(|(id, test)| (*id, test))
    }

    /// Whether `exam` is a test that needs no invigilator, and may be open for days (decision 71). That never changes.
    pub fn is_unsupervised(&self, exam: ExamId) -> bool {
        self.subjects.examiners.unsupervised.contains(&exam)
    }

    /// Like [`Self::is_unsupervised`], for the exam of a sitting.
    pub fn is_unsupervised_sitting(&self, sitting: SittingId) -> bool {
        let exam = self.sitting(sitting).and_then(Sitting::exam);
        exam.is_some_and(|exam| self.is_unsupervised(exam))
    }

    /// Returns `None` for a sitting of the board.
    pub fn test_of_sitting(&self, sitting: SittingId) -> Option<&Test> {
        self.test(self.sitting(sitting)?.exam()?)
    }

    /// Like [`Self::is_examiners_exam`], for the exam of a sitting.
    pub fn is_examiners_sitting(&self, sitting: SittingId) -> bool {
        self.sitting(sitting)
            .is_some_and(|one| self.is_examiners_exam(one.exam()))
    }

    pub fn side_of_exam(&self, exam: ExamId) -> Side {
        self.test(exam)
            .map_or(Side::Board, |test| Side::Examiner(test.owner))
    }

    /// Returns the side that sealed or drew a paper. It stays the same when the paper's test is given away.
    pub fn side_of_paper(&self, paper: PaperRef) -> Side {
        match (self.draw_of(paper), self.blob_of(paper)) {
            (Some(draw), _) => self.side_of_draw(draw),
            (None, Some(blob)) => self.side_of_blob(blob),
            (None, None) => Side::Board,
        }
    }

    pub fn side_of_draw(&self, number: u32) -> Side {
        let owner = self.subjects.examiners.draws.get(&Offset(number));
        owner.map_or(Side::Board, |owner| Side::Examiner(*owner))
    }

    fn side_of_blob(&self, blob: Hash) -> Side {
        self.subjects
            .examiners
            .blobs
            .get(&blob)
            .copied()
            .unwrap_or_default()
    }

    /// Returns the test that a candidate number belongs to, or `None` for a number of the board. That is the test for which
    /// it was reserved, unless one of its person's tests was given away.
    pub fn test_of_number(&self, id: CandidateId) -> Option<ExamId> {
        let (first, (count, exam)) = self.subjects.examiners.numbers.range(..=id).next_back()?;
        (id.0 - first.0 < *count).then_some(*exam)
    }

    /// Returns whose a candidate number is. A programme's numbers are its own from the import of its list on.
    pub fn side_of_number(&self, id: CandidateId) -> Side {
        match (self.programme_of_number(id), self.test_of_number(id)) {
            (Some(programme), _) => Side::Examiner(programme),
            (None, Some(exam)) => self.side_of_exam(exam),
            (None, None) => Side::Board,
        }
    }

    /// Reserves a candidate number for a test, unless it is reserved already.
    pub(crate) fn claim_number(&mut self, exam: ExamId, id: CandidateId, changes: &mut Changes) {
        if self.side_of_number(id) == Side::Board {
            self.subjects.examiners.numbers.put(changes, id, (1, exam));
        }
    }

    /// Whether `exam` is a test of which `examiner` is the owner or a colleague, in one of her districts.
    pub fn runs_test(&self, examiner: ExaminerId, exam: ExamId) -> bool {
        self.test(exam).is_some_and(|test| {
            (test.owner == examiner || test.colleagues.contains(&examiner))
                && self
                    .examiner(examiner)
                    .is_some_and(|account| account.profile.examines_in(test.district))
        })
    }

    pub fn runs_sitting(&self, examiner: ExaminerId, sitting: SittingId) -> bool {
        let exam = self.sitting(sitting).and_then(Sitting::exam);
        exam.is_some_and(|exam| self.runs_test(examiner, exam))
    }

    /// Whether a paper is an examiner's. A paper that is planned goes with its test, and any other with its side.
    pub fn has_paper(&self, examiner: ExaminerId, paper: PaperRef) -> bool {
        let mut planned = self.sittings_on(paper).peekable();
        match self.side_of_paper(paper) {
            Side::Board | Side::Shared => false,
            Side::Examiner(owner) if planned.peek().is_none() => owner == examiner,
            Side::Examiner(_) => planned.all(|one| self.runs_sitting(examiner, one.id)),
        }
    }

    /// Whether an examiner may copy a paper or draw from it: it is hers, or part of a shared bank.
    pub fn may_copy_paper(&self, examiner: ExaminerId, paper: PaperRef) -> bool {
        self.has_paper(examiner, paper) || self.is_shared(paper)
    }

    /// Whether a person is in one of an examiner's tests, or their number is reserved for one or for her list.
    pub fn has_person(&self, examiner: ExaminerId, id: CandidateId) -> bool {
        self.programme_of_number(id) == Some(examiner)
            || self.test_of_number(id).is_some_and(|first| {
                let mut all = std::iter::once(&first).chain(self.exams_of(id));
                all.any(|exam| self.runs_test(examiner, *exam))
            })
    }
}
