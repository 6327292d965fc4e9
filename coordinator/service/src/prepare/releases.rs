//! The preview of every act by which a paper's key leaves the centre: a release, a schedule, and a dealing of shares.
//!
//! Staff can read a released paper, and one officer can plan sittings on it until then. So the preview never chooses
//! among a paper's sittings, and is computed again for the second officer.

mod changes;
mod sittings;
pub(crate) mod warnings;

use std::collections::{BTreeMap, BTreeSet};

use ops_api::prepare::shifts::{PaperUse, PlannedRelease, PreviewRelease, ReleasesPreview};
use protocol::{exam::ExamId, ids::PaperRef, sitting::Sitting, time::Instant};
use state::State;

use super::questions::{crossing, late_corrections};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup, publish::scale};

/// How a paper's key leaves the centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Way {
    Now,
    At(Instant),
    Shares,
}

/// The papers of one act.
pub(crate) type Ways = BTreeMap<PaperRef, Way>;

impl Handler for PreviewRelease {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let paper = lookup::paper_ref(&self.paper)?;
        let way = match self.body.at {
            _ if self.body.by_shares => Way::Shares,
            Some(at) => Way::At(Instant(at)),
            None => Way::Now,
        };
        preview(&service, [(paper, way)].into()).await
    }
}

pub(crate) fn scheduled(times: &BTreeMap<PaperRef, Instant>) -> Ways {
    times.iter().map(|(paper, at)| (*paper, Way::At(*at))).collect()
}

pub(crate) async fn preview(service: &Service, ways: Ways) -> Result<ReleasesPreview, ServiceError> {
    let service = service.clone();
    blocking::run(move || compute(&service, &ways)).await?
}

fn compute(service: &Service, ways: &Ways) -> Result<ReleasesPreview, ServiceError> {
    let (now, mut exams) = (service.now(), BTreeSet::<ExamId>::new());
    // The changes are read first. One that arrives meanwhile then refuses the approval, and is not counted as seen.
    let changes = service
        .centre
        .read(|state| changes::since_request(state, ways, now));
    let mut found = ReleasesPreview {
        by_shares: ways.values().any(|way| *way == Way::Shares),
        changes: changes.as_ref().map(|all| all.len() as u32),
        warnings: changes.unwrap_or_default(),
        ..ReleasesPreview::default()
    };
    // Counting the candidates of forty shifts takes a while, so the state's lock is taken for each paper.
    for (&paper, &way) in ways {
        service.centre.read(|state| {
            state.paper(paper).ok_or_else(|| lookup::unknown_paper(paper))?;
            let release = release(state, paper, way, now);
            found
                .warnings
                .extend(warnings::of_paper(state, (paper, way), &release, now));
            found
                .warnings
                .extend(late_corrections::since_draw_of(state, paper));
            found.releases.push(release);
            exams.extend(state.sittings_on(paper).filter_map(Sitting::exam));
            Ok::<(), ServiceError>(())
        })?;
    }
    found
        .warnings
        .extend(crossing::warnings(service, ways.keys().copied()));
    found.releases.sort_by_key(|one| one.at);
    found
        .warnings
        .extend(warnings::of_empty_sittings(&found.releases));
    for exam in exams {
        service.centre.read(|state| {
            found.warnings.extend(warnings::of_mixed_papers(state, exam));
            found.warnings.extend(warnings::of_mixed_banks(state, exam));
            found.scales.extend(scale::view(state, exam));
        });
    }
    Ok(found)
}

fn release(state: &State, paper: PaperRef, way: Way, now: Instant) -> PlannedRelease {
    let at = match way {
        Way::At(at) => at.0,
        Way::Now | Way::Shares => now.0,
    };
    let sittings = sittings::on(state, paper, now);
    let first = sittings.iter().find(|one| one.status == PaperUse::Coming);
    PlannedRelease {
        paper: paper.to_string(),
        title: first.map_or_default(|one| one.title.clone()),
        opens: first.map_or(at, |one| one.opens),
        at,
        last_opens: sittings::waiting(&sittings).map(|one| one.opens).max(),
        draw: state.draw_of(paper),
        sittings,
    }
}
