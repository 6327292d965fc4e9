//! Changes to a sitting at single venues. Like a district's nodes, a venue's nodes receive one amendment, which
//! combines the district's changes with the venue's own. That combined amendment only grows, so nodes and telephone
//! codes need not know about the two parts.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    amendment::{Amendment, BOARD_TIME_MS_MAX},
    ids::{DistrictId, SittingId},
    site::{Site, VenueId},
    sitting::Sitting,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use super::{Registry, rows::AmendmentRow};
use crate::storage::{any_table::tables, row::Number, table::Table};

tables! {
    pub(crate) struct VenueAmendments {
        /// The venues' amendments. A venue without a row has its district's amendment. A row is kept when the venue
        /// loses its nodes.
        pub(crate) rows: Table<(SittingId, Site), VenueRow> = Table::new(130_u8),
        /// The changes to sittings that a venue's nodes have and `rows` lacks, because the centre lost them in a
        /// restore.
        pub(crate) lost: Table<(SittingId, Site), Amendment> = Table::new(131_u8),
        /// The venues that each change in a sitting's history names.
        pub(crate) named: Table<(SittingId, Number), BTreeSet<Site>> = Table::new(132_u8),
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct VenueRow {
    /// The changes that were decided for this venue alone.
    pub(crate) own: Amendment,
    /// The combined amendment that the venue's nodes receive.
    pub(crate) effective: AmendmentRow,
}

/// Returns the key range that covers one sitting at all venues.
pub(super) fn everywhere(sitting: SittingId) -> std::ops::RangeInclusive<(SittingId, Site)> {
    *within(sitting, DistrictId(0)).start()..=*within(sitting, DistrictId(u16::MAX)).end()
}

/// Returns the key range that covers one sitting at the venues of one district.
pub(super) fn within(
    sitting: SittingId,
    district: DistrictId,
) -> std::ops::RangeInclusive<(SittingId, Site)> {
    let venue = Some(VenueId(u64::MAX));
    (sitting, district.into())..=(sitting, Site { district, venue })
}

/// Returns an amendment's three durations in milliseconds. At a venue, each is the sum of the district's and the
/// venue's own.
fn lengths(amendment: &Amendment) -> [u32; 3] {
    [
        amendment.opens_late_ms,
        amendment.time.late_ms,
        amendment.time.more_ms,
    ]
}

fn with_lengths(mut amendment: Amendment, length: impl Fn(usize) -> u32) -> Amendment {
    [
        amendment.opens_late_ms,
        amendment.time.late_ms,
        amendment.time.more_ms,
    ] = std::array::from_fn(length);
    amendment
}

/// Combines `parts` (the district's amendment and the venue's own) into the venue's new effective amendment. The result
/// includes `held`, which is its current one.
pub(super) fn effective(
    planned: &Sitting,
    held: &Amendment,
    parts: [&Amendment; 2],
    now: Instant,
) -> Amendment {
    // A cancelled venue's amendment never changes again, because a publication may quote its reason.
    if held.cancelled.is_some() {
        return held.clone();
    }
    let [district, own] = parts;
    let added = |index: usize| (lengths(district)[index] + lengths(own)[index]).min(BOARD_TIME_MS_MAX);
    let mut sum = with_lengths(district.join(own), added).join(held);
    // Once the venue has opened, perhaps ahead of its district, keep its opening time so that nobody is locked out.
    if held.opens(planned) <= now {
        (sum.moved, sum.opens_late_ms) = (held.moved, held.opens_late_ms);
    }
    sum
}

impl Registry {
    /// Returns a venue's own changes. A delay or added time that was recovered from its nodes after a restore counts as
    /// the venue's own, as far as it exceeds the district's.
    pub(super) fn own_amendment(&self, original: SittingId, venue: Site) -> Amendment {
        let Some(row) = self.amendments.venues.rows.get(&(original, venue)) else {
            return Amendment::default();
        };
        let district = lengths(self.amendment(original, venue.of_district()));
        let (own, all) = (lengths(&row.own), lengths(&row.effective.amendment));
        with_lengths(row.own.clone(), |index| {
            own[index].max(all[index].saturating_sub(district[index]))
        })
    }

    /// Returns the venues that have their own amendment of a sitting.
    pub(crate) fn changed_venues(&self, original: SittingId) -> impl Iterator<Item = Site> {
        self.amendments
            .venues
            .rows
            .range(everywhere(original))
            .map(|((_, site), _)| *site)
    }

    /// Returns the effective amendments of the venues in [`Self::changed_venues`].
    pub(crate) fn venue_amendments(&self, original: SittingId) -> impl Iterator<Item = &Amendment> {
        self.amendments
            .venues
            .rows
            .range(everywhere(original))
            .map(|(_, row)| &row.effective.amendment)
    }

    /// Returns the venues at which a sitting may differ from the rest of their district. A venue's change to another
    /// sitting of the exam counts too, because cancelling that sitting can make this one the default.
    pub(super) fn venues_apart(&self, planned: &Sitting, district: DistrictId) -> BTreeSet<Site> {
        let shifts = planned.exam().and_then(|exam| self.shifts.get(&exam));
        let all = shifts
            .into_iter()
            .flatten()
            .copied()
            .chain([self.original_of(planned.id)]);
        let rows = all.flat_map(|id| self.amendments.venues.rows.range(within(id, district)));
        rows.map(|((_, site), _)| *site).collect()
    }

    /// The amendments of a sitting, in the districts and at the venues that have one.
    pub(crate) fn amendments_of(&self, original: SittingId) -> impl Iterator<Item = (Site, &Amendment)> {
        let districts = (original, DistrictId(0))..=(original, DistrictId(u16::MAX));
        let districts = self.amendments.by_district.range(districts);
        let venues = self.amendments.venues.rows.range(everywhere(original));
        districts
            .map(|((_, district), row)| (Site::from(*district), &row.amendment))
            .chain(venues.map(|((_, site), row)| (*site, &row.effective.amendment)))
    }

    /// Returns the amendment that a site would have after `changed` is stored.
    pub(super) fn amendment_after<'a>(
        &'a self,
        original: SittingId,
        site: Site,
        changed: &'a BTreeMap<Site, Amendment>,
    ) -> &'a Amendment {
        let follows_district = !self.amendments.venues.rows.contains(&(original, site));
        let inherited = || changed.get(&site.of_district()).filter(|_| follows_district);
        changed
            .get(&site)
            .or_else(inherited)
            .unwrap_or_else(|| self.amendment(original, site))
    }

    /// Returns a site's display name, such as `Pune`, or `Modern College (Pune)` for a venue that has or had nodes.
    pub(crate) fn place_name(&self, site: Site) -> String {
        let district = self.district_names([&site.district]);
        match self.sites.rows.get(&site).filter(|_| site.venue.is_some()) {
            Some(row) => format!("{} ({district})", row.venue),
            None => district,
        }
    }
}
