//! Detects nodes that run twice because somebody started a copy of the machine. The two copies write different logs,
//! and both report. A node that was restarted also has two logs, but reports only the newer one.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use cluster::sessions::NodeSession;
use protocol::{ids::NodeId, time::Instant};

/// The longest interval between two reports of a running node.
pub(super) const REPORTS_WITHIN: Duration = Duration::from_secs(3);

/// Returns the nodes that have reported more than one log after `since`.
pub(super) fn with_several_logs(sessions: &[NodeSession], since: Instant) -> BTreeSet<NodeId> {
    let mut logs: BTreeMap<NodeId, BTreeSet<_>> = BTreeMap::new();
    for session in sessions.iter().filter(|session| session.last_heard > since) {
        let log = session.checkpoint.map(|checkpoint| checkpoint.log);
        logs.entry(session.node).or_default().extend(log);
    }
    logs.retain(|_, logs| logs.len() > 1);
    logs.into_keys().collect()
}
