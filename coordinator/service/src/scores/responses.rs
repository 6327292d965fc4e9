//! What every scored candidate gave for every item, and what it brought.

use std::sync::Arc;

use daemon::blocking::ChunkError;
use import::spreadsheet::Writer;
use ops_api::{Download, tables::RESPONSES};
use papers::scoring::{ItemScore, Verdict, decode_items};
use protocol::{
    ids::{CandidateId, ItemNo},
    merge::Register,
};
use state::ScoreSetKey;

use crate::{
    Service, ServiceError, blocking,
    scoring::{score_pages, scorer, scripts::Scripts},
};

/// Candidates of one page: 1,000 items each are a few megabytes.
const CANDIDATES: usize = 50;

/// As CSV: a row for each candidate and item, whether it has a response or not.
pub(super) async fn csv(service: &Service, set: ScoreSetKey) -> Result<Download, ServiceError> {
    let (key, _) = scorer::answer_key(
        &service.centre,
        &service.cluster_key,
        set.sitting,
        Some(set.key_version),
    )?;
    let attempts = Arc::new(service.centre.load_counted(set.sitting).await?);
    let warnings = service.score_warnings(set).await?;
    let scripts = Scripts::new(&attempts, &service.cluster_key, &key);
    let pages = score_pages::pages(&service.centre, set, CANDIDATES)?;
    let chunks = pages.map(move |scores| {
        let numbers: Vec<CandidateId> = scores.iter().map(|row| row.candidate).collect();
        let counting = attempts.read(|_, attempts| attempts.counting_of(&numbers, set.policy));
        let mut csv = Writer::default();
        for (candidate, attempt) in &counting {
            let Some(score) = scores.iter().find(|row| row.candidate == *candidate) else {
                continue;
            };
            let reasons = attempts.read(|_, attempts| attempts.reasons(*candidate, set.policy));
            let counting = attempt.counting(set.policy);
            for (item, score) in decode_items(&score.items)? {
                write_item(
                    &mut csv,
                    &scripts,
                    *candidate,
                    item,
                    &score,
                    counting.register(item),
                )?;
                csv.cell(&reasons.get(&item).map_or("", String::as_str))?;
                csv.end_row()?;
            }
        }
        Ok(csv.finish()?)
    });
    Ok(blocking::csv(RESPONSES.header(), chunks).with_warnings(set.sitting, &warnings))
}

/// All cells of [`RESPONSES`] but the last.
fn write_item(
    csv: &mut Writer,
    scripts: &Scripts,
    candidate: CandidateId,
    item: ItemNo,
    score: &ItemScore,
    register: Option<&Register>,
) -> Result<(), ChunkError> {
    let version = register.and_then(|register| match register.versions.as_slice() {
        [only] => Some(only),
        _ => None,
    });
    let response = version.and_then(|version| version.content.response.as_ref());
    let script = response
        .filter(|_| scripts.item(item).is_some())
        .map(|response| scripts.name(candidate, item, response).to_string());
    let response = response.map(serde_json::to_string).transpose()?;
    csv.cells(&[&candidate, &item, &verdict(score.verdict), &score.marks_text()])?;
    csv.cell(&response.unwrap_or_default())?;
    // An answer sheet has neither.
    match version.filter(|version| version.at.0 != 0) {
        Some(version) => csv.cells(&[&version.at.0, &u8::from(version.content.marked)])?,
        None => csv.cells(&[&"", &""])?,
    }
    Ok(csv.cell(&script.unwrap_or_default())?)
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
