//! Imports the mediums and electives in a chunk of the roster. They need a separate command, which is never proposed
//! for a roster without them.

use ops_api::{Concerned, InputError, OnExam, RosterChunk, RosterEntry};
use protocol::{
    choices::{Choices, Electives, fixed, listed},
    ids::CandidateId,
    roster::Candidate,
    time::Instant,
};
use state::{Command, State, bounds::check_choices};

use crate::{Caller, Service, ServiceError};

pub(super) fn names_choices(entry: &RosterEntry) -> bool {
    entry.medium.is_some() || entry.electives.is_some()
}

/// Merges the entry's medium and electives into `held`. Omitted fields keep their values.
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

/// Refuses new electives if an upcoming paper does not offer one of them and the candidate would get fewer of its
/// elective sections than before, or none. Any other unknown elective is accepted, because it may be meant for a later
/// paper.
pub(super) fn check_offered(
    state: &State,
    wanted: &Candidate,
    chosen: Option<&Electives>,
    now: Instant,
) -> Result<(), (&'static str, String)> {
    let held = &state.choices(wanted.id).electives;
    let Some(chosen) = chosen.filter(|chosen| *chosen != held && state.candidate(wanted.id).is_some()) else {
        return Ok(());
    };
    let coming = state
        .sittings()
        .filter_map(|sitting| Some((sitting, state.electives(sitting.paper)?)));
    for (sitting, offered) in coming.filter(|(sitting, _)| state.may_begin(sitting, wanted, now)) {
        let known =
            |electives: &Electives| electives.iter().filter(|one| offered.0.contains_key(one)).count();
        if let Some(unknown) = chosen.iter().find(|one| !offered.0.contains_key(one))
            && known(chosen) < known(held).max(1)
        {
            let names = listed(&offered.0.keys().cloned().collect());
            let problem = format!(
                "candidate {}: the paper of sitting {} has no elective `{unknown}`; it has: {names}",
                wanted.id, sitting.id
            );
            return Err(("electives", problem));
        }
    }
    Ok(())
}

/// Returns the merged medium and electives of each entry that sets either. Call it before the chunk is imported.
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

/// Returns the open attempts of candidates whose electives `wanted` changes. These attempts keep the electives that
/// they began with.
pub(super) fn concerned(state: &State, wanted: &[(CandidateId, Choices)], now: Instant) -> Vec<Concerned> {
    let mut all = Vec::new();
    for (id, _) in wanted
        .iter()
        .filter(|(id, new)| state.choices(*id).electives != new.electives)
    {
        for (sitting, attempt) in state
            .open_exams(*id, now)
            .filter(|(sitting, _)| sitting.exam_name().is_none() && state.electives(sitting.paper).is_some())
        {
            let kept = listed(&fixed(&attempt));
            all.push(Concerned {
                candidate: id.0,
                name: state.roster_entry(*id).map_or_default(|one| one.name.clone()),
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
