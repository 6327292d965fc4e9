//! Finds the sites whose answers may be missing from an exam's sheets, and the candidates whose results could change as
//! a consequence. Everything here blocks the thread.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use exams::{
    edition::{Basis, Undelivered, UndeliveredSite},
    sheet::SheetAttempt,
};
use protocol::{ids::SittingId, site::Site, sitting::Sitting};
use results::{Decisions, Entry};
use state::{
    RoaringBitmap, State,
    irregularities::{Kind, is_material},
};

use super::sheets::{Sheets, Unadmitted};
use crate::{Service, ServiceError, query::CANDIDATES_AT_ONCE};

/// The answers that may be missing from one sitting, together with its reserve sittings.
#[derive(Default)]
struct Missing {
    sites: BTreeSet<Site>,
    /// The candidates who may have sat at a site that has not delivered.
    awaited: RoaringBitmap,
    /// The candidates whose answers have arrived but are not on their sheet.
    unadmitted: RoaringBitmap,
}

/// Fills in `undelivered`, `not_received` and `incomplete` in `decisions`. `decisions.sittings` must already be filled
/// in.
pub(super) fn add(service: &Service, sheets: &Sheets, decisions: &mut Decisions) -> Result<(), ServiceError> {
    let originals: Vec<Sitting> = service.centre.read(|state| {
        let closed = state
            .originals_in(sheets.exam)
            .filter(|one| decisions.sittings.contains_key(&one.id));
        closed.filter(|one| state.tracks(one)).cloned().collect()
    });
    let unadmitted = undecided(service, sheets)?;
    for original in &originals {
        let missing = service
            .centre
            .read(|state| list_sites(state, original, &unadmitted, decisions));
        if missing.sites.is_empty() {
            continue;
        }
        for some in sheets.table.entries().chunks(CANDIDATES_AT_ONCE) {
            service.centre.read(|state| {
                for entry in some.iter().filter(|entry| !entry.removed) {
                    flag_if_answers_missing(state, (original.id, &missing), entry, decisions);
                }
            });
        }
    }
    Ok(())
}

fn list_sites(
    state: &State,
    original: &Sitting,
    unadmitted: &Unadmitted,
    decisions: &mut Decisions,
) -> Missing {
    let mut missing = Missing::default();
    for shortfall in state.shortfalls(original, |_| true) {
        decisions.undelivered.push(state.signed_form(&shortfall));
        missing.sites.insert(shortfall.terms.site);
        missing.awaited |= shortfall.candidates;
    }
    for (&(sitting, id), &site) in unadmitted {
        if decisions.original_of(sitting) != original.id || state.terms(original, site).is_cancelled() {
            continue;
        }
        missing.unadmitted.insert(id.0);
        if missing.sites.insert(site) {
            decisions.undelivered.push(UndeliveredSite {
                sitting: original.id,
                district: site.district,
                venue: state.venue_name(site).unwrap_or_default().to_owned(),
                state: Undelivered::NotAdmitted,
            });
        }
    }
    missing
}

/// Adds a candidate to `not_received` or `incomplete`, if answers that may be missing from this sitting would count for
/// them.
///
/// Known gap: an attempt that was handed in, and then reopened while its node was offline, looks complete until that
/// node's log arrives. The publication names only its site.
fn flag_if_answers_missing(
    state: &State,
    (original, missing): (SittingId, &Missing),
    entry: &Entry,
    decisions: &mut Decisions,
) {
    let id = entry.candidate;
    let is_unadmitted = missing.unadmitted.contains(id.0);
    let may_have_sat =
        (is_unadmitted || missing.awaited.contains(id.0)) && decisions.annulment(original, id).is_none();
    let Some(counting) = decisions.counting(entry) else {
        return decisions.not_received.extend(may_have_sat.then_some(id));
    };
    let began_there = || {
        state
            .began_at(original, id)
            .is_some_and(|site| missing.sites.contains(&site))
    };
    let is_incomplete = match decisions.original_of(counting.sitting).cmp(&original) {
        Ordering::Less => may_have_sat,
        Ordering::Equal if counting.is_handed_in_by_person => is_unadmitted,
        Ordering::Equal => may_have_sat || began_there() || decisions.is_surely_incomplete(entry),
        Ordering::Greater => false,
    };
    decisions.incomplete.extend(is_incomplete.then_some(id));
}

/// Returns the [`unadmitted`] attempts, without those whose late answers an examiner has decided not to count.
fn undecided(service: &Service, sheets: &Sheets) -> Result<Arc<Unadmitted>, ServiceError> {
    let all = unadmitted(service, sheets)?;
    let kept = |(sitting, id): (SittingId, _)| service.centre.read(|state| state.kept_sheet(sitting, id));
    if all.keys().all(|attempt| kept(*attempt).is_none()) {
        return Ok(all);
    }
    let (left_out, mut all) = (
        super::sheets::left_out::of(service, sheets)?,
        Unadmitted::clone(&all),
    );
    all.retain(|attempt, _| {
        left_out
            .get(attempt)
            .is_none_or(|one| kept(*attempt) != Some(one.hash))
    });
    Ok(all.into())
}

/// Returns the attempts with answers that arrived after the closing and are not on the sheets. It reads only the
/// sittings for which late records were reported.
fn unadmitted(service: &Service, sheets: &Sheets) -> Result<Arc<Unadmitted>, ServiceError> {
    let (sittings, arrivals): (BTreeSet<_>, Vec<_>) = service.centre.read(|state| {
        let late = state.irregularities().filter(|one| {
            one.kind == Kind::AfterClosing && sheets.manifest().sittings.contains_key(&one.sitting)
        });
        late.map(|one| (one.sitting, one.id())).unzip()
    });
    if sittings.is_empty() {
        return Ok(Arc::default());
    }
    service
        .result_caches
        .unadmitted
        .get((sheets.editions.len(), arrivals), || {
            let mut found = Unadmitted::new();
            for sitting in sittings {
                if let Some(basis) =
                    Basis::new(sitting, sheets.editions.iter().map(|one| &one.manifest.edition))
                {
                    found.extend(unadmitted_in(service, sheets, sitting, &basis)?);
                }
            }
            Ok(found)
        })
}

fn unadmitted_in(
    service: &Service,
    sheets: &Sheets,
    sitting: SittingId,
    basis: &Basis,
) -> Result<Unadmitted, ServiceError> {
    let (mut nodes, mut found) = (BTreeMap::new(), Unadmitted::new());
    service
        .sheets()
        .visit_later(sitting, basis, |log, sequence, record| {
            if is_material(record) && !basis.admits(log, sequence, record) {
                nodes.insert(record.attempt.candidate, log.node);
            }
        })?;
    if nodes.is_empty() {
        return Ok(found);
    }
    let loaded = service.centre.load_blocking(sitting)?;
    nodes.retain(|id, _| sheets.table.place_of(*id).is_some());
    let recorded = service
        .sheets()
        .recorded_attempts(&loaded, nodes.keys().copied(), |id| basis.policy(id))?;
    for (id, recorded) in recorded {
        let site = service.centre.read(|state| state.site_of_node(nodes[&id]));
        // Compare the answers, because a second node's log may merely repeat what the sheet already has.
        if recorded.as_ref().map(SheetAttempt::answers)
            != sheets
                .sheet(service, id)?
                .attempt(sitting)
                .map(SheetAttempt::answers)
        {
            found.extend(site.map(|site| ((sitting, id), site)));
        }
    }
    Ok(found)
}
