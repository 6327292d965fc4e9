//! Registers people by name alone in an exam with slips. A test takes its numbers from those that belong to tests, and
//! keeps its list's IDs and further columns.

use std::collections::BTreeMap;

use exams::fold;
use ops_api::prepare::{
    class_tests::{AddLatecomers, ListedName},
    registrations::{ImportRegistrations, RegistrationChunk, RegistrationEntry},
    slips::{RegisterAgain, RegisterNames, SLIPS_MAX},
};
use protocol::{exam::ExamId, ids::CandidateId, time::Instant};
use state::{
    Command, Outcome, State, SubjectCommand,
    class_lists::{ClassListCommand, ListRow, ROWS_PER_COMMAND_MAX},
    exam::{Exam, ExamCommand},
    examiners::ExaminerCommand,
    slips::SlipCommand,
};

use super::listed_people::{ListReader, Person};
use crate::{Caller, Handler, Service, ServiceError, lookup, prepare::slip_codes::derived_code};

impl Handler for RegisterNames {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let body = self.body.into_iter().map(ListedName::from).collect();
        AddLatecomers {
            exam: self.exam,
            body,
        }
        .run(service, caller)
        .await
    }
}

impl Handler for AddLatecomers {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        if self.body.is_empty() {
            return Err(ServiceError::bad_request(
                "give at least one person, each with a name and without an application number",
            ));
        }
        let people = service
            .centre
            .read(|state| latecomers(state, &caller, &exam, self.body))?;
        register(&service, &caller, &exam, people).await
    }
}

fn reader<'a>(state: &'a State, caller: &'a Caller, exam: &Exam) -> ListReader<'a> {
    ListReader {
        state,
        caller,
        owner: state.test(exam.id()).map(|test| test.owner),
        duration_ms: state.sittings_of(exam).next().map_or(0, |one| one.duration_ms),
    }
}

fn latecomers(
    state: &State,
    caller: &Caller,
    exam: &Exam,
    names: Vec<ListedName>,
) -> Result<Vec<Person>, ServiceError> {
    let (people, doubts) = reader(state, caller, exam).read(names)?;
    let mut known = people.iter().filter_map(|one| Some((one, one.number?)));
    if let Some((one, number)) = known.find(|(_, number)| state.registered(exam.id(), *number).is_some()) {
        return Err(id_is_taken(one, number));
    }
    match doubts.iter().find(|doubt| doubt.keeps.is_none()) {
        Some(doubt) => Err(ServiceError::conflict(format!(
            "the ID {} is that of {}; give that name if it is the same person, or else another ID",
            doubt.id, doubt.known
        ))),
        None => Ok(people),
    }
}

fn id_is_taken(person: &Person, holder: CandidateId) -> ServiceError {
    ServiceError::conflict(format!(
        "the ID {} is that of candidate {holder}, who is in this test already; print their slip, or give another ID",
        person.row.id
    ))
}

/// Refuses an ID that somebody else has in `exam`. The owner's index of IDs does not show that, because a colleague's
/// latecomer gets a new number if only the owner's other tests have the ID.
fn check_ids_are_free(state: &State, exam: ExamId, people: &[Person]) -> Result<(), ServiceError> {
    let held: BTreeMap<_, _> = state
        .registered_after(exam, CandidateId(0))
        .filter(|id| {
            state
                .registered(exam, *id)
                .is_some_and(|row| row.removed.is_none())
        })
        .filter_map(|id| Some((fold(&state.list_row(exam, id)?.id), id)))
        .collect();
    for one in people.iter().filter(|one| !one.row.id.is_empty()) {
        if let Some(holder) = held.get(&fold(&one.row.id)).filter(|id| Some(**id) != one.number) {
            return Err(id_is_taken(one, *holder));
        }
    }
    Ok(())
}

impl Handler for RegisterAgain {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        let from = lookup::own_class_test(&service, &caller, &self.body.from)?;
        let people = service.centre.read(|state| {
            let reader = reader(state, &caller, &exam);
            let mut people = Vec::new();
            for &(id, sitting) in &self.body.people {
                if state.registered(exam.id(), id).is_some() {
                    continue;
                }
                let mut person = reader.copy(&from, id).ok_or_else(|| {
                    ServiceError::not_found(format!("exam {} has no candidate {id}", from.name))
                })?;
                person.patch.sitting = sitting;
                person.patch.preferences.take_if(|_| reader.owner.is_some());
                if !has_copy(state, exam.id(), &person) {
                    people.push(person);
                }
            }
            Ok::<_, ServiceError>(people)
        })?;
        if people.is_empty() {
            return Ok(());
        }
        register(&service, &caller, &exam, people).await.map(drop)
    }
}

