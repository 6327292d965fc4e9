//! Sittings that nodes have but the centre has lost, because it was restored from an older backup. No other sitting may
//! get a lost sitting's number, or the lost sitting's answers would count in it. The lost plan is kept, so that an
//! operator can recover it. The same applies to lost changes to a sitting, which its nodes keep following meanwhile.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    amendment::{Amendment, LostChange, Replacement},
    gate::VersionRange,
    ids::{DistrictId, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};

use super::{
    Clashes, Registry, ScheduleRow,
    change_rules::check_amendment,
    venue_amendments::{effective, everywhere},
};
use crate::model::{
    bounds::{DISTRICTS_MAX, RESIT_CANDIDATES_MAX, TITLE_BYTES_MAX, count_within, text},
    effects::{Changes, Outcome},
    rejection::Rejection,
};

impl Registry {
    /// Whether this sitting number is taken, by an existing sitting or by a lost one.
    pub(crate) fn has_number(&self, id: SittingId) -> bool {
        self.sittings.contains(&id) || self.lost.contains(&id)
    }

    /// Records the lost sittings that nodes report. Only the first report of each number is kept.
    pub(crate) fn note_lost(
        &mut self,
        sittings: &[Sitting],
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        // Ignore implausibly high numbers, so that a node cannot exhaust the sitting numbers.
        let furthest = self
            .counters()
            .sitting
            .0
            .saturating_add(self.capacity().sittings as u32);
        for sitting in sittings {
            text("the sitting's title", &sitting.title, TITLE_BYTES_MAX)?;
            self.check_batch(&sitting.batch)?;
            count_within("districts of a sitting", sitting.districts.len(), DISTRICTS_MAX)?;
        }
        for sitting in sittings.iter().filter(|sitting| sitting.id.0 <= furthest) {
            if self.has_number(sitting.id) || self.lost.len() >= self.capacity().sittings {
                continue;
            }
            self.lost.put(changes, sitting.id, sitting.clone());
            self.count(changes, |counters| {
                counters.sitting = counters.sitting.max(sitting.id);
            });
        }
        Ok(Outcome::Done)
    }

    /// Whether `change` is neither known to the centre nor already recorded as lost. A node can report changes only for
    /// its own site.
    pub(crate) fn lacks(&self, site: Site, change: &LostChange) -> bool {
        let district = site.district;
        let held_there = |id| {
            self.known_sitting(id)
                .ok()
                .or_else(|| self.lost.get(&id))
                .filter(|one| one.districts.contains(&district))
        };
        match change {
            LostChange::Replacement(sitting, replacement) => {
                sitting.districts.contains(&district)
                    && !self.has_number(sitting.id)
                    && replacement.original() < sitting.id
            }
            LostChange::Amendment(shown) => held_there(shown.sitting).is_some_and(|sitting| {
                sitting.order_secret == shown.order_secret
                    && self.original_of(sitting.id) == sitting.id
                    && (site.venue.is_none() || sitting.exam().is_some())
                    && !self.with_lost(sitting, site).includes(&shown.amendment)
            }),
        }
    }

    /// Returns the amendment that a site's nodes have reported and the centre lacks.
    fn lost_at(&self, original: SittingId, site: Site) -> Option<&Amendment> {
        match site.venue {
            Some(_) => self.amendments.venues.lost.get(&(original, site)),
            None => self.amendments.lost.get(&(original, site.district)),
        }
    }

    /// Returns a sitting's lost amendments at all sites, districts first.
    pub(crate) fn lost_amendments(&self, original: SittingId) -> impl Iterator<Item = (Site, &Amendment)> {
        let districts = self
            .amendments
            .lost
            .range((original, DistrictId(0))..=(original, DistrictId(u16::MAX)));
        let venues = self.amendments.venues.lost.range(everywhere(original));
        let districts = districts.map(|((_, district), lost)| (Site::from(*district), lost));
        districts.chain(venues.map(|((_, site), lost)| (*site, lost)))
    }

    /// Returns a site's amendment as its nodes have it, including lost changes.
    pub(crate) fn with_lost(&self, sitting: &Sitting, site: Site) -> Amendment {
        let original = self.original_of(sitting.id);
        let lost = self.lost_at(original, site).unwrap_or(Amendment::NONE);
        self.amendment(original, site).join(lost)
    }

    /// Deletes the records of lost amendments that the centre has regained.
    pub(super) fn forget_regained(&mut self, original: SittingId, changes: &mut Changes) {
        let regained = self
            .lost_amendments(original)
            .filter(|(site, lost)| self.amendment(original, *site).includes(lost));
        for site in regained.map(|(site, _)| site).collect::<Vec<_>>() {
            match site.venue {
                Some(_) => self.amendments.venues.lost.remove(changes, &(original, site)),
                None => self.amendments.lost.remove(changes, &(original, site.district)),
            }
        }
    }

