//! Signing in with the hall's code of the day. The token is self-contained and valid at every node of the site, so no
//! node stores sessions.
//!
//! The board replaces a code by raising its generation. A node learns of that from the feed, or from a sign-in with the
//! new code.
//!
//! An examiner's test has codes of its own. Its tokens are signed differently, so that none can be taken for
//! the board's.

use std::{collections::BTreeSet, net::IpAddr};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use protocol::{
    hall::{Act, Day, Deed, EntryId, GENERATIONS_AHEAD, Hall, HallId, NAME_CHARS_MAX, hall_key},
    hash::Hash,
};
use serde::Deserialize;

use super::days::{days_of, originals, originals_of};
use crate::{
    attempts::wall,
    feed::Catalogue,
    log::AppendError,
    service::{
        Error, Invigilator, Operation, Service,
        caller::{Scope, Session},
    },
};

/// While the time is unconfirmed after the machine was off, a typed code is also compared with the codes of each
/// sitting's days, up to this many days per sitting.
const DAYS_MAX: usize = 31;

#[derive(Deserialize)]
pub struct SignInForm {
    name: String,
    code: String,
}

impl Service {
    /// Validates the hall's code, logs the sign-in and returns a token. Wrong codes are rate-limited by
    /// [`super::guesses`].
    pub async fn sign_in(&self, from: IpAddr, form: &SignInForm, request: EntryId) -> Result<String, Error> {
        let name = form.name.split_whitespace().collect::<Vec<_>>().join(" ");
        if !(1..=NAME_CHARS_MAX).contains(&name.chars().count()) || name.contains(char::is_control) {
            return Err(Error::Invalid(format!(
                "write your name, in at most {NAME_CHARS_MAX} letters"
            )));
        }
        let catalogue = self.deps.feed.catalogue();
        let key = district_key(&catalogue)?;
        let guesses = &self.shared.guesses;
        let guess = guesses.admit(&key, from, &form.code, self.deps.time.monotonic_ms())?;
        let Some((scope, generation)) = self.scope_of(&catalogue, &key, &guess.code) else {
            tracing::warn!(%from, "a wrong hall code was tried");
            return Err(Error::WrongCode);
        };
        let (Scope { hall, day, test }, coded) = (scope, coded_hall(&key, scope));
        if generation < self.generation(&catalogue, coded, day) {
            tracing::warn!(%from, "a replaced hall code was tried");
            return Err(Error::CodeReplaced);
        }
        guesses.forgive(&guess);
        if self.is_on_board_day(&catalogue, scope) {
            return Err(Error::Unable(
                "this exam server is kept for another exam today, so no test is held; ask the examiner for another day".into(),
            ));
        }
        let sitting = self.exams_of_hall(&catalogue, scope).current.map(|exam| exam.id);
        let who = Invigilator {
            session: Session {
                name,
                hall,
                day,
                generation,
                id: request,
                sitting,
                test,
            },
            request,
        };
        self.admit(&who.caller(), Operation::SignIn)?;
        if generation > self.deps.attempts.table().generation(coded, day) {
            self.end_lower_codes(&who, coded).await?;
        }
        self.note_session(&who, Act::SignedIn { hall }.into()).await?;
        tracing::info!(%from, name = who.session.name, "an invigilator signed in");
        let claims =
            URL_SAFE_NO_PAD.encode(serde_json::to_vec(&who.session).expect("a session is plain data"));
        Ok(format!("{claims}.{}", mac(&key, &claims, &who.session)))
    }

    /// Logs the sign-out, which invalidates the token at every node that receives the entry.
    pub async fn sign_out(&self, who: Invigilator) -> Result<(), Error> {
        let who = Invigilator {
            request: who.session.id.ending(),
            ..who
        };
        self.note_session(
            &who,
            Act::SignedOut {
                hall: who.session.hall,
            }
            .into(),
        )
        .await
    }

    /// Validates a hall page's token. It fails while the time is unconfirmed after the machine was off, because the
    /// current day is then unknown.
    pub fn invigilator(&self, token: &str, request: EntryId) -> Result<Invigilator, Error> {
        let who = self.clock_witness(token, request)?;
        if self.deps.time.is_in_question() {
            Err(Error::ClockUnconfirmed)
        } else {
            Ok(who)
        }
    }

    /// Like [`Self::invigilator`], but while the time is unconfirmed it accepts a token of any day, so that its holder
    /// can confirm the clock.
    pub fn clock_witness(&self, token: &str, request: EntryId) -> Result<Invigilator, Error> {
        let catalogue = self.deps.feed.catalogue();
        let key = district_key(&catalogue)?;
        let session = open(&key, token).ok_or(Error::SignedOut)?;
        let scope = session.scope();
        let entries = session
            .sitting
            .and_then(|sitting| self.deps.attempts.table().get(hall_key(sitting)));
        let has_ended = entries.is_some_and(|slot| slot.read(|state| state.has_entry(session.id.ending())));
        let is_valid = self.deps.time.is_in_question() || self.is_code_valid(&catalogue, scope);
        if has_ended || !is_valid || self.is_on_board_day(&catalogue, scope) {
            return Err(Error::SignedOut);
        }
        if session.generation < self.generation(&catalogue, coded_hall(&key, scope), scope.day) {
            return Err(Error::CodeReplaced);
        }
        Ok(Invigilator { session, request })
    }

