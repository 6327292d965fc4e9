//! A sitting as it stands in one district or venue: its plan, with all that was changed since. Whoever asks when a sitting is open, or for whom,
//! asks here and not the plan.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    amendment::{Amendment, Replacement},
    exam::{self, ExamId},
    ids::{CandidateId, DistrictId, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use roaring::{MultiOps, RoaringBitmap};

use super::{Registry, rows::AmendmentRow};
use crate::tables::cohorts::Group;

/// One sitting in one district, or at one venue.
#[derive(Debug, Clone, Copy)]
pub struct Terms<'a> {
    /// As it was planned; its times may no longer hold.
    pub planned: &'a Sitting,
    /// It need not be one of the sitting's.
    pub district: DistrictId,
    /// That district, or a venue in it. The venue need not have nodes.
    pub site: Site,
    /// What the board has changed here. At a venue, that is its own changes together with its district's.
    pub amendment: &'a Amendment,
    /// The sitting that this is a reserve of, or else itself.
    pub original: SittingId,
    /// Whether its paper was withdrawn.
    pub is_withdrawn: bool,
    /// The candidates of a resit.
    pub named: Option<&'a BTreeSet<CandidateId>>,
    /// `None` for a sitting by batch.
    pub exam: Option<ExamId>,
    /// The sitting of those in the exam and district who were given none.
    pub default_sitting: Option<SittingId>,
}

impl Terms<'_> {
    /// From when an attempt may begin.
    pub fn opens(&self) -> Instant {
        self.amendment.opens(self.planned)
    }

    /// Until when an attempt may begin.
    pub fn closes(&self) -> Instant {
        self.amendment.closes(self.planned)
    }

    /// The latest deadline of somebody who has no extra time of their own.
    pub fn ends(&self) -> Instant {
        self.closes().plus_ms(self.amendment.time.more_ms.into())
    }

    /// Whether it opens within `ahead_ms`, or somebody may still sit it. Extra time is at most the duration again.
    pub fn is_near(&self, ahead_ms: i64, at: Instant) -> bool {
        self.opens() <= at.plus_ms(ahead_ms) && at < self.ends().plus_ms(self.planned.duration_ms.into())
    }

    /// Whether this is the paper that is sat here, among an original and its reserves.
    pub fn is_selected(&self) -> bool {
        self.amendment.selects(self.original, self.planned.id)
    }

    /// Whether the board has cancelled it here.
    pub fn is_cancelled(&self) -> bool {
        self.amendment.cancelled.is_some()
    }

    /// Whether candidates can begin it while it is open.
    pub fn takes_place(&self) -> bool {
        self.is_selected() && !self.is_cancelled() && !self.is_withdrawn
    }

    /// Whether it is meant for this candidate of the district, on whichever paper.
    pub fn includes(&self, candidate: CandidateId, group: Group<&str>) -> bool {
        self.admits(group) && self.named.is_none_or(|named| named.contains(&candidate))
    }

    /// The same for a whole group, but for the names of a resit. That may take people from all of its exam's sittings.
    pub fn admits(&self, group: Group<&str>) -> bool {
        match group {
            Group::Batch(batch) => self.planned.includes(self.district, batch),
            Group::Exam(exam, own) => {
                self.exam == Some(exam)
                    && self.planned.districts.contains(&self.district)
                    && (self.named.is_some() || own.or(self.default_sitting) == Some(self.original))
            }
        }
    }

    /// Its times here, as seats are planned by them.
    pub fn shift(&self) -> exams::Shift {
        exams::Shift {
            sitting: self.original,
            district: self.district,
            opens: self.opens(),
            ends: self.ends(),
            duration_ms: self.planned.duration_ms,
        }
    }
}

impl Registry {
    pub(crate) fn terms<'a>(&'a self, planned: &'a Sitting, site: impl Into<Site>) -> Terms<'a> {
        let (original, site) = (self.original_of(planned.id), site.into());
        let exam = planned.exam();
        // A plan that is being checked is not among the sittings yet.
        let new = Some((original, false)).filter(|_| !self.sittings.contains(&original));
        Terms {
            planned,
            district: site.district,
            site,
            exam,
            default_sitting: exam
                .and_then(|exam| exam::default_sitting(self.shifts_in(exam, site).chain(new))),
            amendment: self.amendment(original, site),
            original,
            is_withdrawn: self.consent.withdrawals.contains(&planned.paper),
            named: self
                .amendments
                .replacements
                .get(&original)
                .and_then(Replacement::candidates),
        }
    }

    /// The terms of the paper that a site sits: the original's, or a reserve's.
    pub(crate) fn selected<'a>(&'a self, original: &'a Sitting, site: impl Into<Site>) -> Terms<'a> {
        let terms = self.terms(original, site);
        let reserve = terms.amendment.reserve.and_then(|id| self.sittings.get(&id));
        reserve.map_or(terms, |row| self.terms(&row.sitting, terms.site))
    }

