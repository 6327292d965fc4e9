//! The centre at a glance: coordinators, districts, nodes, alarms. What the state holds comes from here; what nodes say of
//! themselves comes from whichever coordinator they are linked to.
//!
//! Submodules: the rules of alarms, the exam day's overview, metrics and probes.

pub(super) mod alarms;
mod attendance;
mod copies;
mod health;
mod incidents;
pub(super) mod metrics;
mod overview;
mod probes;
mod problems;

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    Alarm, AlarmKind, CandidateCounts, CoordinatorRow, DistrictStatus, NodeStatus, Permission, Status, Wan,
    operations::{machines::ListCoordinators, monitoring::GetStatus},
};
use protocol::{
    ids::{CoordinatorId, DistrictId, NodeId},
    time::Instant,
    wire::join::Newcomer,
};
use state::State;

use super::{
    Caller, Handler, Service, ServiceError, caller::Scope, certificates, districts::place::node_place,
    papers::electives,
};
use crate::{
    raft::MemberRole,
    sessions::{NodeReasons, NodeSession, freshest, visitors::Visitors},
};
use alarms::silent_nodes;
use attendance::Attendance;
use health::HealthReports;

/// A node reports every second; silence for this long is a cut. A busy machine may leave out several.
const CUT_AFTER_MS: i64 = 10_000;

impl Handler for GetStatus {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let mut status = status_with(&service, &Attendance::of(&service).await?).await;
        narrow(&mut status, &caller.scope(Permission::Status));
        Ok(status)
    }
}

pub(super) fn narrow(status: &mut Status, scope: &Scope) {
    status.districts.retain(|row| scope.sees(DistrictId(row.id)));
    status.sittings.retain(|row| scope.sees(DistrictId(row.district)));
    status
        .alarm_details
        .retain(|alarm| scope.sees_place(&alarm.place));
}

/// The status without the walk over all candidates: their counts are zero, and alarms about halls are missing.
pub(super) async fn without_candidates(service: &Service) -> Status {
    status_with(service, &Attendance::default()).await
}

async fn status_with(service: &Service, attendance: &Attendance) -> Status {
    let ((reported, answered), readiness, health) = tokio::join!(
        sessions_and_answers(service),
        reasons(service),
        HealthReports::of(service)
    );
    let now = service.now();
    let twice = running_twice(service, &reported, now).await;
    let sessions = freshest(reported);
    let districts: Vec<DistrictStatus> = service.centre.read(|state| {
        let district = |(id, row): (DistrictId, &state::DistrictRow)| {
            let mut nodes = node_statuses(state, id, &sessions, now);
            for node in &mut nodes {
                node.not_ready = not_ready(state, id, node, &readiness, now);
                health.fill_in(state, id, node, now);
            }
            district_status(id, &row.name, attendance.in_district(id), nodes)
        };
        state.districts().map(district).collect()
    });
    let mut alarms = alarms::of_centre(service, &answered);
    alarms.extend(electives::alarms(service).await);
    alarms.extend(attendance.alarms(
        &districts,
        |node| attendance::last_record_at(service, sessions.get(&node)?),
        now,
    ));
    alarms.extend(districts.iter().flat_map(|district| silent_nodes(district, now)));
    alarms.extend(service.centre.read(|state| health.alarms(state, &districts, now)));
    let nodes = districts.iter().flat_map(|district| &district.nodes);
    for id in nodes.map(|node| NodeId(node.id)).filter(|id| twice.contains(id)) {
        let place = service.centre.read(|state| node_place(state, id));
        alarms.push(Alarm::new(AlarmKind::NodeRunsTwice, place));
    }
    Status {
        leader: service.centre.leader().map(|id| id.0),
        coordinators: coordinator_rows(service, &answered),
        districts,
        sittings: attendance.by_sitting(),
        alarms: Vec::new(),
        alarm_details: alarms,
    }
}

impl Handler for ListCoordinators {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (_, answered) = sessions_and_answers(&service).await;
        Ok(coordinator_rows(&service, &answered))
    }
}

