//! The shipper against a coordinator that speaks the protocol and misbehaves.

use std::{
    net::SocketAddr,
    sync::{Arc, Mutex},
    time::Duration,
};

use daemon::{SystemClock, Tasks};
use ed25519_dalek::SigningKey;
use futures::FutureExt;
use link::PeerName;
use protocol::ids::NodeId;
use store::frames::FrameReader;

use super::*;
use crate::{
    attempts::AttemptTable,
    clock::DistrictTime,
    log::on_disk::{LogsOnDisk, OwnLog},
    testbed::{Cluster, Contents, Coordinator, TestLog, copies_in, frame, tasks, until, uplink_to},
};

struct Shipping {
    ship: Ship,
    time: DistrictTime,
    tasks: Tasks,
}

fn ship(cluster: &Cluster, own: OwnLog, others: Vec<FrameReader>, coordinator: &Coordinator) -> Shipping {
    ship_to(cluster, own, others, &[coordinator.address])
}

fn ship_to(cluster: &Cluster, own: OwnLog, others: Vec<FrameReader>, addresses: &[SocketAddr]) -> Shipping {
    let tasks = tasks();
    let directory = tempfile::tempdir().unwrap();
    let time = DistrictTime::open(&directory.path().join("floor"), Arc::new(SystemClock)).unwrap();
    let endpoint = cluster.endpoint(PeerName::Node(1), 0);
    let settings = Settings {
        batch_bytes_max: 400,
        report_every_ms: 50,
        silence_max_ms: 500,
        busy_max_ms: 2_000,
        copy_patience_ms: 300,
    };
    let signing_key = SigningKey::from_bytes(&[7; 32]);
    let table = AttemptTable::new(NodeId(1));
    let deps = Deps {
        reporter: Reporter::new(own.reader.clone(), time.clone(), signing_key, table),
        on_disk: LogsOnDisk {
            own,
            earlier: others.into(),
            copies: copies_in(directory.path()).0,
        },
        uplink: uplink_to(addresses, endpoint, &tasks),
        time: time.clone(),
        delivered_file: directory.path().join("delivered.json"),
        peer_ends_file: directory.path().join("peer-log-ends.json"),
    };
    Shipping {
        ship: start(settings, deps, &tasks),
        time,
        tasks,
    }
}

