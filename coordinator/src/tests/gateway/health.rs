//! What the status says of a district that is cut off, by what its node said before.

use ops_api::{Status, Wan};
use protocol::{
    hash::Hash,
    ids::SittingId,
    watermark::Watermark,
    wire::centre::{Health, Open, Up},
};

use super::steps::{Linked, open, paper, report, send, until_shown};
use crate::harness::{self, Cluster, Node};

async fn asks_for_a_bundle(cluster: &Cluster) -> bool {
    let alarms = cluster.get::<Status>("status").await.alarms;
    let remedy = "`parikshactl district bundle Pune --out FILE` and have `pariksha-node feed import FILE`";
    alarms
        .iter()
        .any(|alarm| alarm.contains("sitting 1 `Morning`") && alarm.contains(remedy))
}

/// The node links, says this, and loses its line.
async fn cut_after(cluster: &Cluster, node: &Node, sittings: Vec<(SittingId, Hash)>) {
    let link = cluster.link(&node.identity).await.unwrap();
    let mut stream = open(&link, Open::Ship).await;
    let health = Health {
        is_replicated: false,
        sittings,
        slow_line: None,
    };
    send(&mut stream, &Up::Health(health)).await;
    report(&mut stream, node, Watermark::default()).await;
    assert!(!asks_for_a_bundle(cluster).await, "it has a line");
    link.close("the line is cut");
    until_shown(cluster, "district_nodes_cut{district=\"Pune\"} 1").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_district_needs_a_bundle_unless_it_had_its_paper_before_the_cut() {
    let Linked {
        mut cluster,
        node,
        link,
    } = Linked::start().await;
    link.close("it never reports");
    assert!(asks_for_a_bundle(&cluster).await, "cut since it joined");

    let blob = cluster.until(|state| Some(state.paper(paper())?.blob)).await;
    for (held, is_needed) in [
        (vec![], true),
        // The centre was restored, and gave the number to another sitting.
        (vec![(SittingId(1), Hash::ZERO)], true),
        (vec![(SittingId(1), blob)], false),
    ] {
        cut_after(&cluster, &node, held.clone()).await;
        assert_eq!(asks_for_a_bundle(&cluster).await, is_needed, "{held:?}");
    }

    cluster.shutdown.cancel();
    assert!(cluster.running.join().await.is_clean());
    (cluster.running, cluster.shutdown) = harness::run(&cluster.directory.path().join("data")).await;
    cluster.context.urls = vec![format!("https://{}", cluster.running.ops_address())];
    cluster
        .until(|state| state.nodes().find(|(_, row)| row.contact.is_some()).map(drop))
        .await;
    let status: Status = cluster.get("status").await;
    let after = &status.districts[0].nodes[0];
    assert!(
        after.wan == Wan::Cut && after.last_heard_seconds.is_some(),
        "{after:?}"
    );
    assert!(!asks_for_a_bundle(&cluster).await, "what it has is remembered");
    cluster.stop().await;
}
