//! A paper with every kind of question that a page shows, sat in a real browser with the keyboard alone, in English and in
//! Marathi: what a screen reader gets says what is seen, the centre holds
//! exactly what was answered, and all three (page, node, centre) agree on its digest. Somebody else sits it by hand, as people do.

use std::{
    collections::BTreeMap,
    io::{Cursor, Write},
};

use anyhow::{Context, ensure};
use import::exported_paper::ExportedPaper;
use protocol::{
    digest,
    ids::{CandidateId, ItemNo},
    response::Response,
};
use serde_json::Value;
use tests::{
    binary::workspace,
    cluster::Cluster,
    crowd::{self, SignIn},
    oracle,
};
use zip::{ZipWriter, write::SimpleFileOptions};

use crate::{browser, staff::ops};

/// The kinds that the package in `tests/browser/kinds` has.
pub(crate) const KINDS: &str = "choice,select,parts,text,order,match,associate,gaps,hottext,hotspot,slider";

#[tokio::test(flavor = "multi_thread")]
async fn browser_answers_every_kind_with_the_keyboard_alone() -> anyhow::Result<()> {
    if !browser::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::builder()
        .districts(&["pune", "nagpur", "nashik"])
        .start()
        .await?;
    let sign_ins = crowd::enrol(&cluster, 2).await?;
    let file = cluster.file("kinds.json", in_two_languages()?)?;
    let imported = cluster
        .ctl(&["paper", "import", &file, "--title", "Every kind"])
        .await?;
    let paper = imported["paper"].as_str().context("a paper")?.to_owned();
    let sitting = crowd::open_paper(&cluster, crowd::EXAM, &paper, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let at = |district: &str| {
        let found = sign_ins.iter().find(|one| one.district == district);
        found.with_context(|| format!("{district} has a candidate"))
    };
    let (by_keys, by_hand, in_marathi) = (at("nagpur")?, at("pune")?, at("nashik")?);

    let second = |district: &str| {
        let found = sign_ins.iter().rfind(|one| one.district == district);
        found.with_context(|| format!("{district} has two candidates"))
    };
    let (by_keys_in_english, restless) = (second("nagpur")?, second("pune")?);

    let sitting = sitting.to_string();
    let settings = |language| [("PARIKSHA_KINDS", KINDS), ("PARIKSHA_LANGUAGE", language)];
    let with_keys = async {
        let script = "exam/kinds/kinds.mjs";
        // This reads each question in English too. Only the long form sits the paper again at an English page.
        let told = browser::run(&cluster, by_keys, script, &settings("mr")).await?;
        if !tests::is_full() {
            return anyhow::Ok((told, None));
        }
        let again = browser::run(&cluster, by_keys_in_english, script, &settings("en")).await?;
        Ok((told, Some(again)))
    };
    // It kills Pune's node, which nobody else needs meanwhile.
    let without_pause = browser::run(&cluster, restless, "exam/kinds/unsent.mjs", &[]);
    let ((told, again), unpaused) = tokio::try_join!(with_keys, without_pause)?;
    let typed = browser::run(&cluster, by_hand, "exam/kinds/typing.mjs", &[]).await?;
    let composed = browser::run(&cluster, in_marathi, "exam/kinds/marathi.mjs", &[]).await?;
    oracle::all_is_delivered(&cluster).await?;
    // The centre shows answers only in a closed exam, and the closing would wait for those who have not handed in.
    ops(
        &cluster,
        &format!("sitting change {sitting} --cancel --reason Over"),
    )
    .await?;
    cluster.ctl_with_retry(&["exam", "close", crowd::EXAM]).await?;
    let given = is_held(&cluster, &sitting, by_keys, &told).await?;
    ensure!(given.len() >= 10, "the browser answered only {given:?}");
    if let Some(again) = again {
        is_held(&cluster, &sitting, by_keys_in_english, &again).await?;
    }
    is_held(&cluster, &sitting, by_hand, &typed).await?;
    is_held(&cluster, &sitting, restless, &unpaused).await?;
    is_held(&cluster, &sitting, in_marathi, &composed).await?;
    let attempt = attempt_of(&cluster, &sitting, by_keys.candidate).await?;
    let digest = digest::of_responses(given.iter().map(|(item, response)| (*item, response))).to_string();
    for (who, said) in [("the page", &told["digest"]), ("the centre", &attempt["digest"])] {
        ensure!(
            said == digest.as_str(),
            "{who} has the digest {said}, not {digest}"
        );
    }
    println!(
        "{} items of every kind answered with the keyboard alone, digest {digest}",
        given.len()
    );
    Ok(())
}

/// The centre holds what the browser gave, to the character, and nothing else; gives that.
async fn is_held(
    cluster: &Cluster,
    sitting: &str,
    sign_in: &SignIn,
    told: &Value,
) -> anyhow::Result<BTreeMap<ItemNo, Response>> {
    let given = browser::responses(told)?;
    let attempt = attempt_of(cluster, sitting, sign_in.candidate).await?;
    let held = attempt["responses"].as_array().context("responses")?;
    let held = held.iter().filter(|row| !row["response"].is_null());
    let held: serde_json::Map<String, Value> = held
        .map(|row| (row["item"].to_string(), row["response"].clone()))
        .collect();
    let answered = given
        .iter()
        .map(|(item, response)| Ok((item.to_string(), serde_json::to_value(response)?)));
    let answered = answered.collect::<anyhow::Result<serde_json::Map<_, _>>>()?;
    ensure!(
        held == answered,
        "the centre holds {held:#?}, the browser gave {answered:#?}"
    );
    Ok(given)
}

async fn attempt_of(cluster: &Cluster, sitting: &str, candidate: CandidateId) -> anyhow::Result<Value> {
    let listed = cluster.ctl_output(&["attempt", "list", sitting]).await?;
    let text = String::from_utf8(listed.stdout)?;
    let attempts = text.lines().map(serde_json::from_str::<Value>);
    let attempts = attempts.collect::<Result<Vec<_>, _>>()?;
    let found = attempts
        .into_iter()
        .find(|attempt| attempt["candidate"] == candidate.0);
    found.with_context(|| format!("no attempt of {candidate} in:\n{text}"))
}

/// The package as a paper in English and Marathi. QTI has one language, so the other is added to the exported form.
pub(crate) fn in_two_languages() -> anyhow::Result<Vec<u8>> {
    let source = import::paper::Source {
        name: "kinds.zip",
        bytes: &package()?,
        format: None,
        language: "en",
        title: "Every kind",
    };
    let mut read = import::paper::read(source).map_err(|errors| anyhow::anyhow!("{errors}"))?;
    let marathi = std::fs::read(workspace().join("tests/browser/exam/kinds/kinds.mr.json"))?;
    let marathi: Vec<(String, String)> = serde_json::from_slice(&marathi)?;
    let mut items = serde_json::to_value(&read.paper.items)?;
    translate(&mut items, &marathi)?;
    read.paper.items = serde_json::from_value(items)?;
    read.paper.languages.push("mr".to_owned());
    for item in &mut read.paper.items {
        "Knowledge".clone_into(&mut item.section);
    }
    read.paper
        .name_section("Knowledge", [("mr".to_owned(), "सामान्य ज्ञान".to_owned())].into());
    Ok(serde_json::to_vec(&ExportedPaper::new(
        read.paper,
        Some(read.key),
    ))?)
}

/// Puts Marathi beside every English text, phrase by phrase.
fn translate(value: &mut Value, marathi: &[(String, String)]) -> anyhow::Result<()> {
    if let Some(english) = value.get("en") {
        let text = marathi
            .iter()
            .fold(english.to_string(), |text, (from, to)| text.replace(from, to));
        value["mr"] = serde_json::from_str(&text)?;
        return Ok(());
    }
    match value {
        Value::Array(all) => all.iter_mut().try_for_each(|one| translate(one, marathi)),
        Value::Object(all) => all.values_mut().try_for_each(|one| translate(one, marathi)),
        _ => Ok(()),
    }
}

/// The files of `tests/browser/kinds` as a package.
fn package() -> anyhow::Result<Vec<u8>> {
    let mut files: Vec<_> =
        std::fs::read_dir(workspace().join("tests/browser/kinds"))?.collect::<Result<_, _>>()?;
    files.sort_by_key(std::fs::DirEntry::file_name);
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for file in files {
        writer.start_file(file.file_name().to_string_lossy(), SimpleFileOptions::default())?;
        writer.write_all(&std::fs::read(file.path())?)?;
    }
    Ok(writer.finish()?.into_inner())
}
