//! Clocks that jump, or are wrong after a power cut.

use std::path::Path;

use anyhow::{Context, ensure};
use local::demo::{plan::NodePlan, relay::Line};
use protocol::ids::CandidateId;
use tests::{
    cluster::{Cluster, PATIENCE, eventually, until},
    crowd, is_full,
};

use crate::campaign::Campaign;

/// Where Debian puts libfaketime.
const FAKETIME: [&str; 2] = [
    "/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1",
    "/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1",
];

/// The library that fakes clocks; `None`, with a notice, where it is not installed.
pub(crate) fn faketime() -> Option<&'static str> {
    let library = FAKETIME.into_iter().find(|path| Path::new(path).exists());
    if library.is_none() {
        println!("NOTICE: skipped, because libfaketime is not here (apt-get install libfaketime)");
    }
    library
}

#[tokio::test(flavor = "multi_thread")]
async fn clock_jumps() -> anyhow::Result<()> {
    let Some(library) = faketime() else {
        return Ok(());
    };
    let settings = [("PARIKSHA_LOCAL_FAKETIME", library)];
    let machines = Cluster::builder()
        .districts(&["mumbai", "pune", "nagpur"])
        .settings(&settings);
    let campaign = Campaign::start("clock_jumps", machines, 4, 30).await?;
    let sitting = campaign.sit();
    campaign.answers_more(4).await?;
    let before = deadlines(&campaign).await?;
    set_clock(&campaign.cluster, "mumbai-1", "+3600")?;
    set_clock(&campaign.cluster, "pune-1", "-3600")?;
    // A machine whose clock went back while it was off, and which cannot ask the centre: it has what it kept.
    eventually("nagpur-1 has kept its time", PATIENCE, || async {
        let kept = campaign.cluster.path("nagpur-1/district-time").exists();
        kept.then_some(()).ok_or("no floor yet".to_owned())
    })
    .await?;
    campaign.cluster.wan("nagpur", Line::Cut).await?;
    campaign.cluster.kill("nagpur-1").await?;
    set_clock(&campaign.cluster, "nagpur-1", "-3600")?;
    campaign.cluster.start_again("nagpur-1").await?;
    for (name, sign) in [("mumbai-1", -1), ("pune-1", 1), ("nagpur-1", 1)] {
        clock_has_jumped(&campaign.cluster, name, sign).await?;
    }
    campaign.answers_more(4).await?;
    ensure!(deadlines(&campaign).await? == before, "a deadline has moved");
    campaign.cluster.wan("nagpur", Line::Whole).await?;
    set_clock(&campaign.cluster, "mumbai-1", "-3600")?;
    set_clock(&campaign.cluster, "pune-1", "+3600")?;
    for (name, sign) in [("mumbai-1", 1), ("pune-1", -1)] {
        clock_has_jumped(&campaign.cluster, name, sign).await?;
    }
    campaign.answers_more(4).await?;
    let memories = campaign.finish(sitting).await?;
    ensure!(deadlines(&campaign).await? == before, "a deadline has moved");
    campaign.judge(&memories, 5, "").await
}

