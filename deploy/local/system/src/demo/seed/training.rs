//! The sample's training, which is a programme. The officers share a bank and approve a certificate, and the manager holds a
//! pre-test and a post-test. Each step first asks the centre whether it was done.

use std::{fmt::Write, fs, time::Duration};

use anyhow::{Context, Result, bail};
use protocol::ids::SittingId;
use serde_json::Value;

use super::rows;
use crate::demo::{
    officers::{self, MANAGER},
    plan::{Plan, TRAINING},
    sample::{self, published},
    sign_ins::SignIn,
    simulation::scripted,
    system::System,
};

const TITLE: &str = "Teaching aptitude training";
const PROGRAMME: &str = "training";

/// For each teacher, how many questions they know before and after the training.
const KNOWN: [[u16; 2]; 8] = [
    [12, 21],
    [17, 26],
    [9, 15],
    [20, 28],
    [14, 14],
    [7, 19],
    [16, 25],
    [11, 22],
];

/// The number of polls, two minutes in total, to wait for a round's marks.
const POLLS_MAX: usize = 240;
const PAUSE: Duration = Duration::from_millis(500);

/// Adds the training's district and its manager, in a system that has no officers yet.
pub(super) async fn add_manager(system: &mut System) -> Result<()> {
    let has = |list: &Value, name: &str| rows(list).iter().find(|row| row["name"] == name).cloned();
    if has(&system.ask(&["district", "list"]).await?, "Satara").is_none() {
        system.ask(&["district", "add", "Satara"]).await?;
    }
    let account = has(&system.ask(&["account", "list"]).await?, MANAGER);
    if account.is_none() {
        system
            .ask(&["account", "add", MANAGER, "--examiner", "--districts", TRAINING.0])
            .await?;
    }
    if account.is_none_or(|row| row["active"] != true) {
        let invitation = system.ask(&["account", "invitation", MANAGER]).await?;
        let code = invitation["code"].as_str().unwrap_or_default();
        officers::activate(&system.plan, MANAGER, code).await?;
    }
    Ok(fs::write(system.plan.training_mark(), "")?)
}

/// Holds both rounds, and writes the teachers' sign-ins to a file.
pub(super) async fn hold(plan: &Plan) -> Result<()> {
    let bank = share_bank(plan).await?;
    approve(plan).await?;
    let list = plan.data.join("training-teachers.csv");
    fs::write(&list, teachers())?;
    let import = ["programme", "import", PROGRAMME, &list.to_string_lossy()];
    officers::ask(plan, MANAGER, &import).await?;
    let title = format!("{TITLE}, pre-test");
    sit(plan, 0, &["--bank", &bank, "--title", &title, "--minutes=30"]).await?;
    let teachers = sit(plan, 1, &[]).await?;
    let mut codes = csv::Writer::from_path(plan.training_codes())?;
    codes.write_record(["number", "name", "district", "access_code", "link"])?;
    for (who, _, link) in teachers {
        codes.write_record([
            who.candidate.to_string(),
            who.name,
            who.district,
            who.access_code,
            link,
        ])?;
    }
    Ok(codes.flush()?)
}

/// Has the officers approve the programme, and a certificate for whoever has 70 % in the post-test.
async fn approve(plan: &Plan) -> Result<()> {
    let ask = async |command: &[&str]| officers::ask(plan, MANAGER, command).await;
    if rows(&ask(&["programme", "list"]).await?).is_empty() {
        let flags = [
            "--name",
            PROGRAMME,
            "--manager",
            MANAGER,
            "--districts",
            TRAINING.0,
        ];
        officers::both(plan, &[&["programme", "add", TITLE], &flags[..]].concat()).await?;
    }
    if ask(&["programme", "certificates", "show", PROGRAMME]).await?["rule"].is_null() {
        let rule = ["--title", TITLE, "--hours=30", "--sat=1", "--at-least=2=70"];
        officers::both(
            plan,
            &[&["programme", "certificates", "rule", PROGRAMME], &rule[..]].concat(),
        )
        .await?;
    }
    Ok(())
}

