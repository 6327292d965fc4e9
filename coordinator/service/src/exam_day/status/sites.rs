//! The status of each site, with its nodes and its sittings. The alarm and readiness rules examine one site at a time.

use std::collections::BTreeMap;

use ops_api::{AlarmPlace, NodeStatus, Wan};
use protocol::{
    exam::ExamId,
    ids::{PaperRef, SittingId},
    site::Site,
    time::Instant,
};
use state::State;

use crate::query::counted_sittings;

/// A sitting counts as due from this long before it opens. Anything that it still lacks is then reported as a problem.
const DUE_WITHIN_MS: i64 = 30 * 60_000;

/// The delivery lag from which a site's counts are no longer shown as current.
const LAG_SECONDS_MAX: f64 = 60.0;

/// The status of one site: a district's own nodes, or a venue's nodes.
#[derive(Debug, Default)]
pub(super) struct SiteStatus {
    pub(super) site: Site,
    /// The site's district, and its venue if the site is a venue.
    pub(super) place: AlarmPlace,
    pub(super) nodes: Vec<NodeStatus>,
    /// The names of the nodes that were invited and have not joined yet.
    pub(super) invited: Vec<String>,
    /// The current and upcoming sittings ([`counted_sittings`]) that take place at this site.
    pub(super) sittings: Vec<SiteSitting>,
}

/// A sitting as it applies at one site. This is an owned copy of the relevant parts of [`state::Terms`].
#[derive(Debug)]
pub(super) struct SiteSitting {
    /// The original or the reserve that is sat here.
    pub(super) id: SittingId,
    pub(super) original: SittingId,
    pub(super) exam: Option<ExamId>,
    pub(super) title: String,
    pub(super) paper: PaperRef,
    pub(super) opens: Instant,
    pub(super) closes: Instant,
    pub(super) ends: Instant,
    /// Whether its exam was closed, which can happen before `ends`.
    pub(super) is_closed: bool,
}

/// Groups the [`counted_sittings`] by the sites at which they take place. It iterates over sittings rather than sites,
/// so that earlier years' sittings add no cost per site.
pub(super) fn sittings_by_site(state: &State, now: Instant) -> BTreeMap<Site, Vec<SiteSitting>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for sitting in counted_sittings(state, now) {
        // Readiness and alarms are about the board's exams. An examiner watches her own test.
        if state.is_examiners_exam(sitting.exam()) || state.is_unsupervised_sitting(sitting.id) {
            continue;
        }
        for site in state.sites_of(sitting) {
            let terms = state.terms(sitting, site);
            if terms.takes_place() {
                all.entry(site).or_default().push(SiteSitting {
                    id: sitting.id,
                    original: terms.original,
                    exam: terms.exam,
                    title: sitting.title.clone(),
                    paper: sitting.paper,
                    opens: terms.opens(),
                    closes: terms.closes(),
                    ends: terms.ends(),
                    is_closed: state.is_closed(sitting.id),
                });
            }
        }
    }
    all
}

/// Returns whether a sitting with these times is open, or opens within `DUE_WITHIN_MS`.
pub(super) fn is_due(opens: Instant, ends: Instant, now: Instant) -> bool {
    (opens.plus_ms(-DUE_WITHIN_MS)..ends).contains(&now)
}

/// Converts an age in seconds, such as `last_heard_seconds`, back to an instant.
pub(super) fn seconds_before(now: Instant, seconds: f64) -> Instant {
    now.plus_ms(-(seconds * 1000.0).round() as i64)
}

impl SiteStatus {
    pub(super) fn is_venue(&self) -> bool {
        self.site.venue.is_some()
    }

    pub(super) fn connected(&self) -> impl Iterator<Item = &NodeStatus> {
        self.nodes.iter().filter(|node| node.wan == Wan::Connected)
    }

    /// Returns whether at least one of the site's nodes is connected.
    pub(super) fn is_heard(&self) -> bool {
        self.connected().next().is_some()
    }

    /// Returns the seconds since any of the site's nodes last reported, or `None` if no coordinator remembers a report.
    pub(super) fn silent_seconds(&self) -> Option<f64> {
        let silences = self.nodes.iter().filter_map(|node| node.last_heard_seconds);
        silences.reduce(f64::min)
    }

    /// Returns whether the centre's counts for this site may be stale, because every node is disconnected or lags.
    pub(super) fn is_old(&self) -> bool {
        self.connected().all(|node| node.lag_seconds >= LAG_SECONDS_MAX)
    }

    /// Returns the time up to which the centre has the site's records, or `None` if no node has reported.
    pub(super) fn known_until(&self, now: Instant) -> Option<Instant> {
        let heard = self.nodes.iter().filter(|node| node.last_heard_seconds.is_some());
        Some(seconds_before(
            now,
            heard.map(|node| node.lag_seconds).reduce(f64::min)?,
        ))
    }

    pub(super) fn wan(&self) -> Wan {
        let all = |wan| self.nodes.iter().all(|node| node.wan == wan);
        if all(Wan::Never) {
            Wan::Never
        } else if all(Wan::Connected) {
            Wan::Connected
        } else {
            Wan::Cut
        }
    }

    /// Returns the sittings that can still be begun.
    pub(super) fn coming(&self, now: Instant) -> impl Iterator<Item = &SiteSitting> {
        self.sittings
            .iter()
            .filter(move |one| now < one.closes && !one.is_closed)
    }

    pub(super) fn due(&self, now: Instant) -> impl Iterator<Item = &SiteSitting> {
        self.sittings
            .iter()
            .filter(move |one| is_due(one.opens, one.ends, now) && !one.is_closed)
    }

    /// Returns the alarm location for `sitting` at this site. A reserve is listed under its original's number.
    pub(super) fn place_in(&self, sitting: &SiteSitting) -> AlarmPlace {
        self.place
            .clone()
            .with_sitting(sitting.original.0, &sitting.title)
    }
}

#[cfg(test)]
impl SiteStatus {
    /// Builds Pune's district site. Each element of `nodes` gives the link state of `pune-1`, `pune-2` and so on, and
    /// the seconds since its last report.
    pub(super) fn sample(nodes: &[(Wan, Option<f64>)]) -> Self {
        let node = |(number, (wan, heard)): (u32, &(Wan, Option<f64>))| NodeStatus {
            id: 1,
            name: format!("pune-{number}"),
            wan: *wan,
            last_heard_seconds: *heard,
            acknowledged: 0,
            delivered: 0,
            lag_seconds: 0.0,
            version: String::new(),
            not_ready: Vec::new(),
            certificate_days: None,
            replicated: None,
            slow_line: None,
            missing_sittings: Vec::new(),
        };
        Self {
            place: AlarmPlace::district(1, "pune"),
            nodes: (1..).zip(nodes).map(node).collect(),
            ..Self::default()
        }
    }
}
