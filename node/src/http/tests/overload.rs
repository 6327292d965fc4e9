//! A node that has more to do than it can says so at once, and names another node. Clients that stall keep nobody out.

use std::time::Duration;

use axum::{Router, body::Bytes, routing::get};
use serde_json::json;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
    time::timeout,
};

use super::node::{CANDIDATE, CODE, ELSEWHERE, Node, documents};
use crate::http::{Settings, admission::Priority, tests::node::Answer};

/// Long enough for a machine that does much else.
const PATIENCE: Duration = Duration::from_secs(20);

async fn node(directory: &tempfile::TempDir, settings: Settings) -> Node {
    Node::start(directory.path().to_owned(), settings, documents()).await
}

/// Opens a connection, and sends `text`.
async fn begin(node: &Node, text: &str) -> TcpStream {
    let mut stream = TcpStream::connect(node.url.trim_start_matches("http://"))
        .await
        .unwrap();
    stream.write_all(text.as_bytes()).await.unwrap();
    stream
}

/// Sends a request's head, and returns once the node waits for its body.
async fn unfinished(node: &Node, path: &str, token: &str, body_bytes: usize) -> TcpStream {
    let head = format!(
        "POST {path} HTTP/1.1\r\nhost: node\r\nauthorization: Bearer {token}\r\nexpect: 100-continue\r\ncontent-length: {body_bytes}\r\n\r\n"
    );
    let mut stream = begin(node, &head).await;
    assert_reads(&mut stream, "HTTP/1.1 100 Continue\r\n\r\n").await;
    stream
}

async fn assert_reads(stream: &mut TcpStream, text: &str) {
    let mut read = vec![0; text.len()];
    timeout(PATIENCE, stream.read_exact(&mut read))
        .await
        .unwrap()
        .unwrap();
    assert_eq!(String::from_utf8_lossy(&read), text);
}

/// Returns settings under which no timeout ends a stall.
fn patient() -> Settings {
    Settings {
        body_seconds: 600,
        idle_seconds: 600,
        ..Settings::default()
    }
}

fn assert_sent_elsewhere(answer: &Answer) {
    assert_eq!(answer.problem(503), "busy");
    assert_eq!(answer.body["nodes"], json!([ELSEWHERE]));
    let wait_ms = answer.body["retry_after_ms"].as_u64().unwrap();
    assert!((500..2_500).contains(&wait_ms), "{wait_ms}");
    let seconds: u64 = answer.headers["retry-after"].to_str().unwrap().parse().unwrap();
    assert_eq!(seconds, wait_ms.div_ceil(1000));
}

#[tokio::test]
async fn a_node_over_its_limit_says_so_and_keeps_its_last_slots_for_saves() {
    let directory = tempfile::tempdir().unwrap();
    let settings = Settings {
        requests_max: 4,
        ..Settings::default()
    };
    let node = node(&directory, settings).await;
    let token = node.started().await;
    let taken = [(); 3].map(|()| node.backend.admission().enter(Priority::Other).unwrap());
    assert_sent_elsewhere(&node.sign_in(CANDIDATE, CODE).await);
    let save = json!({ "responses": [{ "item": 2, "seq": 2, "response": { "choices": [1] } }] });
    let saved = node.post("attempt/responses", &token, &save).await.ok();
    assert_eq!(saved["acknowledged"][0]["state"], "saved");
    drop(taken);
    node.sign_in(CANDIDATE, CODE).await.ok();
    node.stop().await;
}

#[tokio::test]
async fn bodies_that_have_not_come_keep_nobody_out_and_are_served_when_they_come() {
    let directory = tempfile::tempdir().unwrap();
    let portal = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let settings = Settings {
        portal_address: portal.local_addr().ok(),
        ..patient()
    };
    let node = node(&directory, settings).await;
    let token = node.started().await;
    let body = json!({ "responses": [{ "item": 1, "seq": 1, "response": { "choice": 1 } }] }).to_string();
    let mut save = unfinished(&node, "/api/v1/attempt/responses", &token, body.len()).await;
    let mut stalled = vec![unfinished(&node, "/api/v1/sign-in", "", 50).await];
    // More than the proxy forwards at once.
    for _ in 0..260 {
        stalled.push(unfinished(&node, "/marks/api/v1/me", "", 50).await);
    }
    assert_eq!(node.backend.admission().taken(), 0);
    let marks = Router::new().route("/marks/", get(async || Bytes::from_static(b"marks")));
    tokio::select! {
        ended = axum::serve(portal, marks).into_future() => panic!("the portal ended: {ended:?}"),
        page = node.request(reqwest::Method::GET, "/marks/").send() => {
            assert_eq!(page.unwrap().text().await.unwrap(), "marks");
        }
    }
    save.write_all(body.as_bytes()).await.unwrap();
    assert_reads(&mut save, "HTTP/1.1 200 OK").await;
    drop((save, stalled));
    node.stop().await;
}

#[tokio::test]
async fn every_kind_of_stall_gives_its_connection_to_a_newcomer() {
    let unread = "GET /api/openapi.json HTTP/1.1\r\nhost: node\r\n\r\n".repeat(200);
    for stall in [
        "",
        "GET / HT",
        "GET /api/v1/nothing HTTP/1.1\r\nhost: node\r\n\r\n",
        "POST /api/v1/sign-in HTTP/1.1\r\nhost: node\r\ncontent-length: 50\r\n\r\n{",
        "POST /api/v1/sign-in HTTP/1.1\r\nhost: node\r\ncontent-length: 50000000\r\n\r\n{",
        &unread,
    ] {
        let directory = tempfile::tempdir().unwrap();
        let settings = Settings {
            connections_max: 1,
            ..patient()
        };
        let node = node(&directory, settings).await;
        let mut stalled = begin(&node, stall).await;
        // A newcomer is closed while a handler works on the only connection, and then tries again.
        let newcomer = async {
            let ask = || node.request(reqwest::Method::GET, "/api/v1/nothing").send();
            while ask().await.is_err() {}
        };
        timeout(PATIENCE, newcomer).await.expect("there is room");
        let mut rest = Vec::new();
        let closed = timeout(PATIENCE, stalled.read_to_end(&mut rest)).await;
        assert!(closed.is_ok(), "it stays open: {stall:.60}");
        assert!(
            node.metrics
                .encode()
                .contains("test_http_connections_dropped_total 1")
        );
        node.stop().await;
    }
}
