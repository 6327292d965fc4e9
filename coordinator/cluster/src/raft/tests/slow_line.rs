//! A coordinator behind 1 Mbit/s. Each transfer takes longer than an election timeout, and longer than a proposal may take.

use bytes::Bytes;
use protocol::{
    hash::Hash,
    limits::{BLOB_CHUNK_BYTES, ENTRY_BYTES_MAX},
};
use rand::Rng;

use super::{cluster::settings, *};
use crate::samples::PAPER;

/// What may be sent for each byte that is needed. Short transfers lose many packets while QUIC finds the rate; a repeated one costs more.
const OVERHEAD_MAX: f64 = 1.7;

/// They wait for their lines, so they run side by side.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn a_coordinator_behind_a_slow_line_gets_each_byte_once_and_starts_no_election() {
    tokio::join!(
        Box::pin(by_log_as_the_second_of_two()),
        Box::pin(by_snapshot_as_the_second_of_two()),
        Box::pin(as_a_newcomer()),
        Box::pin(as_the_leader_with_one_long_entry()),
    );
}

async fn by_log_as_the_second_of_two() {
    let (mut cluster, leader, slow) = with_a_slow_follower().await;
    let needed = publish(&cluster, leader).await;
    let measure = Measure::begin(&cluster, leader);
    release_with_two(&mut cluster, leader, slow, slow).await;
    assert_eq!(cluster.centre(slow).progress().snapshot, 0);
    measure.end("by log", &cluster, &[leader, slow], needed).await;
    cluster.stop_all().await;
}

