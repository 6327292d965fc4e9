//! Looking after a system, as far as that needs no systemd: `doctor`, a drill, a certificate for browsers, a backup and its restore.
//! `tests/installed` has the rest.

use std::{ffi::OsStr, fs, path::Path, process::Output, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use local::demo::plan::NodePlan;
use serde_json::Value;
use tests::{
    binary::pariksha,
    cluster::{Cluster, PATIENCE, PATIENT_PEERS, eventually, until},
    crowd::{self, Pace},
    exam::Exam,
    one_pc::College,
    oracle,
};

const PACE: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::from_millis(20),
    change_percent: 10,
};

async fn given(role: &str, words: &str, data: impl AsRef<OsStr>) -> anyhow::Result<Output> {
    let mut command = tokio::process::Command::new(pariksha());
    // As on a small Debian, which has no CA certificates.
    command
        .env("SSL_CERT_FILE", "/dev/null")
        .env_remove("SSL_CERT_DIR");
    Ok(command
        .arg(role)
        .args(words.split(' '))
        .arg(data)
        .output()
        .await?)
}

pub(crate) async fn at_node(node: &NodePlan, words: &str) -> anyhow::Result<Output> {
    let words = format!("{words} --operator-address {} --data", node.operator);
    given("as-node", &words, &node.data).await
}

/// All that a command said, and how it ended.
fn said(output: &Output) -> String {
    let [out, errors] = [&output.stdout, &output.stderr].map(|text| String::from_utf8_lossy(text));
    format!("{out}{errors}exit {}", output.status.code().unwrap_or(-1))
}

/// Gives a command until it says all of these.
pub(crate) async fn says(
    command: impl AsyncFn() -> anyhow::Result<Output>,
    words: &[&str],
) -> anyhow::Result<()> {
    eventually(&words.join(" … "), PATIENCE, || async {
        let text = said(&command().await.map_err(|error| error.to_string())?);
        words
            .iter()
            .all(|part| text.contains(part))
            .then_some(())
            .ok_or(text)
    })
    .await
}

async fn the_doctors_see_what_is_so(cluster: &Cluster) -> anyhow::Result<()> {
    let (nodes, first) = (cluster.nodes_of("mumbai"), cluster.plan.coordinator(1));
    let doctor = async || at_node(&nodes[0], "doctor").await;
    let whole = [
        "3 of 3 machines of the main server answer",
        "mumbai-2 confirms copies, and reaches",
        "exit 0",
    ];
    says(doctor, &whole).await?;
    cluster.kill(&nodes[1].name).await?;
    says(doctor, &["mumbai-2 does not answer", "exit 0"]).await?;
    let stopped = async || at_node(&nodes[1], "doctor --json").await;
    says(stopped, &["\"fault\"", "It does not run", "exit 1"]).await?;
    // Otherwise the link to the dead process would pass for one to the new.
    until("the other node has noticed", async || {
        ensure!(cluster.node_status(&nodes[0]).await?["peers"][0]["connected"] == false);
        Ok(())
    })
    .await?;
    cluster.start_again(&nodes[1].name).await?;
    says(doctor, &whole).await?;
    let centre = async || given("as-coordinator", "doctor --data", &first.data).await;
    says(
        centre,
        &[
            "3 of 3 machines of the main server answer",
            "LOOK  backup",
            "encryption",
            "exit 0",
        ],
    )
    .await
}

async fn a_drill_passes_and_leaves_no_sitting(cluster: &Cluster) -> anyhow::Result<()> {
    cluster.has_durability("mumbai", "district").await?;
    let drill = at_node(&cluster.nodes_of("mumbai")[0], "drill --json").await?;
    let sheet: Value = serde_json::from_slice(&drill.stdout).with_context(|| said(&drill))?;
    let steps = sheet["steps"].as_array().context("it has steps")?;
    let passed = steps.iter().filter(|step| step["passed"] == true).count();
    ensure!(sheet["passed"] == true && passed == 5, "{sheet:#}");
    let status = cluster.node_status(&cluster.nodes_of("mumbai")[0]).await?;
    ensure!(status["candidates"]["signed_in"] == 0, "{status:#}");
    ensure!(cluster.ctl(&["sitting", "list"]).await? == serde_json::json!([]));
    Ok(())
}

async fn a_node_serves_a_certificate_of_the_boards_ca(cluster: &Cluster) -> anyhow::Result<()> {
    let (node, host) = (&cluster.nodes_of("nashik")[0], "nashik-1.exam.example.org");
    let url = format!("https://{host}:{}", node.https.port());
    let moved = format!("move --public-url {url}");
    says(async || at_node(node, &moved).await, &["exit 0"]).await?;
    let folder = cluster.path("web-ca").to_string_lossy().into_owned();
    cluster.ctl(&["web", "ca", "exam.example.org", &folder]).await?;
    let renew = ["web", "renew", "--ca", &folder, "--node", &node.name];
    cluster.ctl_with_retry(&renew).await?;
    let root = reqwest::Certificate::from_pem(&fs::read(format!("{folder}/web-ca.crt"))?)?;
    let browser = reqwest::Client::builder().tls_certs_only([root]).no_proxy();
    let browser = browser.resolve(host, node.https).build()?;
    eventually("who trusts that CA alone gets the page", PATIENCE, || async {
        let page = browser.get(&url).send().await;
        page.and_then(reqwest::Response::error_for_status)
            .map(drop)
            .map_err(|error| format!("{error:?}"))
    })
    .await?;
    let back = format!("move --public-url http://localhost:{}", node.plain.port());
    says(async || at_node(node, &back).await, &["exit 0"]).await
}

