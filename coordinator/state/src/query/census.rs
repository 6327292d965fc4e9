//! Queries on which candidates are expected where in a sitting, and on their progress. Both are sets of candidate
//! numbers from indexes that are kept up to date, so an overview of the whole cluster reads no attempts and almost no
//! registrations.

use std::collections::BTreeMap;

use protocol::{
    hall::Hall,
    ids::{CandidateId, DistrictId, NodeId, SittingId},
    site::Site,
    sitting::Sitting,
};
use roaring::{MultiOps, RoaringBitmap};

use crate::{
    state::State,
    subjects::places::Placement,
    tables::tally::{NodeTally, Stages, Tally},
};

/// The candidates of one hall in one sitting.
#[derive(Debug, Clone)]
pub struct HallRoll {
    pub district: DistrictId,
    /// The hall. Candidates without a hall are listed under the default `Hall`.
    pub hall: Hall,
    /// The candidates who are expected in the sitting or have begun it.
    pub candidates: RoaringBitmap,
}

impl HallRoll {
    /// Builds a roll for each hall that has candidates, ordered by each hall's lowest candidate number.
    pub fn sorted(halls: BTreeMap<(DistrictId, Hall), RoaringBitmap>) -> Vec<Self> {
        let roll = |((district, hall), candidates)| Self {
            district,
            hall,
            candidates,
        };
        let mut rolls: Vec<_> = halls
            .into_iter()
            .filter(|(_, ids)| !ids.is_empty())
            .map(roll)
            .collect();
        rolls.sort_by_cached_key(|roll| roll.candidates.min());
        rolls
    }
}

impl State {
    /// Returns how far the candidates of a sitting and its reserve sittings have progressed.
    pub fn stages(&self, original: SittingId) -> Stages {
        let mut stages = Stages::default();
        for tally in self.tallies(original) {
            stages.add_later(&tally.stages);
        }
        stages
    }

    /// Returns the tallies of a sitting and its reserves, by the node at which the attempts began. A node may appear
    /// once for the sitting and once for each reserve.
    pub fn node_tallies(&self, original: SittingId) -> impl Iterator<Item = (NodeId, &NodeTally)> {
        let all = self.tallies(original).flat_map(|tally| &tally.nodes);
        all.map(|(node, tally)| (*node, tally))
    }

    /// Returns which of the sitting `original` and its reserves are evicted and have no stored progress counts. They
    /// count as empty until they are loaded.
    pub fn uncounted(&self, original: SittingId) -> impl Iterator<Item = SittingId> {
        let is_missing =
            |id: &SittingId| self.attempts.is_evicted(*id) && !self.attempts.derived.tallies.contains_key(id);
        self.papers_of(original).filter(is_missing)
    }

    /// Returns the sittings of [`Self::uncounted`], plus those whose tally lacks records that arrived late.
    pub fn to_recount(&self, original: SittingId) -> impl Iterator<Item = SittingId> {
        let is_stale = |id: &SittingId| {
            self.attempts
                .derived
                .tallies
                .get(id)
                .is_some_and(|one| one.is_stale)
        };
        self.uncounted(original)
            .chain(self.papers_of(original).filter(is_stale))
    }

    /// Returns everybody who is on the roster or registered in an exam, except those who were removed.
    pub fn listed_people(&self) -> RoaringBitmap {
        self.registry.cohorts.select(|_| true)
    }

    pub(crate) fn tallies(&self, original: SittingId) -> impl Iterator<Item = &Tally> {
        let tallies = &self.attempts.derived.tallies;
        self.papers_of(original).filter_map(|id| tallies.get(&id))
    }

    fn papers_of(&self, original: SittingId) -> impl Iterator<Item = SittingId> {
        std::iter::once(original).chain(self.reserves_of(original).map(|reserve| reserve.id))
    }

