//! Rate-limits tries at a password, code or invitation. Each try is counted before its secret is checked.
//!
//! The replicated state counts tries for the whole centre. Each coordinator also counts them in memory, which bounds
//! the Raft entries that it proposes and is the only limit while there is no majority.

use daemon::Clock;
use state::{
    Account,
    access::{AccessCommand, Admission, Guessed, NO_ACCOUNT, SESSION_PLACE, Try, WINDOW_MINUTES},
};

use super::{
    limits::network,
    records::{RECORD_WITHIN, Recorded},
};
use crate::{Caller, ErrorKind, Service, ServiceError};

/// One try at a password, code or invitation. It counts as failed unless it is [released](Service::release_guess).
pub(super) struct Guess {
    this: Try,
    /// Whether the account's limit on tries from unfamiliar networks ("strangers") is exhausted. The reply must then
    /// reveal nothing unless both password and code are right.
    pub(super) is_crowded: bool,
    /// Whether this coordinator has counted the try against its in-memory limit for unfamiliar networks.
    is_strangers: bool,
}

impl Service {
    /// Counts a new try at the account called `name`, or fails if the caller is locked out. `account` is `None` if no
    /// account has that name.
    pub(super) async fn begin_guess(
        &self,
        caller: &Caller,
        name: &str,
        account: Option<&Account>,
    ) -> Result<Guess, ServiceError> {
        let this = Try {
            account: account.map_or(NO_ACCOUNT, |one| one.number),
            id: rand::random(),
            place: self.place(caller, account.map_or(name, |one| &one.profile.name)),
            guessed: Guessed::Anything,
        };
        if self.admission(&this) == Admission::Locked
            || !self
                .limits
                .count_at_place(caller, &this, self.clock.monotonic_ms())
        {
            return Err(too_many());
        }
        Ok(self.count(caller, this).await)
    }

    /// Counts a try at the authenticator code. Call it when the password was right but the limit for unfamiliar
    /// networks was exhausted (`is_crowded`). Fails if the limit on code tries is exhausted too.
    pub(super) async fn begin_guess_at_code(
        &self,
        caller: &Caller,
        crowded: Guess,
    ) -> Result<Guess, ServiceError> {
        let guessed = Guessed::Code;
        let guess = self
            .count(
                caller,
                Try {
                    guessed,
                    ..crowded.this
                },
            )
            .await;
        if guess.is_crowded {
            return Err(too_many());
        }
        Ok(guess)
    }

    /// Stops counting `guess` as a failed try. Earlier failed tries still count.
    pub(super) async fn release_guess(&self, caller: &Caller, guess: &Guess) {
        self.limits.release_at_place(caller, &guess.this);
        if guess.is_strangers {
            self.limits.release_among_strangers(&guess.this);
        }
        if !guess.is_crowded
            && self.record(caller, AccessCommand::ReleaseTry(guess.this)).await == Recorded::Yes
        {
            // Wait until `ReleaseTry` is applied here, because the caller's next try may arrive at once.
            self.centre.read_barrier(RECORD_WITHIN).await;
        }
    }

    /// Records the caller's network as familiar for `account`, so that failed tries from other networks cannot lock the
    /// person out on this one.
    pub(super) async fn note_own_place(&self, caller: &Caller, account: &Account) {
        let (account, place) = (account.number, self.place(caller, &account.profile.name));
        if self
            .centre
            .read(|state| state.own_places(account).last() != Some(&place))
        {
            self.record(caller, AccessCommand::NotePlace { account, place })
                .await;
        }
    }

    async fn count(&self, caller: &Caller, this: Try) -> Guess {
        let is_own = self
            .centre
            .read(|state| state.is_own_place(this.account, this.place));
        let has_room = self.admission(&this) == Admission::Open
            && (is_own
                || self
                    .limits
                    .count_among_strangers(&this, self.clock.monotonic_ms()));
        let is_crowded = if has_room {
            self.record(caller, AccessCommand::BeginTry(this)).await == Recorded::Rejected
        } else {
            // All names without an account share one limit. A mistyped name must still be reported as wrong, not as
            // rate-limited, when that limit is exhausted.
            this.account != NO_ACCOUNT
        };
        Guess {
            this,
            is_crowded,
            is_strangers: has_room && !is_own,
        }
    }

    fn admission(&self, this: &Try) -> Admission {
        let now = self.now();
        self.centre.read(|state| state.admission(this, now))
    }

    /// Returns the rate-limit key for the caller's network and `name`. It is a keyed hash, because people sometimes
    /// type their password into the name field.
    fn place(&self, caller: &Caller, name: &str) -> u64 {
        let Some(network) = network(caller) else {
            return SESSION_PLACE;
        };
        let name = name.split_whitespace().collect::<String>().to_lowercase();
        let mac = self
            .cluster_key
            .mac("pariksha place v1", &format!("{network} {name}"));
        u64::from_le_bytes(std::array::from_fn(|index| mac.as_bytes()[index]))
    }
}

pub(super) fn too_many() -> ServiceError {
    ServiceError::new(
        ErrorKind::RateLimited,
        format!("too many wrong tries; wait {WINDOW_MINUTES} minutes"),
    )
}
