//! What the owner of tests decided about questions (decision 68). A **ruling** names questions of one paper and a version
//! of its key, and holds for every paper of that owner's tests that has those questions.
//!
//! The state cannot recognise a question in another paper. It queues the tests that may lack a ruling, and the leader
//! writes their keys. A test leaves the queue once its keys and its shown marks are up to date.

mod command;
#[cfg(test)]
mod golden;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    exam::ExamId,
    ids::{ItemNo, KeyVersion, PaperRef},
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

pub use self::command::{CorrectedKey, RulingCommand};
#[cfg(test)]
pub(crate) use self::golden::{golden, prepare_golden};
use super::examiner_id::ExaminerId;
use crate::{
    model::effects::Changes,
    state::State,
    storage::{
        any_table::tables,
        paged_table::PagedTable,
        row::{Number, Offset},
        table::Table,
    },
};

/// The cluster's feature level from which there are rulings.
pub const RULINGS_LEVEL: u16 = 13;

/// A decision about some questions of `paper`. What was decided is in version `after` of that paper's key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ruling {
    pub owner: ExaminerId,
    /// A paper of one of the owner's tests, or of a bank that she may read.
    pub paper: PaperRef,
    pub before: KeyVersion,
    /// It equals `before` if the ruling says that this key is right as it is.
    pub after: KeyVersion,
    /// The questions whose right answers are decided.
    pub answers: BTreeSet<ItemNo>,
    /// The questions of which it is decided whether they count, are dropped or are a bonus.
    pub statuses: BTreeSet<ItemNo>,
    pub reach: Reach,
}

/// The tests of its owner for which a ruling holds.
#[numbered::numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reach {
    /// All tests except these, and also those that do not exist yet.
    AllBut(BTreeSet<ExamId>) = 0,
    /// A colleague's ruling holds only for the tests that she runs.
    Only(BTreeSet<ExamId>) = 1,
}

/// How far the leader is with one owner's newest rulings.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RulingPass {
    /// The number of her oldest ruling for which no tests were queued yet.
    pub unsearched: Option<u32>,
    /// How many of her tests were in the queue after the last search.
    pub total: u32,
}

tables! {
    pub(crate) struct Rulings {
        /// Keyed by owner and number. The numbers begin at 1, and give the order of all owners' rulings.
        all: PagedTable<(Number, Offset), Ruling> = PagedTable::new(152_u8),
        passes: Table<Number, RulingPass> = Table::new(153_u8),
        /// The tests that may lack a ruling, each with the last time that it was queued.
        queue: Table<ExamId, Instant> = Table::new(154_u8),
        /// The last version of a paper's key that no ruling made.
        unruled: PagedTable<PaperRef, KeyVersion> = PagedTable::new(155_u8),
        /// The earlier owners of a test that was given away, each with the number of the last ruling before that.
        former_owners: Table<ExamId, BTreeMap<ExaminerId, u32>> = Table::new(156_u8),
    }
}

impl Reach {
    pub fn includes(&self, exam: ExamId) -> bool {
        match self {
            Self::AllBut(left_out) => !left_out.contains(&exam),
            Self::Only(tests) => tests.contains(&exam),
        }
    }
}

impl State {
    pub fn ruling(&self, owner: ExaminerId, number: u32) -> Option<&Ruling> {
        self.subjects.rulings.all.get(&(Number(owner.0), Offset(number)))
    }

    /// Returns an owner's rulings with their numbers, the oldest first.
    pub fn rulings_of(&self, owner: ExaminerId) -> impl DoubleEndedIterator<Item = (u32, &Ruling)> {
        let key = |number| (Number(owner.0), Offset(number));
        let own = self.subjects.rulings.all.range(key(0)..=key(u32::MAX));
        own.map(|((_, number), ruling)| (number.0, ruling))
    }

