//! The nodes' latest heartbeats, gathered from all coordinators. They tell whether a node is connected now.

use std::collections::BTreeMap;

use cluster::sessions::{NodeSession, freshest, visitors::Visitors};
use protocol::{
    gate::Version,
    ids::{CoordinatorId, NodeId},
    time::Instant,
};

use crate::Service;

/// The silence after which a node counts as disconnected. Nodes report every second, but a busy machine may miss
/// several reports.
const CUT_AFTER_MS: i64 = 10_000;

pub(crate) async fn all_sessions(service: &Service) -> BTreeMap<NodeId, NodeSession> {
    freshest(sessions_and_answers(service).await.0)
}

/// Returns the node sessions of all coordinators, and the ids of the coordinators that responded.
pub(crate) async fn sessions_and_answers(service: &Service) -> (Vec<NodeSession>, Vec<CoordinatorId>) {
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

/// Whether a node has a link, and its last heartbeat is recent.
pub(crate) fn is_connected(session: &NodeSession, now: Instant) -> bool {
    let silent_ms = now.since_ms(session.last_heard);
    session.links > 0 && session.checkpoint.is_some() && silent_ms < CUT_AFTER_MS
}

/// Says that a node needs the upgrade, if the `version` that it last reported is older than this coordinator's.
pub(crate) fn needs_upgrade(version: &str) -> Option<String> {
    let own = env!("CARGO_PKG_VERSION");
    (version.parse::<Version>().ok()? < own.parse().ok()?)
        .then(|| format!("needs the upgrade from {version} to {own}, and delivers nothing until then"))
}