/// Gives the backup's file.
pub(crate) async fn backup(cluster: &Cluster) -> anyhow::Result<String> {
    let file = cluster.path("centre.backup");
    let backup = format!("backup {} --data", file.display());
    let made = said(&given("as-coordinator", &backup, &cluster.plan.coordinator(1).data).await?);
    ensure!(
        made.contains("restored as a check") && made.ends_with("exit 0"),
        "{made}"
    );
    Ok(file.display().to_string())
}

async fn only_a_whole_backup_opens_and_only_with_its_key(cluster: &Cluster) -> anyhow::Result<String> {
    let (file, key) = (
        std::path::PathBuf::from(backup(cluster).await?),
        cluster.plan.cluster_key(),
    );
    let whole = fs::read(&file)?;
    ensure!(!whole.windows(6).any(|part| part == b"nashik"));

    let mut altered = whole.clone();
    altered[whole.len() / 2] ^= 1;
    let other_key = cluster.file("other.key", "ab".repeat(32))?;
    let tries = [
        (&whole[..], other_key.as_ref(), "exit 1"),
        (&altered, key.as_os_str(), "exit 1"),
        (&whole[..whole.len() - 1], key.as_os_str(), "exit 1"),
        (&whole[..whole.len() / 2], key.as_os_str(), "exit 1"),
        (&[], key.as_os_str(), "exit 1"),
        (&whole, key.as_os_str(), "exit 0"),
    ];
    for (bytes, key, end) in tries {
        let check = format!("restore --check {} --cluster-key", cluster.file("tried", bytes)?);
        let text = said(&given("as-coordinator", &check, key).await?);
        ensure!(text.ends_with(end), "{} bytes: {text}", bytes.len());
    }
    Ok(file.to_string_lossy().into_owned())
}

async fn restored(cluster: &Cluster, backup: &str, data: impl AsRef<OsStr>) -> anyhow::Result<String> {
    let (first, key) = (cluster.plan.coordinator(1), cluster.plan.cluster_key());
    let restore = format!(
        "restore {backup} --cluster-key {} --link-address {} --ops-address {} --data",
        key.display(),
        first.link,
        first.ops
    );
    Ok(said(&given("as-coordinator", &restore, data).await?))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_system_is_checked_drilled_backed_up_and_restored() -> anyhow::Result<()> {
    let mut cluster = Cluster::builder()
        .coordinators(3)
        .districts(&["mumbai", "nashik"])
        .settings(&PATIENT_PEERS)
        .start()
        .await?;
    the_doctors_see_what_is_so(&cluster).await?;
    a_drill_passes_and_leaves_no_sitting(&cluster).await?;
    a_node_serves_a_certificate_of_the_boards_ca(&cluster).await?;

    let (exam, sign_ins) = (Arc::new(Exam::made(6)), crowd::enrol(&cluster, 2).await?);
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let refused = said(&at_node(&cluster.nodes_of("mumbai")[0], "drill").await?);
    ensure!(refused.contains("no drill now"), "{refused}");

    // The backup has no answer: the nodes bring them again.
    let backup = only_a_whole_backup_opens_and_only_with_its_key(&cluster).await?;
    let memories = crowd::sit_all(&cluster, &sign_ins, sitting, &exam, &PACE).await?;
    oracle::acknowledged_is_there(&cluster, &memories, sitting).await?;
    let refused = restored(&cluster, &backup, cluster.plan.coordinator(1).data).await?;
    ensure!(refused.contains("take another machine or directory"), "{refused}");
    let refused = restored(&cluster, &backup, cluster.path("second-centre")).await?;
    ensure!(refused.contains("never be two main servers"), "{refused}");
    lose_centre(&cluster).await?;
    // Each waits in vain for the lost machines to answer, so they run together.
    let (refused, done) = tokio::join!(serve_refuses(&cluster, &backup), restore_first(&cluster, &backup));
    refused.and(done)?;
    cluster.restart().await?;
    println!("{}", oracle::judge(&cluster, &exam, &memories, sitting).await?);
    Ok(())
}

async fn serve_refuses(cluster: &Cluster, backup: &str) -> anyhow::Result<()> {
    let (mut college, key) = (College::new()?, cluster.plan.cluster_key());
    let [restore, backup, with] = ["--restore", backup, "--cluster-key"].map(Path::new);
    let served = college.new_pc()?.serve(&[restore, backup, with, &key]).await;
    crate::staff::refused(served, "restore it with `pariksha-coordinator restore`")
}

async fn lose_centre(cluster: &Cluster) -> anyhow::Result<()> {
    for place in cluster.plan.coordinators() {
        cluster.kill(&place.name).await?;
        fs::remove_dir_all(&place.data)?;
    }
    Ok(())
}

async fn restore_first(cluster: &Cluster, backup: &str) -> anyhow::Result<()> {
    let text = restored(cluster, backup, cluster.plan.coordinator(1).data).await?;
    ensure!(text.ends_with("exit 0"), "{text}");
    Ok(())
}

/// Destroys the centre, and starts everything again from a backup.
pub(crate) async fn restore(cluster: &mut Cluster, backup: &str) -> anyhow::Result<()> {
    lose_centre(cluster).await?;
    restore_first(cluster, backup).await?;
    cluster.restart().await
}
