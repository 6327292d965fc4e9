//! Scores, their export, and the merged attempts.

mod analysis;
mod changes;
mod events;
pub(super) mod names;
mod normalised;
mod responses;
pub(super) mod review;
mod rows;
mod set;
mod tables;
mod versions;
pub(super) mod warnings;

use axum::{
    extract::{Path, State},
    response::Response,
};
use ops_api::{ScoreRequest, Scored};
use protocol::{ids::CandidateId, merge::MergedAttempt};
use serde::Deserialize;

pub(super) use analysis::analyse;
pub(super) use normalised::normalise;
pub(super) use tables::table;
pub(super) use versions::{compare, list as versions};

use super::{
    Api,
    extract::{Json, Query, known_sitting, sitting_id},
    long,
    problem::Problem,
    reconciliation,
};
use set::SetQuery;

use crate::{
    blocking_stream::ChunkError,
    query::{self, CANDIDATES_AT_ONCE},
    raft::LoadedSitting,
    scoring::scorer::{self, ScoreError},
};

pub(super) async fn score(
    State(api): State<Api>,
    Path(sitting): Path<String>,
    Json(request): Json<ScoreRequest>,
) -> Result<axum::Json<Scored>, Problem> {
    let sitting = sitting_id(&sitting)?;
    let policy = query::policy_of(request.count_late);
    reconciliation::arrived(&api).await;
    let of = api.clone();
    let before = long::work(move || changes::Before::of(&of, sitting)).await??;
    let tally = scorer::score_sitting(&api.centre, &api.cluster_key, sitting, policy).await?;
    let set = api
        .wait_until_applied(|state| {
            let standing = state.current_scores(sitting)?;
            (standing.key_version == tally.key_version && standing.policy == policy).then_some(standing)
        })
        .await?;
    let mut warnings = warnings::of(&api, set).await?;
    warnings.extend(before.late_answers_dropped(policy));
    warnings.extend(reconciliation::unheard(&api, sitting).await);
    let (changed, changes) = long::work(move || before.compared(&api)).await??;
    Ok(axum::Json(Scored {
        sitting,
        key_version: tally.key_version.0,
        scored: tally.scored,
        under_review: tally.under_review,
        changed,
        changes,
        warnings,
    }))
}

impl From<ScoreError> for Problem {
    fn from(error: ScoreError) -> Self {
        match error {
            ScoreError::UnknownSitting(_) => Self::not_found(error.to_string()),
            ScoreError::Propose(error) => error.into(),
            ScoreError::NoKey(_) | ScoreError::Key { .. } | ScoreError::Disk(_) | ScoreError::Failed(_) => {
                Self::fault(error)
            }
        }
    }
}

#[derive(Debug, Deserialize)]
pub(super) struct ExportQuery {
    #[serde(default)]
    format: rows::Format,
    key_version: Option<u16>,
    count_late: Option<bool>,
}

/// The results of a set, the standing one where none is named: candidates that were scored, by number.
pub(super) async fn export(
    State(api): State<Api>,
    Path(sitting): Path<String>,
    Query(query): Query<ExportQuery>,
) -> Result<Response, Problem> {
    let sitting = known_sitting(&api, &sitting)?;
    let named = SetQuery {
        key_version: query.key_version,
        count_late: query.count_late,
    };
    let set = set::chosen(&api, sitting, named)?;
    rows::respond(api, set, query.format).await
}

/// Merged attempts, one JSON object a line, read from the state in pieces while they are sent.
pub(super) async fn attempts(
    State(api): State<Api>,
    Path(sitting): Path<String>,
) -> Result<Response, Problem> {
    let sitting = known_sitting(&api, &sitting)?;
    let attempts = api.centre.load(sitting).await?;
    let candidates = api.centre.read(query::candidate_ids);
    let pieces = long::split(candidates, CANDIDATES_AT_ONCE);
    let lines = pieces.map(move |some| attempt_lines(&attempts, &some));
    Ok(long::answer("application/x-ndjson", lines))
}

fn attempt_lines(attempts: &LoadedSitting, candidates: &[CandidateId]) -> Result<Vec<u8>, ChunkError> {
    let attempts: Vec<(CandidateId, MergedAttempt)> = attempts.read(|_, attempts| {
        let attempt = |candidate: &CandidateId| Some((*candidate, attempts.get(*candidate)?));
        candidates.iter().filter_map(attempt).collect()
    });
    let mut lines = Vec::new();
    for (candidate, attempt) in &attempts {
        serde_json::to_writer(&mut lines, &query::attempt_row(*candidate, attempt))?;
        lines.push(b'\n');
    }
    Ok(lines)
}
