//! Lists every sitting on a paper. Places are grouped only where their times and their status are the same.

use std::collections::BTreeMap;

use ops_api::prepare::shifts::{AffectedSitting, PaperUse};
use protocol::{amendment::Replacement, ids::PaperRef, sitting::Sitting, time::Instant};
use state::{State, Terms};

pub(super) fn on(state: &State, paper: PaperRef, now: Instant) -> Vec<AffectedSitting> {
    let mut all: Vec<_> = state
        .sittings_on(paper)
        .flat_map(|one| entries(state, one, now))
        .collect();
    all.sort_by_key(|one| (one.opens, one.sitting));
    all
}

/// Returns the sittings whose candidates would gain from an early look at the paper.
pub(super) fn waiting(all: &[AffectedSitting]) -> impl Iterator<Item = &AffectedSitting> {
    all.iter()
        .filter(|one| matches!(one.status, PaperUse::Coming | PaperUse::Reserve))
}

fn entries(state: &State, sitting: &Sitting, now: Instant) -> Vec<AffectedSitting> {
    let key = |terms: &Terms<'_>| (terms.opens(), terms.closes(), status(terms, now));
    let mut groups = BTreeMap::new();
    for terms in state.all_terms(sitting) {
        let own @ (opens, closes, status) = key(&terms);
        let entry = groups.entry(own).or_insert_with(|| AffectedSitting {
            sitting: sitting.id,
            title: sitting.title.clone(),
            exam: sitting.exam_name().map(str::to_owned),
            is_resit: state
                .replacement(terms.original)
                .and_then(Replacement::candidates)
                .is_some(),
            status,
            places: Vec::new(),
            opens: opens.0,
            closes: closes.0,
            registered: 0,
        });
        entry.registered += state.members(&terms).len() as u64;
        if terms.site.venue.is_none() || key(&state.terms(sitting, terms.district)) != own {
            entry.places.push(state.site_name(terms.site));
        }
    }
    groups.into_values().collect()
}

fn status(terms: &Terms<'_>, now: Instant) -> PaperUse {
    if terms.is_cancelled() {
        PaperUse::Cancelled
    } else if terms.closes() <= now {
        PaperUse::Ended
    } else if terms.is_selected() {
        PaperUse::Coming
    } else {
        PaperUse::Reserve
    }
}
