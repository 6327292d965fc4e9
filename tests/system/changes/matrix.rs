//! Each change before, during and after an exam, in fifteen sittings at once. Mumbai is connected, Pune is cut off, Nagpur is switched
//! off, and Nashik gets a bundle. Every node must show what the preview said, also after the centre is restored from an older backup.

use std::fmt::Write;

use anyhow::{Context, Result, ensure};
use local::{demo::relay::Line, teacher::Client};
use protocol::ids::SittingId;
use serde_json::{Value, json};
use tests::{
    cluster::Cluster,
    crowd::{self, RETRY_LIMIT, SignIn},
    exam::Exam,
    oracle,
};

use super::{at_node, lobby, signed_in, until};
use crate::{
    care,
    staff::{ops, refused, rows},
};

const DISTRICTS: [&str; 4] = ["mumbai", "pune", "nagpur", "nashik"];

/// Minutes from now to the opening. The window is 30 minutes and the exam 40, so the close cuts everybody short.
const PHASES: [i64; 3] = [60, 0, -180];

/// Each change, and how it is refused in each phase.
const CHANGES: [(&str, [&str; 3]); 5] = [
    ("--move +2h", ["", "cannot be moved", "has passed"]),
    ("--start-late 4h", ["", "", ""]),
    ("--more-time 15m", ["", "", "still be over"]),
    (
        "--paper 2v1",
        ["", "has opened on its paper", "has opened on its paper"],
    ),
    ("--cancel", ["", "", ""]),
];

