//! The act that makes a ruling, and the commands by which the leader writes it into other papers.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{KeyVersion, PaperRef},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{RULINGS_LEVEL, Reach, Ruling, RulingPass};
use crate::{
    model::{
        bounds::{WRAPPED_BYTES_MAX, count_within, room, size},
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::row::{Number, Offset},
    subjects::examiners::ExaminerId,
};

/// The maximum number of one owner's rulings. Her colleagues have as many together, so that they cannot use hers up.
const RULINGS_MAX: usize = 20_000;

/// The maximum number of tests that a ruling names.
const NAMED_MAX: usize = 1_000;

/// The maximum number of versions of a test's key. It is above the board's, because each ruling in another test adds one.
const KEY_VERSIONS_MAX: usize = 1_000;

/// The key that a ruling gives its own paper.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CorrectedKey {
    /// The SHA-256 hash of the corrections file.
    pub file: Hash,
    /// The whole key, wrapped under the cluster key.
    pub wrapped: Vec<u8>,
}

/// The commands about rulings. Only the leader proposes those after the first.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum RulingCommand {
    /// Makes a ruling, and stores the corrected key if it has one. It is an act.
    Rule(Box<Ruling>, Option<CorrectedKey>) = 0,
    /// Queues the closed tests that have a question of this owner's rulings up to this number.
    Queue(ExaminerId, u32, BTreeSet<ExamId>) = 1,
    /// Stores the wrapped key that rulings make of this version of a paper's key.
    Write(PaperRef, KeyVersion, Vec<u8>) = 2,
    /// Takes a test off the queue, unless it was queued again after this time.
    Finish(ExamId, Instant) = 3,
}

impl RulingCommand {
    /// Returns what two officers agree on. Wrapping is random, so the same file gives each of them other bytes.
    pub(crate) fn without_wrapped_key(&self) -> Self {
        let mut bare = self.clone();
        if let Self::Rule(_, Some(key)) = &mut bare {
            key.wrapped.clear();
        }
        bare
    }
}

