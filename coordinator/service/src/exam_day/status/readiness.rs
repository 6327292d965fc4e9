//! The readiness report: what each site still lacks for its upcoming sittings. It is computed together with the
//! overview, from the same node reports.

use std::collections::{BTreeMap, BTreeSet};

use cluster::sessions::{
    NodeCheckup, NodePreparation, latest_checkups, latest_preparations, visitors::Visitors,
};
use exams::Venue;
use ops_api::{
    NodeStatus, Wan,
    exam_day::readiness::{Contact, DistrictReadiness, Gap, ReadinessReport, SiteReadiness},
};
use papers::plural;
use protocol::{
    hash::Hash,
    ids::{DistrictId, NodeId},
    role::Role,
    time::Instant,
    wire::{
        checkup::{Checkup, addresses_hash},
        preparation::{DrillOutcome, Preparation},
        renewal::{URGENT_DAYS, days_until},
    },
};
use state::State;

use super::{attendance::Attendance, sites::SiteStatus};
use crate::{Service, machines::heartbeats, query::district_name};

/// How long a drill (a site's self-test) stays valid. It shows only that the site worked at the time.
const DRILL_COUNTS_DAYS: i64 = 30;

const DAY_MS: i64 = 86_400_000;

/// Each node's latest reports on its exam preparation and its checkup (a check for faults), from whichever coordinator
/// received them.
pub(super) struct Preparations {
    said: BTreeMap<NodeId, NodePreparation>,
    checkups: BTreeMap<NodeId, NodeCheckup>,
    /// Whether most nodes have a certificate for browsers. If so, the halls' computers will not trust the cluster's own
    /// CA, and a node without such a certificate is not ready.
    is_web_certificate_usual: bool,
}

impl Preparations {
    pub(super) async fn of(service: &Service) -> Self {
        let centre = &service.centre;
        let (others, checkups) = tokio::join!(centre.preparations_at_others(), centre.checkups_at_others());
        let said = latest_preparations(others.into_iter().chain(service.gateway.preparations()));
        let known = || said.values().filter_map(|one| one.preparation.as_ref());
        let with_one = known().filter(|one| one.web_certificate_ends.is_some()).count();
        Self {
            is_web_certificate_usual: 2 * with_one > known().count(),
            said,
            checkups: latest_checkups(checkups.into_iter().chain(service.gateway.checkups())),
        }
    }

    fn checkup(&self, node: &NodeStatus) -> Option<&Checkup> {
        self.checkups.get(&NodeId(node.id))?.checkup.as_ref()
    }

    fn of_node(&self, node: &NodeStatus) -> Option<&Preparation> {
        self.said.get(&NodeId(node.id))?.preparation.as_ref()
    }
}

/// Builds the readiness report. `sites` must be sorted by district, with each district's own site first.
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