/// A district's machines were off, with or without a line to the centre, and come back with clocks that are hours or years off: no exam ends
/// early, nothing counts as late. One node has the time from the other; where both were off, a person confirms it.
#[tokio::test(flavor = "multi_thread")]
async fn power_cut_and_wrong_clocks() -> anyhow::Result<()> {
    let Some(library) = faketime() else {
        return Ok(());
    };
    let settings = [("PARIKSHA_LOCAL_FAKETIME", library)];
    let machines = Cluster::builder().settings(&settings);
    let campaign = Campaign::start("power_cut_and_wrong_clocks", machines, 4, 90).await?;
    let cluster = &campaign.cluster;
    let sitting = campaign.sit();
    campaign.answers_more(4).await?;
    let before = deadlines(&campaign).await?;
    let nodes = cluster.nodes_of("mumbai");
    // Hours ahead comes once more at the end.
    let clocks: &[&str] = if is_full() {
        &["+19800", "-86400", "+94608000"]
    } else {
        &["-86400", "+94608000"]
    };
    for line in [Line::Whole, Line::Cut] {
        cluster.wan("mumbai", line).await?;
        for clock in clocks {
            off_and_on(cluster, &nodes[..1], clock).await?;
            know_the_time(cluster, &nodes, true).await?;
            off_and_on(cluster, &nodes, clock).await?;
            if line == Line::Cut {
                know_the_time(cluster, &nodes, false).await?;
                set_right(cluster, &nodes[0]).await?;
                confirm(&nodes[0]).await?;
            }
            know_the_time(cluster, &nodes, true).await?;
            campaign.answers_more(1).await?;
        }
    }
    ensure!(deadlines(&campaign).await? == before, "a deadline has moved");
    cluster.wan("mumbai", Line::Whole).await?;
    let memories = campaign.finish(sitting).await?;
    campaign.judge(&memories, clocks.len() * 4, "").await?;
    begins_and_ends_as_planned(&campaign).await
}

/// Without a line, an exam of an hour neither begins nor ends before a person has confirmed the clock, and does both afterwards.
async fn begins_and_ends_as_planned(campaign: &Campaign) -> anyhow::Result<()> {
    let (cluster, nodes) = (&campaign.cluster, campaign.cluster.nodes_of("mumbai"));
    let url = format!("http://localhost:{}", nodes[0].plain.port());
    let who = &crowd::register(cluster, "later", "number,name,district\n1,Asha,mumbai\n").await?[0];
    let sitting = crowd::open_exam(cluster, "later", &campaign.exam.csv, "60m").await?;
    crowd::wait_until_startable(cluster, std::slice::from_ref(who), sitting).await?;
    let mut client = crowd::client(vec![url.clone()], who)?;
    cluster.wan("mumbai", Line::Cut).await?;
    off_and_on(cluster, &nodes, "+19800").await?;
    know_the_time(cluster, &nodes, false).await?;
    client.sign_in_with_retry(crowd::RETRY_LIMIT).await?;
    ensure!(client.start_with_retry(sitting, 1).await.is_err(), "it began");
    set_right(cluster, &nodes[0]).await?;
    confirm(&nodes[0]).await?;
    client.start_with_retry(sitting, crowd::RETRY_LIMIT).await?;
    let shows = async |state: &str| {
        crowd::until_shown(state, PATIENCE, &url, who, |views| views[0].state == state).await
    };
    // Now the power is really gone: for 50 minutes, then for 20 more.
    for (clock, state) in [("+3000", "started"), ("+4200", "submitted")] {
        off_and_on(cluster, &nodes, clock).await?;
        know_the_time(cluster, &nodes, false).await?;
        shows("started").await?;
        let said = confirm(&nodes[0]).await?;
        ensure!(said.contains("are handed in") == (state == "submitted"), "{said}");
        shows(state).await?;
    }
    Ok(())
}

/// Sets a machine's clock right, and waits until the node has read it.
async fn set_right(cluster: &Cluster, node: &NodePlan) -> anyhow::Result<()> {
    set_clock(cluster, &node.name, "+0")?;
    eventually("the clock is right", PATIENCE, || async {
        let status = cluster
            .node_status(node)
            .await
            .map_err(|error| error.to_string())?;
        let is_right = status["clock"]["offset_ms"]
            .as_i64()
            .is_some_and(|ms| ms.abs() < 1_800_000);
        is_right.then_some(()).ok_or(status["clock"].to_string())
    })
    .await
}

/// The command sees the clock of the node's machine.
async fn confirm(node: &NodePlan) -> anyhow::Result<String> {
    let library = faketime();
    let done = Cluster::at_node(node, ["clock", "confirm"])
        .arg("--yes")
        .envs(library.map(|path| ("LD_PRELOAD", path)))
        .env("FAKETIME_TIMESTAMP_FILE", node.data.with_extension("clock"))
        .env("FAKETIME_DONT_FAKE_MONOTONIC", "1")
        .output()
        .await?;
    ensure!(done.status.success(), "{done:?}");
    Ok(String::from_utf8(done.stdout)?)
}

