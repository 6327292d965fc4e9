//! The sign-in and access records that coordinators must share: failed tries at a secret, the places from which each
//! person signs in, and audit entries for events that change nothing. The accounts themselves are in the registry.
//!
//! A **place** is a keyed hash of a network address. The service computes it, and also verifies the secrets.

mod departures;
mod grants;

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{hash::Hash, time::Instant};
use serde::{Deserialize, Serialize};

pub use self::grants::{GRANTS_AT_ONCE_MAX, Grant};
use crate::{
    Account,
    model::{
        bounds::text,
        command::{
            Audit::{Audited, Unaudited},
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, row::Number, table::Table},
};

/// The number of minutes for which a failed try counts towards the limits.
pub const WINDOW_MINUTES: u32 = 15;
/// The maximum number of failed tries at one account from one network address within the window.
pub const TRIES_BY_PLACE: usize = 5;
/// The maximum number of failed tries at one account within the window, from all unfamiliar addresses together.
/// Passwords and TOTP codes are counted separately.
pub const TRIES_BY_STRANGERS: usize = 30;
/// The account number used for every unknown name, so that unknown names get the same responses as real accounts.
pub const NO_ACCOUNT: u64 = 0;
/// The stand-in for the network address hash (place) of a caller who already has a session of the account. It always
/// counts as familiar.
pub const SESSION_PLACE: u64 = 0;

const OWN_PLACES_MAX: usize = 8;
/// The maximum number of tries stored per account. The rate limits allow fewer, as long as the account's familiar
/// addresses do not change.
const TRIES_KEPT_MAX: usize = 128;
const READING_BYTES_MAX: usize = 1_200;

/// Records sign-in activity, reads of personal data and confirmed grants. None of these commands changes an exam.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessCommand {
    /// Counts a try as failed before its secret is checked, so that concurrent guesses cannot exceed the limits.
    /// Rejected unless [`State::admission`] is open.
    BeginTry(Try) = 0,
    /// Stops counting a try, because its secret was correct. Earlier failed tries still count.
    ReleaseTry(Try) = 1,
    /// Records a successful sign-in from a network address. The account's least recently used address may be forgotten.
    NotePlace {
        account: u64,
        /// The keyed hash of the address, which becomes familiar: failed tries from elsewhere no longer lock it out.
        place: u64,
    } = 2,
    /// Records in the audit log that somebody entered this account's correct password, but no TOTP code.
    NotePassword(String) = 3,
    /// Marks a TOTP code as used, without signing in.
    UseCode {
        name: String,
        /// The code's time step, which must be later than [`crate::Account::totp_step`].
        totp_step: u64,
    } = 4,
    /// Records in the audit log that somebody exported or looked up personal data. The text describes the data, and
    /// identifies candidates only by number.
    NoteReading(String) = 5,
    /// Confirms what one person granted alone, so that it works in strict mode. It is an act.
    Confirm(BTreeSet<Grant>) = 6,
}

/// One attempt to enter an account's password or other secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Try {
    /// The account's number, or [`NO_ACCOUNT`].
    pub account: u64,
    /// A random id, so that a retried command counts only once.
    pub id: u64,
    /// The keyed hash of the caller's network address.
    pub place: u64,
    /// Selects which limit the try counts against if its address is unfamiliar: that for passwords, or that for TOTP
    /// codes.
    pub guessed: Guessed,
}

/// The secret that a caller from an unfamiliar address may be guessing.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Guessed {
    /// The caller has proved nothing yet, so may be guessing any secret.
    Anything = 0,
    /// The password was correct, so only the TOTP code can be a guess. Callers without the password cannot exhaust this
    /// allowance.
    Code = 1,
}

/// Whether the rate limits allow a try's secret to be checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Admission {
    /// The try is within the limits.
    Open,
    /// The try's network address has already had [`TRIES_BY_PLACE`] failed tries.
    Locked,
    /// The try comes from an unfamiliar address, and such addresses have together had [`TRIES_BY_STRANGERS`] failed
    /// tries.
    Crowded,
}

tables! {
    pub(crate) struct AccessRecords {
        /// Each account's failed tries, oldest first. Tries outside the window are removed at the account's next try.
        tries: Table<Number, Vec<(Try, Instant)>> = Table::new(93_u8),
        /// The hashed network addresses from which each account has signed in, with the most recent last.
        places: Table<Number, Vec<u64>> = Table::new(94_u8),
        /// The account numbers of the first two officers who signed in with an authenticator from level 13 on.
        proven_officers: Table<(), Vec<u64>> = Table::new(96_u8),
        /// What one person granted alone, and two officers have not confirmed.
        lone_grants: Table<(), BTreeSet<Grant>> = Table::new(168_u8),
        /// The officer who asked for each named token, and so has seen its secret. Tokens from before level 13 have no row.
        token_makers: Table<Hash, String> = Table::new(169_u8),
    }
}

