//! The centre's status: coordinators, districts, nodes and alarms. Replicated data is read from the local state. Nodes'
//! own reports are fetched from whichever coordinator they are connected to.
//!
//! The submodules cover the alarm rules, the exam day's overview, readiness, metrics and probes.

pub(crate) mod alarms;
mod attendance;
mod backup_metrics;
mod copies;
mod health;
mod incidents;
pub(crate) mod metrics;
mod outstanding;
pub(crate) mod overview;
mod probes;
mod problems;
mod readiness;
mod sites;
#[cfg(test)]
mod tests;
mod venues;

use std::collections::{BTreeMap, BTreeSet};

use cluster::{
    raft::MemberRole,
    sessions::{NodeReasons, NodeSession, freshest, visitors::Visitors},
};
use ops_api::{
    Alarm, AlarmKind, CandidateCounts, CoordinatorRow, DistrictStatus, NodeStatus, Permission, Status,
    VenueStatus, Wan, exam_day::monitoring::GetStatus, machines::members::ListCoordinators,
};
use protocol::{
    ids::{CoordinatorId, DistrictId, NodeId},
    time::Instant,
    wire::join::Newcomer,
};
use state::State;

use self::{alarms::silent_nodes, attendance::Attendance, health::HealthReports, sites::SiteStatus};
use crate::{
    Caller, Handler, Service, ServiceError,
    caller::Scope,
    machines::{
        districts::place::{node_place, site_place},
        heartbeats::{is_connected, sessions_and_answers},
        tls,
    },
    prepare::papers::electives,
    publish::results::revision,
};

/// The number of sites that are read while holding the state's lock. Taking the lock may wait for an entry to be
/// applied, and holding it for long delays the next entry.
const SITES_AT_ONCE: usize = 200;

impl Handler for GetStatus {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let mut status = status_with(&service, &Attendance::of(&service).await?).await.0;
        narrow(&mut status, &caller.scope(Permission::Status));
        Ok(status)
    }
}

pub(crate) fn narrow(status: &mut Status, scope: &Scope) {
    status.continuous_backups.retain(|_, _| scope.is_whole_state());
    status.own_disk_backup.take_if(|_| !scope.is_whole_state());
    status.districts.retain(|row| scope.sees(DistrictId(row.id)));
    status.sittings.retain(|row| scope.sees(DistrictId(row.district)));
    let seen = |name: &String| status.districts.iter().any(|row| row.name == *name);
    status.outstanding.retain(|site| seen(&site.district));
    status
        .alarm_details
        .retain(|alarm| scope.sees_place(&alarm.place));
}

/// Computes the status without counting candidates. Their counts are zero, and alarms about halls are missing.
pub(crate) async fn without_candidates(service: &Service) -> Status {
    status_with(service, &Attendance::default()).await.0
}

/// Computes the status, and also returns the sites that it was built from. They are sorted by district, with the
/// district's own site first and then its venues by name.
async fn status_with(service: &Service, attendance: &Attendance) -> (Status, Vec<SiteStatus>) {
    let ((reported, answered), reasons, health) = tokio::join!(
        sessions_and_answers(service),
        reasons(service),
        HealthReports::of(service)
    );
    let now = service.now();
    let twice = running_twice(service, &reported, now).await;
    let sessions = freshest(reported);
    let mut sites = all_sites(service, now);
    for some in sites.chunks_mut(SITES_AT_ONCE) {
        service.centre.read(|state| {
            for site in some {
                for (id, row) in state.nodes_at(site.site) {
                    if row.contact.is_none() {
                        site.invited.push(row.name.clone());
                        continue;
                    }
                    let mut node = node_status(state, id, &row.name, sessions.get(&id), now);
                    node.not_ready = not_ready(&node, &reasons);
                    health.fill_in(state, site, &mut node, now);
                    site.nodes.push(node);
                }
            }
        });
    }
    let mut alarms = alarms::of_centre(service, &answered);
    alarms.extend(electives::alarms(service).await);
    alarms.extend(crate::prepare::repeats::alarms(service).await);
    alarms.extend(revision::alarms(service).await);
    let has_leader = !problems::lacks_leader(&alarms);
    for some in sites.chunks(SITES_AT_ONCE) {
        service.centre.read(|state| {
            for site in some.iter().filter(|site| site.is_venue()) {
                alarms.extend(venues::alarms(state, site, attendance, has_leader, now));
            }
        });
    }
    let last_record = |node| attendance::last_record_at(service, sessions.get(&node)?, now);
    alarms.extend(attendance.alarms(&sites, last_record, now));
    alarms.extend(sites.iter().flat_map(|site| silent_nodes(site, attendance, now)));
    alarms.extend(sites.iter().flat_map(older_nodes));
    alarms.extend(sites.iter().flat_map(|site| health.alarms(site, now)));
    let nodes = sites.iter().flat_map(|site| &site.nodes);
    for id in nodes.map(|node| NodeId(node.id)).filter(|id| twice.contains(id)) {
        let place = service.centre.read(|state| node_place(state, id));
        alarms.push(Alarm::new(AlarmKind::NodeRunsTwice, place));
    }
    let (outstanding, overdue) = service
        .centre
        .read(|state| outstanding::of(state, &sessions, now));
    alarms.extend(overdue);
    let districts = sites.chunk_by(|one, next| one.site.district == next.site.district);
    let status = Status {
        leader: service.centre.leader().map(|id| id.0),
        coordinators: coordinator_rows(service, &answered),
        continuous_backups: continuous_backups(service),
        own_disk_backup: service.backup.status_on_own_disk(),
        districts: districts
            .map(|sites| district_status(sites, attendance.in_district(sites[0].site.district)))
            .collect(),
        sittings: attendance.by_sitting(),
        outstanding,
        alarms: Vec::new(),
        alarm_details: venues::group(alarms),
    };
    (status, sites)
}

