//! A sitting's stored scores: scoring, exporting them, and exporting the merged attempts. An exam's result is in
//! [`crate::publish::results`].
//!
//! The submodules cover the item analysis, the exported tables, and what a rescoring changes.

mod analysis;
mod changes;
mod events;
mod response_cell;
mod responses;
pub(crate) mod rows;
pub(crate) mod set;
mod tables;
pub(crate) mod warnings;

use std::collections::BTreeSet;

use cluster::raft::LoadedSitting;
use daemon::blocking::ChunkError;
use ops_api::{
    Download, Scored,
    download::NDJSON,
    mark::stored_scores::{ExportResults, ScoreSitting},
    prepare::sittings::ExportAttempts,
};
use protocol::{
    ids::{CandidateId, SittingId},
    merge::{LatePolicy, MergedAttempt},
    sitting::Sitting,
};

use self::set::SetQuery;
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::known_sitting,
    machines::logs::reconciliation,
    mark::scoring::scorer,
    query::{self, CANDIDATES_AT_ONCE},
    verdicts,
};

impl Handler for ScoreSitting {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let policy = query::policy_of(self.body.count_late);
        reconciliation::arrived(&service).await;
        let reserves: BTreeSet<SittingId> = service.centre.read(|state| {
            // Include a reserve that a later reserve replaced, because it may have been sat too.
            let was_chosen = |reserve: &&Sitting| {
                state
                    .all_terms(reserve)
                    .any(|terms| terms.amendment.reserve >= Some(reserve.id))
            };
            state
                .reserves_of(self.sitting)
                .filter(was_chosen)
                .map(|reserve| reserve.id)
                .collect()
        });
        verdicts::require_open(&service, &caller, reserves.clone()).await?;
        // In an exam, a paper that was replaced before anybody sat it stays sealed.
        let is_open = |id: &SittingId| {
            service
                .centre
                .read(|state| state.check_scoring(*id, LatePolicy::InTimeOnly).is_ok())
        };
        let mut sittings = [self.sitting]
            .into_iter()
            .chain(reserves)
            .filter(is_open)
            .collect::<Vec<_>>()
            .into_iter();
        let mut scored = score(
            service.clone(),
            &caller,
            sittings.next().unwrap_or(self.sitting),
            policy,
        )
        .await?;
        for reserve in sittings {
            scored
                .reserves
                .push(score(service.clone(), &caller, reserve, policy).await?);
        }
        Ok(scored)
    }
}

async fn score(
    service: Service,
    caller: &Caller,
    sitting: SittingId,
    policy: LatePolicy,
) -> Result<Scored, ServiceError> {
    service
        .centre
        .read(|state| state.check_scoring(sitting, policy))?;
    let of = service.clone();
    let before = blocking::run(move || changes::Before::of(&of, sitting)).await??;
    let tally = scorer::score_sitting(
        &service.centre,
        &service.cluster_key,
        sitting,
        policy,
        &caller.audit_name(),
    )
    .await?;
    let set = service
        .wait_until_applied(|state| {
            let standing = state.current_scores(sitting)?;
            (standing.key_version == tally.key_version && standing.policy == policy).then_some(standing)
        })
        .await?;
    let mut warnings = service.score_warnings(set).await?;
    warnings.extend(before.late_answers_dropped(policy));
    warnings.extend(reconciliation::unheard(&service, sitting).await);
    let (changed, changes) = blocking::run(move || before.compared(&service)).await??;
    Ok(Scored {
        sitting,
        key_version: tally.key_version.0,
        scored: tally.scored,
        under_review: tally.under_review,
        changed,
        changes,
        warnings,
        reserves: Vec::new(),
    })
}

/// Exports a set's results by candidate number. If the request names no set, the sitting's current one is used.
impl Handler for ExportResults {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let format = match self.format.as_deref() {
            None | Some("json") => rows::Format::Json,
            Some("csv") => rows::Format::Csv,
            Some(other) => {
                return Err(ServiceError::bad_request(format!(
                    "format: `{other}` is not csv or json"
                )));
            }
        };
        let named = SetQuery {
            key_version: self.key_version,
            count_late: self.count_late,
        };
        let set = set::chosen(&service, sitting, named)?;
        rows::respond(service, set, format).await
    }
}

/// Streams the merged attempts, one JSON object per line, reading them from the state in chunks.
impl Handler for ExportAttempts {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let attempts = service.centre.load(sitting).await?;
        let candidates = service.centre.read(|state| state.candidates_of([sitting]));
        let pieces = blocking::split(candidates, CANDIDATES_AT_ONCE);
        let lines = pieces.map(move |some| attempt_lines(&attempts, &some));
        Ok(Download::new(NDJSON, lines))
    }
}

fn attempt_lines(attempts: &LoadedSitting, candidates: &[CandidateId]) -> Result<Vec<u8>, ChunkError> {
    let is_sealed = attempts.read(|state, _| state.are_answers_sealed(attempts.sitting()));
    let attempts: Vec<(CandidateId, MergedAttempt)> = attempts.read(|_, attempts| {
        let attempt = |candidate: &CandidateId| Some((*candidate, attempts.get(*candidate)?));
        candidates
            .iter()
            .filter_map(attempt)
            .filter(|(_, attempt)| !query::halls::has_only_entries(attempt))
            .collect()
    });
    let mut lines = Vec::new();
    for (candidate, attempt) in &attempts {
        let mut row = query::attempt_row(*candidate, attempt);
        if is_sealed {
            row.seal();
        }
        serde_json::to_writer(&mut lines, &row)?;
        lines.push(b'\n');
    }
    Ok(lines)
}
