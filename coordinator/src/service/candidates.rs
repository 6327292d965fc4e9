//! One candidate: finding them, reading their exams, removing them.
//!
//! Submodules: the roster, and how far the candidates of a sitting are.

mod exams;
pub(super) mod progress;
mod roster;
mod search;

use ops_api::Permission;
use ops_api::operations::candidates::{
    CandidateRecord, CandidateRow, CandidatesFound, FindCandidates, GetCandidate, Removal, RemoveCandidate,
    RestoreCandidate,
};
use protocol::{
    ids::{CandidateId, SittingId},
    time::Instant,
};
use state::{Command, Rejection, State};

use self::search::Search;
use super::{Caller, Handler, Service, ServiceError, blocking, caller::Scope, lookup::known_sitting};
use crate::query::{CANDIDATES_AT_ONCE, district_name, working_roster};

const FOUND_MAX: usize = 50;
/// As long as the longest name.
const SEARCH_CHARS_MAX: usize = 100;

impl Handler for FindCandidates {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        if !(1..=SEARCH_CHARS_MAX).contains(&self.text.trim().chars().count()) {
            return Err(ServiceError::bad_request(format!(
                "give a number, a roll number or part of a name, in 1 to {SEARCH_CHARS_MAX} characters"
            )));
        }
        blocking::run(move || {
            find(
                &service,
                &Search::new(&self.text),
                &caller.scope(Permission::Candidates),
            )
        })
        .await
    }
}

impl Handler for GetCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, now) = (self.candidate, service.now());
        let district = service
            .centre
            .read(|state| Some(state.registration(id)?.district));
        if district.is_some_and(|district| !caller.scope(Permission::Candidates).sees(district)) {
            return Err(ServiceError::forbidden(format!(
                "candidate {id} is not of your districts"
            )));
        }
        // Loading an evicted sitting takes seconds and much memory, so only one is loaded.
        let wanted = match self.sitting {
            Some(sitting) => Some(known_sitting(&service, sitting)?),
            None => service.centre.read(|state| exams::latest_opened(state, id, now)),
        };
        let _loaded = match wanted {
            Some(sitting) => Some(service.centre.load(sitting).await?),
            None => None,
        };
        let found = service.centre.read(|state| record(state, id, self.sitting, now));
        Ok(found.ok_or(Rejection::UnknownCandidate(id))?)
    }
}

impl Handler for RemoveCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (candidate, now) = (self.candidate, service.now());
        let reason = self.body.reason.trim().to_owned();
        service
            .propose(&caller, Command::RemoveCandidate { candidate, reason })
            .await?;
        let removed = |state: &State| {
            state
                .removal(candidate)
                .and_then(|_| record(state, candidate, None, now))
        };
        service.wait_until_applied(removed).await
    }
}

impl Handler for RestoreCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (candidate, now) = (self.candidate, service.now());
        service
            .propose(&caller, Command::RestoreCandidate { candidate })
            .await?;
        let restored = |state: &State| {
            state
                .candidate(candidate)
                .and_then(|_| record(state, candidate, None, now))
        };
        service.wait_until_applied(restored).await
    }
}

/// Candidates of past years are found by their number, or if nobody of the working roster matches.
fn find(service: &Service, search: &Search, scope: &Scope) -> CandidatesFound {
    let mut recent = service.centre.read(|state| working_roster(state, service.now()));
    if let Some(number) = search.number
        && let Err(place) = recent.binary_search(&number)
    {
        recent.insert(place, number);
    }
    let found = find_among(service, search, scope, &recent);
    if found.total > 0 {
        return found;
    }
    let mut others = service.centre.read(State::candidate_ids);
    others.retain(|id| recent.binary_search(id).is_err());
    find_among(service, search, scope, &others)
}

/// Reads the state in pieces, so that applying never waits long.
fn find_among(service: &Service, search: &Search, scope: &Scope, ids: &[CandidateId]) -> CandidatesFound {
    let mut matches = Vec::new();
    for ids in ids.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            let ranked = |&id| {
                let person = state.registration(id).filter(|one| scope.sees(one.district))?;
                let district = state.district(person.district).map_or("", |row| &row.name);
                Some((search.rank(id, person.into(), district)?, id))
            };
            matches.extend(ids.iter().filter_map(ranked));
        });
    }
    matches.sort_unstable();
    let best = matches.iter().take(FOUND_MAX);
    CandidatesFound {
        candidates: service
            .centre
            .read(|state| best.filter_map(|(_, id)| row(state, *id)).collect()),
        total: matches.len() as u64,
    }
}

pub(super) fn row(state: &State, number: CandidateId) -> Option<CandidateRow> {
    let person = state.registration(number)?;
    Some(CandidateRow {
        number,
        name: person.name.clone(),
        roll: person.roll.clone(),
        district: district_name(state, person.district),
        batch: person.batch.clone(),
        removed: state.removal(number).map(|removal| Removal {
            at: removal.at.0,
            by: removal.by.clone(),
            reason: removal.reason.clone(),
        }),
    })
}

fn record(state: &State, id: CandidateId, only: Option<SittingId>, now: Instant) -> Option<CandidateRecord> {
    let needs = state.needs(id).or_else(|| Some(&state.removal(id)?.needs));
    let seat = state
        .seat(id, state.registration(id)?.district)
        .cloned()
        .unwrap_or_default();
    Some(CandidateRecord {
        candidate: row(state, id)?,
        extra_permille: state.registration(id)?.extra_permille,
        needs: needs.cloned().unwrap_or_default(),
        medium: state.choices(id).medium.clone(),
        electives: state.choices(id).electives.clone(),
        centre: seat.hall.centre,
        hall: seat.hall.name,
        seat: seat.label,
        moves_to: state.waiting_move(id).map(|to| district_name(state, to)),
        exams: exams::of(state, id, only, now),
    })
}