/// Returns the shared bank's paper.
async fn share_bank(plan: &Plan) -> Result<String> {
    let [first, second] = officers::NAMES;
    let listed = async || anyhow::Ok(officers::ask(plan, first, &["paper", "banks"]).await?[0].clone());
    if listed().await?.is_null() {
        let file = plan.data.join("training-bank.csv");
        fs::write(&file, sample::PAPER)?;
        let file = file.to_string_lossy();
        officers::ask(plan, first, &["paper", "share", &file, "--title", TITLE, "--yes"]).await?;
    }
    let bank = listed().await?;
    if let Some(request) = bank["request"].as_str() {
        officers::ask(plan, second, &["approval", "approve", request]).await?;
    }
    Ok(bank["papers"][0]
        .as_str()
        .context("a bank has no paper")?
        .to_owned())
}

fn teachers() -> String {
    let mut csv = String::from("Staff number,Name,Trainer,Block\n");
    for index in 1..=KNOWN.len() {
        let block = ["Karad", "Wai"][index % 2];
        // Writing to a string cannot fail.
        let _ = writeln!(
            csv,
            "STR{index:04},{},{block} trainer,{block}",
            sample::name(1, 60 + index)
        );
    }
    csv
}

/// Plans a round, lets the teachers sit it, and waits until its tests have shown the marks by themselves. `index` counts the
/// rounds from 0. Returns the teachers in the order of the list, each with their sitting and their link.
async fn sit(plan: &Plan, index: usize, flags: &[&str]) -> Result<Vec<(SignIn, SittingId, String)>> {
    let ask = async |command: &[&str]| officers::ask(plan, MANAGER, command).await;
    let round = (index + 1).to_string();
    if rows(&ask(&["round", "list", PROGRAMME]).await?["rounds"]).len() <= index {
        ask(&[
            &["round", "plan", PROGRAMME, "--slot=Morning=now", "--yes"],
            flags,
        ]
        .concat())
        .await?;
    }
    let mut has_sat = false;
    for _ in 0..POLLS_MAX {
        let row = ask(&["round", "show", PROGRAMME, &round]).await?;
        let teachers = async || sign_ins(&ask(&["round", "slips", PROGRAMME, &round]).await?);
        if row["stage"] == "done" {
            return teachers().await;
        }
        if !has_sat && row["planning"].is_null() && row["stage"] == "under-way" {
            let teachers = teachers().await?;
            let sittings = teachers.iter().zip(KNOWN).map(|((who, sitting, _), known)| {
                scripted::sit(plan, who, *sitting, published::answers(known[index]))
            });
            futures::future::try_join_all(sittings).await?;
            has_sat = true;
        }
        tokio::time::sleep(PAUSE).await;
    }
    bail!(
        "round {round} shows no marks: {}",
        ask(&["round", "show", PROGRAMME, &round]).await?
    )
}

fn sign_ins(found: &Value) -> Result<Vec<(SignIn, SittingId, String)>> {
    let sign_in = |slip: &Value| {
        let who = SignIn {
            candidate: serde_json::from_value(slip["number"].clone())?,
            name: serde_json::from_value(slip["name"].clone())?,
            district: TRAINING.0.to_owned(),
            access_code: serde_json::from_value(slip["access_code"].clone())?,
        };
        let link = slip["link"].as_str().unwrap_or_default().to_owned();
        Ok((who, serde_json::from_value(slip["sitting"].clone())?, link))
    };
    let slips = rows(&found["groups"])
        .iter()
        .flat_map(|group| rows(&group["slips"]));
    let mut all: Vec<_> = slips.map(sign_in).collect::<Result<_>>()?;
    all.sort_by_key(|(who, ..)| who.candidate);
    Ok(all)
}
