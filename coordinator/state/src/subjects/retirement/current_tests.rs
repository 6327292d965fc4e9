//! Decides which tests are **current**, that is, in their district's feed. A test retires 30 days after its last sitting
//! or closing, even if it was never closed, and returns with the first command that uses it again.
//!
//! A test of one PC's sole officer is sent and retired like an exam of the board. Only its notice follows this rule.

use protocol::{
    exam::{self, ExamId},
    feed::{RetiredTests, TestNotice},
    ids::{DistrictId, Revision, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    SubjectCommand,
    model::{act::Act, command::Command, effects::Changes},
    state::State,
    subjects::{
        closings::ClosingCommand,
        exam::{Exam, ExamCommand},
        plans::PlanCommand,
    },
};

const DAY_MS: i64 = 86_400_000;

/// The time after its last use at which a test is retired. By default nodes keep their logs that long.
pub const TEST_RETIRED_AFTER_MS: i64 = 30 * DAY_MS;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct CurrentTest {
    /// When the test last got new revisions. It stands in for the last use of a test without sittings.
    since: Instant,
    /// The address in the test's notice. It is stored, because a document must not change under one revision.
    marks_url: Option<String>,
}

impl State {
    /// Returns the tests that are in a district's feed, in no meaningful order.
    pub fn current_tests(&self, district: DistrictId) -> impl Iterator<Item = ExamId> {
        let own = (district, ExamId(0))..=(district, ExamId(u64::MAX));
        let rows = self.subjects.retirements.current_tests.range(own);
        rows.map(|((_, exam), _)| *exam)
    }

    pub(crate) fn is_current_test(&self, exam: ExamId) -> bool {
        self.current_test(exam).is_some()
    }

    fn current_test(&self, exam: ExamId) -> Option<&CurrentTest> {
        let key = (self.test(exam)?.district, exam);
        self.subjects.retirements.current_tests.get(&key)
    }

    /// Builds the notice even of a retired test, so that a feed which is being sent meanwhile does not lack it.
    pub(crate) fn test_notice(&self, exam: ExamId) -> Option<TestNotice> {
        Some(TestNotice {
            is_walled: self.is_examiners_exam(Some(exam)),
            closes_itself: self.test(exam)?.options.closes_itself,
            is_unsupervised: self.is_unsupervised(exam),
            marks_url: self.current_test(exam).and_then(|row| row.marks_url.clone()),
        })
    }

    pub(crate) fn retired_tests(&self, district: DistrictId) -> Option<&(Revision, RetiredTests)> {
        self.subjects.retirements.retired_tests.get(&district)
    }

    fn marks_url(&self) -> Option<String> {
        let first = self.approved_portals().min_by_key(|portal| portal.is_offline);
        first
            .filter(|_| !self.is_one_pc())
            .map(|portal| portal.url.clone())
    }

    /// Makes a test current, and sends all its documents anew. It takes two revisions: `Test::revision` for the notice,
    /// and the next as the least revision of every other document.
    pub(crate) fn send_test(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        let Some(district) = self.renew_test_revision(exam, changes) else {
            return;
        };
        self.registry.bump(changes);
        let row = CurrentTest {
            since: at,
            marks_url: self.marks_url(),
        };
        let current = &mut self.subjects.retirements.current_tests;
        current.put(changes, (district, exam), row);
        self.index_exam(exam);
    }

    /// Returns the test whose people, sittings or closings a command changes. Its nodes must then have that test.
    pub(crate) fn test_used_by(&self, command: &Command, at: Instant) -> Option<ExamId> {
        let exam = match (command, command.plan()) {
            (_, Some((new, _))) => exam::name_in(&new.batch).map(ExamId::of),
            (Command::Decide { act, .. }, _) => self.exam_of_act(act, at),
            (Command::ApproveRequest { request, .. }, _) => {
                self.exam_of_act(&self.pending_request(request, at).ok()?.act, at)
            }
            (Command::Reopen { order, .. }, _) => self.exam_by_sitting(order.attempt.sitting),
            (Command::TakeBackSitting { sitting }, _) => self.exam_by_sitting(*sitting),
            (Command::Subject(command), _) => self.exam_of_subject(command, at),
            _ => None,
        };
        exam.filter(|exam| self.test(*exam).is_some())
    }

    fn exam_by_sitting(&self, sitting: SittingId) -> Option<ExamId> {
        self.sitting(sitting)?.exam()
    }

    fn exam_of_act(&self, act: &Act, at: Instant) -> Option<ExamId> {
        match act {
            Act::ChangeSitting(asked) => self.exam_by_sitting(asked.sitting),
            Act::Resit(resit) => self.exam_by_sitting(resit.original),
            Act::Subject(command) => self.exam_of_subject(command, at),
            _ => None,
        }
    }

    fn exam_of_subject(&self, command: &SubjectCommand, at: Instant) -> Option<ExamId> {
        match command {
            SubjectCommand::Exam(
                ExamCommand::Update(exam, _)
                | ExamCommand::Register(exam, _)
                | ExamCommand::Correct(exam, _)
                | ExamCommand::Remove(exam, ..)
                | ExamCommand::Restore(exam, _),
            )
            | SubjectCommand::Closing(
                ClosingCommand::Close(exam, _)
                | ClosingCommand::CloseWithScale(exam, ..)
                | ClosingCommand::Except(exam, _)
                | ClosingCommand::Sign { exam, .. },
            ) => Some(*exam),
            SubjectCommand::Plans(PlanCommand::Replan(plan)) => self.exam_by_sitting(plan.sitting),
            SubjectCommand::Countersigned(wrapped) => self.test_used_by(wrapped.command(), at),
            _ => None,
        }
    }

    /// Brings a retired test back if an applied command has used it. `used` is what [`Self::test_used_by`] returned
    /// before. A sitting that is taken back is known only afterwards.
    pub(crate) fn bring_back_test(
        &mut self,
        used: Option<ExamId>,
        (command, at): (&Command, Instant),
        changes: &mut Changes,
    ) {
        let used = used.or_else(|| self.test_used_by(command, at));
        if let Some(exam) = used.filter(|exam| !self.is_current_test(*exam)) {
            self.send_test(exam, at, changes);
        }
    }

    pub(super) fn is_test_review_due(&self, district: DistrictId, at: Instant) -> bool {
        let (before, url) = (horizon(at), self.marks_url());
        self.current_tests(district)
            .any(|exam| self.was_last_used_before(exam, before) || self.has_other_url(exam, url.as_deref()))
    }

    /// Retires a district's tests that are long over, and tells the others' nodes if the portal's address has changed.
    pub(super) fn review_tests(&mut self, district: DistrictId, at: Instant, changes: &mut Changes) {
        let (before, url) = (horizon(at), self.marks_url());
        let (over, current): (Vec<ExamId>, Vec<ExamId>) = self
            .current_tests(district)
            .partition(|exam| self.was_last_used_before(*exam, before));
        for &exam in &current {
            if self.has_other_url(exam, url.as_deref()) {
                self.send_test(exam, at, changes);
            }
        }
        if over.is_empty() {
            return;
        }
        for exam in over {
            let rows = &mut self.subjects.retirements.current_tests;
            rows.remove(changes, &(district, exam));
            self.index_exam(exam);
        }
        let list = RetiredTests::new(before, current.into_iter().collect());
        let revision = self.registry.bump(changes);
        let lists = &mut self.subjects.retirements.retired_tests;
        lists.put(changes, district, (revision, list));
    }

    /// Rebuilds the registry's index of active exams after a restore. The sittings must be indexed already.
    pub(crate) fn index_active_exams(&mut self) {
        for exam in self.unsorted_exams().map(Exam::id).collect::<Vec<_>>() {
            self.index_exam(exam);
        }
    }

    pub(crate) fn index_exam(&mut self, exam: ExamId) {
        if self.is_unsupervised(exam) {
            self.registry.active.unsupervised.insert(exam);
        }
        if !self.is_examiners_exam(Some(exam)) {
            self.registry.index_active_exam(exam);
        } else if self.is_current_test(exam) {
            self.registry.index_current_test(exam);
        } else {
            self.registry.index_retired_test(exam);
            let is_signing = self.editions(exam).any(|row| row.signature().is_none());
            let open = self
                .sittings_in(Some(exam))
                .filter(|one| is_signing || self.may_have_shortfall(one));
            let open: Vec<_> = open.map(|one| one.id).collect();
            self.registry.active.lingering.0.extend(open);
        }
    }

    fn has_other_url(&self, exam: ExamId, url: Option<&str>) -> bool {
        self.current_test(exam)
            .is_some_and(|row| row.marks_url.as_deref() != url)
    }

    /// The planned close counts even if the sitting was moved to an earlier time, because nodes apply the rule to it.
    fn was_last_used_before(&self, exam: ExamId, before: Instant) -> bool {
        let ends = self
            .sittings_in(Some(exam))
            .map(|one| self.last_close(one).max(one.closes));
        let last = ends.chain(self.editions(exam).map(|row| row.edition.at)).max();
        last.or_else(|| Some(self.current_test(exam)?.since))
            .is_some_and(|last| last < before)
    }
}

/// Returns the time before which a test's last use retires it. It moves once a day, so that nodes seldom get a new list.
fn horizon(at: Instant) -> Instant {
    Instant(at.plus_ms(-TEST_RETIRED_AFTER_MS).0.div_euclid(DAY_MS) * DAY_MS)
}
