//! Looks up an alarm's location (district, venue and node) in the state.

use ops_api::AlarmPlace;
use protocol::{ids::NodeId, site::Site};
use state::State;

/// Returns a node's location, even if the node was removed. An unknown node is located at the centre.
pub(crate) fn node_place(state: &State, id: NodeId) -> AlarmPlace {
    let known = state.node(id).zip(state.site_of_node(id));
    known.map_or(AlarmPlace::CENTRE, |(node, site)| {
        site_place(state, site).with_node(id.0, &node.name)
    })
}

pub(crate) fn site_place(state: &State, site: Site) -> AlarmPlace {
    state
        .district(site.district)
        .map_or(AlarmPlace::CENTRE, |district| AlarmPlace {
            venue: state.venue_name(site).map(str::to_owned),
            ..AlarmPlace::district(site.district.0, &district.name)
        })
}
