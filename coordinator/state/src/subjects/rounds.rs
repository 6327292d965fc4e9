//! Rounds: the same test for a programme's groups. A round only says what is wanted. The leader makes one ordinary test
//! for each group, and keeps those in line with the round and the list.
//!
//! The commands guard two rules, whatever the leader believes: nobody is in two tests of a round, and nobody leaves a test
//! that has opened. Behind a cut line, the centre cannot know who has begun.

mod command;
#[cfg(test)]
mod golden;
mod new_test;
mod people;
mod schedule;

use std::collections::{BTreeMap, BTreeSet};

use exams::fold;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId, PaperRef},
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::{golden, prepare_golden};
pub use self::{
    command::{PROBLEMS_MAX, RoundCommand},
    new_test::{NewRoundTest, PaperCopy},
    people::TEST_PEOPLE_MAX,
    schedule::{DAYS_MAX, SLOTS_MAX, Times},
};
pub use super::round_id::RoundId;
use super::{examiner_id::ExaminerId, programme_lists::Group};
use crate::{
    model::rejection::Rejection,
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
    tables::registry::Terms,
};

/// What a programme's managers have asked for.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Round {
    /// The title that candidates see.
    pub title: String,
    /// The name of the board, which its slips show.
    pub board: String,
    pub audience: Audience,
    pub slots: Vec<Slot>,
    /// How long an attempt lasts.
    pub duration_ms: u32,
    /// How late somebody may begin and still get the full time.
    pub grace_ms: u32,
    /// Whether its tests need no invigilator. It then has one slot on one day, whose grace may last for days.
    pub is_unsupervised: bool,
    /// The hash of the request that planned it, by which a repeated request is recognised.
    pub request: Hash,
    pub is_cancelled: bool,
    /// Rises with each move, and with the cancellation.
    pub revision: u32,
    /// The revision that last changed the times of `slots`.
    pub timing: u32,
    /// The districts that have times of their own, each with the revision that last changed those.
    pub moved: BTreeMap<DistrictId, (u32, Times)>,
}

// A bitmap's equality is total, although its type does not say so.
impl Eq for Round {}

/// Whom a round is for. Somebody must match each set that is not empty.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Audience {
    pub districts: BTreeSet<DistrictId>,
    pub trainers: BTreeSet<ExaminerId>,
    /// The batches' folded names.
    pub batches: BTreeSet<String>,
    /// The people of a repeat.
    pub people: RoaringBitmap,
}

/// A named time of day, such as `Morning`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slot {
    pub name: String,
    /// When it opens on each of the round's days, except in the districts that were moved alone.
    pub opens: Vec<Instant>,
    /// The paper of which each of its tests has a copy. Nobody sits this one.
    pub paper: PaperRef,
}

/// A test's place in its round.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundTest {
    pub round: RoundId,
    pub group: Group,
    /// The index of its slot in [`Round::slots`].
    pub slot: u8,
    /// The round's revision when the test last got its time.
    pub timing: u32,
    /// Its own copy of `source`, which is its slot's paper.
    pub paper: PaperRef,
    pub source: PaperRef,
}

/// What the leader last reported about its work on a round.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The revisions of the round and of the list that it worked from.
    pub revisions: (u32, u64),
    pub stage: Stage,
    /// The number of tests that it has made or changed.
    pub done: u32,
    pub total: u32,
    pub problems: Vec<String>,
}

#[numbered::numbered]
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    #[default]
    Running = 0,
    /// Each step was tried.
    Tried = 1,
    /// The round is over, so it no longer follows the list.
    Over = 2,
}

tables! {
    pub(crate) struct Rounds {
        all: Table<(Number, RoundId), Round> = Table::new(184_u8),
        tests: Table<ExamId, RoundTest> = Table::new(185_u8),
        by_round: Table<((Number, RoundId), ExamId), ()> = Table::new(188_u8),
        progress: Table<(Number, RoundId), Progress> = Table::new(197_u8),
    }
}

impl Round {
    /// Whether the round is for somebody who is in this group.
    pub fn is_for(&self, id: CandidateId, group: &Group) -> bool {
        let Audience {
            districts,
            trainers,
            batches,
            people,
        } = &self.audience;
        (districts.is_empty() || districts.contains(&group.district))
            && (trainers.is_empty() || group.trainer.is_some_and(|one| trainers.contains(&one)))
            && (people.is_empty() || people.contains(id.0))
            && (batches.is_empty() || batches.contains(&fold(&group.batch)))
    }
}

impl State {
    pub fn round(&self, programme: ExaminerId, id: RoundId) -> Option<&Round> {
        self.subjects.rounds.all.get(&(Number(programme.0), id))
    }

    pub fn known_round(&self, programme: ExaminerId, id: RoundId) -> Result<&Round, Rejection> {
        self.round(programme, id).ok_or_else(|| {
            let name = self.examiner_name(programme);
            Rejection::NotFound(format!("programme {name} has no round {id}"))
        })
    }

    /// Returns a programme's rounds by number, each followed by its repeats.
    pub fn rounds(&self, programme: ExaminerId) -> impl DoubleEndedIterator<Item = (RoundId, &Round)> {
        let own = (Number(programme.0), RoundId::MIN)..=(Number(programme.0), RoundId::MAX);
        let all = self.subjects.rounds.all.range(own);
        all.map(|((_, id), round)| (*id, round))
    }

    /// Returns `None` for an exam that belongs to no round.
    pub fn round_test(&self, exam: ExamId) -> Option<&RoundTest> {
        self.subjects.rounds.tests.get(&exam)
    }

    /// Returns a round's tests in no meaningful order, including those that lost all their people.
    pub fn tests_of_round(&self, programme: ExaminerId, id: RoundId) -> impl Iterator<Item = ExamId> {
        let round = (Number(programme.0), id);
        let own = (round, ExamId(0))..=(round, ExamId(u64::MAX));
        let all = self.subjects.rounds.by_round.range(own);
        all.map(|((_, exam), ())| *exam)
    }

    /// Returns the present times and paper of a round's test, leaving out its make-ups.
    pub fn round_terms(&self, exam: ExamId) -> Option<Terms<'_>> {
        let district = self.round_test(exam)?.group.district;
        Some(self.selected(self.originals_in(exam).next()?, district))
    }

    /// Whether somebody may have begun a round's test, for all that the centre knows.
    pub fn has_opened(&self, exam: ExamId, at: Instant) -> bool {
        self.round_terms(exam).is_some_and(|terms| {
            let is_key_out = |paper| {
                self.is_released(paper) || self.authorised(paper).is_some() || self.dealing(paper).is_some()
            };
            (terms.opens() <= at && !terms.is_cancelled())
                || self.has_anybody_begun(terms.original)
                || self.sittings_in(Some(exam)).any(|one| is_key_out(one.paper))
        })
    }

    /// Returns the slot's paper of which `paper` is a test's copy, with the same questions, order and tags.
    pub fn source_of_copy(&self, paper: PaperRef) -> Option<PaperRef> {
        let test = self.round_test(self.sittings_on(paper).next()?.exam()?)?;
        (test.paper == paper).then_some(test.source)
    }

    /// Returns the leader's last report, unless the round has changed since, or its list while it was not over.
    pub fn round_progress(&self, programme: ExaminerId, id: RoundId) -> Option<&Progress> {
        let noted = self.subjects.rounds.progress.get(&(Number(programme.0), id))?;
        let (round, list) = noted.revisions;
        let is_current = round == self.round(programme, id)?.revision
            && (noted.stage == Stage::Over || list == self.list_head(programme).revision);
        is_current.then_some(noted)
    }
}
