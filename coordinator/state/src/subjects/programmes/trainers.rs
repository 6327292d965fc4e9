//! A programme's trainers. Its list names them, and makes an account for each name that has none. No officer approved
//! such an account, so it is only a trainer's: it owns nothing and reads no shared bank.

use std::collections::BTreeSet;

use protocol::{exam::ExamId, time::Instant};

use super::ExaminerId;
use crate::{
    model::{
        act::Profile,
        bounds::{ACCOUNTS_MAX, NAME_BYTES_MAX, count_within, text},
        effects::Changes,
        rejection::Rejection,
    },
    state::State,
    storage::row::Number,
    tables::registry::{Account, Invitation},
};

/// The maximum number of trainers that one list names.
pub const TRAINERS_MAX: usize = 2000;

impl State {
    /// Returns the trainers that a programme's list names now.
    pub fn trainers(&self, programme: ExaminerId) -> impl Iterator<Item = ExaminerId> {
        let own = (Number(programme.0), Number(0))..=(Number(programme.0), Number(u64::MAX));
        let all = self.subjects.programmes.trainers.range(own);
        all.map(|((_, trainer), ())| ExaminerId(trainer.0))
    }

    pub(crate) fn lists_trainer(&self, programme: ExaminerId, trainer: ExaminerId) -> bool {
        let key = (Number(programme.0), Number(trainer.0));
        self.subjects.programmes.trainers.contains(&key)
    }

    /// Whether a test's group names `trainer`, and its programme's list still does.
    pub fn trains(&self, trainer: ExaminerId, exam: ExamId) -> bool {
        self.round_test(exam)
            .is_some_and(|test| test.group.trainer == Some(trainer))
            && self
                .programme_of(exam)
                .is_some_and(|programme| self.lists_trainer(programme, trainer))
    }

    /// Whether a list made this account, and officers have not made her a manager since.
    pub fn is_only_trainer(&self, person: ExaminerId) -> bool {
        self.subjects.programmes.made.contains(&Number(person.0))
    }

    /// Finds the account of a trainer whom a list names. Returns `None` if the list would make one. Fails if nobody of
    /// this name can be a trainer.
    pub fn trainer_named(&self, _programme: ExaminerId, name: &str) -> Result<Option<ExaminerId>, Rejection> {
        self.examiner_to_be("trainer", name)
    }

    /// Like [`Self::trainer_named`]. `duty` is what the refusals call the person.
    pub(super) fn examiner_to_be(&self, duty: &str, name: &str) -> Result<Option<ExaminerId>, Rejection> {
        text(&format!("the {duty}'s name"), name, NAME_BYTES_MAX)?;
        // The name is a segment of URL paths, and `ops` is the operators' token in the audit log.
        if named(name).is_named("ops") || !name.contains(char::is_alphanumeric) {
            return Err(Rejection::Invalid(format!(
                "`{name}` cannot be a {duty}'s name; give one that has a letter or digit, and is not `ops`"
            )));
        }
        let Some(account) = self.accounts().find(|one| one.profile.is_named(name)) else {
            return Ok(None);
        };
        let id = ExaminerId(account.number);
        if self.examiner(id).is_some() && self.programme(id).is_none() {
            return Ok(Some(id));
        }
        Err(Rejection::NotPossible(format!(
            "{name} is the name of an account that has a role, was removed or is a programme; \
             give this {duty} another name, for example with an initial"
        )))
    }

    /// Checks that a list may name `all` trainers, of whom `new` need an account.
    pub fn check_trainers_room(&self, all: usize, new: usize) -> Result<(), Rejection> {
        count_within("trainers of a list", all, TRAINERS_MAX)?;
        if new > 0 && (self.registry.access.accounts.len() + new) * 4 > ACCOUNTS_MAX * 3 {
            return Err(Rejection::NotPossible(format!(
                "{new} new trainers would take more than three quarters of the main server's room for accounts, \
                 and the rest is kept for the board; name fewer, and tell an officer"
            )));
        }
        Ok(())
    }

    /// Makes a trainer's account with an invitation that only the programme's managers read. The caller has checked
    /// [`Self::trainer_named`] and [`Self::check_trainers_room`].
    pub(crate) fn add_trainer(
        &mut self,
        programme: ExaminerId,
        name: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> ExaminerId {
        let account = Account {
            profile: named(name.trim()),
            since: at,
            invitation: Some(self.invitation_by(programme, at)),
            ..Account::default()
        };
        let id = self.add_account(account, changes);
        self.subjects
            .programmes
            .made
            .put(changes, Number(id.0), programme);
        id
    }

    /// Replaces the trainers that a programme's list names.
    #[expect(clippy::needless_pass_by_value, reason = "the set replaces the stored one")]
    pub(crate) fn set_trainers(
        &mut self,
        programme: ExaminerId,
        trainers: BTreeSet<ExaminerId>,
        at: Instant,
        changes: &mut Changes,
    ) {
        let held: BTreeSet<_> = self.trainers(programme).collect();
        let key = |trainer: &ExaminerId| (Number(programme.0), Number(trainer.0));
        for leaving in held.difference(&trainers) {
            self.note_leaver(programme, *leaving, at, changes);
            self.subjects.programmes.trainers.remove(changes, &key(leaving));
        }
        for new in trainers.difference(&held) {
            self.subjects.programmes.trainers.put(changes, key(new), ());
        }
    }

    /// Returns the accounts whose open invitation is the programme's own, even if it has expired. An account that
    /// officers have reset is not among them.
    pub fn invited_by(&self, programme: ExaminerId) -> impl Iterator<Item = &Account> {
        let made = self.subjects.programmes.made.iter();
        made.filter(move |(_, maker)| **maker == programme)
            .filter_map(|(number, _)| self.account_by_number(number.0))
            .filter(move |account| self.is_invited_by(programme, account))
    }

    pub(super) fn is_invited_by(&self, programme: ExaminerId, account: &Account) -> bool {
        let open = account.invitation.as_ref();
        open.is_some_and(|open| open.officers == [self.examiner_name(programme)])
    }

    /// Replaces those of a programme's open invitations that `is_due` selects, so that their old codes stop working.
    pub(super) fn invite_again(
        &mut self,
        programme: ExaminerId,
        is_due: impl Fn(ExaminerId) -> bool,
        at: Instant,
        changes: &mut Changes,
    ) {
        let due = self
            .invited_by(programme)
            .filter(|one| is_due(ExaminerId(one.number)));
        for mut account in due.cloned().collect::<Vec<_>>() {
            account.generation += 1;
            account.invitation = Some(self.invitation_by(programme, at));
            let accounts = &mut self.registry.access.accounts;
            accounts.put(changes, Number(account.number), account);
        }
    }

    /// The programme stands in the place of the officers. No officer has its name, so none can fetch the code.
    fn invitation_by(&self, programme: ExaminerId, at: Instant) -> Invitation {
        Invitation {
            officers: vec![self.examiner_name(programme).to_owned()],
            at,
        }
    }

    pub(super) fn add_account(&mut self, account: Account, changes: &mut Changes) -> ExaminerId {
        self.registry.access.add(account, changes);
        ExaminerId(self.registry.access.accounts.len() as u64)
    }
}

/// Returns the profile of an examiner without a phone number, for all districts.
pub(super) fn named(name: &str) -> Profile {
    Profile {
        name: name.into(),
        ..Profile::default()
    }
}
