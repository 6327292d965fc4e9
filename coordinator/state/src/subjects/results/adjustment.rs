//! The stored form of adjustments: orders that annul attempts, award marks or revoke another adjustment. The crate
//! `results` implements their effects.

use std::collections::{BTreeMap, BTreeSet};

use numbered::numbered;
use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, SittingId},
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{CENTRE_BYTES_MAX, REASON_BYTES_MAX, RESIT_CANDIDATES_MAX, count_within, size, text},
        rejection::Rejection,
        wording::list,
    },
    state::State,
};

/// The maximum number of candidates that a request or an audit entry lists. The order itself has all of them.
pub(super) const NAMED_MAX: usize = 20;

/// Marks awarded by an order are stored in ten-thousandths of a mark.
const STEPS_PER_MARK: i64 = 10_000;

/// The most marks that one order gives one candidate.
const AWARD_MARKS_MAX: i64 = 10_000;

/// The maximum length of the text that says where attempts are annulled. It allows for the names of a venue, a hall and
/// a district.
const PLACE_BYTES_MAX: usize = 2 * CENTRE_BYTES_MAX;

/// An order that annuls attempts, awards marks or revokes another such order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Adjustment {
    pub effect: AdjustmentEffect,
    pub reason: String,
}

/// The effect of an [`Adjustment`]. The proposer has checked that the sitting, candidates or earlier order that it
/// names are valid.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AdjustmentEffect {
    /// Annuls these candidates' attempts in a sitting and its reserves, so that they do not count.
    Annul {
        /// A sitting of the exam, never a reserve.
        sitting: SittingId,
        /// A description of the venue or hall, or empty if the officers listed candidate numbers instead.
        place: String,
        /// The affected candidates. Their numbers are stored, so that a later change of seat has no effect on the
        /// annulment.
        candidates: BTreeSet<CandidateId>,
    } = 0,
    /// Awards each candidate the given amount, in ten-thousandths of a mark.
    Award(BTreeMap<CandidateId, i64>) = 1,
    /// Revokes an annulment or an award of marks. After a restore from a backup, the revoked order may exist only in a
    /// publication.
    Revoke {
        /// The order's number as it was shown to the officers.
        number: u32,
        /// The digest of the order's signed form, which identifies it even if its number changes.
        digest: Hash,
    } = 2,
}

impl Adjustment {
    /// Checks the adjustment against its limits. A preview calls this too, so that it refuses whatever the approval
    /// would refuse.
    pub fn check(&self) -> Result<(), Rejection> {
        text("the reason", &self.reason, REASON_BYTES_MAX)?;
        let count = match &self.effect {
            AdjustmentEffect::Annul {
                place, candidates, ..
            } => {
                size("the place of an annulment", place.len(), PLACE_BYTES_MAX)?;
                candidates.len()
            }
            AdjustmentEffect::Award(each) => {
                let allowed = 1..=AWARD_MARKS_MAX * STEPS_PER_MARK;
                if let Some((id, _)) = each.iter().find(|(_, steps)| !allowed.contains(*steps)) {
                    return Err(Rejection::Invalid(format!(
                        "the award for candidate {id} must be more than 0 and at most {AWARD_MARKS_MAX} marks; leave out those who get none"
                    )));
                }
                each.len()
            }
            AdjustmentEffect::Revoke { .. } => 0,
        };
        count_within("candidates of one order", count, RESIT_CANDIDATES_MAX)
    }

    /// The candidates whose attempts are annulled or who are awarded marks. It is empty for a revocation.
    pub fn candidates(&self) -> BTreeSet<CandidateId> {
        match &self.effect {
            AdjustmentEffect::Annul { candidates, .. } => candidates.clone(),
            AdjustmentEffect::Award(each) => each.keys().copied().collect(),
            AdjustmentEffect::Revoke { .. } => BTreeSet::new(),
        }
    }

    pub(crate) fn names(&self, id: CandidateId) -> bool {
        match &self.effect {
            AdjustmentEffect::Annul { candidates, .. } => candidates.contains(&id),
            AdjustmentEffect::Award(each) => each.contains_key(&id),
            AdjustmentEffect::Revoke { .. } => false,
        }
    }

    pub(super) fn describe(&self, state: &State, exam: ExamId) -> String {
        let whom = candidates_in_words(&self.candidates());
        let what = match &self.effect {
            AdjustmentEffect::Annul { sitting, place, .. } if place.is_empty() => {
                format!("annulment of sitting {sitting} for {whom}")
            }
            AdjustmentEffect::Annul { sitting, place, .. } => {
                format!("annulment of sitting {sitting} at {place} for {whom}")
            }
            AdjustmentEffect::Award(each) => format!("award of {} to {whom}", marks_in_words(each)),
            AdjustmentEffect::Revoke { number, .. } => format!("revocation of order {number}"),
        };
        format!("the {what} in exam {}", state.exam_name(exam))
    }
}

/// Lists an order's candidates for the audit log, or only counts them if there are more than [`NAMED_MAX`].
pub(super) fn candidates_in_words(candidates: &BTreeSet<CandidateId>) -> String {
    match candidates.len() {
        1 => format!("candidate {}", list(candidates)),
        count if count <= NAMED_MAX => format!("{count} candidates ({})", list(candidates)),
        count => format!("{count} candidates"),
    }
}

fn marks_in_words(each: &BTreeMap<CandidateId, i64>) -> String {
    let most = each.values().max().copied().unwrap_or_default();
    let bound = if each.values().all(|steps| *steps == most) {
        ""
    } else {
        "up to "
    };
    let digits = format!("{}.{:04}", most / STEPS_PER_MARK, most % STEPS_PER_MARK);
    let noun = if most == STEPS_PER_MARK { "mark" } else { "marks" };
    format!(
        "{bound}{} {noun}",
        digits.trim_end_matches('0').trim_end_matches('.')
    )
}
