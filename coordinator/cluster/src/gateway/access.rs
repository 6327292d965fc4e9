//! What a node may touch: its own logs and those of its site, by the registry. The only place that decides it.

use std::collections::BTreeSet;

use protocol::{
    checkpoint::PublicKey,
    ids::{DistrictId, LogId, NodeId},
    site::Site,
    watermark::Watermark,
};

use crate::raft::Centre;

/// The district of a node that is a member. One that was removed is nobody's any more.
pub fn district_of(centre: &Centre, node: NodeId) -> Option<DistrictId> {
    centre.read(|state| state.member(node).map(|row| row.district))
}

/// The site of a node that is a member.
pub fn site_of(centre: &Centre, node: NodeId) -> Option<Site> {
    centre.read(|state| state.member(node).and(state.site_of_node(node)))
}

/// The key a node's checkpoints are signed with.
pub fn signing_key_of(centre: &Centre, node: NodeId) -> Option<PublicKey> {
    centre.read(|state| {
        state
            .node(node)?
            .contact
            .as_ref()
            .map(|contact| contact.signing_key)
    })
}

/// Whether a node may ship and fetch another's logs: its own, and those of its site, also of nodes that were removed.
pub(super) fn may_touch(centre: &Centre, node: NodeId, owner: NodeId) -> bool {
    let site = site_of(centre, node);
    site.is_some() && site == centre.read(|state| state.site_of_node(owner))
}

/// All logs that a node may touch.
pub(super) fn logs_of_site(centre: &Centre, node: NodeId) -> Vec<(LogId, Watermark)> {
    let Some(site) = site_of(centre, node) else {
        return Vec::new();
    };
    centre.read(|state| {
        let owners: BTreeSet<NodeId> = state.nodes_ever_at(site).collect();
        owners
            .into_iter()
            .flat_map(|owner| state.logs_of(owner))
            .collect()
    })
}
