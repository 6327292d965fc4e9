//! A small exam that five candidates have sat at a real node, and the board's commands from its closing on.
//!
//! The key of [`DISPUTED`] is wrong. Candidates 1 and 2 have 5 of 10 marks with it, and pass with 6 once it is corrected.

use std::fmt::Write;

use anyhow::{Context, Result, ensure};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use exams::portal::Ground;
use local::teacher::{Given, submission_id};
use portal::api::{NewEvidence, NewObjection};
use protocol::{
    ids::{ItemNo, OptionId, SittingId},
    response::Response,
};
use serde_json::Value;

use super::Portal;
use crate::{
    cluster::{Cluster, until},
    crowd::{self, RETRY_LIMIT, SignIn},
    oracle,
};

/// Its key says Krishna, and everybody has chosen Godavari, which is option 1.
pub const DISPUTED: ItemNo = ItemNo(3);

/// What [`uphold`] tells those who objected.
pub const ANSWER: &str = "Godavari is right. The key is corrected.";

/// What candidate 1 attaches.
pub const EVIDENCE: &[u8] = b"%PDF-1.4\nPage 12 of the geography textbook for class nine\n%%EOF\n";

/// Of candidates 1 to 5: the name, the medium, and the chosen option of each question, or 0 for none.
pub const PEOPLE: [(&str, &str, [u8; 10]); 5] = [
    ("आशा काळे", "mr", [1, 2, 1, 3, 2, 1, 1, 2, 1, 0]),
    ("عائشہ شیخ", "ur", [1, 2, 1, 3, 2, 1, 2, 3, 3, 0]),
    ("Om Patil", "en", [1, 2, 1, 3, 2, 1, 3, 1, 2, 3]),
    ("Ravi More", "mr", [2, 2, 1, 3, 1, 2, 1, 0, 0, 0]),
    ("Ila Joshi", "en", [1, 2, 1, 3, 2, 1, 3, 1, 1, 1]),
];

/// Everybody's.
pub const MOTHERS_NAME: &str = "Sulochana";

/// Ten questions in English, Marathi and Urdu, as `paper import` takes them.
pub const PAPER: &str = include_str!("sample.csv");

/// The exam `tet` with the paper `1v1`, in Pune.
pub struct Sample {
    /// In the order of [`PEOPLE`].
    pub sign_ins: Vec<SignIn>,
}

impl Sample {
    /// Runs the exam up to its closing, which is left in the cluster's folder `tet-closing`. The cluster must have no officers yet.
    pub async fn closed(cluster: &Cluster) -> Result<Self> {
        let contact = [
            "--telephone",
            "020 0000 0000",
            "--email",
            "help@council.example",
            "--privacy-en",
            "Only for this exam.",
            "--privacy-mr",
            "फक्त या परीक्षेसाठी.",
        ];
        cluster
            .ctl(
                &[
                    &["board", "set", "--name", "State Council of Examination"][..],
                    &contact,
                ]
                .concat(),
            )
            .await?;
        Self::closed_without_board(cluster).await
    }

    /// Does the same without entering the board's details, for which 0.5.0 has no command.
    pub async fn closed_without_board(cluster: &Cluster) -> Result<Self> {
        let mut applicants = String::from("number,name,mothers_name,district,category,medium\n");
        for ((name, medium, _), number) in PEOPLE.iter().zip(1..) {
            writeln!(applicants, "{number},{name},{MOTHERS_NAME},pune,OPEN,{medium}")?;
        }
        let sign_ins = register(cluster, "tet", "Teacher Eligibility Test", &applicants).await?;
        let paper = crowd::import_paper(cluster, "paper.csv", PAPER).await?;
        let sitting = open(cluster, "tet", &paper, &sign_ins).await?;
        for (sign_in, (.., choices)) in sign_ins.iter().zip(&PEOPLE) {
            sit(cluster, sign_in, sitting, choices).await?;
        }
        close(cluster, "tet").await?;
        Ok(Self { sign_ins })
    }

    /// In publication 1, candidates 1 and 2 object to [`DISPUTED`], the first with [`EVIDENCE`]. Candidate 4 objects to question 1, with markup.
    pub async fn objects(&self, portal: &Portal) -> Result<()> {
        let all = [
            (0, DISPUTED, "पाठ्यपुस्तकानुसार गोदावरी सर्वात लांब नदी आहे.", 1),
            (1, DISPUTED, "کتاب کے مطابق گوداوری سب سے لمبا دریا ہے۔", 1),
            (3, ItemNo(1), "It is Nagpur in winter '><u id=x>{count}&amp;", 2),
        ];
        for (place, item, text, option) in all {
            let mut objection = objection(text, option);
            if place == 0 {
                objection.evidence = NewEvidence::File(STANDARD.encode(EVIDENCE));
            }
            portal
                .visitor(&self.sign_ins[place])
                .object("tet", 1, item, &objection)
                .await?;
        }
        Ok(())
    }
}

/// A new objection without evidence, which holds this option to be right.
pub fn objection(text: &str, option: u8) -> NewObjection {
    NewObjection {
        ground: Ground::WrongKey,
        proposed: Some(Response::Choice(OptionId(option))),
        text: text.into(),
        evidence: NewEvidence::None,
        replaces: None,
    }
}

