//! Groups a merit list's candidates into slots, within which percentiles are computed. Each paper of a sitting is a
//! separate slot. A resit is not a slot: its result replaces the candidate's first result, in their original slot.

use std::collections::{BTreeMap, BTreeSet};

use papers::normalise::{self, Sat};
use protocol::ids::{CandidateId, SittingId};
use rust_decimal::Decimal;
use state::{ScoreSetKey, State};

use crate::{Service, ServiceError, mark::scoring::score_pages, query::CANDIDATES_AT_ONCE};

/// The decimal places of a resit's total after it is scaled to the maximum marks of the candidate's original paper.
const SCALED_PLACES: u32 = 4;

/// The one result by which a candidate is ranked.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Counted {
    /// The sitting within which the candidate is ranked.
    pub(crate) slot: SittingId,
    /// The sitting in which the score was earned. It differs from `slot` for a resit.
    pub(crate) scored_in: SittingId,
    pub(crate) sat: Sat,
}

/// Returns the sittings that make up the merit list of `named`. Their reserves and resits are added, and sittings that
/// nobody sat are left out. Blocks the thread.
pub(crate) fn sittings_of(
    service: &Service,
    named: &BTreeSet<SittingId>,
) -> Result<BTreeSet<SittingId>, ServiceError> {
    let related: Vec<(SittingId, bool)> = service.centre.read(|state| {
        let exams: BTreeSet<SittingId> = named.iter().map(|id| first_of(state, *id)).collect();
        let related = state.sittings().filter(|one| {
            exams.contains(&first_of(state, one.id))
                && state.all_terms(one).any(|terms| !terms.is_cancelled())
        });
        // Include a sitting that takes place even if the centre has received no attempts for it, because a district may
        // be offline.
        related
            .map(|one| {
                (
                    one.id,
                    state.current_scores(one.id).is_some()
                        || state.all_terms(one).any(|terms| terms.takes_place()),
                )
            })
            .collect()
    });
    let mut sittings = BTreeSet::new();
    for (sitting, is_needed) in related {
        let was_sat = || {
            let attempts = service.centre.load_counted_blocking(sitting)?;
            let has_begun = |id| {
                attempts
                    .read(|_, attempts| attempts.get(id))
                    .is_some_and(|one| one.started.is_some())
            };
            Ok::<_, ServiceError>(
                attempts
                    .read(|_, attempts| attempts.candidates())
                    .into_iter()
                    .any(has_begun),
            )
        };
        if is_needed || was_sat()? {
            sittings.insert(sitting);
        }
    }
    if sittings.is_empty() {
        return Err(ServiceError::conflict(
            "these sittings are cancelled or were not sat, so there is nobody to rank",
        ));
    }
    Ok(sittings)
}

/// Returns the result by which each candidate is ranked: one across a sitting, its reserves and its resits. The scores
/// must already be loaded. Blocks the thread.
pub(crate) fn counted(
    service: &Service,
    sets: impl Iterator<Item = ScoreSetKey>,
) -> Result<Vec<Counted>, ServiceError> {
    let mut sets: Vec<_> = service.centre.read(|state| {
        sets.map(|set| Ok((state.original_of(set.sitting)?.id, set)))
            .collect::<Result<_, ServiceError>>()
    })?;
    // Order resits after all papers of their original sitting, so that a later result replaces an earlier one.
    sets.sort_by_key(|(original, set)| (*original, set.sitting));
    let mut counted: BTreeMap<(SittingId, CandidateId), Counted> = BTreeMap::new();
    let mut maxima: BTreeMap<SittingId, Decimal> = BTreeMap::new();
    let mut any_slot: BTreeMap<SittingId, SittingId> = BTreeMap::new();
    for (original, set) in sets {
        let exam = service.centre.read(|state| first_of(state, original));
        for row in score_pages::pages(&service.centre, set, CANDIDATES_AT_ONCE)?.flatten() {
            let candidate = row.candidate;
            let Some(planned) = service
                .centre
                .read(|state| planned_slot(state, exam, set.sitting, candidate))
            else {
                continue;
            };
            let is_resit = original != exam;
            let slot = if is_resit {
                // If the planned paper was cancelled for everyone who had it, use another slot of the exam, so that the
                // resit's candidates are not ranked only among themselves.
                let planned = if maxima.contains_key(&planned) {
                    planned
                } else {
                    any_slot.get(&exam).copied().unwrap_or(planned)
                };
                counted
                    .get(&(exam, candidate))
                    .map_or(planned, |first| first.slot)
            } else {
                set.sitting
            };
            let [total, max] =
                [&row.total, &row.max].map(|text| text.parse::<Decimal>().map_err(ServiceError::fault));
            let (mut total, max) = (total?, max?);
            any_slot.entry(exam).or_insert(slot);
            let slot_max = maxima.entry(slot).or_insert(max);
            // Keep the highest maximum marks, because a candidate whose roster entry lacked an elective has a lower
            // maximum than the paper.
            if !is_resit {
                *slot_max = max.max(*slot_max);
            }
            let slot_max = *slot_max;
            if is_resit && max != slot_max && !max.is_zero() {
                total = (total * slot_max / max).round_dp(SCALED_PLACES);
            }
            counted.insert(
                (exam, candidate),
                Counted {
                    slot,
                    scored_in: set.sitting,
                    sat: Sat {
                        candidate,
                        total,
                        wrong: row.wrong,
                    },
                },
            );
        }
        if counted.len() > normalise::CANDIDATES_MAX {
            return Err(ServiceError::conflict(
                normalise::NormaliseError::TooMany(counted.len()).to_string(),
            ));
        }
    }
    Ok(counted.into_values().collect())
}

/// Returns the sitting whose paper the candidate's district got: `exam` itself or its reserve. Returns `None` if the
/// sitting `sat` was cancelled for the candidate.
fn planned_slot(state: &State, exam: SittingId, sat: SittingId, candidate: CandidateId) -> Option<SittingId> {
    let district = |sitting| {
        state
            .person(sitting, candidate)
            .map_or_default(|person| person.district)
    };
    let terms = |id| Some(state.terms_for(state.sitting(id)?, candidate, district(id)));
    let planned = terms(exam)?;
    (!terms(sat)?.is_cancelled()).then_some(state.selected(planned.planned, planned.site).planned.id)
}

/// Follows a chain of reserves and resits back to its first sitting. The loop ends because an original always has a
/// lower number than its replacement.
fn first_of(state: &State, mut sitting: SittingId) -> SittingId {
    while let Some(replacement) = state.replacement(sitting) {
        sitting = replacement.original();
    }
    sitting
}
