//! Operations on a single candidate: searching, viewing their exams, and removing or restoring them.

mod exams;
mod export;
mod find;
mod person;
mod search;

use ops_api::prepare::{
    candidates::{CandidateRecord, CandidateRow, GetCandidate, RemoveCandidate, RestoreCandidate},
    registrations::Removal,
};
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use state::{Entrant, Group, Rejection, State, exam::ExamCommand};

use super::reader::Reader;
use crate::{
    Caller, Handler, Service, ServiceError, blocking,
    lookup::{self, known_sitting},
    prepare::exams::{command, current_exams},
    query::district_name,
};

impl Handler for GetCandidate {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, now, reader) = (self.candidate, service.now(), Reader::new(&caller));
        let is_of_tests = service.centre.read(|state| {
            let is_of_tests = caller.examiner().is_some() || lookup::is_tests_person(state, id);
            match found_row(state, &reader, id) {
                Some(_) => Ok(is_of_tests),
                None if is_of_tests || state.entrants(id).next().is_none() => {
                    Err(Rejection::UnknownCandidate(id).into())
                }
                None => Err(ServiceError::forbidden(format!(
                    "candidate {id} is not of your districts"
                ))),
            }
        })?;
        // Loading an evicted sitting takes seconds and much memory, so only one is loaded.
        let wanted = match self.sitting {
            Some(sitting) => Some(known_sitting(&service, sitting)?),
            None => service.centre.read(|state| exams::latest_opened(state, id, now)),
        };
        let _loaded = match wanted {
            Some(sitting) => Some(service.centre.load(sitting).await?),
            None => None,
        };
        let found = service.centre.read(|state| record(state, id, &reader, now));
        let mut found = found.ok_or(Rejection::UnknownCandidate(id))?;
        if is_of_tests {
            let (service, record) = (service.clone(), found.clone());
            found.person = Some(blocking::run(move || person::describe(&service, &caller, &record)).await??);
        }
        found
            .exams
            .retain(|one| self.sitting.is_none_or(|only| only == one.sitting));
        Ok(found)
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
        wait_for_record(&service, &caller, candidate, &exams, |one| one.is_removed).await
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
        wait_for_record(&service, &caller, candidate, &exams, |one| !one.is_removed).await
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
    caller: &Caller,
    id: CandidateId,
    exams: &[ExamId],
    is_changed: fn(Entrant<'_>) -> bool,
) -> Result<CandidateRecord, ServiceError> {
    let changed = |state: &State| {
        let is_applied = exams
            .iter()
            .all(|exam| state.entrant(Some(*exam), id).is_some_and(is_changed));
        record(state, id, &Reader::new(caller), service.now()).filter(|_| is_applied)
    };
    service.wait_until_applied(changed).await
}

/// Returns the candidate's first registration that `reader` sees, preferring one that is not removed. Somebody who has
/// none is shown as an old roster has them.
fn shown<'a>(state: &'a State, reader: &Reader, id: CandidateId) -> Option<Entrant<'a>> {
    let all = reader.entrants(state, id);
    all.min_by_key(|one| (one.group.exam().is_none(), one.is_removed))
}

/// Returns `None` for somebody whom `reader` does not see. A programme's person is shown as its list has them.
fn found_row(state: &State, reader: &Reader, id: CandidateId) -> Option<CandidateRow> {
    if state.programme_of_number(id).is_none() {
        return Some(row(state, &shown(state, reader, id)?));
    }
    let (programme, member) = reader.member(state, id)?;
    let name = |owner| state.examiner_name(owner).to_owned();
    Some(CandidateRow {
        number: id,
        name: member.name.clone(),
        roll: member.row.id.clone(),
        has_slip: true,
        district: district_name(state, member.group.district),
        batch: member.group.batch.clone(),
        id: member.row.id.clone(),
        owner: name(programme),
        trainer: member.group.trainer.map_or_default(name),
        is_off_list: member.is_removed,
        removed: None,
    })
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
    let exam = one.group.exam();
    let test = exam.and_then(|exam| state.test(exam));
    let test = test.filter(|_| state.is_examiners_exam(exam));
    let listed = exam.and_then(|exam| state.list_row(exam, one.id));
    CandidateRow {
        id: listed.map_or_default(|row| row.id.clone()),
        owner: test.map_or_default(|test| state.examiner_name(test.owner).to_owned()),
        number: one.id,
        name: one.name.to_owned(),
        roll: one.roll.to_owned(),
        has_slip: matches!(one.group, Group::Exam(exam, _) if state.slips_since(exam).is_some()),
        district: crate::prepare::exams::district_name(state, Some(one.district)),
        batch: batch.to_owned(),
        removed,
        ..CandidateRow::default()
    }
}

fn record(state: &State, id: CandidateId, reader: &Reader, now: Instant) -> Option<CandidateRecord> {
    let (candidate, scope) = (found_row(state, reader, id)?, &reader.scope);
    // A programme's person has no registration before their first round.
    let one = shown(state, reader, id);
    let seat = one
        .and_then(|one| state.seat_of(&one).cloned())
        .unwrap_or_default();
    let choices = one.map_or_default(|one| state.choices_of(&one).clone());
    let sees = |exam: Option<&str>| reader.sees_exam(state, exam.map(ExamId::of));
    let mut exams = exams::of(state, id, None, now);
    exams.retain(|exam| {
        let is_near = |person: state::Person<'_>| scope.sees(person.district);
        sees(exam.exam.as_deref())
            && (exam.exam.is_none() || state.person(exam.sitting, id).is_some_and(is_near))
    });
    let mut registrations = crate::prepare::exams::registrations_of(state, id, scope);
    registrations.retain(|row| sees(Some(&row.exam)));
    let mut debarments = crate::prepare::debarments::of_candidate(state, id, now);
    debarments.retain(|_| scope.is_whole_state() && sees(None));
    Some(CandidateRecord {
        debarments,
        candidate,
        extra_permille: one.map_or(0, |one| one.extra_permille),
        needs: one.map_or_default(|one| state.needs_of(&one)),
        medium: choices.medium,
        electives: choices.electives,
        centre: seat.hall.centre,
        hall: seat.hall.name,
        seat: seat.label,
        moves_to: state
            .waiting_move(id)
            .filter(|_| sees(None))
            .map(|to| district_name(state, to)),
        in_roster: one.is_some_and(|one| one.group.exam().is_none()),
        registrations,
        exams,
        person: None,
    })
}
