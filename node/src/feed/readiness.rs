//! Checks whether this node has everything that each sitting requires (its [`SittingGate`]). The operator port shows
//! the result, and it is reported to the centre.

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

/// The cached findings for one catalogue. They are cached because computing them iterates over all candidates.
#[derive(Debug, Default)]
pub(super) struct Readiness {
    /// The cache key: the catalogue's key, and the number of sittings that had not closed.
    made_for: Option<(CacheKey, usize)>,
    findings: Findings,
}

#[derive(Debug, Clone, Default)]
struct Findings {
    wrong: Vec<(ReasonKind, String)>,
    rosters: Vec<(SittingId, Hash)>,
}

impl Feed {
    /// Returns the reasons why this node cannot serve sittings that have not closed yet. `program` is this program's
    /// version.
    pub fn not_ready(&self, program: &str, now: Instant) -> Vec<(ReasonKind, String)> {
        self.findings(program, now).wrong
    }

    /// Returns the unclosed sittings whose candidates and extra times match the hash that the centre sent, in the form
    /// of [`protocol::wire::preparation::Preparation::rosters`].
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
        // Readiness is about the board's exams, so examiners' tests do not count.
        let test = sitting.exam().and_then(|exam| catalogue.test(exam));
        if now >= sitting.closes
            || catalogue.stopped(sitting).is_some()
            || test.is_some_and(|one| one.is_walled)
        {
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
