//! Reconciles a sitting: checks that the answers which nodes acknowledged are stored and scored. It also reports what
//! cannot be known, because a disconnected node may have acknowledged more answers.

mod count;

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use cluster::sessions::NodeSession;
use ops_api::{
    Difference, OutstandingSite, ReconciledDistrict, Reconciliation, close::closings::MissingNode,
    first_names, mark::records::Reconcile,
};
use protocol::{
    ids::{DistrictId, LogId, NodeId, Sequence, SittingId},
    site::Site,
    time::Instant,
};
use state::State;

use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    exam_day::deliveries,
    lookup::known_sitting,
    machines::heartbeats,
    mark::stored_scores::warnings,
    query::{self, shortfalls},
    verdicts,
};

/// How long scoring and reconciliation wait for records that nodes have reported but this coordinator has not applied
/// yet. Records from a district that is cut off will not arrive, and the reconciliation then reports that.
const ARRIVAL_WITHIN: Duration = Duration::from_secs(3);

type Sessions = BTreeMap<NodeId, NodeSession>;

impl Handler for Reconcile {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let sessions = heartbeats::all_sessions(&service).await;
        let heads = heads(&service, &sessions);
        arrival(&service, &heads).await;
        let now = service.now();
        let standing = service.centre.read(|state| {
            state
                .current_scores(sitting)
                .filter(|_| !state.is_closed(sitting))
        });
        let is_open = standing.is_some()
            && verdicts::require_open(&service, &caller, [sitting].into())
                .await
                .is_ok();
        let warnings = match standing.filter(|_| is_open) {
            Some(set) => warnings::of_set(&service, set).await?,
            None => service.centre.read(|state| warnings::of_board(state, sitting)),
        };

        let counter = service.clone();
        let counted = async move { blocking::run(move || count::reconcile(&counter, sitting)).await? };
        let report = service
            .caches
            .reconciliation
            .get(sitting, service.report_version([sitting]), counted)
            .await?;
        service.centre.read(|state| {
            let mut report = state::Reconciliation::clone(&report).with_heads(state, &heads);
            let is_outdated = warnings.iter().any(|warning| warning.outdated);
            if is_outdated {
                report.mark_outdated();
            }
            let (districts, sites) = (report.districts.iter(), sites_of(state, [sitting]));
            let mut districts: Vec<_> = districts
                .map(|district| reconciled(state, district, &sites, &sessions, now))
                .collect();
            for one in with_removed_nodes(state, sitting, &sessions, now) {
                if let Some(district) = districts
                    .iter_mut()
                    .find(|district| district.name == one.district)
                {
                    district.not_known.push(one.to_string());
                }
            }
            Ok(Reconciliation {
                sitting,
                balances: report.balances() && !is_outdated,
                districts,
                policy: standing.map(|set| query::policy_name(set.policy).to_owned()),
                warnings,
            })
        })
    }
}

/// Returns the sites that have not delivered a sitting and have a removed node. [`not_known`] cannot report those,
/// because the node no longer exists.
fn with_removed_nodes(
    state: &State,
    sitting: SittingId,
    sessions: &Sessions,
    now: Instant,
) -> Vec<OutstandingSite> {
    let shortfalls = state
        .original_of(sitting)
        .map(|original| shortfalls::ended(state, original, now));
    let mut rows = deliveries::rows(state, &shortfalls.unwrap_or_default(), sessions, now);
    rows.retain(|one| one.nodes.iter().any(|node| node.is_removed));
    rows
}

/// Waits briefly until this coordinator has all the records that the nodes have reported.
pub(crate) async fn arrived(service: &Service) {
    let sessions = heartbeats::all_sessions(service).await;
    arrival(service, &heads(service, &sessions)).await;
}

fn reconciled(
    state: &State,
    district: &state::DistrictReconciliation,
    sites: &BTreeSet<Site>,
    sessions: &Sessions,
    now: Instant,
) -> ReconciledDistrict {
    let difference = |difference: &state::Difference| Difference {
        candidate: difference.candidate.map_or(0, |candidate| candidate.0),
        what: difference.what.clone(),
        needs_scoring: difference.needs_scoring(),
    };
    ReconciledDistrict {
        id: district.district.0,
        name: query::district_name(state, district.district),
        registered: district.registered,
        absent: district.absent,
        started: district.started,
        submitted: district.submitted,
        scored: district.scored,
        acknowledged: district.acknowledged,
        committed: district.committed,
        differences: district.differences.iter().map(difference).collect(),
        not_known: not_known(state, district.district, sites, sessions, now),
    }
}

/// Returns the sites that may store answers of these sittings. Other venues are left out, because they may well be
/// switched off.
fn sites_of(state: &State, sittings: impl IntoIterator<Item = SittingId>) -> BTreeSet<Site> {
    let known = sittings.into_iter().filter_map(|id| state.sitting(id));
    known.flat_map(|sitting| state.sites_of(sitting)).collect()
}

