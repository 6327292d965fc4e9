//! Whole coordinators' Raft parts in one process: real endpoints on loopback, real certificates, real directories.

mod absence;
mod archive;
pub(crate) mod cluster;
mod directories;
mod eviction;
mod golden;
mod images;
mod journal;
mod members;
mod old_data;
pub(crate) mod past_exam;
mod relay;
mod slow_line;
mod storage;
mod writer;

use std::time::Duration;

use cluster::{Cluster, PATIENCE, eventually};
use futures::FutureExt;
use openraft::async_runtime::WatchReceiver;
use protocol::{
    ids::{CoordinatorId, Sequence},
    time::Instant,
};
use state::{Command, Outcome, Rejection};

use super::*;

const THREE: [u64; 3] = [1, 2, 3];

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn three_elect_a_follower_proposes_and_a_restarted_one_catches_up() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("mumbai-1").await;
    let follower = cluster.a_follower();
    let outcome = cluster.give(follower, node.frames(3, 10)).await;
    assert!(matches!(outcome, Outcome::Delivered { .. }), "{outcome:?}");
    let again = cluster
        .centre(follower)
        .propose(
            "test",
            Command::AddDistrict {
                name: "Mumbai".into(),
            },
        )
        .await;
    assert!(
        matches!(
            again,
            Err(ProposeError::Rejected(Rejection::DistrictNameTaken(_)))
        ),
        "{again:?}"
    );

    let leader = cluster.leader().await;
    let before = cluster.content(leader);
    cluster.stop(leader).await;
    let others: Vec<u64> = THREE.into_iter().filter(|id| *id != leader).collect();
    cluster.give(others[0], node.frames(5, 10)).await;
    cluster.start(leader).await;
    cluster.give(leader, node.frames(1, 10)).await;
    let after = cluster.agreed(&THREE).await;
    assert_eq!(
        cluster.centre(leader).id(),
        CoordinatorId(leader),
        "it came back as itself"
    );
    assert_eq!(after.frames.len(), before.frames.len() + 6);
    assert!(
        after.frames.starts_with(&before.frames),
        "nothing that was held changed"
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn several_commands_are_carried_out_in_their_order_whoever_is_asked() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("nashik-1").await;
    for asked in [cluster.a_follower(), cluster.leader().await] {
        let centre = cluster.centre(asked);
        assert!(centre.is_up_to_date(Duration::from_secs(30)).await);
        // Each goes on where the one before ends: in any other order a gap would be refused.
        let commands: Vec<Command> = (0..6).map(|_| node.frames(4, 100)).collect();
        let outcomes = cluster.centre(asked).propose_all("test", commands).await.unwrap();
        assert_eq!(outcomes.len(), 6);
        for outcome in outcomes {
            let Ok(Outcome::Delivered { logs, .. }) = outcome else {
                panic!("{outcome:?}")
            };
            assert!(logs.iter().all(|log| log.result.is_ok()), "{logs:?}");
        }
    }
    let content = cluster.agreed(&THREE).await;
    assert_eq!(content.frames.len(), 2 * 6 * 4);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_fresh_fourth_member_installs_a_snapshot_with_its_frames_after_the_log_was_purged() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("pune-1").await;
    let leader = cluster.leader().await;
    for _ in 0..40 {
        cluster.give(leader, node.frames(2, 40)).await;
    }
    eventually("the log is purged", || {
        cluster.centre(leader).progress().purged > 20
    })
    .await;
    let fourth = cluster.join().await;
    eventually("the fourth votes", || cluster.centre(fourth).is_voter()).await;
    let content = cluster.agreed(&[1, 2, 3, fourth]).await;
    assert_eq!(content.frames.len(), 80);
    assert!(cluster.snapshots_installed(fourth) > 0);

    let read = cluster
        .centre(fourth)
        .frames(node.log(), Sequence(100), 20_000)
        .unwrap();
    let first = &read[0];
    assert!(first.first() <= Sequence(100) && first.last() >= Sequence(100) && read.len() > 1);

    cluster.stop(fourth).await;
    cluster.start(fourth).await;
    cluster.give(fourth, node.frames(1, 5)).await;
    assert_eq!(cluster.agreed(&[1, 2, 3, fourth]).await.frames.len(), 81);

    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn all_three_restarted_at_once_have_lost_nothing() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("nashik-1").await;
    for round in 0..30 {
        let at = THREE[round % 3];
        cluster.give(at, node.frames(2, 20)).await;
    }
    let before = cluster.agreed(&THREE).await;
    cluster.stop_all().await;
    for id in THREE {
        cluster.start(id).await;
    }
    cluster.leader().await;
    assert_eq!(cluster.agreed(&THREE).await, before);
    assert_eq!(before.frames.len(), 60);
    cluster.give(2, node.frames(1, 1)).await;
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn an_old_copy_of_who_led_leads_nobody_and_one_of_a_follower_catches_up() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("latur-1").await;
    let copied = cluster.leader().await;
    cluster.agreed(&THREE).await;
    let image = cluster.image(copied);
    for _ in 0..10 {
        cluster.give(copied, node.frames(1, 10)).await;
    }
    let before = cluster.agreed(&THREE).await;
    cluster.stop_all().await;
    // It is there first, as the machine that was repaired may be, and its term is still the newest.
    cluster.put_back(copied, &image);
    cluster.start(copied).await;
    assert!(!cluster.centre(copied).is_leader());
    for id in THREE.into_iter().filter(|id| *id != copied) {
        cluster.start(id).await;
    }
    assert_ne!(cluster.leader().await, copied, "the others have more");
    assert_eq!(cluster.agreed(&THREE).await, before);

    let follower = cluster.a_follower();
    let image = cluster.image(follower);
    cluster.give(follower, node.frames(5, 10)).await;
    let before = cluster.agreed(&THREE).await;
    cluster.stop(follower).await;
    cluster.put_back(follower, &image);
    cluster.start(follower).await;
    assert_eq!(cluster.agreed(&THREE).await, before);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn without_a_majority_a_proposal_ends_with_a_clear_error_in_time() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("nagpur-1").await;
    cluster.stop(2).await;
    cluster.stop(3).await;
    let proposed = tokio::time::timeout(PATIENCE, cluster.centre(1).propose("test", node.frames(1, 1)))
        .await
        .expect("it gives up by itself");
    assert!(
        matches!(
            proposed,
            Err(ProposeError::NoLeader(_) | ProposeError::Uncertain(_))
        ),
        "{proposed:?}"
    );
    let too_large = Command::Frames {
        frames: vec![vec![0; 2 << 20].into()],
    };
    let refused = cluster.centre(1).propose("test", too_large).await;
    assert!(matches!(refused, Err(ProposeError::TooLarge(_))), "{refused:?}");
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_leader_that_stops_with_a_command_in_its_log_says_that_the_outcome_is_unknown() {
    let mut cluster = Cluster::of(2).await;
    let leader = cluster.centre(cluster.leader().await).clone();
    cluster.stop(cluster.a_follower()).await;
    let before = leader.progress().last;
    let is_logged = || leader.progress().last > before;
    let stopping = async {
        eventually("the command is in the log", is_logged).await;
        leader.inner.raft.shutdown().await.unwrap();
        std::future::pending().await
    };
    let proposed = tokio::select! {
        proposed = leader.propose("test", Command::AddDistrict { name: "Latur".into() }) => proposed,
        never = stopping => never,
    };
    // On a slow machine the leader's lease may end first, and Raft then takes no command.
    match proposed {
        Err(ProposeError::Uncertain(_)) => {}
        Err(error @ ProposeError::NoLeader(_)) => assert!(!error.to_string().contains("nothing was changed")),
        other => panic!("{other:?}"),
    }
    drop(leader);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn one_that_is_alone_goes_on_without_its_log_and_not_without_its_state() {
    let mut cluster = Cluster::of(1).await;
    let mut node = cluster.register_node("aurangabad-1").await;
    eventually("the mark is set", || cluster.data(1).join("raft-begun").exists()).await;
    let before = cluster.agreed(&[1]).await;
    cluster.stop(1).await;
    std::fs::remove_dir_all(cluster.data(1).join("raft")).unwrap();
    cluster.start(1).await;
    cluster.leader().await;
    let after = cluster.agreed(&[1]).await;
    assert_eq!((after.rows, after.frames), (before.rows, before.frames));
    cluster.give(1, node.frames(1, 5)).await;
    cluster.stop(1).await;
    for folder in ["raft", "state"] {
        std::fs::remove_dir_all(cluster.data(1).join(folder)).unwrap();
    }
    let started = cluster.try_start(1, Founding::First).await;
    assert!(matches!(started, Err(StartError::Wiped(_))), "{started:?}");
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_coordinator_that_is_not_registered_is_not_admitted() {
    let mut cluster = Cluster::of(1).await;
    let stranger = 77;
    let others = cluster.addresses();
    cluster
        .try_start(stranger, Founding::Joined(others))
        .await
        .unwrap();
    let asked = cluster
        .centre(1)
        .admit(CoordinatorId(stranger), "127.0.0.1:1".into(), true)
        .await;
    assert!(matches!(asked, message::PeerResponse::Refused(_)), "{asked:?}");
    assert!(!cluster.centre(stranger).is_voter());
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_change_of_members_that_was_left_half_done_is_ended_by_the_leader() {
    let mut cluster = Cluster::of(3).await;
    let leader = cluster.leader().await;
    // Raft refuses a change until the last one is committed, which a later command proves.
    cluster.register_node("pune-1").await;
    let raft = cluster.centre(leader).inner.raft.clone();
    let others = THREE.into_iter().filter(|id| *id != leader);
    // Removing two voters takes two entries. The call is dropped after the first, so the second is never proposed.
    let removal = openraft::ChangeMembers::RemoveVoters(others.collect());
    assert!(raft.change_membership(removal, true).now_or_never().is_none());
    eventually("the leader is the only member", || {
        let metrics = raft.metrics().borrow_watched().clone();
        let membership = metrics.membership_config.membership();
        membership.get_joint_config().len() == 1 && membership.nodes().count() == 1
    })
    .await;
    cluster.stop_all().await;
}
