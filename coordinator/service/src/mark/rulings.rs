//! Makes rulings: a key correction in a test holds for all tests of its owner that have the question (decision 68).
//!
//! This file drafts and submits one. `reach` describes what it does in the other tests, `choice` lets the owner decide
//! between keys that differ, and [`writer`] is the leader's task that carries rulings out.

mod choice;
mod reach;
pub(crate) mod writer;

use std::{collections::BTreeSet, sync::Arc};

use ops_api::{
    Decided,
    mark::corrections::{CorrectionProgress, GetCorrectionProgress},
};
use papers::KeySet;
use protocol::{
    exam::ExamId,
    ids::{ItemNo, KeyVersion, PaperRef},
    paper::Paper,
};
use state::{
    Act, State, SubjectCommand,
    examiners::ExaminerId,
    rulings::{CorrectedKey, Reach, Ruling, RulingCommand},
};

pub(crate) use self::choice::preview_choice;
use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    lookup,
    prepare::questions::rulings::{RuledQuestion, Rulings},
};

/// A ruling that is not made yet.
pub(super) struct Draft {
    pub(super) ruling: Ruling,
    /// Its questions, as if it reached every test.
    questions: Rulings,
    /// The tests of its owner that have one of the questions and that the caller runs, the newest first.
    tests: Vec<ExamId>,
}

/// The paper on which a ruling is made.
pub(super) struct Source<'a> {
    pub(super) texts: &'a Paper,
    pub(super) before: &'a KeySet,
    pub(super) after: &'a KeySet,
}

