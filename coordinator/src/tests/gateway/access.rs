//! Who may ask the centre what: docs/reference/permissions.md. Wrong callers are refused, right ones served.

use cluster::keys::own_certificates::IDENTITY_DIRECTORY;
use link::{Fingerprint, Identity, Limits, join_connect};
use ops_api::{Permission, Status};
use protocol::{
    feed::Document,
    ids::Sequence,
    time::Instant,
    watermark::Watermark,
    wire::{
        centre::{Down, FeedMessage, LogEnds, Open, Up},
        join::JoinAnswer,
        peer::Logs,
    },
};
use reqwest::StatusCode;
use service::host_token;

use super::steps::{self, Linked, exam, open, receive, send, ship};
use crate::harness::Cluster;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_operation_refuses_callers_without_its_permission() {
    let cluster = Cluster::start().await;
    let (http, operator) = (cluster.http(), cluster.context.token.as_str());
    let identity = Identity::load(&cluster.path("data").join(IDENTITY_DIRECTORY)).unwrap();
    let host = host_token(&identity);
    let specs = ops_api::operations::specs();
    assert!(specs.len() > 60, "{specs:?}");
    for spec in specs {
        // A number that nothing has.
        let filled = spec
            .path
            .split('/')
            .map(|part| if part.starts_with('{') { "77" } else { part });
        let url = format!(
            "{}{}",
            cluster.context.urls[0],
            filled.collect::<Vec<_>>().join("/")
        );
        let is_refused = async |token: Option<&str>| {
            let mut request = http.request(spec.method.as_str().parse().unwrap(), &url);
            if let Some(token) = token {
                request = request.bearer_auth(token);
            }
            let status = request.send().await.unwrap().status();
            assert_ne!(status, StatusCode::METHOD_NOT_ALLOWED, "{spec:?}");
            status == StatusCode::UNAUTHORIZED
        };
        let refused = [
            is_refused(None).await,
            is_refused(Some("")).await,
            is_refused(Some("pko1-wrong")).await,
            is_refused(Some(&host)).await,
            is_refused(Some(operator)).await,
        ];
        let expected = match spec.permission {
            Permission::Anyone => [false; 5],
            Permission::Host => [true, true, true, false, true],
            _ => [true, true, true, true, false],
        };
        assert_eq!(refused, expected, "{spec:?}");
    }
    let with = |permission| {
        let specs = ops_api::operations::specs().into_iter();
        let specs = specs.filter(|spec| spec.permission == permission);
        specs.map(|spec| spec.path).collect::<Vec<_>>()
    };
    assert_eq!(
        with(Permission::Anyone),
        [
            "/healthz",
            "/readyz",
            "/api/v1/zone",
            "/api/v1/accounts/{account}/sign-in",
            "/api/v1/accounts/{account}/activate",
            "/api/v1/one-pc/first-account"
        ]
    );
    assert_eq!(
        with(Permission::Host),
        [
            "/api/v1/own/standing",
            "/api/v1/own/backup",
            "/api/v1/own/officer-reset",
            "/api/v1/own/backup/folder"
        ]
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_hears_of_its_own_district_alone() {
    let Linked {
        cluster,
        mut node,
        link,
    } = Linked::start().await;
    let mut stream = open(&link, Open::Ship).await;
    let frame = node.frame(exam().0);
    ship(&mut stream, &node, vec![frame.bytes().clone()]).await;
    let held = Watermark::after(&frame);
    let elsewhere = steps::joined(&cluster, "nagpur-1", "Nagpur").await;
    for (link, is_own) in [(&link, true), (&elsewhere, false)] {
        let mut stream = open(link, Open::Ship).await;
        send(&mut stream, &Up::Logs(vec![node.log])).await;
        let known = if is_own { held } else { Watermark::default() };
        assert_eq!(
            receive::<Down>(&mut stream).await,
            Down::Watermarks(vec![(node.log, known)])
        );
        let logs: Logs = receive(&mut open(link, Open::Logs).await).await;
        assert_eq!(logs.logs, if is_own { vec![(node.log, held)] } else { vec![] });
        let documents = feed(link).await;
        let has = |is_it: fn(&Document) -> bool| documents.iter().any(is_it);
        assert!(has(|document| matches!(document, Document::Directory(_))));
        assert_eq!(has(|document| matches!(document, Document::Entrants(_))), is_own);
        assert_eq!(has(|document| matches!(document, Document::Sitting(_))), is_own);
        assert_eq!(has(|document| matches!(document, Document::Paper(_))), is_own);
    }
    cluster.stop().await;
}

async fn feed(link: &link::Connection) -> Vec<Document> {
    let mut feed = open(link, Open::Follow(Vec::new())).await;
    let mut documents = Vec::new();
    while let FeedMessage::Instead(entry) | FeedMessage::Entry(entry) = receive(&mut feed).await {
        documents.push(entry.document);
    }
    documents
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_reports_for_another_node() {
    let Linked { cluster, node, link } = Linked::start().await;
    let token = cluster.node_token("pune-2", "Pune").await;
    let neighbour = cluster.join_node(&token).await.unwrap();
    let neighbours_link = cluster.link(&neighbour.identity).await.unwrap();
    let mut stream = open(&neighbours_link, Open::Ship).await;
    send(&mut stream, &Up::NotReady(vec!["its disk is full".into()])).await;
    steps::report(&mut stream, &node, Watermark::default()).await;
    let status: Status = cluster.get("status").await;
    assert_eq!(
        status.districts[0].acknowledged, 0,
        "it is answered and not counted"
    );
    steps::report(&mut stream, &neighbour, Watermark::default()).await;
    let status: Status = cluster.get("status").await;
    assert_eq!(status.districts[0].acknowledged, 4);
    for row in &status.districts[0].nodes {
        let is_full = row
            .not_ready
            .iter()
            .any(|reason| reason.contains("its disk is full"));
        assert_eq!(is_full, row.name == "pune-2", "{row:?}");
    }
    let mut stream = open(&link, Open::Ship).await;
    steps::report(&mut stream, &node, Watermark::default()).await;
    let status: Status = cluster.get("status").await;
    assert_eq!(status.districts[0].acknowledged, 8);
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_a_neighbour_says_where_the_logs_of_a_node_end() {
    let Linked { cluster, node, .. } = Linked::start().await;
    for (name, district, is_believed) in [("nagpur-1", "Nagpur", false), ("pune-2", "Pune", true)] {
        let token = cluster.node_token(name, district).await;
        let speaker = cluster.join_node(&token).await.unwrap();
        let link = cluster.link(&speaker.identity).await.unwrap();
        let mut stream = open(&link, Open::Ship).await;
        let ends = LogEnds::new(node.log.node, Instant(5), vec![(node.log, Sequence(0))]);
        send(&mut stream, &Up::PeerLogEnds(ends)).await;
        steps::report(&mut stream, &speaker, Watermark::default()).await;
        let delivered = cluster.running.gateway().delivered_until();
        assert_eq!(delivered.get(&node.log.node), is_believed.then_some(&Instant(5)));
    }
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_machine_without_a_certificate_may_only_join() {
    let Linked { cluster, .. } = Linked::start().await;
    let token = cluster.node_token("pune-2", "Pune").await;
    let fingerprint = Fingerprint::from(token.ca_fingerprint.0);
    let address = cluster.running.link_address();
    let guest = join_connect(address, fingerprint, &Limits::default())
        .await
        .unwrap();
    let mut stream = guest.open().await.unwrap();
    stream.send_message(&Open::Follow(Vec::new())).await.unwrap();
    let answer = tokio::time::timeout(crate::harness::LONG, stream.recv_message::<JoinAnswer>()).await;
    let answer = answer.expect("it is sent away");
    assert!(!matches!(answer, Ok(Some(JoinAnswer::Joined(_)))), "{answer:?}");
    cluster.join_node(&token).await.unwrap();
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_is_no_coordinator() {
    let Linked { cluster, link, .. } = Linked::start().await;
    // What one coordinator asks another, by the number of its message.
    for message in 0_u32..16 {
        let mut stream = link.open().await.unwrap();
        send(&mut stream, &(message, u64::MAX)).await;
        let answer = tokio::time::timeout(crate::harness::LONG, stream.recv_message::<Down>()).await;
        assert!(!matches!(answer, Ok(Ok(Some(_)))), "{message}: {answer:?}");
    }
    cluster.stop().await;
}
