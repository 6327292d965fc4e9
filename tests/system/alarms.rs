//! The status tells the truth: of answers on one disk, of a district that was cut off before its exam came, of a certificate that has
//! expired, and after the centre's own restart. Districts in which all is well stand beside them.

use std::{
    fs,
    sync::Arc,
    time::{Duration, SystemTime},
};

use anyhow::{Context, ensure};
use daemon::{Clock, SystemClock};
use link::{Validity, web::WebAuthority};
use local::demo::{plan::NodePlan, relay::Line};
use serde_json::Value;
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, Pace, Progress},
    exam::Exam,
};

const ONE_DISK: &str = "mumbai: no other exam server confirms the answers of mumbai-1 and mumbai-2";
const NO_SITTING: &str = "pune is cut off, and has not confirmed that it has sitting 2 ";
const EXPIRED: &str = "nashik-1: its certificate for browsers HAS ENDED";

#[tokio::test(flavor = "multi_thread")]
async fn each_trouble_is_an_alarm_while_it_lasts() -> anyhow::Result<()> {
    let cluster = Cluster::builder()
        .coordinators(3)
        .districts(&["mumbai", "pune", "nashik"])
        .start()
        .await?;
    let (exam, sign_ins) = (Arc::new(Exam::made(3)), crowd::enrol(&cluster, 1).await?);
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    centre_shows(&cluster, "all is well", |status| {
        let pune = node(status, "pune-1");
        has_alarms(status, &[])
            && node(status, "mumbai-1")["replicated"] == true
            && pune["replicated"] == false
            && pune["missing_sittings"].is_null()
    })
    .await?;

    cluster.wan("pune", Line::Cut).await?;
    cluster.peers("mumbai", Line::Cut).await?;
    let nashik = &cluster.nodes_of("nashik")[0];
    a_node_with_an_expired_certificate_is_not_ready(&cluster, nashik).await?;
    let there = sign_ins
        .iter()
        .find(|one| one.district == "nashik")
        .context("a candidate")?;
    let client = crowd::client(crowd::addresses(&cluster, there), there)?;
    let pace = Pace {
        arrive_within: Duration::ZERO,
        think_at_most: Duration::from_millis(20),
        change_percent: 0,
    };
    // A node that is not ready turns nobody away.
    crowd::sit(
        client,
        sitting,
        Arc::clone(&exam),
        pace,
        1,
        Arc::new(Progress::default()),
    )
    .await?;
    centre_shows(&cluster, "Pune had its exam before the cut", |status| {
        node(status, "pune-1")["wan"] == "cut" && has_alarms(status, &[ONE_DISK, EXPIRED])
    })
    .await?;

    let paper = crowd::import_paper(&cluster, "later.csv", &exam.csv).await?;
    crowd::register(&cluster, "later", &crowd::applicants(&cluster, 1)).await?;
    crowd::plan(&cluster, "later", &paper, ["+9h", "+10h", "60m"]).await?;
    centre_shows(&cluster, "Pune lacks the second exam", |status| {
        has_alarms(status, &[ONE_DISK, EXPIRED, NO_SITTING])
    })
    .await?;

    cluster.peers("mumbai", Line::Whole).await?;
    send_certificate(&cluster, nashik, Duration::from_hours(45 * 24)).await?;
    node_is_ready(&cluster, nashik, true).await?;
    the_centre_remembers_over_a_crash(&cluster).await?;
    cluster.wan("pune", Line::Whole).await?;
    centre_shows(&cluster, "all is well again", |status| has_alarms(status, &[])).await
}

async fn a_node_with_an_expired_certificate_is_not_ready(
    cluster: &Cluster,
    node: &NodePlan,
) -> anyhow::Result<()> {
    let url = format!(
        "--public-url=https://nashik-1.exam.example.org:{}",
        node.https.port()
    );
    let moved = Cluster::at_node(node, ["move", &url]).output().await?;
    ensure!(moved.status.success(), "{moved:?}");
    node_is_ready(cluster, node, true).await?;
    // A node refuses a certificate that ends before it arrives, so a slow machine gets a longer one.
    for lasts in [5, 20, 80].map(Duration::from_secs) {
        send_certificate(cluster, node, lasts).await?;
        tokio::time::sleep(lasts).await;
        if cluster.node_status(node).await?["ready"] == false {
            break;
        }
    }
    node_is_ready(cluster, node, false).await?;
    cluster.kill(&node.name).await?;
    cluster.start_again(&node.name).await?;
    node_is_ready(cluster, node, false).await
}

