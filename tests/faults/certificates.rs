//! A system that is never restarted: its CA is replaced while people sit, its certificates pass their ends, and a district without a line
//! gets new ones by a file.

use std::{fs, path::Path, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use local::{
    demo::{plan::NodePlan, relay::Line},
    teacher::{Client, Memory},
};
use protocol::ids::SittingId;
use tests::{
    cluster::{Cluster, eventually},
    crowd, oracle,
    portal::sample::ctl,
};

use crate::{
    campaign::{BRISK, Campaign},
    candidate::Candidate,
    years::{self, are_renewed, set_clock},
};

const LIMIT: Duration = Duration::from_secs(150);

/// Why an exam is opened again.
const REASON: &str = "चुकून जमा केली";

/// Waits until a command's answer holds these words so often.
async fn says(cluster: &Cluster, command: &[&str], words: &str, times: usize) -> anyhow::Result<()> {
    eventually(
        &format!("{command:?} says `{words}` {times} times"),
        LIMIT,
        || async {
            let said = cluster
                .ctl(command)
                .await
                .map_err(|error| format!("{error:#}"))?
                .to_string();
            (said.matches(words).count() == times).then_some(()).ok_or(said)
        },
    )
    .await
}

async fn refuses(cluster: &Cluster, command: &[&str], words: &str) -> anyhow::Result<()> {
    let done = cluster.ctl_output(command).await?;
    let said = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
    ensure!(
        !done.status.success() && said.contains(words),
        "{command:?}: {said}"
    );
    Ok(())
}

async fn renew_by_file(cluster: &Cluster, node: &NodePlan) -> anyhow::Result<()> {
    let [request, answer] = ["request", "answer"].map(|what| {
        cluster
            .path(format!("{}.{what}", node.name))
            .display()
            .to_string()
    });
    let done = Cluster::at_node(node, ["renew", "request"])
        .args(["--out", &request])
        .output()
        .await?;
    ensure!(done.status.success(), "{done:?}");
    cluster
        .ctl(&["node", "renew", &request, "--out", &answer])
        .await?;
    let done = Cluster::at_node(node, ["renew", "take"])
        .arg(&answer)
        .output()
        .await?;
    ensure!(done.status.success(), "{done:?}");
    Ok(())
}

/// Sets the clock, and waits until every node has another certificate. Until libfaketime has read its file, all is well by the old day.
async fn renew_on_day(cluster: &Cluster, clock: &Path, day: u32) -> anyhow::Result<()> {
    let held = |node: &NodePlan| fs::read(node.data.join("identity/identity.crt"));
    let nodes = cluster.plan.nodes();
    let before = nodes.iter().map(held).collect::<Result<Vec<_>, _>>()?;
    set_clock(clock, day)?;
    for (node, old) in nodes.iter().zip(before) {
        eventually(&format!("on day {day} a node renews"), LIMIT, || async {
            let is_new = held(node).is_ok_and(|now| now != old);
            is_new.then_some(()).ok_or_else(|| node.name.clone())
        })
        .await?;
    }
    Ok(())
}

/// Nashik has no line meanwhile, and its node changes by a file.
async fn replace_ca(campaign: &Campaign, clock: &Path) -> anyhow::Result<crowd::Memories> {
    let (cluster, node) = (&campaign.cluster, &campaign.cluster.nodes_of("nashik")[0]);
    let trusted = || fs::read_to_string(node.data.join("identity/ca.crt"));
    let old = trusted()?;
    let desk = cluster.file("desk.json", fs::read(cluster.path("coordinator-1/ops.json"))?)?;
    says(cluster, &["ca", "show"], r#""waits_for":null"#, 9).await?;
    let sitting = campaign.sit();
    campaign.answers_more(4).await?;
    cluster.wan("nashik", Line::Cut).await?;
    let replaced = cluster.ctl(&["ca", "replace"]).await?;
    let new = replaced["certificate"].as_str().context("the new CA")?;
    refuses(cluster, &["ca", "replace"], "being replaced already").await?;
    says(cluster, &["ca", "show"], "when nobody sits", 5).await?;
    refuses(cluster, &["ca", "finish"], "nashik-1").await?;
    renew_by_file(cluster, node).await?;
    ensure!(trusted()?.starts_with(new));
    let memories = campaign.finish(sitting).await?;
    cluster.wan("nashik", Line::Whole).await?;
    campaign.judge(&memories, 1, "").await?;

    set_clock(clock, 1)?;
    cluster.ctl_with_retry(&["ca", "finish"]).await?;
    eventually("the old CA is trusted no more", LIMIT, || async {
        trusted()
            .is_ok_and(|all| !all.contains(&old))
            .then_some(())
            .ok_or(String::new())
    })
    .await?;
    // A hall's computers may know either.
    for ca in [&old, new] {
        let page =
            Client::http(Some(ca.as_bytes()))?.get(format!("https://localhost:{}/", node.https.port()));
        page.send().await?.error_for_status()?;
    }
    cluster.ctl(&["--context", &desk, "status"]).await?;
    let desk: serde_json::Value = serde_json::from_slice(&fs::read(desk)?)?;
    ensure!(desk["ca"] == trusted()?, "a context that lay in a drawer follows");
    Ok(memories)
}

/// One candidate hands in by mistake, the centre opens their exam again, and they hand in once more.
async fn reopen(campaign: &Campaign, who: &crowd::SignIn, sitting: SittingId) -> anyhow::Result<Memory> {
    let cluster = &campaign.cluster;
    let client = crowd::client(crowd::addresses(cluster, who), who)?;
    let (exam, tally) = (Arc::clone(&campaign.exam), Arc::clone(&campaign.tally));
    let mut sitter = Candidate::start(client, sitting, exam, campaign.seed, tally)
        .await?
        .submit()
        .await?;
    oracle::all_is_delivered(cluster).await?;
    let (number, candidate) = (sitting.to_string(), who.candidate.to_string());
    let command = ["attempt", "reopen", &number, &candidate, "--reason", REASON];
    cluster.ctl(&command).await?;
    for url in crowd::addresses(cluster, who) {
        crowd::until_shown("it is open again", LIMIT, &url, who, |views| {
            views
                .iter()
                .any(|view| view.id == sitting && view.state == "started")
        })
        .await?;
    }
    // One incident, which stands in both `alarms` and `alarm_details`.
    says(cluster, &["status"], REASON, 2).await?;
    refuses(cluster, &command, "it is open").await?;
    sitter.client.resume(sitting).await?;
    Ok(sitter.submit().await?.client.memory)
}

#[tokio::test(flavor = "multi_thread")]
async fn years_without_a_restart() -> anyhow::Result<()> {
    let Some((machines, clock)) = years::with_one_clock()? else {
        return Ok(());
    };
    let campaign = Campaign::start("years_without_a_restart", machines, 4, 30).await?;
    let Campaign {
        cluster,
        exam,
        sign_ins,
        ..
    } = &campaign;
    let processes = cluster.process_ids().await?;
    let memories = replace_ca(&campaign, &clock).await?;

    // Pune has no line for a year.
    cluster.wan("pune", Line::Cut).await?;
    set_clock(&clock, 390)?;
    says(cluster, &["status"], "ACT TODAY. Give it a line", 1).await?;
    cluster.wan("pune", Line::Whole).await?;
    are_renewed(cluster, 390).await?;
    renew_on_day(cluster, &clock, 750).await?;
    are_renewed(cluster, 750).await?;

    crowd::register(cluster, "later", &crowd::applicants(cluster, 4)).await?;
    let last = crowd::open_exam(cluster, "later", &exam.csv, "60m").await?;
    crowd::wait_until_startable(cluster, sign_ins, last).await?;
    let mut of_today = crowd::sit_all(cluster, &sign_ins[1..], last, exam, &BRISK).await?;
    of_today.insert(
        sign_ins[0].candidate,
        reopen(&campaign, &sign_ins[0], last).await?,
    );
    println!(
        "day 750: {}",
        oracle::judge(cluster, exam, &of_today, last).await?
    );
    campaign.judge(&memories, 1, "").await?;
    ensure!(
        cluster.process_ids().await? == processes,
        "somebody was restarted"
    );
    ctl(cluster, &format!("sitting export {last} --out @export")).await?;
    ensure!(fs::read_to_string(cluster.path("export/events.csv"))?.contains(REASON));
    Ok(())
}
