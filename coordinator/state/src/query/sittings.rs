//! Sittings as they stand after the board's changes.

use std::collections::BTreeSet;

use protocol::{
    amendment::{Amendment, LostChange, Replacement},
    hash::Hash,
    ids::{AttemptKey, CandidateId, DistrictId, SittingId},
    merge::MergedAttempt,
    roster::Candidate,
    sitting::Sitting,
    time::Instant,
};

use crate::{
    act::{Act, Change, NewResit, SittingChange},
    cohorts::Group,
    registry::{ChangePlan, Clashes, SittingRevision, Terms},
    rejection::Rejection,
    state::State,
};

impl State {
    /// A sitting as it stands in one district.
    pub fn terms<'a>(&'a self, sitting: &'a Sitting, district: DistrictId) -> Terms<'a> {
        self.registry.terms(sitting, district)
    }

    /// A sitting as it stands in each of its districts.
    pub fn all_terms<'a>(&'a self, sitting: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        self.registry.all_terms(sitting)
    }

    /// Each sitting of a district as it stands there.
    pub fn terms_in(&self, district: DistrictId) -> impl Iterator<Item = Terms<'_>> {
        self.registry.terms_in(district)
    }

    /// The terms of the paper that a district sits: the original's, or a reserve's.
    pub fn selected<'a>(&'a self, original: &'a Sitting, district: DistrictId) -> Terms<'a> {
        self.registry.selected(original, district)
    }

    /// The latest [`Terms::ends`] of any district, also by changes that only its nodes still hold.
    pub fn last_close(&self, sitting: &Sitting) -> Instant {
        let original = self.registry.original_of(sitting.id);
        let (amendments, all) = (
            &self.registry.amendments,
            (original, DistrictId(0))..=(original, DistrictId(u16::MAX)),
        );
        let held = amendments
            .by_district
            .range(all.clone())
            .map(|(_, row)| &row.amendment);
        let unchanged = (held.clone().count() < sitting.districts.len()).then_some(Amendment::NONE);
        let lost = amendments.lost.range(all).map(|(_, amendment)| amendment);
        let ends = held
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
    ) -> Option<(SittingId, &MergedAttempt)> {
        let sittings = std::iter::once(original).chain(self.reserves_of(original).map(|reserve| reserve.id));
        let attempts =
            sittings.filter_map(|sitting| Some((sitting, self.progress(AttemptKey { sitting, candidate })?)));
        attempts.filter(|(_, attempt)| attempt.started.is_some()).last()
    }

    /// The changes to a sitting, the oldest first.
    pub fn revisions_of(&self, original: SittingId) -> impl Iterator<Item = &SittingRevision> {
        self.registry.amendments.revisions_of(original)
    }

    /// All that a change would do now, or why it would be rejected.
    pub fn plan_change(&self, change: &SittingChange, now: Instant) -> Result<ChangePlan, Rejection> {
        self.check_exam_act(&Act::ChangeSitting(change.clone()))?;
        let plan = self.registry.plan_change(change, now)?;
        if matches!(change.change, Change::Move(_)) {
            self.check_exam_move(&plan)?;
        }
        Ok(plan)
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

    /// Those whom a sitting is for in one district, by number.
    pub fn members(&self, terms: &Terms<'_>) -> Vec<CandidateId> {
        self.registry
            .members(terms)
            .into_iter()
            .map(CandidateId)
            .collect()
    }

    /// The secret of a district's telephone codes, once its feed has one.
    pub fn telephone_key(&self, district: DistrictId) -> Option<Hash> {
        self.registry
            .amendments
            .telephone_keys
            .get(&district)
            .map(|(_, key)| *key)
    }

    /// Whether a node of this district shows a change that the centre neither has nor has noted as lost.
    pub fn lacks(&self, district: DistrictId, change: &LostChange) -> bool {
        self.registry.lacks(district, change)
    }

    /// A district's amendment with what only its nodes still hold.
    pub fn with_lost(&self, sitting: &Sitting, district: DistrictId) -> Amendment {
        self.registry.with_lost(sitting, district)
    }

    /// Sittings that nodes hold and this cluster has lost, and those of which it has lost a change.
    pub fn lost_sittings(&self) -> impl Iterator<Item = &Sitting> {
        let changed: BTreeSet<SittingId> = self
            .registry
            .amendments
            .lost
            .iter()
            .map(|((id, _), _)| *id)
            .collect();
        changed
            .into_iter()
            .filter_map(|id| self.sitting(id))
            .chain(self.registry.lost.values())
    }
}
