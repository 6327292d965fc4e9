//! Loads the sample into an empty system, with the same commands that a person would use. A system that contains
//! anything else is left unchanged.
//!
//! The sample has an exam at each stage of its life. The exam in `upcoming` is being prepared, the one in `running` can
//! be sat now, and those in `published` are closed. The programme in `training` has held two rounds.

pub(crate) mod published;
mod running;
mod staff;
mod training;
mod upcoming;

use std::fs;

use anyhow::Context;
use serde_json::Value;

use crate::demo::{officers, sample, system::System};

/// The board's name on admit cards and certificates.
const BOARD: &str = "Sample Council of Examination";

/// The flags of `board set` for the sample. The telephone number and the email address are fictitious.
const BOARD_DETAILS: [[&str; 2]; 7] = [
    ["--name", BOARD],
    ["--telephone", "020 0000 0000"],
    ["--email", "help@council.example"],
    [
        "--privacy-en",
        "The Council uses your details, photo and answers only to hold this exam and to confirm your certificate. Write to us to see or correct them.",
    ],
    [
        "--privacy-mr",
        "परिषद तुमची माहिती, फोटो आणि उत्तरे फक्त ही परीक्षा घेण्यासाठी आणि तुमचे प्रमाणपत्र पडताळण्यासाठी वापरते. ती पाहण्यासाठी किंवा दुरुस्त करण्यासाठी आम्हाला लिहा.",
    ],
    [
        "--privacy-hi",
        "परिषद आपकी जानकारी, फ़ोटो और उत्तरों का उपयोग केवल यह परीक्षा लेने और आपके प्रमाणपत्र की पुष्टि के लिए करती है। उन्हें देखने या सुधारने के लिए हमें लिखें।",
    ],
    [
        "--privacy-ur",
        "کونسل آپ کی معلومات، تصویر اور جوابات صرف یہ امتحان لینے اور آپ کی سند کی تصدیق کے لیے استعمال کرتی ہے۔ انہیں دیکھنے یا درست کرانے کے لیے ہمیں لکھیں۔",
    ],
];

fn rows(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// Runs a command that an engineer may not give. The operators' token can do so only until the sample has its officers.
pub(crate) async fn ask_as_board(system: &mut System, command: &[&str]) -> anyhow::Result<Value> {
    if officers::first_session(&system.plan).is_some() {
        officers::ask(&system.plan, officers::NAMES[0], command).await
    } else {
        system.ask(command).await
    }
}

async fn is_strict(system: &mut System) -> anyhow::Result<bool> {
    Ok(system.ask(&["whoami"]).await?["strict"] == true)
}

/// Returns whether the centre has no paper, sitting or candidate.
async fn has_no_content(system: &mut System) -> anyhow::Result<bool> {
    let has_candidates = |district: &Value| district["candidates"]["registered"].as_u64() > Some(0);
    Ok(rows(&system.ask(&["paper", "list"]).await?).is_empty()
        && rows(&system.ask(&["sitting", "list"]).await?).is_empty()
        && !rows(&system.ask(&["status"]).await?["districts"])
            .iter()
            .any(has_candidates))
}

async fn has_officers(system: &mut System) -> anyhow::Result<bool> {
    if is_strict(system).await? {
        return Ok(true);
    }
    // A system that an earlier version created lists no accounts until its upgrade is finished.
    if system.ask(&["upgrade", "show"]).await?["finished"] != true {
        system.ask(&["upgrade", "finish"]).await?;
    }
    let accounts = system.ask(&["account", "list"]).await?;
    let is_officer = |row: &Value| row["removed"] != true && rows(&row["roles"]).contains(&"officer".into());
    Ok(rows(&accounts).iter().any(is_officer))
}

/// Loads the sample into an empty system, resuming if an earlier start was interrupted. In a system that already has
/// the sample, it opens a new exam if the running one has ended. Returns whether it opened an exam. A newly opened
/// exam gets enough candidates for `teachers` simulated teachers.
pub async fn with_sample(system: &mut System, teachers: usize, say: &dyn Fn(&str)) -> anyhow::Result<bool> {
    let (unfinished, mark) = (
        system.plan.data.join("sample.unfinished"),
        system.plan.sample_mark(),
    );
    if has_no_content(system).await? && !has_officers(system).await? {
        fs::write(&unfinished, "")?;
        fs::write(&mark, "")?;
    }
    if !mark.exists() {
        return Ok(false);
    }
    if !unfinished.exists() {
        return Ok(running::reopen(system, teachers).await);
    }
    fill(system, teachers, say).await?;
    published::prepare(&system.plan)?;
    fs::write(system.plan.venue_mark(), "")?;
    fs::remove_file(unfinished)?;
    Ok(true)
}

async fn fill(system: &mut System, teachers: usize, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    if !has_officers(system).await? {
        system
            .ask(&[&["board", "set"], BOARD_DETAILS.as_flattened()].concat())
            .await?;
        say("planning today's exam, and releasing its paper");
        running::add(system, teachers).await?;
        say("registering applicants for next week's exam");
        upcoming::add(system).await?;
        say("adding a programme's manager, with a district of her own");
        training::add_manager(system).await?;
    }
    // Strict mode begins with the last step of `staff::add`.
    if !is_strict(system).await? {
        say("making the sample's accounts");
        staff::add(system).await?;
    }
    staff::confirm(&system.plan).await
}

/// Registers more sample candidates, if needed so that at least `teachers` of them have yet to sit.
pub async fn with_candidates(system: &mut System, teachers: usize, say: &dyn Fn(&str)) -> anyhow::Result<()> {
    if system.plan.sample_mark().exists() {
        running::with_candidates(system, teachers, say).await?;
    }
    Ok(())
}

/// Returns the exam's row in `exam list`, creating the exam first if necessary.
async fn ensure_exam(system: &mut System, name: &str, title: &str) -> anyhow::Result<Value> {
    let exams = system.ask(&["exam", "list"]).await?;
    match rows(&exams).iter().find(|row| row["name"] == name) {
        Some(row) => Ok(row.clone()),
        None => {
            ask_as_board(
                system,
                &["exam", "create", name, "--title", title, "--board", BOARD],
            )
            .await
        }
    }
}

/// Returns the row of the paper with this `title`. If there is none, it first imports the sample's questions under that
/// title.
async fn ensure_paper(system: &mut System, title: &str) -> anyhow::Result<Value> {
    let papers = system.ask(&["paper", "list"]).await?;
    if let Some(row) = rows(&papers).iter().find(|row| row["title"] == title) {
        return Ok(row.clone());
    }
    let name = title.to_lowercase().replace(' ', "-");
    let file = system.plan.data.join(name).with_extension("csv");
    fs::write(&file, sample::PAPER).context("a sample paper cannot be written")?;
    ask_as_board(
        system,
        &["paper", "import", &file.to_string_lossy(), "--title", title],
    )
    .await
}
