//! The sites whose answers may be missing from an exam's sheets now, and the candidates who must not be called absent for that.

use std::collections::BTreeSet;

use exams::edition::{Undelivered, UndeliveredSite};
use protocol::{ids::CandidateId, site::Site, sitting::Sitting};
use results::{Decisions, Entry};
use state::{State, irregularities::Kind};

use super::sheets::Sheets;
use crate::{Service, query::CANDIDATES_AT_ONCE};

/// Fills in `undelivered` and `not_received`. The sittings' facts must be there. Blocks.
pub(super) fn add(service: &Service, sheets: &Sheets, decisions: &mut Decisions) {
    let originals: Vec<Sitting> = service.centre.read(|state| {
        let closed = state
            .originals()
            .filter(|one| decisions.sittings.contains_key(&one.id));
        closed.filter(|one| state.tracks(one)).cloned().collect()
    });
    let lacks_attempt = |entry: &&Entry| !entry.removed && decisions.counting(entry).is_none();
    let without_attempt = std::cell::LazyCell::new(|| {
        let entries = sheets.table.entries().iter();
        entries.filter(lacks_attempt).collect::<Vec<_>>()
    });
    let (mut sites, mut not_received) = (Vec::new(), BTreeSet::new());
    for original in &originals {
        let (mut listed, mut ids) = (BTreeSet::new(), state::RoaringBitmap::new());
        service.centre.read(|state| {
            for shortfall in state.shortfalls(original, |_| true) {
                sites.push(state.signed_form(&shortfall));
                listed.insert(shortfall.terms.site);
                ids |= shortfall.candidates;
            }
        });
        if service.centre.read(|state| has_late_records(state, original)) {
            for some in without_attempt.chunks(CANDIDATES_AT_ONCE) {
                service.centre.read(|state| {
                    for (id, site) in some
                        .iter()
                        .filter_map(|entry| began_unadmitted(state, original, entry))
                    {
                        ids.insert(id.0);
                        sites.extend(listed.insert(site).then(|| not_admitted(state, original, site)));
                    }
                });
            }
        }
        if !ids.is_empty() {
            not_received.extend(
                without_attempt
                    .iter()
                    .map(|entry| entry.candidate)
                    .filter(|id| ids.contains(id.0)),
            );
        }
    }
    drop(without_attempt);
    (decisions.undelivered, decisions.not_received) = (sites, not_received);
}

fn has_late_records(state: &State, original: &Sitting) -> bool {
    let mut late = state
        .irregularities()
        .filter(|one| one.kind == Kind::AfterClosing);
    late.any(|one| {
        state
            .original_of(one.sitting)
            .is_ok_and(|of| of.id == original.id)
    })
}

/// Where somebody began a sitting, if their start has arrived and is on no sheet.
fn began_unadmitted(state: &State, original: &Sitting, entry: &Entry) -> Option<(CandidateId, Site)> {
    let site = state.began_at(original.id, entry.candidate)?;
    let is_on_sheet = |one: &results::Attempt| {
        state
            .original_of(one.sitting)
            .is_ok_and(|of| of.id == original.id)
    };
    (!entry.attempts.iter().any(is_on_sheet) && !state.terms(original, site).is_cancelled())
        .then_some((entry.candidate, site))
}

fn not_admitted(state: &State, original: &Sitting, site: Site) -> UndeliveredSite {
    UndeliveredSite {
        sitting: original.id,
        district: site.district,
        venue: state.venue_name(site).unwrap_or_default().to_owned(),
        state: Undelivered::NotAdmitted,
    }
}
