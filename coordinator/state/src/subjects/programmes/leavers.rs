//! Managers and trainers who have left a programme. The slips that they could print still work, until a manager renews
//! those slips or decides to keep them. One row for each leaver stands for all the tests concerned.

use protocol::{exam::ExamId, time::Instant};
use serde::{Deserialize, Serialize};

use super::{Duty, ExaminerId};
use crate::{
    model::{
        act::{AccessChange, Act},
        effects::Changes,
    },
    state::State,
    storage::row::Number,
};

/// When somebody last ceased to act for a programme.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Leaver {
    pub at: Instant,
    /// A manager could print every slip, and a trainer those of her groups.
    pub was_manager: bool,
}

impl State {
    /// Returns those who could have printed slips of a programme, and no longer have that duty.
    pub fn leavers(&self, programme: ExaminerId) -> impl Iterator<Item = (ExaminerId, Leaver)> {
        let own = (Number(programme.0), Number(0))..=(Number(programme.0), Number(u64::MAX));
        let all = self.subjects.programmes.leavers.range(own);
        all.map(|((_, person), leaver)| (ExaminerId(person.0), *leaver))
            .filter(move |(person, leaver)| match self.duty_in(programme, *person) {
                Some(Duty::Manager) => false,
                Some(Duty::Trainer) => leaver.was_manager,
                None => true,
            })
    }

    /// Whether `leaver` could open one of her programme's tests, and so print its slips, while she had her duty.
    pub fn could_open(&self, (leaver, left): (ExaminerId, Leaver), exam: ExamId) -> bool {
        let test = self.round_test(exam);
        left.was_manager || test.is_some_and(|test| test.group.trainer == Some(leaver))
    }

    /// Records that `person` loses her duty. Call it while she still has it.
    pub(super) fn note_leaver(
        &mut self,
        programme: ExaminerId,
        person: ExaminerId,
        at: Instant,
        changes: &mut Changes,
    ) {
        // The generation rises at the activation, and stays 0 for a name that was only mistyped.
        let has_signed_in = self
            .examiner(person)
            .is_some_and(|account| account.generation > 0 && !self.is_invited_by(programme, account));
        if !has_signed_in || self.rounds(programme).next().is_none() {
            return;
        }
        let key = (Number(programme.0), Number(person.0));
        let was_manager = self.duty_in(programme, person) == Some(Duty::Manager)
            || (self.subjects.programmes.leavers.get(&key)).is_some_and(|held| held.was_manager);
        let leavers = &mut self.subjects.programmes.leavers;
        leavers.put(changes, key, Leaver { at, was_manager });
    }

    /// Records that a manager leaves, and replaces the invitations that she could read.
    pub(super) fn dismiss_manager(
        &mut self,
        programme: ExaminerId,
        person: ExaminerId,
        at: Instant,
        changes: &mut Changes,
    ) {
        self.note_leaver(programme, person, at, changes);
        self.invite_again(programme, |_| true, at, changes);
    }

    /// Ends the duties of an account that `act` removes. Call it before `act` is carried out.
    pub(crate) fn end_duties(&mut self, act: &Act, at: Instant, changes: &mut Changes) {
        let Act::Access(AccessChange::RemoveAccount(name)) = act else {
            return;
        };
        let Ok(person) = self.account(name).map(|one| ExaminerId(one.number)) else {
            return;
        };
        for (programme, duty) in self.duties_of(person).collect::<Vec<_>>() {
            match duty {
                Duty::Manager => self.dismiss_manager(programme, person, at, changes),
                Duty::Trainer => self.note_leaver(programme, person, at, changes),
            }
        }
    }

    pub(super) fn forget_leavers(&mut self, programme: ExaminerId, until: Instant, changes: &mut Changes) {
        let own = (Number(programme.0), Number(0))..=(Number(programme.0), Number(u64::MAX));
        let leavers = &mut self.subjects.programmes.leavers;
        let settled = leavers.range(own).filter(|(_, one)| one.at <= until);
        for key in settled.map(|(key, _)| *key).collect::<Vec<_>>() {
            leavers.remove(changes, &key);
        }
    }
}
