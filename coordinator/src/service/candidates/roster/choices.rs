//! The mediums and electives in a chunk of the roster. They take a command of their own, which a roster without them never gives.

use ops_api::{Concerned, InputError, OnExam, RosterChunk, RosterEntry};
use protocol::{
    choices::{Choices, fixed, listed},
    ids::CandidateId,
    time::Instant,
};
use state::{Command, State, bounds::check_choices};

use crate::service::{Caller, Service, ServiceError};

pub(super) fn names_choices(entry: &RosterEntry) -> bool {
    entry.medium.is_some() || entry.electives.is_some()
}

/// What the entry leaves out stays as it is `held`.
fn choices(entry: &RosterEntry, held: &Choices) -> Choices {
    Choices {
        medium: entry.medium.as_ref().unwrap_or(&held.medium).to_ascii_lowercase(),
        electives: entry.electives.as_ref().unwrap_or(&held.electives).clone(),
    }
}

pub(super) fn fault(line: u64, entry: &RosterEntry) -> Option<InputError> {
    let rejection = check_choices(&choices(entry, Choices::NONE)).err()?;
    Some(InputError {
        line,
        column: String::new(),
        problem: format!("candidate {}: {rejection}", entry.number),
    })
}

/// Call it before the roster changes.
pub(super) fn wanted(state: &State, chunk: &RosterChunk) -> Vec<(CandidateId, Choices)> {
    let one = |entry: &RosterEntry| {
        let id = CandidateId(entry.number);
        (
            id,
            choices(
                entry,
                state.candidate(id).map_or(Choices::NONE, |_| state.choices(id)),
            ),
        )
    };
    chunk
        .candidates
        .iter()
        .filter(|entry| names_choices(entry))
        .map(one)
        .collect()
}

/// The open attempts that new electives come too late for.
pub(super) fn concerned(state: &State, wanted: &[(CandidateId, Choices)], now: Instant) -> Vec<Concerned> {
    let mut all = Vec::new();
    for (id, _) in wanted
        .iter()
        .filter(|(id, new)| state.choices(*id).electives != new.electives)
    {
        for (sitting, attempt) in state
            .open_exams(*id, now)
            .filter(|(sitting, _)| state.electives(sitting.paper).is_some())
        {
            let kept = listed(&fixed(attempt));
            all.push(Concerned {
                candidate: id.0,
                name: state
                    .registration(*id)
                    .map(|one| one.name.clone())
                    .unwrap_or_default(),
                sitting: sitting.id.0,
                effect: OnExam::GoesOn,
                what: format!(
                    "keeps the electives that this exam began with: {}",
                    if kept.is_empty() { "none" } else { &kept }
                ),
            });
        }
    }
    all
}

/// This coordinator has applied them when it returns.
pub(super) async fn set(
    service: &Service,
    caller: &Caller,
    wanted: Vec<(CandidateId, Choices)>,
) -> Result<(), ServiceError> {
    if wanted.is_empty() {
        return Ok(());
    }
    service
        .propose(caller, Command::SetChoices(wanted.clone()))
        .await?;
    service
        .wait_until_applied(|state| {
            wanted
                .iter()
                .all(|(id, choices)| state.choices(*id) == choices)
                .then_some(())
        })
        .await
}
