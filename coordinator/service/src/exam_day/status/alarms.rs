//! The rules for alarms about the centre itself and about silent nodes. They produce structured alarms, and `ops_api`
//! supplies the wording.

use cluster::{clock::ClockDoubt, keys::authority::is_every_address, raft::MemberRole};
use daemon::machine::{files_alarm, open_files};
use ops_api::{Alarm, AlarmKind, AlarmPlace, NodeStatus, Wan};
use protocol::{ids::CoordinatorId, time::Instant};
use state::{Fill, LEVEL, State};

use super::{
    attendance::Attendance,
    incidents,
    sites::{SiteStatus, seconds_before},
};
use crate::{
    Service,
    access::{grants, officer_resets},
    machines::{
        districts::place::node_place,
        tls::{self, web},
    },
    publish::portal,
};

/// How long a node may be silent, while another node of its site is connected, before an alarm is raised. A restart
/// takes less.
const SILENT_NODE_SECONDS: f64 = 120.0;

/// The same while candidates need the site. No node restarts by itself then, and a new link takes less.
const SILENT_NODE_IN_EXAM_SECONDS: f64 = 10.0;

/// The replication lag from which a coordinator raises an alarm. The peer heartbeat alone accounts for two seconds.
const LAGGING_SECONDS: u64 = 10;

/// The recommended minimum number of coordinators. With fewer, losing one stops the centre.
pub const RECOMMENDED_COORDINATORS: usize = 3;

/// Returns the alarms that do not depend on nodes' reports. `answered` lists the coordinators that have just responded.
pub(super) fn of_centre(service: &Service, answered: &[CoordinatorId]) -> Vec<Alarm> {
    let mut alarms = service.centre.read(incidents::alarms);
    alarms.extend(service.centre.read(officer_resets::alarms));
    alarms.extend(service.centre.read(grants::alarm));
    alarms.extend(service.centre.read(near_limits));
    alarms.extend(service.centre.read(lost_sittings));
    alarms.extend(service.centre.read(lost_closings));
    alarms.extend(service.centre.read(wildcard_addresses));
    if let Some((open, max)) = open_files().filter(|files| files_alarm(*files).is_some()) {
        let kind = AlarmKind::OpenFiles { open, max };
        alarms.push(Alarm::new(kind, AlarmPlace::coordinator(service.centre.id())));
    }
    alarms.extend(service.centre.disk_alarms());
    alarms.extend(lagging(service));
    alarms.extend(storage(service));
    alarms.extend(service.clock.doubts().iter().map(ClockDoubt::alarm));
    alarms.extend(tls::alarms(service));
    alarms.extend(web::alarms(service));
    alarms.extend(portal::alarms(service));
    if !is_upgrade_finished(service) {
        alarms.push(Alarm::new(AlarmKind::UpgradeUnfinished, AlarmPlace::CENTRE));
    }
    let members = service.centre.members();
    if service.centre.leader().is_none() || !service.centre.is_majority(answered) {
        let kind = AlarmKind::NoLeader {
            answering: answered.len() as u64,
            members: members.len() as u64,
        };
        alarms.push(Alarm::new(kind, AlarmPlace::CENTRE));
    }
    let voters = members.iter().filter(|member| member.role == MemberRole::Voter);
    // A one-PC installation is meant to have a single coordinator. With two, losing either stops both, which deserves
    // the alarm.
    let voters = voters.count();
    alarms.extend(too_few(voters).filter(|_| voters > 1 || !service.centre.read(State::is_one_pc)));
    let silent = members
        .into_iter()
        .filter(|member| !answered.contains(&member.id));
    alarms.extend(silent.map(|member| {
        let address = member.link_address;
        Alarm::new(
            AlarmKind::CoordinatorSilent { address },
            AlarmPlace::coordinator(member.id),
        )
    }));
    alarms
}

/// Returns an alarm if there are too few voters. Zero raises none, because a coordinator that is still joining knows of
/// no voter.
fn too_few(voters: usize) -> Option<Alarm> {
    let kind = AlarmKind::TooFewCoordinators {
        voters: voters as u64,
        recommended: RECOMMENDED_COORDINATORS as u64,
    };
    (1..RECOMMENDED_COORDINATORS)
        .contains(&voters)
        .then(|| Alarm::new(kind, AlarmPlace::CENTRE))
}

/// Returns whether the cluster has reached this version's feature level, or has not been founded yet.
pub(crate) fn is_upgrade_finished(service: &Service) -> bool {
    let (level, is_founded) = service
        .centre
        .read(|state: &State| (state.level(), state.cluster().is_some()));
    level >= LEVEL || !is_founded
}

