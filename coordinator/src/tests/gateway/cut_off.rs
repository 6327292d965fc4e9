//! A coordinator that reaches no majority cannot know what is new, and must not tell its nodes that nothing is.

use std::time::Duration;

use cluster::raft::MemberRole;
use protocol::wire::centre::{FeedMessage, Open};
use tokio::time::{sleep, timeout};

use super::steps::{Linked, open, receive};
use crate::harness::LONG;

/// Longer than a feed's pause between two signs of life and the asking before each, together.
const SILENCE: Duration = Duration::from_secs(5);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_coordinator_that_is_cut_off_stops_saying_that_the_feed_is_up_to_date() {
    let Linked { cluster, link, .. } = Linked::start().await;
    let second = cluster.join_coordinator("second").await;
    let roles = || cluster.running.centre().members().into_iter().map(|one| one.role);
    let both_vote = async {
        while !roles().eq([MemberRole::Voter, MemberRole::Voter]) {
            sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(LONG, both_vote).await.expect("both come to vote");
    let mut feed = open(&link, Open::Follow(Vec::new())).await;
    while !matches!(receive(&mut feed).await, FeedMessage::UpToDate(_)) {}

    second.shutdown.cancel();
    assert!(second.running.join().await.is_clean());

    // What was said before may still be on its way.
    let falls_silent = async { while timeout(SILENCE, receive::<FeedMessage>(&mut feed)).await.is_ok() {} };
    timeout(LONG, falls_silent).await.expect("the feed falls silent");
    cluster.stop().await;
}