    /// Returns whether `scope` is a test's while the board has the day. The hall page shows what the test's staff typed,
    /// so it could carry notes as well as the test itself.
    fn is_on_board_day(&self, catalogue: &Catalogue, scope: Scope) -> bool {
        let now = self.deps.time.now();
        scope.test.is_some() && wall::has_board_day(catalogue, now, now)
    }

    /// Returns the current generation of the hall's code, from the feed or the log. Codes of lower generations are
    /// invalid.
    fn generation(&self, catalogue: &Catalogue, hall: HallId, day: Day) -> u32 {
        let told = catalogue.hall_codes.generations.get(&(hall, day)).copied();
        told.unwrap_or_default()
            .max(self.deps.attempts.table().generation(hall, day))
    }

    /// Invalidates the hall's codes below the session's generation, and logs an entry from which the other nodes learn
    /// of that.
    async fn end_lower_codes(&self, who: &Invigilator, hall: HallId) -> Result<(), Error> {
        let (day, generation) = (who.session.day, who.session.generation);
        let author = Invigilator {
            request: EntryId::derived(format!("{} replaced", who.request.record_id().0).as_bytes()),
            ..who.clone()
        };
        let deed = Deed::CodeReplaced {
            hall,
            day,
            generation,
        };
        self.note_session(&author, deed).await?;
        self.deps.attempts.table().raise_generation(hall, day, generation);
        Ok(())
    }

    /// Finds the scope and generation of the `typed` code, if its day is still valid. Recently replaced generations
    /// match too, so the caller must check the generation.
    fn scope_of(&self, catalogue: &Catalogue, key: &Hash, typed: &str) -> Option<(Scope, u32)> {
        // Compare hashes, because `blake3::Hash` compares in constant time.
        let hashed = |code: &str| blake3::hash(code.replace(['-', ' '], "").as_bytes());
        let typed = hashed(typed);
        let found = self.scopes(catalogue).into_iter().find_map(|scope| {
            let hall = coded_hall(key, scope);
            let known = self.generation(catalogue, hall, scope.day);
            (known.saturating_sub(GENERATIONS_AHEAD)..=known.saturating_add(GENERATIONS_AHEAD))
                .find(|generation| hashed(&hall.code_of_generation(key, scope.day, *generation)) == typed)
                .map(|generation| (scope, generation))
        });
        found.filter(|(scope, _)| self.deps.time.is_in_question() || self.is_code_valid(catalogue, *scope))
    }

    /// Returns the scopes whose codes a typed code is compared with. A test has codes only for the days of its batches.
    fn scopes(&self, catalogue: &Catalogue) -> Vec<Scope> {
        let today = catalogue.zone.day(self.deps.time.now());
        let near = [Day(today.0 - 1), today];
        let mut days = BTreeSet::from(near);
        if self.deps.time.is_in_question() {
            let board = originals_of(catalogue, None);
            days.extend(board.flat_map(|one| catalogue.zone.days(one.opens, one.closes).take(DAYS_MAX)));
        }
        let mut all = BTreeSet::new();
        for hall in catalogue.halls().keys() {
            all.extend(days.iter().map(|day| (*hall, *day, None)));
        }
        for sitting in originals(catalogue) {
            if let Some(test) = wall::test_of(catalogue, sitting) {
                let own = near
                    .into_iter()
                    .filter(|day| days_of(catalogue, sitting).contains(day));
                all.extend(own.map(|day| (Hall::default().id(), day, Some(test))));
            }
        }
        all.into_iter()
            .map(|(hall, day, test)| Scope { hall, day, test })
            .collect()
    }

    async fn note_session(&self, who: &Invigilator, deed: Deed) -> Result<(), Error> {
        let Some(sitting) = who.session.sitting else {
            return Ok(());
        };
        match self
            .deps
            .attempts
            .write_entry(hall_key(sitting), &who.author(), deed)
            .await
        {
            // Allow the sign-in on a full disk, because the hall page is where people learn that the disk is full.
            Ok(_) | Err(AppendError::DiskFull { .. }) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }
}

/// Returns the key from which hall codes and sessions are derived. No other site has it.
pub(super) fn district_key(catalogue: &Catalogue) -> Result<Hash, Error> {
    catalogue
        .telephone_key
        .filter(|_| catalogue.district.is_some())
        .ok_or(Error::NoHalls)
}

/// Returns the hall from which the codes of `scope` are derived, and under which their replacements are counted.
fn coded_hall(key: &Hash, scope: Scope) -> HallId {
    scope.test.map_or(scope.hall, |test| test.test_hall(key).id())
}

fn mac(key: &Hash, claims: &str, session: &Session) -> blake3::Hash {
    let context = match session.test {
        Some(_) => "pariksha 2027-01 test session v1",
        None => "pariksha 2026-12 hall session v1",
    };
    blake3::Hasher::new_derive_key(context)
        .update(key.as_bytes())
        .update(claims.as_bytes())
        .finalize()
}

fn open(key: &Hash, token: &str) -> Option<Session> {
    let (claims, signature) = token.split_once('.')?;
    let session = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(claims).ok()?).ok()?;
    (blake3::Hash::from_hex(signature).ok()? == mac(key, claims, &session)).then_some(session)
}