/// Raises an alarm for each node that is silent while another node of its site is connected, because the site has lost
/// redundancy.
pub(super) fn silent_nodes(site: &SiteStatus, attendance: &Attendance, now: Instant) -> Vec<Alarm> {
    let Some(connected) = site.connected().next() else {
        return Vec::new();
    };
    let seconds_max = if attendance.needs(site, now) {
        SILENT_NODE_IN_EXAM_SECONDS
    } else {
        SILENT_NODE_SECONDS
    };
    let alarm = |node: &NodeStatus| {
        let silent_seconds = node
            .last_heard_seconds
            .filter(|seconds| node.wan == Wan::Cut && *seconds >= seconds_max)?;
        let kind = AlarmKind::NodeSilent {
            silent_seconds,
            connected_node: connected.name.clone(),
        };
        let place = site.place.clone().with_node(node.id, &node.name);
        Some(Alarm::new(kind, place).since(seconds_before(now, silent_seconds)))
    };
    site.nodes.iter().filter_map(alarm).collect()
}

fn lost_sittings(state: &State) -> Option<Alarm> {
    let sittings: Vec<u32> = state.lost_sittings().map(|sitting| sitting.id.0).collect();
    (!sittings.is_empty()).then(|| Alarm::new(AlarmKind::SittingsLost { sittings }, AlarmPlace::CENTRE))
}

fn lost_closings(state: &State) -> Vec<Alarm> {
    let alarm = |(exam, edition)| {
        let exam = state.exam(exam).map(|exam| exam.name.clone());
        Alarm::new(AlarmKind::ClosingLost { exam, edition }, AlarmPlace::CENTRE)
    };
    state.lost_editions().map(alarm).collect()
}

/// Returns alarms from each coordinator's last report on its backup and its files.
fn storage(service: &Service) -> Vec<Alarm> {
    let mut alarms = Vec::new();
    for (id, report) in service.centre.storage_reports() {
        let alarm = |kind| Alarm::new(kind, AlarmPlace::coordinator(id));
        let own_disk = || {
            service
                .backup
                .status_on_own_disk()
                .filter(|_| id == service.centre.id())
        };
        if let Some(backup) = report.backup.or_else(own_disk)
            && let Some(problem) = backup.problem
        {
            alarms.push(alarm(AlarmKind::BackupTrouble {
                folder: backup.folder,
                problem,
            }));
        }
        alarms.extend(
            report
                .damaged_archive
                .map(|sittings| alarm(AlarmKind::ArchiveDamaged { sittings })),
        );
        alarms.extend(
            report
                .missing_evidence
                .map(|problem| alarm(AlarmKind::EvidenceNotCopied { problem })),
        );
    }
    alarms
}

fn lagging(service: &Service) -> impl Iterator<Item = Alarm> {
    service.centre.lags().into_iter().filter_map(|(id, lag)| {
        let lag_seconds = lag.as_secs();
        let kind = AlarmKind::CoordinatorLags { lag_seconds };
        (lag_seconds >= LAGGING_SECONDS).then(|| Alarm::new(kind, AlarmPlace::coordinator(id)))
    })
}

/// Returns alarms for the state's size limits that are nearly reached, as happens after years of use.
fn near_limits(state: &State) -> Vec<Alarm> {
    let alarm = |fill: Fill| {
        let kind = AlarmKind::NearLimit {
            what: fill.what.to_owned(),
            count: fill.count,
            max: fill.max,
        };
        Alarm::new(
            kind,
            fill.node.map_or(AlarmPlace::CENTRE, |id| node_place(state, id)),
        )
    };
    state.nearly_full().into_iter().map(alarm).collect()
}

fn wildcard_addresses(state: &State) -> Vec<Alarm> {
    let coordinators = state
        .coordinators()
        .filter(|(_, row)| !row.removed)
        .map(|(id, row)| (AlarmPlace::coordinator(id), row.entry.link_address.clone()));
    let nodes = state.nodes().filter_map(|(id, row)| {
        let address = &row.contact.as_ref()?.link_address;
        is_every_address(address).then(|| (node_place(state, id), address.clone()))
    });
    coordinators
        .filter(|(_, address)| is_every_address(address))
        .chain(nodes)
        .map(|(place, address)| Alarm::new(AlarmKind::WildcardAddress { address }, place))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_or_two_coordinators_are_too_few() {
        assert_eq!(
            [0, 1, 2, 3, 5].map(|voters| too_few(voters).is_some()),
            [false, true, true, false, false]
        );
    }
}
