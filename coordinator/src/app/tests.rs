//! What a coordinator has done by the time that it serves anybody.

use protocol::feed::CoordinatorEntry;
use state::{Command, LEVEL, State};

use super::*;
use crate::{
    cli,
    harness::{self, Cluster, LONG},
};

fn registered(state: &State) -> Vec<u64> {
    let serving = state.coordinators().filter(|(_, row)| !row.removed);
    serving.map(|(id, _)| id.0).collect()
}

async fn until(holds: impl Fn() -> bool) {
    let held = async {
        while !holds() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(LONG, held).await.unwrap();
}

/// On one thread, so no task runs between the start and the assertions.
#[tokio::test]
async fn the_cluster_is_founded_and_the_lost_are_removed_before_anybody_is_served() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path().join("data");
    cli::init_for_test(&data, &directory.path().join("cluster.key"), &[]).unwrap();
    let (running, shutdown) = harness::run(&data).await;
    assert_eq!(running.centre().read(State::level), LEVEL);
    assert_eq!(running.centre().read(registered), [1]);

    let id = CoordinatorId(2);
    let entry = CoordinatorEntry {
        id,
        link_address: "127.0.0.1:0".into(),
    };
    running
        .centre()
        .propose("test", Command::SetCoordinator { entry })
        .await
        .unwrap();
    shutdown.cancel();
    assert!(running.join().await.is_clean());
    until(|| store::durable::Durable::open(&data.join("state"), &store::Settings::default()).is_ok()).await;
    lost_file::write(&data, &[id]).unwrap();

    let (running, shutdown) = harness::run(&data).await;
    assert_eq!(running.centre().read(registered), [1]);
    shutdown.cancel();
    assert!(running.join().await.is_clean());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_follower_that_has_passed_the_read_barrier_has_every_confirmed_change() {
    let cluster = Cluster::start().await;
    let second = cluster.join_coordinator("second").await;
    let follower = second.running.centre();
    until(|| follower.is_voter() && follower.hears_majority()).await;
    for count in 1..=20 {
        let name = format!("District {count}");
        let _: serde_json::Value = cluster
            .post("districts", serde_json::json!({ "name": name }))
            .await;
        assert!(follower.read_barrier(LONG).await);
        assert_eq!(follower.read(|state| state.districts().count()), count);
    }
    // Not `stop`, which deletes the follower's directory too.
    cluster.shutdown.cancel();
    assert!(cluster.running.join().await.is_clean());
    assert!(
        !follower.read_barrier(Duration::MAX).await,
        "it gives up without a majority"
    );
    second.shutdown.cancel();
    let outcome = second.running.join().await;
    assert!(outcome.is_clean(), "{outcome:?}");
}
