//! An exam that is over leaves the memory of each coordinator, and comes back when somebody reads it.

use std::collections::BTreeMap;

use protocol::{
    ids::{CandidateId, SittingId},
    merge::MergedAttempt,
};

use super::{writer::Writer, *};

const SITTING: SittingId = SittingId(1);

/// Plans a sitting that closed long ago. It is outside any exam, because the cluster is below the level that has exams.
pub(super) async fn plan(cluster: &Cluster, at: u64) {
    for command in crate::samples::paper(1) {
        cluster.give(at, command).await;
    }
    cluster
        .replay(old_data::sitting("Long ago", Instant(0), Instant(10_000)))
        .await;
}

fn is_evicted(centre: &Centre) -> bool {
    centre.read(|state| state.attempts_of(SITTING).is_none())
}

async fn attempts(centre: &Centre) -> BTreeMap<CandidateId, MergedAttempt> {
    let loaded = centre.load(SITTING).await.unwrap();
    // What somebody reads stays.
    centre.inner.machine.evict_unused().unwrap();
    let attempts = loaded.read(|_, attempts| attempts.iter().collect());
    drop(loaded);
    centre.inner.machine.evict_unused().unwrap();
    assert!(is_evicted(centre));
    attempts
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn an_exam_that_is_over_is_evicted_and_loaded_whole() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("mumbai-1").await;
    let leader = cluster.leader().await;
    plan(&cluster, leader).await;
    let first = node.frames(20, 5);
    cluster.give(leader, first.clone()).await;
    cluster.agreed(&THREE).await;
    let whole = attempts(cluster.centre(1)).await;
    assert_eq!(whole.len(), 17);

    // The same again, more, and another history: each coordinator says the same, also where nothing is evicted.
    let forged = Writer::of(node.log().node).frames(3, 4);
    for command in [first, node.frames(4, 5), forged] {
        cluster.give(leader, command).await;
    }
    cluster.caught_up(&THREE).await;
    for id in THREE {
        let counts = cluster.centre(id).read(|state| state.log_counts(&node.log()));
        assert_eq!((counts.frames, counts.answered), (24, 120), "coordinator {id}");
    }
    let all = attempts(cluster.centre(2)).await;
    assert_ne!(all, whole);
    for id in [1, 3] {
        assert_eq!(attempts(cluster.centre(id)).await, all, "coordinator {id}");
    }

    // A start reads none of it, and a newcomer keeps none.
    cluster.stop(2).await;
    cluster.start(2).await;
    assert!(is_evicted(cluster.centre(2)));
    let newcomer = cluster.join().await;
    eventually("the newcomer votes", || cluster.centre(newcomer).is_voter()).await;
    cluster.caught_up(&[1, 2, 3, newcomer]).await;
    for id in [2, newcomer] {
        assert_eq!(attempts(cluster.centre(id)).await, all, "coordinator {id}");
    }
    let content = cluster.agreed(&[1, 2, 3, newcomer]).await;
    assert_eq!(content.frames.len(), 24);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_restart_keeps_late_answers_in_a_log_that_is_not_evicted() {
    let mut cluster = Cluster::of(1).await;
    let mut mixed = cluster.register_node("mumbai-1").await;
    plan(&cluster, 1).await;
    cluster.give(1, mixed.frames(1, 5)).await;
    // Nobody knows this exam: it is not over.
    mixed.sitting = SittingId(2);
    cluster.give(1, mixed.frames(1, 1)).await;
    let mut own = mixed.with_next_log();
    cluster.give(1, own.frames(2, 20)).await;
    let all = |centre: Centre| async move {
        let loaded = centre.load(SITTING).await.unwrap();
        loaded.read(|_, attempts| attempts.iter().collect::<BTreeMap<_, _>>())
    };
    let before = all(cluster.centre(1).clone()).await;
    cluster.stop(1).await;
    cluster.start(1).await;
    assert!(is_evicted(cluster.centre(1)));
    cluster.caught_up(&[1]).await;
    assert_eq!(all(cluster.centre(1).clone()).await, before);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn evicted_scores_are_added_to_kept_over_a_restart_and_reach_a_newcomer() {
    let mut cluster = Cluster::of(1).await;
    cluster.register_node("mumbai-1").await;
    plan(&cluster, 1).await;
    // Each piece has half of the one before; so many that the log is purged.
    for piece in 0..60 {
        let given = old_data::scores(SITTING, piece * 5 + 1..=piece * 5 + 10);
        let outcome = cluster.replay(given).await;
        assert_eq!(
            outcome,
            Outcome::Scores {
                recorded: piece * 5 + 10
            }
        );
        cluster.centre(1).inner.machine.evict_unused().unwrap();
        assert!(
            cluster
                .centre(1)
                .read(|state| state.evicted_scores_prefix(SITTING).is_some())
        );
    }
    cluster.stop(1).await;
    cluster.start(1).await;
    cluster.leader().await;
    cluster.until_logs_are_purged().await;
    let newcomer = cluster.join().await;
    cluster.caught_up(&[1, newcomer]).await;
    assert!(cluster.snapshots_installed(newcomer) > 0);
    let set = cluster
        .centre(1)
        .read(|state| state.current_scores(SITTING))
        .unwrap();
    for centre in [cluster.centre(1), cluster.centre(newcomer)] {
        eventually("all are counted", || {
            centre.read(|state| state.score_count(set)) == 305
        })
        .await;
        centre.inner.machine.evict_unused().unwrap();
        let loaded = centre.load_scores(SITTING).unwrap();
        centre.inner.machine.evict_unused().unwrap();
        assert!(loaded.read(|state| state.scores(set).map(|row| row.candidate.0).eq(1..=305)));
    }
    cluster.stop_all().await;
}

fn roster(centre: &Centre) -> Vec<protocol::roster::Candidate> {
    centre.read(|state| state.candidates_after(CandidateId(0)).cloned().collect())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn an_evicted_roster_is_changed_kept_over_a_restart_and_reaches_a_newcomer() {
    let mut cluster = Cluster::of(1).await;
    cluster.register_node("mumbai-1").await;
    let mut expected = BTreeMap::new();
    // Each piece has half of the one before; so many that the log is purged.
    for piece in 0..60 {
        let candidates = old_data::candidates(piece * 20 + 1..=piece * 20 + 40, &piece.to_string());
        expected.extend(candidates.iter().map(|one| (one.id, one.clone())));
        cluster.replay(Command::ImportCandidates { candidates }).await;
        cluster.centre(1).inner.machine.evict_pages(0);
        assert_eq!(cluster.centre(1).read(state::State::loaded_rows), 0);
    }
    cluster.stop(1).await;
    cluster.start(1).await;
    cluster.leader().await;
    cluster.until_logs_are_purged().await;
    let newcomer = cluster.join().await;
    for centre in [cluster.centre(1), cluster.centre(newcomer)] {
        eventually("all are counted", || {
            centre.read(state::State::candidate_count) == expected.len()
        })
        .await;
        centre.inner.machine.evict_pages(0);
        assert!(roster(centre).iter().eq(expected.values()));
    }
    assert!(cluster.snapshots_installed(newcomer) > 0);
    cluster.stop_all().await;
}
