//! Finds the other exams of the people named in a disqualification, a reinstatement or a change of personal details.
//!
//! If the officers include such an exam, it gets a separate request with its own preview, because each exam signs and
//! publishes its own decisions.

use std::collections::BTreeSet;

use exams::{Hold, Patch, Registration};
use ops_api::{Decided, prepare::namesakes::OtherExam};
use protocol::{exam::ExamId, ids::CandidateId};
use state::{
    Act, State, SubjectCommand,
    closings::ClosingCommand,
    results::{Order, ResultCommand},
};

use super::{Matcher, key_of, read_each};
use crate::{Service, ServiceError, lookup};

/// Returns the other exams in which the same disqualification or reinstatement would also change something. Blocks the
/// thread.
pub(crate) fn of_order(service: &Service, exam: ExamId, order: &Order) -> Vec<OtherExam> {
    let must_be_disqualified = match order.kind {
        Hold::Withhold => return Vec::new(),
        Hold::Disqualify => false,
        Hold::Reinstate => true,
    };
    let sanctions = service
        .centre
        .read(|state| Matcher::new(service, state, exam).sanctions);
    let named: Vec<_> = order.candidates.iter().map(|id| (*id, ())).collect();
    let mut found = find(service, exam, &named, |(), (other, id), _| {
        sanctions.is_disqualified(other, id) == must_be_disqualified
    });
    mark_waiting(service, &mut found, |command| match command {
        SubjectCommand::Results(
            ResultCommand::Order(exam, asked) | ResultCommand::OrderWithCases(exam, asked, _),
        ) if asked.kind == order.kind => Some((*exam, &asked.candidates)),
        _ => None,
    });
    found
}

/// Returns the other exams in which these people would be left with a different name, date of birth or mother's name.
/// Blocks the thread.
pub(crate) fn of_details(
    service: &Service,
    exam: ExamId,
    patches: &[(CandidateId, Patch)],
) -> Vec<OtherExam> {
    let mut found = find(service, exam, patches, |patch, _, held| {
        identity(patch).apply(held) != *held
    });
    mark_waiting(service, &mut found, |command| match command {
        SubjectCommand::Closing(ClosingCommand::Except(exam, asked)) if !asked.patches.is_empty() => {
            Some((*exam, asked.exception.scope.candidates()?))
        }
        _ => None,
    });
    for other in &mut found {
        other.is_immediate = service
            .centre
            .read(|state| state.editions(ExamId::of(&other.exam)).next().is_none());
    }
    found
}

/// Returns the part of a patch that applies to all exams. A category or a medium may legitimately differ between exams.
pub(crate) fn identity(patch: &Patch) -> Patch {
    Patch {
        name: patch.name.clone(),
        date_of_birth: patch.date_of_birth.clone(),
        mothers_name: patch.mothers_name.clone(),
        ..Patch::default()
    }
}

/// Marks the exams that `also` names as included, and returns them. An exam with nothing to change is skipped, so that
/// the second officer can repeat the first officer's command.
pub(crate) fn include(
    service: &Service,
    found: &mut [OtherExam],
    also: &BTreeSet<String>,
) -> Result<Vec<OtherExam>, ServiceError> {
    let names = also
        .iter()
        .map(|name| lookup::exam(service, name).map(|exam| exam.name));
    let names = names.collect::<Result<BTreeSet<_>, _>>()?;
    let mut included = Vec::new();
    for other in found {
        if names.contains(&other.exam) && !other.candidates.is_empty() {
            other.is_included = true;
            included.push(other.clone());
        }
    }
    Ok(included)
}

/// Adds the outcome in another exam to `first`, the decision in the main exam. If that outcome is an error, its message
/// is extended to say what was approved nevertheless.
pub(crate) fn append(
    first: &mut Decided,
    exam: &str,
    outcome: Result<Decided, ServiceError>,
) -> Result<(), ServiceError> {
    let decided = outcome.map_err(|mut error| {
        let approved: Vec<_> = [&*first]
            .into_iter()
            .chain(&first.also)
            .map(|one| one.what.as_str())
            .collect();
        error.message = format!(
            "you have approved {}. Exam {exam} could not be included, so change it by itself afterwards: {}",
            approved.join(", and "),
            error.message
        );
        error
    })?;
    first.also.push(decided);
    Ok(())
}

/// Returns the other exams in which the `named` candidates or their namesakes are registered. `is_changed` reports
/// whether the request for a candidate would change such a registration.
fn find<T>(
    service: &Service,
    exam: ExamId,
    named: &[(CandidateId, T)],
    is_changed: impl Fn(&T, (ExamId, CandidateId), &Registration) -> bool,
) -> Vec<OtherExam> {
    let mut people = Vec::new();
    read_each(service, named, |state, (id, asked)| {
        people.push((*id, asked, key_of(state, exam, *id), state.exams_of(*id).to_vec()));
    });
    // Nothing is matched between an examiner's test and any other exam.
    let exams: Vec<_> = service.centre.read(|state| {
        let is_boards = |exam| !state.is_examiners_exam(Some(exam));
        let others = state.exams_where(|other| is_boards(exam) && is_boards(other));
        others.into_iter().cloned().collect()
    });
    let mut found = Vec::new();
    for row in exams.into_iter().filter(|row| row.id() != exam) {
        let (other, mut candidates, mut namesakes) = (row.id(), BTreeSet::new(), BTreeSet::new());
        read_each(service, &people, |state: &State, (id, asked, key, own_exams)| {
            let applies = |id| {
                state.registered(other, id).is_some_and(|held| {
                    held.removed.is_none() && is_changed(asked, (other, id), &held.registration)
                })
            };
            candidates.extend((own_exams.contains(&other) && applies(*id)).then_some(*id));
            let probable = key.iter().flat_map(|key| state.namesakes().probable(other, *key));
            namesakes.extend(probable.filter(|id| key_of(state, other, *id) == *key && applies(*id)));
        });
        if !(candidates.is_empty() && namesakes.is_empty()) {
            found.push(OtherExam {
                exam: row.name,
                title: row.settings.title,
                namesakes: namesakes.difference(&candidates).copied().collect(),
                candidates: candidates.into_iter().collect(),
                is_included: false,
                is_immediate: false,
            });
        }
    }
    found
}

/// Marks the exams that already have a pending request, so that the second officer sees which ones the first has
/// included. `names` extracts the exam and the candidates from a request of the same kind.
fn mark_waiting(
    service: &Service,
    found: &mut [OtherExam],
    names: impl Fn(&SubjectCommand) -> Option<(ExamId, &BTreeSet<CandidateId>)>,
) {
    let now = service.now();
    service.centre.read(|state| {
        for row in state.pending_requests(now) {
            if let Act::Subject(command) = &row.act
                && let Some((exam, named)) = names(command)
                && let Some(other) = found.iter_mut().find(|other| ExamId::of(&other.exam) == exam)
            {
                other.is_included |=
                    !other.candidates.is_empty() && other.candidates.iter().all(|id| named.contains(id));
            }
        }
    });
}
