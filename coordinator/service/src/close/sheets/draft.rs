//! Computes an edition's answer sheets without storing them.
//!
//! The attempts in memory keep changing while they are read. So the attempt of any candidate with a record beyond the
//! frozen log heads is rebuilt from the frames on disk, using only the records that count.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use exams::{
    difference::FirstStart,
    edition::{Basis, Edition, Scope},
    sheet::{Identity, Salts, Sheet, SheetAttempt, may_have_later_answer},
};
use futures::{StreamExt as _, TryStreamExt as _, stream};
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, LogId, Sequence, SittingId},
    merge::LatePolicy,
    record::Record,
};
use state::{
    ReloadedAttempts,
    closings::{SheetPart, StoredSheet},
};

use super::{SHEETS_AT_ONCE, SheetError, Sheets, corrections::NewCorrections, records::Attempts};

const READ_AT_ONCE: usize = 32;
const THREADS: usize = 2;

/// An edition, together with all the data that its sheets need from the logs.
pub struct Draft {
    pub(super) exam: ExamId,
    pub(super) edition: Edition,
    /// The candidates whose sheets the edition may change, in ascending order.
    pub candidates: Vec<CandidateId>,
    attempts: BTreeMap<SittingId, Attempts>,
    corrections: NewCorrections,
    /// Whether each attempt records its district and seat, which is the case from edition format 2 on.
    has_places: bool,
}

impl Draft {
    /// Returns when each candidate first began, among the attempts that the edition writes.
    pub(crate) fn first_starts(&self) -> BTreeMap<CandidateId, FirstStart> {
        let first_start = |id: &CandidateId| {
            let own = self.attempts.values().filter_map(|all| all.get(id)?.as_ref());
            let starts = own.map(|one| {
                one.time
                    .map_or(FirstStart::Unknown, |[start, _]| FirstStart::At(start))
            });
            Some((*id, starts.min()?))
        };
        self.candidates.iter().filter_map(first_start).collect()
    }
}

impl Sheets {
    /// Reads the attempts and corrections that `edition` covers. The edition need not be approved yet.
    pub async fn draft(&self, exam: ExamId, edition: Edition) -> Result<Draft, SheetError> {
        let scope = edition
            .exception
            .as_ref()
            .map(|exception| exception.scope.clone());
        let mut attempts = BTreeMap::new();
        let [before, bases] = [None, Some(&edition)].map(|next| self.bases(exam, next));
        let corrections = self
            .centre
            .read(|state| NewCorrections::of(state, [&before, &bases]));
        for (sitting, basis) in bases {
            let in_memory = match &scope {
                None if edition.sittings.contains(&sitting) => self.attempts_now(sitting).await?,
                None | Some(Scope::Details(_)) => continue,
                Some(_) => Attempts::new(),
            };
            let scope = scope.clone();
            let of_sitting = self.blocking(move |sheets| {
                let who = match scope.as_ref().map(Scope::candidates) {
                    Some(Some(named)) => named.clone(),
                    Some(None) => sheets.touched(sitting, &basis, |log, sequence, record| {
                        basis.admits(log, sequence, record)
                    })?,
                    None => sheets.touched(sitting, &basis, |_, _, _| true)?,
                };
                let mut all = in_memory;
                all.extend(sheets.refold(sitting, &basis, &who)?);
                Ok(all)
            });
            attempts.insert(sitting, of_sitting.await?);
        }
        let mut candidates: BTreeSet<_> = attempts.values().flat_map(Attempts::keys).copied().collect();
        candidates.extend(scope.as_ref().and_then(Scope::candidates).into_iter().flatten());
        if edition.number == 1 {
            candidates.extend(
                self.blocking(move |sheets| Ok(sheets.all_registered(exam)))
                    .await?,
            );
        }
        let format = self
            .centre
            .read(|state| match state.edition(exam, edition.number) {
                Some(_) => state.edition_format(exam, edition.number).0,
                None => state.current_format(),
            });
        Ok(Draft {
            has_places: format >= 2,
            exam,
            edition,
            candidates: candidates.into_iter().collect(),
            attempts,
            corrections,
        })
    }

    /// Returns which records count in each closed sitting, according to the signed editions followed by `next`.
    pub(crate) fn bases(&self, exam: ExamId, next: Option<&Edition>) -> BTreeMap<SittingId, Basis> {
        self.centre.read(|state| {
            let signed = state.editions(exam).filter(|row| row.signature().is_some());
            let all: Vec<&Edition> = signed.map(|row| &row.edition).chain(next).collect();
            let sittings = all.iter().flat_map(|one| &one.sittings);
            sittings
                .filter_map(|id| Some((*id, Basis::new(*id, all.iter().copied())?)))
                .collect()
        })
    }

