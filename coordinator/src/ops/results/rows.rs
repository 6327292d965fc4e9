//! Results as CSV and as JSON, page by page.

use std::iter;

use axum::response::Response;
use ops_api::{ResultRow, tables::RESULTS};
use papers::{
    AnswerKey,
    scoring::{self, counts_of, decode_items},
};
use state::{ScoreRow, ScoreSetKey};

use super::scored;
use crate::{
    ops::{Api, long, problem::Problem},
    pieces::PieceError,
    query::{self, CANDIDATES_AT_ONCE, ItemsRead},
    scorer,
};

/// The answer key that a set was scored by: it knows the sections.
pub(super) fn key(api: &Api, set: ScoreSetKey) -> Result<AnswerKey, Problem> {
    let (key, _) = scorer::answer_key(&api.centre, &api.cluster_key, set.sitting, Some(set.key_version))?;
    Ok(key)
}

/// As CSV.
pub(super) fn csv(api: Api, set: ScoreSetKey, key: AnswerKey) -> Result<Response, Problem> {
    let pages = scored::pages(&api.centre, set, CANDIDATES_AT_ONCE)?;
    let rows = pages.map(move |scores| {
        let rows = of(&api, &key, set, &scores)?;
        Ok(rows.into_iter().map(cells).collect())
    });
    Ok(long::table(RESULTS.header(), rows))
}

/// The cells in the order of [`RESULTS`].
fn cells(row: ResultRow) -> Vec<String> {
    vec![
        row.candidate.to_string(),
        row.roll,
        row.name,
        row.district,
        row.total,
        row.max,
        row.right.to_string(),
        row.wrong.to_string(),
        row.omitted.to_string(),
        row.review.to_string(),
        row.digest,
        row.key_version.to_string(),
        row.policy,
        row.partial.to_string(),
        row.unmarked.to_string(),
        row.dropped.to_string(),
        row.bonus.to_string(),
        row.sections,
        row.below_minimum,
    ]
}

/// One array.
pub(super) fn json(api: Api, set: ScoreSetKey, key: AnswerKey) -> Result<Response, Problem> {
    let mut before = "\n";
    let pages = scored::pages(&api.centre, set, CANDIDATES_AT_ONCE)?;
    let rows = pages.map(move |scores| {
        let mut json = Vec::new();
        for row in of(&api, &key, set, &scores)? {
            json.extend_from_slice(before.as_bytes());
            serde_json::to_writer(&mut json, &row)?;
            before = ",\n";
        }
        Ok(json)
    });
    let array = iter::once(Ok(b"[".to_vec())).chain(rows);
    Ok(long::answer(
        "application/json",
        array.chain(iter::once(Ok(b"]\n".to_vec()))),
    ))
}

fn of(
    api: &Api,
    key: &AnswerKey,
    set: ScoreSetKey,
    scores: &[ScoreRow],
) -> Result<Vec<ResultRow>, PieceError> {
    let items: Vec<ItemsRead> = scores
        .iter()
        .map(|score| read_items(key, score))
        .collect::<Result<_, _>>()?;
    Ok(api.centre.read(|state| {
        let pairs = scores.iter().zip(&items);
        pairs
            .map(|(score, items)| query::result_row(state, set, score, items))
            .collect()
    }))
}

fn read_items(key: &AnswerKey, score: &ScoreRow) -> Result<ItemsRead, PieceError> {
    let items = decode_items(&score.items)?;
    let sections = scoring::sections(key, &items);
    let below: Vec<&str> = sections
        .iter()
        .filter(|of| of.is_below)
        .map(|of| of.name.as_str())
        .collect();
    let totals: serde_json::Map<String, serde_json::Value> = sections
        .iter()
        .map(|of| (of.name.clone(), of.total.normalize().to_string().into()))
        .collect();
    Ok(ItemsRead {
        counts: counts_of(&items),
        below_minimum: below.join("; "),
        sections: if totals.is_empty() {
            String::new()
        } else {
            serde_json::Value::Object(totals).to_string()
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use import::spreadsheet;
    use ops_api::tables::Column;

    #[test]
    fn the_header_line_names_the_members_of_a_row_in_their_order() {
        let row: ResultRow = serde_json::from_value(serde_json::json!({
            "candidate": 1, "roll": "R", "name": "N", "district": "D", "total": "-1.25", "max": "2", "right": 3,
            "wrong": 4, "omitted": 5, "review": 6, "digest": "d", "key_version": 7, "policy": "in-time-only",
            "partial": 8, "unmarked": 9, "dropped": 10, "bonus": 11, "sections": "S", "below_minimum": "B",
        }))
        .unwrap();
        let mut csv = csv::Writer::from_writer(Vec::new());
        csv.serialize(&row).unwrap();
        let written = String::from_utf8(csv.into_inner().unwrap()).unwrap();
        let own = String::from_utf8(spreadsheet::rows([cells(row)]).unwrap()).unwrap();
        assert_eq!(
            written.lines().nth(1),
            own.lines().next(),
            "cells as serde writes them"
        );
        let header = written.lines().next().unwrap();
        assert_eq!(RESULTS.header(), format!("{header}\n").into_bytes());
        let cells = written.lines().nth(1).unwrap().split(',');
        for ((name, column), cell) in RESULTS.columns.iter().zip(cells) {
            let is_one = match column {
                Column::Text => true,
                Column::Whole => cell.parse::<i64>().is_ok(),
                Column::Decimal(_) => cell.parse::<f64>().is_ok(),
            };
            assert!(is_one, "{name}: {cell}");
        }
    }
}
