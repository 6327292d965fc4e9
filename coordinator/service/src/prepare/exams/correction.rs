//! Corrects one candidate's registration. It is checked like an import with one entry, in each exam that the correction
//! applies to.

pub(crate) mod member;
mod student;

use exams::{Patch, Registration};
use ops_api::{
    prepare::registrations::{CorrectRegistration, Corrected, Correction, RegistrationEntry},
    programmes::people::ListedChange,
};
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use state::{
    Rejection, State,
    exam::{Entry, Exam},
    programme_lists::ExtraTime,
};

use super::{
    checker::{Accepted, Checker},
    current_exams,
    problems::{Inspector, is_venue_unknown},
    registrations::correct,
};
use crate::{Caller, Handler, Remedy, Service, ServiceError, lookup, prepare::namesakes::Matcher};

impl Handler for CorrectRegistration {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (id, asked) = (self.candidate, self.body);
        let (is_member, is_of_tests) = service.centre.read(|state| {
            (
                state.programme_of_number(id).is_some(),
                lookup::is_tests_person(state, id),
            )
        });
        if is_member {
            return Box::pin(member::correct(&service, &caller, id, asked)).await;
        }
        if is_of_tests || caller.examiner().is_some() {
            return Box::pin(student::correct(&service, &caller, id, asked)).await;
        }
        if asked.listed != ListedChange::default() {
            return Err(ServiceError::bad_request(
                "this candidate is on no list of a test or a programme; give a sitting, or extra minutes for each hour",
            ));
        }
        let exams = exams(&service, &caller, id, &asked)?.into_iter();
        let patches = exams.map(|exam| (exam, asked.patch.clone())).collect();
        let (corrected, entries) =
            Box::pin(check(&service, id, patches, asked.access_code.as_deref())).await?;
        for (exam, entry) in entries.into_iter().filter(|_| !asked.dry_run) {
            correct(&service, &caller, exam, entry).await?;
        }
        Ok(corrected)
    }
}

/// Checks a patch in each exam. Returns what would change, and the entries to write.
async fn check(
    service: &Service,
    id: CandidateId,
    patches: Vec<(Exam, Patch)>,
    access_code: Option<&str>,
) -> Result<(Corrected, Vec<(ExamId, Entry)>), ServiceError> {
    let (mut corrected, mut entries) = (Corrected::default(), Vec::new());
    for (exam, patch) in patches {
        let entry = RegistrationEntry {
            number: Some(id),
            access_code: access_code.map(str::to_owned),
            patch,
        };
        let checked = service.centre.read(|state| {
            let checked = Checker::new(state, &exam, service.now()).check_correction(entry);
            checked.map(|one| one.matched(state, &Matcher::new(service, state, exam.id())))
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
        if entry.patch.venue.is_some() && service.centre.read(|state| is_venue_unknown(state, &new)) {
            let message = format!(
                "their district has no exam centre {}; check its name and the district, or import it",
                new.seat.hall.centre
            );
            return Err(ServiceError::not_found(message).remedy(Remedy::ListVenues));
        }
        let inspector = Inspector::new(service, &exam).await?;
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
    Ok((corrected, entries))
}

/// Reads the extra time that a correction gives as a list's cell.
fn extra_time(asked: &Correction) -> Result<Option<ExtraTime>, ServiceError> {
    let read = |cell: &str| {
        lists::class_file::extra_time("Extra time", cell).ok_or_else(|| {
            ServiceError::bad_request(
                "write the extra time as minutes, such as 20, or as a share, such as 25%",
            )
        })
    };
    let given = asked.listed.extra_time.as_deref().map(read).transpose()?;
    Ok(given.map(|time| match time {
        (Some(minutes @ 1..), _) => ExtraTime::Minutes(minutes),
        (_, Some(share @ 1..)) => ExtraTime::Permille(share),
        _ => ExtraTime::None,
    }))
}

/// Returns the exam that a correction names, which must have the candidate.
fn named_exam(state: &State, caller: &Caller, id: CandidateId, name: &str) -> Result<Exam, ServiceError> {
    let exam = lookup::own_exam_in(state, caller, name)?;
    match state.registered(exam.id(), id) {
        Some(_) => Ok(exam.clone()),
        None => Err(ServiceError::not_found(format!(
            "exam {} has no candidate {id}; import a list with them first",
            exam.name
        ))),
    }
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

/// Returns the board's exams that a correction applies to.
fn exams(
    service: &Service,
    caller: &Caller,
    id: CandidateId,
    asked: &Correction,
) -> Result<Vec<Exam>, ServiceError> {
    let patch = &asked.patch;
    service.centre.read(|state| {
        if let Some(name) = &asked.exam {
            return Ok(vec![named_exam(state, caller, id, name)?]);
        }
        let mut current = current_exams(state, id, service.now())?;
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
