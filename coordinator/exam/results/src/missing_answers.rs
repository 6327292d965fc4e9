//! Finds from the sheets alone whose answers may be missing. A publication must name at least these candidates, and the
//! verifier checks that it does.

use protocol::ids::SittingId;

use crate::{Decisions, Entry, Location};

/// How certain it is that a venue on a sheet belongs to a site that has not delivered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum AtSite {
    /// The district's own nodes have not delivered, and no signed file says whether they served this venue.
    Perhaps,
    Surely,
}

impl Decisions {
    /// If `sitting` is a reserve sitting, returns the sitting that it stands in for. Otherwise returns `sitting`
    /// itself.
    pub fn original_of(&self, sitting: SittingId) -> SittingId {
        self.sittings
            .get(&sitting)
            .and_then(|facts| facts.reserve_of)
            .unwrap_or(sitting)
    }

    /// Returns whether the sheet alone proves that this candidate must be listed in `incomplete`, because their last
    /// answers may not have arrived.
    pub fn is_surely_incomplete(&self, entry: &Entry) -> bool {
        self.unfinished_at(entry) == Some(AtSite::Surely)
    }

    /// Returns `Some` if the attempt that counts was not handed in by a person, and was or may have been sat at a site
    /// that has not delivered.
    pub(crate) fn unfinished_at(&self, entry: &Entry) -> Option<AtSite> {
        let attempt = self
            .counting(entry)
            .filter(|one| !entry.removed && !one.is_handed_in_by_person)?;
        self.undelivered_at(self.original_of(attempt.sitting), attempt.place.as_ref()?)
    }

    /// Returns whether the candidate was due at an undelivered site for a sitting or resit that would count, and their
    /// sheet has no attempt in it.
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