impl Shipping {
    async fn stop(self) {
        assert!(self.tasks.stop(Duration::from_secs(5)).await.is_clean());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn everything_arrives_once_though_links_tear_and_answers_repeat() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let held = Contents {
        tear_every: Some(23),
        busy_every: Some(11),
        repeat_answers: true,
        ..Contents::default()
    };
    let coordinator = Coordinator::start(&cluster, 0, Arc::new(Mutex::new(held)));
    let mut log = TestLog::create(directory.path(), 1, 1);
    for records in 1..60 {
        log.append(records % 9 + 1);
    }
    let shipping = ship(&cluster, log.own(), Vec::new(), &coordinator);
    for records in 1..60 {
        log.append(records % 5 + 1);
        sleep(Duration::from_millis(2)).await;
    }
    let head = log.head();
    let mut status = shipping.ship.status();
    status
        .wait_for(|status| status.delivered == head && status.lag_ms == 0 && status.connected)
        .await
        .unwrap();
    coordinator.held(|held| {
        assert_eq!(
            held.logs[&log.id()],
            log.written,
            "the same frames, each once, in order"
        );
        assert!(held.messages > 14, "the test tore and refused nothing");
    });
    assert!(shipping.ship.delivered(&log.id(), head.sequence));
    assert!(!shipping.ship.delivered(&log.id(), head.sequence.next()));
    until("the centre's clock is measured", || shipping.time.is_measured()).await;
    shipping.stop().await;
}

#[tokio::test]
async fn a_stop_waits_for_what_lingers_only_while_the_centre_answers() {
    let directory = tempfile::tempdir().unwrap();
    let mut log = TestLog::create(directory.path(), 1, 1);
    log.append(3);
    let (mut ship, own, stop) = (Ship::idle(log.id()), log.own().reader, CancellationToken::new());
    stop.cancel();
    let waits = |ship: &Ship| ship.drain(&own, &stop).now_or_never().is_none();
    assert!(!waits(&ship));
    let mut status = *ship.status.borrow();
    status.connected = true;
    ship.status = watch::channel(status).1;
    assert!(waits(&ship));
    ship.advance_watermark(log.id(), log.head());
    assert!(!waits(&ship));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cut_wan_is_noticed_and_what_was_made_meanwhile_is_delivered_after_it() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    let mut log = TestLog::create(directory.path(), 1, 1);
    log.append(3);
    let shipping = ship(&cluster, log.own(), Vec::new(), &coordinator);
    let mut status = shipping.ship.status();
    let before = log.head();
    status
        .wait_for(|status| status.delivered == before)
        .await
        .unwrap();

    let (held, port) = (Arc::clone(&coordinator.held), coordinator.address.port());
    drop(coordinator);
    status.wait_for(|status| !status.connected).await.unwrap();
    for _ in 0..20 {
        log.append(4);
    }
    status.wait_for(|status| status.lag_ms > 200).await.unwrap();

    let coordinator = Coordinator::start(&cluster, port, held);
    let head = log.head();
    status
        .wait_for(|status| status.delivered == head && status.connected)
        .await
        .unwrap();
    coordinator.held(|held| assert_eq!(held.logs[&log.id()], log.written));
    shipping.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_copy_is_delivered_when_its_own_node_does_not() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    let own = TestLog::create(directory.path(), 1, 1);
    let mut dead = TestLog::create(directory.path(), 2, 5);
    let mut alive = TestLog::create(directory.path(), 3, 6);
    for _ in 0..10 {
        dead.append(2);
        alive.append(2);
    }
    // The third node has delivered all of its log itself.
    coordinator.held(|held| held.logs.insert(alive.id(), alive.written.clone()));
    let others = vec![dead.own().reader, alive.own().reader];
    let shipping = ship(&cluster, own.own(), others, &coordinator);
    until("the dead node's log is delivered", || {
        coordinator.held(|held| held.watermark(&dead.id()) == dead.head())
    })
    .await;
    until("it is known here", || {
        shipping.ship.delivered(&dead.id(), dead.head().sequence)
    })
    .await;
    assert!(shipping.ship.delivered(&alive.id(), alive.head().sequence));
    coordinator.held(|held| assert_eq!((held.repeats, &held.logs[&dead.id()]), (0, &dead.written)));
    shipping.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn another_history_at_the_centre_is_seen_and_nothing_is_shipped_over_it() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    let mut log = TestLog::create(directory.path(), 1, 1);
    log.append(2);
    let other = frame(log.id(), Watermark::default(), 5);
    coordinator.held(|held| held.logs.insert(log.id(), vec![other.clone()]));
    let shipping = ship(&cluster, log.own(), Vec::new(), &coordinator);
    let mut status = shipping.ship.status();
    status.wait_for(|status| status.fork.is_some()).await.unwrap();
    log.append(9);
    sleep(Duration::from_millis(200)).await;
    coordinator.held(|held| assert_eq!(held.logs[&log.id()], [other]));
    shipping.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_coordinator_that_stays_busy_is_left_for_another() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let stuck = Contents {
        busy_every: Some(1),
        ..Contents::default()
    };
    let stuck = Coordinator::start(&cluster, 0, Arc::new(Mutex::new(stuck)));
    let good = Coordinator::start(&cluster, 0, Arc::default());
    let mut log = TestLog::create(directory.path(), 1, 1);
    log.append(3);
    let shipping = ship_to(&cluster, log.own(), Vec::new(), &[stuck.address, good.address]);
    // Whichever was dialled first.
    until("the log is delivered", || {
        good.held(|held| held.watermark(&log.id()) == log.head())
    })
    .await;
    shipping.stop().await;
}

/// A firewall before `to` that lets each handshake pass, and of the rest only small datagrams.
async fn drop_large_datagrams(socket: tokio::net::UdpSocket, to: SocketAddr) {
    let (mut datagram, mut node) = ([0; 2_000], to);
    while let Ok((length, from)) = socket.recv_from(&mut datagram).await {
        let is_handshake = datagram[0] & 0x80 != 0;
        if from == to {
            let _ = socket.send_to(&datagram[..length], node).await;
        } else if is_handshake || length < 500 {
            node = from;
            let _ = socket.send_to(&datagram[..length], to).await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn udp_that_passes_the_handshake_and_then_stalls_is_left_for_tcp() {
    let (mut cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    cluster.tcp_port = listener.local_addr().unwrap().port();
    let mut coordinator = Coordinator::start(&cluster, 0, Arc::default());
    coordinator.answer_tcp(listener);
    let firewall = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let mut log = TestLog::create(directory.path(), 1, 1);
    log.append(1_000);
    let shipping = ship_to(&cluster, log.own(), Vec::new(), &[firewall.local_addr().unwrap()]);
    let status = shipping.ship.status();
    tokio::select! {
        () = drop_large_datagrams(firewall, coordinator.address) => panic!("the firewall's socket failed"),
        () = until("the log is delivered", || status.borrow().delivered == log.head()) => {}
    }
    assert_eq!(status.borrow().carrier, Some(Carrier::Tcp));
    shipping.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_coordinator_whose_clock_jumps_moves_no_time_and_is_told_of() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    let log = TestLog::create(directory.path(), 1, 1);
    let shipping = ship(&cluster, log.own(), Vec::new(), &coordinator);
    let time = &shipping.time;
    until("the centre's clock is measured", || time.is_measured()).await;
    for jump_ms in [3_600_000, -3_600_000] {
        let before = coordinator.held(|held| {
            held.clock_off_ms = jump_ms;
            held.reports
        });
        until("its clock is doubted", || !time.doubts().is_empty()).await;
        until("it insists", || {
            coordinator.held(|held| held.reports > before + 5)
        })
        .await;
        assert!(time.offset_ms().abs() < 1_000, "{} ms", time.offset_ms());
        let said = time.doubts()[0].to_string();
        assert!(
            said.starts_with("the clock of the main server's machine 1 is "),
            "{said}"
        );
        coordinator.held(|held| held.clock_off_ms = 0);
        until("it is right again", || time.doubts().is_empty()).await;
    }
    shipping.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_coordinators_just_works_on() {
    let (cluster, directory) = (Cluster::new(), tempfile::tempdir().unwrap());
    let tasks = tasks();
    let endpoint = cluster.endpoint(PeerName::Node(1), 0);
    let link = uplink_to(&[], endpoint, &tasks);
    let mut log = TestLog::create(directory.path(), NodeId(1).0, 1);
    log.append(1);
    let waiting = timeout(Duration::from_millis(50), link.connection()).await;
    assert!(waiting.is_err());
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}
