//! The sample's training: the officers share a bank, and an examiner holds a pre-test and a post-test from it. Each step
//! first asks the centre whether it was done.

use std::{fmt::Write, fs, time::Duration};

use anyhow::{Context, Result, bail};
use serde_json::Value;

use super::rows;
use crate::demo::{
    officers::{self, EXAMINER},
    plan::{Plan, TRAINING},
    sample::{self, published},
    sign_ins::SignIn,
    simulation::scripted,
    system::System,
};

const BANK: &str = "Teaching aptitude training";
const PRE_TEST: &str = "test-training";
const POST_TEST: &str = "test-training-after";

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

/// The number of polls, two minutes in total, to wait for a test's marks.
const POLLS_MAX: usize = 240;
const PAUSE: Duration = Duration::from_millis(500);

/// Adds the training's district and its examiner, in a system that has no officers yet.
pub(super) async fn add_examiner(system: &mut System) -> Result<()> {
    let has = |list: &Value, name: &str| rows(list).iter().find(|row| row["name"] == name).cloned();
    if has(&system.ask(&["district", "list"]).await?, "Satara").is_none() {
        system.ask(&["district", "add", "Satara"]).await?;
    }
    let account = has(&system.ask(&["account", "list"]).await?, EXAMINER);
    if account.is_none() {
        system
            .ask(&[
                "account",
                "add",
                EXAMINER,
                "--examiner",
                "--districts",
                TRAINING.0,
            ])
            .await?;
    }
    if account.is_none_or(|row| row["active"] != true) {
        let invitation = system.ask(&["account", "invitation", EXAMINER]).await?;
        let code = invitation["code"].as_str().unwrap_or_default();
        officers::activate(&system.plan, EXAMINER, code).await?;
    }
    Ok(fs::write(system.plan.training_mark(), "")?)
}

/// Holds both tests, and writes the teachers' sign-ins to a file.
pub(super) async fn hold(plan: &Plan) -> Result<()> {
    let bank = share_bank(plan).await?;
    let list = plan.data.join("training-teachers.csv");
    fs::write(&list, teachers())?;
    let list = list.to_string_lossy();
    let title = format!("{BANK}, pre-test");
    sit(
        plan,
        (PRE_TEST, 0),
        &["--names", &list, "--bank", &bank, "--title", &title],
    )
    .await?;
    let title = format!("{BANK}, post-test");
    sit(plan, (POST_TEST, 1), &["--again", PRE_TEST, "--title", &title]).await?;
    let slips = officers::ask(plan, EXAMINER, &["test", "slips", PRE_TEST]).await?;
    let mut codes = csv::Writer::from_path(plan.training_codes())?;
    codes.write_record(["number", "name", "district", "access_code"])?;
    for who in sign_ins(&slips)? {
        codes.write_record([who.candidate.to_string(), who.name, who.district, who.access_code])?;
    }
    Ok(codes.flush()?)
}

/// Returns the shared bank's paper.
async fn share_bank(plan: &Plan) -> Result<String> {
    let [first, second] = officers::NAMES;
    let listed = async || anyhow::Ok(officers::ask(plan, first, &["paper", "banks"]).await?[0].clone());
    if listed().await?.is_null() {
        let file = plan.data.join("training-bank.csv");
        fs::write(&file, sample::PAPER)?;
        let file = file.to_string_lossy();
        officers::ask(plan, first, &["paper", "share", &file, "--title", BANK, "--yes"]).await?;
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
    let mut csv = String::from("Staff number,Name,Block\n");
    for index in 1..=KNOWN.len() {
        let block = ["Karad", "Wai"][index % 2];
        // Writing to a string cannot fail.
        let _ = writeln!(csv, "STR{index:04},{},{block}", sample::name(1, 60 + index));
    }
    csv
}

/// Creates a test, lets the teachers sit it, and waits until it has closed and shown the marks by itself. `round` is an
/// index into the rows of [`KNOWN`].
async fn sit(plan: &Plan, (name, round): (&str, usize), flags: &[&str]) -> Result<()> {
    let ask = async |command: &[&str]| officers::ask(plan, EXAMINER, command).await;
    let listed = ask(&["test", "list"]).await?;
    let known = rows(&listed["tests"]).iter().find(|row| row["name"] == name);
    if known.is_none_or(|row| {
        !matches!(
            row["step"].as_str(),
            Some("running" | "over" | "closing" | "closed")
        )
    }) {
        ask(&[
            &["test", "create", "--name", name, "--opens=now", "--minutes=30"],
            flags,
        ]
        .concat())
        .await?;
    }
    let test = ask(&["test", "show", name]).await?;
    if test["ending"]["step"] == "sit" {
        let sitting = serde_json::from_value(test["batches"][0]["sitting"].clone())?;
        let teachers = sign_ins(&ask(&["test", "slips", name]).await?)?;
        let sittings = teachers.iter().zip(KNOWN);
        let sittings =
            sittings.map(|(who, known)| scripted::sit(plan, who, sitting, published::answers(known[round])));
        futures::future::try_join_all(sittings).await?;
    }
    for _ in 0..POLLS_MAX {
        if ask(&["test", "show", name]).await?["ending"]["step"] == "done" {
            return Ok(());
        }
        tokio::time::sleep(PAUSE).await;
    }
    bail!(
        "{name} shows no marks: {}",
        ask(&["test", "show", name]).await?["ending"]
    )
}

fn sign_ins(slips: &Value) -> Result<Vec<SignIn>> {
    let sign_in = |slip: &Value| {
        Ok(SignIn {
            candidate: serde_json::from_value(slip["number"].clone())?,
            name: serde_json::from_value(slip["name"].clone())?,
            district: TRAINING.0.to_owned(),
            access_code: serde_json::from_value(slip["access_code"].clone())?,
        })
    };
    rows(slips).iter().map(sign_in).collect()
}