impl State {
    /// Returns the hashed network addresses from which the account has signed in, with the most recent last.
    pub fn own_places(&self, account: u64) -> &[u64] {
        let places = self.subjects.access.places.get(&Number(account));
        places.map_or(&[], Vec::as_slice)
    }

    /// Whether the hashed network address `place` is familiar to the account, so that failed tries from elsewhere
    /// cannot lock it out.
    pub fn is_own_place(&self, account: u64, place: u64) -> bool {
        place == SESSION_PLACE || self.own_places(account).contains(&place)
    }

    /// Applies the rate limits to `new`, given the account's other failed tries within the window.
    pub fn admission(&self, new: &Try, now: Instant) -> Admission {
        let others = || self.other_tries(new, now).map(|(one, _)| one);
        let is_strange = |one: &Try| one.guessed == new.guessed && !self.is_own_place(one.account, one.place);
        if others().filter(|one| one.place == new.place).count() >= TRIES_BY_PLACE {
            Admission::Locked
        } else if is_strange(new) && others().filter(is_strange).count() >= TRIES_BY_STRANGERS {
            Admission::Crowded
        } else {
            Admission::Open
        }
    }

    /// Records a sign-in with an authenticator, and turns strict mode on once two officers have shown that they can sign
    /// in. That happens only once, so the mode stays off if two officers turn it off afterwards.
    pub(crate) fn begin_strict_mode_if_due(&mut self, name: &str, changes: &mut Changes) {
        let is_officer = |account: &&Account| account.profile.is_officer() && account.credentials.is_some();
        let Some(officer) = self.account(name).ok().filter(is_officer) else {
            return;
        };
        let held = self.subjects.access.proven_officers.get(&());
        let mut proven = held.cloned().unwrap_or_default();
        if self.level() < 13 || proven.len() >= 2 || proven.contains(&officer.number) {
            return;
        }
        proven.retain(|number| {
            self.account_by_number(*number)
                .is_some_and(|one| is_officer(&one))
        });
        proven.push(officer.number);
        if proven.len() >= 2 {
            self.registry.access.strict.put(changes, (), true);
        }
        self.subjects.access.proven_officers.put(changes, (), proven);
    }

    fn other_tries(&self, this: &Try, now: Instant) -> impl Iterator<Item = (Try, Instant)> {
        let held = self.subjects.access.tries.get(&Number(this.account));
        let (id, window_ms) = (this.id, i64::from(WINDOW_MINUTES) * 60_000);
        held.into_iter()
            .flatten()
            .copied()
            .filter(move |(one, at)| one.id != id && now < at.plus_ms(window_ms))
    }

    fn check_account_number(&self, account: u64) -> Result<(), Rejection> {
        if account == NO_ACCOUNT || self.account_by_number(account).is_some() {
            return Ok(());
        }
        Err(Rejection::NotFound(format!("there is no account {account}")))
    }
}

impl Rules for AccessCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::BeginTry(_) => CommandSpec::new("begin try", 9, Idempotent, Unaudited),
            Self::ReleaseTry(_) => CommandSpec::new("release try", 9, Idempotent, Unaudited),
            Self::NotePlace { .. } => CommandSpec::new("note place", 9, Idempotent, Unaudited),
            Self::NotePassword(_) => CommandSpec::new("give password without code", 9, Idempotent, Audited),
            Self::UseCode { .. } => CommandSpec::new("give fresh code", 9, AtMostOnce, Audited),
            Self::NoteReading(_) => CommandSpec::new("read personal data", 9, Idempotent, Audited),
            Self::Confirm(_) => CommandSpec::new("confirm access", grants::GRANTS_LEVEL, AtMostOnce, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        matches!(self, Self::Confirm(_))
    }

    fn check(&self, state: &State, at: Instant) -> Result<(), Rejection> {
        match self {
            Self::BeginTry(new) if state.admission(new, at) != Admission::Open => {
                Err(Rejection::NotPossible("too many wrong tries".into()))
            }
            Self::BeginTry(Try { account, .. })
            | Self::ReleaseTry(Try { account, .. })
            | Self::NotePlace { account, .. } => state.check_account_number(*account),
            Self::NotePassword(name) | Self::UseCode { name, .. } => state.account(name).map(drop),
            Self::NoteReading(what) => text("what was read", what, READING_BYTES_MAX),
            Self::Confirm(grants) => state.check_confirmation(grants),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match self {
            Self::BeginTry(new) => {
                let tries = latest(state.other_tries(new, at), (*new, at), TRIES_KEPT_MAX);
                let table = &mut state.subjects.access.tries;
                table.put(changes, Number(new.account), tries);
            }
            Self::ReleaseTry(right) => {
                let tries = state.other_tries(right, at).collect();
                let table = &mut state.subjects.access.tries;
                table.put(changes, Number(right.account), tries);
            }
            Self::NotePlace { account, place } => {
                let others = state.own_places(*account).iter().filter(|one| *one != place);
                let places = latest(others.copied(), *place, OWN_PLACES_MAX);
                let table = &mut state.subjects.access.places;
                table.put(changes, Number(*account), places);
            }
            Self::UseCode { name, totp_step } => {
                return state.registry.access.sign_in(name, Some(*totp_step), changes);
            }
            Self::Confirm(grants) => state.confirm_grants(grants, (by, at), changes)?,
            Self::NotePassword(_) | Self::NoteReading(_) => {}
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::BeginTry(_) | Self::ReleaseTry(_) | Self::NotePlace { .. } => String::new(),
            Self::NotePassword(name) | Self::UseCode { name, .. } => format!("account {name}"),
            Self::NoteReading(what) => what.clone(),
            Self::Confirm(grants) => state.describe_grants(grants),
        }
    }
}

