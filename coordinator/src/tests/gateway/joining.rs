//! What a machine may call itself when it joins: never a coordinator's name or address, nor another district's node's.

mod restored;

use ops_api::NodeRow;
use protocol::wire::join::JoinRequest;

use crate::harness::Cluster;

const MUMBAI: &str = "https://mumbai-1.example:8443";

/// What is refused, and a word of the reason.
type Guise = (&'static str, fn(&mut JoinRequest), &'static str);

const GUISES: [Guise; 8] = [
    (
        "a certificate for the centre's name",
        |request| request.https_names.push("Centre.Example.".into()),
        "belongs to machine 1",
    ),
    (
        "a certificate for the centre's address",
        |request| request.https_names.push("::ffff:10.20.30.40".into()),
        "belongs to machine 1",
    ),
    (
        "the address at which Mumbai's candidates sign in",
        |request| request.public_url = MUMBAI.into(),
        "belongs to exam server mumbai-1 of Mumbai",
    ),
    (
        "another port of the same machine",
        |request| request.public_url = "https://MUMBAI-1.example".into(),
        "belongs to exam server mumbai-1 of Mumbai",
    ),
    (
        "the address of its link",
        |request| request.link_address = "192.0.2.1:7411".into(),
        "belongs to exam server mumbai-1 of Mumbai",
    ),
    (
        "a further name of its certificate",
        |request| request.https_names.push("exam.mumbai.example".into()),
        "belongs to exam server mumbai-1 of Mumbai",
    ),
    (
        "an address that hides its host",
        |request| request.public_url = "https://nashik-1.example@mumbai-1.example:8443".into(),
        "cannot be used",
    ),
    (
        "all names at once",
        |request| request.https_names.push("*.example".into()),
        "neither a DNS name",
    ),
];

fn as_mumbai(request: &mut JoinRequest) {
    request.public_url = MUMBAI.into();
    request.link_address = "192.0.2.1:7411".into();
    request.https_names = ["localhost", "mumbai-1.example", "exam.mumbai.example"]
        .map(String::from)
        .into();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_joins_under_no_name_or_address_of_a_coordinator_or_another_districts_node() {
    let cluster = Cluster::start_named(&["centre.example", "10.20.30.40"]).await;
    for district in ["Mumbai", "Nashik"] {
        assert_eq!(cluster.ctl(&["district", "add", district]).await, 0);
    }
    let mumbai = cluster.node_token("mumbai-1", "Mumbai").await;
    cluster.join_node_as(&mumbai, as_mumbai).await.unwrap();

    let nashik = cluster.node_token("nashik-1", "Nashik").await;
    for (what, guise, reason) in GUISES {
        let refused = cluster.join_node_as(&nashik, guise).await.err();
        let refused = refused.unwrap_or_else(|| panic!("nashik-1 got {what}"));
        assert!(refused.contains(reason), "{what}: {refused}");
    }
    // The refusals have cost nothing: the same token joins under the node's own names.
    let own = |request: &mut JoinRequest| {
        request.public_url = "https://nashik-1.example:8443".into();
        request.https_names.push("nashik-1.example".into());
    };
    cluster.join_node_as(&nashik, own).await.unwrap();

    // Mumbai's machine was lost: the next one of the district stands where it stood.
    let next = cluster.node_token("mumbai-2", "Mumbai").await;
    cluster.join_node_as(&next, as_mumbai).await.unwrap();
    let nodes: Vec<NodeRow> = cluster.get("nodes").await;
    let of = |name: &str| nodes.iter().find(|row| row.name == name).unwrap();
    assert_eq!(of("mumbai-2").candidate_url, MUMBAI);
    assert_eq!(of("nashik-1").candidate_url, "https://nashik-1.example:8443");
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn machines_on_one_computer_are_told_apart_by_their_ports() {
    let cluster = Cluster::start().await;
    for district in ["Mumbai", "Nashik"] {
        assert_eq!(cluster.ctl(&["district", "add", district]).await, 0);
    }
    let mumbai = cluster.node_token("mumbai-1", "Mumbai").await;
    cluster.join_node(&mumbai).await.unwrap();
    let nashik = cluster.node_token("nashik-1", "Nashik").await;
    let same = |request: &mut JoinRequest| request.public_url = "http://127.0.0.1:1".into();
    let refused = cluster.join_node_as(&nashik, same).await.err().unwrap();
    assert!(refused.contains("mumbai-1 of Mumbai"), "{refused}");
    cluster.join_node(&nashik).await.unwrap();
    cluster.stop().await;
}
