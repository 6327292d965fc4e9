//! The certificates of all machines as the centre knows them: how long they last, when that is an alarm, and renewal by a file.

use axum::extract::State;
use link::PeerName;
use ops_api::NodeRenewed;
use protocol::{
    ids::NodeId,
    time::Instant,
    wire::{
        join::Newcomer,
        renewal::{CertificatesInUse, RenewalRequest, URGENT_DAYS, days_until},
    },
};

use super::{Api, extract::Json, problem::Problem};

/// Every hall's computers must be given the next CA: that takes months.
const CA_ALARM_DAYS: i64 = 365;

const NODE_REMEDY: &str =
    "Give it a line to the centre, or carry a file: `pariksha-node renew request` there begins that";
const COORDINATOR_REMEDY: &str = "Check its clock and its cluster key file. If that does not help, stop it and give `pariksha-coordinator renew`";

/// A node or coordinator.
pub(super) struct Machine {
    pub(super) id: Newcomer,
    pub(super) name: String,
    /// What it said last; a program of an earlier version says nothing.
    pub(super) used: Option<CertificatesInUse>,
}

/// All that have joined and were not removed.
pub(super) fn machines(api: &Api) -> Vec<Machine> {
    let (own, own_used) = (
        Newcomer::Coordinator(api.centre.id()),
        api.certificates.in_use().ok(),
    );
    api.centre.read(|state| {
        let coordinators = state
            .coordinators()
            .filter(|(_, row)| !row.removed)
            .map(|(id, _)| (Newcomer::Coordinator(id), format!("coordinator {id}")));
        let nodes = state
            .nodes()
            .filter(|(_, row)| row.contact.is_some())
            .map(|(id, row)| (Newcomer::Node(id), row.name.clone()));
        let machine = |(id, name)| Machine {
            id,
            name,
            used: own_used.filter(|_| id == own).or_else(|| state.certificates(id)),
        };
        coordinators.chain(nodes).map(machine).collect()
    })
}

/// Days until the first certificate of one of them ends.
pub(super) fn days_of(machines: &[Machine], id: Newcomer, now: Instant) -> Option<i64> {
    Some(machines.iter().find(|one| one.id == id)?.used?.days_left(now))
}

/// Days until the CA ends.
pub(super) fn ca_days(api: &Api) -> i64 {
    let ends = api
        .certificates
        .endpoint
        .identity()
        .authorities()
        .validity()
        .not_after;
    days_until(ends.into(), api.now())
}

pub(super) fn alarms(api: &Api) -> Vec<String> {
    let alarm = |one: Machine| {
        let remedy = match one.id {
            Newcomer::Node(_) => NODE_REMEDY,
            Newcomer::Coordinator(_) => COORDINATOR_REMEDY,
        };
        Some(format!("{}: {}", one.name, one.used?.alarm(api.now(), remedy)?))
    };
    let mut alarms: Vec<String> = machines(api).into_iter().filter_map(alarm).collect();
    let days = ca_days(api);
    if api.certificates.endpoint.identity().authorities().overlap() {
        alarms
            .push("the cluster's CA is being replaced: `parikshactl ca show` says what is left to do".into());
    } else if days <= CA_ALARM_DAYS {
        let ends = match days {
            ..0 => "HAS ENDED".to_owned(),
            0..=URGENT_DAYS => format!("ends in {days} days: ACT TODAY"),
            _ => format!("ends in {days} days"),
        };
        alarms.push(format!("the cluster's CA {ends}. Browsers refuse the nodes after its end. Replace it: `parikshactl ca replace`"));
    }
    alarms
}

/// Answers the request that somebody carried here from a node.
pub(super) async fn renew(
    State(api): State<Api>,
    Json(request): Json<RenewalRequest>,
) -> Result<axum::Json<NodeRenewed>, Problem> {
    let renewed = api.gateway.renew_carried(&request);
    let (name, renewed) = renewed.map_err(|why| Problem::conflict(format!("nothing was renewed: {why}")))?;
    let PeerName::Node(id) = name else {
        return Err(Problem::bad_request(
            "this is a coordinator's certificate: see `pariksha-coordinator renew`",
        ));
    };
    let node = api
        .centre
        .read(|state| state.node(NodeId(id)).map(|row| row.name.clone()))
        .unwrap_or_default();
    tracing::info!(node, "a node gets new certificates by a file");
    Ok(axum::Json(NodeRenewed { node, renewed }))
}
