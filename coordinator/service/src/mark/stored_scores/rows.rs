//! Results as CSV and as JSON, page by page.

use std::iter;

use daemon::blocking::ChunkError;
use ops_api::{Download, ResultRow, download::JSON, tables::RESULTS};
use papers::{
    AnswerKey,
    scoring::{self, SectionScore, counts_of, decode_items},
};
use protocol::ids::CandidateId;
use state::{ScoreRow, ScoreSetKey};

use super::warnings::WarningCells;
use crate::{
    Service, ServiceError, blocking,
    mark::scoring::{score_pages, scorer},
    query::{self, CANDIDATES_AT_ONCE},
};

#[derive(Debug, Clone, Copy)]
pub(super) enum Format {
    Csv,
    Json,
}

pub(crate) struct Results {
    service: Service,
    set: ScoreSetKey,
    /// The answer key that the set was scored with, which defines the sections.
    key: AnswerKey,
    cells: WarningCells,
}

pub(super) async fn respond(
    service: Service,
    set: ScoreSetKey,
    format: Format,
) -> Result<Download, ServiceError> {
    let warnings = service.score_warnings(set).await?;
    let results = Results::new(service, set, WarningCells::of(&warnings))?;
    let download = blocking::run(move || match format {
        Format::Csv => csv(results),
        Format::Json => json(results),
    });
    Ok(download.await??.with_warnings(set.sitting, &warnings))
}

fn csv(results: Results) -> Result<Download, ServiceError> {
    let pages = score_pages::pages(&results.service.centre, results.set, CANDIDATES_AT_ONCE)?;
    let rows = pages.map(move |scores| scores.iter().map(|score| results.row(score).map(cells)).collect());
    Ok(blocking::table(RESULTS.header(), rows))
}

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
        row.outdated,
        row.warnings,
    ]
}

/// Streams the results as one JSON array, with one row per line.
fn json(results: Results) -> Result<Download, ServiceError> {
    let mut before = "\n";
    let pages = score_pages::pages(&results.service.centre, results.set, CANDIDATES_AT_ONCE)?;
    let rows = pages.map(move |scores| {
        let mut json = Vec::new();
        for score in &scores {
            json.extend_from_slice(before.as_bytes());
            serde_json::to_writer(&mut json, &results.row(score)?)?;
            before = ",\n";
        }
        Ok(json)
    });
    let array = iter::once(Ok(b"[".to_vec())).chain(rows);
    Ok(Download::new(JSON, array.chain(iter::once(Ok(b"]\n".to_vec())))))
}

impl Results {
    pub(crate) fn new(service: Service, set: ScoreSetKey, cells: WarningCells) -> Result<Self, ServiceError> {
        let (key, _) = scorer::answer_key(
            &service.centre,
            &service.cluster_key,
            set.sitting,
            Some(set.key_version),
        )?;
        Ok(Self {
            service,
            set,
            key,
            cells,
        })
    }

    /// Returns a candidate's row, or `None` if they have no score in the set. The scores must be loaded.
    pub(crate) fn row_of(&self, candidate: CandidateId) -> Result<Option<ResultRow>, ChunkError> {
        let score = self
            .service
            .centre
            .read(|state| state.score(self.set, candidate).cloned());
        score.map(|score| self.row(&score)).transpose()
    }

    fn row(&self, score: &ScoreRow) -> Result<ResultRow, ChunkError> {
        let items = decode_items(&score.items)?;
        let (counts, sections) = (counts_of(&items), scoring::sections(&self.key, &items));
        let below = sections.iter().filter(|section| section.is_below);
        let below: Vec<&str> = below.map(|section| section.name.as_str()).collect();
        let person = self.service.centre.read(|state| {
            let person = state.person(self.set.sitting, score.candidate)?;
            let district = query::district_name(state, person.district);
            Some((person.roll.to_owned(), person.name.to_owned(), district))
        });
        let (roll, name, district) = person.unwrap_or_default();
        Ok(ResultRow {
            candidate: score.candidate,
            roll,
            name,
            district,
            total: score.total.clone(),
            max: score.max.clone(),
            right: score.right,
            wrong: score.wrong,
            omitted: score.omitted,
            review: score.review,
            digest: score.digest.to_string(),
            key_version: self.set.key_version.0,
            policy: query::policy_name(self.set.policy).to_owned(),
            partial: counts.partial,
            unmarked: counts.unmarked,
            dropped: counts.dropped,
            bonus: counts.bonus,
            sections: section_totals(&sections),
            below_minimum: below.join("; "),
            outdated: self.cells.outdated.clone(),
            warnings: self.cells.warnings.clone(),
        })
    }
}

/// Encodes the totals by section as a JSON object. Returns an empty string for a paper without sections.
fn section_totals(sections: &[SectionScore]) -> String {
    let totals: serde_json::Map<String, serde_json::Value> = sections
        .iter()
        .map(|section| (section.name.clone(), section.total.normalize().to_string().into()))
        .collect();
    if totals.is_empty() {
        return String::new();
    }
    serde_json::Value::Object(totals).to_string()
}

#[cfg(test)]
mod tests {
    use import::spreadsheet;
    use ops_api::tables::Column;

    use super::*;

    #[test]
    fn the_header_line_names_the_members_of_a_row_in_their_order() {
        let row: ResultRow = serde_json::from_value(serde_json::json!({
            "candidate": 1, "roll": "R", "name": "N", "district": "D", "total": "-1.25", "max": "2", "right": 3,
            "wrong": 4, "omitted": 5, "review": 6, "digest": "d", "key_version": 7, "policy": "in-time-only",
            "partial": 8, "unmarked": 9, "dropped": 10, "bonus": 11, "sections": "S", "below_minimum": "B",
            "outdated": "O", "warnings": "W",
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
