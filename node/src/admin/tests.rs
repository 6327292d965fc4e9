//! The operator port, asked over HTTP.

use axum::http::{
    HeaderMap,
    header::{CONTENT_TYPE, ORIGIN},
};
use daemon::SystemClock;
use protocol::{
    answers_file,
    ids::{NodeId, Sequence},
};

use super::{auth::refusal, routes::Access, *};
use crate::{
    clock::DistrictTime,
    feed::Feed,
    identity::renewal::Renewal,
    log::on_disk::{EarlierLogs, LogsOnDisk},
    peers::{gossip::Gossip, replication::Peers},
    service::{self, Operation, Report},
    ship::Ship,
    storage::retention::Retention,
    testbed::{TestLog, attempts_in, copies_in, district, local, tasks},
};

#[tokio::test(flavor = "multi_thread")]
async fn the_port_tells_what_is_so() {
    let (directory, tasks) = (tempfile::tempdir().unwrap(), tasks());
    let mut log = TestLog::create(directory.path(), 1, 1);
    log.append(4);
    let feed = Feed::open(directory.path()).unwrap();
    let deps = deps(directory.path(), &feed, &log, &tasks);
    let settings = Settings { address: local(0) };
    let address = start(&settings, deps, &tasks).await.unwrap();
    let ask = async |path: &str| {
        let answer = reqwest::get(format!("http://{address}{path}")).await.unwrap();
        (answer.status().as_u16(), answer.text().await.unwrap())
    };
    assert_eq!(ask("/healthz").await.0, 200);
    let (status, body) = ask("/readyz").await;
    assert_eq!(status, 503);
    assert!(body.contains("has not come from the main server yet"), "{body}");

    feed.store(district(&[(1, local(1))])).unwrap();
    assert_eq!(
        ask("/readyz").await.0,
        200,
        "a cut WAN is no reason to be not ready"
    );
    let report: Report = serde_json::from_str(&ask("/status").await.1).unwrap();
    assert_eq!(
        report.district.map(|district| district.name),
        Some("Pune".to_owned())
    );
    assert_eq!(
        (report.log.head, report.log.delivered),
        (Sequence(4), Sequence(0))
    );
    assert_eq!(
        (report.wan.state.as_str(), report.durability.as_str()),
        ("cut", "node")
    );
    let metrics = ask("/metrics").await.1;
    assert!(
        metrics.contains("pariksha_node_log_head 4") && metrics.ends_with("# EOF\n"),
        "{metrics}"
    );
    assert_eq!(ask("/nothing").await.0, 404);
    unlocking_is_for_commands_alone(address).await;
    more_time_needs_whom_how_much_and_why(address).await;
    files_are_taken_from_commands_alone_and_not_without_end(address).await;
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}

#[tokio::test(flavor = "multi_thread")]
async fn no_page_gives_the_operator_port_a_command() {
    let (directory, tasks) = (tempfile::tempdir().unwrap(), tasks());
    let log = TestLog::create(directory.path(), 1, 1);
    let feed = Feed::open(directory.path()).unwrap();
    let deps = deps(directory.path(), &feed, &log, &tasks);
    let address = start(&Settings { address: local(0) }, deps, &tasks)
        .await
        .unwrap();
    let mut open = Vec::new();
    for route in routes::routes() {
        let path = route
            .path
            .replace("{paper}", "1v1")
            .replace("{log}", &log.id().to_string());
        let command = reqwest::Client::new().request(route.method, format!("http://{address}{path}"));
        let ours = command.try_clone().unwrap().send().await.unwrap().status();
        assert_ne!(ours, StatusCode::FORBIDDEN, "{path}");
        assert_ne!(ours, StatusCode::METHOD_NOT_ALLOWED, "{path}");
        let pages = command
            .header(ORIGIN, "http://localhost:8080")
            .send()
            .await
            .unwrap();
        match route.access {
            Access::Anyone => {
                assert_eq!(pages.status(), ours, "{path}");
                open.push(path);
            }
            Access::Operator => assert_eq!(pages.status(), StatusCode::FORBIDDEN, "{path}"),
        }
    }
    assert_eq!(open, ["/healthz", "/readyz", "/metrics", "/status"]);
    assert!(tasks.stop(Duration::from_secs(5)).await.is_clean());
}

#[test]
fn another_machine_may_only_read() {
    let asks = |from: &str| {
        refusal(
            from.parse().unwrap(),
            "192.168.1.10".parse().unwrap(),
            &HeaderMap::new(),
        )
    };
    for own in ["127.0.0.1", "::1", "::ffff:127.0.0.1", "192.168.1.10"] {
        assert_eq!(asks(own), None, "{own}");
    }
    for other in ["192.168.1.20", "fe80::1", "::ffff:192.168.1.20"] {
        assert!(asks(other).is_some(), "{other}");
    }
}

