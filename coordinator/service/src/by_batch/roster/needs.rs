//! Imports the candidates' special needs, such as a scribe, from a chunk of the roster. They take a separate command,
//! which is never proposed for a roster without needs, so such a roster can be imported even during an upgrade.

use ops_api::{InputError, RosterChunk, RosterEntry};
use protocol::{
    ids::CandidateId,
    needs::{Need, Needs},
};
use state::{Command, State};

use crate::{Caller, Remedy, Service, ServiceError};

/// Returns the special needs that a chunk sets or clears. Fails, before anything is imported, if the chunk sets needs
/// and the cluster's command level does not support them yet.
pub(super) fn wanted(
    service: &Service,
    chunk: &RosterChunk,
) -> Result<Vec<(CandidateId, Needs)>, ServiceError> {
    let named = |entry: &RosterEntry| Some((CandidateId(entry.number), entry.needs.clone()?));
    let wanted: Vec<_> = chunk.candidates.iter().filter_map(named).collect();
    let command = Command::SetNeeds {
        candidates: Vec::new(),
    };
    if command.at_level(service.centre.read(State::level)).is_some() {
        return Ok(wanted);
    }
    match wanted.iter().find(|(_, needs)| !needs.is_empty()) {
        Some((id, _)) => Err(ServiceError::conflict(format!(
            "candidate {id} has needs, which not every machine of the main server may know yet; import the roster without them, or finish the \
             upgrade first"
        )).remedy(Remedy::FinishUpgrade)),
        None => Ok(Vec::new()),
    }
}

/// Rejects `Need::Time`. It has no amount, so the candidate would be promised extra time and not get any.
pub(super) fn fault(line: u64, entry: &RosterEntry) -> Option<InputError> {
    entry.needs.as_ref()?.contains(&Need::Time).then(|| InputError {
        line,
        column: "needs".into(),
        problem: format!("candidate {}: give extra time as extra_permille", entry.number),
    })
}

pub(super) async fn set(
    service: &Service,
    caller: &Caller,
    wanted: Vec<(CandidateId, Needs)>,
) -> Result<(), ServiceError> {
    if wanted.is_empty() {
        return Ok(());
    }
    let candidates = wanted.clone();
    service.propose(caller, Command::SetNeeds { candidates }).await?;
    service
        .wait_until_applied(|state| {
            let is_set = |(id, needs): &(CandidateId, Needs)| {
                state.needs(*id).map_or(needs.is_empty(), |held| held == needs)
            };
            wanted.iter().all(is_set).then_some(())
        })
        .await
}