struct Case {
    sitting: SittingId,
    /// One candidate of each district, at each of its nodes.
    watchers: Vec<(&'static str, Client)>,
    /// The districts of the preview; for a refused change, as they were.
    promised: Value,
}

#[tokio::test(flavor = "multi_thread")]
async fn every_node_has_the_deadline_that_the_preview_said() -> Result<()> {
    let mut cluster = Cluster::builder().districts(&DISTRICTS).start().await?;
    let mut cases = plan(&cluster).await?;
    oracle::all_is_delivered(&cluster).await?;
    let backup = care::backup(&cluster).await?;
    for district in ["pune", "nashik"] {
        cluster.wan(district, Line::Cut).await?;
    }
    cluster.kill("nagpur-1").await?;
    let mut slowest = std::time::Duration::ZERO;
    for (index, case) in cases.iter_mut().enumerate() {
        let (change, refusals) = CHANGES[index / 3];
        let command = format!("sitting change {} {change} --reason Flood", case.sitting);
        if refusals[index % 3].is_empty() {
            case.promised = ops(&cluster, &format!("{command} --dry-run")).await?["districts"].take();
            ops(&cluster, &command).await?;
        } else {
            case.promised =
                ops(&cluster, &format!("sitting show {}", case.sitting)).await?["districts"].take();
            refused(ops(&cluster, &command).await, refusals[index % 3])?;
        }
        let approved = tokio::time::Instant::now();
        follow(std::slice::from_ref(case), &["mumbai"]).await?;
        slowest = slowest.max(approved.elapsed());
        if let Ok(again) = ops(&cluster, &format!("{command} --dry-run")).await {
            ensure!(
                again["districts"] == json!([]),
                "repeating `{command}` adds nothing: {again}"
            );
        }
    }
    println!("both connected nodes followed each change within {slowest:.1?}");
    let bundle = cluster.path("nashik.bundle").display().to_string();
    ops(&cluster, &format!("district bundle nashik --out {bundle}")).await?;
    at_node(&cluster.nodes_of("nashik")[0], ["feed", "import"], &bundle).await?;
    cluster.wan("pune", Line::Whole).await?;
    cluster.start_again("nagpur-1").await?;
    follow(&cases, &DISTRICTS).await?;
    a_restored_centre_takes_nothing_away(&mut cluster, &backup, &cases).await
}

/// Plans a sitting for each change and phase, and registers one candidate of each district for it.
async fn register_in_shifts(cluster: &Cluster) -> Result<(Vec<SittingId>, Vec<SignIn>)> {
    ops(cluster, "exam create tet --title TET").await?;
    let mut list = "number,name,district,sitting,extra_minutes_per_hour\n".to_owned();
    let mut sittings = Vec::new();
    for index in 0..CHANGES.len() * PHASES.len() {
        let opens = jiff::Timestamp::now() + jiff::SignedDuration::from_mins(PHASES[index % 3]);
        let sitting = crowd::plan(cluster, "tet", "1v1", [&opens.to_string(), "+30m", "40m"]).await?;
        for (number, district) in (index * 4 + 1..).zip(DISTRICTS) {
            // All have extra time, which a late start must not give twice.
            writeln!(list, "{number},Candidate {number},{district},{sitting},15")?;
        }
        sittings.push(sitting);
    }
    Ok((sittings, crowd::import_applicants(cluster, "tet", &list).await?))
}

async fn plan(cluster: &Cluster) -> Result<Vec<Case>> {
    for (name, items) in [("first.csv", 3), ("reserve.csv", 4)] {
        crowd::import_paper(cluster, name, &Exam::made(items).csv).await?;
    }
    let (sittings, sign_ins) = register_in_shifts(cluster).await?;
    ops(cluster, "paper release 1v1").await?;
    let mut cases = Vec::new();
    for (index, (sitting, people)) in sittings.into_iter().zip(sign_ins.chunks(4)).enumerate() {
        let mut watchers = Vec::new();
        for who in people {
            for (place, node) in cluster.nodes_of(&who.district).iter().enumerate() {
                let mut client = signed_in(node, who).await?;
                if PHASES[index % 3] == 0 && place == 0 {
                    until("it can be begun", async || {
                        let shown = &lobby(&client).await?[0];
                        ensure!(
                            shown["state"] == "open"
                                && shown["released"] == true
                                && shown["sealed"].is_object(),
                            "{shown}"
                        );
                        Ok(())
                    })
                    .await?;
                    client.start_with_retry(sitting, RETRY_LIMIT).await?;
                }
                watchers.push((node.district, client));
            }
        }
        cases.push(Case {
            sitting,
            watchers,
            promised: Value::Null,
        });
    }
    Ok(cases)
}

async fn follow(cases: &[Case], districts: &[&str]) -> Result<()> {
    for case in cases {
        for (district, client) in case
            .watchers
            .iter()
            .filter(|(district, _)| districts.contains(district))
        {
            let row = rows(&case.promised)
                .find(|row| row["district"] == *district)
                .context("a row of the preview")?;
            let extra_ms = row["more_time_ms"].as_i64().context("more time")? + 600_000;
            let promised = json!([[
                row["opens"],
                row["closes"],
                extra_ms,
                row["last_deadline"],
                row["paper"],
                !row["cancelled"].is_null()
            ]]);
            until(&format!("sitting {} in {district}", case.sitting), async || {
                let sittings = lobby(client).await?;
                let fields = |one: &Value| {
                    json!([
                        one["opens"],
                        one["closes"],
                        one["extra_ms"],
                        one["deadline"],
                        format!("{}v1", one["paper"]["paper"]),
                        one["state"] == "withdrawn"
                    ])
                };
                ensure!(
                    rows(&sittings).map(fields).collect::<Value>() == promised,
                    "{sittings} is not {promised}"
                );
                Ok(())
            })
            .await?;
        }
    }
    Ok(())
}

async fn a_restored_centre_takes_nothing_away(
    cluster: &mut Cluster,
    backup: &str,
    cases: &[Case],
) -> Result<()> {
    let before = ops(cluster, "sitting list").await?;
    care::restore(cluster, backup).await?;
    let changed: Value = rows(&before)
        .filter(|row| row["changed"].is_array())
        .cloned()
        .collect();
    until("the nodes have shown every change as lost", async || {
        let lost = ops(cluster, "sitting lost").await?;
        ensure!(lost == changed, "{lost} is not {changed}");
        Ok(())
    })
    .await?;
    follow(cases, &DISTRICTS).await?;
    for row in rows(&changed) {
        ops(cluster, &format!("sitting take-back {}", row["id"])).await?;
    }
    ensure!(
        ops(cluster, "sitting list").await? == before && ops(cluster, "sitting lost").await? == json!([])
    );
    follow(cases, &DISTRICTS).await
}
