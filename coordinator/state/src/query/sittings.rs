//! Queries on the terms of sittings: their times and papers at each site, after the board's changes.

use std::{borrow::Cow, collections::BTreeSet};

use protocol::{
    amendment::{Amendment, LostChange, Replacement},
    hash::Hash,
    ids::{AttemptKey, CandidateId, DistrictId, SittingId},
    merge::MergedAttempt,
    roster::Candidate,
    site::Site,
    sitting::Sitting,
    time::Instant,
};

use crate::{
    model::{
        act::{Act, Change, NewResit, SittingChange},
        bounds::{CHANGED_VENUES_MAX, count_within},
        rejection::Rejection,
    },
    state::State,
    tables::{
        cohorts::Group,
        registry::{ChangePlan, Clashes, SittingRevision, Terms},
    },
};

impl State {
    /// Returns a sitting's times and paper in one district or at one venue, after the board's changes.
    pub fn terms<'a>(&'a self, sitting: &'a Sitting, site: impl Into<Site>) -> Terms<'a> {
        self.registry.terms(sitting, site)
    }

    /// Returns a sitting's times and paper for one candidate: those at the venue of their seat, whether or not it has
    /// its own nodes. `district` must be the candidate's district according to [`Self::person`].
    pub fn terms_for<'a>(
        &'a self,
        sitting: &'a Sitting,
        candidate: CandidateId,
        district: DistrictId,
    ) -> Terms<'a> {
        let seat = sitting
            .exam()
            .and_then(|exam| self.registered(exam, candidate)?.seated_at());
        self.terms(
            sitting,
            seat.filter(|site| site.district == district)
                .unwrap_or(district.into()),
        )
    }

    /// Returns a sitting's times and paper in each district, and after each district at its venues where they may
    /// differ. Use it to test whether a condition holds anywhere or everywhere.
    pub fn all_terms<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        self.registry.all_terms(sitting)
    }

    /// Returns a sitting's times and paper in each of its districts, ignoring changes at single venues.
    pub fn district_terms<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        sitting
            .districts
            .iter()
            .map(|district| self.terms(sitting, *district))
    }

    /// Returns a sitting's times and paper at each venue that one of the board's changes has named.
    pub fn venue_terms<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        let venues = self
            .registry
            .changed_venues(self.registry.original_of(sitting.id));
        venues.map(|site| self.terms(sitting, site))
    }

    /// Returns the times and paper at `site` of each sitting in the site's district.
    pub fn terms_in(&self, site: impl Into<Site>) -> impl Iterator<Item = Terms<'_>> {
        self.registry.terms_in(site)
    }

    /// Returns the times and paper in force at a site: those of `original`, or of the reserve sitting that has replaced
    /// it there.
    pub fn selected<'a>(&'a self, original: &'a Sitting, site: impl Into<Site>) -> Terms<'a> {
        self.registry.selected(original, site)
    }

    /// Returns the times and paper that would be in force after `plan`, at each site that it changes.
    pub fn terms_after<'a>(&'a self, original: &'a Sitting, plan: &'a ChangePlan) -> Vec<Terms<'a>> {
        self.registry.terms_after(original, &plan.amendments)
    }

    /// Returns the latest [`Terms::ends`] of any site. It includes changes that the centre lost in a restore, which
    /// only nodes still have.
    pub fn last_close(&self, sitting: &Sitting) -> Instant {
        let (registry, original) = (&self.registry, self.registry.original_of(sitting.id));
        let districts = (original, DistrictId(0))..=(original, DistrictId(u16::MAX));
        let held = registry
            .amendments
            .by_district
            .range(districts)
            .map(|(_, row)| &row.amendment);
        let unchanged = (held.clone().count() < sitting.districts.len()).then_some(Amendment::NONE);
        let lost = registry.lost_amendments(original).map(|(_, amendment)| amendment);
        let ends = held
            .chain(registry.venue_amendments(original))
            .chain(lost)
            .chain(unchanged)
            .map(|one| one.closes(sitting).plus_ms(one.time.more_ms.into()));
        ends.max().unwrap_or(sitting.closes)
    }

    /// Whether a sitting's attempts may be evicted: either it ended before `before`, or it is closed and its answer
    /// sheets count instead.
    pub fn may_evict(&self, sitting: &Sitting, before: Instant) -> bool {
        self.last_close(sitting) < before || self.is_closed(sitting.id)
    }

    /// Whether a candidate can begin this sitting in their district, now or later.
    pub fn may_begin(&self, sitting: &Sitting, candidate: &Candidate, now: Instant) -> bool {
        let terms = self.terms(sitting, candidate.district);
        terms.takes_place()
            && terms.includes(candidate.id, Group::Batch(&candidate.batch))
            && now < terms.closes()
    }

    /// Returns the sitting with this number or, if that is a reserve, its original.
    pub fn original_of(&self, sitting: SittingId) -> Result<&Sitting, Rejection> {
        self.registry.known_sitting(self.registry.original_of(sitting))
    }

    /// Returns all sittings except reserves.
    pub fn originals(&self) -> impl Iterator<Item = &Sitting> {
        self.sittings()
            .filter(|one| self.registry.original_of(one.id) == one.id)
    }

    /// Like [`Self::originals`], without examiners' tests.
    pub fn board_originals(&self) -> impl Iterator<Item = &Sitting> {
        self.board_sittings()
            .filter(|one| self.registry.original_of(one.id) == one.id)
    }

    /// The reserves of a sitting, the oldest first.
    pub fn reserves_of(&self, original: SittingId) -> impl Iterator<Item = &Sitting> {
        self.registry.reserves_of(original)
    }

    /// Returns how a reserve or a resit relates to its original, or `None` for any other sitting.
    pub fn replacement(&self, sitting: SittingId) -> Option<&Replacement> {
        self.registry.amendments.replacements.get(&sitting)
    }

    /// Returns the attempt that a candidate began in `original` or one of its reserves, without its answers. If they
    /// began several, returns the one in the newest reserve.
    pub fn begun_on_any_paper(
        &self,
        original: SittingId,
        candidate: CandidateId,
    ) -> Option<(SittingId, Cow<'_, MergedAttempt>)> {
        let sittings = std::iter::once(original).chain(self.reserves_of(original).map(|reserve| reserve.id));
        let attempts =
            sittings.filter_map(|sitting| Some((sitting, self.progress(AttemptKey { sitting, candidate })?)));
        attempts.filter(|(_, attempt)| attempt.started.is_some()).last()
    }

    /// The changes to a sitting, the oldest first, each with the venues that it names.
    pub fn revisions_of(
        &self,
        original: SittingId,
    ) -> impl Iterator<Item = (&SittingRevision, Option<&BTreeSet<Site>>)> {
        let amendments = &self.registry.amendments;
        let all = amendments.revisions_of(original);
        all.map(move |(number, row)| (row, amendments.venues.named.get(&(original, number))))
    }

    /// Computes what `change` would do at `venues`, or in its districts if `venues` is empty, without applying it.
    /// Fails if it would be rejected.
    pub fn plan_change(
        &self,
        change: &SittingChange,
        venues: &BTreeSet<Site>,
        now: Instant,
    ) -> Result<ChangePlan, Rejection> {
        self.check_exam_act(&Act::of_change(change.clone(), venues.clone()))?;
        let plan = self.registry.plan_change(change, venues, now)?;
        if matches!(change.change, Change::Move(_)) {
            self.check_exam_times(&self.terms_after(self.original_of(plan.original)?, &plan))?;
        }
        Ok(plan)
    }

    /// Checks that a change may name these venues. Each needs its own nodes, because a district's nodes cannot apply a
    /// change to only one venue.
    pub(crate) fn check_changed_venues(
        &self,
        asked: &SittingChange,
        venues: &BTreeSet<Site>,
    ) -> Result<(), Rejection> {
        count_within("exam centres of one change", venues.len(), CHANGED_VENUES_MAX)?;
        let (id, sitting) = (asked.sitting, self.original_of(asked.sitting)?);
        if !asked.districts.is_empty() {
            return Err(Rejection::Invalid(
                "a change is for districts or for exam centres, not both; write an exam centre with its district as `Modern College (Pune)`".into(),
            ));
        }
        let Some(exam) = sitting.exam() else {
            return Err(Rejection::NotPossible(format!(
                "sitting {id} is by batch, so the districts' exam servers serve it; name districts"
            )));
        };
        for site in venues {
            let name = self.site_name(*site);
            if !self.has_own_nodes(*site) {
                return Err(Rejection::NotPossible(format!(
                    "{name} has no exam servers of its own, so it sits as its district does; change the district, give time in the hall, or annul the sitting at this exam centre by an order and plan a resit"
                )));
            }
            if self.has_exam_since(*site, exam).is_none() {
                return Err(Rejection::NotPossible(format!(
                    "nobody sits sitting {id} at {name}; leave it out"
                )));
            }
        }
        Ok(())
    }

    /// Returns the sitting that a resit would create, with 0 as its number, without creating it. Fails if the resit
    /// would be rejected.
    pub fn plan_resit(&self, resit: &NewResit, now: Instant) -> Result<Sitting, Rejection> {
        self.check_exam_act(&Act::Resit(resit.clone()))?;
        self.registry.plan_resit(resit, now)
    }

    /// Returns the other sittings that overlap in time with `own`, each with the candidates who are in both. `own` has
    /// one sitting's times in some districts.
    pub fn overlaps(&self, own: &[Terms<'_>]) -> Vec<(&Sitting, Vec<CandidateId>)> {
        self.registry.overlaps(own, Clashes::NotWithdrawn)
    }

    /// Returns the candidates who sit under `terms`, in ascending order. For a district, that excludes the venues that
    /// [`Self::all_terms`] lists separately.
    pub fn members(&self, terms: &Terms<'_>) -> Vec<CandidateId> {
        self.registry
            .members(terms)
            .into_iter()
            .map(CandidateId)
            .collect()
    }

    /// Returns the secret for a site's hall and telephone codes, once the site's feed has one.
    pub fn telephone_key(&self, site: impl Into<Site>) -> Option<Hash> {
        self.registry.telephone_key(site.into()).map(|(_, key)| key)
    }

    /// Whether `change`, which a node of this site reports, is neither known to the centre nor already recorded as
    /// lost.
    pub fn lacks(&self, site: impl Into<Site>, change: &LostChange) -> bool {
        self.registry.lacks(site.into(), change)
    }

    /// Returns a site's amendment of a sitting, merged with the changes that the centre lost in a restore and the
    /// site's nodes still have.
    pub fn with_lost(&self, sitting: &Sitting, site: impl Into<Site>) -> Amendment {
        self.registry.with_lost(sitting, site.into())
    }

    /// Returns the sites whose nodes have a change to this sitting that the centre lost in a restore.
    pub fn sites_with_lost(&self, sitting: &Sitting) -> impl Iterator<Item = Site> {
        let lost = self
            .registry
            .lost_amendments(self.registry.original_of(sitting.id));
        lost.map(|(site, _)| site)
    }

    /// Returns the sittings that the centre lost in a restore, wholly or only a change to them, and that nodes still
    /// have.
    pub fn lost_sittings(&self) -> impl Iterator<Item = &Sitting> {
        let amendments = &self.registry.amendments;
        let in_districts = amendments.lost.iter().map(|((id, _), _)| *id);
        let at_venues = amendments.venues.lost.iter().map(|((id, _), _)| *id);
        let changed: BTreeSet<SittingId> = in_districts.chain(at_venues).collect();
        changed
            .into_iter()
            .filter_map(|id| self.sitting(id))
            .chain(self.registry.lost.values())
    }
}