/// Their machines are started anew as well: nothing there tells how long they were off.
async fn off_and_on(cluster: &Cluster, nodes: &[NodePlan], clock: &str) -> anyhow::Result<()> {
    for node in nodes {
        cluster.kill(&node.name).await?;
        let uptime = node.data.join("district-time.same-start");
        if uptime.exists() {
            std::fs::remove_file(uptime)?;
        }
        set_clock(cluster, &node.name, clock)?;
    }
    for node in nodes {
        cluster.start_again(&node.name).await?;
    }
    Ok(())
}

async fn know_the_time(cluster: &Cluster, nodes: &[NodePlan], they_do: bool) -> anyhow::Result<()> {
    for node in nodes {
        knows_the_time(cluster, node, they_do).await?;
    }
    Ok(())
}

async fn knows_the_time(cluster: &Cluster, node: &NodePlan, does: bool) -> anyhow::Result<()> {
    let what = format!("{} knows the time: {does}", node.name);
    eventually(&what, PATIENCE, || async {
        let status = cluster
            .node_status(node)
            .await
            .map_err(|error| error.to_string())?;
        let is_so = status["clock"]["measured"] == does && (does || status["ready"] == false);
        is_so.then_some(()).ok_or(status["reasons"].to_string())
    })
    .await
}

fn set_clock(cluster: &Cluster, name: &str, offset: &str) -> anyhow::Result<()> {
    // Put in place whole: it is read at any moment.
    let beside = cluster.path(format!("{name}.clock-new"));
    std::fs::write(&beside, offset)?;
    Ok(std::fs::rename(beside, cluster.path(format!("{name}.clock")))?)
}