    /// Returns a sitting's attempts as they currently are in memory, without their late answers.
    pub(crate) async fn attempts_now(&self, sitting: SittingId) -> Result<Attempts, SheetError> {
        let loaded = Arc::new(self.centre.load(sitting).await?);
        let candidates = loaded.read(|_, attempts| attempts.candidates());
        // Any attempt of an unsupervised test may have a final hand-in, which `recorded_attempts` applies.
        let is_unsupervised = self.centre.read(|state| state.is_unsupervised_sitting(sitting));
        let pieces: Vec<Vec<CandidateId>> = candidates.chunks(SHEETS_AT_ONCE).map(<[_]>::to_vec).collect();
        let read = stream::iter(pieces).map(|piece| {
            let loaded = loaded.clone();
            self.blocking(move |_| {
                let unpacked = piece.chunks(READ_AT_ONCE).flat_map(|some| {
                    loaded.read(|_, attempts| {
                        some.iter()
                            .filter_map(|id| Some((*id, attempts.get(*id)?)))
                            .collect::<Vec<_>>()
                    })
                });
                let on_sheets = unpacked.filter_map(|(id, attempt)| {
                    let on_sheet = SheetAttempt::new(sitting, &attempt, LatePolicy::InTimeOnly)?;
                    Some((id, on_sheet, is_unsupervised || may_have_later_answer(&attempt)))
                });
                Ok(on_sheets.collect::<Vec<_>>())
            })
        });
        let all: Vec<_> = read.buffered(THREADS).try_concat().await?;
        self.blocking(move |sheets| {
            let doubtful = all
                .iter()
                .filter(|(.., is_doubtful)| *is_doubtful)
                .map(|(id, ..)| *id);
            let completed = sheets.recorded_attempts(&loaded, doubtful, |_| LatePolicy::InTimeOnly)?;
            let all = all.into_iter().map(|(id, attempt, _)| (id, Some(attempt)));
            let mut all: Attempts = all.collect();
            all.extend(completed);
            Ok(all)
        })
        .await
    }

    /// Calls `visit` for each record of a closed sitting that comes after the log heads frozen at its closing. Blocks
    /// the thread.
    pub(crate) fn visit_later(
        &self,
        sitting: SittingId,
        basis: &Basis,
        mut visit: impl FnMut(&LogId, Sequence, &Record),
    ) -> Result<(), SheetError> {
        for (log, end) in self.centre.read(|state| state.heads_of(|one| one == sitting)).0 {
            self.centre
                .visit_frames(log, (basis.closing().heads.of(&log), end.sequence), |frame| {
                    frame.visit(|sequence, record| {
                        if let Some(record) = record.filter(|record| record.attempt.sitting == sitting) {
                            visit(&log, sequence, &record);
                        }
                    });
                })?;
        }
        Ok(())
    }

    /// Returns the candidates who have a record after the closing's heads that satisfies `is_wanted`.
    fn touched(
        &self,
        sitting: SittingId,
        basis: &Basis,
        is_wanted: impl Fn(&LogId, Sequence, &Record) -> bool,
    ) -> Result<BTreeSet<CandidateId>, SheetError> {
        let mut touched = BTreeSet::new();
        self.visit_later(sitting, basis, |log, sequence, record| {
            touched.extend(is_wanted(log, sequence, record).then_some(record.attempt.candidate));
        })?;
        Ok(touched)
    }

    /// Rebuilds the attempts of the candidates in `who` from the records that `basis` admits. It reads all the
    /// sitting's logs, because a candidate who was moved has records in two districts.
    fn refold(
        &self,
        sitting: SittingId,
        basis: &Basis,
        who: &BTreeSet<CandidateId>,
    ) -> Result<Attempts, SheetError> {
        let folded = self.admitted_attempts(sitting, basis, who)?;
        let merged = who.iter().map(|id| (*id, folded.get(*id)));
        self.with_later_answers(
            sitting,
            merged,
            |id| basis.policy(id),
            |doubtful| {
                self.answer_records(sitting, doubtful, basis.ends(), |log, sequence, record| {
                    basis.admits(log, sequence, record)
                })
            },
        )
    }

    /// Merges the records of the candidates in `who` that `basis` admits. Blocks the thread.
    pub(crate) fn admitted_attempts(
        &self,
        sitting: SittingId,
        basis: &Basis,
        who: &BTreeSet<CandidateId>,
    ) -> Result<ReloadedAttempts, SheetError> {
        let mut folded = ReloadedAttempts::new(sitting);
        for (log, end) in basis.ends().into_iter().filter(|_| !who.is_empty()) {
            if self.centre.read(|state| state.watermark(&log).sequence) < end {
                return Err(SheetError::LogMissing(log));
            }
            self.centre.visit_frames(log, (Sequence(0), end), |frame| {
                folded.add_if(frame, |sequence, record| {
                    who.contains(&record.attempt.candidate) && basis.admits(&log, sequence, record)
                });
            })?;
        }
        Ok(folded)
    }

