//! Whether this node holds what each sitting's gate asks for. Pure but for the blobs that it looks for; asked by the
//! operator port and told to the centre.

use protocol::{
    feed::PaperNotice,
    gate::{SittingGate, extra_times_hash, outline_hash},
    time::Instant,
};

use super::{Catalogue, catalogue::CacheKey};

/// What is wrong with sittings at one revision: worked out once, for candidates are gone through.
#[derive(Debug, Default)]
pub(super) struct Readiness {
    /// The catalogue, and how many sittings were not over.
    made_for: Option<(CacheKey, usize)>,
    wrong: Vec<String>,
}

impl Readiness {
    /// Why sittings that are not over cannot be served.
    pub(super) fn reasons(&mut self, catalogue: &Catalogue, program: &str, now: Instant) -> Vec<String> {
        let coming = catalogue.sittings.values().filter(|sitting| now < sitting.closes);
        let current = Some((catalogue.cache_key(), coming.count()));
        if self.made_for != current {
            self.wrong = wrong(catalogue, program, now);
            self.made_for = current;
        }
        self.wrong.clone()
    }
}

fn wrong(catalogue: &Catalogue, program: &str, now: Instant) -> Vec<String> {
    if catalogue.district.is_none() {
        return Vec::new();
    }
    let mut wrong = Vec::new();
    for gate in catalogue.gates.values() {
        let Some(sitting) = catalogue.sittings.get(&gate.sitting) else {
            continue;
        };
        if now >= sitting.closes || catalogue.stopped(sitting).is_some() {
            continue;
        }
        let notice = catalogue.papers.get(&sitting.paper);
        for why in failures(catalogue, gate, notice, program) {
            wrong.push(format!("sitting {}: {why}", sitting.id));
        }
    }
    wrong
}

fn failures(
    catalogue: &Catalogue,
    gate: &SittingGate,
    notice: Option<&PaperNotice>,
    program: &str,
) -> Vec<String> {
    let mut failures: Vec<String> = gate.versions.refuses(program).into_iter().collect();
    let mut needs = |holds: bool, what: &str| {
        if !holds {
            failures.push(format!(
                "{what}: it comes while the WAN is up, or with a new bundle"
            ));
        }
    };
    needs(
        notice.is_some_and(|notice| notice.blob == gate.blob),
        "its paper is not the one that the centre planned",
    );
    needs(
        notice.is_some_and(|notice| outline_hash(&notice.outline) == gate.outline),
        "its paper's outline is not the one that the centre planned",
    );
    let theirs = catalogue.sittings.get(&gate.sitting);
    let accommodations = theirs.map(|sitting| {
        extra_times_hash(
            catalogue
                .admitted(sitting)
                .map(|one| (one.id, one.extra_permille)),
        )
    });
    needs(
        accommodations == Some(gate.accommodations),
        "its candidates or their extra time are not those that the centre planned",
    );
    failures
}
