//! Reports the sites that have not delivered all their answers for a sitting, and lets officers write such a site off
//! (stop waiting for it).
//!
//! [`state::deliveries`] decides which sites are outstanding. This module only adds whether each node is currently
//! connected.

mod carried;
pub(crate) mod confirmer;

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use cluster::sessions::NodeSession;
use ops_api::{
    OutstandingNode, OutstandingSite, WrittenOff,
    exam_day::deliveries::{NewWriteOff, PreviewWriteOff, WriteOff},
};
use protocol::{
    ids::{CandidateId, NodeId, SittingId},
    site::Site,
    time::Instant,
};
use state::{
    Act, RoaringBitmap, State, SubjectCommand,
    deliveries::{DeliveryCommand, Shortfall},
};

use crate::{
    Caller, Handler, Service, ServiceError,
    access::approvals,
    machines::{districts, heartbeats},
    prepare::venues::names,
    query::district_name,
};

/// How long to wait for nodes to confirm that they have delivered everything. A connected node confirms within two
/// seconds, unless it has a backlog.
const CONFIRMED_WITHIN: Duration = Duration::from_secs(10);
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// The allowance for a node's clock being slightly ahead of the centre's.
const CLOCK_MARGIN_MS: i64 = 2_000;

pub(crate) type Sessions = BTreeMap<NodeId, NodeSession>;

impl Handler for PreviewWriteOff {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (sitting, site) = named_site(&service, self.sitting, &self.body)?;
        preview_write_off(&service, sitting, site).await
    }
}

impl Handler for WriteOff {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (sitting, site) = named_site(&service, self.sitting, &self.body)?;
        let command = DeliveryCommand::WriteOff(sitting, site, self.body.reason.trim().to_owned());
        approvals::decide(
            &service,
            &caller,
            Act::Subject(SubjectCommand::Deliveries(command)),
        )
        .await
    }
}

/// Resolves a write-off request to the original sitting and the site that it names.
fn named_site(
    service: &Service,
    sitting: SittingId,
    new: &NewWriteOff,
) -> Result<(SittingId, Site), ServiceError> {
    let original = service.centre.read(|state| state.original_of(sitting).cloned())?;
    let site = match (&new.venue, &new.district) {
        (None, Some(district)) => Some(districts::find(service, district)?.into()),
        (Some(venue), None) => service.centre.read(|state| {
            let venues = state
                .venues()
                .into_iter()
                .filter(|one| original.districts.contains(&one.district));
            let known = venues.map(|one| (one.site(), one.name.as_str()));
            names::find(state, known, std::slice::from_ref(venue)).map(|mut found| found.pop_first())
        })?,
        _ => None,
    };
    let site = site.ok_or_else(|| ServiceError::bad_request("name either an exam centre or a district"))?;
    Ok((original.id, site))
}

pub(crate) async fn preview_write_off(
    service: &Service,
    sitting: SittingId,
    site: Site,
) -> Result<OutstandingSite, ServiceError> {
    let (sessions, now) = (heartbeats::all_sessions(service).await, service.now());
    service.centre.read(|state| {
        let shortfall = state.check_write_off(sitting, site, now)?;
        let finished = state.stages(sitting).handed_in_by_person;
        Ok(row(state, &shortfall, &finished, (&sessions, now)))
    })
}