/// The node's wall clock is an hour off district time: the jump has really happened there.
async fn clock_has_jumped(cluster: &Cluster, name: &str, sign: i64) -> anyhow::Result<()> {
    let nodes = cluster.plan.nodes();
    let node = nodes.iter().find(|node| node.name == name).context("a node")?;
    let what = format!("the clock of {name} is an hour off");
    eventually(&what, PATIENCE, || async {
        let status = cluster
            .node_status(node)
            .await
            .map_err(|error| error.to_string())?;
        let offset = status["clock"]["offset_ms"].as_i64().unwrap_or(0);
        if (offset * sign - 3_600_000).abs() < 30_000 {
            Ok(())
        } else {
            Err(status["clock"].to_string())
        }
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn coordinator_clock_jumps() -> anyhow::Result<()> {
    let Some(library) = faketime() else {
        return Ok(());
    };
    let settings = [("PARIKSHA_LOCAL_FAKETIME", library)];
    let machines = Cluster::whole().settings(&settings);
    let campaign = Campaign::start("coordinator_clock_jumps", machines, 2, 30).await?;
    let sitting = campaign.sit();
    campaign.answers_more(4).await?;
    let before = deadlines(&campaign).await?;
    let leader = campaign.cluster.leader().await?;
    let follower = coordinators(&campaign.cluster)
        .await?
        .into_iter()
        .find(|name| *name != leader)
        .context("a follower")?;
    // The follower's clock jumps once more at the end.
    let jumpers: &[&String] = if is_full() {
        &[&leader, &follower]
    } else {
        &[&leader]
    };
    for jump in ["+3600", "-3600"] {
        for name in jumpers {
            set_clock(&campaign.cluster, name, jump)?;
            jump_is_told(&campaign.cluster, name, jump).await?;
            campaign.answers_more(4).await?;
            time_is_right_everywhere(&campaign.cluster).await?;
            ensure!(deadlines(&campaign).await? == before, "a deadline has moved");
            set_clock(&campaign.cluster, name, "+0")?;
            no_clock_is_doubted(&campaign.cluster).await?;
        }
    }
    // A coordinator whose machine comes back an hour ahead, and a node that has only its word at first.
    set_clock(&campaign.cluster, &follower, "+3600")?;
    campaign.cluster.kill(&follower).await?;
    campaign.cluster.start_again(&follower).await?;
    jump_is_told(&campaign.cluster, &follower, "+3600").await?;
    campaign.cluster.kill("nashik-1").await?;
    campaign.cluster.start_again("nashik-1").await?;
    campaign.answers_more(4).await?;
    let memories = campaign.finish(sitting).await?;
    time_is_right_everywhere(&campaign.cluster).await?;
    ensure!(deadlines(&campaign).await? == before, "a deadline has moved");
    campaign.judge(&memories, jumpers.len() * 2 + 1, "").await
}

async fn coordinators(cluster: &Cluster) -> anyhow::Result<Vec<String>> {
    let status = cluster.ctl(&["status"]).await?;
    let rows = status["coordinators"].as_array().context("coordinators")?;
    let name = |row: &serde_json::Value| Some(format!("coordinator-{}", row["id"].as_u64()?));
    Ok(rows.iter().filter_map(name).collect())
}

/// Alarms about clocks, as `parikshactl status` shows them.
async fn clock_alarms(cluster: &Cluster) -> Result<Vec<String>, String> {
    let status = cluster
        .ctl(&["status"])
        .await
        .map_err(|error| error.to_string())?;
    let alarms = status["alarms"].as_array().ok_or("no alarms in the status")?;
    let texts = alarms.iter().filter_map(|alarm| alarm.as_str());
    Ok(texts
        .filter(|text| text.contains("the clock of") && text.contains("main server"))
        .map(str::to_owned)
        .collect())
}

/// The jump has really happened, and whoever must act sees it.
async fn jump_is_told(cluster: &Cluster, name: &str, jump: &str) -> anyhow::Result<()> {
    let number = name.trim_start_matches("coordinator-");
    let whose = format!("the clock of machine {number} of the main server is ");
    let direction = if jump.starts_with('-') {
        "behind"
    } else {
        "ahead of"
    };
    eventually(
        &format!("{name}'s jump by {jump} s is in the status"),
        PATIENCE,
        || async {
            let alarms = clock_alarms(cluster).await?;
            let is_told = alarms
                .iter()
                .any(|alarm| alarm.starts_with(&whose) && alarm.contains(direction));
            is_told.then_some(()).ok_or(format!("{alarms:?}"))
        },
    )
    .await
}

async fn no_clock_is_doubted(cluster: &Cluster) -> anyhow::Result<()> {
    eventually("no clock is doubted", PATIENCE, || async {
        let alarms = clock_alarms(cluster).await?;
        alarms.is_empty().then_some(()).ok_or(format!("{alarms:?}"))
    })
    .await
}

/// Every node's district time is this machine's, whose clock did not jump.
async fn time_is_right_everywhere(cluster: &Cluster) -> anyhow::Result<()> {
    for node in cluster.plan.nodes() {
        let what = format!("district time at {} is right", node.name);
        eventually(&what, PATIENCE, || async {
            let status = cluster
                .node_status(&node)
                .await
                .map_err(|error| error.to_string())?;
            let offset = status["clock"]["offset_ms"].as_i64().ok_or("no offset")?;
            (offset.abs() < 5_000)
                .then_some(())
                .ok_or(status["clock"].to_string())
        })
        .await?;
    }
    Ok(())
}

/// Every candidate's deadline, as their node tells it now.
async fn deadlines(campaign: &Campaign) -> anyhow::Result<Vec<(CandidateId, serde_json::Value)>> {
    let mut all = Vec::new();
    for sign_in in &campaign.sign_ins {
        let mut client = crowd::client(crowd::addresses(&campaign.cluster, sign_in), sign_in)?;
        client.sign_in_with_retry(crowd::RETRY_LIMIT).await?;
        let deadline = until("the candidate has begun", async || {
            let told: serde_json::Value = client.call(reqwest::Method::GET, "sittings", None).await?;
            let deadline = told["sittings"][0]["deadline"].clone();
            ensure!(deadline.is_i64(), "no deadline in {told}");
            Ok(deadline)
        })
        .await?;
        all.push((sign_in.candidate, deadline));
    }
    Ok(all)
}
