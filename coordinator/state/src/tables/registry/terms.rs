//! A sitting's [`Terms`] in one district or venue: its plan with all later changes applied. To learn when a sitting is
//! open or for whom, use [`Terms`] and not the plan.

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

/// The current times, paper and candidates of one sitting, in one district or at one venue.
#[derive(Debug, Clone, Copy)]
pub struct Terms<'a> {
    /// The sitting as it was planned. Its times may have been changed since.
    pub planned: &'a Sitting,
    /// The district, which need not be one of the sitting's districts.
    pub district: DistrictId,
    /// The district's own site, or a venue in the district. The venue need not have nodes.
    pub site: Site,
    /// The board's changes at this site. At a venue, they combine the venue's own changes with its district's.
    pub amendment: &'a Amendment,
    /// The original sitting if this is a reserve, or else this sitting's own number.
    pub original: SittingId,
    pub is_withdrawn: bool,
    /// The named candidates if this is a resit, or else `None`.
    pub named: Option<&'a BTreeSet<CandidateId>>,
    /// The sitting's exam, or `None` for a sitting that admits a batch of the roster instead.
    pub exam: Option<ExamId>,
    /// The sitting that the exam's candidates at this site get if they are assigned to none.
    pub default_sitting: Option<SittingId>,
}

impl Terms<'_> {
    /// Returns the earliest time at which an attempt may begin.
    pub fn opens(&self) -> Instant {
        self.amendment.opens(self.planned)
    }

    /// Returns the end of the window in which an attempt may begin.
    pub fn closes(&self) -> Instant {
        self.amendment.closes(self.planned)
    }

    /// Returns the latest deadline of a candidate who has no personal extra time.
    pub fn ends(&self) -> Instant {
        self.closes().plus_ms(self.amendment.time.more_ms.into())
    }

    /// Whether the sitting opens within `ahead_ms`, or somebody may still be sitting it. It allows for extra time of up
    /// to the sitting's duration.
    pub fn is_near(&self, ahead_ms: i64, at: Instant) -> bool {
        self.opens() <= at.plus_ms(ahead_ms) && at < self.ends().plus_ms(self.planned.duration_ms.into())
    }

    /// Whether candidates at this site sit this sitting's paper, and not that of its original or of another reserve.
    pub fn is_selected(&self) -> bool {
        self.amendment.selects(self.original, self.planned.id)
    }

    pub fn is_cancelled(&self) -> bool {
        self.amendment.cancelled.is_some()
    }

    /// Whether candidates can begin the sitting here while it is open: it [is selected](Self::is_selected), and neither
    /// cancelled nor withdrawn.
    pub fn takes_place(&self) -> bool {
        self.is_selected() && !self.is_cancelled() && !self.is_withdrawn
    }

    /// Whether the sitting is for this candidate of the district, even if a reserve paper has replaced it.
    pub fn includes(&self, candidate: CandidateId, group: Group<&str>) -> bool {
        self.admits(group) && self.named.is_none_or(|named| named.contains(&candidate))
    }

    /// Like [`Self::includes`] for a whole group, ignoring the list of a resit's candidates. A resit admits the groups
    /// of all its exam's sittings.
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

    /// Returns the sitting's times at this site, in the form that seat planning uses.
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
        // A plan that is still being checked is not stored yet, so add it to the exam's sittings here.
        let new = (!self.sittings.contains(&original)).then_some((original, false));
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

    /// Returns the [`Terms`] of the sitting that is sat at a site: `original` itself, or one of its reserves.
    pub(crate) fn selected<'a>(&'a self, original: &'a Sitting, site: impl Into<Site>) -> Terms<'a> {
        let terms = self.terms(original, site);
        let reserve = terms.amendment.reserve.and_then(|id| self.sittings.get(&id));
        reserve.map_or(terms, |row| self.terms(&row.sitting, terms.site))
    }

    /// Returns the amendment in a site's feed, or `None` while nothing was changed there.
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

    /// Returns every candidate whose group the sitting admits in this district, whether or not a resit names them.
    pub(crate) fn admitted(&self, terms: &Terms<'_>) -> RoaringBitmap {
        self.cohorts
            .of(terms.district, terms.exam)
            .filter(|one| terms.admits(one.group))
            .map(|one| one.ids)
            .union()
    }

    /// Returns the candidates who have the sitting at the site of `terms`. Each candidate of a sitting belongs to one
    /// entry of [`Self::all_terms`], according to the venue of their seat.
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

    /// Returns a sitting's [`Terms`] in each of its districts. Each district is followed by its venues whose times,
    /// paper or candidates may differ.
    pub(crate) fn all_terms<'a>(&'a self, planned: &'a Sitting) -> impl Iterator<Item = Terms<'a>> {
        let sites = planned.districts.iter().flat_map(|district| {
            std::iter::once(Site::from(*district)).chain(self.venues_apart(planned, *district))
        });
        sites.map(|site| self.terms(planned, site))
    }

    /// Returns the [`Terms`] at `site` of each active sitting in the site's district.
    pub(crate) fn terms_in(&self, site: impl Into<Site>) -> impl Iterator<Item = Terms<'_>> {
        let site = site.into();
        self.sittings_in(site.district)
            .map(move |row| self.terms(&row.sitting, site))
    }

    /// Returns the [`Terms`] that each affected site would have after the amendments in `changed`, for the original or
    /// reserve that is sat there.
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

    /// Returns the original sitting if `sitting` is a reserve, or else `sitting` itself.
    pub(crate) fn original_of(&self, sitting: SittingId) -> SittingId {
        self.amendments
            .replacements
            .get(&sitting)
            .and_then(Replacement::reserve_of)
            .unwrap_or(sitting)
    }
}
