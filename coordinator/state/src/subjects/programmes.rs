//! Programmes: owners of tests that are no person (decision 70). A programme has an account without roles that cannot sign
//! in, so its [`ExaminerId`] owns tests, banks and rulings like any examiner's. Its managers and trainers act for it.

use std::collections::BTreeSet;

use protocol::exam::ExamId;
use serde::{Deserialize, Serialize};

use super::examiner_id::ExaminerId;
use crate::{
    model::rejection::Rejection,
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
};

/// The cluster's feature level from which there are programmes.
pub const PROGRAMMES_LEVEL: u16 = 13;

/// What makes an account a programme. The account has its short name and its districts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Programme {
    pub title: String,
    /// The examiners who act alone for it.
    pub managers: BTreeSet<ExaminerId>,
}

tables! {
    pub(crate) struct Programmes {
        /// Keyed by the number of the programme's account.
        all: Table<Number, Programme> = Table::new(170_u8),
        /// The trainers that each programme's list names now, keyed by the programme and the trainer.
        trainers: Table<(Number, Number), ()> = Table::new(173_u8),
    }
}

impl State {
    /// Returns `None` if `owner` is a person.
    pub fn programme(&self, owner: ExaminerId) -> Option<&Programme> {
        self.subjects.programmes.all.get(&Number(owner.0))
    }

    /// Returns all programmes, the oldest first.
    pub fn programmes(&self) -> impl Iterator<Item = (ExaminerId, &Programme)> {
        let all = self.subjects.programmes.all.iter();
        all.map(|(number, programme)| (ExaminerId(number.0), programme))
    }

    /// Finds a programme by its short name, ignoring case.
    pub fn programme_named(&self, name: &str) -> Result<ExaminerId, Rejection> {
        let mut all = self.programmes().map(|(id, _)| id);
        all.find(|id| self.examiner_name(*id).eq_ignore_ascii_case(name))
            .ok_or_else(|| Rejection::NotFound(format!("there is no programme {}", name.escape_debug())))
    }

    /// Returns the programme that owns a test.
    pub fn programme_of(&self, exam: ExamId) -> Option<ExaminerId> {
        let owner = self.test(exam)?.owner;
        self.programme(owner).map(|_| owner)
    }

    /// Returns the trainers that a programme's list names now.
    pub fn trainers(&self, programme: ExaminerId) -> impl Iterator<Item = ExaminerId> {
        let own = (Number(programme.0), Number(0))..=(Number(programme.0), Number(u64::MAX));
        let all = self.subjects.programmes.trainers.range(own);
        all.map(|((_, trainer), ())| ExaminerId(trainer.0))
    }
}
