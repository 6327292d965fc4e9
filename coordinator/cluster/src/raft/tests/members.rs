//! Members that move, leave or are lost.

use crate::raft::UpgradeStep;
use protocol::{feed::CoordinatorEntry, hash::Hash, ids::NodeId};

use super::*;
use crate::raft::tests::cluster::settings;

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn who_moved_is_found_also_when_all_moved_at_once() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("satara-1").await;
    let moved = cluster.a_follower();
    cluster.stop(moved).await;
    let address = cluster.move_away(moved);
    cluster.start_member(moved).await;
    eventually("the members have its new address", || {
        let members = cluster.centre(moved).members();
        members.iter().any(|member| member.link_address == address)
    })
    .await;
    cluster.give(moved, node.frames(3, 10)).await;
    let before = cluster.agreed(&THREE).await;

    cluster.stop_all().await;
    let places = THREE.map(|id| (CoordinatorId(id), cluster.move_away(id)));
    // One that knows where the others are is enough.
    place_others(
        &cluster.data(2),
        &[places[0].clone(), places[2].clone()],
        Instant(0),
    )
    .unwrap();
    for id in THREE {
        cluster.start_member(id).await;
    }
    cluster.leader().await;
    assert_eq!(cluster.agreed(&THREE).await, before);
    cluster.give(3, node.frames(1, 10)).await;
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_leader_that_is_removed_through_itself_leaves_others_that_lead() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("sangli-1").await;
    let mut left = THREE.to_vec();
    while left.len() > 1 {
        let leader = cluster.leader().await;
        let id = CoordinatorId(leader);
        let centre = cluster.centre(leader).clone();
        let entry = CoordinatorEntry {
            id,
            link_address: "127.0.0.1:1".into(),
        };
        centre
            .propose("test", Command::SetCoordinator { entry })
            .await
            .unwrap();
        centre
            .propose("test", Command::RemoveCoordinator { id })
            .await
            .unwrap();
        assert!(centre.is_out(id).await, "{leader} of {left:?}");
        left.retain(|other| *other != leader);
        eventually("another leads", || {
            left.iter().any(|id| cluster.centre(*id).is_leader())
        })
        .await;
        eventually("it is no member any more", || {
            cluster.centre(left[0]).members().len() == left.len()
        })
        .await;
        assert!(!centre.is_leader() && centre.leader() != Some(id));
        drop(centre);
        cluster.stop(leader).await;
        cluster.give(left[0], node.frames(1, 10)).await;
    }
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn one_that_is_left_becomes_the_whole_centre_and_others_join_it() {
    let mut cluster = Cluster::of(3).await;
    let mut node = cluster.register_node("beed-1").await;
    cluster.give(1, node.frames(5, 10)).await;
    let before = cluster.agreed(&THREE).await;
    cluster.stop_all().await;
    let address = cluster.move_away(2);
    let recovered = make_alone(CoordinatorId(2), &cluster.data(2), &settings(), &address).unwrap();
    assert_eq!(
        recovered.lost,
        [CoordinatorId(1)],
        "the only one that the registry has"
    );
    cluster.start_member(2).await;
    assert_eq!(cluster.leader().await, 2);
    assert_eq!(cluster.centre(2).members().len(), 1);
    assert_eq!(cluster.agreed(&[2]).await, before);
    cluster.give(2, node.frames(1, 10)).await;
    let joined = cluster.join().await;
    eventually("the newcomer votes", || cluster.centre(joined).is_voter()).await;
    assert_eq!(cluster.agreed(&[2, joined]).await.frames.len(), 6);
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn what_earlier_coordinators_do_not_know_waits_for_the_end_of_the_upgrade() {
    let mut cluster = Cluster::of(2).await;
    let removal = Command::RemoveNode {
        node: NodeId(7),
        token_key: Hash([1; 32]),
    };
    let early = cluster.centre(2).propose("test", removal.clone()).await;
    assert!(
        matches!(early, Err(ProposeError::UpgradeNotFinished(_))),
        "{early:?}"
    );
    let ready = cluster.centre(2).upgrade_steps().await;
    assert_eq!(ready, [1, 2].map(|id| (CoordinatorId(id), UpgradeStep::Switched)));
    let finish = Command::FinishUpgrade { level: state::LEVEL };
    cluster.give(2, finish).await;
    cluster.agreed(&[1, 2]).await;
    let now = cluster.centre(2).propose("test", removal).await;
    let unknown = Rejection::UnknownNode(NodeId(7));
    assert!(matches!(now, Err(ProposeError::Rejected(why)) if why == unknown));
    cluster.stop(1).await;
    let ready = cluster.centre(2).upgrade_steps().await;
    assert_eq!(
        ready[0],
        (CoordinatorId(1), UpgradeStep::Behind),
        "it does not answer"
    );
    cluster.stop_all().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_coordinator_whose_registration_was_not_applied_yet_is_lost_too() {
    let mut cluster = Cluster::of(1).await;
    cluster.stop_all().await;
    let mut log = wal::Wal::open(&cluster.data(1).join("raft"), settings().segment_bytes).unwrap();
    let mut log_id = log.last().unwrap();
    log_id.index += 1;
    let entry = CoordinatorEntry {
        id: CoordinatorId(2),
        link_address: "127.0.0.1:0".into(),
    };
    let payload = openraft::EntryPayload::Normal(state::Stamped {
        at: Instant(0),
        by: "test".into(),
        command: Command::SetCoordinator { entry },
    });
    log.append(&[types::Entry { log_id, payload }]).unwrap();
    drop(log);
    let recovered = make_alone(CoordinatorId(1), &cluster.data(1), &settings(), "127.0.0.1:0").unwrap();
    assert_eq!(recovered.lost, [CoordinatorId(2)]);
}
