//! What a person at the centre should look at, each in a sentence with its remedy.

use daemon::machine::{files_alarm, open_files};
use ops_api::{DistrictStatus, Wan};
use protocol::ids::CoordinatorId;
use state::{Fill, LEVEL, State as Centrals};

use super::{Api, certificates, incidents, web};
use crate::{keys::authority::is_every_address, raft::MemberRole};

/// From when on a node that is silent beside another is an alarm: one that is started again takes less.
const ALONE_AFTER_SECONDS: f64 = 120.0;

/// With fewer coordinators, the loss of one stops the centre.
pub(crate) const COORDINATORS_WISHED: usize = 3;

/// How the alarm for fewer begins. The doctor has a finding of its own for it.
pub(crate) const TOO_FEW: &str = "too few coordinators";

/// Those of the centre as a whole; `answered` are the coordinators that did.
pub(super) fn alarms(api: &Api, answered: &[CoordinatorId]) -> Vec<String> {
    let mut alarms = api.centre.read(incidents::alarms);
    alarms.extend(api.centre.read(nearly_full));
    alarms.extend(api.centre.read(lost));
    alarms.extend(api.centre.read(unreachable));
    let files = open_files().and_then(files_alarm);
    alarms.extend(files.map(|alarm| format!("coordinator {}: {alarm}", api.centre.id())));
    alarms.extend(api.centre.troubles());
    alarms.extend(lagging(api));
    alarms.extend(api.clock.doubts().iter().map(ToString::to_string));
    alarms.extend(certificates::alarms(api));
    alarms.extend(web::alarms(api));
    if !is_upgrade_finished(api) {
        alarms.push(
            "some of what this version can do waits until the upgrade is finished: when all machines run well with it, give `parikshactl upgrade finish`. Until then each can go back to the version before"
                .to_owned(),
        );
    }
    if api.centre.leader().is_none() {
        alarms.push(format!(
            "no coordinator leads: {} of {} answer, and more than half must. Rosters, releases and results wait; exams in the districts go on",
            answered.len(),
            api.centre.members().len()
        ));
    }
    let members = api.centre.members().into_iter();
    alarms.extend(too_few(
        members.filter(|member| member.role == MemberRole::Voter).count(),
    ));
    let silent = api
        .centre
        .members()
        .into_iter()
        .filter(|member| !answered.contains(&member.id));
    alarms.extend(silent.map(|member| {
        format!(
            "coordinator {} at {} does not answer",
            member.id, member.link_address
        )
    }));
    alarms
}

/// A coordinator that is still joining knows of no voter, and says nothing.
fn too_few(voters: usize) -> Option<String> {
    (1..COORDINATORS_WISHED).contains(&voters).then(|| {
        format!(
            "{TOO_FEW}: the centre has {voters} of {COORDINATORS_WISHED}, so it stops when one fails. Add the next: `parikshactl coordinator invite`"
        )
    })
}

/// Whether nothing waits for the end of an upgrade.
pub(super) fn is_upgrade_finished(api: &Api) -> bool {
    let (level, is_founded) = api
        .centre
        .read(|state: &Centrals| (state.level(), state.cluster().is_some()));
    level >= LEVEL || !is_founded
}

/// Nodes of which nothing is heard though another of their district is: fewer are left to fail.
pub(super) fn alone(district: &DistrictStatus) -> Vec<String> {
    let Some(heard) = district.nodes.iter().find(|node| node.wan == Wan::Connected) else {
        return Vec::new();
    };
    let told = district.nodes.iter().filter_map(|node| {
        let seconds = node.last_heard_seconds.filter(|_| node.wan == Wan::Cut)?;
        (seconds >= ALONE_AFTER_SECONDS).then(|| {
            format!(
                "{}: {} was not heard for {:.0} minutes, though {} is: it is off, or its cable is out. Candidates go on at {}. Telephone the hall",
                district.name,
                node.name,
                (seconds / 60.0).floor(),
                heard.name,
                heard.name
            )
        })
    });
    told.collect()
}

fn lost(state: &Centrals) -> Option<String> {
    let numbers: Vec<String> = state
        .lost_sittings()
        .map(|sitting| sitting.id.to_string())
        .collect();
    (!numbers.is_empty()).then(|| {
        format!(
            "the centre was put back from a copy that lacks sittings which nodes have: {}. `parikshactl sitting lost` shows them, `parikshactl sitting take-back NUMBER` plans one again as it was",
            numbers.join(", ")
        )
    })
}

/// Coordinators that run and stay behind the others.
fn lagging(api: &Api) -> Vec<String> {
    /// The peer heartbeat alone accounts for two.
    const ALARM_AFTER_SECONDS: u64 = 10;
    let lags = api.centre.lags().into_iter();
    lags.filter(|(_, lag)| lag.as_secs() >= ALARM_AFTER_SECONDS)
        .map(|(id, lag)| {
            format!(
                "coordinator {id} lags {} s behind the others. It catches up by itself; if another fails before that, releases and deliveries wait for it. If this lasts, check its line and its disk",
                lag.as_secs()
            )
        })
        .collect()
}

/// Bounds that years of use reach.
fn nearly_full(state: &Centrals) -> Vec<String> {
    let alarm = |Fill {
                     what,
                     node,
                     count,
                     max,
                 }| match state.nodes().find(|(id, _)| Some(*id) == node) {
        Some((_, row)) => format!(
            "the centre has {count} {what} of {name}, and takes {max} at most. When nobody sits there, give `parikshactl node remove {name}` and join it anew",
            name = row.name
        ),
        None => format!(
            "the centre has {count} {what}, and takes {max} at most. If coming exams need more, set up a new cluster for them, and keep this one for its results"
        ),
    };
    state.nearly_full().into_iter().map(alarm).collect()
}

/// Machines that others are told to dial at "every address".
fn unreachable(state: &Centrals) -> Vec<String> {
    let coordinators = state
        .coordinators()
        .filter(|(_, row)| !row.removed)
        .map(|(id, row)| {
            (
                format!("coordinator {id}"),
                &row.entry.link_address,
                "set link.advertise in its coordinator.toml, and restart it",
            )
        });
    let nodes = state.nodes().filter_map(|(_, row)| {
        Some((
            row.name.clone(),
            &row.contact.as_ref()?.link_address,
            "give `pariksha-node move` there",
        ))
    });
    coordinators
        .chain(nodes)
        .filter(|(_, address, _)| is_every_address(address))
        .map(|(name, address, remedy)| {
            format!("{name} is registered at {address}, where no other machine finds it: {remedy}")
        })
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