fn continuous_backups(service: &Service) -> BTreeMap<u64, ops_api::machines::backups::BackupStatus> {
    let reports = service.centre.storage_reports().into_iter();
    reports
        .filter_map(|(id, report)| Some((id.0, report.backup?)))
        .collect()
}

/// Returns all sites in display order, with `nodes` still empty.
fn all_sites(service: &Service, now: Instant) -> Vec<SiteStatus> {
    let mut all: Vec<_> = service.centre.read(|state| {
        let mut sittings = sites::sittings_by_site(state, now);
        let all = state.districts().flat_map(|(id, _)| state.sites_in(id));
        all.map(|site| SiteStatus {
            site,
            place: site_place(state, site),
            sittings: sittings.remove(&site).unwrap_or_default(),
            ..SiteStatus::default()
        })
        .collect()
    });
    all.sort_by_cached_key(|one| (one.site.district, one.place.venue.as_deref().map(exams::fold)));
    all
}

impl Handler for ListCoordinators {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (_, answered) = sessions_and_answers(&service).await;
        Ok(coordinator_rows(&service, &answered))
    }
}

/// Returns the nodes of which two copies are running. A node that reports two logs may only have restarted, so it is
/// checked again after a pause.
async fn running_twice(service: &Service, reported: &[NodeSession], now: Instant) -> BTreeSet<NodeId> {
    let lately = now.plus_ms(-(copies::REPORTS_WITHIN.as_millis() as i64));
    let suspects = copies::with_several_logs(reported, lately);
    if suspects.is_empty() {
        return suspects;
    }
    tokio::time::sleep(copies::REPORTS_WITHIN).await;
    let (reported, _) = sessions_and_answers(service).await;
    &copies::with_several_logs(&reported, now) & &suspects
}

/// Collects from all coordinators the reasons that nodes gave for not being ready.
async fn reasons(service: &Service) -> BTreeMap<NodeId, Vec<String>> {
    let others = service.centre.not_ready_at_others().await;
    let own = Visitors::not_ready(&service.gateway);
    latest(others.into_iter().chain(own))
}

fn latest(readiness: impl Iterator<Item = NodeReasons>) -> BTreeMap<NodeId, Vec<String>> {
    let mut readiness: Vec<NodeReasons> = readiness.collect();
    readiness.sort_by_key(|one| one.told);
    readiness.into_iter().map(|one| (one.node, one.reasons)).collect()
}

/// Returns the reasons that a connected node has reported. An older node is not let in, so its last version speaks for it.
fn not_ready(node: &NodeStatus, readiness: &BTreeMap<NodeId, Vec<String>>) -> Vec<String> {
    if node.wan != Wan::Connected {
        return Vec::from_iter(crate::machines::heartbeats::needs_upgrade(&node.version));
    }
    readiness.get(&NodeId(node.id)).cloned().unwrap_or_default()
}

/// Returns an alarm for each node that is not let in, which would otherwise look like a fault of its line.
fn older_nodes(site: &SiteStatus) -> impl Iterator<Item = Alarm> {
    let older = site
        .nodes
        .iter()
        .filter(|node| node.wan != Wan::Connected && !node.not_ready.is_empty());
    older.map(|node| {
        let reasons = node.not_ready.clone();
        Alarm::new(
            AlarmKind::NodeNotReady { reasons },
            site.place.clone().with_node(node.id, &node.name),
        )
    })
}

