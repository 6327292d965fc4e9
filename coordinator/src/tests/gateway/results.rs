//! A sitting of many pieces is closed whole: pieces overtake each other on their way through Raft.

use ops_api::Reconciliation;
use protocol::ids::CandidateId;
use service::query::CANDIDATES_AT_ONCE;

use super::steps::{Linked, exam, results};

/// More than are under way at once, and the last piece is not full.
const CANDIDATES: u32 = CANDIDATES_AT_ONCE as u32 * 6 + 7;

/// The number of candidates in one command or shipped message.
const TOGETHER: usize = 200;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_candidate_of_a_sitting_of_many_pieces_gets_a_result() {
    let mut linked = Linked::over().await;
    let (events, candidates) = (exam().0, Vec::from_iter(1..=CANDIDATES));
    let attempt_of = |candidate: &u32| {
        let mut events = events.clone();
        for (attempt, _) in &mut events {
            attempt.candidate = CandidateId(*candidate);
        }
        events
    };
    for some in candidates.chunks(TOGETHER) {
        linked
            .cluster
            .propose(cluster::samples::register("tet", some.iter().copied()))
            .await;
        linked.deliver(some.iter().map(attempt_of)).await;
    }
    let cluster = linked.cluster;
    cluster.run_all(&["paper release 1v1", "exam close tet"]).await;
    let rows = results(&cluster, "tet").await;
    let scored = rows.iter().filter(|row| row["total"] == "4");
    assert!(
        scored
            .map(|row| row["number"].parse::<u32>().unwrap())
            .eq(candidates)
    );
    let report: Reconciliation = cluster.get("sittings/1/reconciliation").await;
    assert!(report.balances, "{:?}", report.districts[0]);
    assert_eq!(report.districts[0].scored, u64::from(CANDIDATES));
    cluster.stop().await;
}
