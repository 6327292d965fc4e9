//! The entries that an invigilator records, and two actions that the command line lacks: submitting for a candidate,
//! and issuing a spare sign-in code.

use futures::{StreamExt, TryStreamExt, stream};
use protocol::{
    hall::{Act, Deed, EntryId, IncidentKind, hall_key},
    ids::{AttemptKey, CandidateId, SittingId},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::session::district_key;
use crate::{
    attempts::{spare_code, state::AttemptState},
    service::{
        CANDIDATES_MAX, Error, Invigilator, Operation, Service,
        lookup::{check_texts, exams_of, none_open},
    },
};

const SEAT_CHARS_MAX: usize = 12;
/// The most entry records for one attempt, counting each part of a long entry. Further entries are refused, but
/// unlocking, extending and submitting still work.
const ENTRIES_MAX: usize = 200;
/// The maximum number of entries that are written concurrently, so that they share fsyncs.
const AT_ONCE: usize = 64;

/// A request to record the same entry for each of `candidates`.
#[derive(Debug, Deserialize)]
pub struct RecordForm {
    sitting: SittingId,
    candidates: Vec<CandidateId>,
    #[serde(flatten)]
    deed: Deed,
}

/// The reply to a written entry, with the reference to give to the candidate.
#[derive(Debug, Serialize)]
pub struct Written {
    id: EntryId,
    reference: String,
    at: Instant,
}

impl Written {
    pub(super) fn of(who: &Invigilator, at: Instant) -> Self {
        Self {
            id: who.request,
            reference: who.request.to_string(),
            at,
        }
    }
}

impl Service {
    /// Records attendance, an incident, a change of seat, a waiver of the browser lockdown, or a similar entry for the
    /// candidates in `form`.
    pub async fn record(&self, who: &Invigilator, form: RecordForm) -> Result<Written, Error> {
        let RecordForm {
            sitting,
            candidates,
            mut deed,
        } = form;
        let catalogue = self.deps.feed.catalogue();
        let stands_with = match &mut deed {
            Deed::Act(Act::ComputerChecked) => sitting,
            Deed::LockWaived { why, .. } if !why.trim().is_empty() && candidates.len() <= 1 => sitting,
            Deed::LockWaived { .. } => {
                return Err(Error::Invalid(
                    "a computer without a lock is allowed for one candidate, and with a reason".into(),
                ));
            }
            Deed::Act(Act::Present | Act::Absent | Act::CrossedOut { .. })
            | Deed::Incident { report: None, .. } => catalogue.original_of(sitting),
            Deed::Incident {
                kind: IncidentKind::Conduct,
                text,
                ..
            } if !text.trim().is_empty() => catalogue.original_of(sitting),
            Deed::Incident { .. } => {
                return Err(Error::Invalid(
                    "a report of unfair means is about conduct, and says what happened".into(),
                ));
            }
            Deed::Act(Act::Reseated { seat }) if candidates.len() <= 1 => {
                *seat = seat_label(seat)?;
                catalogue.original_of(sitting)
            }
            _ => return Err(Error::Invalid("this cannot be written down".into())),
        };
        self.admit_entry(who, sitting, &candidates)?;
        check_texts(&deed, candidates.len())?;
        let key = |candidate| AttemptKey {
            sitting: stands_with,
            candidate,
        };
        let keys: Vec<_> = candidates.into_iter().map(key).collect();
        self.has_room_for_entries(&keys)?;
        let _turn = match (&deed, keys.first()) {
            (Deed::Act(Act::Reseated { seat }), Some(key)) => {
                let turn = self.shared.seating.lock().await;
                self.may_move(&catalogue, *key, who.session.hall, seat)?;
                Some(turn)
            }
            _ => None,
        };
        let (attempts, author) = (&self.deps.attempts, who.author());
        let written = stream::iter(keys).map(|key| attempts.write_entry(key, &author, deed.clone()));
        written.buffer_unordered(AT_ONCE).try_collect::<Vec<_>>().await?;
        Ok(Written::of(who, self.deps.time.now()))
    }

    /// Logs for the board that this hall is ready for `sitting`.
    pub async fn report_ready(&self, who: &Invigilator, sitting: SittingId) -> Result<(), Error> {
        let (catalogue, hall) = (self.deps.feed.catalogue(), who.session.hall);
        self.authorize_hall(who, sitting)?;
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

    /// Submits a candidate's attempt with the answers that have arrived. An attempt that is already submitted is left
    /// unchanged.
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

    /// Issues a spare code that signs the candidate in once, within 15 minutes, and only for this sitting.
    pub async fn give_code(&self, who: &Invigilator, key: AttemptKey) -> Result<String, Error> {
        self.admit_entry(who, key.sitting, &[key.candidate])?;
        let catalogue = self.deps.feed.catalogue();
        let district_key = district_key(&catalogue)?;
        self.deps
            .attempts
            .write_entry(key, &who.author(), Act::CodeGiven)
            .await?;
        Ok(spare_code::of(
            &catalogue,
            &district_key,
            key.candidate,
            who.request,
        ))
    }

    pub(super) fn has_room_for_entries(&self, keys: &[AttemptKey]) -> Result<(), Error> {
        let is_full = |state: &AttemptState| {
            let ids = state.merged.incidents.keys();
            ids.filter_map(|id| EntryId::of_record(*id)).count() >= ENTRIES_MAX
        };
        let mut slots = keys.iter().filter_map(|key| self.deps.attempts.table().get(*key));
        if slots.any(|slot| slot.read(is_full)) {
            return Err(Error::Invalid(format!(
                "as much as {ENTRIES_MAX} entries is written about one candidate already; write this one on paper"
            )));
        }
        Ok(())
    }

    pub(super) fn admit_entry(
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

pub(super) fn seat_label(typed: &str) -> Result<String, Error> {
    let label = typed.trim();
    if !(1..=SEAT_CHARS_MAX).contains(&label.chars().count()) || label.contains(char::is_control) {
        return Err(Error::Invalid(format!(
            "name the seat, in 1 to {SEAT_CHARS_MAX} characters"
        )));
    }
    Ok(label.into())
}
