//! Sittings that nodes hold and the centre has lost, because it was put back from an older copy. Another one must not get the number of such
//! a sitting, or the answers to the lost one would count in it. What it was is kept, until a person has it taken back or leaves it.

use protocol::{gate::VersionRange, ids::SittingId, sitting::Sitting, time::Instant};

use super::{Clashes, Registry};
use crate::{
    bounds::{
        DISTRICTS_MAX, NAME_BYTES_MAX, SITTINGS_MAX, TITLE_BYTES_MAX, count_within, optional_text, text,
    },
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
            optional_text("the batch", &sitting.batch, NAME_BYTES_MAX)?;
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

    /// Plans a lost sitting again, as it was; one that is there stays.
    pub(crate) fn take_back_sitting(
        &mut self,
        id: SittingId,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        if self.sittings.contains(&id) {
            return Ok(Outcome::Sitting(id));
        }
        let lost = self.lost.get(&id).cloned();
        let sitting = lost.ok_or(Rejection::UnknownSitting(id))?;
        let (new, versions) = (sitting.clone().into(), VersionRange::default());
        if sitting.closes <= at {
            // Nobody begins it any more, so it is in nobody's way, also where somebody planned it anew. Its answers must count.
            self.check_sitting(&new)?;
        } else {
            self.may_be_planned(&new, &versions, Clashes::NotWithdrawn)?;
        }
        self.place_planned(sitting, versions, changes);
        self.lost.remove(changes, &id);
        Ok(Outcome::Sitting(id))
    }
}
