//! Decides whether this node is ready, and if not, why. Readiness is only reported to people and monitoring, and is
//! never used to refuse a candidate.

use std::{
    net::IpAddr,
    sync::{PoisonError, atomic::Ordering},
};

use daemon::machine::{files_alarm, open_files};
use protocol::{
    hash::Hash,
    ids::PaperRef,
    time::Instant,
    wire::{
        centre::{HEALTH_SITTINGS_MAX, Health},
        checkup::{Checkup, STALLING_FAULT},
        preparation::{CLOCK_OFF_MS_MAX, DrillOutcome, Preparation},
    },
};
use store::disk::Disk;

use super::Service;
use crate::{
    attempts::wall,
    clock::{DistrictTime, Doubt},
    feed::Catalogue,
    reason::ReasonKind,
};

/// How long a new node may wait to catch up with an existing peer before it counts as not ready. Catching up takes a
/// moment, or about 5 s if the peer must first be told about this node.
const PEER_AWAITED_AFTER_MS: u64 = 8_000;

impl Service {
    /// Returns the reasons why the node is not ready, as sentences for district IT. A WAN outage is not such a reason.
    pub fn not_ready(&self) -> Vec<String> {
        self.reasons().into_iter().map(|(_, why)| why).collect()
    }

    /// Returns the sentences of [`Self::not_ready`], each with its kind.
    pub(super) fn reasons(&self) -> Vec<(ReasonKind, String)> {
        let of = |kind| move |why: String| (kind, why);
        let deps = self.deps();
        let disk = disk_reasons(deps.attempts.log().disk());
        let mut reasons: Vec<_> = disk.into_iter().map(of(ReasonKind::Disk)).collect();
        reasons.extend(open_files().and_then(files_alarm).map(of(ReasonKind::Other)));
        let catalogue = deps.feed.catalogue();
        if catalogue.has_left {
            let why = "this exam server was removed and serves nobody: join the machine with a new token";
            reasons.push((ReasonKind::Other, why.into()));
        } else if catalogue.district.is_none() {
            let why = "the district's data has not come from the main server yet: check the WAN and link.coordinators, or import a bundle: pariksha-node feed import";
            reasons.push((ReasonKind::Other, why.into()));
        }
        let missing = catalogue
            .papers
            .values()
            .filter(|notice| !deps.feed.has_blob(notice.blob) && !is_only_for_tests(&catalogue, notice.paper))
            .count();
        if missing > 0 {
            let why = format!(
                "{missing} sealed papers have not come yet: they are fetched while the WAN is up, or come with a bundle"
            );
            reasons.push((ReasonKind::Other, why));
        }
        let unmet = deps.feed.not_ready(deps.time.now());
        reasons.extend(unmet.into_iter().map(of(ReasonKind::Other)));
        let too_new = deps.feed.too_new(deps.time.now());
        reasons.extend(too_new.into_iter().map(of(ReasonKind::Version)));
        reasons.extend(self.peer_reason(&catalogue).map(of(ReasonKind::Peer)));
        reasons.extend(clock_reason(&deps.time).map(of(ReasonKind::Clock)));
        reasons.extend(
            deps.renewal
                .status()
                .urgent(deps.time.now())
                .map(of(ReasonKind::Certificate)),
        );
        if let Some(web) = &deps.web {
            let kind = if web.is_from_centre() {
                ReasonKind::WebCertificate
            } else {
                ReasonKind::Other
            };
            reasons.extend(web.expiry().map(of(kind)));
        }
        if let Some(fork) = deps.ship.status().borrow().fork {
            let why = format!(
                "the main server holds another history of this exam server's log from sequence {fork} on: its disk was set back or copied; it begins a new log by itself"
            );
            reasons.push((ReasonKind::Other, why));
        }
        self.shared
            .was_not_ready
            .store(!reasons.is_empty(), Ordering::Relaxed);
        reasons
    }

    fn peer_reason(&self, catalogue: &Catalogue) -> Option<String> {
        let (awaited, now_ms) = (
            self.deps.peers.contacts().awaited(catalogue),
            self.deps.time.monotonic_ms(),
        );
        let mut since_ms = self
            .shared
            .awaits_since_ms
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        *since_ms = awaited.and(since_ms.or(Some(now_ms)));
        let (peer, site) = (&awaited?.name, catalogue.site_name()?);
        (now_ms.saturating_sub((*since_ms)?) >= PEER_AWAITED_AFTER_MS).then(|| {
            format!(
                "this exam server is new and lacks the answers of {peer}, so nobody begins here. If that lasts, ask the board for a new bundle \
                 of {site}, and import it at either exam server. If {peer} was removed, turn it off"
            )
        })
    }

    /// Notes that another computer has connected to the exam page.
    pub fn note_visitor(&self, address: IpAddr) {
        *self
            .shared
            .last_visitor
            .lock()
            .unwrap_or_else(PoisonError::into_inner) = Some(address);
    }

