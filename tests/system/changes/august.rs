//! A day like that of August 2023: Mumbai and Pune have no power until after the close, and Mumbai has no line either.

use std::{sync::Arc, time::Duration};

use anyhow::{Context, Result, ensure};
use local::demo::relay::Line;
use serde_json::{Value, json};
use tests::{
    cluster::Cluster,
    crowd::{self, Pace},
    exam::Exam,
    oracle,
};

use super::{at_node, lobby, signed_in, telephone, until, until_prepared};
use crate::staff::{Person, both, close, ops, refused, rows};

const DURATION_MS: i64 = 20 * 60_000;
const PACE: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::ZERO,
    change_percent: 0,
};
const START_LATE: &str = "sitting change 1 --start-late 2h --districts mumbai,pune --reason Blackout";

#[tokio::test(flavor = "multi_thread")]
async fn two_districts_without_power_start_late_and_everybody_gets_the_full_time() -> Result<()> {
    let cluster = Cluster::builder()
        .districts(&["mumbai", "pune", "nagpur"])
        .start()
        .await?;
    let (exam, all) = (Arc::new(Exam::made(3)), crowd::enrol(&cluster, 4).await?);
    let (dark, others): (Vec<_>, Vec<_>) = all
        .iter()
        .cloned()
        .partition(|one| ["mumbai", "pune"].contains(&&*one.district));
    let dark_nodes = [cluster.nodes_of("mumbai"), cluster.nodes_of("pune")].concat();
    let (paper, officers) = (
        crowd::import_paper(&cluster, "paper.csv", &exam.csv).await?,
        Person::officers(&cluster).await?,
    );
    // The window is over before the power comes back, so nobody waits for it.
    let an_hour_ago = (jiff::Timestamp::now() - jiff::SignedDuration::from_hours(1)).to_string();
    let sitting = crowd::plan(&cluster, crowd::EXAM, &paper, [&an_hour_ago, "+30m", "20m"]).await?;
    both(&officers, "paper release 1v1").await?;
    crowd::wait_until_startable(&cluster, &all, sitting).await?;
    until_prepared(&dark_nodes).await?;
    cluster.wan("mumbai", Line::Cut).await?;
    for node in &dark_nodes {
        cluster.kill(&node.name).await?;
    }
    let bystander = signed_in(&cluster.nodes_of(&others[0].district)[0], &others[0]).await?;
    let before = lobby(&bystander).await?;

    let mut waiting = Vec::new();
    for node in &dark_nodes {
        cluster.start_again(&node.name).await?;
        let client = signed_in(
            node,
            dark.iter()
                .find(|one| one.district == node.district)
                .context("somebody")?,
        )
        .await?;
        at_node(node, ["clock", "confirm"], "--yes").await?;
        shows(&client, "closed").await?;
        waiting.push(client);
    }
    refused(ops(&cluster, START_LATE).await, "officer's approval")?;
    ensure!(officers[0].ctl("sitting codes 1").await? == json!([]));
    both(&officers, START_LATE).await?;
    shows(&waiting[2], "open").await?;
    ensure!(lobby(&waiting[2]).await?[0]["board"]["reason"] == "Blackout");
    let codes = officers[1].ctl("sitting codes 1").await?;
    refused(telephone(&codes, "pune", &dark_nodes[0]).await, "fits no exam")?;
    shows(&waiting[0], "closed").await?;
    telephone(&codes, "mumbai", &dark_nodes[0]).await?;
    shows(&waiting[1], "open").await?;
    let memories = crowd::sit_all(&cluster, &dark, sitting, &exam, &PACE).await?;
    ensure!(
        lobby(&bystander).await? == before,
        "the other districts notice nothing"
    );

    cluster.wan("mumbai", Line::Whole).await?;
    oracle::all_is_delivered(&cluster).await?;
    close(&officers, crowd::EXAM).await?;
    println!("{}", oracle::judge(&cluster, &exam, &memories, sitting).await?);
    everybody_had_the_full_time(&cluster, &dark).await?;
    ensure!(ops(&cluster, "sitting lost").await? == json!([]));
    the_audit_log_tells_it(&cluster).await
}

async fn everybody_had_the_full_time(cluster: &Cluster, all: &[crowd::SignIn]) -> Result<()> {
    for one in all {
        let exam = &ops(cluster, &format!("candidate show {}", one.candidate)).await?["exams"][0];
        let started = rows(&exam["events"])
            .find(|event| event["kind"] == "started")
            .and_then(|event| event["at"].as_i64());
        ensure!(
            exam["deadline"] == started.context("a start")? + DURATION_MS,
            "{exam}"
        );
    }
    Ok(())
}

async fn shows(client: &local::teacher::Client, state: &str) -> Result<()> {
    until(state, async || {
        let sittings = lobby(client).await?;
        ensure!(sittings[0]["state"] == state, "{sittings}");
        Ok(())
    })
    .await
}

async fn the_audit_log_tells_it(cluster: &Cluster) -> Result<()> {
    let entries = cluster.ctl(&["audit", "list", "--find", "sitting 1"]).await?;
    let told: Value = rows(&entries)
        .filter(|entry| entry["operation"] != "read personal data")
        .take(4)
        .map(|entry| json!([entry["by"], entry["operation"], entry["outcome"]]))
        .collect();
    let expected = json!([
        ["token script", "plan sitting", "done"],
        ["token script", "change sitting", "refused"],
        ["officer Asha", "change sitting", "requested"],
        ["officer Balu", "change sitting", "done"],
    ]);
    ensure!(told == expected, "{entries:#}");
    let fields: Value = rows(&entries[3]["changes"])
        .map(|change| change["field"].clone())
        .collect();
    ensure!(
        fields == json!(["mumbai: closes", "pune: closes", "asked by"]) && entries[3]["reason"] == "Blackout",
        "{entries:#}"
    );

    let file = cluster.path("audit.jsonl").display().to_string();
    ops(cluster, &format!("audit export --out {file}")).await?;
    refused(
        ops(cluster, &format!("audit export --out {file}")).await,
        "is evidence",
    )?;
    ops(cluster, &format!("audit verify {file}")).await?;
    let whole = std::fs::read_to_string(&file)?;
    let shortened: String = whole
        .split_inclusive('\n')
        .filter(|line| !line.contains("refused"))
        .collect();
    for (forged, why) in [
        (whole.replace("Blackout", "Holiday"), "was altered"),
        (shortened, "is missing"),
    ] {
        refused(
            ops(
                cluster,
                &format!("audit verify {} --offline", cluster.file("forged.jsonl", forged)?),
            )
            .await,
            why,
        )?;
    }
    Ok(())
}
