//! Programmes: owners of tests that are no person (decision 70). A programme has an account without roles that cannot sign
//! in, so its [`ExaminerId`] owns tests, banks and rulings like any examiner's. Its managers and trainers act for it.

mod command;
#[cfg(test)]
mod golden;
mod leavers;
#[cfg(test)]
mod tests;
mod trainers;
mod wall;

use std::collections::BTreeSet;

use protocol::exam::ExamId;
use serde::{Deserialize, Serialize};

#[cfg(test)]
pub(crate) use self::golden::{FLN, golden, prepare_golden, with_programme};
pub use self::{
    command::{Charter, ProgrammeCommand, RENEWALS_MAX, SHORT_NAME_BYTES_MAX},
    leavers::Leaver,
    trainers::TRAINERS_MAX,
};
use super::examiner_id::ExaminerId;
pub use super::examiner_id::PROGRAMMES_LEVEL;
pub use crate::model::actor::Duty;
use crate::{
    model::rejection::Rejection,
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
};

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
        /// The accounts that a list has made, each with that list's programme.
        made: Table<Number, ExaminerId> = Table::new(179_u8),
        /// Keyed by the programme and the person who left it.
        leavers: Table<(Number, Number), Leaver> = Table::new(189_u8),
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

    pub(crate) fn known_programme(&self, id: ExaminerId) -> Result<&Programme, Rejection> {
        self.programme(id)
            .ok_or_else(|| Rejection::NotFound("there is no such programme".into()))
    }

    /// Returns a programme's managers, without those whose accounts were removed.
    pub fn managers(&self, programme: ExaminerId) -> impl Iterator<Item = ExaminerId> {
        let all = self
            .programme(programme)
            .into_iter()
            .flat_map(|one| &one.managers);
        all.copied().filter(|id| self.examiner(*id).is_some())
    }

    /// Returns how a person acts for a programme. A manager whom the list names as a trainer is a manager.
    pub fn duty_in(&self, programme: ExaminerId, person: ExaminerId) -> Option<Duty> {
        self.examiner(person)?;
        if self.programme(programme)?.managers.contains(&person) {
            Some(Duty::Manager)
        } else {
            self.lists_trainer(programme, person).then_some(Duty::Trainer)
        }
    }

    /// Returns the programmes for which a person acts, the oldest first.
    pub fn duties_of(&self, person: ExaminerId) -> impl Iterator<Item = (ExaminerId, Duty)> {
        let all = self.programmes();
        all.filter_map(move |(id, _)| Some((id, self.duty_in(id, person)?)))
    }
}
