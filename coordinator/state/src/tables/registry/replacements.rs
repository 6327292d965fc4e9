//! Reserves and resits. Each is a sitting with its own number, so that every sitting has exactly one paper and one
//! answer key.

use std::collections::BTreeSet;

use protocol::{
    amendment::Replacement,
    gate::VersionRange,
    hash::Hash,
    ids::{CandidateId, PaperRef, SittingId},
    sitting::Sitting,
    time::Instant,
};

use super::{Clashes, Registry, Terms};
use crate::model::{
    act::NewResit,
    bounds::{REASON_BYTES_MAX, RESIT_CANDIDATES_MAX, count_within, text},
    command::NewSitting,
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    pub(crate) fn plan_with_reserve(
        &mut self,
        new: &NewSitting,
        versions: &VersionRange,
        reserve: PaperRef,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        self.check_reserve(reserve)?;
        if reserve == new.paper {
            return Err(Rejection::Invalid(format!(
                "paper {reserve} cannot be its own reserve; name another"
            )));
        }
        count_within("sittings", self.sittings.len() + 2, self.capacity().sittings)?;
        let planned = self.plan_sitting(new, versions, Clashes::NotWithdrawn, changes)?;
        self.place_reserve(self.counters().sitting, reserve, changes)?;
        Ok(planned)
    }

    pub(super) fn check_reserve(&self, paper: PaperRef) -> Result<(), Rejection> {
        if self.consent.withdrawals.contains(&paper) {
            return Err(Rejection::Withdrawn(paper));
        }
        self.known_paper(paper).map(drop)
    }

    /// The reserves of a sitting, the oldest first.
    pub(crate) fn reserves_of(&self, original: SittingId) -> impl Iterator<Item = &Sitting> {
        let later = self.amendments.replacements.range(original..);
        let reserves = later.filter(move |(_, one)| one.reserve_of() == Some(original));
        reserves.filter_map(|(id, _)| self.known_sitting(*id).ok())
    }

    pub(super) fn place_reserve(
        &mut self,
        original: SittingId,
        paper: PaperRef,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let reserve = Sitting {
            paper,
            ..self.known_sitting(original)?.clone()
        };
        self.place_replacement(reserve, Replacement::Reserve { original }, changes);
        Ok(())
    }

    /// Validates a resit, and returns the sitting that it would create, with 0 as its number.
    pub(crate) fn plan_resit(&self, new: &NewResit, now: Instant) -> Result<Sitting, Rejection> {
        text("the reason", &new.reason, REASON_BYTES_MAX)?;
        count_within(
            "candidates of one resit",
            new.candidates.len(),
            RESIT_CANDIDATES_MAX,
        )?;
        self.check_reserve(new.paper)?;
        if new.closes <= now {
            return Err(Rejection::Invalid(
                "the resit would be closed already; give later times".into(),
            ));
        }
        let original = self.known_sitting(new.original);
        let exam = original.as_ref().ok().and_then(|original| original.exam());
        let cohorts: Vec<_> = self
            .cohorts
            .iter()
            .filter(|cohort| cohort.group.exam() == exam)
            .collect();
        let district = |id: &CandidateId| {
            let cohort = cohorts.iter().find(|cohort| cohort.has(*id));
            cohort
                .map(|cohort| cohort.district)
                .ok_or(Rejection::UnknownCandidate(*id))
        };
        let districts: BTreeSet<_> = new.candidates.iter().map(district).collect::<Result<_, _>>()?;
        let original = original?;
        let resit = Sitting {
            id: SittingId(0),
            title: new.title.clone(),
            paper: new.paper,
            opens: new.opens,
            closes: new.closes,
            districts: districts.into_iter().collect(),
            // A resit of an exam's sitting belongs to the same exam.
            batch: exam.map_or_default(|_| original.batch.clone()),
            ..original.clone()
        };
        self.check_sitting(&resit.clone().into())?;
        let terms: Vec<_> = self
            .all_terms(&resit)
            .map(|terms| Terms {
                named: Some(&new.candidates),
                ..terms
            })
            .collect();
        self.check_overlap(&terms, Clashes::NotWithdrawn)?;
        Ok(resit)
    }

    pub(super) fn place_resit(
        &mut self,
        new: &NewResit,
        now: Instant,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let mut resit = self.plan_resit(new, now)?;
        // Derive a new secret, so that the questions come in a different order even on the same paper.
        resit.order_secret =
            Hash(*blake3::keyed_hash(resit.order_secret.as_bytes(), &now.0.to_be_bytes()).as_bytes());
        let replacement = Replacement::Resit {
            original: self.original_of(new.original),
            candidates: new.candidates.clone(),
        };
        self.place_replacement(resit, replacement, changes);
        Ok(())
    }

    fn place_replacement(&mut self, sitting: Sitting, replacement: Replacement, changes: &mut Changes) {
        let id = self.next_sitting(changes);
        self.amendments.replacements.put(changes, id, replacement);
        self.place_planned(Sitting { id, ..sitting }, VersionRange::default(), changes);
    }
}
