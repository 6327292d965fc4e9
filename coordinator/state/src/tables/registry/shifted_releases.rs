//! Computes how a change to a sitting moves the scheduled releases of its papers.

use std::collections::BTreeMap;

use protocol::{amendment::Amendment, ids::PaperRef, site::Site, sitting::Sitting, time::Instant};

use super::{ChangePlan, Registry, Terms};

/// A reserve paper that replaces a released or withdrawn paper is released this long before the sitting opens.
const RESERVE_LEAD_MS: i64 = 15 * 60_000;

impl Registry {
    /// Returns the new release times that `amendments` imply. A scheduled release stays the same length of time before
    /// its paper's first opening, in any sitting and at any site. `None` means that no opening remains.
    pub(super) fn shifted_releases(
        &self,
        original: &Sitting,
        amendments: &BTreeMap<Site, Amendment>,
        now: Instant,
    ) -> BTreeMap<PaperRef, Option<Instant>> {
        let shifted = |paper: PaperRef| {
            let schedule = self
                .consent
                .schedules
                .get(&paper)
                .filter(|_| !self.releases.contains(&paper))?;
            let sittings = self
                .sittings_on_any_version(paper.paper)
                .filter(|row| row.sitting.paper == paper);
            let all = sittings.flat_map(|row| {
                // Include the changed sites, because `all_terms` does not list a venue before its first change.
                let sites = amendments
                    .keys()
                    .filter(|_| self.original_of(row.sitting.id) == original.id);
                self.all_terms(&row.sitting).chain(
                    sites
                        .map(|site| self.terms(&row.sitting, *site))
                        .collect::<Vec<_>>(),
                )
            });
            let coming: Vec<Terms<'_>> = all
                .filter(|terms| terms.takes_place() && now < terms.closes())
                .collect();
            let opens_then = |terms: &Terms<'_>| {
                let amendment = if terms.original == original.id {
                    self.amendment_after(original.id, terms.site, amendments)
                } else {
                    terms.amendment
                };
                amendment
                    .cancelled
                    .is_none()
                    .then(|| amendment.opens(terms.planned))
            };
            let (before, after) = (
                coming.iter().map(Terms::opens).min()?,
                coming.iter().filter_map(opens_then).min(),
            );
            (after != Some(before)).then(|| {
                (
                    paper,
                    after.map(|after| schedule.at.plus_ms(after.since_ms(before)).max(now)),
                )
            })
        };
        let sittings = std::iter::once(original).chain(self.reserves_of(original.id));
        sittings.filter_map(|sitting| shifted(sitting.paper)).collect()
    }

    /// Returns the release time that a reserve paper inherits from the paper that it replaces. Returns `None` if there
    /// is none, or if the reserve is already released or is scheduled for that time or earlier.
    pub(super) fn reserve_release(
        &self,
        original: &Sitting,
        plan: &ChangePlan,
        reserve: PaperRef,
        now: Instant,
    ) -> Option<Instant> {
        let scheduled = |paper| self.consent.schedules.get(&paper).map(|row| row.at);
        let due = plan.amendments.keys().filter_map(|site| {
            let replaced = self.selected(original, *site);
            // A released or withdrawn paper has no schedule to inherit, because a withdrawal deletes it.
            if self.releases.contains(&replaced.planned.paper) || replaced.is_withdrawn {
                Some(replaced.opens().plus_ms(-RESERVE_LEAD_MS).max(now))
            } else {
                scheduled(replaced.planned.paper)
            }
        });
        due.min()
            .filter(|at| !self.releases.contains(&reserve) && scheduled(reserve).is_none_or(|own| *at < own))
    }
}