    /// Returns the rulings that reach a test, the oldest first. They include those that an earlier owner made while it
    /// was hers.
    pub fn rulings_for(&self, exam: ExamId) -> BTreeMap<u32, &Ruling> {
        let former = self.subjects.rulings.former_owners.get(&exam);
        let former = former.into_iter().flatten().map(|(owner, last)| (*owner, *last));
        let owners = former.chain(self.test(exam).map(|test| (test.owner, u32::MAX)));
        owners
            .flat_map(|(owner, last)| self.rulings_of(owner).filter(move |(number, _)| *number <= last))
            .filter(|(_, ruling)| ruling.reach.includes(exam))
            .collect()
    }

    /// Returns the number of the newest ruling of any owner, or 0 if there is none.
    pub fn last_ruling(&self) -> u32 {
        self.subjects.rulings.all.len() as u32
    }

    /// Returns the owners whose rulings the leader is still writing.
    pub fn ruling_passes(&self) -> impl Iterator<Item = (ExaminerId, RulingPass)> {
        let all = self.subjects.rulings.passes.iter();
        all.map(|(owner, pass)| (ExaminerId(owner.0), *pass))
    }

    /// Returns the queued tests, each with its owner and the time at which it was queued.
    pub fn ruling_queue(&self) -> impl Iterator<Item = (ExamId, ExaminerId, Instant)> {
        let all = self.subjects.rulings.queue.iter();
        all.filter_map(|(exam, at)| Some((*exam, self.test(*exam)?.owner, *at)))
    }

    /// Whether a test's stored keys may lack a ruling.
    pub fn awaits_rulings(&self, exam: ExamId) -> bool {
        let tables = &self.subjects.rulings;
        let pass = self
            .test(exam)
            .and_then(|test| tables.passes.get(&Number(test.owner.0)));
        tables.queue.contains(&exam) || pass.is_some_and(|pass| pass.unsearched.is_some())
    }

    /// Returns the newest version of a paper's key that neither a ruling nor a copy of one made.
    pub fn unruled_key_version(&self, paper: PaperRef) -> Option<KeyVersion> {
        let held = self.subjects.rulings.unruled.get(&paper).copied();
        held.or_else(|| Some(self.paper(paper)?.key_version))
    }

    /// Returns the test whose closing opened a paper's key.
    pub fn closed_test_of(&self, paper: PaperRef) -> Option<ExamId> {
        let exam = self.sittings_on(paper).filter_map(Sitting::exam).last()?;
        (self.test(exam).is_some() && self.sealed_by_exam(paper).is_none()).then_some(exam)
    }

    /// Returns the papers of a test whose keys are open.
    pub fn opened_papers(&self, exam: ExamId) -> BTreeSet<PaperRef> {
        let papers = self.sittings_in(Some(exam)).map(|one| one.paper);
        papers
            .filter(|paper| self.closed_test_of(*paper) == Some(exam))
            .collect()
    }

    /// Queues a test whose keys have opened or whose owner has changed, unless no ruling reaches it.
    pub(crate) fn queue_for_rulings(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        if !self.rulings_for(exam).is_empty() && !self.opened_papers(exam).is_empty() {
            self.enqueue(exam, at, changes);
        }
    }

    /// Keeps the rulings of `owner` in force for a test that she no longer owns.
    pub(crate) fn note_former_owner(&mut self, exam: ExamId, owner: ExaminerId, changes: &mut Changes) {
        let Some((last, _)) = self.rulings_of(owner).next_back() else {
            return;
        };
        let table = &mut self.subjects.rulings.former_owners;
        let mut owners = table.get(&exam).cloned().unwrap_or_default();
        owners.insert(owner, last);
        table.put(changes, exam, owners);
    }

    /// Gives the test a later time than it had, so that work which began earlier cannot take it off the queue.
    fn enqueue(&mut self, exam: ExamId, at: Instant, changes: &mut Changes) {
        let queue = &mut self.subjects.rulings.queue;
        let at = queue.get(&exam).map_or(at, |held| at.max(held.plus_ms(1)));
        queue.put(changes, exam, at);
    }
}
