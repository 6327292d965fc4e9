//! Nodes that are removed, and nodes that move.

use ops_api::{NodeRow, UpgradeState};
use protocol::{
    ids::Sequence,
    watermark::Watermark,
    wire::{
        centre::{MoveAnswer, NewPlace, Open},
        join::Newcomer,
    },
};

use super::steps::{Linked, open, receive, report};
use crate::harness::{Cluster, LONG};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_node_is_sent_away_and_never_comes_back_under_its_number() {
    let Linked { cluster, node, link } = Linked::start().await;
    let state: UpgradeState = cluster.get("upgrade").await;
    assert!(state.finished, "a new cluster waits for nothing: {state:?}");
    let mut stream = open(&link, Open::Ship).await;
    let head = Watermark {
        sequence: Sequence(3),
        ..Watermark::default()
    };
    report(&mut stream, &node, head).await;
    assert_eq!(
        cluster.ctl(&["node", "remove", "pune-1"]).await,
        4,
        "it has what the centre lacks"
    );
    assert_eq!(
        cluster.ctl(&["node", "remove", "pune-1", "--undelivered"]).await,
        0
    );
    let closed = tokio::time::timeout(LONG, link.closed()).await.unwrap();
    assert!(closed.to_string().contains("removed"), "{closed}");
    if let Ok(again) = cluster.link(&node.identity).await {
        let closed = tokio::time::timeout(LONG, again.closed()).await.unwrap();
        assert!(closed.to_string().contains("removed"), "{closed}");
    }
    let nodes: Vec<NodeRow> = cluster.get("nodes").await;
    assert!(nodes.is_empty(), "{nodes:?}");
    let token = cluster.node_token("pune-1", "Pune").await;
    assert_ne!(token.newcomer, Newcomer::Node(node.log.node));
    cluster.join_node(&token).await.unwrap();
    cluster.stop().await;
}

async fn move_to(cluster: &Cluster, link: &link::Connection, host: &str) -> MoveAnswer {
    let key = link::PrivateKey::generate().unwrap();
    let place = NewPlace {
        link_address: format!("{host}:7411"),
        public_url: format!("https://{host}:8443"),
        https_names: vec![host.to_owned()],
        https_csr: Some(key.signing_request().unwrap()),
    };
    let mut stream = open(link, Open::Move(Box::new(place))).await;
    let answer = receive(&mut stream).await;
    let nodes: Vec<NodeRow> = cluster.get("nodes").await;
    assert_eq!(
        nodes[0].candidate_url == format!("https://{host}:8443"),
        matches!(answer, MoveAnswer::Moved { .. })
    );
    answer
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_says_itself_where_it_is_reached_and_takes_nobodys_place() {
    let Linked { cluster, link, .. } = Linked::start_named(&["ops.example"]).await;
    let moved = move_to(&cluster, &link, "10.2.0.5").await;
    let MoveAnswer::Moved {
        https_certificate: Some(certificate),
        ..
    } = moved
    else {
        panic!("{moved:?}")
    };
    assert_eq!(link::https_names(&certificate).unwrap(), ["10.2.0.5"]);
    let refused = move_to(&cluster, &link, "ops.example").await;
    assert!(matches!(refused, MoveAnswer::Refused(_)), "{refused:?}");
    cluster.stop().await;
}
