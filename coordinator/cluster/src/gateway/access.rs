//! Decides which logs a node may access: its own and those of its site, according to the registry. No other module
//! decides this.

use std::collections::BTreeSet;

use protocol::{
    checkpoint::PublicKey,
    ids::{DistrictId, LogId, NodeId},
    site::Site,
    watermark::Watermark,
};

use crate::raft::Centre;

/// Returns the node's district, or `None` if the node has not joined or has been removed.
pub fn district_of(centre: &Centre, node: NodeId) -> Option<DistrictId> {
    centre.read(|state| state.member_node(node).map(|row| row.district))
}

/// Checks that the centre has the district of a node that it does not know. The error names the remedy, and fits into
/// the reason for closing a link.
pub fn check_district(centre: &Centre, district: DistrictId) -> Result<(), String> {
    centre.read(|state| state.district(district).map(drop)).ok_or_else(|| {
        format!(
            "this exam server's district, number {district}, was added after the main server's backup; add the missing districts there again, in their old order, so that they get their old numbers"
        )
    })
}

/// Returns whether somebody has removed the node. A node that only a lost history knew may still be taken back.
pub(super) fn was_removed(centre: &Centre, node: NodeId) -> bool {
    centre.read(|state| state.has_left(node) && !state.is_lost_node(node))
}

/// Returns the node's site, or `None` if the node is not a member.
pub fn site_of(centre: &Centre, node: NodeId) -> Option<Site> {
    centre.read(|state| state.member_node(node).and(state.site_of_node(node)))
}

/// Returns the public key that verifies the node's checkpoints.
pub fn signing_key_of(centre: &Centre, node: NodeId) -> Option<PublicKey> {
    centre.read(|state| {
        state
            .node(node)?
            .contact
            .as_ref()
            .map(|contact| contact.signing_key)
    })
}

/// Returns whether `node` may upload and fetch the logs of `owner`. Both must be at the same site, but `owner` may have
/// been removed. The site of a node that only a lost history knew is unknown, so no node has access to its logs.
pub(super) fn may_touch(centre: &Centre, node: NodeId, owner: NodeId) -> bool {
    let site = site_of(centre, node);
    site.is_some()
        && site == centre.read(|state| state.site_of_node(owner).filter(|_| !state.is_lost_node(owner)))
}

/// Returns all logs that `node` may access, with their watermarks.
pub(super) fn logs_of_site(centre: &Centre, node: NodeId) -> Vec<(LogId, Watermark)> {
    let Some(site) = site_of(centre, node) else {
        return Vec::new();
    };
    centre.read(|state| {
        let owners: BTreeSet<NodeId> = state
            .nodes_ever_at(site)
            .filter(|owner| !state.is_lost_node(*owner))
            .collect();
        owners
            .into_iter()
            .flat_map(|owner| state.logs_of(owner))
            .collect()
    })
}
