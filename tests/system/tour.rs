//! The sample of `cargo run` over several starts: its exams, its printed sign-ins, its portal and its school.
//! `tests/browser/console/tour.mjs` follows the README's tour through it.

use std::{collections::BTreeMap, fs, time::Duration};

use anyhow::{Context, Result, ensure};
use local::{demo::plan::NodePlan, teacher::Client};
use serde_json::{Value, json};
use tests::{
    binary::Release,
    cluster::{Cluster, until},
    crowd::{self, SignIn},
};

/// The portal's address and its two sign-ins, from the last welcome.
fn printed(cluster: &Cluster) -> Result<(String, Vec<String>)> {
    let words = fs::read_to_string(cluster.path("system.log"))?;
    let (_, rest) = words
        .rsplit_once("sign in to the portal at ")
        .context("the welcome names no portal")?;
    let sign_in = |line: &str| {
        let mut words = line.split_whitespace().rev();
        let (code, number) = (words.next()?, words.next()?);
        Some(format!("Candidate {number} {}", code.replace('-', "")))
    };
    let url = rest.lines().next().unwrap_or_default().to_owned();
    Ok((url, rest.lines().skip(3).take(2).filter_map(sign_in).collect()))
}

async fn read(url: &str, sign_in: &str) -> Result<Value> {
    let request = Client::http(None)?.get(url).header("Authorization", sign_in);
    Ok(request.send().await?.error_for_status()?.json().await?)
}

