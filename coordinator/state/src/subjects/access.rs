//! What the coordinators must know together about who comes in and what they see: wrong tries at a secret, the places that each person
//! signs in from, and entries of the audit log that stand for no change. The accounts themselves are in the registry.
//!
//! A **place** is a network address under a keyed hash. The service makes it, and checks the secrets.

use numbered::numbered;
use protocol::time::Instant;
use serde::{Deserialize, Serialize};

use crate::{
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

/// How long a wrong try counts.
pub const WINDOW_MINUTES: u32 = 15;
/// Wrong tries at one account from one place.
pub const TRIES_BY_PLACE: usize = 5;
/// Wrong tries at one account from all places that are not its own. Passwords and codes are counted apart.
pub const TRIES_BY_STRANGERS: usize = 30;
/// Stands for all names that no account has, so that they are answered like the others.
pub const NO_ACCOUNT: u64 = 0;
/// The place of whoever has a session of the account. It is always one of its own.
pub const SESSION_PLACE: u64 = 0;

const OWN_PLACES_MAX: usize = 8;
/// More than the limits allow while the own places stay the same.
const TRIES_KEPT_MAX: usize = 128;
const READING_BYTES_MAX: usize = 1_200;

/// What coordinators record while people sign in and read. None of it changes an exam.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AccessCommand {
    /// Counts a try as wrong before it is checked, so that many at once gain nothing. Refused unless [`State::admission`] is open.
    BeginTry(Try) = 0,
    /// Takes the try back, because it was right. Earlier wrong ones still count.
    ReleaseTry(Try) = 1,
    /// The person has signed in from here. The place that they have not used for longest may be forgotten.
    NotePlace {
        /// The account's number.
        account: u64,
        /// Where wrong tries of strangers no longer lock them out.
        place: u64,
    } = 2,
    /// Audits that somebody gave the right password of the account with this name, and no code.
    NotePassword(String) = 3,
    /// Uses up a code of the app without signing in.
    UseCode {
        /// The account's name.
        name: String,
        /// Must be later than [`crate::Account::totp_step`].
        totp_step: u64,
    } = 4,
    /// Audits that somebody exported or looked up personal data. The text says which, and names no candidate but by number.
    NoteReading(String) = 5,
}

/// One try at a secret of an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Try {
    /// The account's number, or [`NO_ACCOUNT`].
    pub account: u64,
    /// Random, so that a repeated command counts once.
    pub id: u64,
    /// Where it comes from.
    pub place: u64,
    /// Which of the strangers' allowances it takes from.
    pub guessed: Guessed,
}

/// What a stranger may be guessing.
#[numbered]
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Guessed {
    /// Any secret, as far as is known.
    Anything = 0,
    /// Only the code, since the password was right. Those who lack the password cannot use this allowance up.
    Code = 1,
}

/// Whether a try may be checked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Admission {
    /// It is within the limits.
    Open,
    /// Its place has had [`TRIES_BY_PLACE`].
    Locked,
    /// It comes from a strange place, and those have had [`TRIES_BY_STRANGERS`].
    Crowded,
}

tables! {
    pub(crate) struct AccessRecords {
        /// By account, the oldest first. Those outside the window go with the account's next try.
        tries: Table<Number, Vec<(Try, Instant)>> = Table::new(93_u8),
        /// By account, the latest last.
        places: Table<Number, Vec<u64>> = Table::new(94_u8),
    }
}

impl State {
    /// Whether all coordinators know [`AccessCommand`].
    pub fn keeps_access_records(&self) -> bool {
        self.level() >= 9
    }

    /// Where the account has signed in from, the latest last.
    pub fn own_places(&self, account: u64) -> &[u64] {
        let places = self.subjects.access.places.get(&Number(account));
        places.map_or(&[], Vec::as_slice)
    }

    /// Whether wrong tries from other places leave this one open.
    pub fn is_own_place(&self, account: u64, place: u64) -> bool {
        place == SESSION_PLACE || self.own_places(account).contains(&place)
    }

    /// What the other wrong tries within the window mean for this one.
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
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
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
            Self::NotePassword(_) | Self::NoteReading(_) => {}
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, _: &State) -> String {
        match self {
            Self::BeginTry(_) | Self::ReleaseTry(_) | Self::NotePlace { .. } => String::new(),
            Self::NotePassword(name) | Self::UseCode { name, .. } => format!("account {name}"),
            Self::NoteReading(what) => what.clone(),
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
