//! Two officers and their requests, by the commands that people use.

use ops_api::access::approvals::PendingRequest;
use serde_json::Value;

use crate::harness::Cluster;

const PAPER: &str = "kind,key,stem,a,b\nchoice,A,One?,x,y\n";

/// Adds the first two officers, and returns the files with their sessions.
pub(super) async fn founded(cluster: &Cluster) -> [String; 2] {
    [
        cluster.add_officer("controller").await,
        cluster.add_officer("secretary").await,
    ]
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_second_officer_sees_what_waits_and_approves_exactly_that() {
    let cluster = Cluster::start().await;
    let [first, second] = founded(&cluster).await;
    let paper = cluster.file("paper.csv", PAPER);
    assert_eq!(cluster.ctl(&["paper", "import", &paper, "--title", "T"]).await, 0);
    let run = async |officer: &str, line: &str| cluster.run(&format!("{line} --token-file {officer}")).await;
    let ask = async |line: &str| {
        assert_eq!(run(&first, line).await, 0, "{line}");
        let [request]: [PendingRequest; 1] = cluster.get("approvals").await;
        (format!("approval approve {}", request.id), request)
    };
    let centre = cluster.running.centre();

    let (approve, request) = ask("paper schedule 1v1 --at +3h").await;
    assert_eq!(cluster.ctl(&["approval", "list"]).await, 0);
    assert_eq!(cluster.ctl(&["approval", "approve", &request.id]).await, 4);
    assert_eq!(run(&first, &approve).await, 4, "nobody approves their own");
    assert_eq!(run(&second, &approve).await, 0);
    let scheduled = centre.read(|state| state.schedule(cluster::samples::PAPER).unwrap().at.0);
    assert_eq!(request.release_at, Some(scheduled));
    assert_eq!(run(&second, &approve).await, 4, "it is used up");

    let (approve, request) = ask("paper withdraw 1v1 --reason rumour").await;
    assert_eq!(request.reason.as_deref(), Some("rumour"));
    let reject = format!("approval reject {} --reason untrue", request.id);
    assert_eq!(run(&second, &reject).await, 0);
    assert_eq!(run(&second, &approve).await, 4);

    let request = cluster.http().post(cluster.url("papers/1v1/release"));
    let answer = request
        .bearer_auth(std::fs::read_to_string(&first).unwrap())
        .send()
        .await;
    let decided: Value = answer.unwrap().json().await.unwrap();
    assert_eq!(run(&first, "paper release 1v1").await, 4, "one person is one");
    assert!(!centre.read(|state| state.is_released(cluster::samples::PAPER)));
    let approve = format!("approval approve {}", decided["request"].as_str().unwrap());
    assert_eq!(run(&second, &approve).await, 0);
    assert!(centre.read(|state| state.is_released(cluster::samples::PAPER)));

    // With one officer left, that one would appoint whom they like.
    assert_eq!(run(&first, "account remove secretary").await, 4);
    cluster.stop().await;
}
