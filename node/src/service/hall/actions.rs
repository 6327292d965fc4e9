//! What an invigilator writes down, and the two kinds of help that no command gives: handing in, and a code for one sign-in.

use futures::{StreamExt, TryStreamExt, stream};
use protocol::{
    hall::{Act, EntryId, hall_key},
    ids::{AttemptKey, CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::session::district_key;
use crate::{
    attempts::spare_code,
    service::{
        CANDIDATES_MAX, Error, Invigilator, Operation, Service,
        lookup::{exams_of, none_open},
    },
};

const SEAT_CHARS_MAX: usize = 12;
/// With so many entries about one candidate in one exam, nothing more is written down. They can still be helped.
const ENTRIES_MAX: usize = 200;
/// Entries that wait for the disk at once: they share its syncs.
const AT_ONCE: usize = 64;

/// The same entry for each of these candidates.
#[derive(Debug, Deserialize)]
pub struct RecordForm {
    sitting: SittingId,
    candidates: Vec<CandidateId>,
    #[serde(flatten)]
    act: Act,
}

/// The entry, and the reference that the candidate gets.
#[derive(Debug, Serialize)]
pub struct Written {
    id: EntryId,
    reference: String,
    at: Instant,
}

impl Service {
    /// Attendance, an incident, or another entry that changes nothing about an exam.
    pub async fn record(&self, who: &Invigilator, form: RecordForm) -> Result<Written, Error> {
        let original = self.deps.feed.catalogue().original_of(form.sitting);
        let sitting = match &form.act {
            Act::Present | Act::Absent | Act::Incident { .. } | Act::CrossedOut { .. } => original,
            Act::Reseated { seat } if (1..=SEAT_CHARS_MAX).contains(&seat.chars().count()) => original,
            Act::ComputerChecked => form.sitting,
            _ => {
                return Err(Error::Invalid(format!(
                    "this cannot be written down; a seat has 1 to {SEAT_CHARS_MAX} characters"
                )));
            }
        };
        self.admit_entry(who, form.sitting, &form.candidates)?;
        let (attempts, author) = (&self.deps.attempts, who.author());
        let keys: Vec<_> = form
            .candidates
            .iter()
            .map(|&candidate| AttemptKey { sitting, candidate })
            .collect();
        if keys
            .iter()
            .filter_map(|key| attempts.table().get(*key))
            .any(|slot| slot.read(|state| state.entries.len() >= ENTRIES_MAX))
        {
            return Err(Error::Invalid(format!(
                "{ENTRIES_MAX} entries are written about one candidate already; write this one on paper"
            )));
        }
        let written = stream::iter(keys).map(|key| attempts.write_entry(key, &author, form.act.clone()));
        written.buffer_unordered(AT_ONCE).try_collect::<Vec<_>>().await?;
        Ok(Written {
            id: who.request,
            reference: who.request.to_string(),
            at: self.deps.time.now(),
        })
    }

    /// Tells the board that the exam can begin in this hall.
    pub async fn report_ready(&self, who: &Invigilator, sitting: SittingId) -> Result<(), Error> {
        let (catalogue, hall) = (self.deps.feed.catalogue(), who.session.hall);
        self.authorize(&who.caller(), Some(sitting), catalogue.members(hall, sitting))?;
        self.admit(&who.caller(), Operation::SignIn)?;
        self.deps
            .attempts
            .write_entry(
                hall_key(catalogue.original_of(sitting)),
                &who.author(),
                Act::Ready { hall },
            )
            .await?;
        Ok(())
    }

    /// Hands in the answers that have arrived. An exam that is handed in already stays as it is.
    pub async fn hand_in(&self, who: &Invigilator, key: AttemptKey) -> Result<Written, Error> {
        self.admit_entry(who, key.sitting, &[key.candidate])?;
        let (catalogue, attempts) = (self.deps.feed.catalogue(), &self.deps.attempts);
        let (candidate, _) = exams_of(&catalogue, attempts.table(), key.candidate, Some(key.sitting))?;
        attempts.submit_for(key, &who.author()).await?;
        let signed = attempts
            .receipt(key)
            .await?
            .ok_or_else(|| none_open(candidate, "it was not begun".into()))?;
        Ok(Written {
            id: who.request,
            reference: signed.receipt.reference(),
            at: signed.receipt.at,
        })
    }

    /// A code that signs the candidate in once, within 15 minutes.
    pub async fn give_code(&self, who: &Invigilator, key: AttemptKey) -> Result<String, Error> {
        self.admit_entry(who, key.sitting, &[key.candidate])?;
        let district_key = district_key(&self.deps.feed.catalogue())?;
        self.deps
            .attempts
            .write_entry(key, &who.author(), Act::CodeGiven)
            .await?;
        Ok(spare_code::of(&district_key, key.candidate, who.request))
    }

    fn admit_entry(
        &self,
        who: &Invigilator,
        sitting: SittingId,
        candidates: &[CandidateId],
    ) -> Result<(), Error> {
        if candidates.len() > CANDIDATES_MAX {
            return Err(Error::Invalid(format!(
                "name at most {CANDIDATES_MAX} candidates at once"
            )));
        }
        self.authorize(&who.caller(), Some(sitting), candidates)?;
        let catalogue = self.deps.feed.catalogue();
        for candidate in candidates {
            exams_of(&catalogue, self.deps.attempts.table(), *candidate, Some(sitting))?;
        }
        self.admit(&who.caller(), Operation::Record)
    }
}
