//! One PC that boots with its clock 5½ hours ahead, as it does after Windows has run on it.

use std::{fs, os::unix::fs::PermissionsExt};

use anyhow::{Result, ensure};
use local::teacher::Client;
use protocol::ids::{CandidateId, SittingId};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    crowd::{RETRY_LIMIT, import_paper, patient_http},
    exam::Exam,
};

use super::{
    lab::{Lab, Machine},
    serve::{ctl, cut_power, serve},
};

const AHEAD_SECONDS: i64 = 19_800;
const ASKS: &str = "CONFIRM THE TIME";
const CODES: [&str; 2] = ["K7QD-M2XA-H4TW-R9BN", "P3VE-8YCJ-5ZGS-L6UF"];

fn set_clock(pc: &Machine, ahead_seconds: i64) -> Result<()> {
    for name in ["coordinator.clock", "node.clock"] {
        fs::write(pc.data.join("new.clock"), format!("+{ahead_seconds}"))?;
        fs::rename(pc.data.join("new.clock"), pc.data.join(name))?;
    }
    Ok(())
}

/// Sets what the PC's `timedatectl` answers.
fn set_network_time(lab: &Lab, answer: &str) -> Result<()> {
    Ok(fs::write(lab.folder.path().join("timedatectl.says"), answer)?)
}

/// The PC has its own mount namespace, so only its programs see the new boot id.
async fn boot(pc: &mut Machine, ahead_seconds: i64) -> Result<String> {
    cut_power(pc).await?;
    set_clock(pc, ahead_seconds)?;
    let id = pc.data.with_extension("boot");
    fs::write(&id, format!("{:x}", rand::random::<u128>()))?;
    pc.sh(&format!(
        "mount --bind {} /proc/sys/kernel/random/boot_id",
        id.display()
    ))
    .await?;
    serve(pc, "").await
}

fn at_node(pc: &Machine, words: &str) -> String {
    format!("as-node {words} --data {}/node", pc.data.display())
}

/// Waits until the node is sure of a time that is this far behind the PC's clock.
async fn node_is_behind(pc: &Machine, seconds: i64) -> Result<()> {
    until("the node has the time", async || {
        let said = pc.give(&at_node(pc, "status --json")).await?;
        let status: Value = serde_json::from_str(said.lines().next().unwrap_or_default())?;
        let clock = &status["clock"];
        let is_near = clock["offset_ms"]
            .as_i64()
            .is_some_and(|ms| (ms / 1000 + seconds).abs() < 120);
        ensure!(clock["measured"] == true && is_near, "{clock}");
        Ok(())
    })
    .await
}

async fn is_ready_without_alarm(pc: &Machine) -> Result<()> {
    until("the PC is ready, and has no alarm", async || {
        let (status, readiness) = (ctl(pc, "status").await?, ctl(pc, "readiness").await?);
        ensure!(
            status["alarms"] == json!([]) && readiness["ready"] == 1,
            "{} {readiness}",
            status["alarms"]
        );
        Ok(())
    })
    .await
}

/// Sitting 1 is open for two hours. Paper 2v1 is to be released in three.
async fn plan(pc: &Machine) -> Result<()> {
    let board = Cluster::served_in(&pc.data);
    let [first, second] = CODES;
    let list = format!(
        "number,application,name,district,access_code\n1,A1,Asha,Campus,{first}\n2,A2,Bala,Campus,{second}\n"
    );
    import_paper(&board, "now.csv", &Exam::made(3).csv).await?;
    import_paper(&board, "later.csv", &Exam::made(4).csv).await?;
    for words in [
        "exam create unit --title Unit --board College",
        &format!("candidate import {} --exam unit", board.file("list.csv", list)?),
        "sitting create --exam unit --paper 1v1 --title Lab --opens now --closes +2h --duration 60m",
        "paper release 1v1",
        "paper schedule 2v1 --at +3h",
    ] {
        ctl(pc, words).await?;
    }
    Ok(())
}

async fn candidate(number: u32) -> Result<Client> {
    let certificate = patient_http("")?
        .get("http://192.168.1.20/pariksha.crt")
        .send()
        .await?
        .text()
        .await?;
    let nodes = vec!["https://192.168.1.20".to_owned()];
    let mut client = Client::new(
        patient_http(&certificate)?,
        nodes,
        CandidateId(number),
        CODES[number as usize - 1],
    );
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    Ok(client)
}