    /// Groups a sitting's expected candidates, plus those in `begun`, by the venue [where they sit](Self::place_in),
    /// whether or not it has its own nodes. A sitting that belongs to no exam is grouped only by district. No returned
    /// set is empty.
    pub fn venue_rolls(&self, original: &Sitting, begun: &RoaringBitmap) -> BTreeMap<Site, RoaringBitmap> {
        let (everybody, moved) = self.expected(original, begun);
        let (exam, cohorts) = (original.exam(), &self.registry.cohorts);
        let mut rolls = BTreeMap::new();
        let seated = exam.into_iter().flat_map(|exam| cohorts.venues_of(exam));
        rolls.extend(seated.map(|(venue, ids)| (venue, ids & &everybody)));
        let mut rest = everybody - rolls.values().union();
        let own: Vec<_> = match exam {
            Some(exam) => cohorts.of_exam(exam).collect(),
            None => cohorts
                .iter()
                .filter(|cohort| cohort.group.exam().is_none())
                .collect(),
        };
        for cohort in own {
            let here = cohort.among(&rest);
            rest -= &here;
            *rolls.entry(cohort.district.into()).or_default() |= here;
        }
        for (id, place) in moved.into_iter().chain(self.registered_places(original, &rest)) {
            let site = exam.map_or(place.district.into(), |_| place.venue());
            rolls.entry(site).or_default().insert(id.0);
        }
        rolls.retain(|_, ids| !ids.is_empty());
        rolls
    }

    /// Groups the candidates of [`Self::venue_rolls`] by hall. Returns `None` for a sitting that belongs to no exam,
    /// because its halls have no index.
    pub fn hall_rolls(&self, original: &Sitting, begun: &RoaringBitmap) -> Option<Vec<HallRoll>> {
        let (exam, (everybody, moved)) = (original.exam()?, self.expected(original, begun));
        let mut halls: BTreeMap<_, _> = self
            .halls_of(exam)
            .map(|(district, hall, ids)| ((district, hall.clone()), ids & &everybody))
            .collect();
        let rest = everybody - halls.values().union();
        for (id, place) in moved.into_iter().chain(self.registered_places(original, &rest)) {
            halls
                .entry((place.district, place.seat.hall))
                .or_default()
                .insert(id.0);
        }
        Some(HallRoll::sorted(halls))
    }

    /// Counts the candidates in `begun` whom the current lists do not expect in the sitting.
    pub fn begun_without_place(&self, original: &Sitting, begun: &RoaringBitmap) -> u64 {
        begun.difference_len(&self.expected(original, &RoaringBitmap::new()).0)
    }

    /// Returns the sitting's candidates (including `begun`) in two parts. The first sit where their registration says.
    /// The second have a district and seat fixed for this sitting, which is returned with each.
    fn expected(
        &self,
        original: &Sitting,
        begun: &RoaringBitmap,
    ) -> (RoaringBitmap, Vec<(CandidateId, Placement)>) {
        let papers = self.papers_of(original.id).filter_map(|id| self.sitting(id));
        let terms = papers.flat_map(|paper| self.all_terms(paper));
        let members = terms
            .filter(crate::Terms::is_selected)
            .map(|terms| self.registry.members(&terms));
        let mut everybody = members.union() | begun;
        let mut moved = Vec::new();
        for (id, place) in self.fixed_places(original.id) {
            let is_registered = || {
                self.entrant(original.exam(), id)
                    .is_some_and(|one| !one.is_removed)
            };
            if everybody.remove(id.0) || is_registered() {
                moved.push((id, place.clone()));
            }
        }
        (everybody, moved)
    }

    /// Looks up the district and seat of candidates who are in no index because they were removed. Unknown numbers are
    /// skipped.
    fn registered_places(&self, original: &Sitting, ids: &RoaringBitmap) -> Vec<(CandidateId, Placement)> {
        let place = |id| {
            let one = self.entrant(original.exam(), id)?;
            let place = Placement {
                district: one.district,
                seat: self.seat_of(&one).cloned().unwrap_or_default(),
            };
            Some((id, place))
        };
        ids.iter().map(CandidateId).filter_map(place).collect()
    }
}
