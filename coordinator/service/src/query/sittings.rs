//! Converts sittings to the ops API's types.

use std::collections::BTreeMap;

use super::labels::{Labels, label};
use ops_api::{SittingRow, prepare::sittings::DistrictTerms};
use protocol::{
    amendment::{Amendment, Replacement},
    ids::DistrictId,
    sitting::Sitting,
    time::Instant,
};
use state::{State, Terms};

use super::district_name;

/// How long after its close a sitting is still counted in the status. It stays longer while a site has not delivered
/// it.
const COUNTED_FOR_MS: i64 = 12 * 3_600_000;

/// Returns the sittings that have not closed, or closed within `COUNTED_FOR_MS`.
pub(crate) fn counted_sittings(state: &State, now: Instant) -> impl Iterator<Item = &Sitting> {
    state
        .board_sittings()
        .filter(move |sitting| is_counted(state, sitting, now))
}

/// Returns whether the board's status and alarms cover a sitting. They never cover an examiner's test.
pub(crate) fn is_counted(state: &State, sitting: &Sitting, now: Instant) -> bool {
    now < state.last_close(sitting).plus_ms(COUNTED_FOR_MS) && !state.is_examiners_exam(sitting.exam())
}

/// Returns rows for the `wanted` sittings, restricted to the districts for which `sees` returns true.
pub(crate) fn sittings<'a>(
    state: &State,
    wanted: impl IntoIterator<Item = &'a Sitting>,
    sees: impl Fn(DistrictId) -> bool,
) -> Vec<SittingRow> {
    let wanted = Vec::from_iter(wanted);
    let labels = Labels::of(state, &wanted);
    let rows = wanted.into_iter().filter_map(|sitting| {
        let terms: Vec<_> = state
            .all_terms(sitting)
            .filter(|terms| sees(terms.district))
            .collect();
        row(state, sitting, &terms, labels.get(sitting))
    });
    rows.collect()
}

/// Returns the row of one sitting, or of a plan for one, covering all its districts.
pub(crate) fn sitting(state: &State, sitting: &Sitting) -> Option<SittingRow> {
    sittings(state, [sitting], |_| true).pop()
}

/// Returns the sittings, as their nodes store them, that a restored centre lacks or lacks changes to.
pub(crate) fn lost_sittings(state: &State) -> Vec<SittingRow> {
    let rows = state.lost_sittings().filter_map(|sitting| {
        let sites = state
            .all_terms(sitting)
            .map(|terms| terms.site)
            .chain(state.sites_with_lost(sitting));
        let held: BTreeMap<_, _> = sites.map(|site| (site, state.with_lost(sitting, site))).collect();
        let terms: Vec<_> = held
            .iter()
            .map(|(site, amendment)| Terms {
                amendment,
                ..state.terms(sitting, *site)
            })
            .collect();
        row(state, sitting, &terms, label(state, sitting))
    });
    rows.collect()
}

pub(crate) fn district_terms(state: &State, terms: &Terms<'_>) -> DistrictTerms {
    let amendment = terms.amendment;
    let id = amendment.reserve.unwrap_or(terms.original);
    let selected = state
        .sitting(id)
        .or_else(|| state.lost_sittings().find(|lost| lost.id == id));
    DistrictTerms {
        district: district_name(state, terms.district),
        venue: state.venue_name(terms.site).map(str::to_owned),
        opens: terms.opens().0,
        closes: terms.closes().0,
        moved_ms: amendment.moved_ms(),
        late_ms: amendment.time.late_ms,
        more_time_ms: amendment.time.more_ms,
        paper: selected.unwrap_or(terms.planned).paper.to_string(),
        reserve: amendment.reserve,
        cancelled: amendment.cancelled.clone(),
        notices: amendment.notices.len(),
    }
}

fn row(state: &State, sitting: &Sitting, terms: &[Terms<'_>], label: String) -> Option<SittingRow> {
    let selected = terms.iter().filter(|terms| terms.is_selected());
    let (venues, districts): (Vec<&Terms<'_>>, Vec<&Terms<'_>>) =
        terms.iter().partition(|terms| terms.site.venue.is_some());
    let candidates = if terms.first()?.named.is_some() || !venues.is_empty() {
        selected.map(|terms| state.members(terms).len()).sum()
    } else {
        let theirs = selected.flat_map(|terms| state.cohorts_admitted(terms));
        theirs.map(|cohort| cohort.size()).sum()
    };
    let replacement = state.replacement(sitting.id);
    let changed = districts
        .iter()
        .filter(|terms| terms.amendment != Amendment::NONE);
    let changed_venues = venues
        .iter()
        .filter(|terms| terms.amendment != state.terms(sitting, terms.district).amendment);
    Some(SittingRow {
        id: sitting.id.0,
        title: sitting.title.clone(),
        paper: sitting.paper.to_string(),
        opens: terms.iter().map(Terms::opens).min()?.0,
        closes: terms.iter().map(Terms::closes).max()?.0,
        duration_ms: sitting.duration_ms,
        districts: districts
            .iter()
            .map(|terms| district_name(state, terms.district))
            .collect(),
        label,
        exam: sitting.exam_name().map(str::to_owned),
        batch: if sitting.exam_name().is_some() {
            String::new()
        } else {
            sitting.batch.clone()
        },
        candidates,
        withdrawn: state.withdrawal(sitting.paper).is_some(),
        ended_at: terms
            .iter()
            .find_map(|terms| state.ended_early(terms))
            .map(|at| at.0),
        is_hidden: sitting.exam().is_some_and(|exam| state.is_hidden(exam)),
        has_slips: sitting.exam().and_then(|exam| state.slips_since(exam)).is_some(),
        is_unused: !terms.iter().any(Terms::is_selected) && !state.has_answers(sitting.id),
        cancelled: terms.iter().all(Terms::is_cancelled),
        is_closed: state.is_closed(sitting.id),
        reserve_of: replacement.and_then(Replacement::reserve_of),
        resit_of: replacement
            .filter(|one| one.reserve_of().is_none())
            .map(Replacement::original),
        changed: changed.map(|terms| district_terms(state, terms)).collect(),
        changed_venues: changed_venues.map(|terms| district_terms(state, terms)).collect(),
    })
}
