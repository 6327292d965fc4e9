//! The end of a story: the old disks are imported, the exam is closed, and the officer chooses each last answer.

use std::{collections::BTreeMap, fs};

use anyhow::{Context, Result, ensure};
use exams::sheet::Sheet;
use protocol::{
    ids::{CandidateId, OptionId},
    response::Response,
};
use serde_json::{Value, json};
use tests::{
    cluster::{Cluster, until},
    one_pc::Pc,
    oracle,
    portal::sample::ctl,
};

use super::{
    class::{CANDIDATES, Class, EXAM, SITTING, responses},
    seen::{Case, Seen},
};

fn rows(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

pub(super) async fn import(pc: &Pc, lost: &[Pc], seen: &mut Seen) -> Result<()> {
    for old in lost {
        let file = old.data.with_extension("export");
        old.node(&format!("log export --out {}", file.display())).await?;
        let logs = ctl(&pc.board(), &format!("log import {}", file.display())).await?;
        let has_brought = rows(&logs).any(|log| log["before"] != log["after"]);
        seen.note_if(has_brought, Case::ImportedLog);
    }
    Ok(())
}

/// Checks that each sheet has the candidate's last answers, and that exactly those are scored in the end.
pub(super) async fn judge(board: &Cluster, class: &Class, seen: &mut Seen) -> Result<()> {
    let close = format!("exam close {EXAM} --out @closing");
    until("the exam is closed", async || ctl(board, &close).await).await?;
    let [_, sheets, _] = oracle::edition_files(&board.path("closing"), 1)?;
    let reviews = ctl(board, &format!("marks review {SITTING}")).await?;
    for line in fs::read_to_string(sheets)?.lines() {
        let sheet: Sheet = serde_json::from_str(line)?;
        let candidate = sheet.candidate;
        let on_sheet = sheet
            .attempts
            .first()
            .context("a sheet has no attempt")?
            .answers();
        let mut given = BTreeMap::<_, Vec<_>>::new();
        for answer in class
            .answers
            .iter()
            .filter(|answer| answer.candidate == candidate)
        {
            given
                .entry(answer.item)
                .or_default()
                .push(answer.response.clone());
        }
        ensure!(on_sheet.keys().all(|item| given.contains_key(item)), "{line}");
        for (item, all) in given {
            let (last, offered) = (
                &all[all.len() - 1],
                on_sheet.get(&item).map_or(&[None][..], Vec::as_slice),
            );
            ensure!(
                offered.contains(last) && offered.iter().all(|one| one.is_none() || all.contains(one)),
                "candidate {candidate} gave {all:?} to question {item}, and the sheet has {offered:?}"
            );
            if offered.len() > 1 {
                let is_case = |row: &&Value| row["candidate"] == candidate.0 && row["item"] == item.0;
                let case = rows(&reviews)
                    .find(is_case)
                    .with_context(|| format!("{line} lacks a review"))?;
                decide(board, case, last.as_ref()).await?;
            }
            seen.note_if(offered.len() > 1, Case::DecidedReview);
            seen.note_if(last.is_none(), Case::ClearedAnswer);
        }
    }
    last_answers_are_scored(board, class).await
}

async fn decide(board: &Cluster, case: &Value, wanted: Option<&Response>) -> Result<()> {
    let answer = rows(&case["answers"]).find(|answer| answer["response"] == json!(wanted));
    let id = answer.and_then(|answer| answer["id"].as_str());
    let id = id.with_context(|| format!("{wanted:?} is not offered: {case}"))?;
    let (candidate, item) = (&case["candidate"], &case["item"]);
    let decide = format!("marks decide {SITTING} {candidate} {item} --answer {id} --reason Lost");
    ctl(board, &decide).await.map(drop)
}

/// The totals count the last answers that are right, and the analysis of each question counts all of them.
async fn last_answers_are_scored(board: &Cluster, class: &Class) -> Result<()> {
    let results = oracle::results(board, EXAM, &[]).await?;
    ensure!(results.len() == CANDIDATES, "{results:?}");
    let mut given = BTreeMap::<_, u64>::new();
    for row in results {
        let last = responses(&class.answers, CandidateId(row["number"].parse()?));
        let right = last.values().filter(|one| **one == Response::Choice(OptionId(1)));
        ensure!(
            row["total"] == right.count().to_string(),
            "{last:?} are not what was scored: {row:?}"
        );
        for (item, response) in last {
            let Response::Choice(option) = response else {
                anyhow::bail!("{response:?} is no choice")
            };
            *given
                .entry(json!([item, option.0.to_string()]).to_string())
                .or_default() += 1;
        }
    }
    let analysis = ctl(board, &format!("sitting analyse {SITTING}")).await?;
    let mut scored = BTreeMap::new();
    for item in rows(&analysis["items"]) {
        ensure!(item["undecided"] == 0, "{item}");
        for one in rows(&item["given"]) {
            let count = one["candidates"].as_u64().context("a count")?;
            scored.insert(json!([item["item"], one["given"]]).to_string(), count);
        }
    }
    ensure!(scored == given, "{given:?} were given, and {scored:?} scored");
    Ok(())
}