    fn all_registered(&self, exam: ExamId) -> Vec<CandidateId> {
        let mut all = Vec::new();
        loop {
            let (count, last) = (all.len(), all.last().copied().unwrap_or_default());
            self.centre
                .read(|state| all.extend(state.registered_after(exam, last).take(SHEETS_AT_ONCE)));
            if all.len() == count {
                return all;
            }
        }
    }

    /// Returns the candidate's current sheet, if any, with the draft's replacement for it and the candidate's identity.
    /// Returns `None` if the draft changes nothing for the candidate.
    pub fn replaced(
        &self,
        draft: &Draft,
        id: CandidateId,
    ) -> Result<Option<(Option<Sheet>, Sheet, Identity)>, SheetError> {
        let (before, sitting, row) = self.centre.read(|state| {
            let row = state.registered(draft.exam, id);
            let sitting = row.and_then(|row| state.sitting_of(draft.exam, &row.registration));
            (state.sheet(draft.exam, id), sitting, row.cloned())
        });
        let before = before.map(|stored| stored.sheet()).transpose();
        let mut before =
            before.map_err(|error| SheetError::Malformed(id, format!("cannot be read: {error}")))?;
        if let Some(before) = before.as_mut().filter(|_| draft.has_places) {
            before.fix_places();
        }
        let (registration, is_test, was_admitted) = self.centre.read(|state| {
            (
                state.registration_for_sheet(draft.exam, id),
                state.test(draft.exam).is_some(),
                state.was_admitted(draft.exam, id),
            )
        });
        // Somebody whom a test's list lacks would count as disqualified. They get a sheet once they are admitted.
        if is_test && registration.is_none() && before.is_none() {
            return Ok(None);
        }
        // Somebody whom a round has moved to another test was never part of this one.
        let has_sat = draft.attempts.values().any(|attempts| attempts.contains_key(&id));
        if !has_sat && before.is_none() && self.centre.read(|state| state.has_left_test(draft.exam, id)) {
            return Ok(None);
        }
        let (mut sheet, identity) =
            Sheet::new(id, &registration.unwrap_or_default(), self.salts(draft.exam, id));
        if let Some(row) = &row {
            (sheet.sitting, sheet.removed) = (sitting, row.removed.is_some());
        } else {
            sheet.removed = !was_admitted;
        }
        // An admission replaces all of a sheet without a name, which a closing wrote up to 0.8.0.
        if let Some(before) = before.as_ref().filter(|before| !(was_admitted && before.removed)) {
            (sheet.attempts, sheet.removed) = (before.attempts.clone(), before.removed);
            sheet.sitting = before.sitting;
            let has_sat = |attempts: &Attempts| attempts.get(&id).is_some_and(Option::is_some);
            // Keep the signed district and seat. Only a candidate who sat a resit gets new ones.
            if draft.edition.exception.is_some() || !draft.attempts.values().any(has_sat) {
                (sheet.district, sheet.seat) = (before.district, before.seat.clone());
                // Keep the signed medium too, because the hall may have corrected it, which the registration does not
                // show.
                if !matches!(
                    draft.edition.exception.as_ref().map(|one| &one.scope),
                    Some(Scope::Details(_))
                ) {
                    sheet.medium.clone_from(&before.medium);
                }
            }
        }
        for (sitting, attempts) in &draft.attempts {
            if let Some(attempt) = attempts.get(&id) {
                sheet.set_attempt(*sitting, attempt.clone());
            }
        }
        self.centre.read(|state| {
            draft.corrections.apply(state, &mut sheet);
            if draft.has_places {
                draft
                    .corrections
                    .place_attempts(state, &mut sheet, before.as_ref());
            }
        });
        // Entries about a hall itself are stored under a number that belongs to no candidate, and must not produce a
        // sheet.
        let is_nobody = row.is_none() && sheet.attempts.is_empty();
        Ok((!is_nobody && before.as_ref() != Some(&sheet)).then_some((before, sheet, identity)))
    }

    /// Returns the parts of the candidates' new sheets that are not stored yet.
    pub(super) fn missing_parts(
        &self,
        draft: &Draft,
        candidates: &[CandidateId],
    ) -> Result<Vec<SheetPart>, SheetError> {
        let mut parts = Vec::new();
        for id in candidates {
            if let Some((_, sheet, identity)) = self.replaced(draft, *id)? {
                let new = StoredSheet::new(&sheet, &identity);
                if self
                    .centre
                    .read(|state| state.sheet_in(draft.exam, draft.edition.number, *id))
                    .as_ref()
                    != Some(&new)
                {
                    parts.extend(new.parts(*id));
                }
            }
        }
        Ok(parts)
    }

    fn salts(&self, exam: ExamId, id: CandidateId) -> Salts {
        let salt = |context| Hash(self.cluster_key.mac(context, &format!("{} {id}", exam.0)).into());
        Salts {
            sheet: salt("pariksha sheet salt v1"),
            name: salt("pariksha name salt v1"),
        }
    }
}