/// Converts one sitting's undelivered sites to the API's type, keeping their order.
pub(crate) fn rows(
    state: &State,
    shortfalls: &[Shortfall<'_>],
    sessions: &Sessions,
    now: Instant,
) -> Vec<OutstandingSite> {
    let Some(first) = shortfalls.first() else {
        return Vec::new();
    };
    let finished = state.stages(first.terms.original).handed_in_by_person;
    shortfalls
        .iter()
        .map(|one| row(state, one, &finished, (sessions, now)))
        .collect()
}

fn row(
    state: &State,
    shortfall: &Shortfall<'_>,
    finished: &RoaringBitmap,
    (sessions, now): (&Sessions, Instant),
) -> OutstandingSite {
    let site = shortfall.terms.site;
    let node = |id: &NodeId| OutstandingNode {
        name: state.node(*id).map_or_default(|row| row.name.clone()),
        is_heard: is_heard(state, sessions, *id, now),
        is_removed: state.left_at(*id).is_some(),
    };
    let affected: Vec<_> = (&shortfall.candidates - finished)
        .iter()
        .map(CandidateId)
        .collect();
    OutstandingSite {
        sitting: shortfall.terms.original,
        district: district_name(state, site.district),
        venue: state.venue_name(site).map(str::to_owned),
        ends: shortfall.terms.ends().0,
        nodes: shortfall.nodes.iter().map(node).collect(),
        candidates: affected.into(),
        written_off: shortfall.write_off.map(|one| WrittenOff {
            reason: one.value.clone(),
            by: one.by.clone(),
            at: one.at.0,
        }),
    }
}

fn is_heard(state: &State, sessions: &Sessions, node: NodeId, now: Instant) -> bool {
    state.left_at(node).is_none()
        && sessions
            .get(&node)
            .is_some_and(|one| heartbeats::is_connected(one, now))
}

/// Waits briefly for the delivery confirmations that connected nodes are about to send, so that a decision is not taken
/// a second too early. It looks only at `sittings`, because a round's thousand tests each call it, and only at `site` if
/// one is given.
pub(crate) async fn await_confirmations(
    service: &Service,
    sittings: &BTreeSet<SittingId>,
    site: Option<Site>,
) {
    let (sessions, asked) = (heartbeats::all_sessions(service).await, service.now());
    let is_coming = |state: &State| {
        let soon = service.now().plus_ms(CLOCK_MARGIN_MS);
        let mut originals = sittings
            .iter()
            .filter_map(|id| state.original_of(*id).ok().filter(|one| one.id == *id));
        originals.any(|original| {
            let all = state.shortfalls(original, |terms| {
                terms.opens() <= asked && site.is_none_or(|site| site == terms.site)
            });
            all.iter().any(|one| {
                one.due.max(state.busy_until(original.id, one.terms.site)) <= soon
                    && one
                        .nodes
                        .iter()
                        .any(|node| is_heard(state, &sessions, *node, asked))
            })
        })
    };
    let confirmed = async {
        while service.centre.read(is_coming) {
            tokio::time::sleep(LOOK_EVERY).await;
        }
    };
    // A timeout is no error: the caller continues and reports the sites that are still outstanding.
    let _ = tokio::time::timeout(CONFIRMED_WITHIN, confirmed).await;
}

/// Explains why a node's disk may have answers that the centre lacks, or returns `None` if there is no such reason. For
/// example, its site has not delivered a sitting that has ended, or the node is disconnected during a sitting.
pub(crate) async fn why_disk_is_needed(service: &Service, node: NodeId) -> Option<String> {
    let site = service
        .centre
        .read(|state| state.member_node(node).and(state.site_of_node(node)))?;
    let unsettled = |state: &State| state.unsettled_sittings().map(|one| one.id).collect();
    await_confirmations(service, &service.centre.read(unsettled), Some(site)).await;
    let (sessions, now) = (heartbeats::all_sessions(service).await, service.now());
    service.centre.read(|state| {
        let is_silent = !is_heard(state, &sessions, node, now);
        state.unsettled_sittings().find_map(|original| {
            let is_closed = state.closing_of(original.id).is_some();
            let mut all = state.shortfalls(original, |terms| terms.site == site && terms.opens() <= now);
            all.retain(|one| {
                let may_be_sat =
                    is_silent && one.nodes.contains(&node) && state.is_released(one.terms.planned.paper);
                one.write_off.is_none() && (is_closed || one.terms.ends() <= now || may_be_sat)
            });
            Some(rows(state, &all, &sessions, now).pop()?.to_string())
        })
    })
}