/// What all coordinators know of all nodes.
pub(super) async fn all_sessions(service: &Service) -> BTreeMap<NodeId, NodeSession> {
    freshest(sessions_and_answers(service).await.0)
}

/// Looks a second time where a node has two logs: it may only have been restarted.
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

/// What each coordinator has heard of nodes, and which of them answered.
async fn sessions_and_answers(service: &Service) -> (Vec<NodeSession>, Vec<CoordinatorId>) {
    let others = service.centre.sessions_of_others().await;
    let mut answered = vec![service.centre.id()];
    answered.extend(
        others
            .iter()
            .filter(|(_, sessions)| sessions.is_some())
            .map(|(id, _)| *id),
    );
    let reported = others.into_iter().filter_map(|(_, sessions)| sessions).flatten();
    (reported.chain(service.gateway.sessions()).collect(), answered)
}

/// What nodes gave as reasons why they are not ready, to whichever coordinator.
async fn reasons(service: &Service) -> BTreeMap<NodeId, Vec<String>> {
    let others = service.centre.not_ready_at_others().await;
    let own = Visitors::not_ready(&service.gateway);
    latest(others.into_iter().chain(own))
}

/// Keeps the latest report of each node.
fn latest(readiness: impl Iterator<Item = NodeReasons>) -> BTreeMap<NodeId, Vec<String>> {
    let mut readiness: Vec<NodeReasons> = readiness.collect();
    readiness.sort_by_key(|one| one.told);
    readiness.into_iter().map(|one| (one.node, one.reasons)).collect()
}

/// The node's own reasons while it is linked, and what is known here of its program.
fn not_ready(
    state: &State,
    district: DistrictId,
    node: &NodeStatus,
    readiness: &BTreeMap<NodeId, Vec<String>>,
    now: Instant,
) -> Vec<String> {
    if node.wan != Wan::Connected {
        return Vec::new();
    }
    if let Some(reasons) = readiness.get(&NodeId(node.id)) {
        return reasons.clone();
    }
    // Its version does not report readiness, so the centre checks what it can.
    let coming = state
        .terms_in(district)
        .filter(|terms| terms.takes_place() && now < terms.closes());
    let sittings = coming.map(|terms| terms.planned);
    sittings
        .filter_map(|sitting| {
            let why = state.versions_of(sitting.id)?.refuses(&node.version)?;
            Some(format!("sitting {}: {why}", sitting.id))
        })
        .collect()
}