/// Checks the state of candidate 1's attempt, and whether the scheduled paper is released.
async fn shows(pc: &Machine, attempt: &str, is_released: bool) -> Result<()> {
    let (views, papers) = (
        candidate(1).await?.sittings().await?,
        ctl(pc, "paper list").await?,
    );
    ensure!(
        views[0].state == attempt && papers[1]["released"] == is_released,
        "{} {papers}",
        views[0].state
    );
    Ok(())
}

#[tokio::test]
async fn a_clock_that_is_ahead_releases_and_ends_nothing() -> Result<()> {
    let Some(library) = crate::browser::console::faketime() else {
        println!("NOTICE: skipped, because libfaketime is not here (apt-get install libfaketime)");
        return Ok(());
    };
    let Some(lab) =
        Lab::around("offices::dual_boot::a_clock_that_is_ahead_releases_and_ends_nothing").await?
    else {
        return Ok(());
    };
    let mut pc = lab.in_office("pc", "lab", "192.168.1.20/24").await?;
    lab.sh("ip address add 192.168.1.1/24 dev lab").await?;
    let timedatectl = lab.folder.path().join("timedatectl");
    fs::write(&timedatectl, "#!/bin/sh\ncat \"$0.says\"\n")?;
    fs::set_permissions(&timedatectl, fs::Permissions::from_mode(0o755))?;
    set_network_time(&lab, "no")?;
    let path = format!("{}:{}", lab.folder.path().display(), std::env::var("PATH")?);
    pc.environment = vec![("PARIKSHA_LOCAL_FAKETIME", library), ("PATH", path)];
    serve(&mut pc, "--name Modern").await?;
    is_ready_without_alarm(&pc).await?;
    pc.says(&at_node(&pc, "drill"), &["The drill has passed.", "exit 0"])
        .await?;

    // With nothing planned, the wrong clock is believed, and setting it right is enough. Planning then asks.
    ensure!(!boot(&mut pc, AHEAD_SECONDS).await?.contains(ASKS));
    node_is_behind(&pc, 0).await?;
    set_clock(&pc, 0)?;
    let clock_shows = async |is_so: fn(&Value) -> bool| {
        until("the main server's time follows", async || {
            let shown = ctl(&pc, "clock show").await?;
            ensure!(is_so(&shown), "{shown}");
            Ok(())
        })
        .await
    };
    clock_shows(|shown| shown["now"].as_i64() <= Some(daemon::Clock::wall_ms(&daemon::SystemClock))).await?;
    plan(&pc).await?;
    clock_shows(|shown| shown["time_unconfirmed"] == true).await?;
    ctl(&pc, "clock confirm").await?;
    is_ready_without_alarm(&pc).await?;
    candidate(1)
        .await?
        .start_with_retry(SittingId(1), RETRY_LIMIT)
        .await?;
    boots_in_mid_exam(&lab, &mut pc).await
}

async fn boots_in_mid_exam(lab: &Lab, pc: &mut Machine) -> Result<()> {
    ensure!(boot(pc, AHEAD_SECONDS).await?.contains(ASKS));
    ensure!(serve(pc, "").await?.contains(ASKS), "a restart confirms nothing");
    pc.says(
        &at_node(pc, "status --json"),
        &[r#""state":"connected""#, "until the time is confirmed"],
    )
    .await?;
    let effects = ctl(pc, "clock confirm --dry-run").await?["effects"].to_string();
    ensure!(
        effects.contains("2v1 is released") && effects.contains("“Lab” ends"),
        "{effects}"
    );
    ensure!(candidate(2).await?.start(SittingId(1)).await.is_err());
    shows(pc, "started", false).await?;

    ctl(pc, "clock confirm --at now").await?;
    node_is_behind(pc, AHEAD_SECONDS).await?;
    ensure!(
        !serve(pc, "").await?.contains(ASKS),
        "a restart keeps the typed time"
    );
    node_is_behind(pc, AHEAD_SECONDS).await?;
    candidate(2)
        .await?
        .start_with_retry(SittingId(1), RETRY_LIMIT)
        .await?;
    set_clock(pc, 0)?;
    is_ready_without_alarm(pc).await?;
    shows(pc, "started", false).await?;

    // This time the hours have really passed, and the network says so.
    set_network_time(lab, "yes")?;
    boot(pc, AHEAD_SECONDS).await?;
    until("the attempt ends, and the paper is released", async || {
        shows(pc, "submitted", true).await
    })
    .await
}