    /// What a site's nodes get. `None` while nothing was changed there.
    pub(crate) fn amendment_row(&self, original: SittingId, site: Site) -> Option<&AmendmentRow> {
        let own = self.amendments.venues.rows.get(&(original, site));
        own.map(|row| &row.effective)
            .or_else(|| self.amendments.by_district.get(&(original, site.district)))
    }

    pub(super) fn amendment(&self, original: SittingId, site: Site) -> &Amendment {
        self.amendment_row(original, site)
            .map_or(Amendment::NONE, |row| &row.amendment)
    }

    /// An exam's sittings at a site, each with whether it is stopped: cancelled, or its selected paper withdrawn.
    pub(crate) fn shifts_in(&self, exam: ExamId, site: Site) -> impl Iterator<Item = (SittingId, bool)> {
        self.shifts
            .get(&exam)
            .into_iter()
            .flatten()
            .filter_map(move |id| {
                let amendment = self.amendment(*id, site);
                let selected = amendment
                    .reserve
                    .and_then(|id| self.sittings.get(&id))
                    .or_else(|| self.sittings.get(id))?;
                let is_stopped = amendment.cancelled.is_some()
                    || self.consent.withdrawals.contains(&selected.sitting.paper);
                selected
                    .sitting
                    .districts
                    .contains(&site.district)
                    .then_some((*id, is_stopped))
            })
    }

    /// Everybody whose group has the sitting in this district, whether a resit names them or not.
    pub(crate) fn admitted(&self, terms: &Terms<'_>) -> RoaringBitmap {
        self.cohorts
            .of(terms.district, terms.exam)
            .filter(|one| terms.admits(one.group))
            .map(|one| one.ids)
            .union()
    }

    /// Those whom the sitting is for under these terms. Each is a member under one of [`Self::all_terms`], by the venue of their seat.
    pub(crate) fn members(&self, terms: &Terms<'_>) -> RoaringBitmap {
        let seated = |venue| self.cohorts.at_venue(venue, terms.exam?);
        let all = if terms.site.venue.is_some() {
            let cohorts = self.cohorts.of(terms.district, terms.exam);
            let admitted = cohorts.filter(|one| terms.admits(one.group));
            seated(terms.site).map_or_else(RoaringBitmap::new, |ids| {
                admitted.map(|one| one.among(ids)).union()
            })
        } else {
            let apart = self.venues_apart(terms.planned, terms.district);
            self.admitted(terms) - apart.into_iter().filter_map(seated).union()
        };
        match terms.named {
            Some(named) if named.len() as u64 > all.len() => all
                .iter()
                .filter(|id| named.contains(&CandidateId(*id)))
                .collect(),
            Some(named) => named
                .iter()
                .map(|id| id.0)
                .filter(|id| all.contains(*id))
                .collect(),
            None => all,
        }
    }

    /// The terms of a sitting in each of its districts, each followed by those of the venues that may differ from it.
    pub(crate) fn all_terms<'a>(&'a self, planned: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        let sites = planned.districts.iter().flat_map(|district| {
            std::iter::once(Site::from(*district)).chain(self.venues_apart(planned, *district))
        });
        sites.map(|site| self.terms(planned, site))
    }

    /// The terms of each sitting of a site's district, as they stand at the site.
    pub(crate) fn terms_in(&self, site: impl Into<Site>) -> impl Iterator<Item = Terms<'_>> {
        let site = site.into();
        self.sittings_in(site.district)
            .map(move |row| self.terms(&row.sitting, site))
    }

    /// The selected terms that these amendments would change, as they would be.
    pub(crate) fn terms_after<'a>(
        &'a self,
        original: &'a Sitting,
        changed: &'a BTreeMap<Site, Amendment>,
    ) -> Vec<Terms<'a>> {
        let districts = changed.keys().filter(|site| site.venue.is_none());
        let apart = districts.flat_map(|site| self.venues_apart(original, site.district));
        let sites: BTreeSet<Site> = changed.keys().copied().chain(apart).collect();
        let after = |site| {
            let (terms, amendment) = (
                self.selected(original, site),
                self.amendment_after(original.id, site, changed),
            );
            (amendment != terms.amendment).then_some(Terms { amendment, ..terms })
        };
        sites.into_iter().filter_map(after).collect()
    }

    /// See [`Terms::original`].
    pub(crate) fn original_of(&self, sitting: SittingId) -> SittingId {
        self.amendments
            .replacements
            .get(&sitting)
            .and_then(Replacement::reserve_of)
            .unwrap_or(sitting)
    }
}
