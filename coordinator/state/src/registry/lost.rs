//! Sittings that nodes hold and the centre has lost, because it was put back from an older copy. Another one must not get the number of such
//! a sitting, or the answers to the lost one would count in it. What it was is kept, until a person has it taken back or leaves it.
//! The same goes for changes to a sitting, which its nodes keep following meanwhile.

use std::collections::BTreeMap;

use protocol::{
    amendment::{Amendment, LostChange, Replacement},
    gate::VersionRange,
    ids::{DistrictId, SittingId},
    sitting::Sitting,
    time::Instant,
};

use super::{Clashes, Registry, ScheduleRow, amendments::check_amendment};
use crate::{
    bounds::{DISTRICTS_MAX, RESIT_CANDIDATES_MAX, SITTINGS_MAX, TITLE_BYTES_MAX, count_within, text},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    /// Whether a sitting has this number or had it.
    pub(crate) fn has_number(&self, id: SittingId) -> bool {
        self.sittings.contains(&id) || self.lost.contains(&id)
    }

    /// Keeps what nodes say; the first word on a number stands.
    pub(crate) fn note_lost(
        &mut self,
        sittings: &[Sitting],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        // No node can use the numbers up.
        let furthest = self.counters().sitting.0.saturating_add(SITTINGS_MAX as u32);
        for sitting in sittings {
            text("the sitting's title", &sitting.title, TITLE_BYTES_MAX)?;
            self.check_batch(&sitting.batch)?;
            count_within("districts of a sitting", sitting.districts.len(), DISTRICTS_MAX)?;
        }
        for sitting in sittings.iter().filter(|sitting| sitting.id.0 <= furthest) {
            if self.has_number(sitting.id) || self.lost.len() >= SITTINGS_MAX {
                continue;
            }
            self.lost.put(changes, sitting.id, sitting.clone());
            self.count(changes, |counters| {
                counters.sitting = counters.sitting.max(sitting.id);
            });
        }
        Ok(Outcome::Done)
    }

    /// Whether this is news: the centre neither has the change nor has noted it as lost. A node speaks for its own district alone.
    pub(crate) fn lacks(&self, district: DistrictId, change: &LostChange) -> bool {
        let held_there = |id| {
            self.known_sitting(id)
                .ok()
                .or_else(|| self.lost.get(&id))
                .filter(|one| one.districts.contains(&district))
        };
        match change {
            LostChange::Replacement(sitting, replacement) => {
                sitting.districts.contains(&district)
                    && !self.has_number(sitting.id)
                    && replacement.original() < sitting.id
            }
            LostChange::Amendment(shown) => held_there(shown.sitting).is_some_and(|sitting| {
                sitting.order_secret == shown.order_secret
                    && self.original_of(sitting.id) == sitting.id
                    && !self.with_lost(sitting, district).includes(&shown.amendment)
            }),
        }
    }

    /// A district's amendment as its nodes hold it.
    pub(crate) fn with_lost(&self, sitting: &Sitting, district: DistrictId) -> Amendment {
        let terms = self.terms(sitting, district);
        terms.amendment.join(
            self.amendments
                .lost
                .get(&(terms.original, district))
                .unwrap_or(Amendment::NONE),
        )
    }

    pub(crate) fn note_lost_change(
        &mut self,
        district: DistrictId,
        change: &LostChange,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match change {
            _ if !self.lacks(district, change) => {}
            LostChange::Amendment(shown) => {
                let key = (shown.sitting, district);
                let lost = shown
                    .amendment
                    .join(self.amendments.lost.get(&key).unwrap_or(Amendment::NONE));
                check_amendment(&lost)?;
                self.amendments.lost.put(changes, key, lost);
            }
            LostChange::Replacement(sitting, replacement) => {
                let named = replacement.candidates().into_iter().flatten();
                count_within("candidates of one resit", named.count(), RESIT_CANDIDATES_MAX)?;
                self.note_lost(std::slice::from_ref(sitting), changes)?;
                if self.lost.contains(&sitting.id) {
                    self.amendments
                        .replacements
                        .put(changes, sitting.id, replacement.clone());
                }
            }
        }
        Ok(Outcome::Done)
    }

    /// Restores all that was lost of a sitting: its plan, its reserves and its changes.
    pub(crate) fn take_back_sitting(
        &mut self,
        id: SittingId,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let original = self.original_of(id);
        let planned = self
            .lost
            .get(&original)
            .map_or_else(|| self.known_sitting(original), Ok)?
            .clone();
        let districts = planned
            .districts
            .iter()
            .filter(|district| self.amendments.lost.contains(&(original, **district)));
        let amendments: BTreeMap<_, _> = districts
            .map(|district| (*district, self.with_lost(&planned, *district)))
            .collect();
        let lost: Vec<Sitting> = self
            .lost
            .values()
            .filter(|one| self.original_of(one.id) == original)
            .cloned()
            .collect();
        for sitting in &lost {
            let replacement = self.amendments.replacements.get(&sitting.id);
            if let Some(Replacement::Resit { original, .. }) = replacement {
                self.known_sitting(*original)?;
            }
            // One that nobody begins any more is in nobody's way, also where somebody planned it anew. Its answers must count. Of one that
            // was changed, the plan does not say when it is sat, or by whom.
            if sitting.closes <= at || replacement.is_some() || !amendments.is_empty() {
                self.check_sitting(&sitting.clone().into())?;
            } else {
                self.may_be_planned(
                    &sitting.clone().into(),
                    &VersionRange::default(),
                    Clashes::NotWithdrawn,
                )?;
            }
        }
        // Only officers can bring a release forward, and this is a node's word.
        for (paper, at) in self.shifted_releases(&planned, &amendments, at) {
            match (self.consent.schedules.get(&paper).cloned(), at) {
                (Some(earlier), Some(at)) => self.consent.schedules.put(
                    changes,
                    paper,
                    ScheduleRow {
                        at: at.max(earlier.at),
                        ..earlier
                    },
                ),
                _ => self.consent.schedules.remove(changes, &paper),
            }
        }
        for sitting in lost {
            self.lost.remove(changes, &sitting.id);
            self.place_planned(sitting, VersionRange::default(), changes);
        }
        self.amend(original, amendments, changes);
        Ok(Outcome::Sitting(id))
    }
}
