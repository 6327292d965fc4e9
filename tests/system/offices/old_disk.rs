//! The disk of a lost PC is read on the PC that was restored in its place. Both have the same ports, CA and token.

use std::fs;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::{
    lab::{Lab, Machine},
    serve::{Class, ctl, cut_power, plain_http_leads_to_https, serve},
};

const ADDRESS: &str = "192.168.1.20";

/// Gives a command once, and returns what it said, which must include all of `expected`.
async fn says_at_once(pc: &Machine, words: &str, expected: &[&str]) -> Result<String> {
    let said = pc.give(words).await?;
    ensure!(expected.iter().all(|part| said.contains(part)), "{words}: {said}");
    Ok(said)
}

/// Gives commands for `folder`, from which nothing runs, and follows the advice of their refusals.
async fn no_command_reaches_the_running_servers(pc: &Machine, folder: &str) -> Result<()> {
    let (own, file) = (pc.data.display(), pc.data.with_extension("backup"));
    let backup = format!("as-coordinator backup {}", file.display());
    for (words, inside, exit) in [
        ("as-node status", "/node", "exit 3"),
        ("as-node attempt unlock 1", "/node", "exit 3"),
        ("as-node clock confirm --yes", "/node", "exit 3"),
        ("as-node doctor", "/node", "exit 1"),
        (&*backup, "/coordinator", "exit 1"),
        ("as-coordinator backup --stop", "/coordinator", "exit 1"),
        ("as-coordinator doctor", "/coordinator", "exit 1"),
        ("as-portal doctor", "/portal", "exit 1"),
        ("ctl district add Wrong", "", "exit 3"),
        ("as-ctl district add Wrong", "", "exit 3"),
    ] {
        let found = format!("runs from {own}{inside} and not from {folder}{inside}");
        let advice = format!("--data {own}{inside}");
        let words = format!("--data {folder}{inside} {words}");
        let said = says_at_once(pc, &words, &[&found, &advice, exit]).await?;
        ensure!(
            !said.contains("systemctl start") && !said.contains("is taken by"),
            "{words}: {said}"
        );
    }
    ensure!(!file.exists() && ctl(pc, "district list").await?[1].is_null());
    says_at_once(pc, &format!("as-node status --data {own}/node"), &["exit 0"]).await?;
    // A command that names no folder asks whichever exam server has the port.
    pc.sh(&format!("'{}' as-node status", pc.program.display()))
        .await?;
    // `--context` names an address and no folder.
    let context = format!("--data {folder} ctl district list --context {folder}/ops.json");
    says_at_once(pc, &context, &["Campus", "exit 0"]).await.map(drop)
}

#[tokio::test]
async fn an_old_disk_is_exported_beside_the_restored_pc_and_no_command_confuses_them() -> Result<()> {
    let name =
        "offices::old_disk::an_old_disk_is_exported_beside_the_restored_pc_and_no_command_confuses_them";
    let Some(lab) = Lab::around(name).await? else {
        return Ok(());
    };
    let mut pc = lab.in_office("pc", "lab", &format!("{ADDRESS}/24")).await?;
    lab.sh("ip link set lab address 02:00:00:00:00:01; ip address add 192.168.1.1/24 dev lab")
        .await?;
    serve(&mut pc, "--name Modern").await?;
    let class = Class::prepare(&pc, plain_http_leads_to_https(&pc).await?).await?;
    let mut client = class.begin(ADDRESS, 1).await?;
    let (folder, own) = (lab.folder.path().display(), pc.data.display().to_string());
    let backup = format!("as-coordinator backup {folder}/college.backup --data {own}/coordinator");
    says_at_once(&pc, &backup, &["exit 0"]).await?;
    client.save(&class.next_answer(&client, 1)).await?;
    let saved = client
        .memory
        .acknowledged
        .first()
        .context("the answer is saved")?;
    cut_power(&mut pc).await?;
    // The portal ends by itself soon after `serve`.
    pc.sh(&format!("flock --timeout 120 {own}/portal/running true"))
        .await?;

    let old = format!("{folder}/old");
    fs::rename(&pc.data, &old)?;
    pc.sh(&format!(
        "mount --bind {old} {old}; mount -o remount,bind,ro {old}"
    ))
    .await?;
    let restore = format!("--restore {folder}/college.backup --cluster-key {old}/cluster.key");
    serve(&mut pc, &restore).await?;
    pc.says(&format!("as-portal doctor --data {own}/portal"), &["It runs"])
        .await?;
    no_command_reaches_the_running_servers(&pc, &old).await?;
    // Files change during the copy, which is no reason to fail.
    pc.sh(&format!("cp -a {own} {folder}/copy || true")).await?;
    no_command_reaches_the_running_servers(&pc, &format!("{folder}/copy")).await?;

    let export = format!("as-node log export --out {folder}/old.export --data {old}");
    says_at_once(&pc, &export, &[&format!("give --data {old}/node"), "exit 1"]).await?;
    says_at_once(&pc, &format!("{export}/node"), &["from the disk", "exit 0"]).await?;
    let imported = ctl(&pc, &format!("log import {folder}/old.export")).await?;
    let is_brought = |log: &Value| {
        let sequence = Some(saved.sequence);
        log["log"] == saved.log && log["before"].as_u64() < sequence && sequence <= log["after"].as_u64()
    };
    let logs = imported.as_array().context("a list of logs")?;
    ensure!(logs.iter().any(is_brought), "{imported}");
    cut_power(&mut pc).await
}
