//! Two nodes behind one line: who fetches a paper, and what the other does when that one cannot.

use std::sync::Mutex;

use link::{Accepted, Connection, Endpoint, Expect};
use protocol::{ids::NodeId, wire::peer::Open};

use super::*;

/// A node with its follower and fetcher, which serves papers on every link that it is offered.
struct Node {
    id: NodeId,
    feed: Feed,
    endpoint: Endpoint,
    papers: PeerPapers,
    links: Arc<Mutex<Vec<(NodeId, Connection)>>>,
    tasks: Tasks,
    _directory: tempfile::TempDir,
}

impl Node {
    fn new(id: u32, cluster: &Cluster, coordinator: &Coordinator) -> Self {
        let (directory, tasks) = (tempfile::tempdir().unwrap(), tasks());
        let (feed, endpoint) = (
            Feed::open(directory.path()).unwrap(),
            cluster.endpoint(PeerName::Node(id), 0),
        );
        let uplink = uplink_to(&[coordinator.address], endpoint.clone(), &tasks);
        let links: Arc<Mutex<Vec<_>>> = Arc::default();
        let linked = Arc::clone(&links);
        let papers = PeerPapers::new(
            NodeId(id),
            feed.clone(),
            uplink,
            Arc::new(move || linked.lock().unwrap().clone()),
        );
        start(&Settings { retry_ms: 10 }, papers.clone(), &tasks);
        Self {
            id: NodeId(id),
            feed,
            endpoint,
            papers,
            links,
            tasks,
            _directory: directory,
        }
    }

    async fn dial(&self, other: &Self) {
        let expected = Expect::Exactly(PeerName::Node(other.id.0));
        let accepted = async { other.endpoint.accept().await.unwrap().establish().await };
        let (link, accepted) = tokio::join!(
            self.endpoint
                .connect(other.endpoint.local_addr().unwrap(), expected),
            accepted
        );
        let Ok(Accepted::Member(theirs)) = accepted else {
            panic!("a member is let in")
        };
        let (papers, tasks, peer) = (other.papers.clone(), other.tasks.clone(), self.id);
        other.tasks.spawn_brief("peer-link", async move {
            while let Ok(mut stream) = theirs.accept_stream().await {
                if let Ok(Some(Open::Paper { hash, offset })) = stream.recv_message().await {
                    papers.answer(peer, (hash, offset), stream, &tasks);
                }
            }
        });
        self.links.lock().unwrap().push((other.id, link.unwrap()));
    }
}

async fn pair() -> (Coordinator, [Node; 2]) {
    let cluster = Cluster::new();
    let coordinator = Coordinator::start(&cluster, 0, Arc::default());
    let [first, second] = [1, 2].map(|id| Node::new(id, &cluster, &coordinator));
    first.dial(&second).await;
    second.dial(&first).await;
    first.papers.uplink.connection().await;
    second.papers.uplink.connection().await;
    (coordinator, [first, second])
}

/// Announces a paper, and waits until these nodes have it. Gives how often the centre was asked for it.
async fn fetches(coordinator: &Coordinator, nodes: &[&Node]) -> usize {
    let blob = Bytes::from(vec![5; 5 * BLOB_CHUNK_BYTES + 999]);
    coordinator.held(|held| {
        held.blobs.insert(Hash::blake3(&blob), blob.clone());
        held.documents.push(announce(1, &blob));
    });
    for node in nodes {
        node.feed.store(vec![announce(1, &blob)]).unwrap();
    }
    let has_it = |node: &&Node| node.feed.blob(Hash::blake3(&blob)).as_ref() == Some(&blob);
    until("the paper is there", || nodes.iter().all(has_it)).await;
    coordinator.held(|held| held.blob_offsets.len())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_paper_crosses_the_line_once() {
    let (coordinator, [first, second]) = pair().await;
    assert_eq!(fetches(&coordinator, &[&second, &first]).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn where_the_first_has_no_line_the_second_fetches_for_both() {
    let (coordinator, [first, second]) = pair().await;
    first.papers.uplink.cut();
    until("it is cut", || first.papers.uplink.linked().is_none()).await;
    assert_eq!(fetches(&coordinator, &[&first, &second]).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_second_fetches_for_itself_when_the_first_is_down() {
    let (coordinator, [first, second]) = pair().await;
    first.papers.uplink.cut();
    first.endpoint.close();
    assert_eq!(fetches(&coordinator, &[&second]).await, 1);
}
