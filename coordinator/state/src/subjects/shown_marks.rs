//! What the portals show of tests: marks without the key, and the revision of each test's files.
//!
//! Tests are too many to compare with a portal every few seconds. So all of a test's files have one revision, no two
//! tests have the same, and the leader asks only for the tests that changed after the last revision that it has sent.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{
    exam::ExamId,
    ids::{PaperRef, PaperVersion},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::examiners::{Side, TESTS_LEVEL};
use crate::{
    model::{
        bounds::size,
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, Offset},
        table::Table,
    },
};

/// The maximum size of one test's packed marks. Without their topics, those of 2,000 people take less than half of it.
pub const MARKS_BYTES_MAX: usize = 256 * 1024;

/// The commands that decide what the portals show of a test.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShownMarksCommand {
    /// Shows a test's candidates these marks, instead of any that were shown before. It is an act. The service packs
    /// the marks, and the state does not read them.
    Show(ExamId, Vec<u8>) = 0,
    /// Records that a paper is a copy of questions of a shared bank, so that no version of it is ever published.
    NoteSharedCopy(PaperRef) = 1,
}

/// A test's marks as they were when they were shown without the key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MarksOnly {
    pub at: Instant,
    pub packed: Vec<u8>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct ShownTest {
    revision: Instant,
    /// `None` for a test that was shown only with its answers.
    marks: Option<MarksOnly>,
}

tables! {
    pub(crate) struct ShownMarks {
        /// The tests that the portals show, keyed by their revisions.
        by_revision: Table<Number, ExamId> = Table::new(214_u8),
        tests: PagedTable<ExamId, ShownTest> = PagedTable::new(215_u8),
        /// The numbers of the papers that were copied from a shared bank, or from such a copy.
        shared_copies: Table<Offset, ()> = Table::new(196_u8),
    }
}

impl ShownMarksCommand {
    /// Converts the test or the paper that the command names, for the wall around tests.
    pub(crate) fn subject<T>(&self, of_exam: fn(ExamId) -> T, of_paper: fn(PaperRef) -> T) -> T {
        match self {
            Self::Show(exam, _) => of_exam(*exam),
            Self::NoteSharedCopy(paper) => of_paper(*paper),
        }
    }
}

impl State {
    /// Whether a paper has questions of a shared bank, through any chain of copies, versions and draws.
    pub fn is_from_shared_bank(&self, paper: PaperRef) -> bool {
        let (mut open, mut seen) = (vec![paper], BTreeSet::new());
        while let Some(paper) = open.pop() {
            if !seen.insert(paper) {
                continue;
            }
            let is_copy = self
                .subjects
                .shown_marks
                .shared_copies
                .contains(&Offset(paper.paper.0));
            if is_copy || self.side_of_paper(paper) == Side::Shared {
                return true;
            }
            let draw = self.draw_of(paper).and_then(|number| self.paper_draw(number));
            open.extend(draw.into_iter().flat_map(|draw| draw.sources.iter().copied()));
            open.push(PaperRef {
                version: PaperVersion(1),
                ..paper
            });
        }
        false
    }

    pub fn marks_only(&self, exam: ExamId) -> Option<&MarksOnly> {
        self.subjects.shown_marks.tests.get(&exam)?.marks.as_ref()
    }

    /// Returns the revision of a test's files for the portals. Returns `None` unless `exam` is a test that is shown.
    pub fn test_revision(&self, exam: ExamId) -> Option<Instant> {
        self.test(exam)?;
        Some(self.subjects.shown_marks.tests.get(&exam)?.revision)
    }

    /// Returns the shown tests whose revisions are higher than `after`, in ascending order of revision.
    pub fn tests_revised_after(&self, after: Instant) -> impl DoubleEndedIterator<Item = (Instant, ExamId)> {
        let from = Number((after.0.max(0) as u64).saturating_add(1));
        let all = self.subjects.shown_marks.by_revision.range(from..);
        all.map(|(revision, exam)| (Instant(revision.0 as i64), *exam))
    }

