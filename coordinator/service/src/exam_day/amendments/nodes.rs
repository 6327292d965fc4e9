//! Finds the nodes that a change or a resit affects, and warns about those that will not apply it at once.

use std::collections::BTreeSet;

use ops_api::exam_day::amendments::{PreviewWarning, PreviewWarningKind as Kind};
use protocol::{site::Site, sitting::Sitting};
use state::{Change, ChangePlan, State};

use crate::{Service, machines::heartbeats, prepare::venues::names::some_of};

/// Returns the sites that `plan` affects. A venue that has not been amended separately follows its district.
pub(super) fn changed_sites(state: &State, original: &Sitting, plan: &ChangePlan) -> BTreeSet<Site> {
    let apart: BTreeSet<Site> = state.venue_terms(original).map(|terms| terms.site).collect();
    let has = |site: &Site| plan.amendments.contains_key(site);
    state
        .sites_of(original)
        .filter(|site| has(site) || (!apart.contains(site) && has(&site.of_district())))
        .collect()
}

/// Warns about the nodes at `sites` that are not connected. `ways` names, for the message, how the change
/// can reach an offline node.
pub(super) async fn warnings(service: &Service, sites: &BTreeSet<Site>, ways: &str) -> Vec<PreviewWarning> {
    let (sessions, now) = (heartbeats::all_sessions(service).await, service.now());
    let nodes: Vec<_> = service.centre.read(|state| {
        let joined = sites
            .iter()
            .flat_map(|site| state.nodes_at(*site))
            .filter(|(_, row)| row.contact.is_some());
        joined.map(|(id, row)| (id, row.name.clone())).collect()
    });
    let is_heard = |id| {
        sessions
            .get(&id)
            .is_some_and(|heard| heartbeats::is_connected(heard, now))
    };
    let unheard: Vec<_> = nodes
        .into_iter()
        .filter(|(id, _)| !is_heard(*id))
        .map(|(_, name)| name)
        .collect();
    let unheard = (!unheard.is_empty()).then(|| PreviewWarning {
        kind: Kind::NodesNotHeard,
        text: format!("not heard: {}. They follow when their line is back, or by {ways}. Their counts may be out of date", some_of(unheard)),
    });
    Vec::from_iter(unheard)
}

/// Returns, as text for a warning, the ways in which a change can reach an offline node.
pub(super) fn ways(change: &Change, plan: &ChangePlan) -> &'static str {
    let has_code = match change {
        Change::StartLate(_) | Change::MoreTime(_) | Change::Cancel => true,
        Change::Paper(_) => plan.new_reserve.is_none(),
        Change::Move(_) | Change::Notice(_) => false,
    };
    if has_code {
        "a telephone code or a bundle"
    } else {
        "a bundle"
    }
}
