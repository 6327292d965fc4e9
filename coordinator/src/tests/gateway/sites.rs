//! Inviting the nodes of venues, and whose logs they may touch.

use std::collections::BTreeSet;

use ops_api::NodeInvitation;
use protocol::{
    watermark::Watermark,
    wire::{
        centre::{Down, Open, Up},
        invitation::Invitation,
        peer::Logs,
    },
};
use serde_json::json;

use super::steps::{Linked, exam, open, receive, refused, send, ship};
use crate::harness::{Cluster, Node};

/// Two of them differ only in signs that a host name cannot have.
const VENUES: &str = "district,venue,address,hall,seats\n\
    Pune,Modern College,Shivajinagar,Lab,9\n\
    Pune,Modern (College),Ganeshkhind,Lab,9\n\
    Pune,नूतन मराठी विद्यालय,Budhwar Peth,Lab,9\n";

async fn with_venues() -> Linked {
    let linked = Linked::start().await;
    let file = linked.cluster.file("venues.csv", VENUES);
    assert_eq!(linked.cluster.ctl(&["venue", "import", &file]).await, 0);
    linked
}

async fn invite_all(cluster: &Cluster) -> Vec<NodeInvitation> {
    let body = json!({ "district": "Pune", "domain": "exam.example.org" });
    cluster.post("nodes/invitations", body).await
}

async fn join(cluster: &Cluster, invited: &NodeInvitation) -> Result<Node, String> {
    let invitation: Invitation = invited.invitation.parse().unwrap();
    cluster.join_node(&invitation.token).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_venue_gets_a_pair_once_and_an_invitation_is_shown_until_it_is_used() {
    let Linked { cluster, .. } = with_venues().await;
    let mut made = invite_all(&cluster).await;
    assert!(made.iter_mut().all(|one| std::mem::take(&mut one.changed)));
    let names: BTreeSet<_> = made.iter().map(|one| one.node.as_str()).collect();
    assert_eq!((made.len(), names.len()), (6, 6), "{names:?}");
    assert!(names.contains("pune-modern-college-1") && names.contains("pune-modern-college-2"));
    for one in &made {
        assert_eq!(one.host, Some(format!("{}.exam.example.org", one.node)));
        assert!(
            one.node
                .bytes()
                .all(|byte| byte == b'-' || byte.is_ascii_alphanumeric())
        );
    }
    assert_eq!(invite_all(&cluster).await, made, "a retry makes nothing new");

    let waiting =
        async || -> Vec<NodeInvitation> { cluster.post("nodes/invitations/waiting", json!({})).await };
    assert_eq!(waiting().await, made);
    join(&cluster, &made[0]).await.unwrap();
    assert!(join(&cluster, &made[0]).await.is_err(), "it works once");
    assert_eq!(waiting().await, made[1..]);

    let sheet = cluster.path("invitations.csv").display().to_string();
    assert_eq!(cluster.ctl(&["node", "invitations", "--out", &sheet]).await, 0);
    let sheet = std::fs::read_to_string(sheet).unwrap();
    assert!(sheet.contains("नूतन मराठी विद्यालय") && sheet.contains(&made[1].invitation));
    let audit = cluster.get::<serde_json::Value>("audit").await.to_string();
    assert!(audit.contains("hand out invitations") && audit.contains("5 in Pune"));
    assert!(!audit.contains(&made[1].invitation));

    for (line, code) in [
        ("node invite --district Pune --venue Nowhere", 4),
        ("node invite --district Nagpur --all-venues", 4),
        (
            "node invite --district Pune --all-venues --domain not_a/domain",
            4,
        ),
        ("node invite --district Pune", 2),
    ] {
        assert_eq!(
            cluster.ctl(&line.split(' ').collect::<Vec<_>>()).await,
            code,
            "{line}"
        );
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_log_is_open_to_the_nodes_of_its_own_site_alone() {
    let Linked {
        cluster,
        node: of_district,
        ..
    } = with_venues().await;
    let made = invite_all(&cluster).await;
    let mut nodes = Vec::new();
    for invited in &made[..3] {
        nodes.push(join(&cluster, invited).await.unwrap());
    }
    let (log, frame) = (nodes[0].log, nodes[0].frame(exam().0));
    let (held, frames) = (Watermark::after(&frame), vec![frame.bytes().clone()]);
    for (node, is_own) in [(&nodes[2], false), (&of_district, false), (&nodes[1], true)] {
        let link = cluster.link(&node.identity).await.unwrap();
        let answer = ship(&mut open(&link, Open::Ship).await, &nodes[0], frames.clone()).await;
        if !is_own {
            refused(answer);
        }
    }
    for (node, is_own) in [(&nodes[1], true), (&nodes[2], false), (&of_district, false)] {
        let link = cluster.link(&node.identity).await.unwrap();
        let mut stream = open(&link, Open::Ship).await;
        send(&mut stream, &Up::Logs(vec![log])).await;
        let known = if is_own { held } else { Watermark::default() };
        assert_eq!(
            receive::<Down>(&mut stream).await,
            Down::Watermarks(vec![(log, known)])
        );
        let logs: Logs = receive(&mut open(&link, Open::Logs).await).await;
        assert_eq!(logs.logs, Vec::from_iter(is_own.then_some((log, held))));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_that_deliver_at_once_are_each_told_of_their_own_log() {
    let Linked { cluster, .. } = with_venues().await;
    let mut nodes = Vec::new();
    for invited in invite_all(&cluster).await {
        nodes.push(join(&cluster, &invited).await.unwrap());
    }
    let deliveries = nodes.iter_mut().enumerate().map(async |(place, node)| {
        let link = cluster.link(&node.identity).await.unwrap();
        let mut stream = open(&link, Open::Ship).await;
        for event in exam().0.into_iter().take(place + 1) {
            let frame = node.frame(vec![event]);
            let answer = ship(&mut stream, node, vec![frame.bytes().clone()]).await;
            let (log, watermark) = (node.log, Watermark::after(&frame));
            assert_eq!(answer, Down::Delivered { log, watermark });
        }
    });
    futures::future::join_all(deliveries).await;
    cluster.stop().await;
}
