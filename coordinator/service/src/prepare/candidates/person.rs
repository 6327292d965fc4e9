//! Describes somebody in an examiner's tests or on a programme's list: their tests with their marks, and what the caller
//! may change.

use std::cmp::Reverse;

use ops_api::{
    Permission,
    prepare::candidates::{CandidateRecord, ExamStatus},
    programmes::people::{PERSON_TESTS_MAX, Person, PersonsField, PersonsTest},
};
use protocol::{exam::ExamId, ids::CandidateId};
use state::{State, examiners::ExaminerId, programme_lists::ExtraTime};

use crate::prepare::reader::Reader;
use crate::{
    Caller, Service, ServiceError,
    programmes::{
        certificates,
        standings::{self, MarkStatus, Source},
    },
};

/// Returns what `record` lacks about a test's person. Blocks the thread.
pub(super) fn describe(
    service: &Service,
    caller: &Caller,
    record: &CandidateRecord,
) -> Result<Person, ServiceError> {
    let id = record.candidate.number;
    let (mut person, mut tests) = service
        .centre
        .read(|state| (details(service, state, caller, id), tests(state, record)));
    tests.sort_by_key(|test| Reverse(test.opens));
    person.older_tests = tests.len().saturating_sub(PERSON_TESTS_MAX) as u64;
    for mut test in tests.into_iter().take(PERSON_TESTS_MAX) {
        match standings::in_test(service, ExamId::of(&test.exam), Source::Present)?.remove(&id) {
            // They were taken out of this test before they began it.
            None => continue,
            Some(MarkStatus::Marks(marks)) => (test.status, test.marks) = (ExamStatus::HandedIn, Some(marks)),
            Some(MarkStatus::HeldBack) => test.is_held_back = true,
            Some(MarkStatus::Absent) if test.status != ExamStatus::Cancelled => {
                test.status = ExamStatus::Absent;
            }
            Some(MarkStatus::Absent | MarkStatus::Awaited) => {}
        }
        person.tests.push(test);
    }
    Ok(person)
}

/// Lists the person's tests without marks, the last registered first.
fn tests(state: &State, record: &CandidateRecord) -> Vec<PersonsTest> {
    let all = record.registrations.iter().rev().map(|row| {
        let mut own = record
            .exams
            .iter()
            .filter(|one| one.exam.as_ref() == Some(&row.exam));
        let (sat, place) = (own.next_back(), state.round_test(ExamId::of(&row.exam)));
        let round = place.zip(state.programme_of(ExamId::of(&row.exam)));
        let round = round.and_then(|(place, programme)| state.round(programme, place.round));
        let status = match sat {
            Some(one) if one.deadline.is_some() => one.status,
            _ if round.is_some_and(|round| round.is_cancelled) => ExamStatus::Cancelled,
            Some(one) => one.status,
            None => ExamStatus::NotBegun,
        };
        PersonsTest {
            exam: row.exam.clone(),
            title: round.map_or(&row.title, |round| &round.title).clone(),
            round: place.map(|place| place.round.to_string()),
            sitting: sat.map(|one| one.sitting),
            opens: sat.map(|one| one.opens),
            status,
            marks: None,
            is_held_back: false,
        }
    });
    all.collect()
}

fn details(service: &Service, state: &State, caller: &Caller, id: CandidateId) -> Person {
    use PersonsField::{ExtraTime, Group, Name};
    let reader = Reader::new(caller);
    let may_change = caller.examiner().is_some() || caller.has(Permission::Manage);
    let present = || {
        let all = reader.entrants(state, id).filter(|one| !one.is_removed);
        all.filter_map(|one| one.group.exam())
    };
    // The order of registration says nothing about which test comes next.
    let coming =
        present().filter_map(|exam| Some((state.terms_to_sit(exam, id, service.now())?.opens(), exam)));
    let next = coming.min().map(|(_, exam)| exam).or_else(|| present().next());
    let slip_of = next.and_then(|exam| state.exam(exam));
    let slip_of = slip_of.filter(|_| may_change).map(|exam| exam.name.clone());
    let mut person = Person {
        can_renew_slip: slip_of.is_some()
            && caller.trainer().is_none()
            && !caller.is_owners_token()
            && caller.examiner().is_none_or(|own| state.issues_slip(own, id)),
        slip_of,
        changeable: vec![Name, ExtraTime],
        ..on_list(service, state, id).unwrap_or_default()
    };
    if let Some((programme, member)) = reader.member(state, id) {
        if member.is_removed {
            person.changeable.clear();
        } else if caller.trainer().is_some() {
            person.changeable = vec![ExtraTime];
        } else if may_change {
            person.changeable.push(Group);
            offer_groups(state, programme, &mut person);
        }
    } else if let Some(exam) = super::shown(state, &reader, id).and_then(|one| one.group.exam()) {
        person.columns = state.list_row(exam, id).map_or_default(|row| row.columns.clone());
        person.extra_time = extra_time(state, exam, id).unwrap_or_default().to_string();
    }
    person.changeable.retain(|_| may_change);
    person
}

/// Returns what a programme stores about a person apart from their tests. It checks no permission.
pub(super) fn on_list(service: &Service, state: &State, id: CandidateId) -> Option<Person> {
    let programme = state.programme_of_number(id)?;
    let member = state.member(programme, id)?;
    Some(Person {
        programme: Some(state.programme(programme)?.title.clone()),
        columns: member.row.columns.clone(),
        extra_time: member.extra_time.to_string(),
        certificate: certificates::of_person(service, state, programme, id),
        ..Person::default()
    })
}

fn offer_groups(state: &State, programme: ExaminerId, person: &mut Person) {
    let trainers = state.trainers(programme);
    person.trainers = trainers.map(|one| state.examiner_name(one).to_owned()).collect();
    person.trainers.sort_by_cached_key(|name| name.to_lowercase());
    let account = state.examiner(programme);
    let own = state
        .districts()
        .filter(|(id, _)| account.is_some_and(|one| one.profile.examines_in(*id)));
    person.districts = own.map(|(id, row)| (id.0, row.name.clone())).collect();
}

/// Returns somebody's extra time in an examiner's test, in the minutes that their slip shows.
fn extra_time(state: &State, exam: ExamId, id: CandidateId) -> Option<ExtraTime> {
    let permille = state.registered(exam, id)?.registration.extra_permille;
    let duration_ms = state.sittings_in(Some(exam)).next()?.duration_ms;
    let minutes = u64::from(duration_ms) * u64::from(permille) / 60_000_000;
    (minutes > 0).then_some(ExtraTime::Minutes(minutes as u16))
}
