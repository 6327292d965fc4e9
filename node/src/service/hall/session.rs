//! Signing in with the hall's code of the day. The token is self-contained and valid at every node of the site, so no
//! node stores sessions.
//!
//! The board replaces a code by raising its generation. A node learns of that from the feed, or from a sign-in with the
//! new code.

use std::{collections::BTreeSet, net::IpAddr};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use protocol::{
    hall::{Act, Day, Deed, EntryId, GENERATIONS_AHEAD, HallId, NAME_CHARS_MAX, hall_key},
    hash::Hash,
};
use serde::Deserialize;

use crate::{
    feed::Catalogue,
    log::AppendError,
    service::{Error, Invigilator, Operation, Service, caller::Session},
};

/// The maximum number of wrong codes per minute from one address. Beyond it the right code is refused too, because
/// otherwise guessing could continue.
const WRONG_CODES_MAX: usize = 10;
/// While the time is unconfirmed after the machine was off, a typed code is also compared with the codes of each
/// sitting's days, up to this many days per sitting.
const DAYS_MAX: usize = 31;

#[derive(Deserialize)]
pub struct SignInForm {
    name: String,
    code: String,
}

impl Service {
    /// Validates the hall's code, logs the sign-in and returns a token. Wrong codes are rate-limited by the address
    /// `from`.
    pub async fn sign_in(&self, from: IpAddr, form: &SignInForm, request: EntryId) -> Result<String, Error> {
        let name = form.name.split_whitespace().collect::<Vec<_>>().join(" ");
        if !(1..=NAME_CHARS_MAX).contains(&name.chars().count()) || name.contains(char::is_control) {
            return Err(Error::Invalid(format!(
                "write your name, in at most {NAME_CHARS_MAX} letters"
            )));
        }
        let catalogue = self.deps.feed.catalogue();
        let key = district_key(&catalogue)?;
        if !self
            .shared
            .wrong_codes
            .try_acquire(from, WRONG_CODES_MAX, self.deps.time.monotonic_ms())
        {
            return Err(Error::RateLimited("too many wrong codes; wait a minute"));
        }
        let Some((hall, day, generation)) = self.hall_of(&catalogue, &key, &form.code) else {
            tracing::warn!(%from, "a wrong hall code was tried");
            return Err(Error::WrongCode);
        };
        if generation < self.generation(&catalogue, hall, day) {
            tracing::warn!(%from, "a replaced hall code was tried");
            return Err(Error::CodeReplaced);
        }
        self.shared.wrong_codes.release(&from);
        let sitting = self
            .exams_of_hall(&catalogue, hall, day)
            .current
            .map(|exam| exam.id);
        let who = Invigilator {
            session: Session {
                name,
                hall,
                day,
                generation,
                id: request,
                sitting,
            },
            request,
        };
        self.admit(&who.caller(), Operation::SignIn)?;
        if generation > self.deps.attempts.table().generation(hall, day) {
            self.end_lower_codes(&who).await?;
        }
        self.note_session(&who, Act::SignedIn { hall }.into()).await?;
        tracing::info!(%from, name = who.session.name, "an invigilator signed in");
        let claims =
            URL_SAFE_NO_PAD.encode(serde_json::to_vec(&who.session).expect("a session is plain data"));
        Ok(format!("{claims}.{}", mac(&key, &claims)))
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
        let session = open(&district_key(&catalogue)?, token).ok_or(Error::SignedOut)?;
        let (hall, day) = (session.hall, session.day);
        let entries = session
            .sitting
            .and_then(|sitting| self.deps.attempts.table().get(hall_key(sitting)));
        let has_ended = entries.is_some_and(|slot| slot.read(|state| state.has_entry(session.id.ending())));
        if has_ended || !(self.deps.time.is_in_question() || self.is_code_valid(&catalogue, hall, day)) {
            return Err(Error::SignedOut);
        }
        if session.generation < self.generation(&catalogue, hall, day) {
            return Err(Error::CodeReplaced);
        }
        Ok(Invigilator { session, request })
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
    async fn end_lower_codes(&self, who: &Invigilator) -> Result<(), Error> {
        let ((hall, day), generation) = (who.scope(), who.session.generation);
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

    /// Finds the hall, day and generation of the `typed` code, if its day is still valid. Recently replaced generations
    /// match too, so the caller must check the generation.
    fn hall_of(&self, catalogue: &Catalogue, key: &Hash, typed: &str) -> Option<(HallId, Day, u32)> {
        let (today, is_in_question) = (Day::of(self.deps.time.now()), self.deps.time.is_in_question());
        let mut days = BTreeSet::from([Day(today.0 - 1), today]);
        if is_in_question {
            days.extend(
                catalogue
                    .sittings
                    .values()
                    .flat_map(|one| Day::between(one.opens, one.closes).take(DAYS_MAX)),
            );
        }
        // Compare hashes, because `blake3::Hash` compares in constant time.
        let hashed = |code: &str| blake3::hash(code.replace(['-', ' '], "").as_bytes());
        let typed = hashed(typed);
        let halls = catalogue.halls().keys();
        let scopes = halls.flat_map(|hall| days.iter().map(|day| (*hall, *day)));
        let mut all = scopes.flat_map(|(hall, day)| {
            let known = self.generation(catalogue, hall, day);
            (known.saturating_sub(GENERATIONS_AHEAD)..=known.saturating_add(GENERATIONS_AHEAD))
                .map(move |generation| (hall, day, generation))
        });
        all.find(|(hall, day, generation)| hashed(&hall.code_of_generation(key, *day, *generation)) == typed)
            .filter(|(hall, day, _)| is_in_question || self.is_code_valid(catalogue, *hall, *day))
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

fn mac(key: &Hash, claims: &str) -> blake3::Hash {
    blake3::Hasher::new_derive_key("pariksha 2026-12 hall session v1")
        .update(key.as_bytes())
        .update(claims.as_bytes())
        .finalize()
}

fn open(key: &Hash, token: &str) -> Option<Session> {
    let (claims, signature) = token.split_once('.')?;
    blake3::Hash::from_hex(signature)
        .ok()
        .filter(|signature| *signature == mac(key, claims))?;
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(claims).ok()?).ok()
}
