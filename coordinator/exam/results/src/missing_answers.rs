//! What the sheets alone tell about whose answers may be missing. The centre names at least these, and the verifier demands that.

use protocol::ids::SittingId;

use crate::{Decisions, Entry, Location};

/// How a place on a sheet relates to the sites that have not delivered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum AtSite {
    /// The district's own nodes have not delivered, and no signed file says whether they served this venue.
    Perhaps,
    Surely,
}

impl Decisions {
    /// The sitting that this one is a reserve of, or else the sitting itself.
    pub fn original_of(&self, sitting: SittingId) -> SittingId {
        self.sittings
            .get(&sitting)
            .and_then(|facts| facts.reserve_of)
            .unwrap_or(sitting)
    }

    /// Whether the sheet itself shows that `incomplete` must name its candidate.
    pub fn is_surely_incomplete(&self, entry: &Entry) -> bool {
        self.unfinished_at(entry) == Some(AtSite::Surely)
    }

    /// Whether the attempt that counts lacks a person's hand-in, and was sat at a site that has not delivered.
    pub(crate) fn unfinished_at(&self, entry: &Entry) -> Option<AtSite> {
        let attempt = self
            .counting(entry)
            .filter(|one| !entry.removed && !one.is_handed_in_by_person)?;
        self.undelivered_at(self.original_of(attempt.sitting), attempt.place.as_ref()?)
    }

    /// Whether the candidate was due at such a site in a sitting or resit that would count, and their sheet has no attempt in it.
    pub(crate) fn may_lack_attempt(&self, entry: &Entry) -> bool {
        let counting = self.counting(entry).map(|one| self.original_of(one.sitting));
        let resits = self
            .sittings
            .iter()
            .filter(|(_, one)| one.resit.contains(&entry.candidate));
        let mut due = resits.map(|(id, _)| *id).chain(entry.sitting);
        !entry.removed
            && due.any(|id| {
                counting < Some(id)
                    && self.cancellation(id, entry).is_none()
                    && self.undelivered_at(id, &entry.registered).is_some()
            })
    }

    fn undelivered_at(&self, original: SittingId, place: &Location) -> Option<AtSite> {
        let in_district = self
            .undelivered
            .iter()
            .filter(|one| (one.sitting, one.district) == (original, place.district));
        let each = in_district.filter_map(|one| {
            if exams::fold(&one.venue) == *place.venue {
                Some(AtSite::Surely)
            } else {
                one.venue.is_empty().then_some(AtSite::Perhaps)
            }
        });
        each.max()
    }
}