fn coordinator_rows(service: &Service, answered: &[CoordinatorId]) -> Vec<CoordinatorRow> {
    let leader = service.centre.leader();
    let members = service.centre.members();
    let own = service.centre.id();
    let applied = *service.centre.applied().borrow();
    let lags = service.centre.lags();
    let spaces = service.centre.spaces();
    let machines = tls::machines(service);
    service.centre.read(|state| {
        let registered = state.coordinators().filter(|(_, row)| !row.removed);
        let row = |(id, row): (CoordinatorId, &state::CoordinatorRow)| {
            let member = members.iter().find(|member| member.id == id);
            CoordinatorRow {
                id: id.0,
                up: answered.contains(&id),
                applied: if id == own {
                    Some(applied)
                } else {
                    member.and_then(|member| member.matched)
                },
                certificate_days: tls::days_of(&machines, Newcomer::Coordinator(id), service.now()),
                lag_seconds: lags.get(&id).map(std::time::Duration::as_secs),
                leader: leader == Some(id),
                voter: member.is_some_and(|member| member.role == MemberRole::Voter),
                free_bytes: spaces
                    .iter()
                    .find(|(of, _)| *of == id)
                    .map(|(_, space)| space.free_bytes),
                link_address: row.entry.link_address.clone(),
                ops_url: state.ops_url(id).unwrap_or_else(|| {
                    if id == own {
                        service.own_url.to_string()
                    } else {
                        String::new()
                    }
                }),
            }
        };
        registered.map(row).collect()
    })
}

fn node_status(
    state: &State,
    id: NodeId,
    name: &str,
    session: Option<&NodeSession>,
    now: Instant,
) -> NodeStatus {
    let mut logs: Vec<_> = state
        .logs_of(id)
        .map(|(log, _)| (log, state.log_counts(&log).answered))
        .collect();
    let delivered = logs.iter().map(|(_, answered)| answered).sum();
    let certificate_days = state
        .certificates(Newcomer::Node(id))
        .map(|used| used.days_left(now));
    let Some(session) = session else {
        return NodeStatus {
            id: id.0,
            name: name.to_owned(),
            wan: if logs.is_empty() && certificate_days.is_none() {
                Wan::Never
            } else {
                Wan::Cut
            },
            last_heard_seconds: None,
            acknowledged: delivered,
            delivered,
            lag_seconds: 0.0,
            version: String::new(),
            not_ready: Vec::new(),
            certificate_days,
            replicated: None,
            slow_line: None,
            missing_sittings: Vec::new(),
        };
    };
    let present = session.checkpoint.map(|checkpoint| checkpoint.log);
    logs.sort_by_key(|(log, _)| Some(*log) != present);
    let held = logs.iter().map(|(_, answered)| *answered);
    let silent_ms = now.since_ms(session.last_heard).max(0);
    let connected = is_connected(session, now);
    // Nothing is known about a disconnected node since its last report, so that time is added to its lag.
    let lag_ms = session.lag_ms as f64 + if connected { 0.0 } else { silent_ms as f64 };
    NodeStatus {
        id: id.0,
        name: name.to_owned(),
        wan: if connected { Wan::Connected } else { Wan::Cut },
        last_heard_seconds: Some(silent_ms as f64 / 1000.0),
        acknowledged: delivered + not_delivered(held, session.counts.acknowledged),
        delivered,
        lag_seconds: (lag_ms / 100.0).round() / 10.0,
        version: session.version.clone(),
        not_ready: Vec::new(),
        certificate_days,
        replicated: None,
        slow_line: None,
        missing_sittings: Vec::new(),
    }
}

/// Estimates how many of a node's answers the centre lacks.
///
/// `acknowledged` is the node's own count. It covers the current log and any earlier logs that are still on its disk.
/// The node does not report which those are, so every earlier log that fits into the count is assumed to be one. `logs`
/// yields the answers delivered from each log, the current one first. More of the current log may have arrived since
/// the node counted.
fn not_delivered(mut logs: impl Iterator<Item = u64>, acknowledged: u64) -> u64 {
    let present = logs.next().unwrap_or_default();
    let rest = logs.fold(acknowledged, |rest, delivered| {
        rest.checked_sub(delivered).unwrap_or(rest)
    });
    rest.saturating_sub(present)
}

/// Builds a district's status from its `sites`. The district's own site must come first.
fn district_status(sites: &[SiteStatus], candidates: CandidateCounts) -> DistrictStatus {
    let (own, nodes) = (&sites[0], || sites.iter().flat_map(|site| &site.nodes));
    let venue = |site: &SiteStatus| VenueStatus {
        name: site.place.venue.clone().unwrap_or_default(),
        wan: site.wan(),
        nodes: site.nodes.clone(),
        invited: site.invited.clone(),
    };
    DistrictStatus {
        id: own.site.district.0,
        name: own.place.to_string(),
        candidates,
        acknowledged: nodes().map(|node| node.acknowledged).sum(),
        delivered: nodes().map(|node| node.delivered).sum(),
        lag_seconds: own.nodes.iter().map(|node| node.lag_seconds).fold(0.0, f64::max),
        wan: own.wan(),
        nodes: own.nodes.clone(),
        venues: sites[1..].iter().map(venue).collect(),
    }
}
