//! Rounds: the same test for a programme's groups. A round only says what is wanted. The leader makes one ordinary test
//! for each group, and keeps those in line with the round and the list.

use protocol::{exam::ExamId, ids::PaperRef, time::Instant};
use serde::{Deserialize, Serialize};

pub use super::round_id::RoundId;
use super::{examiner_id::ExaminerId, programme_lists::Group};
use crate::{
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
};

/// What a programme's managers have asked for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Round {
    /// The title that candidates see.
    pub title: String,
    pub slots: Vec<Slot>,
    /// How long an attempt lasts.
    pub duration_ms: u32,
    pub is_cancelled: bool,
}

/// A named time of day, such as `Morning`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Slot {
    pub name: String,
    /// When it opens on each of the round's days.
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
}

tables! {
    pub(crate) struct Rounds {
        all: Table<(Number, RoundId), Round> = Table::new(184_u8),
        tests: Table<ExamId, RoundTest> = Table::new(185_u8),
        by_round: Table<((Number, RoundId), ExamId), ()> = Table::new(188_u8),
    }
}

impl State {
    pub fn round(&self, programme: ExaminerId, id: RoundId) -> Option<&Round> {
        self.subjects.rounds.all.get(&(Number(programme.0), id))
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
}
