//! Exports what the centre has recorded of a sitting: its tables as CSV, and its merged attempts.

mod events;

use cluster::raft::LoadedSitting;
use daemon::blocking::ChunkError;
use ops_api::{
    Download,
    download::NDJSON,
    mark::records::ExportTable,
    prepare::sittings::ExportAttempts,
    tables::{EVENTS, MARKS, RESPONSES, RESULTS},
};
use protocol::{ids::CandidateId, merge::MergedAttempt};

use super::{
    marks,
    stored_scores::{responses, rows, set},
};
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::known_sitting,
    query::{self, CANDIDATES_AT_ONCE},
};

impl Handler for ExportTable {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let sitting = known_sitting(&service, self.sitting)?;
        let query = set::SetQuery {
            key_version: self.key_version,
            count_late: self.count_late,
        };
        let set = || set::chosen(&service, sitting, query);
        match self.table.as_str() {
            name if name == RESULTS.name => rows::csv(&service, set()?).await,
            name if name == RESPONSES.name => responses::csv(&service, set()?).await,
            name if name == EVENTS.name => blocking::run(move || events::csv(&service, sitting)).await?,
            name if name == MARKS.name => Ok(marks::history(service, sitting)),
            name => Err(ServiceError::not_found(format!(
                "there is no table {name}; there are results, responses, events and marks"
            ))),
        }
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
