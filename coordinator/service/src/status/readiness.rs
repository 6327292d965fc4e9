//! What each site lacks for its coming sittings. It is computed with the overview, from the same reports.

use std::collections::{BTreeMap, BTreeSet};

use cluster::sessions::{NodePreparation, latest_preparations, visitors::Visitors};
use exams::Venue;
use ops_api::{
    NodeStatus, Wan,
    operations::readiness::{Contact, DistrictReadiness, Gap, ReadinessReport, SiteReadiness},
};
use papers::plural;
use protocol::{
    ids::{DistrictId, NodeId},
    role::Role,
    time::Instant,
    wire::{
        preparation::Preparation,
        renewal::{URGENT_DAYS, days_until},
    },
};
use state::State;

use super::{attendance::Attendance, sites::SiteStatus};
use crate::{Service, query::district_name};

/// The latest word of each node on how it is prepared, whichever coordinator heard it.
pub(super) struct Preparations {
    said: BTreeMap<NodeId, NodePreparation>,
    /// Whether most nodes have a certificate for browsers. Then the halls' computers will not know the cluster's own CA.
    is_web_certificate_usual: bool,
}

impl Preparations {
    pub(super) async fn of(service: &Service) -> Self {
        let others = service.centre.preparations_at_others().await;
        let said = latest_preparations(others.into_iter().chain(service.gateway.preparations()));
        let known = || said.values().filter_map(|one| one.preparation.as_ref());
        let with_one = known().filter(|one| one.web_certificate_ends.is_some()).count();
        Self {
            is_web_certificate_usual: 2 * with_one > known().count(),
            said,
        }
    }

    fn of_node(&self, node: &NodeStatus) -> Option<&Preparation> {
        self.said.get(&NodeId(node.id))?.preparation.as_ref()
    }
}

/// `sites` are in order, so each district's own comes first.
pub(super) fn report(
    state: &State,
    sites: &[SiteStatus],
    attendance: &Attendance,
    said: &Preparations,
    now: Instant,
) -> ReadinessReport {
    let is_planned = sites.iter().any(|site| site.coming(now).next().is_some());
    let (imported, mut contacts, mut districts) = (state.venues(), contacts(state), Vec::new());
    for sites in sites.chunk_by(|one, next| one.site.district == next.site.district) {
        let (own, id) = (&sites[0], sites[0].site.district);
        let imported = &imported[imported.partition_point(|one| one.district < id)
            ..imported.partition_point(|one| one.district <= id)];
        let used = if is_planned {
            used_venues(state, own, imported, now)
        } else {
            imported.to_vec()
        };
        let used_sites: BTreeSet<_> = used.iter().map(|venue| venue.site()).collect();
        let without_nodes = used.iter().filter(|venue| !state.has_own_nodes(venue.site()));
        let mut serves: Vec<_> = without_nodes.map(|venue| venue.name.clone()).collect();
        let rows = sites.iter().filter_map(|site| {
            let expected = site
                .coming(now)
                .map(|one| attendance.at(site.site, one.original).expected);
            let (candidates, serves) = (expected.max().unwrap_or_default(), std::mem::take(&mut serves));
            let counts = if site.is_venue() {
                used_sites.contains(&site.site)
            } else {
                candidates > 0 || !serves.is_empty() || !(is_planned || site.nodes.is_empty())
            };
            counts.then(|| SiteReadiness {
                venue: site.place.venue.clone(),
                serves,
                candidates,
                missing: missing(state, site, said, now),
            })
        });
        let sites: Vec<_> = rows.collect();
        let ready = sites.iter().filter(|site| site.missing.is_empty());
        districts.push(DistrictReadiness {
            name: district_name(state, id),
            venues: sites.iter().map(SiteReadiness::venues).sum(),
            ready: ready.map(SiteReadiness::venues).sum(),
            contacts: contacts.remove(&id).unwrap_or_default(),
            sites,
        });
    }
    districts.retain(|district| district.venues > 0);
    districts.sort_by_cached_key(|district| district.name.to_lowercase());
    ReadinessReport::new(now.0, districts)
}

/// The venues of a district in which its coming exams are sat. Any may be, until seats are given.
fn used_venues<'a>(state: &State, own: &SiteStatus, imported: &[&'a Venue], now: Instant) -> Vec<&'a Venue> {
    let exams: BTreeSet<_> = own.coming(now).filter_map(|one| one.exam).collect();
    let mut used = imported.to_vec();
    used.retain(|venue| {
        exams
            .iter()
            .any(|exam| state.count_seated(venue.site(), *exam) > 0)
    });
    if used.is_empty() && !exams.is_empty() {
        imported.to_vec()
    } else {
        used
    }
}

fn contacts(state: &State) -> BTreeMap<DistrictId, Vec<Contact>> {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    let profiles = state
        .accounts()
        .filter(|one| !one.is_removed)
        .map(|one| &one.profile);
    for profile in profiles.filter(|one| !one.phone.is_empty() && one.roles.contains(&Role::District)) {
        for district in &profile.districts {
            all.entry(*district).or_default().push(Contact {
                name: profile.name.clone(),
                phone: profile.phone.clone(),
            });
        }
    }
    all
}

