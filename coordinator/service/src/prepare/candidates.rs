//! Operations on a single candidate: searching, viewing their exams, and removing or restoring them.

mod exams;
mod export;
mod search;

use ops_api::{
    Permission,
    prepare::{
        candidates::{
            CandidateRecord, CandidateRow, CandidatesFound, FindCandidates, GetCandidate, RemoveCandidate,
            RestoreCandidate,
        },
        registrations::Removal,
    },
};
use portal_format::certificate::CertificateId;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
    time::Instant,
};
use state::{Entrant, Group, Rejection, State, exam::ExamCommand};

use self::search::Search;
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    caller::Scope,
    lookup::{self, known_sitting},
    prepare::exams::{command, current_exams},
    query::{CANDIDATES_AT_ONCE, Listed, current_candidates, district_name},
};

const FOUND_MAX: usize = 50;
/// The maximum length of a search text, which equals that of the longest name.
const SEARCH_CHARS_MAX: usize = 100;

impl Handler for FindCandidates {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        if !(1..=SEARCH_CHARS_MAX).contains(&self.text.trim().chars().count()) {
            return Err(ServiceError::bad_request(format!(
                "give a number, an application number or part of a name, in 1 to {SEARCH_CHARS_MAX} characters"
            )));
        }
        let scope = caller.scope(Permission::Candidates);
        let holder =
            CertificateId::holder(&service.cluster_key.portal_key(), &self.text).filter(|(exam, id)| {
                service
                    .centre
                    .read(|state| state.registered(ExamId::of(exam), *id).is_some())
            });
        blocking::run(move || match holder {
            Some((_, id)) => find_among(&service, &Search::new(&id.to_string()), &scope, &[id]),
            None => find(&service, &Search::new(&self.text), &scope),
        })
        .await
    }
}

impl Handler for GetCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, now) = (self.candidate, service.now());
        let scope = caller.scope(Permission::Candidates);
        if service
            .centre
            .read(|state| state.entrants(id).next().is_some() && shown(state, id, &scope).is_none())
        {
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
        let found = service
            .centre
            .read(|state| record(state, id, &scope, self.sitting, now));
        Ok(found.ok_or(Rejection::UnknownCandidate(id))?)
    }
}

impl Handler for RemoveCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (candidate, reason) = (self.candidate, self.body.reason.trim());
        let exams = exams_to_change(&service, candidate, self.exam.as_deref())?;
        for exam in &exams {
            let removal = ExamCommand::Remove(*exam, candidate, reason.to_owned());
            service.propose(&caller, command(removal)).await?;
        }
        wait_for_record(&service, candidate, &exams, |one| one.is_removed).await
    }
}

impl Handler for RestoreCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let candidate = self.candidate;
        let exams = exams_to_change(&service, candidate, self.exam.as_deref())?;
        for exam in &exams {
            service
                .propose(&caller, command(ExamCommand::Restore(*exam, candidate)))
                .await?;
        }
        wait_for_record(&service, candidate, &exams, |one| !one.is_removed).await
    }
}

/// Returns the exams that a removal or restoration applies to: the named one, or else the candidate's current exams.
fn exams_to_change(
    service: &Service,
    id: CandidateId,
    named: Option<&str>,
) -> Result<Vec<ExamId>, ServiceError> {
    match named {
        Some(name) => Ok(vec![lookup::exam(service, name)?.id()]),
        None => service
            .centre
            .read(|state| current_exams(state, id, service.now())),
    }
}

