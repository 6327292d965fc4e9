//! Counts a sitting's candidates by state, in categories that add up. A stale count is reported as not known, never as
//! current.

use ops_api::{SittingCounts, SittingRow, exam_day::overview::Overview};

use crate::chart::{self, Segment};

#[derive(Default)]
pub(crate) struct Counts {
    pub(crate) expected: u64,
    pub(crate) sitting: u64,
    pub(crate) handed_in: u64,
    pub(crate) waiting: u64,
    /// The number of candidates who have not signed in, and still can. Nobody counts as absent before the sitting
    /// closes.
    pub(crate) not_begun: u64,
    pub(crate) absent: u64,
    pub(crate) not_known: u64,
}

impl Counts {
    /// Adds one district's counts. Hand-ins that have arrived still count when the district is no longer connected.
    pub(crate) fn add(
        &mut self,
        overview: &Overview,
        sitting: &SittingRow,
        district: &str,
        counts: SittingCounts,
    ) {
        let terms = sitting.changed.iter().find(|terms| terms.district == district);
        if terms.is_some_and(|terms| terms.cancelled.is_some()) {
            return;
        }
        // `sitting.closes` is the latest closing time of any district. To get the planned closing time, take any
        // changed district or venue and undo its shift.
        let planned = sitting
            .changed
            .iter()
            .chain(&sitting.changed_venues)
            .next()
            .map_or(sitting.closes, |other| {
                other.closes - other.moved_ms - i64::from(other.late_ms)
            });
        let venues = sitting
            .changed_venues
            .iter()
            .filter(|terms| terms.district == district);
        let closes = venues
            .map(|terms| terms.closes)
            .fold(terms.map_or(planned, |terms| terms.closes), i64::max);
        let is_closed = overview.at >= closes;
        let is_old = overview
            .not_known
            .get(district)
            .is_some_and(|since| counts.open > 0 || since.is_none_or(|since| since < closes));
        self.expected += counts.expected;
        self.handed_in += counts.handed_in;
        let old = if overview.accounted_sittings.contains(&sitting.id) {
            SittingCounts::default()
        } else if is_old {
            counts
        } else {
            old_part(overview, sitting, district)
        };
        // A site can have undelivered answers and stale counts at once, so subtract its undelivered candidates from
        // both `counts` and `old`. Saturate, because the two may have been counted a moment apart.
        let delivered = |of: SittingCounts| {
            (
                of.open - of.open_undelivered,
                of.not_begun - of.not_begun_undelivered,
            )
        };
        let ((open, not_begun), (old_open, old_not_begun)) = (delivered(counts), delivered(old));
        let (open, not_begun) = (
            open.saturating_sub(old_open),
            not_begun.saturating_sub(old_not_begun),
        );
        self.not_known += counts.expected - counts.handed_in - open - not_begun;
        self.sitting += open;
        if is_closed {
            self.absent += not_begun;
        } else {
            let waiting = counts.waiting.saturating_sub(old.waiting).min(not_begun);
            self.waiting += waiting;
            self.not_begun += not_begun - waiting;
        }
    }

    pub(crate) fn segments(&self) -> Vec<Segment> {
        chart::split(&[
            ("sitting", self.sitting),
            ("done", self.handed_in),
            ("waiting", self.waiting),
            ("absent", self.not_begun + self.absent),
            ("unknown", self.not_known),
        ])
    }
}

/// Returns the stale part of a district's counts, which comes from exam centres that are out of contact while others
/// are connected.
fn old_part(overview: &Overview, sitting: &SittingRow, district: &str) -> SittingCounts {
    let found = overview.status.districts.iter().find(|one| one.name == district);
    let mut rows = overview.old_counts.iter();
    rows.find(|row| row.sitting == sitting.id && Some(row.district) == found.map(|one| one.id))
        .map_or_default(|row| row.counts)
}
