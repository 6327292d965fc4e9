//! What a change to a sitting does to the times at which its papers are released.

use std::collections::BTreeMap;

use protocol::{amendment::Amendment, ids::PaperRef, site::Site, sitting::Sitting, time::Instant};

use super::{ChangePlan, Registry, Terms};

/// A reserve that replaces a released paper is released so long before the opening.
const RESERVE_LEAD_MS: i64 = 15 * 60_000;

impl Registry {
    /// A scheduled release keeps its distance from the first opening of its paper, in whichever sitting and site that is.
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
            let sittings = self.sittings.values().filter(|row| row.sitting.paper == paper);
            let all = sittings.flat_map(|row| {
                // A venue's first change sets it apart.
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

    /// A reserve takes over the release of the paper that it replaces, unless it has an earlier one.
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
            // A withdrawal has deleted the schedule.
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
