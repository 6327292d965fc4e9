//! A key that is corrected after the exam's closing, and stays sealed until then.

use ops_api::{KeyCorrected, KeyPreview, PaperRow};
use protocol::record::Event;
use reqwest::Response;

use super::steps::{Linked, exam, results};
use crate::harness::Cluster;

/// Returns Asha's total and maximum.
async fn marks(cluster: &Cluster) -> [String; 2] {
    let rows = results(cluster, "tet").await;
    ["total", "max"].map(|name| rows[0][name].clone())
}

async fn correct(cluster: &Cluster, paper: &str, csv: &str) -> u8 {
    let file = cluster.file("correction.csv", csv);
    cluster.ctl(&["paper", "key", "correct", paper, &file]).await
}

async fn send(cluster: &Cluster, path: &str, csv: &'static str) -> Response {
    let request = cluster.http().post(cluster.url(&format!("papers/1v1/{path}")));
    request
        .bearer_auth(&cluster.context.token)
        .body(csv)
        .send()
        .await
        .unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_corrected_key_changes_the_result_and_a_faulty_correction_changes_nothing() {
    let mut linked = Linked::over().await;
    linked.deliver([exam().0]).await;
    let cluster = linked.cluster;
    cluster.run_all(&["paper release 1v1", "exam close tet"]).await;
    assert_eq!(marks(&cluster).await, ["4", "5"]);

    let shown: KeyPreview = send(&cluster, "key/preview", "item,key\n1,A\n")
        .await
        .json()
        .await
        .unwrap();
    let change = &shown.changes[0];
    assert_eq!(
        [&change.before, &change.after],
        ["Mumbai (2 marks)", "Pune (2 marks)"]
    );
    assert_eq!((shown.sittings[0].gain, shown.sittings[0].lose), (0, 1));
    assert_eq!(shown.sittings[0].candidates[0].name, "Asha");

    assert_eq!(
        correct(&cluster, "1v1", "item,key\n9,A\n").await,
        5,
        "no such item"
    );
    assert_eq!(
        correct(&cluster, "1v1", "item,key\n1,B\n").await,
        4,
        "nothing new"
    );
    assert_eq!(
        correct(&cluster, "7v1", "item,key\n1,A\n").await,
        4,
        "no such paper"
    );
    assert_eq!(marks(&cluster).await, ["4", "5"]);

    // 3.4 is accepted as well; then the rivers are dropped, and the capital is a bonus worth three.
    assert_eq!(correct(&cluster, "1v1", "item,also\n3,3.4\n").await, 0);
    assert_eq!(marks(&cluster).await, ["5", "5"]);
    assert_eq!(
        correct(&cluster, "1v1", "item,dropped,bonus,marks\n2,yes,,\n1,,yes,3\n").await,
        0
    );
    assert_eq!(marks(&cluster).await, ["4", "4"]);
    let papers: Vec<PaperRow> = cluster.get("papers").await;
    assert_eq!(papers[0].key_version, 3);

    let corrected: KeyCorrected = send(&cluster, "key", "item,key,dropped\n3,-,yes\n")
        .await
        .json()
        .await
        .unwrap();
    assert!(
        corrected.warnings[0]
            .problem
            .starts_with("a dash changes nothing")
    );
    cluster.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_key_is_shown_while_somebody_sits_long_after_the_close() {
    let mut linked = Linked::over().await;
    let (attempt, Event::Started { epoch, paper, .. }) = exam().0.remove(0) else {
        panic!("an exam begins with its start")
    };
    let deadline = linked.cluster.running.centre().now().plus_ms(3_600_000);
    linked
        .deliver([vec![(
            attempt,
            Event::Started {
                epoch,
                paper,
                deadline,
            },
        )]])
        .await;
    let cluster = linked.cluster;
    assert_eq!(cluster.run("paper release 1v1").await, 0);
    assert_eq!(cluster.run("exam close tet").await, 4);
    let refusal = send(&cluster, "key/preview", "item,key\n1,A\n")
        .await
        .text()
        .await
        .unwrap();
    assert!(
        refusal.contains("stays sealed") && !refusal.contains("Mumbai"),
        "{refusal}"
    );
    cluster.stop().await;
}
