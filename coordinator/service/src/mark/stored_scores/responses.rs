//! Exports every scored candidate's response to every item, with its verdict and marks.

use std::{collections::BTreeMap, sync::Arc};

use daemon::blocking::ChunkError;
use import::spreadsheet::{EscapedCell, Writer};
use ops_api::{Download, tables::RESPONSES};
use papers::scoring::{ItemScore, Verdict, decode_item_list};
use protocol::{
    ids::{CandidateId, ItemNo},
    merge::Version,
};
use state::ScoreSetKey;

use super::pages::pages;
use crate::{
    Service, ServiceError, blocking,
    mark::{response_cell, scripts::Scripts, sitting_key},
};

/// The number of candidates per page. With 1,000 items each, a page has a few megabytes.
const CANDIDATES: usize = 50;

/// A cache of the encoded verdict and marks cells within one page. A paper has only a few distinct combinations.
#[derive(Default)]
struct ScoreCells(BTreeMap<(u8, u128), [EscapedCell; 2]>);

impl ScoreCells {
    fn of(&mut self, score: &ItemScore) -> &[EscapedCell; 2] {
        let key = (score.verdict as u8, u128::from_le_bytes(score.marks.serialize()));
        let cells = || [verdict(score.verdict), score.marks_text().as_str()].map(EscapedCell::new);
        self.0.entry(key).or_insert_with(cells)
    }
}

/// Streams the table as CSV, with a row for each candidate and item, whether or not it was answered.
pub(crate) async fn csv(service: &Service, set: ScoreSetKey) -> Result<Download, ServiceError> {
    let key = sitting_key::open(service, set.sitting, Some(set.key_version))?;
    let attempts = Arc::new(service.centre.load_counted(set.sitting).await?);
    let scripts = Scripts::new(&attempts, &service.cluster_key, &key);
    let pages = pages(&service.centre, set, CANDIDATES)?;
    let chunks = pages.map(move |scores| {
        let (mut csv, mut cells) = (Writer::default(), ScoreCells::default());
        for row in &scores {
            let candidate = row.candidate;
            let (answers, reasons) = attempts.read(|_, attempts| {
                let answers = attempts.decided(candidate, set.policy);
                (answers, attempts.reasons(candidate, set.policy))
            });
            let Some(answers) = answers else { continue };
            let mut answers = answers.iter().peekable();
            for (item, score) in decode_item_list(&row.items)? {
                while answers.next_if(|(answered, _)| *answered < item).is_some() {}
                let answer = answers.next_if(|(answered, _)| *answered == item);
                let [verdict, marks] = cells.of(&score);
                csv.number(candidate.0)
                    .number(item.0)
                    .escaped(verdict)
                    .escaped(marks);
                write_answer(&mut csv, &scripts, (candidate, item), answer.map(|(_, one)| one))?;
                match reasons.get(&item) {
                    Some(reason) => csv.text(reason),
                    None => csv.empty(),
                };
                csv.end_row()?;
            }
        }
        Ok(csv.finish()?)
    });
    Ok(blocking::csv(RESPONSES.header(), chunks))
}

/// Writes the columns `response` to `script` of a row of [`RESPONSES`].
fn write_answer(
    csv: &mut Writer,
    scripts: &Scripts,
    (candidate, item): (CandidateId, ItemNo),
    version: Option<&Version>,
) -> Result<(), ChunkError> {
    let response = version.and_then(|version| version.content.response.as_ref());
    response_cell::write(csv, response)?;
    // Answers that come from an answer sheet have neither a time nor the `marked` flag.
    match version.filter(|version| version.at.0 != 0) {
        Some(version) => csv.number(version.at.0).number(u8::from(version.content.marked)),
        None => csv.empty().empty(),
    };
    match response.filter(|_| scripts.item(item).is_some()) {
        Some(response) => csv.text(&scripts.name(candidate, item, response).to_string()),
        None => csv.empty(),
    };
    Ok(())
}

fn verdict(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Right => "right",
        Verdict::Wrong => "wrong",
        Verdict::Partial => "partial",
        Verdict::Omitted => "omitted",
        Verdict::Review => "review",
        Verdict::Dropped => "dropped",
        Verdict::Bonus => "bonus",
        Verdict::Unmarked => "unmarked",
    }
}
