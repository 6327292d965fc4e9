//! What the board must declare about each candidate, in whole numbers and without the crate `results`.

use std::{collections::BTreeMap, io::Read};

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use super::tables::each_row;
use crate::{
    model::{Candidate, Model, QUESTIONS, is_annulled, is_awarded},
    report::{Metrics, figures},
};

const WITHHELD: &str = "withheld";
const CANCELLED: &str = "cancelled";

/// How far the board has come.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd)]
pub(crate) enum Phase {
    /// There is no pass mark yet.
    Closed,
    /// The rules are set.
    Ruled,
    /// Questions are dropped by medium, and some results are withheld.
    Final,
    /// Some attempts are annulled, some candidates are awarded a mark, and ties go by wrong answers and then by number.
    Revised,
}

/// One candidate's result. The withheld have a rank too, which is not declared.
#[derive(Debug)]
pub(crate) struct Expected {
    pub candidate: Candidate,
    pub total: u32,
    pub max: u32,
    pub rank: u32,
    needed: Option<u32>,
    status: &'static str,
}

/// By number.
pub(crate) fn expected(model: Model, phase: Phase) -> Vec<Expected> {
    let unranked = |index| {
        let candidate = model.candidate(index);
        let (total, max) = if phase >= Phase::Final {
            corrected(candidate)
        } else {
            (candidate.sheet().total(), QUESTIONS)
        };
        let total = max.min(total + u32::from(phase == Phase::Revised && is_awarded(index)));
        let needed = (phase != Phase::Closed).then(|| candidate.pass_percent() * max / 100);
        let status = match needed {
            _ if phase >= Phase::Final && model.is_withheld(index) => WITHHELD,
            _ if phase == Phase::Revised && is_annulled(index) => CANCELLED,
            Some(needed) if total >= needed => "qualified",
            Some(_) => "not-qualified",
            None => "scored",
        };
        Expected {
            candidate,
            total,
            max,
            rank: 0,
            needed,
            status,
        }
    };
    let mut all: Vec<_> = model.everybody().map(unranked).collect();
    if phase == Phase::Revised {
        rank_with_tie_breaks(&mut all);
        return all;
    }
    let mut shares: Vec<_> = all.iter().map(|one| (one.total, one.max)).collect();
    shares.sort_unstable_by(|one, other| (other.0 * one.1).cmp(&(one.0 * other.1)));
    for one in &mut all {
        one.rank = 1 + shares.partition_point(|(total, max)| total * one.max > one.total * max) as u32;
    }
    all
}

/// The sort is stable, so those who are still equal stay in the order of their numbers.
fn rank_with_tie_breaks(all: &mut [Expected]) {
    let wrong = |candidate: Candidate| {
        let answers = candidate.sheet().0.into_iter();
        answers
            .filter(|one| {
                one.choice.is_some() && !one.is_right() && !candidate.medium().dropped.contains(&one.item.0)
            })
            .count()
    };
    let ranked = all.iter_mut().filter(|one| !is_annulled(one.candidate.index));
    let mut ranked: Vec<_> = ranked.map(|one| (wrong(one.candidate), one)).collect();
    ranked.sort_by(|(own, one), (theirs, other)| {
        (other.total * one.max, own).cmp(&(one.total * other.max, theirs))
    });
    for (rank, (_, one)) in (1..).zip(ranked) {
        one.rank = rank;
    }
}

/// The total and the maximum without the questions that are dropped in their medium.
fn corrected(candidate: Candidate) -> (u32, u32) {
    let dropped = &candidate.medium().dropped;
    let counting = candidate
        .sheet()
        .0
        .into_iter()
        .filter(|answer| !dropped.contains(&answer.item.0));
    counting.fold((0, 0), |(total, max), answer| {
        (total + u32::from(answer.is_right()), max + 1)
    })
}

/// The CSV of `exam results`. Returns the number of rows.
pub(crate) fn list(model: Model, phase: Phase, table: impl Read) -> Result<u64> {
    let mut expected = expected(model, phase).into_iter();
    let names = [
        "number", "category", "medium", "status", "total", "max", "needed", "rank",
    ];
    let rows = each_row(
        table,
        names,
        |[number, category, medium, status, figures @ ..]| {
            let one = expected.next().context("a row too many")?;
            let id = one.candidate.id().to_string();
            let words = [
                id.as_str(),
                one.candidate.category(),
                one.candidate.medium().code,
                one.status,
            ];
            let declared = [Some(one.total), Some(one.max), one.needed, Some(one.rank)].map(|figure| {
                let declared = figure.filter(|_| ![WITHHELD, CANCELLED].contains(&one.status));
                declared.map_or_default(|figure| figure.to_string())
            });
            ensure!(
                [number, category, medium, status] == words.map(str::as_bytes)
                    && figures == declared.each_ref().map(String::as_bytes),
                "it should be {words:?} with {declared:?}"
            );
            Ok(())
        },
    )?;
    ensure!(expected.next().is_none(), "it ends after {rows} rows");
    Ok(rows)
}

/// The final publication's `results.jsonl`. Returns the number of lines.
pub(crate) fn leaves(model: Model, text: &str) -> Result<u64> {
    let (expected, count) = (expected(model, Phase::Final), text.lines().count());
    ensure!(count == expected.len(), "there are {count} results");
    for (line, one) in text.lines().zip(expected) {
        let leaf: Value = serde_json::from_str(line)?;
        let result = &leaf["result"];
        let is_right = if one.status == WITHHELD {
            result.is_null()
        } else {
            result["marks"] == json!({ "total": one.total.to_string(), "max": one.max.to_string() })
                && result["needed"] == json!(one.needed.map(|needed| needed.to_string()))
                && result["rank"] == one.rank
        };
        ensure!(
            is_right && leaf["candidate"] == one.candidate.id().0 && leaf["status"] == one.status,
            "{line} should be {one:?}"
        );
    }
    Ok(count as u64)
}

/// How many have each status in the final result.
pub(crate) fn counts(model: Model) -> BTreeMap<&'static str, u64> {
    let mut counts = BTreeMap::new();
    for one in expected(model, Phase::Final) {
        *counts.entry(one.status).or_default() += 1;
    }
    counts
}

/// Those lose marks who had a dropped question right, and nobody gains any.
pub(crate) fn preview(model: Model, preview: &Value) -> Result<Metrics> {
    let candidates = model.everybody().map(|index| model.candidate(index));
    let lose = candidates
        .filter(|one| corrected(*one).0 < one.sheet().total())
        .count();
    let counts = ["gain", "lose", "same"].map(|name| preview["sittings"][0][name].clone());
    let expected = [0, lose, model.everybody().len() - lose];
    ensure!(
        counts == expected.map(Value::from),
        "gain, lose and same are {counts:?}, not {expected:?}"
    );
    Ok(figures([("lose", lose as u64)]))
}
