//! A paper whose order is part of its meaning, from its file to the candidates; and the sealed paper read again.

use std::fmt::Write as _;

use anyhow::{Context, ensure};
use serde_json::{Value, json};
use tests::{cluster::Cluster, crowd};

use super::run;

const EXAM: &str = "in-order";
const APPLICANTS: &str = "number,name,district\n200001,Ravi Kale,pune\n200002,Sana Shaikh,pune\n";
const QUESTIONS: usize = 8;

/// Two candidates see questions and options as the file has them. Before that, the sealed paper is the file,
/// and nobody reads it.
pub(super) async fn nothing_is_shuffled(cluster: &Cluster) -> anyhow::Result<()> {
    let mut table = "key,stem,a,b,c,d\n".to_owned();
    for number in 1..=QUESTIONS {
        writeln!(table, "B,Question {number}?,first,second,third,fourth")?;
    }
    let file = cluster.file("in-order.csv", &table)?;
    let import = [
        "paper",
        "import",
        &file,
        "--title",
        "In order",
        "--keep-order",
        "all",
    ];
    let imported = cluster.ctl(&import).await?;
    let paper = imported["paper"].as_str().context("a paper")?;

    let compare = ["paper", "compare", paper, &file, "--keep-order", "all"];
    let same = cluster.ctl(&compare).await?;
    ensure!(same["differences"] == json!([]), "{same}");
    let other = cluster.file("other.csv", table.replacen("fourth", "4th", 1))?;
    let differs = cluster
        .ctl_output(&["paper", "compare", paper, &other, "--keep-order", "all"])
        .await?;
    let told = String::from_utf8_lossy(&differs.stdout).into_owned();
    ensure!(
        differs.status.code() == Some(7) && told.contains("question 1: its options"),
        "{told}"
    );
    let out = cluster.path("exported.json");
    let export = ["paper", "export", paper, "--out", &out.to_string_lossy()];
    let early = cluster.ctl_output(&export).await?;
    ensure!(early.status.code() == Some(4), "nobody reads a sealed paper");

    let sign_ins = crowd::register(cluster, EXAM, APPLICANTS).await?;
    let sitting = crowd::open_paper(cluster, EXAM, paper, "60m").await?;
    cluster.ctl(&export).await?;
    let exported: Value = serde_json::from_slice(&std::fs::read(&out)?)?;
    ensure!(
        exported["key"].is_null() && exported["paper"]["items"].as_array().map(Vec::len) == Some(QUESTIONS),
        "the key stays at the centre while somebody may sit"
    );
    let in_order: Vec<Value> = (1..=QUESTIONS)
        .map(|item| json!({ "item": item, "kind": "choice", "options": [1, 2, 3, 4] }))
        .collect();
    crowd::wait_until_startable(cluster, &sign_ins, sitting).await?;
    for sign_in in &sign_ins {
        let seen = run(cluster, sign_in, "exam/order.mjs", &[]).await?;
        ensure!(
            seen == Value::Array(in_order.clone()),
            "{}: {seen}",
            sign_in.candidate
        );
    }
    Ok(())
}
