//! Exports the totals of a set of stored scores as CSV, page by page.

use daemon::blocking::ChunkError;
use ops_api::{Download, ScoreWarning, tables::RESULTS};
use papers::{
    AnswerKey,
    scoring::{self, SectionScore, counts_of, decode_items},
};
use state::{ScoreRow, ScoreSetKey};

use super::{pages::pages, warnings};
use crate::{
    Service, ServiceError, blocking,
    mark::sitting_key,
    query::{self, CANDIDATES_AT_ONCE},
};

pub(crate) async fn csv(service: &Service, set: ScoreSetKey) -> Result<Download, ServiceError> {
    let key = sitting_key::open(service, set.sitting, Some(set.key_version))?;
    let (service, warnings) = (service.clone(), warnings::of_set(service, set).await?);
    // The warnings go into each row, because those who read the file do not see the terminal.
    let others = warnings.iter().filter(|warning| !warning.outdated);
    let notes = [
        ScoreWarning::why_outdated(&warnings).unwrap_or_default(),
        Vec::from_iter(others.map(|warning| warning.kind.name())).join("; "),
    ];
    blocking::run(move || {
        let rows = pages(&service.centre, set, CANDIDATES_AT_ONCE)?.map(move |scores| {
            let row = |score| Ok([cells(&service, set, &key, score)?, notes.to_vec()].concat());
            scores.iter().map(row).collect()
        });
        Ok(blocking::table(RESULTS.header(), rows))
    })
    .await?
}

/// Returns a score's cells in the order of [`RESULTS`], up to `below_minimum`.
fn cells(
    service: &Service,
    set: ScoreSetKey,
    key: &AnswerKey,
    score: &ScoreRow,
) -> Result<Vec<String>, ChunkError> {
    let items = decode_items(&score.items)?;
    let (counts, sections) = (counts_of(&items), scoring::sections(key, &items));
    let below = sections.iter().filter(|section| section.is_below);
    let below: Vec<&str> = below.map(|section| section.name.as_str()).collect();
    let person = service.centre.read(|state| {
        let person = state.person(set.sitting, score.candidate)?;
        let district = query::district_name(state, person.district);
        Some((person.roll.to_owned(), person.name.to_owned(), district))
    });
    let (roll, name, district) = person.unwrap_or_default();
    Ok(vec![
        score.candidate.to_string(),
        roll,
        name,
        district,
        score.total.clone(),
        score.max.clone(),
        score.right.to_string(),
        score.wrong.to_string(),
        score.omitted.to_string(),
        score.review.to_string(),
        score.digest.to_string(),
        set.key_version.to_string(),
        query::policy_name(set.policy).to_owned(),
        counts.partial.to_string(),
        counts.unmarked.to_string(),
        counts.dropped.to_string(),
        counts.bonus.to_string(),
        section_totals(&sections),
        below.join("; "),
    ])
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
