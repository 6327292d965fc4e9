//! Checks whether this node has everything that each sitting requires (its [`SittingGate`]). The operator port shows
//! the result, and it is reported to the centre.

use std::sync::PoisonError;

use protocol::{
    feed::PaperNotice,
    gate::{SittingGate, Version, extra_times_hash, outline_hash},
    hash::Hash,
    ids::SittingId,
    time::Instant,
};

use super::{Catalogue, Feed, catalogue::CacheKey};

/// The cached findings for one catalogue. They are cached because computing them iterates over all candidates.
#[derive(Debug, Default)]
pub(super) struct Readiness {
    /// The cache key: the catalogue's key, and the number of sittings that had not closed.
    made_for: Option<(CacheKey, usize)>,
    findings: Findings,
}

#[derive(Debug, Clone, Default)]
struct Findings {
    wrong: Vec<String>,
    too_new: Vec<String>,
    lists: Vec<(SittingId, Hash)>,
}

impl Feed {
    /// Returns the reasons why this node cannot serve sittings that have not closed yet.
    pub fn not_ready(&self, now: Instant) -> Vec<String> {
        self.findings(now).wrong
    }

    /// Returns a reason for each unclosed sitting that the board has limited to earlier versions of this program.
    pub fn too_new(&self, now: Instant) -> Vec<String> {
        self.findings(now).too_new
    }

    /// Returns the unclosed sittings whose candidates and extra times match the hash that the centre sent, in the form
    /// of [`protocol::wire::preparation::Preparation::rosters`].
    pub fn complete_lists(&self, now: Instant) -> Vec<(SittingId, Hash)> {
        self.findings(now).lists
    }

    fn findings(&self, now: Instant) -> Findings {
        let mut cached = self
            .shared
            .readiness
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        let catalogue = self.catalogue();
        let coming = catalogue.sittings.values().filter(|sitting| now < sitting.closes);
        let current = Some((catalogue.cache_key(), coming.count()));
        if cached.made_for != current {
            cached.findings = examine(&catalogue, now);
            cached.made_for = current;
        }
        cached.findings.clone()
    }
}

fn examine(catalogue: &Catalogue, now: Instant) -> Findings {
    let mut findings = Findings::default();
    if catalogue.district.is_none() {
        return findings;
    }
    for gate in catalogue.gates.values() {
        let Some(sitting) = catalogue.sittings.get(&gate.sitting) else {
            continue;
        };
        // Nobody can begin a sitting by batch, so its candidates are never waited for.
        let Some(exam) = sitting.exam() else {
            continue;
        };
        // Readiness is about the board's exams, so examiners' tests do not count.
        let test = catalogue.test(exam);
        if now >= sitting.closes
            || catalogue.stopped(sitting).is_some()
            || test.is_some_and(|one| one.is_walled)
        {
            continue;
        }
        let extra_times = catalogue
            .admitted(sitting)
            .map(|one| (one.id, one.extra_permille));
        let has_list = extra_times_hash(extra_times) == gate.accommodations;
        findings
            .lists
            .extend(has_list.then_some((sitting.id, gate.accommodations)));
        let notice = catalogue.papers.get(&sitting.paper);
        let wrong = failures(gate, notice, has_list).map(|what| {
            format!(
                "sitting {}: {what}: it comes while the WAN is up, or with a new bundle",
                sitting.id
            )
        });
        findings.wrong.extend(wrong);
        findings.too_new.extend(too_new(gate));
    }
    findings
}

fn too_new(gate: &SittingGate) -> Option<String> {
    let (own, max) = (env!("CARGO_PKG_VERSION"), &gate.versions.max);
    (own.parse::<Version>().ok()? > max.parse().ok()?).then(|| {
        format!(
            "sitting {}: this program is {own}, {max} or older is required: install that",
            gate.sitting
        )
    })
}

fn failures(
    gate: &SittingGate,
    notice: Option<&PaperNotice>,
    has_list: bool,
) -> impl Iterator<Item = &'static str> {
    let needs = [
        (
            notice.is_some_and(|notice| notice.blob == gate.blob),
            "its paper is not the one that the main server planned",
        ),
        (
            notice.is_some_and(|notice| outline_hash(&notice.outline) == gate.outline),
            "its paper's outline is not the one that the main server planned",
        ),
        (
            has_list,
            "its candidates or their extra time are not those that the main server planned",
        ),
    ];
    needs
        .into_iter()
        .filter(|(is_met, _)| !is_met)
        .map(|(_, what)| what)
}
