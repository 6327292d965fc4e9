//! Plans, moves, cancels and repeats rounds. A request only stores what is wanted. [`work`] compares that with the tests
//! that exist, for the previews and for the leader's [`planner`], which carries the difference out.

mod change;
mod draft;
mod placement;
mod plan;
pub(crate) mod planner;
mod preview;
mod repeat;
mod steps;
mod times;
mod work;

use ops_api::programmes::planning::{GetPlanning, Planning};
use state::{
    Command, State, SubjectCommand,
    examiners::ExaminerId,
    rounds::{RoundCommand, RoundId, Stage},
};

use crate::{Caller, Handler, Service, ServiceError, lookup};

/// A programme, and one of its rounds.
type Key = (ExaminerId, RoundId);

impl Handler for GetPlanning {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let (programme, id) = find(&service, &self.programme, &self.round)?;
        Ok(service.centre.read(|state| planning(state, programme, id)))
    }
}

/// Reports how far the leader is with a round's tests. It reads one row.
pub(crate) fn planning(state: &State, programme: ExaminerId, round: RoundId) -> Planning {
    let noted = state
        .round_progress(programme, round)
        .cloned()
        .unwrap_or_default();
    Planning {
        is_running: noted.stage == Stage::Running,
        done: noted.done,
        total: noted.total,
        problems: noted
            .problems
            .iter()
            .map(|one| state.zone().restate(one))
            .collect(),
    }
}

pub(crate) fn find(service: &Service, programme: &str, round: &str) -> Result<Key, ServiceError> {
    let programme = lookup::programme(service, programme)?;
    let id = round.trim().parse().map_err(|_| {
        ServiceError::bad_request(format!(
            "`{}` is not a round's number; write for example 2, or 2.1 for a repeat",
            round.escape_debug()
        ))
    })?;
    service
        .centre
        .read(|state| state.known_round(programme, id).map(drop))?;
    Ok((programme, id))
}

async fn propose(service: &Service, caller: &Caller, command: RoundCommand) -> Result<(), ServiceError> {
    let command = Command::Subject(SubjectCommand::Rounds(command));
    service.propose(caller, command).await.map(drop)
}

/// Whether a round is not cancelled, or was cancelled only after the key of one of its tests was released.
pub(super) fn takes_place(state: &State, (programme, id): Key) -> bool {
    let goes_on = |exam| {
        let terms = state.round_terms(exam);
        terms.is_some_and(|terms| !terms.is_cancelled() && state.is_released(terms.planned.paper))
    };
    state
        .round(programme, id)
        .is_some_and(|round| !round.is_cancelled)
        || state.tests_of_round(programme, id).any(goes_on)
}
