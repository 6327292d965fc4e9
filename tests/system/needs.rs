//! Needs go from an office's list to the invigilator and into the record of the exam, and not to monitoring.

use anyhow::ensure;
use local::demo::plan::NodePlan;
use reqwest::StatusCode;
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, RETRY_LIMIT},
    exam::Exam,
    oracle,
};

use crate::staff::rows;

const APPLICANTS: &str = "number,नाव,district,दिव्यांग,सवलती\n\
    1,Asha,mumbai,होय,लेखनिक व मोठी अक्षरे\n2,Ravi,mumbai,नाही,-\n3,Ila,pune,,Screen reader\n4,Om,mumbai,,\n";

/// Waits until `pariksha-node status` says this; gives all that it says.
async fn says(cluster: &Cluster, node: &NodePlan, words: &str) -> anyhow::Result<String> {
    let status = || async {
        let (data, address) = (node.data.to_string_lossy(), node.operator.to_string());
        let mut command = tokio::process::Command::new(&cluster.program);
        command.args([
            "as-node",
            "status",
            "--data",
            &data,
            "--operator-address",
            &address,
        ]);
        anyhow::Ok(String::from_utf8(command.output().await?.stdout)?)
    };
    eventually(words, PATIENCE, || async {
        let said = status().await.map_err(|error| error.to_string())?;
        said.contains(words).then_some(()).ok_or(said)
    })
    .await?;
    status().await
}

/// Waits until the centre has these needs with the exams that were begun.
async fn are_recorded(cluster: &Cluster, sitting: &str, wanted: &Value) -> anyhow::Result<()> {
    eventually("the record has the needs", PATIENCE, || async {
        let listed = cluster.ctl_output(&["attempt", "list", sitting]).await;
        let listed = listed.map_err(|error| error.to_string())?.stdout;
        let rows = serde_json::Deserializer::from_slice(&listed).into_iter::<Value>();
        let begun = rows.flatten().filter(|row| !row["started"].is_null());
        let needs: Value = begun.map(|row| row["needs"].clone()).collect();
        (needs == *wanted).then_some(()).ok_or_else(|| needs.to_string())
    })
    .await
}

async fn import(cluster: &Cluster, list: &str) -> anyhow::Result<Value> {
    let file = cluster.file("change.csv", list)?;
    cluster
        .ctl(&["candidate", "import", &file, "--exam", crowd::EXAM])
        .await
}

#[tokio::test(flavor = "multi_thread")]
async fn needs_reach_the_invigilator_alone_and_stay_in_the_record() -> anyhow::Result<()> {
    let cluster = Cluster::builder().districts(&["mumbai", "pune"]).start().await?;
    let sign_ins = crowd::register(&cluster, crowd::EXAM, APPLICANTS).await?;
    let sitting = crowd::open_sitting(&cluster, &Exam::made(3), "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let mut clients = Vec::new();
    for sign_in in &sign_ins[..2] {
        let mut client = crowd::client(crowd::addresses(&cluster, sign_in), sign_in)?;
        client.sign_in_with_retry(RETRY_LIMIT).await?;
        client.start_with_retry(sitting, RETRY_LIMIT).await?;
        clients.push(client);
    }
    // A file that does not speak of needs leaves them.
    import(&cluster, "number,name\n1,Asha Patil\n").await?;
    let nodes = cluster.nodes_of("mumbai");
    for node in &nodes {
        let line = "1 (Asha Patil), answering: 20 extra minutes an hour, scribe, large letters";
        let said = says(&cluster, node, line).await?;
        ensure!(said.contains("candidates with needs: 1\n"), "{said}");
        let open = cluster.node_status(node).await?.to_string();
        ensure!(!open.contains("Asha") && !open.contains("scribe"), "{open}");
        let page = reqwest::Client::new().get(format!("http://{}/needs", node.operator));
        let answer = page.header("origin", "http://localhost").send().await?;
        ensure!(answer.status() == StatusCode::FORBIDDEN);
    }

    // Asha has handed in when the list changes; Ravi still sits.
    clients[0].submit_with_retry(&"1".repeat(32), RETRY_LIMIT).await?;
    for node in &nodes {
        says(&cluster, node, "1 not named here").await?;
    }
    let done = import(&cluster, "number,disability,needs\n1,no,reader\n2,no,contrast\n").await?;
    let change = json!({ "field": "needs", "old": "scribe, letters", "new": "reader" });
    ensure!(
        rows(&done["exams"][0]["examples"][0]["changes"]).any(|one| *one == change),
        "{done}"
    );
    let as_sat = json!([["time", "scribe", "letters"], ["contrast"]]);
    are_recorded(&cluster, &sitting.to_string(), &as_sat).await?;
    import(&cluster, "number,needs\n1,\n2,\n").await?;
    says(&cluster, &nodes[0], "candidates with needs: 0").await?;
    oracle::all_is_delivered(&cluster).await?;
    are_recorded(&cluster, &sitting.to_string(), &as_sat).await
}