/// Whether an earlier request has copied `person` into `exam`. Somebody who gets a new number is known only by their name
/// and roll number.
fn has_copy(state: &State, exam: ExamId, person: &Person) -> bool {
    if let Some(number) = person.number {
        return state.registered(exam, number).is_some();
    }
    let all = state.registered_after(exam, CandidateId(0));
    all.filter_map(|id| Some(&state.registered(exam, id)?.registration))
        .any(|held| held.name == person.name() && Some(&held.roll) == person.patch.roll.as_ref())
}

/// Registers `people`, and returns their numbers. In a test, whoever has no district gets the test's.
pub(crate) async fn register(
    service: &Service,
    caller: &Caller,
    exam: &Exam,
    people: Vec<Person>,
) -> Result<Vec<CandidateId>, ServiceError> {
    let _turn = service.caches.registering_class.lock().await;
    let since = use_slips(service, caller, exam, people.len()).await?;
    service
        .centre
        .read(|state| check_ids_are_free(state, exam.id(), &people))?;
    let (district, offered) = service.centre.read(|state| {
        let district = state.test(exam.id()).map(|test| test.district);
        (district, super::counts(state, exam, service.now()).electives)
    });
    let new = people.iter().filter(|one| one.number.is_none()).count();
    let mut next = reserve(service, caller, exam.id(), new as u32).await?;
    let (mut entries, mut rows) = (Vec::new(), Vec::new());
    for Person {
        number,
        is_carried_over,
        mut patch,
        row,
        ..
    } in people
    {
        let id = number.unwrap_or(next);
        next.0 += u32::from(number.is_none());
        if is_carried_over {
            patch.electives = patch.electives.map(|own| &own & &offered);
        }
        if let Some(district) = district {
            if patch.preferences.as_ref().is_none_or(Vec::is_empty) {
                patch.preferences = Some(vec![district]);
            }
            rows.extend((row != ListRow::default()).then_some((id, row)));
        }
        entries.push(RegistrationEntry {
            number: Some(id),
            access_code: number.is_none().then(|| derived_code(service, exam, since, id)),
            patch,
        });
    }
    // The rows go first. An ID counts only once its person is registered, so an interrupted request loses nothing.
    for chunk in rows.chunks(ROWS_PER_COMMAND_MAX) {
        let note = SubjectCommand::ClassLists(ClassListCommand::Note(exam.id(), chunk.to_vec()));
        service.propose(caller, Command::Subject(note)).await?;
    }
    if let Some((last, _)) = rows.last() {
        let is_noted = |state: &State| state.list_row(exam.id(), *last).map(drop);
        service.wait_until_applied(is_noted).await?;
    }
    let numbers: Vec<_> = entries.iter().filter_map(|entry| entry.number).collect();
    let import = ImportRegistrations {
        exam: exam.name.clone(),
        body: RegistrationChunk { entries },
    };
    Box::pin(import.run(service.clone(), caller.clone())).await?;
    Ok(numbers)
}

/// Reserves `count` consecutive numbers for an exam, and returns the first.
async fn reserve(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    count: u32,
) -> Result<CandidateId, ServiceError> {
    if count == 0 {
        return Ok(CandidateId(0));
    }
    let command = if service.centre.read(|state| state.test(exam).is_some()) {
        SubjectCommand::Examiners(ExaminerCommand::ReserveNumbers(exam, count))
    } else {
        SubjectCommand::Exam(ExamCommand::ReserveNumbers(count))
    };
    match service.propose(caller, Command::Subject(command)).await? {
        Outcome::Numbers(first) => Ok(first),
        _ => Err(ServiceError::fault("reserving numbers gave an unexpected answer")),
    }
}

/// Checks that the exam can take `count` more people with slips, switches it to slips if necessary, and returns the
/// time of that switch.
pub(crate) async fn use_slips(
    service: &Service,
    caller: &Caller,
    exam: &Exam,
    count: usize,
) -> Result<Instant, ServiceError> {
    service.centre.read(|state| check(state, exam, count))?;
    let since = |state: &State| state.slips_since(exam.id());
    if service.centre.read(since).is_none() {
        let command = SubjectCommand::Slips(SlipCommand::Use(exam.id()));
        service.propose(caller, Command::Subject(command)).await?;
    }
    service.wait_until_applied(since).await
}

fn check(state: &State, exam: &Exam, count: usize) -> Result<(), ServiceError> {
    let (name, registered) = (&exam.name, state.registration_count(exam.id()));
    let why = if registered > 0 && state.slips_since(exam.id()).is_none() {
        format!("exam {name} has a list of applicants")
    } else if registered + count as u64 > SLIPS_MAX as u64 {
        format!("exam {name} would have more than {SLIPS_MAX} candidates")
    } else {
        return Ok(());
    };
    let remedy = if state.is_examiners_exam(Some(exam.id())) {
        "hold another test for these people"
    } else {
        "import these people with application numbers"
    };
    Err(ServiceError::conflict(format!("{why}; {remedy}")))
}
