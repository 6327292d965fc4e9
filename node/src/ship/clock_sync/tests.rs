//! The watch with real links to three coordinators, one of which is an hour off.

use std::sync::{Arc, Mutex};

use daemon::SystemClock;
use ed25519_dalek::SigningKey;
use protocol::ids::{Incarnation, Revision, Sequence};

use super::*;
use crate::{
    attempts::AttemptTable,
    clock::Doubt,
    peers::{
        gossip::{self, Vitals},
        links::Links,
    },
    testbed::{Cluster, Contents, Coordinator, TestLog, tasks, until},
};

fn vitals() -> Vitals {
    Vitals {
        node: NodeId(1),
        generation: 0,
        count: 0,
        open_attempts: 0,
        queue: 0,
        incarnation: Incarnation(1),
        head: Sequence(0),
        clock_offset_ms: 0,
        clock_error_ms: 0,
        revision: Revision(0),
        wan_connected: true,
        time: protocol::time::Instant(0),
        time_is_measured: false,
    }
}

fn coordinator(cluster: &Cluster, id: u64, clock_off_ms: i64) -> Coordinator {
    let held = Contents {
        clock_off_ms,
        ..Contents::default()
    };
    Coordinator::start_as(id, cluster, 0, Arc::new(Mutex::new(held)))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_first_measurement_by_a_coordinator_that_is_an_hour_off_is_put_right_by_the_other_two() {
    const HOUR_MS: i64 = 3_600_000;
    let (cluster, directory, tasks) = (Cluster::new(), tempfile::tempdir().unwrap(), tasks());
    let coordinators = [(1, HOUR_MS), (2, 0), (3, 0)].map(|(id, off)| coordinator(&cluster, id, off));
    let time = DistrictTime::open(&directory.path().join("floor"), Arc::new(SystemClock)).unwrap();
    let log = TestLog::create(directory.path(), 1, 1);
    let own = gossip::Member {
        node: NodeId(1),
        generation: 1,
    };
    let gossip_deps = gossip::Deps {
        own,
        links: Links::default(),
        vitals: Arc::new(vitals),
    };
    let signing_key = SigningKey::from_bytes(&[7; 32]);
    let table = AttemptTable::new(NodeId(1));
    let deps = Deps {
        time: time.clone(),
        endpoint: cluster.endpoint(PeerName::Node(1), 0),
        coordinators: Coordinators::configured(&coordinators.each_ref().map(|it| it.address.to_string())),
        feed: Feed::open(directory.path()).unwrap(),
        gossip: gossip::start(gossip_deps, &tasks),
        reporter: Reporter::new(log.own().reader, time.clone(), signing_key, table),
        ship: Ship::idle(log.id()),
    };
    let theirs = protocol::time::Instant(daemon::Clock::wall_ms(&SystemClock) + HOUR_MS);
    let now_ms = time.monotonic_ms();
    let wrong = ClockSample {
        sent_ms: now_ms,
        theirs,
        heard_ms: now_ms,
    };
    time.observe(wrong, CoordinatorId(1));
    assert!(
        time.offset_ms() > HOUR_MS / 2,
        "one word alone, at a first start, is believed"
    );
    start(deps, &tasks);
    until("the other two have been heard", || time.offset_ms().abs() < 1_000).await;
    until("the first is doubted", || {
        let id = CoordinatorId(1);
        matches!(time.doubts()[..], [Doubt::Coordinator { id: doubted, .. }] if doubted == id)
    })
    .await;
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}