fn missing(state: &State, site: &SiteStatus, said: &Preparations, now: Instant) -> BTreeMap<Gap, String> {
    let mut found: Vec<_> = site
        .invited
        .iter()
        .map(|name| (Gap::NotJoined, format!("{name} has not joined")))
        .collect();
    match (&site.nodes[..], site.invited.len()) {
        ([], 0) => found.push((Gap::NoNode, "the district has no node of its own".into())),
        ([only], 0) => found.push((Gap::OneNode, format!("there is only {}", only.name))),
        _ => {}
    }
    for node in &site.nodes {
        let gaps = of_node(state, site, node, said, now).into_iter();
        found.extend(gaps.map(|(gap, what)| (gap, format!("{} {what}", node.name))));
    }
    found.extend(drill(site, said).map(|why| (Gap::Drill, why)));
    if state.are_hall_sheets_void(site.site) {
        found.push((
            Gap::HallSheets,
            "a node was removed, and the codes changed after the sheets were made".into(),
        ));
    }
    let mut missing = BTreeMap::<_, String>::new();
    for (gap, detail) in found {
        missing
            .entry(gap)
            .and_modify(|known| *known = format!("{known}; {detail}"))
            .or_insert(detail);
    }
    missing
}

/// Each text continues the node's name. One that is not heard is judged by its last words.
fn of_node(
    state: &State,
    site: &SiteStatus,
    node: &NodeStatus,
    said: &Preparations,
    now: Instant,
) -> Vec<(Gap, String)> {
    if node.last_heard_seconds.is_none() {
        return vec![(Gap::NotHeard, "was not heard yet".into())];
    }
    let (mut gaps, preparation) = (Vec::new(), said.of_node(node));
    if let Some(sitting) = site
        .coming(now)
        .find(|one| node.missing_sittings.contains(&one.id.0))
    {
        gaps.push((Gap::Paper, format!("lacks the paper of `{}`", sitting.title)));
    }
    let web_days = preparation.and_then(|one| Some(days_until(one.web_certificate_ends?, now)));
    match node.certificate_days.into_iter().chain(web_days).min() {
        Some(..0) => gaps.push((Gap::Certificate, "has a certificate that has ended".into())),
        Some(days @ ..=URGENT_DAYS) => gaps.push((
            Gap::Certificate,
            format!(
                "has a certificate that ends in {}",
                plural::counted(days, "day", "days")
            ),
        )),
        _ if preparation.is_some() && web_days.is_none() && said.is_web_certificate_usual => {
            gaps.push((Gap::Certificate, "has no certificate for browsers".into()));
        }
        _ => {}
    }
    if let Some(preparation) = preparation {
        let lacking = site.coming(now).find(|one| {
            let gate = state.gate(one.id, site.site);
            gate.is_some_and(|gate| !preparation.rosters.contains(&(one.id, gate.accommodations)))
        });
        gaps.extend(lacking.map(|one| {
            (
                Gap::Roster,
                format!("lacks candidates of `{}`, or their changes", one.title),
            )
        }));
        gaps.extend(
            (!preparation.has_right_time).then(|| (Gap::Clock, "has a wrong or unconfirmed clock".into())),
        );
    }
    // Its own reasons would say the above again.
    if gaps.is_empty() && !node.not_ready.is_empty() {
        gaps.push((Gap::Other, format!("says: {}", node.not_ready.join("; "))));
    } else if preparation.is_none() {
        gaps.push((
            Gap::Other,
            format!(
                "runs version {}, and has not said how it is prepared",
                node.version
            ),
        ));
    }
    if node.wan != Wan::Connected {
        gaps.push((
            Gap::NotHeard,
            format!(
                "was last heard {}",
                ago(node.last_heard_seconds.unwrap_or_default())
            ),
        ));
    }
    gaps
}

fn ago(seconds: f64) -> String {
    match (seconds / 60.0) as u64 {
        ..2 => "a moment ago".into(),
        minutes @ ..120 => format!("{minutes} minutes ago"),
        minutes @ ..2_880 => format!("{} hours ago", minutes / 60),
        minutes => format!("{} days ago", minutes / 1_440),
    }
}

/// Why the site's last drill does not count. Nodes that have said nothing have another gap already.
fn drill(site: &SiteStatus, said: &Preparations) -> Option<String> {
    let mut known = site.nodes.iter().filter_map(|node| said.of_node(node)).peekable();
    known.peek()?;
    let Some(last) = known
        .filter_map(|one| one.drill.as_ref())
        .max_by_key(|drill| drill.at)
    else {
        return Some("no drill was held".into());
    };
    if let Some(step) = &last.failed {
        return Some(format!("the last drill failed: {step}"));
    }
    let absent = site
        .nodes
        .iter()
        .find(|node| !last.nodes.contains(&NodeId(node.id)))?;
    Some(format!("the last drill was held without {}", absent.name))
}
