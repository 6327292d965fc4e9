//! `--dry-run` changes nothing, says when the act would take effect, and is refused in the act's own words.

use anyhow::Context;
use serde_json::Value;
use tests::{cluster::Cluster, exam::Exam};

use crate::staff::Person;

async fn ctl(cluster: &Cluster, line: &str) -> anyhow::Result<Value> {
    cluster.ctl(&line.split(' ').collect::<Vec<_>>()).await
}

/// The exit code, and the JSON on stdout. Any change by the caller would show in the audit log.
async fn dry_run(cluster: &Cluster, line: &str) -> anyhow::Result<(Option<i32>, Value)> {
    let changes = async || {
        let log = cluster.ctl_output(&["audit", "export"]).await?.stdout;
        let entries = serde_json::Deserializer::from_slice(&log).into_iter::<Value>();
        let mut entries = entries.collect::<Result<Vec<_>, _>>()?;
        let is_by_caller = |by: &str| ["ops", "token script"].contains(&by) || by.starts_with("officer");
        entries
            .retain(|entry| entry["by"].as_str().is_some_and(is_by_caller) && entry["outcome"] != "refused");
        anyhow::ensure!(!entries.is_empty(), "the audit log has the setup");
        Ok(entries)
    };
    let before = changes().await?;
    let output = cluster
        .ctl_output(&line.split(' ').chain(["--dry-run"]).collect::<Vec<_>>())
        .await?;
    assert_eq!(changes().await?, before, "{line}");
    let json = serde_json::from_slice(&output.stdout).with_context(|| format!("{line}: {output:?}"))?;
    Ok((output.status.code(), json))
}

async fn would(cluster: &Cluster, line: &str, effect: &str) -> anyhow::Result<()> {
    let (code, forecast) = dry_run(cluster, line).await?;
    assert!(
        code == Some(0) && forecast["effect"] == effect,
        "{line}: {forecast}"
    );
    Ok(())
}

async fn refused_alike(cluster: &Cluster, line: &str) -> anyhow::Result<()> {
    let tried = dry_run(cluster, line).await?;
    let real = cluster.ctl_output(&line.split(' ').collect::<Vec<_>>()).await?;
    assert_eq!(tried, (Some(4), serde_json::from_slice(&real.stdout)?), "{line}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dry_run_changes_nothing_and_is_refused_as_the_act_is() -> anyhow::Result<()> {
    let cluster = &Cluster::builder()
        .coordinators(1)
        .districts(&["pune"])
        .start()
        .await?;
    let paper = cluster.file("paper.csv", Exam::made(3).csv)?;
    let list = cluster.file("list.csv", "application,name,district\nA1,Asha Kale,pune\n")?;
    let path = |name| cluster.path(name).display().to_string();
    for line in [
        "exam create tet --title TET",
        &format!("paper import {paper} --title One"),
        &format!(
            "candidate import {list} --exam tet --codes {}",
            path("new-codes.csv")
        ),
        "sitting create --exam tet --paper 1v1 --title M --opens +9d --closes +3h --duration 60m",
        "account add dev --roles viewer",
        &format!("token add probe --roles viewer --out {}", path("probe.token")),
    ] {
        ctl(cluster, line).await?;
    }
    for line in [
        "paper release 1v1",
        "paper withdraw 1v1 --reason leak",
        "account reset dev",
        "account remove dev",
        "token remove probe",
        "node remove pune-1 --undelivered",
        "node replace pune-1 --undelivered",
        "hall replace-code --district pune --hall= --reason seen",
    ] {
        would(cluster, line, "at-once").await?;
    }
    would(cluster, "ca finish", "none").await?;
    would(cluster, "upgrade finish", "none").await?;
    for line in [
        "paper release 9v1",
        "paper withdraw 1v1 --reason=",
        "paper deal 1v1 --to dev --need 2",
        "token remove nobody",
        "node remove nowhere",
        "coordinator remove 1",
        "coordinator replace 1",
        "exam adopt tet --sittings 9",
        "case decide 1-1-n7 --nothing --reason none",
        "hall replace-code --district pune --hall= --reason=",
        &format!("upgrade finish --token-file {}", path("probe.token")),
        &format!("ca replace --token-file {}", path("probe.token")),
    ] {
        refused_alike(cluster, line).await?;
    }

    let officers = Person::officers(cluster).await?;
    let [asha, balu] = officers.map(|officer| format!("--token-file {}", path(officer.name)));
    refused_alike(cluster, "paper withdraw 1v1 --reason leak").await?;
    let withdraw = format!("paper withdraw 1v1 --reason leak {asha}");
    would(cluster, &withdraw, "after-approval").await?;
    let asked = ctl(cluster, &withdraw).await?;
    let approve = format!(
        "approval approve {}",
        asked["request"].as_str().context("a request")?
    );
    refused_alike(cluster, &format!("{approve} {asha}")).await?;
    would(cluster, &format!("{approve} {balu}"), "at-once").await?;
    assert_ne!(ctl(cluster, "paper list").await?[0]["withdrawn"], true);
    ctl(cluster, &format!("{approve} {balu}")).await?;
    assert_eq!(ctl(cluster, "paper list").await?[0]["withdrawn"], true);
    refused_alike(cluster, &format!("paper release 1v1 {asha}")).await
}
