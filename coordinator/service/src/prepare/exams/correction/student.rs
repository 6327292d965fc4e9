//! Corrects somebody in an examiner's tests. Each test has its own copy of their details, so a correction goes to all that
//! are open. A closed test takes another name by an exception.

use exams::Patch;
use ops_api::{
    close::closings::{Admit, AdmitException, NewDetails, NewException},
    prepare::registrations::{Corrected, Correction, FieldChange},
};
use protocol::{exam::ExamId, ids::CandidateId};
use state::{Rejection, State, exam::Exam, programme_lists::ExtraTime};

use super::{check, extra_time, named_exam};
use crate::{
    Caller, Remedy, Service, ServiceError, lookup,
    prepare::{exams::registrations, reader::Reader},
};

pub(super) async fn correct(
    service: &Service,
    caller: &Caller,
    id: CandidateId,
    asked: Correction,
) -> Result<Corrected, ServiceError> {
    let extra_time = extra_time(&asked)?;
    let (open, closed) = service.centre.read(|state| {
        check_examiner(state, caller, &asked)?;
        let (open, closed): (Vec<_>, Vec<_>) = tests(state, caller, id, &asked)?
            .into_iter()
            .partition(|exam| state.editions(exam.id()).next().is_none());
        let only_name = Patch {
            name: asked.patch.name.clone(),
            ..Patch::default()
        };
        // What needs an open test goes to the newest closed one if there is none. That has a make-up, or else refuses it.
        let is_more = asked.patch != only_name || extra_time.is_some() || asked.access_code.is_some();
        let fallback = closed.first().filter(|_| open.is_empty() && is_more);
        let patched = |exam: &Exam| (exam.clone(), patch_in(state, exam.id(), &asked.patch, extra_time));
        let renamed = closed.iter().filter_map(|exam| {
            let (old, new) = (
                &state.registered(exam.id(), id)?.registration.name,
                only_name.name.as_ref()?,
            );
            (old != new.trim()).then(|| (exam.name.clone(), old.clone(), new.trim().to_owned()))
        });
        let open: Vec<_> = open.iter().chain(fallback).map(patched).collect();
        Ok::<_, ServiceError>((open, renamed.collect::<Vec<_>>()))
    })?;
    let (mut corrected, entries) = check(service, id, open, asked.access_code.as_deref()).await?;
    for (exam, entry) in entries.into_iter().filter(|_| !asked.dry_run) {
        registrations::correct(service, caller, exam, entry).await?;
    }
    if closed.is_empty() {
        return Ok(corrected);
    }
    if caller.examiner().is_none() {
        let why = "closed tests keep the old name; their examiner can correct it, or officers make an exception in each";
        if corrected.changes.is_empty() {
            return Err(ServiceError::conflict(why));
        }
        corrected.warnings.push(why.into());
        return Ok(corrected);
    }
    for (exam, old, new) in closed {
        if !asked.dry_run {
            service.call(caller.clone(), exception(&exam, id, &new)).await?;
        }
        let field = "name".into();
        corrected
            .changes
            .push((exam, vec![FieldChange { field, old, new }]));
    }
    let note = "a closed test records the new name as an exception, and the portal has it once you show its marks again";
    corrected.warnings.push(note.into());
    Ok(corrected)
}

/// Limits an examiner to the fields of a class list. The warnings about a seat or an exam centre would tell her of the
/// board's candidates.
fn check_examiner(state: &State, caller: &Caller, asked: &Correction) -> Result<(), ServiceError> {
    if asked.listed.trainer.is_some() || asked.listed.batch.is_some() {
        return Err(ServiceError::bad_request(
            "only a programme's people have a trainer and a batch of their own; name the test and its sitting instead",
        ));
    }
    let (Some(examiner), patch) = (caller.examiner(), &asked.patch) else {
        return Ok(());
    };
    let allowed = Patch {
        name: patch.name.clone(),
        roll: patch.roll.clone(),
        sitting: patch.sitting,
        extra_permille: patch.extra_permille,
        ..Patch::default()
    };
    if *patch != allowed || asked.access_code.is_some() {
        return Err(ServiceError::bad_request(
            "an examiner can change only a name, a roll number, a batch and extra time",
        ));
    }
    let foreign = patch
        .sitting
        .filter(|sitting| !state.runs_sitting(examiner, *sitting));
    foreign.map_or(Ok(()), |sitting| Err(lookup::unknown_sitting(sitting)))
}

/// Returns the named test, or else all of the person's that the caller runs, the newest first.
fn tests(
    state: &State,
    caller: &Caller,
    id: CandidateId,
    asked: &Correction,
) -> Result<Vec<Exam>, ServiceError> {
    if let Some(name) = &asked.exam {
        return Ok(vec![named_exam(state, caller, id, name)?]);
    }
    let reader = Reader::new(caller);
    let present = reader.entrants(state, id).filter(|one| !one.is_removed);
    let mut all: Vec<_> = present
        .filter_map(|one| state.exam(one.group.exam()?).cloned())
        .collect();
    if all.is_empty() {
        return Err(Rejection::UnknownCandidate(id).into());
    }
    if let Some(sitting) = asked.patch.sitting {
        all.retain(|exam| state.sittings_of(exam).any(|one| one.id == sitting));
    }
    if all.is_empty() {
        return Err(
            ServiceError::bad_request("a batch is of one test; name the test").remedy(Remedy::ListExams)
        );
    }
    Ok(all)
}

/// Minutes are another share of each test's duration.
fn patch_in(state: &State, exam: ExamId, patch: &Patch, extra_time: Option<ExtraTime>) -> Patch {
    let duration_ms = state
        .sittings_in(Some(exam))
        .next()
        .map_or(0, |one| one.duration_ms);
    let share = extra_time.map(|time| time.permille(duration_ms));
    Patch {
        extra_permille: share.or(patch.extra_permille),
        ..patch.clone()
    }
}

fn exception(exam: &str, candidate: CandidateId, name: &str) -> AdmitException {
    let details = NewDetails {
        candidate,
        name: Some(name.to_owned()),
        ..NewDetails::default()
    };
    AdmitException {
        exam: exam.to_owned(),
        body: NewException {
            admit: Admit::Details(vec![details]),
            reason: "The name was corrected in all of this person's tests.".into(),
            also: std::collections::BTreeSet::new(),
        },
    }
}