/// Waits for the line that ends the work in the background, and fails if that work did. It has time limits of its own.
pub(crate) async fn wait_for_the_sample(cluster: &Cluster) -> Result<()> {
    loop {
        let words = fs::read_to_string(cluster.path("system.log"))?;
        let is_last =
            |line: &&str| line.starts_with("The sample's exams are") || line.starts_with("The sample is not");
        if let Some(line) = words.lines().rfind(is_last) {
            ensure!(line.contains("sign-ins work now"), "{line}");
            return Ok(());
        }
        cluster.process_ids().await?;
        tokio::time::sleep(Duration::from_millis(250)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_tour_ends_at_a_portal_with_a_published_sample_even_after_an_interrupted_start() -> Result<()> {
    let mut cluster = Cluster::whole().sample_with_portal().start().await?;
    until("the first exam of the background is planned", async || {
        let sittings = cluster.ctl(&["sitting", "list"]).await?.to_string();
        sittings.find("essay").context("not yet")
    })
    .await?;
    let newcomer = sign_in_of(&cluster, "access-codes.csv", "200001")?;
    for officer in ["controller.token", "secretary.token"] {
        let token = cluster.path(officer).display().to_string();
        let cancel = ["sitting", "change", "1", "--cancel", "--reason=Flood", "--yes"];
        cluster
            .ctl(&[&cancel[..], &["--token-file", &token]].concat())
            .await?;
    }
    cluster.restart_elsewhere().await?;
    wait_for_the_sample(&cluster).await?;
    there_is_an_exam_at_each_stage(&cluster, &newcomer).await?;

    let (url, sign_ins) = printed(&cluster)?;
    let me = format!("{url}/api/v1/me");
    let spring = &read(&me, &sign_ins[0]).await?[0];
    assert_eq!(spring["result"]["status"], "qualified", "{spring}");
    assert_eq!(
        spring["result"]["before"]["marks"]["total"], "17",
        "she needs 18: {spring}"
    );
    assert_eq!(spring["objections"][0]["answer"]["is_accepted"], true, "{spring}");
    let certificate = read(&format!("{me}/spring/certificate"), &sign_ins[0]).await?;
    assert_eq!(certificate["check"]["status"], "stands");

    let sheet = read(&format!("{me}/autumn/sheet"), &sign_ins[1]).await?;
    assert_eq!(sheet["questions"].as_array().map(Vec::len), Some(30));
    let objection = json!({ "ground": "wrong-key", "text": "It is the Godavari.", "evidence": "none" });
    let request = Client::http(None)?
        .put(format!("{me}/autumn/objections/1/8"))
        .json(&objection);
    request
        .header("Authorization", &sign_ins[1])
        .send()
        .await?
        .error_for_status()?;
    cluster.ctl(&["portal", "status", "--wait"]).await?;
    assert_eq!(
        as_officer(&cluster, &["objection", "list", "autumn", "1"]).await?[0]["item"],
        8
    );

    let status = String::from_utf8(cluster.local(&["status"]).await?.stdout)?;
    assert!(
        status.contains("portal: running") && status.contains(&url),
        "{status}"
    );
    the_programme_has_held_both_rounds(&cluster, &me).await?;
    the_school_has_its_own_nodes(&cluster).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_system_with_the_sample_by_batch_keeps_it_and_gets_no_other() -> Result<()> {
    let Some(archive) = Release::Format4.data()? else {
        return Ok(());
    };
    let mut cluster = Cluster::whole().released_data(&archive).start().await?;
    let listed = async |cluster: &Cluster| {
        let sittings: Vec<Value> = serde_json::from_value(cluster.ctl(&["sitting", "list"]).await?)?;
        let titles: Vec<Value> = sittings.iter().map(|row| row["title"].clone()).collect();
        anyhow::Ok((titles, cluster.ctl(&["paper", "list"]).await?))
    };
    let before = listed(&cluster).await?;
    assert_eq!(before.0[0], "Sample sitting");
    cluster.restart_elsewhere().await?;
    assert_eq!(listed(&cluster).await?, before);
    let links = String::from_utf8(cluster.local(&["console"]).await?.stdout)?;
    assert_eq!(links.matches("#session=").count(), 2, "{links}");
    Ok(())
}

fn sign_in_of(cluster: &Cluster, file: &str, number: &str) -> Result<SignIn> {
    let mut codes = csv::Reader::from_path(cluster.path(file))?;
    let rows: Vec<BTreeMap<String, String>> = codes.deserialize().collect::<Result<_, _>>()?;
    let row = rows
        .iter()
        .find(|row| row["number"] == number)
        .with_context(|| format!("{file} lacks {number}"))?;
    Ok(SignIn {
        candidate: number.parse()?,
        code: row["access_code"].clone(),
        district: "pune".into(),
    })
}

async fn as_officer(cluster: &Cluster, command: &[&str]) -> Result<Value> {
    let token = cluster.path("controller.token").display().to_string();
    cluster.ctl(&[command, &["--token-file", &token]].concat()).await
}

fn url(node: &NodePlan) -> String {
    format!("http://localhost:{}", node.plain.port())
}

/// The running exam was cancelled before the last start, so another has taken its place, with the same sign-ins.
async fn there_is_an_exam_at_each_stage(cluster: &Cluster, newcomer: &SignIn) -> Result<()> {
    let sittings: Vec<Value> = serde_json::from_value(cluster.ctl(&["sitting", "list"]).await?)?;
    assert!(sittings.iter().all(|row| row["exam"].is_string()), "{sittings:?}");
    let sitting_at = async |name: &str, step: &str| {
        let exam = as_officer(cluster, &["exam", "show", name]).await?;
        ensure!(exam["step"] == step, "{exam}");
        Ok(exam["sittings"][0]["id"].to_string())
    };
    sitting_at("winter", "allot").await?;
    let running = sitting_at("aptitude-2", "running").await?.parse()?;
    crowd::wait_until_startable(cluster, std::slice::from_ref(newcomer), running).await?;
    let marking = as_officer(
        cluster,
        &["marks", "status", &sitting_at("essay", "closed").await?],
    )
    .await?;
    assert!(marking[0]["agreed"] == 47 && marking[0]["once"] == 3, "{marking}");
    Ok(())
}

async fn the_programme_has_held_both_rounds(cluster: &Cluster, me: &str) -> Result<()> {
    let token = cluster.path("manager.token").display().to_string();
    let ask = async |command: &[&str]| cluster.ctl(&[command, &["--token-file", &token]].concat()).await;
    let rounds = ask(&["round", "list", "training"]).await?["rounds"].take();
    for round in [&rounds[0], &rounds[1]] {
        assert!(
            round["tests_shown"] == 2 && round["counts"]["done"] == 8,
            "{rounds}"
        );
    }
    let certificates = ask(&["programme", "certificates", "show", "training"]).await?;
    assert!(certificates["rule"]["hours"] == 30, "{certificates}");
    let slip = &ask(&["round", "slips", "training", "2"]).await?["groups"][0]["slips"][0];
    let teacher = sign_in_of(cluster, "training-codes.csv", &slip["number"].to_string())?;
    let sign_in = format!(
        "Candidate {} {}",
        teacher.candidate,
        teacher.code.replace('-', "")
    );
    let shown = read(me, &sign_in).await?.to_string();
    assert!(
        shown.contains("pre-test") && shown.contains("post-test"),
        "{shown}"
    );
    Ok(())
}

async fn the_school_has_its_own_nodes(cluster: &Cluster) -> Result<()> {
    as_officer(cluster, &["exam", "allot", "winter"]).await?;
    let sign_in = sign_in_of(cluster, "exam-codes.csv", "800013")?;
    for node in cluster.plan.venue_nodes() {
        let client = crowd::signed_in_at(&url(&node), &sign_in).await?;
        until("the school has next week's sitting", async || {
            ensure!(client.sittings().await?.len() == 1, "not yet");
            Ok(())
        })
        .await?;
    }
    assert!(cluster.local(&["wan", "cut", "school"]).await?.status.success());
    Ok(())
}