    /// Returns how many tests the portals show, and the highest of their revisions.
    pub fn shown_tests(&self) -> (usize, Instant) {
        let newest = self.tests_revised_after(Instant(0)).next_back();
        let count = self.subjects.shown_marks.by_revision.len();
        (count, newest.map_or(Instant(0), |(revision, _)| revision))
    }

    /// Raises the revision of a test that is shown, after its options or a candidate's code changed.
    pub(crate) fn revise_shown_test(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        if self.test_revision(exam).is_some() {
            self.show_test(exam, None, at, changes);
        }
    }

    /// Gives a test the next revision, so that the portals get its files. Without `marks` it keeps its earlier ones.
    pub(crate) fn show_test(
        &mut self,
        exam: ExamId,
        marks: Option<MarksOnly>,
        at: Instant,
        changes: &mut Changes,
    ) {
        let revision = at.max(self.shown_tests().1.plus_ms(1));
        let tables = &mut self.subjects.shown_marks;
        let held = tables.tests.get(&exam).cloned();
        if let Some(held) = &held {
            tables
                .by_revision
                .remove(changes, &Number(held.revision.0 as u64));
        }
        let marks = marks.or(held.and_then(|held| held.marks));
        tables.by_revision.put(changes, Number(revision.0 as u64), exam);
        tables.tests.put(changes, exam, ShownTest { revision, marks });
    }
}

impl Rules for ShownMarksCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Show(..) => CommandSpec::new("show marks", TESTS_LEVEL, AtMostOnce, Audited),
            Self::NoteSharedCopy(_) => {
                CommandSpec::new("note copy of shared bank", TESTS_LEVEL, Idempotent, Unaudited)
            }
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Show(..) => true,
            Self::NoteSharedCopy(_) => false,
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::Show(exam, packed) => {
                let name = &state.known_exam(*exam)?.name;
                if state.test(*exam).is_none() {
                    return Err(Rejection::NotPossible(format!(
                        "exam {name} is the board's, and only a test can show marks without the answers"
                    )));
                }
                size("a test's marks", packed.len(), MARKS_BYTES_MAX)
            }
            Self::NoteSharedCopy(paper) => state.registry.known_paper(*paper).map(drop),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::Show(exam, packed) => {
                let packed = packed.clone();
                state.show_test(*exam, Some(MarksOnly { at, packed }), at, changes);
            }
            Self::NoteSharedCopy(paper) => {
                let copies = &mut state.subjects.shown_marks.shared_copies;
                copies.put(changes, Offset(paper.paper.0), ());
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Show(exam, _) => format!(
                "the marks of test {}, without the answers",
                state.exam_name(*exam)
            ),
            Self::NoteSharedCopy(paper) => format!("paper {paper}"),
        }
    }
}

/// Makes the exam `g` a test.
#[cfg(test)]
pub(crate) fn prepare_golden(state: &mut State) {
    use super::examiners::{ExaminerCommand, ExaminerId, NewTest, TestOptions};
    let new = NewTest {
        name: "g".into(),
        settings: state.exam(ExamId::of("g")).unwrap().settings.clone(),
        owner: ExaminerId::OFFICER,
        district: protocol::ids::DistrictId(1),
        options: TestOptions::default(),
    };
    let created = ExaminerCommand::Create(new).apply(state, "ops", Instant(1), &mut Changes::default());
    created.unwrap();
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::ShownMarks as Subject;
    crate::tests::Golden {
        commands: vec![
            (
                "1d 00 fdd3a0a2e1de315a80 01 07",
                Subject(ShownMarksCommand::Show(ExamId::of("g"), vec![7])),
                "level 12|show marks|the marks of test g, without the answers||asked by  Asha",
            ),
            (
                "1d 01 01 01",
                Subject(ShownMarksCommand::NoteSharedCopy("1v1".parse().unwrap())),
                "level 12",
            ),
        ],
        rows: &[
            "d6 0000000000000064, 01 fdd3a0a2e1de315a80",
            "d7 805a31dee1a2a0d3, 01 c8 01 c8 01 07",
            "c4 00000001, 01",
        ],
    }
}