fn latest<T>(earlier: impl Iterator<Item = T>, new: T, count_max: usize) -> Vec<T> {
    let mut all: Vec<T> = earlier.chain([new]).collect();
    all.split_off(all.len().saturating_sub(count_max))
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    use crate::SubjectCommand::Access;
    let one = |id, guessed| Try {
        account: NO_ACCOUNT,
        id,
        place: 3,
        guessed,
    };
    let use_code = AccessCommand::UseCode {
        name: "Asha".into(),
        totp_step: 10,
    };
    crate::tests::Golden {
        commands: vec![
            (
                "07 00 00020300",
                Access(AccessCommand::BeginTry(one(2, Guessed::Anything))),
                "level 9",
            ),
            (
                "07 01 00040301",
                Access(AccessCommand::ReleaseTry(one(4, Guessed::Code))),
                "level 9",
            ),
            (
                "07 02 0003",
                Access(AccessCommand::NotePlace { account: 0, place: 3 }),
                "level 9",
            ),
            (
                "07 03 0441736861",
                Access(AccessCommand::NotePassword("Asha".into())),
                "level 9|give password without code|account Asha||",
            ),
            (
                "07 04 0441736861 0a",
                Access(use_code),
                "level 9|give fresh code|account Asha||",
            ),
            (
                "07 05 0178",
                Access(AccessCommand::NoteReading("x".into())),
                "level 9|read personal data|x||",
            ),
            (
                "07 06 01 02 0175",
                Access(AccessCommand::Confirm([Grant::Link("u".into())].into())),
                "level 13|confirm access|link to u||asked by  Asha",
            ),
        ],
        rows: &["5d 00x8, 01 01 00020300 c8", "5e 00x8, 01 0103"],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rules::apply_alone;

    fn apply(state: &mut State, command: &AccessCommand, minutes: i64) -> bool {
        let at = Instant(minutes * 60_000);
        apply_alone(command, state, "test", at, &mut Changes::default()).is_ok()
    }

    fn one(id: u64, place: u64, guessed: Guessed) -> Try {
        Try {
            account: NO_ACCOUNT,
            id,
            place,
            guessed,
        }
    }

    #[test]
    fn a_place_has_five_wrong_tries_within_the_window() {
        let mut state = State::new();
        let begin = |id| AccessCommand::BeginTry(one(id, 1, Guessed::Anything));
        let taken = [1, 1, 2, 3, 4, 5, 6].map(|id| apply(&mut state, &begin(id), 0));
        assert_eq!(taken, [true, true, true, true, true, true, false]);
        let release = AccessCommand::ReleaseTry(one(5, 1, Guessed::Anything));
        assert!(apply(&mut state, &release, 0));
        let taken = [(7, 1), (8, 14), (9, 15)].map(|(id, minutes)| apply(&mut state, &begin(id), minutes));
        assert_eq!(taken, [true, false, true]);
    }

    #[test]
    fn strangers_use_up_neither_own_places_nor_the_tries_at_a_code() {
        let mut state = State::new();
        for place in 1..=9 {
            apply(&mut state, &AccessCommand::NotePlace { account: 0, place }, 0);
        }
        let mut taken = |places: std::ops::Range<u64>, guessed| {
            let begin = |place| AccessCommand::BeginTry(one(place, place, guessed));
            places
                .filter(|place| apply(&mut state, &begin(*place), 0))
                .count()
        };
        assert_eq!(taken(100..200, Guessed::Anything), TRIES_BY_STRANGERS);
        assert_eq!(taken(1..2, Guessed::Anything), 0, "the oldest place is forgotten");
        assert_eq!(taken(2..10, Guessed::Anything), OWN_PLACES_MAX);
        assert_eq!(taken(200..300, Guessed::Code), TRIES_BY_STRANGERS);
    }
}