async fn unlocking_is_for_commands_alone(address: SocketAddr) {
    let ask = |form: &'static str| {
        let request = reqwest::Client::new().post(format!("http://{address}/attempts/unlock"));
        request.header(CONTENT_TYPE, "application/json").body(form)
    };
    let answer = ask(r#"{"candidate":5}"#).send().await.unwrap();
    assert_eq!(answer.status(), 404);
    assert!(answer.text().await.unwrap().contains("there is no candidate 5"));
    let page = ask(r#"{"candidate":5}"#).header(ORIGIN, "http://localhost:8080");
    assert_eq!(page.send().await.unwrap().status(), 403);
    assert_eq!(
        ask(r#"{"candidate":5,"all":true}"#)
            .send()
            .await
            .unwrap()
            .status(),
        422
    );
}

async fn more_time_needs_whom_how_much_and_why(address: SocketAddr) {
    let ask = async |form: &'static str| {
        let request = reqwest::Client::new().post(format!("http://{address}/attempts/extend"));
        let request = request.header(CONTENT_TYPE, "application/json").body(form);
        let answer = request.send().await.unwrap();
        (answer.status().as_u16(), answer.text().await.unwrap())
    };
    for (form, words) in [
        (
            r#"{"candidates":[],"minutes":5,"why":"a cut"}"#,
            "name the candidates, or the sitting",
        ),
        (
            r#"{"candidates":[5],"minutes":0,"why":"a cut"}"#,
            "1 to 240 minutes",
        ),
        (
            r#"{"candidates":[5],"minutes":241,"why":"a cut"}"#,
            "1 to 240 minutes",
        ),
        (r#"{"candidates":[5],"minutes":5,"why":" "}"#, "say why"),
    ] {
        let (status, said) = ask(form).await;
        assert!(status == 400 && said.contains(words), "{form}: {status} {said}");
    }
    let (status, said) = ask(r#"{"candidates":[],"sitting":1,"minutes":5,"why":"a cut"}"#).await;
    assert!(
        status == 409 && said.contains("nobody has an open exam"),
        "{said}"
    );
    let (status, said) = ask(r#"{"candidates":[5],"minutes":5,"why":"a cut"}"#).await;
    assert!(
        status == 200 && said.contains("there is no candidate 5"),
        "{said}"
    );
}

async fn files_are_taken_from_commands_alone_and_not_without_end(address: SocketAddr) {
    let client = reqwest::Client::new();
    let send = async |file: Vec<u8>, origin: Option<&str>| {
        let request = client.post(format!("http://{address}/answers")).body(file);
        let request = match origin {
            Some(origin) => request.header(ORIGIN, origin),
            None => request,
        };
        let answer = request.send().await.unwrap();
        (answer.status().as_u16(), answer.text().await.unwrap())
    };
    assert_eq!(send(vec![0; 9], Some("http://localhost:8080")).await.0, 403);
    assert_eq!(send(vec![0; answers_file::FILE_BYTES_MAX + 1], None).await.0, 413);
    // More than the system's buffers hold: whoever sends it is heard out, or would never read the answer.
    let long = vec![0; 32 * answers_file::FILE_BYTES_MAX];
    assert_eq!(send(long.clone(), None).await.0, 413);
    assert_eq!(send(long, Some("http://localhost:8080")).await.0, 403);
    for _ in 0..Operation::ImportAnswers.limit().0 {
        let (status, words) = send(vec![0; 9], None).await;
        assert!(
            status == 422 && words.contains("this is not a file of answers"),
            "{words}"
        );
    }
    assert_eq!(send(vec![0; 9], None).await.0, 429);
}

fn deps(directory: &std::path::Path, feed: &Feed, log: &TestLog, tasks: &Tasks) -> Deps {
    let time = DistrictTime::open(&directory.join("floor"), Arc::new(SystemClock)).unwrap();
    let attempts = attempts_in(directory, NodeId(1), &time, tasks);
    let on_disk = LogsOnDisk {
        own: log.own(),
        earlier: EarlierLogs::default(),
        copies: copies_in(directory).0,
    };
    let state = service::Deps {
        presence: crate::peers::presence::PresenceSync::new(
            attempts.clone(),
            Arc::new(|_| Sequence(0)),
            on_disk.clone(),
        ),
        photos: crate::photos::Photos::at(directory.join("photos")),
        exchange: None,
        exporter: None,
        node: NodeId(1),
        feed: feed.clone(),
        attempts,
        time,
        ship: Ship::idle(log.id()),
        on_disk,
        peers: Peers::default(),
        gossip: Gossip::alone(),
        retention: Retention::idle(),
        renewal: Renewal::idle(tempfile::tempdir().unwrap().path()),
        web: None,
    };
    Deps {
        service: Service::new(state, tasks.clone()),
        metrics: Metrics::new("pariksha_node"),
        relocator: None,
        diagnostics: None,
    }
}

#[test]
fn a_node_with_hardly_a_file_left_to_open_is_not_ready() {
    assert_eq!(daemon::machine::files_alarm((800, 1_000)), None);
    let reason = daemon::machine::files_alarm((900, 1_000)).unwrap();
    assert!(reason.starts_with("900 of 1000 files"), "{reason}");
}