impl Rules for RulingCommand {
    fn spec(&self) -> CommandSpec {
        let (name, retry, audit) = match self {
            Self::Rule(..) => ("correct answer key", AtMostOnce, Audited),
            Self::Queue(..) => ("queue tests for corrections", Idempotent, Unaudited),
            Self::Write(..) => ("apply corrections", AtMostOnce, Audited),
            Self::Finish(..) => ("finish corrections", Idempotent, Unaudited),
        };
        CommandSpec::new(name, RULINGS_LEVEL, retry, audit)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(self, Self::Rule(..))
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match self {
            Self::Rule(ruling, key) => check_ruling(state, ruling, key.as_ref()),
            Self::Write(paper, follows, wrapped) => check_key(state, *paper, *follows, wrapped),
            Self::Queue(..) | Self::Finish(..) => Ok(()),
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
            Self::Rule(ruling, key) => {
                if let Some(key) = key {
                    state.put_ruled_key(ruling.paper, &key.wrapped, at, changes)?;
                }
                state.put_ruling(ruling, at, changes);
            }
            Self::Queue(owner, searched, tests) => state.queue_tests((*owner, *searched), tests, at, changes),
            Self::Write(paper, _, wrapped) => state.put_ruled_key(*paper, wrapped, at, changes)?,
            Self::Finish(exam, queued_at) => {
                if state.subjects.rulings.queue.get(exam) == Some(queued_at) {
                    state.subjects.rulings.queue.remove(changes, exam);
                }
                if let Some(owner) = state.test(*exam).map(|test| test.owner) {
                    state.end_finished_pass(owner, changes);
                }
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        let names = |tests: &BTreeSet<ExamId>| list(tests.iter().map(|exam| state.exam_name(*exam)));
        match self {
            Self::Rule(ruling, _) => {
                let owner = state.examiner_name(ruling.owner);
                let reach = match &ruling.reach {
                    Reach::AllBut(tests) if tests.is_empty() => format!("all tests of {owner}"),
                    Reach::AllBut(tests) => format!("all tests of {owner} but {}", names(tests)),
                    Reach::Only(tests) => names(tests),
                };
                let questions = &ruling.answers | &ruling.statuses;
                let key = format!("version {} of the key of paper {}", ruling.after, ruling.paper);
                if questions.is_empty() {
                    return key;
                }
                let noun = if questions.len() == 1 {
                    "question"
                } else {
                    "questions"
                };
                format!("{key}: {noun} {}, in {reach}", list(&questions))
            }
            Self::Write(paper, follows, _) => {
                format!("version {} of the key of paper {paper}", follows.0 + 1)
            }
            Self::Queue(_, _, tests) => format!("{} tests", tests.len()),
            Self::Finish(exam, _) => format!("test {}", state.exam_name(*exam)),
        }
    }
}

impl State {
    fn put_ruling(&mut self, ruling: &Ruling, at: Instant, changes: &mut Changes) {
        let (owner, number) = (Number(ruling.owner.0), self.last_ruling() + 1);
        let tables = &mut self.subjects.rulings;
        tables.all.put(changes, (owner, Offset(number)), ruling.clone());
        let mut pass = tables.passes.get(&owner).copied().unwrap_or_default();
        pass.unsearched.get_or_insert(number);
        tables.passes.put(changes, owner, pass);
        if let Some(exam) = self.closed_test_of(ruling.paper) {
            self.enqueue(exam, at, changes);
        }
    }

    fn put_ruled_key(
        &mut self,
        paper: PaperRef,
        wrapped: &[u8],
        at: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let version = self.registry.add_key_version(paper, wrapped, at, changes)?;
        let unruled = &mut self.subjects.rulings.unruled;
        if !unruled.contains(&paper) {
            unruled.put(changes, paper, KeyVersion(version.0 - 1));
        }
        Ok(())
    }

    fn queue_tests(
        &mut self,
        (owner, searched): (ExaminerId, u32),
        tests: &BTreeSet<ExamId>,
        at: Instant,
        changes: &mut Changes,
    ) {
        for exam in tests {
            if self.test(*exam).is_some() {
                self.enqueue(*exam, at, changes);
            }
        }
        let mut later = self.rulings_of(owner).map(|(number, _)| number);
        let pass = RulingPass {
            unsearched: later.find(|number| searched < *number),
            total: self.ruling_queue().filter(|(_, of, _)| *of == owner).count() as u32,
        };
        drop(later);
        self.subjects.rulings.passes.put(changes, Number(owner.0), pass);
        self.end_finished_pass(owner, changes);
    }

    fn end_finished_pass(&mut self, owner: ExaminerId, changes: &mut Changes) {
        let pass = self.subjects.rulings.passes.get(&Number(owner.0));
        if pass.is_some_and(|pass| pass.unsearched.is_none())
            && self.ruling_queue().all(|(_, of, _)| of != owner)
        {
            self.subjects.rulings.passes.remove(changes, &Number(owner.0));
        }
    }
}

fn check_ruling(state: &State, ruling: &Ruling, key: Option<&CorrectedKey>) -> Result<(), Rejection> {
    let (paper, owner) = (ruling.paper, ruling.owner);
    let is_owners = |exam: ExamId| state.test(exam).is_some_and(|test| test.owner == owner);
    let is_in_her_bank = state
        .test_bank_of(paper)
        .is_some_and(|bank| bank.owner.is_none_or(|of| of == owner));
    if !state.closed_test_of(paper).map_or(is_in_her_bank, is_owners) {
        return Err(Rejection::NotPossible(format!(
            "paper {paper} is neither in a closed test nor in a bank of {}",
            state.examiner_name(owner)
        )));
    }
    match key {
        Some(key) => check_key(state, paper, ruling.before, &key.wrapped)?,
        None => check_version(state, paper, ruling.before)?,
    }
    let items = &state.registry.known_paper(paper)?.outline.items;
    let (Reach::AllBut(tests) | Reach::Only(tests)) = &ruling.reach;
    if ruling.after.0 != ruling.before.0 + u16::from(key.is_some())
        || !ruling
            .answers
            .union(&ruling.statuses)
            .all(|no| items.contains_key(no))
        || !tests.iter().copied().all(is_owners)
    {
        return Err(Rejection::Invalid(
            "this correction names a version, question or test that it cannot have".into(),
        ));
    }
    count_within("tests that a correction names", tests.len(), NAMED_MAX)?;
    let is_colleagues = |one: &Ruling| matches!(one.reach, Reach::Only(_));
    let alike = state
        .rulings_of(owner)
        .filter(|(_, one)| is_colleagues(one) == is_colleagues(ruling));
    room("corrections", alike.count(), RULINGS_MAX)
}

fn check_key(state: &State, paper: PaperRef, follows: KeyVersion, wrapped: &[u8]) -> Result<(), Rejection> {
    if state.closed_test_of(paper).is_none() {
        return Err(Rejection::NotPossible(format!(
            "paper {paper} is not in a closed test"
        )));
    }
    check_version(state, paper, follows)?;
    size("the wrapped answer key", wrapped.len(), WRAPPED_BYTES_MAX)?;
    room("versions of the answer key", follows.0.into(), KEY_VERSIONS_MAX)
}

fn check_version(state: &State, paper: PaperRef, version: KeyVersion) -> Result<(), Rejection> {
    if state.registry.known_paper(paper)?.key_version == version {
        return Ok(());
    }
    Err(Rejection::NotPossible(format!(
        "the key of paper {paper} was corrected in the meantime; look at it, and correct it again"
    )))
}
