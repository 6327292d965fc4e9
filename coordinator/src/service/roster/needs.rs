//! The needs in a chunk of the roster. They take a command of their own, which a roster without needs never gives: such a roster is
//! imported in the middle of an upgrade too.

use ops_api::{InputError, RosterChunk, RosterEntry};
use protocol::{
    ids::CandidateId,
    needs::{Need, Needs},
};
use state::{Command, State};

use crate::service::{Api, problem::Problem};

/// The needs that a chunk gives or takes back. Refuses before anything is imported if the cluster cannot keep them yet.
pub(super) fn wanted(api: &Api, chunk: &RosterChunk) -> Result<Vec<(CandidateId, Needs)>, Problem> {
    let named = |entry: &RosterEntry| Some((CandidateId(entry.number), entry.needs.clone()?));
    let wanted: Vec<_> = chunk.candidates.iter().filter_map(named).collect();
    let command = Command::SetNeeds {
        candidates: Vec::new(),
    };
    if command.at_level(api.centre.read(State::level)).is_some() {
        return Ok(wanted);
    }
    match wanted.iter().find(|(_, needs)| !needs.is_empty()) {
        Some((id, _)) => Err(Problem::conflict(format!(
            "candidate {id} has needs, which not every coordinator may know yet; import the roster without them, or finish the \
             upgrade first: parikshactl upgrade finish"
        ))),
        None => Ok(Vec::new()),
    }
}

/// Time without a figure would be told to the candidate and not be given.
pub(super) fn fault(line: u64, entry: &RosterEntry) -> Option<InputError> {
    entry.needs.as_ref()?.contains(&Need::Time).then(|| InputError {
        line,
        column: "needs".into(),
        problem: format!("candidate {}: give extra time as extra_permille", entry.number),
    })
}

/// Sets them; this coordinator tells them when it returns.
pub(super) async fn set(api: &Api, wanted: Vec<(CandidateId, Needs)>) -> Result<(), Problem> {
    if wanted.is_empty() {
        return Ok(());
    }
    let candidates = wanted.clone();
    api.propose(Command::SetNeeds { candidates }).await?;
    api.wait_until_applied(|state| {
        let is_set = |(id, needs): &(CandidateId, Needs)| {
            state.needs(*id).map_or(needs.is_empty(), |held| held == needs)
        };
        wanted.iter().all(is_set).then_some(())
    })
    .await
}
