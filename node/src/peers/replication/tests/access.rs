//! What a node takes from a peer: docs/reference/permissions.md.

use link::{Connection, Expect};
use protocol::{
    ids::LogId,
    wire::peer::{Copied, Open},
};

use super::*;

/// What a node answers to somebody who wants it to copy a log; `None` when it refuses.
async fn copied(link: &Connection, log: LogId) -> Option<Copied> {
    let mut stream = link.open().await.unwrap();
    let head = Watermark::default();
    stream.send_message(&Open::Copy { log, head }).await.unwrap();
    let answer = tokio::time::timeout(Duration::from_secs(20), stream.recv_message());
    answer.await.expect("an answer in time").ok().flatten()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_peer_hands_over_its_own_log_alone() {
    let (pair, [one, two]) = Pair::new();
    let one = pair.start(1, one, TestLog::create(pair.directory(1), 1, 1));
    let address = one.endpoint.local_addr().unwrap();
    let link = two.connect(address, Expect::AnyNode).await.unwrap();
    let log = |node| LogId {
        node: NodeId(node),
        incarnation: Incarnation(5),
    };
    assert_eq!(copied(&link, log(1)).await, None, "the node's own");
    assert_eq!(copied(&link, log(3)).await, None, "a third one's");
    assert!(copied(&link, log(2)).await.is_some());

    let centre = pair.cluster.endpoint(PeerName::Coordinator(1), 0);
    let reason = match centre.connect(address, Expect::AnyNode).await {
        Ok(connection) => connection.closed().await.to_string(),
        Err(error) => error.to_string(),
    };
    assert!(reason.contains("same district"), "{reason}");
    one.stop().await;
}

/// Its first stream is read, because it may offer a bundle.
#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_the_directory_lacks_gets_no_copy_taken() {
    let (pair, [one, _two]) = Pair::new();
    let one = pair.start(1, one, TestLog::create(pair.directory(1), 1, 1));
    let stranger = pair.cluster.endpoint(PeerName::Node(8), 0);
    let address = one.endpoint.local_addr().unwrap();
    let link = stranger.connect(address, Expect::AnyNode).await.unwrap();
    let own = LogId {
        node: NodeId(8),
        incarnation: Incarnation(5),
    };
    assert_eq!(copied(&link, own).await, None);
    assert!(link.closed().await.to_string().contains("same district"));
    one.stop().await;
}