    /// Returns the last other computer that has connected to the exam page since this node started.
    pub fn last_visitor(&self) -> Option<IpAddr> {
        *self
            .shared
            .last_visitor
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Stores the faults that the node's periodic checkup has found, to be reported to the centre, and logs new ones.
    pub fn set_faults(&self, faults: Vec<String>) {
        let mut known = self.shared.faults.lock().unwrap_or_else(PoisonError::into_inner);
        for fault in faults
            .iter()
            .filter(|fault| !known.iter().flatten().any(|old| old == *fault))
        {
            tracing::warn!(
                fault,
                "the checkup has found a fault; `pariksha-node doctor` says what to do"
            );
        }
        *known = Some(faults);
    }

    /// Returns the health check's result to report to the centre. It is `None` until the first check has run, so that a
    /// restart does not clear a fault there.
    pub fn checkup(&self, drill: Option<(Instant, Hash)>) -> Option<Checkup> {
        let known = self.shared.faults.lock().unwrap_or_else(PoisonError::into_inner);
        let stalling = self.stalling().map(|_| STALLING_FAULT.to_owned());
        let faults = stalling.into_iter().chain(known.clone()?).collect();
        Some(Checkup { faults, drill }.bounded())
    }

    /// Returns the cached result of the last readiness check, which runs every second. A check for each hall's request
    /// would cost too much.
    pub(super) fn was_not_ready(&self) -> bool {
        self.shared.was_not_ready.load(Ordering::Relaxed)
    }

    /// Returns the data that the board's Readiness page shows for this node.
    pub fn preparation(&self, drill: Option<DrillOutcome>) -> Preparation {
        let deps = self.deps();
        let mut rosters = deps.feed.complete_lists(deps.time.now());
        rosters.truncate(HEALTH_SITTINGS_MAX);
        Preparation {
            rosters,
            web_certificate_ends: deps.web.as_ref().and_then(|web| web.status().ends),
            has_right_time: deps.time.is_measured()
                && deps.time.offset_ms().unsigned_abs() < CLOCK_OFF_MS_MAX,
            drill,
        }
    }

    /// Returns the health to report to the centre: whether answers are replicated, which sittings' papers are here, and
    /// whether the line is slow.
    pub fn health(&self) -> Health {
        let deps = self.deps();
        let (catalogue, now) = (deps.feed.catalogue(), deps.time.now());
        let all = catalogue.sittings.values();
        let mut coming: Vec<_> = all
            .filter(|sitting| !sitting.id.is_drill() && now < sitting.closes)
            .filter(|sitting| wall::test_of(&catalogue, sitting).is_none())
            .collect();
        coming.sort_by_key(|sitting| sitting.opens);
        let held = coming.into_iter().filter_map(|sitting| {
            let blob = catalogue.papers.get(&sitting.paper)?.blob;
            deps.feed.has_blob(blob).then_some((sitting.id, blob))
        });
        Health {
            is_replicated: *deps.attempts.log().live_peers().borrow() > 0,
            sittings: held.take(HEALTH_SITTINGS_MAX).collect(),
            slow_line: deps
                .ship
                .status()
                .borrow()
                .backlog
                .and_then(crate::ship::Backlog::slow_line),
        }
    }
}

/// Returns whether only examiners' tests use `paper`. They do not count for readiness, which is about the board's exams.
fn is_only_for_tests(catalogue: &Catalogue, paper: PaperRef) -> bool {
    let all = catalogue.sittings.values();
    let mut users = all.filter(|one| one.paper == paper).peekable();
    users.peek().is_some() && users.all(|one| wall::test_of(catalogue, one).is_some())
}

/// Returns the reason for not being ready if the time needs confirmation or is contradicted by the centre.
fn clock_reason(time: &DistrictTime) -> Option<String> {
    if time.is_measured() {
        return None;
    }
    if time.is_one_pc() && time.is_in_question() {
        return Some("this PC was off, and no exam begins until the time is confirmed in the console".into());
    }
    let mut doubts = time.doubts().into_iter();
    let is_contradicted = doubts.any(|doubt| matches!(doubt, Doubt::Coordinator { .. }));
    let why = if is_contradicted {
        "the main server's time contradicts what this exam server kept over its restart"
    } else if time.is_in_question() {
        "this machine was off, and its clock is not confirmed: the main server or another exam server does that by itself when it can be reached"
    } else {
        return None;
    };
    Some(format!(
        "{why}. Until then no exam begins here. Compare the clock with a watch, and confirm it: pariksha-node clock confirm"
    ))
}

fn disk_reasons(disk: &Disk) -> Vec<String> {
    let full = disk
        .too_full()
        .map(|free| format!("the disk has {free} bytes left: new answers are refused; make room on it"));
    let files = disk.few_files().map(|files| {
        format!(
            "the disk can hold only {files} more files, however small: this exam server may not start again; delete files that \
             are not its own (df -i counts them)"
        )
    });
    full.into_iter().chain(files).collect()
}