    /// Returns the amendments to write when a lost sitting is recovered. An amendment from a venue's nodes is
    /// attributed wholly to that venue, because they cannot tell which part came from the district.
    fn regained(&self, planned: &Sitting, at: Instant) -> BTreeMap<Site, Amendment> {
        let (original, rows) = (planned.id, &self.amendments.venues.rows);
        let lost = self.lost_amendments(original).map(|(site, _)| site);
        let (districts, venues): (Vec<_>, Vec<_>) = lost.partition(|site| site.venue.is_none());
        let mut all: BTreeMap<_, _> = districts
            .into_iter()
            .map(|site| (site, self.with_lost(planned, site)))
            .collect();
        for venue in venues
            .into_iter()
            .chain(self.changed_venues(original))
            .collect::<BTreeSet<_>>()
        {
            let own = rows
                .get(&(original, venue))
                .map_or(Amendment::NONE, |row| &row.own);
            let parts = [self.amendment_after(original, venue.of_district(), &all), own];
            let held = self.with_lost(planned, venue);
            // If the venue has no row, its nodes are about to receive the district's amendment unchanged.
            let sum = if rows.contains(&(original, venue)) {
                effective(planned, &held, parts, at)
            } else {
                held.join(parts[0])
            };
            if sum != *self.amendment_after(original, venue, &all) {
                all.insert(venue, sum);
            }
        }
        all
    }

    pub(crate) fn note_lost_change(
        &mut self,
        site: Site,
        change: &LostChange,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        match change {
            _ if !self.lacks(site, change) => {}
            LostChange::Amendment(shown) => {
                let lost = shown
                    .amendment
                    .join(self.lost_at(shown.sitting, site).unwrap_or(Amendment::NONE));
                check_amendment(&lost)?;
                match site.venue {
                    Some(_) => self
                        .amendments
                        .venues
                        .lost
                        .put(changes, (shown.sitting, site), lost),
                    None => self
                        .amendments
                        .lost
                        .put(changes, (shown.sitting, site.district), lost),
                }
            }
            LostChange::Replacement(sitting, replacement) => {
                let named = replacement.candidates().into_iter().flatten();
                count_within("candidates of one resit", named.count(), RESIT_CANDIDATES_MAX)?;
                self.note_lost(std::slice::from_ref(sitting), changes)?;
                if self.lost.contains(&sitting.id) {
                    self.amendments
                        .replacements
                        .put(changes, sitting.id, replacement.clone());
                }
            }
        }
        Ok(Outcome::Done)
    }

    /// Restores all that was lost of a sitting: its plan, its reserves and its changes.
    pub(crate) fn take_back_sitting(
        &mut self,
        id: SittingId,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let original = self.original_of(id);
        let planned = self
            .lost
            .get(&original)
            .map_or_else(|| self.known_sitting(original), Ok)?
            .clone();
        let amendments = self.regained(&planned, at);
        let lost: Vec<Sitting> = self
            .lost
            .values()
            .filter(|one| self.original_of(one.id) == original)
            .cloned()
            .collect();
        for sitting in &lost {
            let replacement = self.amendments.replacements.get(&sitting.id);
            if let Some(Replacement::Resit { original, .. }) = replacement {
                self.known_sitting(*original)?;
            }
            // Skip the overlap check for a closed sitting: nobody can begin it, and its answers must count even if it
            // was planned again since. Also skip it for a reserve, a resit or a changed sitting, whose plan does not
            // show when it is sat or by whom.
            if sitting.closes <= at || replacement.is_some() || !amendments.is_empty() {
                self.check_sitting(&sitting.clone().into())?;
            } else {
                self.may_be_planned(
                    &sitting.clone().into(),
                    &VersionRange::default(),
                    Clashes::NotWithdrawn,
                )?;
            }
        }
        // Never move a release earlier: only officers may do that, and this change comes from a node's report.
        for (paper, at) in self.shifted_releases(&planned, &amendments, at) {
            match (self.consent.schedules.get(&paper).cloned(), at) {
                (Some(earlier), Some(at)) => self.consent.schedules.put(
                    changes,
                    paper,
                    ScheduleRow {
                        at: at.max(earlier.at),
                        ..earlier
                    },
                ),
                _ => self.consent.schedules.remove(changes, &paper),
            }
        }
        for sitting in lost {
            self.lost.remove(changes, &sitting.id);
            self.place_planned(sitting, VersionRange::default(), changes);
        }
        self.amend(original, amendments, BTreeMap::new(), changes);
        Ok(Outcome::Sitting(id))
    }
}
