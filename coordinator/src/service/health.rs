//! What follows from the health that nodes report: answers that are on one disk, and districts that were cut off before they had an exam.

use std::collections::BTreeMap;

use ops_api::{DistrictStatus, NodeStatus, Wan};
use protocol::{
    ids::{DistrictId, NodeId},
    sitting::Sitting,
    time::Instant,
};
use state::State;

use super::Api;
use crate::sessions::{NodeHealth, latest_health, visitors::Visitors};

/// A node that was restarted confirms copies again within this time, and one that was switched off counts as cut.
const UNREPLICATED_AFTER_MS: i64 = 10_000;

/// The last health of each node, whichever coordinator heard it.
pub(super) struct Healths(BTreeMap<NodeId, NodeHealth>);

impl Healths {
    pub(super) async fn of(api: &Api) -> Self {
        let others = api.centre.health_at_others().await;
        Self(latest_health(others.into_iter().chain(api.gateway.health())))
    }

    /// Sets `replicated`, `slow_line` and `missing_sittings`.
    pub(super) fn fill_in(&self, state: &State, district: DistrictId, node: &mut NodeStatus, now: Instant) {
        let health = self.0.get(&NodeId(node.id)).and_then(|said| said.health.as_ref());
        let present = health.filter(|_| node.wan == Wan::Connected);
        node.replicated = present.map(|health| health.is_replicated);
        node.slow_line = present.and_then(|health| health.slow_line);
        if health.is_none() && !node.version.is_empty() {
            // It has reported, with a program that does not say what it holds.
            return;
        }
        let holds = |sitting: &Sitting| {
            let paper = health.zip(state.paper(sitting.paper));
            paper.is_some_and(|(health, paper)| health.sittings.contains(&(sitting.id, paper.blob)))
        };
        let missing = coming(state, district, now).filter(|sitting| !holds(sitting));
        node.missing_sittings = missing.map(|sitting| sitting.id.0).collect();
    }

    /// Of districts whose nodes were filled in.
    pub(super) fn alarms(&self, state: &State, districts: &[DistrictStatus], now: Instant) -> Vec<String> {
        let of = |district| [self.unreplicated(district, now), unsupplied(state, district, now)];
        districts.iter().flat_map(of).flatten().collect()
    }

    /// Where only one node is heard, the other's silence is the alarm.
    fn unreplicated(&self, district: &DistrictStatus, now: Instant) -> Option<String> {
        let heard = || district.nodes.iter().filter(|node| node.wan == Wan::Connected);
        let has_lasted = |node: &NodeStatus| {
            let said = self.0.get(&NodeId(node.id));
            said.is_some_and(|said| now.since_ms(said.since) >= UNREPLICATED_AFTER_MS)
        };
        let alone = heard().filter(|node| node.replicated == Some(false) && has_lasted(node));
        let names: Vec<&str> = alone.map(|node| node.name.as_str()).collect();
        (heard().count() > 1 && !names.is_empty()).then(|| {
            format!(
                "{}: no other node confirms the answers of {}, so each is on one disk until the centre has it. The nodes reach the centre but not each other, or a disk is slow or full. Have the district give `pariksha-node doctor` on both",
                district.name,
                names.join(" and ")
            )
        })
    }
}

/// The district's sittings that can still be begun.
fn coming(state: &State, district: DistrictId, now: Instant) -> impl Iterator<Item = &Sitting> {
    state.sittings().filter(move |sitting| {
        now < sitting.closes
            && sitting.districts.contains(&district)
            && state.withdrawal(sitting.paper).is_none()
    })
}

/// A district that is heard gets what it lacks by itself.
fn unsupplied(state: &State, district: &DistrictStatus, now: Instant) -> Option<String> {
    let nodes = &district.nodes;
    if nodes.is_empty() || nodes.iter().any(|node| node.wan == Wan::Connected) {
        return None;
    }
    let all_lack = |sitting: &&Sitting| {
        nodes
            .iter()
            .all(|node| node.missing_sittings.contains(&sitting.id.0))
    };
    let missing: Vec<&Sitting> = coming(state, DistrictId(district.id), now)
        .filter(all_lack)
        .collect();
    let first = missing.iter().min_by_key(|sitting| sitting.opens)?;
    let more = match missing.len() - 1 {
        0 => String::new(),
        more => format!(", nor {more} more"),
    };
    let name = &district.name;
    let argument = if name.contains(' ') {
        format!("\"{name}\"")
    } else {
        name.clone()
    };
    Some(format!(
        "{name} is cut off, and has not confirmed that it has sitting {} `{}` with its paper{more}. Mend the line, or write `parikshactl district bundle {argument} --out FILE` and have `pariksha-node feed import FILE` given there. The centre cannot see an import: this alarm stays until the district is heard or the sitting closes",
        first.id, first.title
    ))
}