async fn by_snapshot_as_the_second_of_two() {
    let (mut cluster, leader, slow) = with_a_slow_follower().await;
    let needed = publish(&cluster, leader).await;
    let measure = Measure::begin(&cluster, leader);
    purge(&cluster, leader).await;
    // The log moves on while the snapshot is on its way.
    let half = (needed + 8 * BLOB_CHUNK_BYTES) as u64 / 2;
    while cluster.relay().bytes() < half {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    cluster.register_node("pune-1").await;
    cluster
        .centre(leader)
        .inner
        .raft
        .trigger()
        .snapshot()
        .await
        .unwrap();
    release_with_two(&mut cluster, leader, slow, leader).await;
    assert_eq!(cluster.snapshots_installed(slow), 1);
    // The batch that was in flight is in the snapshot again.
    let needed = needed + 8 * BLOB_CHUNK_BYTES;
    measure
        .end("by snapshot", &cluster, &[leader, slow], needed)
        .await;
    cluster.stop_all().await;
}

async fn as_a_newcomer() {
    let mut cluster = Cluster::behind_a_relay(1, slow_settings()).await;
    let needed = publish(&cluster, 1).await;
    purge(&cluster, 1).await;
    cluster.relay().slow_down(2);
    let measure = Measure::begin(&cluster, 1);
    assert_eq!(cluster.join().await, 2);
    let centre = cluster.centre(1);
    let mut metrics = centre.inner.raft.metrics();
    let votes = metrics.wait_until(|metrics| metrics.membership_config.voter_ids().count() == 2);
    votes.await.map(drop).unwrap();
    let has_paper = cluster.centre(2).read(|state| state.paper(PAPER).is_some());
    assert!(
        has_paper,
        "the centre does not depend on it before it has caught up"
    );
    assert!(cluster.snapshots_installed(2) > 0);
    eventually("it knows that it votes", || cluster.centre(2).is_voter()).await;
    measure.end("as a newcomer", &cluster, &[1, 2], needed).await;
    cluster.stop_all().await;
}

async fn as_the_leader_with_one_long_entry() {
    let mut cluster = Cluster::behind_a_relay(3, slow_settings()).await;
    let mut node = cluster.register_node("pune-1").await;
    let (leader, follower) = (cluster.leader().await, cluster.a_follower());
    cluster.caught_up(&THREE).await;
    let command = node.frames(7, 1300);
    let bytes = protocol::codec::encode(&command).unwrap().len();
    assert!(bytes > ENTRY_BYTES_MAX * 9 / 10, "{bytes}");
    let entries = cluster.centre(leader).progress().last;
    cluster.relay().slow_down(leader);
    let measure = Measure::begin(&cluster, leader);
    cluster.give(follower, command).await;
    // Once to the leader, and once to each follower.
    measure.end("as the leader", &cluster, &THREE, 3 * bytes).await;
    let proposed = cluster.centre(leader).progress().last - entries;
    assert_eq!(proposed, 1, "it was forwarded once");
    cluster.stop_all().await;
}

/// The product's own times for heartbeats and elections.
fn slow_settings() -> RaftSettings {
    RaftSettings {
        entries_kept: 0,
        propose_timeout_ms: 6000,
        store: settings().store,
        ..RaftSettings::default()
    }
}

/// Three coordinators, the leader, and the follower whose line is slow. It was not restarted, so it may stand for election.
async fn with_a_slow_follower() -> (Cluster, u64, u64) {
    let cluster = Cluster::behind_a_relay(3, slow_settings()).await;
    let (leader, slow) = (cluster.leader().await, cluster.a_follower());
    cluster.caught_up(&THREE).await;
    cluster.relay().slow_down(slow);
    (cluster, leader, slow)
}

/// Publishes a paper of 1.5 MB, or of `PARIKSHA_PAPER_BYTES`; gives its size.
async fn publish(cluster: &Cluster, at: u64) -> usize {
    let size = std::env::var("PARIKSHA_PAPER_BYTES").map_or(1_500_000, |bytes| bytes.parse().unwrap());
    let mut sealed = vec![0; size];
    rand::rng().fill_bytes(&mut sealed);
    let hash = Hash::blake3(&sealed);
    for (index, chunk) in sealed.chunks(BLOB_CHUNK_BYTES).enumerate() {
        let put = Command::PutBlob {
            hash,
            offset: (index * BLOB_CHUNK_BYTES) as u32,
            total: size as u32,
            bytes: Bytes::copy_from_slice(chunk),
        };
        cluster.give(at, put).await;
    }
    let [_, mut publish] = crate::samples::paper(1);
    if let Command::PublishPaper { blob, bytes, .. } = &mut publish {
        (*blob, *bytes) = (hash, size as u32);
    }
    cluster.give(at, publish).await;
    size
}

/// Makes the leader forget its log, as if the others had been away.
async fn purge(cluster: &Cluster, leader: u64) {
    let centre = cluster.centre(leader);
    let last = centre.progress().last;
    centre.inner.raft.trigger().snapshot().await.unwrap();
    eventually("a snapshot is made", || centre.progress().snapshot >= last).await;
    centre.purge_through(last).await;
    eventually("the log is purged", || centre.progress().purged >= last).await;
}

/// Stops the fast follower, and releases the paper while the slow one still lacks it.
async fn release_with_two(cluster: &mut Cluster, leader: u64, slow: u64, at: u64) {
    cluster.stop(6 - leader - slow).await;
    let lag = |id| cluster.centre(leader).lags().get(&CoordinatorId(id)).copied();
    eventually("it is seen to lag", || lag(slow) > Some(Duration::ZERO)).await;
    assert_eq!(lag(leader), Some(Duration::ZERO));
    let release = Command::Release {
        paper: PAPER,
        key: [7; 32],
    };
    cluster.give(at, release).await;
    assert!(cluster.agreed(&[leader, slow]).await.state.is_released(PAPER));
    eventually("it lags no more", || lag(slow) == Some(Duration::ZERO)).await;
}

/// The time and the term at the beginning of a transfer.
struct Measure {
    began: tokio::time::Instant,
    term: u64,
}

impl Measure {
    fn begin(cluster: &Cluster, leader: u64) -> Self {
        Self {
            began: tokio::time::Instant::now(),
            term: cluster.centre(leader).progress().term,
        }
    }

    async fn end(self, what: &str, cluster: &Cluster, ids: &[u64], needed: usize) {
        cluster.agreed(ids).await;
        let sent = cluster.relay().bytes();
        let (took, overhead) = (self.began.elapsed(), sent as f64 / needed as f64);
        println!("{what}: {took:.1?}, {sent} bytes on the line for {needed}, {overhead:.2} times");
        assert!(overhead < OVERHEAD_MAX, "{what}: {sent} bytes for {needed}");
        for id in ids {
            assert_eq!(
                cluster.centre(*id).progress().term,
                self.term,
                "{what}: an election"
            );
        }
    }
}