/// Waits until `is_changed` is true of the candidate in all `exams` on this coordinator, and returns their record.
async fn wait_for_record(
    service: &Service,
    id: CandidateId,
    exams: &[ExamId],
    is_changed: fn(Entrant<'_>) -> bool,
) -> Result<CandidateRecord, ServiceError> {
    let changed = |state: &State| {
        let is_applied = exams
            .iter()
            .all(|exam| state.entrant(Some(*exam), id).is_some_and(is_changed));
        record(state, id, &Scope::WHOLE_STATE, None, service.now()).filter(|_| is_applied)
    };
    service.wait_until_applied(changed).await
}

/// Searches the current candidates first. Candidates of past years are found only by their number, or if no current
/// candidate matches.
fn find(service: &Service, search: &Search, scope: &Scope) -> CandidatesFound {
    let mut recent = service
        .centre
        .read(|state| current_candidates(state, service.now()));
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

/// Searches among `ids`, and returns the best matches. It reads in chunks, so that the state's lock never delays
/// applying Raft entries for long.
fn find_among(service: &Service, search: &Search, scope: &Scope, ids: &[CandidateId]) -> CandidatesFound {
    let mut matches = Vec::new();
    for ids in ids.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            let board = Listed::for_board(state);
            let ranked = |&id| {
                let ranks = state
                    .entrants(id)
                    .filter(|one| scope.sees(one.district) && board.has_exam_or_none(one.group.exam()))
                    .filter_map(|one| {
                        let district = state.district(one.district).map_or("", |row| &row.name);
                        let application = one.group.exam().and_then(|exam| state.registered(exam, id));
                        let by_application =
                            application.and_then(|row| search.rank_roll(&row.registration.application));
                        by_application.or_else(|| search.rank(id, one.into(), district))
                    });
                Some((ranks.min()?, id))
            };
            matches.extend(ids.iter().filter_map(ranked));
        });
    }
    matches.sort_unstable();
    let best = matches.iter().take(FOUND_MAX);
    CandidatesFound {
        candidates: service.centre.read(|state| {
            best.filter_map(|(_, id)| Some(row(state, &shown(state, *id, scope)?)))
                .collect()
        }),
        total: matches.len() as u64,
    }
}

/// Returns the candidate's first registration within `scope`, preferring one that is not removed. Somebody who has
/// none is shown as an old roster has them.
fn shown<'a>(state: &'a State, id: CandidateId, scope: &Scope) -> Option<Entrant<'a>> {
    state
        .entrants(id)
        .filter(|one| scope.sees(one.district))
        .min_by_key(|one| (one.group.exam().is_none(), one.is_removed))
}

pub(crate) fn row(state: &State, one: &Entrant<'_>) -> CandidateRow {
    let (batch, removed) = match one.group {
        Group::Batch(batch) => {
            let removal = state.removal(one.id);
            (
                batch,
                removal.map(|removal| Removal {
                    at: removal.at.0,
                    by: removal.by.clone(),
                    reason: removal.reason.clone(),
                }),
            )
        }
        Group::Exam(exam, _) => (
            "",
            state
                .registered(exam, one.id)
                .and_then(crate::prepare::exams::removal),
        ),
    };
    CandidateRow {
        number: one.id,
        name: one.name.to_owned(),
        roll: one.roll.to_owned(),
        has_slip: matches!(one.group, Group::Exam(exam, _) if state.slips_since(exam).is_some()),
        district: crate::prepare::exams::district_name(state, Some(one.district)),
        batch: batch.to_owned(),
        removed,
    }
}

fn record(
    state: &State,
    id: CandidateId,
    scope: &Scope,
    only: Option<SittingId>,
    now: Instant,
) -> Option<CandidateRecord> {
    let one = shown(state, id, scope)?;
    let (seat, choices) = (
        state.seat_of(&one).cloned().unwrap_or_default(),
        state.choices_of(&one),
    );
    let mut exams = exams::of(state, id, only, now);
    exams.retain(|exam| {
        exam.exam.is_none()
            || state
                .person(exam.sitting, id)
                .is_some_and(|person| scope.sees(person.district))
    });
    let mut debarments = crate::prepare::debarments::of_candidate(state, id, now);
    debarments.retain(|_| scope.is_whole_state());
    Some(CandidateRecord {
        debarments,
        candidate: row(state, &one),
        extra_permille: one.extra_permille,
        needs: state.needs_of(&one),
        medium: choices.medium.clone(),
        electives: choices.electives.clone(),
        centre: seat.hall.centre,
        hall: seat.hall.name,
        seat: seat.label,
        moves_to: state.waiting_move(id).map(|to| district_name(state, to)),
        in_roster: one.group.exam().is_none(),
        registrations: crate::prepare::exams::registrations_of(state, id, scope),
        exams,
    })
}
