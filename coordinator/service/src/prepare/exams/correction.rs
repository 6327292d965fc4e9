//! Corrects one candidate's registration. It is checked like an import with one entry, in each exam that the correction
//! applies to.

use exams::{Patch, Registration};
use ops_api::prepare::registrations::{CorrectRegistration, Corrected, Correction, RegistrationEntry};
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use state::{Rejection, State, exam::Exam, examiners::ExaminerId};

use super::{
    checker::{Accepted, Checker},
    current_exams,
    listed_people::check_fields,
    problems::{Inspector, is_venue_unknown},
    registrations::correct,
};
use crate::{Caller, Handler, Remedy, Service, ServiceError, lookup, prepare::namesakes::Matcher};

impl Handler for CorrectRegistration {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, asked) = (self.candidate, self.body);
        if let Some(examiner) = caller.examiner() {
            service
                .centre
                .read(|state| check_examiner(state, examiner, &asked))?;
        }
        Box::pin(correct_in_exams(service, caller, id, asked)).await
    }
}

/// Makes a correction. The caller has checked that an examiner may change these fields.
pub(super) async fn correct_in_exams(
    service: Service,
    caller: Caller,
    id: CandidateId,
    asked: Correction,
) -> Result<Corrected, ServiceError> {
    let (mut corrected, mut entries) = (Corrected::default(), Vec::new());
    check_fields(&caller, &asked.patch)?;
    for exam in exams(&service, &caller, id, &asked)? {
        let entry = RegistrationEntry {
            number: Some(id),
            access_code: asked.access_code.clone(),
            patch: asked.patch.clone(),
        };
        let checked = service.centre.read(|state| {
            let checked = Checker::new(state, &exam, service.now()).check_correction(entry);
            checked.map(|one| one.matched(state, &Matcher::new(&service, state, exam.id())))
        });
        let mut matches: Vec<_> = checked.iter().flat_map(Accepted::warnings).collect();
        matches.retain(|line| !corrected.warnings.contains(line));
        corrected.warnings.extend(matches);
        let Accepted {
            entry,
            new,
            checked,
            concerned,
        } = checked.map_err(|(_, problem)| ServiceError::bad_request(problem))?;
        if let (Some((of, holder)), Some(seat)) = (checked.seat_holders.first(), &checked.seat) {
            let free = service
                .centre
                .read(|state| free_seats(state, (exam.id(), id), &new, service.now()));
            return Err(ServiceError::conflict(format!(
                "candidate {holder} of exam {of} has {seat} at that time, extra time counted; give another seat{free}"
            )));
        }
        if asked.patch.venue.is_some() && service.centre.read(|state| is_venue_unknown(state, &new)) {
            let message = format!(
                "their district has no exam centre {}; check its name and the district, or import it",
                new.seat.hall.centre
            );
            return Err(ServiceError::not_found(message).remedy(Remedy::ListVenues));
        }
        let inspector = Inspector::new(&service, &exam).await?;
        let problems = service.centre.read(|state| inspector.problems(state, id, &new));
        corrected.warnings.extend(
            problems
                .into_iter()
                .map(|(_, what)| format!("in exam {}, {what}", exam.name)),
        );
        if service
            .centre
            .read(|state| inspector.takes_scribes_seat(state, id, &new))
        {
            corrected.warnings.push(format!(
                "in exam {}, their neighbour's scribe needs this seat",
                exam.name
            ));
        }
        corrected.outdates_card |= checked.outdates_card;
        corrected.concerned.extend(concerned);
        corrected.changes.push((exam.name.clone(), checked.changes));
        entries.push((exam.id(), entry));
    }
    if !asked.dry_run {
        for (exam, entry) in entries {
            correct(&service, &caller, exam, entry).await?;
        }
    }
    Ok(corrected)
}