/// Runs a command of `parikshactl` whose words have no spaces. `@name` is a file in the cluster's folder.
pub async fn ctl(cluster: &Cluster, line: &str) -> Result<Value> {
    let word = |word: &str| match word.strip_prefix('@') {
        Some(name) => cluster.path(name).display().to_string(),
        None => word.to_owned(),
    };
    let words: Vec<_> = line.split_whitespace().map(word).collect();
    cluster
        .ctl(&words.iter().map(String::as_str).collect::<Vec<_>>())
        .await
}

/// Creates an exam whose pass mark is 60 %, and imports its applicants. Gives the sign-ins of those who are new.
pub async fn register(cluster: &Cluster, exam: &str, title: &str, applicants: &str) -> Result<Vec<SignIn>> {
    cluster.ctl(&["exam", "create", exam, "--title", title]).await?;
    cluster.file("applicants.csv", applicants)?;
    // Release 0.5.0 has the command only under this name.
    let noun = if cluster.program == *crate::binary::pariksha() {
        "candidate"
    } else {
        "roster"
    };
    ctl(
        cluster,
        &format!("{noun} import @applicants.csv --exam {exam} --codes @{exam}-codes.csv"),
    )
    .await?;
    cluster.file("rules.toml", "pass = \"60%\"\nrounding = \"exact\"\n")?;
    ctl(cluster, &format!("exam rules {exam} @rules.toml")).await?;
    sign_ins(cluster, &format!("{exam}-codes.csv"))
}

/// Reads a file of access codes in the cluster's folder. If it names no districts, everybody is in Pune.
pub fn sign_ins(cluster: &Cluster, name: &str) -> Result<Vec<SignIn>> {
    let sign_in = |row: csv::Result<std::collections::BTreeMap<String, String>>| {
        let row = row?;
        Ok(SignIn {
            candidate: row["number"].parse()?,
            code: row["access_code"].clone(),
            district: row.get("district").map_or("pune", String::as_str).into(),
        })
    };
    csv::Reader::from_path(cluster.path(name))?
        .into_deserialize()
        .map(sign_in)
        .collect()
}

/// Opens the exam's only sitting, and waits until these candidates can start it.
pub async fn open(cluster: &Cluster, exam: &str, paper: &str, sign_ins: &[SignIn]) -> Result<SittingId> {
    let sitting = crowd::open_paper(cluster, exam, paper, "60m").await?;
    crowd::wait_until_startable(cluster, sign_ins, sitting).await?;
    Ok(sitting)
}

/// Chooses these options for the questions from 1 on, and hands in. 0 leaves a question unanswered.
pub async fn sit(cluster: &Cluster, sign_in: &SignIn, sitting: SittingId, choices: &[u8]) -> Result<()> {
    let mut client = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    let started = client.start_with_retry(sitting, RETRY_LIMIT).await?;
    let chosen = (1..).zip(choices).filter(|(_, option)| **option != 0);
    let given = chosen.zip(started.next_seq..).map(|((item, option), seq)| Given {
        item: ItemNo(item),
        seq,
        response: Some(Response::Choice(OptionId(*option))),
        marked: false,
    });
    let saved = client
        .save_with_retry(&given.collect::<Vec<_>>(), RETRY_LIMIT)
        .await?;
    ensure!(saved.refused.is_empty(), "{saved:?}");
    let submission = submission_id(&mut rand::rng());
    client.submit_with_retry(&submission, RETRY_LIMIT).await?;
    Ok(())
}

/// Closes an exam that everybody has handed in. The closing is left in the cluster's folder `EXAM-closing`.
pub async fn close(cluster: &Cluster, exam: &str) -> Result<()> {
    oracle::all_is_delivered(cluster).await?;
    ctl(cluster, &format!("exam close {exam} --out @{exam}-closing"))
        .await
        .map(drop)
}

/// Gives the new publication's number. `stage` may go on with further flags. No portal gets it until [`show`].
pub async fn publish(cluster: &Cluster, exam: &str, stage: &str) -> Result<u32> {
    let before = ctl(cluster, &format!("exam publications {exam}")).await?;
    let number = before.as_array().context("no list of publications")?.len() + 1;
    ctl(
        cluster,
        &format!("exam publish {exam} --stage {stage} --out @{exam}-{number}"),
    )
    .await?;
    Ok(u32::try_from(number)?)
}

/// Schedules a publication with these flags, and waits until the portals have it. Without `--at` it is live then.
pub async fn show(cluster: &Cluster, exam: &str, number: u32, flags: &str) -> Result<()> {
    ctl(cluster, &format!("portal schedule {exam} {number} {flags}")).await?;
    in_step(cluster).await
}

/// Waits until each portal with a line has every file, and the centre has its objections.
pub async fn in_step(cluster: &Cluster) -> Result<()> {
    let output = cluster
        .ctl_output(&["portal", "status", "--wait", "--timeout", "2m"])
        .await?;
    let said = [output.stdout, output.stderr].concat();
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&said));
    Ok(())
}

/// Accepts the objections to [`DISPUTED`] with [`ANSWER`], and corrects the key by them.
pub async fn uphold(cluster: &Cluster) -> Result<()> {
    let question = format!("1v1:{DISPUTED}");
    let answer = [
        "objection",
        "answer",
        "tet",
        "1",
        "--question",
        &question,
        "--key",
        "A",
        "--text",
        ANSWER,
    ];
    until("the objections are collected", async || {
        cluster.ctl(&answer).await
    })
    .await?;
    ctl(cluster, "objection correct tet 1 1v1 --yes").await.map(drop)
}