/// Tries until the node's request has come, and the centre has taken a certificate before its end.
async fn send_certificate(cluster: &Cluster, node: &NodePlan, lasts: Duration) -> anyhow::Result<()> {
    let send = async || {
        let now = SystemTime::UNIX_EPOCH + Duration::from_millis(SystemClock.wall_ms().unsigned_abs());
        let request = String::from_utf8(cluster.ctl_output(&["web", "request", &node.name]).await?.stdout)?;
        let ca = WebAuthority::generate("exam.example.org", now)?;
        let chain = cluster.file("chain.pem", ca.issue(&request, Validity::lasting(now, lasts))?)?;
        cluster.ctl(&["web", "put", &node.name, &chain]).await.map(drop)
    };
    eventually("the centre takes the certificate", PATIENCE, || async {
        send().await.map_err(|error| format!("{error:#}"))
    })
    .await
}

async fn node_is_ready(cluster: &Cluster, node: &NodePlan, is_ready: bool) -> anyhow::Result<()> {
    eventually(
        &format!("{} is ready: {is_ready}", node.name),
        PATIENCE,
        || async {
            let status = cluster
                .node_status(node)
                .await
                .map_err(|error| error.to_string())?;
            let reasons = status["reasons"].to_string();
            let has_expired = reasons.contains("certificate for browsers has ended");
            (status["ready"] == is_ready && has_expired != is_ready)
                .then_some(())
                .ok_or(reasons)
        },
    )
    .await
}

/// Pune was linked to one coordinator, but any of them knows afterwards when it was heard and what it has.
async fn the_centre_remembers_over_a_crash(cluster: &Cluster) -> anyhow::Result<()> {
    let pune = node(&cluster.ctl(&["status"]).await?, "pune-1")["id"].clone();
    let coordinators = cluster.plan.coordinators();
    for coordinator in &coordinators {
        eventually("it has written down that Pune has an exam", PATIENCE, || async {
            let text = fs::read_to_string(coordinator.data.join("nodes.json")).unwrap_or_default();
            let written: Value = serde_json::from_str(&text).unwrap_or_default();
            let mut all = written["health"].as_array().into_iter().flatten();
            let has_it = all.any(|one| one["node"] == pune && one["health"]["sittings"][0].is_array());
            has_it.then_some(()).ok_or(text)
        })
        .await?;
    }
    for coordinator in &coordinators {
        cluster.kill(&coordinator.name).await?;
    }
    for coordinator in &coordinators {
        cluster.start_again(&coordinator.name).await?;
    }
    centre_shows(cluster, "Pune is remembered", |status| {
        let pune = node(status, "pune-1");
        has_alarms(status, &[NO_SITTING])
            && pune["last_heard_seconds"].is_number()
            && pune["missing_sittings"] == serde_json::json!([2])
    })
    .await
}

async fn centre_shows(
    cluster: &Cluster,
    what: &str,
    is_shown: impl Fn(&Value) -> bool,
) -> anyhow::Result<()> {
    eventually(what, PATIENCE, || async {
        let status = cluster
            .ctl(&["status"])
            .await
            .map_err(|error| format!("{error:#}"))?;
        is_shown(&status).then_some(()).ok_or_else(|| status.to_string())
    })
    .await
}

/// Whether there are alarms that begin so, and no others.
fn has_alarms(status: &Value, beginnings: &[&str]) -> bool {
    let alarms = status["alarms"].as_array().into_iter().flatten();
    let alarms: Vec<&str> = alarms.filter_map(Value::as_str).collect();
    let is_there = |beginning: &&str| alarms.iter().any(|alarm| alarm.starts_with(beginning));
    alarms.len() == beginnings.len() && beginnings.iter().all(is_there)
}

fn node<'a>(status: &'a Value, name: &str) -> &'a Value {
    let districts = status["districts"].as_array().into_iter().flatten();
    let mut nodes = districts
        .filter_map(|district| district["nodes"].as_array())
        .flatten();
    nodes.find(|node| node["name"] == name).unwrap_or(&Value::Null)
}
