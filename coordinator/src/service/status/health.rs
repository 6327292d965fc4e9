//! What follows from the health that nodes report: answers that are on one disk, and districts that were cut off before they had an exam.

use std::collections::BTreeMap;

use ops_api::{Alarm, AlarmKind, DistrictStatus, NodeStatus, Place, Wan};
use protocol::{
    ids::{DistrictId, NodeId},
    sitting::Sitting,
    time::Instant,
};
use state::State;

use crate::{
    service::Service,
    sessions::{NodeHealth, latest_health, visitors::Visitors},
};

/// A node that was restarted confirms copies again within this time, and one that was switched off counts as cut.
const UNREPLICATED_AFTER_MS: i64 = 10_000;

/// The latest health report of each node, whichever coordinator heard it.
pub(super) struct HealthReports(BTreeMap<NodeId, NodeHealth>);

impl HealthReports {
    pub(super) async fn of(service: &Service) -> Self {
        let others = service.centre.health_at_others().await;
        Self(latest_health(others.into_iter().chain(service.gateway.health())))
    }

    /// Sets `replicated`, `slow_line` and `missing_sittings`.
    pub(super) fn fill_in(&self, state: &State, district: DistrictId, node: &mut NodeStatus, now: Instant) {
        let health = self
            .0
            .get(&NodeId(node.id))
            .and_then(|report| report.health.as_ref());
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

    /// The nodes of `districts` must have been through [`Self::fill_in`].
    pub(super) fn alarms(&self, state: &State, districts: &[DistrictStatus], now: Instant) -> Vec<Alarm> {
        let of = |district| {
            [
                self.unreplicated(district, now),
                undelivered_sitting(state, district, now),
            ]
        };
        districts.iter().flat_map(of).flatten().collect()
    }

    /// Where only one node is heard, the other's silence is the alarm.
    fn unreplicated(&self, district: &DistrictStatus, now: Instant) -> Option<Alarm> {
        let connected = || district.nodes.iter().filter(|node| node.wan == Wan::Connected);
        let (nodes, since): (Vec<String>, Vec<Instant>) = connected()
            .filter(|node| node.replicated == Some(false))
            .filter_map(|node| Some((node.name.clone(), self.0.get(&NodeId(node.id))?.since)))
            .filter(|(_, since)| now.since_ms(*since) >= UNREPLICATED_AFTER_MS)
            .unzip();
        let since = since.into_iter().min()?;
        let place = Place::district(district.id, &district.name);
        (connected().count() > 1).then(|| Alarm::new(AlarmKind::Unreplicated { nodes }, place).since(since))
    }
}

/// The district's sittings that can still be begun.
fn coming(state: &State, district: DistrictId, now: Instant) -> impl Iterator<Item = &Sitting> {
    state
        .terms_in(district)
        .filter(move |terms| terms.takes_place() && now < terms.closes())
        .map(|terms| terms.planned)
}

/// A district that is heard gets what it lacks by itself.
fn undelivered_sitting(state: &State, district: &DistrictStatus, now: Instant) -> Option<Alarm> {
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
    let more = missing.len() as u64 - 1;
    let place = Place::district(district.id, &district.name).with_sitting(first.id.0, &first.title);
    Some(Alarm::new(AlarmKind::SittingNotDelivered { more }, place))
}
