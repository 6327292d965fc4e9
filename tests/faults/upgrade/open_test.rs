//! The newest release is upgraded as the manual says, while an examiner's test is open and its node cannot deliver.

use std::{fs, path::Path, sync::Arc};

use anyhow::{Context, Result, ensure};
use local::demo::relay::Line;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tests::{
    backup,
    binary::{Release, pariksha},
    cluster::{Cluster, until},
    crowd::{self, SignIn},
    exam::Exam,
    one_pc::College,
    oracle,
    portal::sample::ctl,
};
use tokio::process::Command;

use super::{Machines, backup_of_the_finish, restored_by};
use crate::campaign::{Campaign, Sitting, seed};

const TEST: &str = "test-unit";
const PASSWORD: &str = "mango river cricket lamp";
const NAMES: &str = "Name\nAsha Patil\nRavi More\nIla Joshi\nOm Kale\n";

#[tokio::test(flavor = "multi_thread")]
async fn an_open_test_at_a_cut_off_node_counts_every_answer_once_after_the_upgrade() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = Release::Newest.unpack(folder.path())? else {
        return Ok(());
    };
    let old = Cluster::builder()
        .districts(&["pune"])
        .program(&released)
        .start()
        .await?;
    let campaign = open(&old, "pune").await?;
    crowd::wait_until_startable(&old, &campaign.sign_ins, campaign.sitting).await?;
    let sitting = campaign.sit();
    campaign.answers_more(2).await?;
    old.wan("pune", Line::Cut).await?;
    campaign.answers_more(2).await?;

    let mut machines = Machines::new(&old);
    machines.change(&["coordinator-1"], pariksha()).await?;
    campaign.cluster.ctl_with_retry(&["upgrade", "finish"]).await?;
    campaign.answers_more(2).await?;
    machines.change(&["pune-1"], pariksha()).await?;
    campaign.answers_more(2).await?;
    old.wan("pune", Line::Whole).await?;
    judge(&campaign, sitting).await?;
    let [candidates, _] = backup::counts(&restored_by(&released, &old).await?)?;
    assert_eq!(candidates, campaign.sign_ins.len() as u64);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_open_test_on_one_pc_counts_every_answer_once_after_the_upgrade() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = Release::Newest.unpack(folder.path())? else {
        return Ok(());
    };
    let mut college = College::new()?;
    let (mut pc, mut spare) = (college.new_pc()?, college.new_pc()?);
    pc.program.clone_from(&released);
    pc.serve(&[]).await?;
    let campaign = open(&pc.board(), "Campus").await?;
    until("the node has the class and the paper", async || {
        let status = pc.node_status().await?;
        let has_paper = status["feed"]["released"] == 1 && status["feed"]["blobs_missing"] == 0;
        ensure!(
            has_paper && status["candidates"]["known"] == campaign.sign_ins.len(),
            "{status}"
        );
        Ok(())
    })
    .await?;
    let browser = pc.browser().await?;
    let sitting = campaign.sit_with(|| browser.clone(), |_| vec![pc.url()]);
    campaign.answers_more(2).await?;
    // One PC has no line to cut. Its node cannot deliver to a frozen coordinator either.
    let coordinator = fs::read_to_string(pc.data.join("coordinator/running"))?;
    kill_process(
        Pid::from_raw(coordinator.trim().parse()?).context("it runs")?,
        Signal::STOP,
    )?;
    campaign.answers_more(2).await?;

    pc.cut_power()?;
    pc.program.clone_from(pariksha());
    pc.serve(&[]).await?;
    campaign.answers_more(2).await?;
    judge(&campaign, sitting).await?;

    pc.cut_power()?;
    let _address = pc.give_address_away().await?;
    let (backup, key) = (backup_of_the_finish(&pc.board())?, pc.data.join("cluster.key"));
    spare.program = released;
    spare
        .serve(&[Path::new("--restore"), &backup, Path::new("--cluster-key"), &key])
        .await?;
    as_examiner(&spare.board(), "login ravi", PASSWORD).await?;
    let slips = as_examiner(&spare.board(), &format!("test slips {TEST}"), "").await?;
    assert_eq!(slips[0]["access_code"], campaign.sign_ins[0].code);
    Ok(())
}

/// Has an examiner create the test with the released program. The campaign gives its commands with today's.
async fn open(old: &Cluster, district: &str) -> Result<Campaign> {
    ctl(old, "account add ravi --examiner").await?;
    let invitation = ctl(old, "account invitation ravi").await?;
    let code = invitation["code"].as_str().context("there is no invitation")?;
    as_examiner(old, "account activate ravi", &format!("{code}\n{PASSWORD}\n")).await?;
    let exam = Arc::new(Exam::made(12));
    let (names, paper) = (old.file("names.csv", NAMES)?, old.file("unit.csv", &exam.csv)?);
    let create = format!("test create --name {TEST} --title Unit --names {names} --file {paper} --opens now");
    as_examiner(old, &create, "").await?;
    let slips = as_examiner(old, &format!("test slips {TEST}"), "").await?;
    let sign_in = |slip: &Value| {
        Ok(SignIn {
            candidate: serde_json::from_value(slip["number"].clone())?,
            code: serde_json::from_value(slip["access_code"].clone())?,
            district: district.into(),
        })
    };
    let name = "upgrade_with_an_open_test";
    Ok(Campaign {
        name,
        cluster: old.with_program(pariksha()),
        exam,
        sitting: serde_json::from_value(slips[0]["sitting"].clone())?,
        sign_ins: slips
            .as_array()
            .into_iter()
            .flatten()
            .map(sign_in)
            .collect::<Result<_>>()?,
        tally: Arc::default(),
        seed: seed(name),
    })
}

/// Runs a command whose words have no spaces in the examiner's session, with `typed` on its stdin.
async fn as_examiner(cluster: &Cluster, command: &str, typed: &str) -> Result<Value> {
    let output = Command::new(&cluster.program)
        .arg("--data")
        .arg(&cluster.plan.data)
        .args(["ctl", "--json", "--token-file"])
        .arg(cluster.path("ravi"))
        .args(command.split(' '))
        .stdin(fs::File::open(cluster.file("typed", typed)?)?)
        .output()
        .await?;
    ensure!(output.status.success(), "{command}: {output:?}");
    Ok(serde_json::from_slice(&output.stdout).unwrap_or_default())
}

/// Everybody hands in, and the test closes by itself. Its examiner is still signed in.
async fn judge(campaign: &Campaign, sitting: Sitting) -> Result<()> {
    let (memories, cluster) = (campaign.finish(sitting).await?, &campaign.cluster);
    let marks = until("the test has closed by itself", async || {
        as_examiner(cluster, &format!("test marks {TEST}"), "").await
    })
    .await?;
    let counts = oracle::acknowledged_is_there(cluster, &memories, campaign.sitting).await?;
    oracle::merged_attempts_are_what_was_told(cluster, &memories, campaign.sitting).await?;
    oracle::report_balances(cluster, campaign.sitting).await?;
    for (place, (candidate, memory)) in memories.iter().enumerate() {
        let (row, right) = (&marks[place], campaign.exam.score(&memory.responses()));
        let total = row["marks"]["total"]
            .as_str()
            .and_then(|total| total.parse().ok());
        ensure!(
            row["candidate"] == candidate.0 && total == Some(right),
            "{row}, not {right}"
        );
    }
    println!("{}: {counts}", campaign.name);
    Ok(())
}