fn coordinator_rows(service: &Service, answered: &[CoordinatorId]) -> Vec<CoordinatorRow> {
    let leader = service.centre.leader();
    let members = service.centre.members();
    let own = service.centre.id();
    let applied = *service.centre.applied().borrow();
    let lags = service.centre.lags();
    let spaces = service.centre.spaces();
    let machines = certificates::machines(service);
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
                certificate_days: certificates::days_of(&machines, Newcomer::Coordinator(id), service.now()),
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

fn node_statuses(
    state: &State,
    district: DistrictId,
    sessions: &BTreeMap<NodeId, NodeSession>,
    now: Instant,
) -> Vec<NodeStatus> {
    let joined = state
        .nodes()
        .filter(|(_, row)| row.district == district && row.contact.is_some());
    joined
        .map(|(id, row)| node_status(state, id, &row.name, sessions.get(&id), now))
        .collect()
}

/// Whether a node is linked and heard.
pub(super) fn is_connected(session: &NodeSession, now: Instant) -> bool {
    let silent_ms = now.since_ms(session.last_heard);
    session.links > 0 && session.checkpoint.is_some() && silent_ms < CUT_AFTER_MS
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
    // Of a node that is cut off nothing is known since it was last heard: that is the lag.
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

/// How many answers the centre lacks of a node that counts `acknowledged`: those of its present log, and of the earlier lives that
/// still lie on its disk. Which these are it does not say: as many as fit. `logs`: what was delivered of each, the present first. Of
/// that one more may have come since the node counted.
fn not_delivered(mut logs: impl Iterator<Item = u64>, acknowledged: u64) -> u64 {
    let present = logs.next().unwrap_or_default();
    let rest = logs.fold(acknowledged, |rest, delivered| {
        rest.checked_sub(delivered).unwrap_or(rest)
    });
    rest.saturating_sub(present)
}

fn district_status(
    id: DistrictId,
    name: &str,
    candidates: CandidateCounts,
    nodes: Vec<NodeStatus>,
) -> DistrictStatus {
    let all = |wan| nodes.iter().all(|node| node.wan == wan);
    let wan = if nodes.is_empty() || all(Wan::Never) {
        Wan::Never
    } else if all(Wan::Connected) {
        Wan::Connected
    } else {
        Wan::Cut
    };
    DistrictStatus {
        id: id.0,
        name: name.to_owned(),
        candidates,
        acknowledged: nodes.iter().map(|node| node.acknowledged).sum(),
        delivered: nodes.iter().map(|node| node.delivered).sum(),
        lag_seconds: nodes.iter().map(|node| node.lag_seconds).fold(0.0, f64::max),
        wan,
        nodes,
    }
}

#[cfg(test)]
mod tests {
    use protocol::time::Instant;

    use super::*;

    #[test]
    fn a_node_that_moved_is_heard_where_it_spoke_last() {
        let report = |told: i64, reason: &str| NodeReasons {
            node: NodeId(5),
            told: Instant(told),
            reasons: vec![reason.to_owned()],
        };
        let (new, old) = (report(2, "no paper"), report(1, "no key"));
        for both in [[new.clone(), old.clone()], [old, new]] {
            assert_eq!(latest(both.into_iter())[&NodeId(5)], ["no paper"]);
        }
    }

    #[test]
    fn a_node_that_is_silent_beside_another_is_named() {
        let node = |name: &str, wan, last_heard_seconds| NodeStatus {
            id: 1,
            name: name.into(),
            wan,
            last_heard_seconds,
            acknowledged: 0,
            delivered: 0,
            lag_seconds: 0.0,
            version: String::new(),
            not_ready: Vec::new(),
            certificate_days: None,
            replicated: None,
            slow_line: None,
            missing_sittings: Vec::new(),
        };
        let alarms = |first, second| {
            let nodes = vec![node("pune-1", first, Some(0.5)), node("pune-2", Wan::Cut, second)];
            silent_nodes(
                &district_status(DistrictId(1), "pune", CandidateCounts::default(), nodes),
                Instant(200_000),
            )
        };
        let one = alarms(Wan::Connected, Some(190.0));
        assert!(
            one[0]
                .to_string()
                .contains("pune-2 was not heard for 3 minutes, though pune-1 is"),
            "{one:?}"
        );
        assert_eq!(
            one[0].place,
            ops_api::Place::district(1, "pune").with_node(1, "pune-2")
        );
        assert_eq!(one[0].since, Some(10_000));
        assert!(
            alarms(Wan::Connected, Some(60.0)).is_empty(),
            "it may be starting"
        );
        assert!(alarms(Wan::Cut, Some(190.0)).is_empty(), "the line is down");
    }

    #[test]
    fn what_a_node_counts_is_compared_with_the_lives_that_it_still_has() {
        for (delivered, counted, lacking) in [
            (&[40, 14][..], 54, 0),
            (&[40, 14], 57, 3),
            // An older program counts its present log alone.
            (&[40, 14], 40, 0),
            // The life of 100 left its disk.
            (&[10, 100, 50], 60, 0),
            (&[10, 100, 50], 62, 2),
            // The answers of the last second overtook its word.
            (&[166], 164, 0),
            (&[5, 100], 104, 0),
            (&[], 5, 5),
        ] {
            let missing = not_delivered(delivered.iter().copied(), counted);
            assert_eq!(missing, lacking, "{delivered:?} {counted}");
        }
    }
}