/// Returns the district's venues that seat candidates for its upcoming exams. Until seats are assigned, it returns all
/// `imported` venues.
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
        ([], 0) => found.push((Gap::NoNode, "the district has no exam server of its own".into())),
        ([only], 0) if !state.has_one_disk() => {
            found.push((Gap::OneNode, format!("there is only {}", only.name)));
        }
        _ => {}
    }
    for node in &site.nodes {
        let faults = faults(site, node, said)
            .into_iter()
            .map(|what| (Gap::Other, what));
        let gaps = of_node(state, site, node, said, now).into_iter().chain(faults);
        found.extend(gaps.map(|(gap, what)| (gap, format!("{} {what}", node.name))));
    }
    // A drill tests the link to the centre and the second node. A one-PC installation has neither, so there only a
    // failed drill is reported.
    let has_failed = |node| {
        said.of_node(node)
            .and_then(|one| one.drill.as_ref())
            .is_some_and(|last| last.failed.is_some())
    };
    if !state.has_one_disk() || site.nodes.iter().any(has_failed) {
        found.extend(drill(site, said, addresses(state, site), now).map(|why| (Gap::Drill, why)));
    }
    if state.are_hall_sheets_void(site.site) {
        found.push((
            Gap::HallSheets,
            "an exam server was removed, and the codes changed after the sheets were made".into(),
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

/// Returns what a node lacks. Each text is written to follow the node's name. A disconnected node is judged by its last
/// report.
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
    if let Some(why) = heartbeats::needs_upgrade(&node.version).filter(|_| node.wan != Wan::Connected) {
        return vec![(Gap::Other, why)];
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
    // Show the node's own reasons only if nothing was found above, because they would repeat it.
    if gaps.is_empty() && !node.not_ready.is_empty() {
        gaps.push((Gap::Other, format!("says: {}", node.not_ready.join("; "))));
    } else if preparation.is_none() {
        gaps.push((Gap::Other, "has not said how it is prepared".into()));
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

/// Returns a node's faults, as opposed to things that it lacks. Each text is written to follow the node's name.
fn faults(site: &SiteStatus, node: &NodeStatus, said: &Preparations) -> Vec<String> {
    let found = said.checkup(node).into_iter().flat_map(|one| &one.faults);
    let mut faults: Vec<_> = found
        .map(|fault| format!("has a fault: {}", fault.trim_end_matches('.')))
        .collect();
    // If only one node is connected, the other's silence is reported instead.
    if node.replicated == Some(false) && site.connected().count() > 1 {
        faults.push(
            "has no other exam server that confirms its copies, so each answer would be on one disk".into(),
        );
    }
    faults
}

fn addresses(state: &State, site: &SiteStatus) -> Hash {
    addresses_hash(state.nodes_at(site.site).filter_map(|(id, row)| {
        let contact = row.contact.as_ref()?;
        Some((id, &*contact.link_address, &*contact.candidate_url))
    }))
}

fn ago(seconds: f64) -> String {
    match (seconds / 60.0) as u64 {
        ..2 => "a moment ago".into(),
        minutes @ ..120 => format!("{minutes} minutes ago"),
        minutes @ ..2_880 => format!("{} hours ago", minutes / 60),
        minutes => format!("{} days ago", minutes / 1_440),
    }
}

/// Returns why the site has no valid drill, or `None` if it has one. It also returns `None` if no node has reported its
/// preparation, because that is already listed as another gap.
fn drill(site: &SiteStatus, said: &Preparations, addresses: Hash, now: Instant) -> Option<String> {
    let known = site
        .nodes
        .iter()
        .filter_map(|node| Some((node, said.of_node(node)?)));
    let mut known = known.peekable();
    known.peek()?;
    let led = known.filter_map(|(node, one)| Some((node, one.drill.as_ref()?)));
    let Some((leader, last)) = led.max_by_key(|(_, drill)| drill.at) else {
        return Some("no drill was held".into());
    };
    // Nodes of version 0.5.0 do not record the addresses at which a drill was held.
    let noted = said.checkup(leader).and_then(|one| one.drill);
    let has_moved = noted.is_some_and(|(at, then)| at == last.at && then != addresses);
    lapse(site, last, now).or_else(|| has_moved.then(|| "an address has changed since the last drill".into()))
}

/// Returns why the drill `last` is not valid, without considering changed addresses.
fn lapse(site: &SiteStatus, last: &DrillOutcome, now: Instant) -> Option<String> {
    if let Some(step) = &last.failed {
        return Some(format!("the last drill failed: {step}"));
    }
    let mut nodes = site.nodes.iter();
    if let Some(absent) = nodes.find(|node| !last.nodes.contains(&NodeId(node.id))) {
        return Some(format!("the last drill was held without {}", absent.name));
    }
    if last.nodes.len() > site.nodes.len() {
        return Some("an exam server was removed since the last drill".into());
    }
    let age_ms = now.since_ms(last.at);
    // Reject a drill that a wrong clock dated in the future, which would otherwise stay valid for too long.
    if age_ms < -DAY_MS {
        return Some("the last drill was held under a wrong clock".into());
    }
    (age_ms > DRILL_COUNTS_DAYS * DAY_MS).then(|| {
        let days = age_ms / DAY_MS;
        format!("the last drill was {days} days ago, and a drill counts for {DRILL_COUNTS_DAYS} days")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const THEN: Hash = Hash([1; 32]);

    fn pair() -> SiteStatus {
        let mut site = SiteStatus::sample(&[(Wan::Connected, Some(0.0)); 2]);
        site.nodes[1].id = 2;
        site
    }

    /// Builds reports in which node 1 has led a drill with the nodes `drilled`, at time 0.
    fn said(drilled: &[u32], checkup: Option<Checkup>) -> Preparations {
        let (node, told, mut preparation) = (NodeId(1), Instant(0), Preparation::default());
        let drilled = drilled.iter().copied().map(NodeId).collect();
        preparation.drill = Some(DrillOutcome::new(told, drilled, None, true));
        let preparation = Some(preparation);
        Preparations {
            said: latest_preparations([NodePreparation {
                node,
                told,
                preparation,
            }]),
            checkups: latest_checkups([NodeCheckup { node, told, checkup }]),
            is_web_certificate_usual: false,
        }
    }

    #[test]
    fn a_drill_counts_for_30_days_and_until_a_node_or_an_address_changes() {
        let checkup = Checkup {
            drill: Some((Instant(0), THEN)),
            ..Checkup::default()
        };
        let why = |drilled: &[u32], addresses, days| {
            let said = said(drilled, Some(checkup.clone()));
            drill(&pair(), &said, addresses, Instant(days * DAY_MS)).unwrap_or_default()
        };
        assert_eq!(why(&[1, 2], THEN, 30), "");
        assert!(why(&[1, 2], THEN, 31).starts_with("the last drill was 31 days ago"));
        assert!(why(&[1, 2], THEN, -2).contains("wrong clock"));
        assert!(why(&[1, 2], Hash::ZERO, 0).starts_with("an address has changed"));
        assert!(why(&[1, 3], THEN, 0).ends_with("without pune-2"));
        assert!(why(&[1, 2, 3], THEN, 0).starts_with("an exam server was removed"));
    }

    #[test]
    fn an_older_node_is_judged_by_its_health_and_the_age_of_its_drill() {
        let (mut site, said) = (pair(), said(&[1, 2], None));
        assert_eq!(drill(&site, &said, THEN, Instant(DAY_MS)), None);
        assert!(drill(&site, &said, THEN, Instant(200 * DAY_MS)).is_some());
        for (replicated, other, count) in [
            (true, Wan::Connected, 0),
            (false, Wan::Connected, 1),
            (false, Wan::Cut, 0),
        ] {
            (site.nodes[0].replicated, site.nodes[1].wan) = (Some(replicated), other);
            assert_eq!(faults(&site, &site.nodes[0], &said).len(), count);
        }
    }
}
