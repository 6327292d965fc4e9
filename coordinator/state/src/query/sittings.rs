//! Sittings as they stand after the board's changes.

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
    /// A sitting as it stands in one district, or at one venue.
    pub fn terms<'a>(&'a self, sitting: &'a Sitting, site: impl Into<Site>) -> Terms<'a> {
        self.registry.terms(sitting, site)
    }

    /// A sitting as it stands for one candidate: at the venue of their seat, whether or not that has nodes. `district` is the one that
    /// [`Self::person`] gives them.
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

    /// A sitting as it stands anywhere: each district, followed by its venues that may differ. Ask this whether something holds in any or
    /// all places.
    pub fn all_terms<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        self.registry.all_terms(sitting)
    }

    /// A sitting as it stands in each of its districts, for a list by district.
    pub fn district_terms<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        sitting
            .districts
            .iter()
            .map(|district| self.terms(sitting, *district))
    }

    /// A sitting as it stands at each venue where the board has changed it by name.
    pub fn venue_terms<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        let venues = self
            .registry
            .changed_venues(self.registry.original_of(sitting.id));
        venues.map(|site| self.terms(sitting, site))
    }

    /// Each sitting of a site's district, as it stands at the site.
    pub fn terms_in(&self, site: impl Into<Site>) -> impl Iterator<Item = Terms<'_>> {
        self.registry.terms_in(site)
    }

    /// The terms of the paper that a site sits: the original's, or a reserve's.
    pub fn selected<'a>(&'a self, original: &'a Sitting, site: impl Into<Site>) -> Terms<'a> {
        self.registry.selected(original, site)
    }

    /// The selected terms that a plan changes, as they would be.
    pub fn terms_after<'a>(&'a self, original: &'a Sitting, plan: &'a ChangePlan) -> Vec<Terms<'a>> {
        self.registry.terms_after(original, &plan.amendments)
    }

    /// The latest [`Terms::ends`] of any site, also by changes that only its nodes still hold.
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

    /// Whether a sitting's attempts may leave memory: it closed before that instant, or its sheets count in their place.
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

    /// The sitting with this number or, for a reserve, its original.
    pub fn original_of(&self, sitting: SittingId) -> Result<&Sitting, Rejection> {
        self.registry.known_sitting(self.registry.original_of(sitting))
    }

    /// All sittings but the reserves.
    pub fn originals(&self) -> impl Iterator<Item = &Sitting> {
        self.sittings()
            .filter(|one| self.registry.original_of(one.id) == one.id)
    }

    /// The reserves of a sitting, the oldest first.
    pub fn reserves_of(&self, original: SittingId) -> impl Iterator<Item = &Sitting> {
        self.registry.reserves_of(original)
    }

    /// How a reserve or a resit stands to its original.
    pub fn replacement(&self, sitting: SittingId) -> Option<&Replacement> {
        self.registry.amendments.replacements.get(&sitting)
    }

    /// The attempt that a candidate began on the original's paper or on a reserve, without its answers. Of two, the reserve's.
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

    /// All that a change would do now at these venues or, without any, in its districts. Or why it would be rejected.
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

    /// Only a venue's own nodes can follow a change that the rest of the district lacks.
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

    /// The sitting that a resit would be, with the number 0, or why it would be rejected.
    pub fn plan_resit(&self, resit: &NewResit, now: Instant) -> Result<Sitting, Rejection> {
        self.check_exam_act(&Act::Resit(resit.clone()))?;
        self.registry.plan_resit(resit, now)
    }

    /// The other sittings at the time of one, each with the candidates who have both. `own` are that one's terms in some districts.
    pub fn overlaps(&self, own: &[Terms<'_>]) -> Vec<(&Sitting, Vec<CandidateId>)> {
        self.registry.overlaps(own, Clashes::NotWithdrawn)
    }

    /// Those whom a sitting is for under these terms, by number. A district's leave out the venues that [`Self::all_terms`] sets apart.
    pub fn members(&self, terms: &Terms<'_>) -> Vec<CandidateId> {
        self.registry
            .members(terms)
            .into_iter()
            .map(CandidateId)
            .collect()
    }

    /// The secret of a site's hall and telephone codes, once its feed has one.
    pub fn telephone_key(&self, site: impl Into<Site>) -> Option<Hash> {
        self.registry.telephone_key(site.into()).map(|(_, key)| key)
    }

    /// Whether a node of this site shows a change that the centre neither has nor has noted as lost.
    pub fn lacks(&self, site: impl Into<Site>, change: &LostChange) -> bool {
        self.registry.lacks(site.into(), change)
    }

    /// A site's amendment with what only its nodes still hold.
    pub fn with_lost(&self, sitting: &Sitting, site: impl Into<Site>) -> Amendment {
        self.registry.with_lost(sitting, site.into())
    }

    /// The sites whose nodes hold a change to this sitting that the centre has lost.
    pub fn sites_with_lost(&self, sitting: &Sitting) -> impl Iterator<Item = Site> {
        let lost = self
            .registry
            .lost_amendments(self.registry.original_of(sitting.id));
        lost.map(|(site, _)| site)
    }

    /// Sittings that nodes hold and this cluster has lost, and those of which it has lost a change.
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
