//! What every scored candidate gave for every item, and what it brought.

use std::sync::Arc;

use axum::response::Response;
use ops_api::tables::RESPONSES;
use papers::scoring::{ItemScore, Verdict, decode_items};
use protocol::{
    ids::{CandidateId, ItemNo},
    merge::{MergedAttempt, Register},
};
use state::{ScoreRow, ScoreSetKey};

use super::scored;
use crate::{
    ops::{Api, long, problem::Problem},
    pieces::PieceError,
    scorer,
    scripts::Scripts,
};

/// Candidates of one page: 500 items each are a few megabytes.
const CANDIDATES: usize = 50;

/// As CSV: a row for each candidate and item, whether it has a response or not.
pub(super) async fn csv(api: &Api, set: ScoreSetKey) -> Result<Response, Problem> {
    let (key, _) = scorer::answer_key(&api.centre, &api.cluster_key, set.sitting, Some(set.key_version))?;
    let attempts = Arc::new(api.centre.awake(set.sitting).await?);
    let scripts = Scripts::new(&attempts, &api.cluster_key, &key);
    let pages = scored::pages(&api.centre, set, CANDIDATES)?;
    let rows = pages.map(move |scores| {
        let numbers: Vec<CandidateId> = scores.iter().map(|row| row.candidate).collect();
        let attempts = attempts.read(|_, attempts| attempts.counting_of(&numbers, set.policy));
        let mut rows = Vec::new();
        for (candidate, attempt) in &attempts {
            let score = scores.iter().find(|row| row.candidate == *candidate);
            rows.extend(of_candidate(&scripts, set, score, *candidate, attempt)?);
        }
        Ok(rows)
    });
    Ok(long::table(RESPONSES.header(), rows))
}

fn of_candidate(
    scripts: &Scripts,
    set: ScoreSetKey,
    score: Option<&ScoreRow>,
    candidate: CandidateId,
    attempt: &MergedAttempt,
) -> Result<Vec<Vec<String>>, PieceError> {
    let Some(score) = score else {
        return Ok(Vec::new());
    };
    let items = decode_items(&score.items)?;
    let counting = attempt.counting(set.policy);
    let rows = items
        .iter()
        .map(|(item, score)| row(scripts, candidate, *item, score, counting.register(*item)));
    Ok(rows.collect())
}

fn row(
    scripts: &Scripts,
    candidate: CandidateId,
    item: ItemNo,
    score: &ItemScore,
    register: Option<&Register>,
) -> Vec<String> {
    let version = register.and_then(|register| match register.versions.as_slice() {
        [only] => Some(only),
        _ => None,
    });
    let response = version.and_then(|version| version.content.response.as_ref());
    let script = response
        .filter(|_| scripts.item(item).is_some())
        .map(|response| scripts.name(candidate, item, response).to_string());
    vec![
        candidate.to_string(),
        item.to_string(),
        verdict(score.verdict).to_owned(),
        score.marks_text(),
        response
            .and_then(|response| serde_json::to_string(response).ok())
            .unwrap_or_default(),
        version
            .map(|version| version.at.0.to_string())
            .unwrap_or_default(),
        version
            .map(|version| u8::from(version.content.marked).to_string())
            .unwrap_or_default(),
        script.unwrap_or_default(),
    ]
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
