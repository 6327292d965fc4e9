//! Names the people of a running class test who have not handed in. It reads the state's sets and no attempt, because
//! pages poll it.

use cluster::sessions::NodeSession;
use ops_api::prepare::{
    class_tests::{AwaitedCandidate, BatchAttendance, GetTestAttendance},
    slips::SLIPS_MAX,
};
use protocol::{
    ids::{CandidateId, NodeId},
    sitting::Sitting,
    time::Instant,
};
use state::{RoaringBitmap, State};

use crate::{
    Caller, Handler, Service, ServiceError, attempt_counts::Census, exam_day::deliveries::Sessions, lookup,
    machines::heartbeats,
};

/// The delivery lag from which a connected node's names no longer count as current.
const LAG_MS_MAX: u64 = 60_000;

impl Handler for GetTestAttendance {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, now) = (lookup::class_test(&service, &self.exam)?.id(), service.now());
        let opened: Vec<Sitting> = service.centre.read(|state| {
            let all = state.originals_in(exam);
            all.filter(|one| is_under_way(state, one, now)).cloned().collect()
        });
        if opened.is_empty() {
            return Ok(Vec::new());
        }
        let sessions = heartbeats::all_sessions(&service).await;
        let mut batches = Vec::new();
        for sitting in &opened {
            batches.push(of_batch(&service, sitting, &sessions).await?);
        }
        Ok(batches)
    }
}

fn is_under_way(state: &State, original: &Sitting, now: Instant) -> bool {
    !state.is_closed(original.id)
        && state
            .all_terms(original)
            .any(|terms| !terms.is_cancelled() && terms.opens() <= now)
}

async fn of_batch(
    service: &Service,
    original: &Sitting,
    sessions: &Sessions,
) -> Result<BatchAttendance, ServiceError> {
    let census = Census::of(service, original).await?;
    let mut everybody = RoaringBitmap::new();
    for hall in census.halls(service, original).await?.iter() {
        everybody |= &hall.candidates;
    }
    let (stages, now) = (&census.stages, service.now());
    Ok(service.centre.read(|state| {
        let person = |id: u32| {
            let one = state.entrant(original.exam(), CandidateId(id))?;
            Some(AwaitedCandidate {
                number: one.id,
                name: one.name.to_owned(),
                roll: one.roll.to_owned(),
                has_signed_in: stages.signed_in.contains(id) || stages.begun.contains(id),
            })
        };
        let named = |ids: RoaringBitmap| -> Vec<AwaitedCandidate> {
            ids.into_iter().filter_map(person).take(SLIPS_MAX).collect()
        };
        let stale = stale_sites(state, original, sessions, now);
        BatchAttendance {
            sitting: original.id,
            title: original.title.clone(),
            counts: census.count(&everybody),
            not_begun: named(&everybody - &stages.begun),
            still_sitting: named((&everybody & &stages.begun) - &stages.handed_in),
            is_stale: !stale.is_empty(),
            known_until: stale.into_iter().min().flatten(),
        }
    }))
}

/// Returns an entry for each site that may hold answers and has no current node: the time up to which its records have
/// arrived, if that is known. One current node is enough, because it delivers the other nodes' logs too.
fn stale_sites(state: &State, original: &Sitting, sessions: &Sessions, now: Instant) -> Vec<Option<i64>> {
    let mut stale = Vec::new();
    for site in state.shortfalls(original, |terms| terms.opens() <= now) {
        let mut heard = site.nodes.iter().filter_map(|node| sessions.get(node));
        if !heard.any(|one| is_current(one, now)) {
            stale.push(known_until(&site.nodes, sessions));
        }
    }
    stale
}

/// Whether a node is connected, and its records arrive without much delay.
pub(crate) fn is_current(session: &NodeSession, now: Instant) -> bool {
    heartbeats::is_connected(session, now) && session.lag_ms < LAG_MS_MAX
}

/// Returns the time up to which the records of a site's `nodes` have arrived, if one of them was ever heard.
pub(crate) fn known_until(nodes: &[NodeId], sessions: &Sessions) -> Option<i64> {
    let heard = nodes.iter().filter_map(|node| sessions.get(node));
    let times = heard.map(|one| one.last_heard.0.saturating_sub_unsigned(one.lag_ms));
    times.max()
}
