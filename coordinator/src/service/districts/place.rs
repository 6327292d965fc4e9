//! Looks up the place of an alarm in the state.

use ops_api::Place;
use protocol::ids::NodeId;
use state::State;

/// A node with its district, also if it was removed. One that the cluster never knew has no place but the centre.
pub(in crate::service) fn node_place(state: &State, id: NodeId) -> Place {
    let place = state.node(id).and_then(|node| {
        let district = Place::district(node.district.0, &state.district(node.district)?.name);
        Some(district.with_node(id.0, &node.name))
    });
    place.unwrap_or(Place::CENTRE)
}