impl Draft {
    /// Drafts a ruling that changes version `follows` of a key, or confirms it if `source` has no change. It decides
    /// the right answers of the first set of questions, and the status of the second. Blocks the thread.
    pub(super) fn new(
        service: &Service,
        caller: &Caller,
        (source, follows): (&Source<'_>, KeyVersion),
        (answers, statuses): (BTreeSet<ItemNo>, BTreeSet<ItemNo>),
        leave_out: &[&str],
    ) -> Result<Self, ServiceError> {
        let paper = source.texts.paper;
        let owner = service.centre.read(|state| owner_of(state, caller, paper))?;
        let ruling = Ruling {
            owner,
            paper,
            before: follows,
            after: KeyVersion(follows.0 + u16::from(source.before != source.after)),
            answers,
            statuses,
            reach: Reach::AllBut(BTreeSet::new()),
        };
        let mut draft = Self::of_ruling(service, caller, ruling, source);
        draft.ruling.reach = service
            .centre
            .read(|state| draft.reach(state, caller, leave_out))?;
        Ok(draft)
    }

    /// Finds the tests that have a question of `ruling`. Blocks the thread.
    pub(super) fn of_ruling(service: &Service, caller: &Caller, ruling: Ruling, source: &Source<'_>) -> Self {
        let for_all = Ruling {
            reach: Reach::AllBut(BTreeSet::new()),
            ..ruling.clone()
        };
        let questions = RuledQuestion::of_ruling(&for_all, source.texts, (source.before, source.after));
        let questions = Rulings::new(
            service,
            ruling.owner,
            questions.into_iter().map(Arc::new).collect(),
        );
        let mut papers: Vec<_> = service.centre.read(|state| {
            // Two officers must not learn what a sealed paper of theirs asks.
            let may_know = |paper| {
                ruling.owner != ExaminerId::OFFICER || state.approves_alone() || state.is_released(paper)
            };
            let tests = state.tests().filter(|(exam, test)| {
                test.owner == ruling.owner && caller.examiner().is_none_or(|her| state.runs_test(her, *exam))
            });
            let sittings =
                tests.flat_map(|(exam, _)| state.sittings_in(Some(exam)).map(move |one| (one, exam)));
            let known = sittings.filter(|(one, _)| may_know(one.paper));
            known.map(|(one, exam)| (one.opens, one.paper, exam)).collect()
        });
        papers.retain(|(_, paper, _)| questions.concern(service, *paper));
        papers.sort_unstable();
        let mut seen = BTreeSet::new();
        let tests = papers.into_iter().rev().map(|(_, _, exam)| exam);
        Self {
            tests: tests.filter(|exam| seen.insert(*exam)).collect(),
            ruling,
            questions,
        }
    }

    fn reach(&self, state: &State, caller: &Caller, leave_out: &[&str]) -> Result<Reach, ServiceError> {
        let (owner, own) = (self.ruling.owner, state.closed_test_of(self.ruling.paper));
        let mut left_out = BTreeSet::new();
        for name in leave_out {
            let exam = lookup::own_exam_in(state, caller, name)?.id();
            if Some(exam) == own || state.test(exam).is_none_or(|test| test.owner != owner) {
                return Err(ServiceError::bad_request(format!(
                    "{name} cannot be left out; name other tests of the same examiner"
                )));
            }
            left_out.insert(exam);
        }
        if caller.examiner().is_some_and(|her| her != owner) {
            let tests = self.tests.iter().copied().chain(own);
            return Ok(Reach::Only(
                tests.filter(|exam| !left_out.contains(exam)).collect(),
            ));
        }
        if caller.examiner().is_some() && state.programme(owner).is_none() {
            // She may have lost a district since she held a test there. A programme's ruling reaches all its tests.
            let barred = |(exam, test): (ExamId, &state::examiners::Test)| {
                (test.owner == owner && !state.runs_test(owner, exam)).then_some(exam)
            };
            left_out.extend(state.tests().filter_map(barred));
        }
        Ok(Reach::AllBut(left_out))
    }

    /// Makes the ruling, or gives the first approval. It waits a moment for the leader, so that the caller usually finds
    /// all keys written and all shown marks changed.
    pub(super) async fn submit(
        self,
        service: &Service,
        caller: &Caller,
        key: Option<CorrectedKey>,
    ) -> Result<Decided, ServiceError> {
        let (owner, last) = (self.ruling.owner, service.centre.read(State::last_ruling));
        let rule = SubjectCommand::Rulings(RulingCommand::Rule(self.ruling.into(), key));
        let decided = approvals::decide(service, caller, Act::Subject(rule)).await?;
        if decided.done {
            let is_done = |state: &State| last < state.last_ruling() && !progress(state, owner).is_running;
            let written = service.wait_until_applied(|state| is_done(state).then_some(()));
            tokio::time::timeout(WRITTEN_WITHIN, written).await.ok();
        }
        Ok(decided)
    }
}

/// How long a ruling's reply waits for the other tests. After that, the caller follows the progress.
const WRITTEN_WITHIN: std::time::Duration = std::time::Duration::from_secs(2);

/// Returns whose ruling a decision about `paper` is: the owner of its test, or the caller if it is part of a bank.
fn owner_of(state: &State, caller: &Caller, paper: PaperRef) -> Result<ExaminerId, ServiceError> {
    let of_test = state.closed_test_of(paper).and_then(|exam| state.test(exam));
    let reader = lookup::test_owner(state, caller).filter(|reader| {
        let bank = state.test_bank_of(paper);
        bank.is_some_and(|bank| bank.owner == Some(*reader) || state.is_shared(paper))
    });
    of_test.map(|test| test.owner).or(reader).ok_or_else(|| {
        ServiceError::conflict(format!(
            "paper {paper} is neither in a closed test nor in one of your banks; close its test first"
        ))
    })
}

fn progress(state: &State, owner: ExaminerId) -> CorrectionProgress {
    let pass = state.ruling_passes().find(|(of, _)| *of == owner);
    let pass = pass.map_or_default(|(_, pass)| pass);
    let left = state.ruling_queue().filter(|(_, of, _)| *of == owner).count() as u32;
    CorrectionProgress {
        is_running: left > 0 || pass.unsearched.is_some(),
        done: pass.total.saturating_sub(left),
        total: pass.total.max(left),
    }
}

impl Handler for GetCorrectionProgress {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let owner = lookup::corrections_owner(&caller, self.programme.as_deref())?;
        Ok(service.centre.read(|state| progress(state, owner)))
    }
}
