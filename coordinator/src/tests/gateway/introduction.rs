//! A restored centre takes back the nodes that joined after its backup.

use std::sync::Arc;

use cluster::{
    clock::CentreClock,
    gateway::{Gateway, GatewaySettings, access},
    keys::{cluster_key::ClusterKey, evidence},
};
use daemon::{Metrics, SystemClock};
use exams::Venue;
use protocol::{
    feed::NodeEntry,
    hash::Hash,
    ids::{DistrictId, NodeId},
    site::SiteInfo,
    wire::centre::Introduction,
};

use crate::harness::Cluster;

fn gateway(cluster: &Cluster) -> (Gateway, ClusterKey) {
    let key = ClusterKey::read(&cluster.path("cluster.key")).unwrap();
    let centre = cluster.running.centre().clone();
    let clock = CentreClock::new(centre.id(), Arc::new(SystemClock));
    let (settings, metrics) = (GatewaySettings::default(), Metrics::new("test"));
    (
        Gateway::new(
            centre,
            key.clone(),
            cluster.path("identity"),
            clock,
            settings,
            &metrics,
        ),
        key,
    )
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_has_just_joined_need_not_introduce_itself() {
    let cluster = Cluster::start().await;
    assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
    let token = cluster.node_token("pune-1", "Pune").await;
    let node = cluster.join_node(&token).await.unwrap();
    let says_nothing = cluster.link(&node.identity).await.unwrap();
    let (gateway, _) = gateway(&cluster);
    let opened = gateway.take_back(node.log.node, &says_nothing).await;
    assert!(opened.is_some_and(|streams| streams.is_empty()));
    assert!(gateway.take_back(NodeId(40), &says_nothing).await.is_none());
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_clusters_own_word_takes_a_node_back() {
    const PUNE: DistrictId = DistrictId(1);
    let cluster = Cluster::start().await;
    assert_eq!(cluster.ctl(&["district", "add", "Pune"]).await, 0);
    let (gateway, key) = gateway(&cluster);
    let centre = cluster.running.centre().clone();
    let keys = evidence::keys(&centre, &key).await.unwrap();
    let introduction = |node: u32| Introduction {
        entry: NodeEntry {
            id: NodeId(node),
            name: format!("pune-{node}"),
            district: PUNE,
            link_address: format!("127.0.0.1:{node}"),
            candidate_url: format!("https://127.0.0.1:1{node}"),
            signing_key: [0; 32],
        },
        word: evidence::endorse(&keys, &key, (NodeId(node), PUNE), [7; 32])
            .unwrap()
            .endorsement,
        district_name: "Pune".into(),
    };
    // Its export was imported before it had a line again. That must not shut it out.
    let node = NodeId(40);
    let lost = state::histories::HistoryCommand::NoteLostNode(node, PUNE, [7; 32]);
    let lost = state::Command::Subject(state::SubjectCommand::Histories(lost));
    centre.propose("test", lost).await.unwrap();
    assert!(centre.read(|state| state.is_lost_node(node)));
    let mut altered = introduction(40);
    altered.word.endorsement.signing_key = [8; 32];
    for refused in [introduction(41), altered] {
        assert!(gateway.register_again(node, refused, None).await.is_err());
        assert_eq!(access::district_of(&centre, node), None);
    }
    gateway
        .register_again(node, introduction(40), None)
        .await
        .unwrap();
    assert_eq!(access::district_of(&centre, node), Some(PUNE));
    assert_eq!(access::signing_key_of(&centre, node), Some([7; 32]));

    let shown = |venue: &str, of: &str| {
        let text = format!("pariksha access codes v1\n{}\n0", Venue::site_named(PUNE, of));
        let code_key = Hash(blake3::keyed_hash(key.site_secret().as_bytes(), text.as_bytes()).into());
        Some(SiteInfo::new(
            Venue::site_named(PUNE, venue),
            venue.into(),
            code_key,
        ))
    };
    cluster.until(|state| state.has_site_keys().then_some(())).await;
    for (node, site, venue) in [
        (41, shown("Modern College", "Other School"), None),
        (
            41,
            shown("Modern College", "Modern College"),
            Some("Modern College"),
        ),
        (42, None, None),
        (42, shown("", "Modern College"), None),
        (42, shown("", ""), Some("")),
    ] {
        let taken = gateway
            .register_again(NodeId(node), introduction(node), site)
            .await;
        let expected = venue.map(|venue| Venue::site_named(PUNE, venue));
        assert_eq!(access::site_of(&centre, NodeId(node)), expected, "{taken:?}");
    }
    a_node_waits_for_its_lost_district(&cluster, introduction(43).entry).await;
    cluster.stop().await;
}

async fn a_node_waits_for_its_lost_district(cluster: &Cluster, entry: NodeEntry) {
    let ((gateway, key), centre) = (gateway(cluster), cluster.running.centre());
    let (node, nashik) = (entry.id, DistrictId(2));
    let keys = evidence::keys(centre, &key).await.unwrap();
    let endorsed = evidence::endorse(&keys, &key, (node, nashik), [7; 32]).unwrap();
    let introduction = Introduction {
        entry,
        word: endorsed.endorsement,
        district_name: "Nashik".into(),
    };
    let refused = gateway.register_again(node, introduction.clone(), None).await;
    let remedy = refused.unwrap_err();
    // A link's reason for closing has at most 200 bytes, and a district's number up to three digits.
    assert!(remedy.contains("number 2,") && remedy.len() <= 198, "{remedy}");
    // Another district gets the number, and the node must not get its candidates.
    assert_eq!(cluster.ctl(&["district", "add", "Satara"]).await, 0);
    let refused = gateway.register_again(node, introduction.clone(), None).await;
    let remedy = refused.unwrap_err();
    assert!(remedy.contains("another name") && remedy.len() <= 198, "{remedy}");
    assert_eq!(access::district_of(centre, node), None);
    for names in [["Satara", "NASHIK"], ["Nashik", "Nasik"]] {
        assert_eq!(cluster.ctl(&["district", "rename", names[0], names[1]]).await, 0);
    }
    gateway.register_again(node, introduction, None).await.unwrap();
    assert_eq!(access::district_of(centre, node), Some(nashik));
}
