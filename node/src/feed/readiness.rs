//! Whether this node holds what each sitting's gate asks for. Pure but for the blobs that it looks for; asked by the
//! operator port and told to the centre.

use std::sync::PoisonError;

use protocol::{
    feed::PaperNotice,
    gate::{SittingGate, extra_times_hash, outline_hash},
    hash::Hash,
    ids::SittingId,
    time::Instant,
};

use super::{Catalogue, Feed, catalogue::CacheKey};
use crate::reason::ReasonKind;

/// What is wrong with sittings at one revision: worked out once, for candidates are gone through.
#[derive(Debug, Default)]
pub(super) struct Readiness {
    /// The catalogue, and how many sittings were not over.
    made_for: Option<(CacheKey, usize)>,
    findings: Findings,
}

#[derive(Debug, Clone, Default)]
struct Findings {
    wrong: Vec<(ReasonKind, String)>,
    rosters: Vec<(SittingId, Hash)>,
}

impl Feed {
    /// Why sittings that are not over cannot be served by this program with what is here.
    pub fn not_ready(&self, program: &str, now: Instant) -> Vec<(ReasonKind, String)> {
        self.findings(program, now).wrong
    }

    /// Those sittings whose candidates are here, as [`protocol::wire::preparation::Preparation::rosters`] names them.
    pub fn rosters(&self, program: &str, now: Instant) -> Vec<(SittingId, Hash)> {
        self.findings(program, now).rosters
    }

    fn findings(&self, program: &str, now: Instant) -> Findings {
        let mut cached = self
            .shared
            .readiness
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        let catalogue = self.catalogue();
        let coming = catalogue.sittings.values().filter(|sitting| now < sitting.closes);
        let current = Some((catalogue.cache_key(), coming.count()));
        if cached.made_for != current {
            cached.findings = examine(&catalogue, program, now);
            cached.made_for = current;
        }
        cached.findings.clone()
    }
}

fn examine(catalogue: &Catalogue, program: &str, now: Instant) -> Findings {
    let mut findings = Findings::default();
    if catalogue.district.is_none() {
        return findings;
    }
    for gate in catalogue.gates.values() {
        let Some(sitting) = catalogue.sittings.get(&gate.sitting) else {
            continue;
        };
        if now >= sitting.closes || catalogue.stopped(sitting).is_some() {
            continue;
        }
        let extra_times = catalogue
            .admitted(sitting)
            .map(|one| (one.id, one.extra_permille));
        let has_roster = extra_times_hash(extra_times) == gate.accommodations;
        findings
            .rosters
            .extend(has_roster.then_some((sitting.id, gate.accommodations)));
        let notice = catalogue.papers.get(&sitting.paper);
        for (kind, why) in failures(gate, notice, has_roster, program) {
            findings
                .wrong
                .push((kind, format!("sitting {}: {why}", sitting.id)));
        }
    }
    findings
}

fn failures(
    gate: &SittingGate,
    notice: Option<&PaperNotice>,
    has_roster: bool,
    program: &str,
) -> Vec<(ReasonKind, String)> {
    let mut failures: Vec<(ReasonKind, String)> = gate
        .versions
        .refuses(program)
        .map(|why| (ReasonKind::Version, why))
        .into_iter()
        .collect();
    let mut needs = |holds: bool, what: &str| {
        if !holds {
            failures.push((
                ReasonKind::Other,
                format!("{what}: it comes while the WAN is up, or with a new bundle"),
            ));
        }
    };
    needs(
        notice.is_some_and(|notice| notice.blob == gate.blob),
        "its paper is not the one that the main server planned",
    );
    needs(
        notice.is_some_and(|notice| outline_hash(&notice.outline) == gate.outline),
        "its paper's outline is not the one that the main server planned",
    );
    needs(
        has_roster,
        "its candidates or their extra time are not those that the main server planned",
    );
    failures
}
