//! A member is away while the others go on. It catches up from the log, unless it has missed more than the bound.

use super::{
    cluster::{Cluster, eventually, settings},
    writer::Writer,
    *,
};
use crate::raft::{server::UNAPPLIED_BYTES_MAX, wal::ENTRY_COST_MIN};

/// The bound of these tests, as a number of small entries.
const HELD: u64 = 100;

async fn three() -> (Cluster, Writer) {
    let settings = RaftSettings {
        held_bytes_max: HELD * ENTRY_COST_MIN,
        ..settings()
    };
    let cluster = Cluster::new(3, settings, None).await;
    let node = cluster.register_node("thane-1").await;
    (cluster, node)
}

async fn deliver(cluster: &Cluster, node: &mut Writer, entries: u64) {
    let leader = cluster.leader().await;
    for _ in 0..entries {
        cluster.give(leader, node.frames(1, 1)).await;
    }
}

/// Stops a member once the others have heard how far it is. Returns the others and its last applied entry.
async fn leave(cluster: &mut Cluster, away: u64) -> (Vec<u64>, u64) {
    cluster.caught_up(&THREE).await;
    let others: Vec<u64> = THREE.into_iter().filter(|id| *id != away).collect();
    let position = cluster.centre(away).progress().last;
    let reported = |id: u64| cluster.centre(id).inner.others.last_reported(CoordinatorId(away));
    eventually("the others have heard how far it is", || {
        others.iter().all(|id| reported(*id) >= Some(position))
    })
    .await;
    cluster.stop(away).await;
    eventually("the others take it for absent", || {
        let is_heard = |id: &u64| cluster.centre(*id).inner.others.applied(CoordinatorId(away));
        others.iter().all(|id| is_heard(id).is_none())
    })
    .await;
    (others, position)
}

async fn until_purged_beyond(cluster: &Cluster, ids: &[u64], index: u64) {
    eventually("the log is purged", || {
        ids.iter().all(|id| cluster.centre(*id).progress().purged > index)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_short_absence_costs_no_snapshot_whoever_leads_or_restarts_meanwhile() {
    let (mut cluster, mut node) = three().await;
    deliver(&cluster, &mut node, 30).await;
    // The leader leaves, so only former followers can have held the log.
    let away = cluster.leader().await;
    let snapshots = cluster.snapshots_installed(away);
    let (others, position) = leave(&mut cluster, away).await;
    deliver(&cluster, &mut node, 40).await;
    until_purged_beyond(&cluster, &others, position - 1).await;

    // After their own restart, they have never heard from it.
    cluster.stop_all().await;
    for id in &others {
        cluster.start(*id).await;
    }
    deliver(&cluster, &mut node, 40).await;
    for id in &others {
        cluster.centre(*id).purge_log().await;
    }

    cluster.start(away).await;
    assert_eq!(cluster.agreed(&THREE).await.frames.len(), 110);
    assert_eq!(cluster.snapshots_installed(away), snapshots);
    until_purged_beyond(&cluster, &others, position + 40).await;
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_voter_that_was_away_longer_than_the_log_reaches_takes_a_snapshot_over_its_old_state() {
    let (mut cluster, mut node) = three().await;
    deliver(&cluster, &mut node, 4).await;
    let away = cluster.a_follower();
    let snapshots = cluster.snapshots_installed(away);
    let (others, position) = leave(&mut cluster, away).await;
    let leader = cluster.leader().await;
    for index in 0..60 {
        cluster.give(leader, node.frames(1, 10)).await;
        let name = format!("District {index}");
        cluster.give(leader, Command::AddDistrict { name }).await;
    }
    // The log does not stay at its bound: it shrinks to its usual length, and is not held for that member again.
    until_purged_beyond(&cluster, &others, position + 80).await;
    deliver(&cluster, &mut node, 60).await;
    until_purged_beyond(&cluster, &others, position + 140).await;

    cluster.start(away).await;
    cluster.give(away, node.frames(1, 10)).await;
    let content = cluster.agreed(&THREE).await;
    assert_eq!(content.frames.len(), 125);
    assert!(cluster.snapshots_installed(away) > snapshots);
    cluster.stop(away).await;
    cluster.start(away).await;
    cluster.leader().await;
    assert_eq!(
        cluster.agreed(&THREE).await,
        content,
        "and what it took over is on its disk"
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn the_log_is_held_for_the_backup_up_to_the_same_bound() {
    let (mut cluster, mut node) = three().await;
    cluster.caught_up(&THREE).await;
    let centre = cluster.centre(1).clone();
    let position = centre.progress().last;
    centre.hold_log_after(Some(position));
    deliver(&cluster, &mut node, 60).await;
    until_purged_beyond(&cluster, &[1], position - 1).await;
    assert!(matches!(
        centre.changes_after(position),
        Ok(NextChanges::Batch(_))
    ));
    deliver(&cluster, &mut node, 60).await;
    until_purged_beyond(&cluster, &[1], position + 80).await;
    assert!(matches!(centre.changes_after(position), Ok(NextChanges::Gap)));
    drop(centre);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_follower_takes_entries_no_faster_than_it_applies_them() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("thane-1").await;
    cluster.caught_up(&THREE).await;
    let slow = cluster.a_follower();
    let (locked, is_locked) = tokio::sync::oneshot::channel();
    let (resume, resumed) = tokio::sync::oneshot::channel::<()>();
    let machine = cluster.centre(slow).inner.machine.clone();
    let stalling = daemon::blocking::spawn(move || {
        let _nothing_is_applied = machine.manifest();
        locked.send(()).unwrap();
        let _ = resumed.blocking_recv();
    });
    is_locked.await.unwrap();

    // Two more batches may arrive before the follower learns that they are committed.
    let waiting_max = UNAPPLIED_BYTES_MAX / ENTRY_COST_MIN + 2 * 64;
    deliver(&cluster, &mut node, waiting_max + 50).await;
    let progress = cluster.centre(slow).progress();
    assert!(progress.last - progress.applied <= waiting_max, "{progress:?}");
    drop(resume);
    stalling.await.unwrap();
    assert_eq!(cluster.agreed(&THREE).await.frames.len() as u64, waiting_max + 50);
    cluster.stop_all().await;
}
