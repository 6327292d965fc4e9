//! The end of the README's tour: the sign-ins that `cargo run` prints open a result, a certificate and a key on the sample's portal.
//! The sample's school has its own nodes.

use std::{collections::BTreeMap, fs, time::Duration};

use anyhow::{Context, Result};
use local::{plan::NodePlan, teacher::Client};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    crowd::{self, SignIn},
};

/// The portal's address and its two sign-ins, from the last welcome.
fn printed(cluster: &Cluster) -> Result<(String, Vec<String>)> {
    let words = fs::read_to_string(cluster.path("system.log"))?;
    let (_, rest) = words
        .rsplit_once("sign in to the portal at ")
        .context("the welcome names no portal")?;
    let sign_in = |line: &str| {
        let mut words = line.split_whitespace().rev();
        let (code, number) = (words.next()?, words.next()?);
        Some(format!("Candidate {number} {}", code.replace('-', "")))
    };
    let url = rest.lines().next().unwrap_or_default().to_owned();
    Ok((url, rest.lines().skip(3).take(2).filter_map(sign_in).collect()))
}

async fn read(url: &str, sign_in: &str) -> Result<Value> {
    let request = Client::http(None)?.get(url).header("Authorization", sign_in);
    Ok(request.send().await?.error_for_status()?.json().await?)
}

/// Waits for the line that ends the work in the background. That work has time limits of its own.
async fn last_word(cluster: &Cluster) -> Result<String> {
    loop {
        let words = fs::read_to_string(cluster.path("system.log"))?;
        let is_last =
            |line: &&str| line.starts_with("The sample's exams are") || line.starts_with("The portal lacks");
        if let Some(line) = words.lines().rfind(is_last) {
            return Ok(line.to_owned());
        }
        cluster.process_ids().await?;
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_tour_ends_at_a_portal_with_a_published_sample_even_after_an_interrupted_start() -> Result<()> {
    let mut cluster = Cluster::whole().sample_with_portal().start().await?;
    until("the first of the portal's exams is planned", async || {
        let sittings = cluster.ctl(&["sitting", "list"]).await?.to_string();
        sittings.find("spring").context("not yet")
    })
    .await?;
    cluster.restart_elsewhere().await?;
    let said = last_word(&cluster).await?;
    assert!(said.contains("sign-ins work now"), "{said}");

    let (url, sign_ins) = printed(&cluster)?;
    let me = format!("{url}/api/v1/me");
    let spring = &read(&me, &sign_ins[0]).await?[0];
    assert_eq!(spring["result"]["status"], "qualified", "{spring}");
    assert_eq!(
        spring["result"]["before"]["marks"]["total"], "17",
        "she needs 18: {spring}"
    );
    assert_eq!(spring["objections"][0]["answer"]["is_accepted"], true, "{spring}");
    let certificate = read(&format!("{me}/spring/certificate"), &sign_ins[0]).await?;
    assert_eq!(certificate["check"]["status"], "stands");

    let sheet = read(&format!("{me}/autumn/sheet"), &sign_ins[1]).await?;
    assert_eq!(sheet["questions"].as_array().map(Vec::len), Some(30));
    let objection = json!({ "ground": "wrong-key", "text": "It is the Godavari.", "evidence": "none" });
    let request = Client::http(None)?
        .put(format!("{me}/autumn/objections/1/8"))
        .json(&objection);
    request
        .header("Authorization", &sign_ins[1])
        .send()
        .await?
        .error_for_status()?;
    cluster.ctl(&["portal", "status", "--wait"]).await?;
    assert_eq!(
        cluster.ctl(&["objection", "list", "autumn", "1"]).await?[0]["item"],
        8
    );

    let status = String::from_utf8(cluster.local(&["status"]).await?.stdout)?;
    assert!(
        status.contains("portal: running") && status.contains(&url),
        "{status}"
    );
    the_school_has_its_own_nodes(&cluster).await
}

async fn the_school_has_its_own_nodes(cluster: &Cluster) -> Result<()> {
    let mut codes = csv::Reader::from_path(cluster.path("exam-codes.csv"))?;
    let rows: Vec<BTreeMap<String, String>> = codes.deserialize().collect::<Result<_, _>>()?;
    let row = rows
        .iter()
        .find(|row| row["number"] == "800013")
        .context("Pune's first applicant")?;
    let sign_in = SignIn {
        candidate: row["number"].parse()?,
        code: row["access_code"].clone(),
        district: "pune".into(),
    };
    let url = |node: &NodePlan| format!("http://localhost:{}", node.plain.port());
    for node in cluster.plan.venue_nodes() {
        assert_eq!(
            crowd::signed_in_at(&url(&node), &sign_in)
                .await?
                .sittings()
                .await?
                .len(),
            2
        );
    }
    assert!(
        crowd::client(vec![url(&cluster.nodes_of("pune")[0])], &sign_in)?
            .sign_in()
            .await
            .is_err()
    );
    assert!(cluster.local(&["wan", "cut", "school"]).await?.status.success());
    Ok(())
}