/// Returns sentences that warn of answers still on disconnected nodes: one for each such node of the district's own
/// site, and one for all its affected venues among `sites`.
fn not_known(
    state: &State,
    district: DistrictId,
    sites: &BTreeSet<Site>,
    sessions: &Sessions,
    now: Instant,
) -> Vec<String> {
    const RISK: &str = "and nobody delivered are not counted, and candidates who count as absent or not handed in may have done both there";
    let is_heard = |id: NodeId| {
        sessions
            .get(&id)
            .is_some_and(|session| heartbeats::is_connected(session, now))
    };
    let silent = |site: Site| {
        state
            .nodes_at(site)
            .filter(move |(id, row)| row.contact.is_some() && !is_heard(*id))
    };
    let own = silent(district.into()).map(|(id, row)| {
        let session = sessions.get(&id);
        let since = session.map_or_else(
            || "since the main server was started".to_owned(),
            |session| format!("for {} s", now.since_ms(session.last_heard).max(0) / 1_000),
        );
        format!(
            "exam server {} was not heard {since}: answers that it acknowledged {RISK}",
            row.name
        )
    });
    let cut = state
        .sites_in(district)
        .filter(|site| sites.contains(site) && silent(*site).next().is_some());
    let mut venues: Vec<_> = cut.filter_map(|site| state.venue_name(site)).collect();
    venues.sort_unstable();
    let of_venues = (!venues.is_empty()).then(|| {
        let names = first_names(venues.into_iter());
        format!("exam servers at {names} are not heard: answers that they acknowledged {RISK}")
    });
    own.chain(of_venues).collect()
}

/// Returns the nodes that may have answers of these sittings which the centre lacks, and the sites that have not
/// delivered. For a sitting whose deliveries are not tracked, it can go only by the nodes' current connection and
/// backlog.
pub(crate) async fn missing(
    service: &Service,
    sittings: &BTreeSet<SittingId>,
) -> (Vec<MissingNode>, Vec<OutstandingSite>) {
    let sessions = heartbeats::all_sessions(service).await;
    let (heads, now) = (heads(service, &sessions), service.now());
    arrival(service, &heads).await;
    service.centre.read(|state| {
        let mut lacking = BTreeMap::<NodeId, u64>::new();
        for (log, head) in &heads {
            *lacking.entry(log.node).or_default() += head.0.saturating_sub(state.watermark(log).sequence.0);
        }
        let missing = |id: NodeId| {
            let row = state.node(id).filter(|row| row.contact.is_some())?;
            Some(MissingNode {
                node: row.name.clone(),
                district: query::district_name(state, row.district),
                is_heard: sessions
                    .get(&id)
                    .is_some_and(|session| heartbeats::is_connected(session, now)),
                undelivered: lacking.get(&id).copied().unwrap_or_default(),
            })
        };
        let (mut nodes, mut outstanding) = (BTreeSet::new(), Vec::new());
        for original in state.originals().filter(|one| sittings.contains(&one.id)) {
            if !state.tracks(original) {
                let all = state
                    .sites_of(original)
                    .flat_map(|site| state.nodes_at(site))
                    .map(|(id, _)| id);
                nodes.extend(
                    all.filter(|id| missing(*id).is_some_and(|one| !one.is_heard || one.undelivered > 0)),
                );
            }
            let shortfalls = state.shortfalls(original, |_| true);
            nodes.extend(shortfalls.iter().flat_map(|one| &one.nodes));
            outstanding.extend(deliveries::rows(state, &shortfalls, &sessions, now));
        }
        (nodes.into_iter().filter_map(missing).collect(), outstanding)
    })
}

/// Returns how many records the centre lacks from a node, according to the node's signed log heads.
pub(crate) async fn undelivered(service: &Service, node: NodeId) -> u64 {
    let heads = heads(service, &heartbeats::all_sessions(service).await);
    let lacking = |(log, head): (&LogId, &Sequence)| {
        let held = service.centre.read(|state| state.watermark(log).sequence);
        head.0.saturating_sub(held.0)
    };
    heads
        .iter()
        .filter(|(log, _)| log.node == node)
        .map(lacking)
        .sum()
}

/// Returns each log's highest signed head. It combines the nodes' latest reports to any coordinator with the heads in
/// the state, which survive coordinator restarts.
fn heads(service: &Service, sessions: &Sessions) -> BTreeMap<LogId, Sequence> {
    let mut heads: BTreeMap<LogId, Sequence> = service.centre.read(|state| {
        let signed = state.signed_heads();
        signed
            .map(|(log, signed)| (log, signed.checkpoint.head.sequence))
            .collect()
    });
    for checkpoint in sessions.values().filter_map(|session| session.checkpoint) {
        let head = heads.entry(checkpoint.log).or_default();
        *head = checkpoint.head.sequence.max(*head);
    }
    heads
}

/// Waits briefly until this coordinator has applied each log up to its entry in `heads`.
async fn arrival(service: &Service, heads: &BTreeMap<LogId, Sequence>) {
    let all_here = |state: &State| {
        heads
            .iter()
            .all(|(log, head)| state.watermark(log).sequence >= *head)
            .then_some(())
    };
    // A timeout is no error: the caller continues with what has arrived, and the reconciliation reports what is
    // missing.
    let _ = tokio::time::timeout(ARRIVAL_WITHIN, service.wait_until_applied(all_here)).await;
}