/// Limits an examiner to the fields of a class list, in one test of her own. The warnings about a seat or an exam centre
/// would tell her of the board's candidates.
fn check_examiner(state: &State, examiner: ExaminerId, asked: &Correction) -> Result<(), ServiceError> {
    let patch = &asked.patch;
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
    let exam = asked.exam.as_deref().and_then(|name| state.exam_named(name).ok());
    if !exam.is_some_and(|exam| state.runs_test(examiner, exam.id())) {
        return Err(ServiceError::not_found("name one of your tests as the exam").remedy(Remedy::ListExams));
    }
    let foreign = patch
        .sitting
        .filter(|sitting| !state.runs_sitting(examiner, *sitting));
    foreign.map_or(Ok(()), |sitting| Err(lookup::unknown_sitting(sitting)))
}

/// Returns a hint such as `, such as 38 or 39` with the hall's highest free seat numbers, where its spare computers
/// are. It is empty if no free seat is known.
fn free_seats(state: &State, key: (ExamId, CandidateId), one: &Registration, now: Instant) -> String {
    let venue = one
        .district
        .and_then(|district| state.venue(district, &one.seat.hall.centre));
    let seats = venue
        .and_then(|venue| venue.hall(&one.seat.hall.name))
        .map_or(0, |hall| hall.seats);
    let (timetable, mut moved) = (state.timetable(), one.clone());
    let is_free = |label: &String| {
        moved.seat.label.clone_from(label);
        state.seat_holders(&timetable, key, &moved).is_empty()
            && state
                .seat_holders_around_resits(&timetable, key, &moved, now)
                .is_empty()
    };
    let free: Vec<String> = (1..=seats)
        .rev()
        .map(|seat| seat.to_string())
        .filter(is_free)
        .take(2)
        .collect();
    if free.is_empty() {
        String::new()
    } else {
        format!(", such as {}", free.join(" or "))
    }
}

/// Returns the exams that a correction applies to. An examiner corrects only her own tests.
fn exams(
    service: &Service,
    caller: &Caller,
    id: CandidateId,
    asked: &Correction,
) -> Result<Vec<Exam>, ServiceError> {
    let patch = &asked.patch;
    service.centre.read(|state| {
        if let Some(name) = &asked.exam {
            let exam = lookup::own_exam_in(state, caller, name)?;
            let lacks = || ServiceError::not_found(format!("exam {} has no candidate {id}; import a list with them first", exam.name));
            return state.registered(exam.id(), id).map(|_| vec![exam.clone()]).ok_or_else(lacks);
        }
        let is_own = |exam: &ExamId| caller.examiner().is_none_or(|own| state.runs_test(own, *exam));
        let mut current = current_exams(state, id, service.now())?;
        current.retain(is_own);
        // A new access code is allowed even when all exams are over, because the code still opens the candidate's
        // records on the portal.
        if current.is_empty() && asked.access_code.is_some() && *patch == Patch::default() {
            current.extend(state.exams_of(id).iter().copied().rfind(is_own));
        }
        if current.iter().any(|exam| state.entrant(Some(*exam), id).is_some_and(|one| !one.is_removed)) {
            current.retain(|exam| state.entrant(Some(*exam), id).is_some_and(|one| !one.is_removed));
        }
        let all: Vec<Exam> = current.into_iter().filter_map(|exam| state.exam(exam).cloned()).collect();
        let is_of_one = patch.sitting.is_some() || patch.electives.is_some() || patch.seat.is_some() || patch.hall.is_some();
        if all.is_empty() {
            return Err(Rejection::UnknownCandidate(id).into());
        }
        if all.len() > 1 && is_of_one {
            let names: Vec<&str> = all.iter().map(|exam| exam.name.as_str()).collect();
            return Err(ServiceError::bad_request(format!(
                "candidate {id} is in the exams {}, and a sitting, a seat or electives are of one; name the exam",
                names.join(" and ")
            )));
        }
        Ok(all)
    })
}
