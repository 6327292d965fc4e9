//! Draws seats: gathers the inputs, runs [`exams::allot`], and writes the seats in chunks. The state machine validates
//! each chunk again, so a concurrent change can stop a draw but never assign a seat twice.

mod gathering;
mod resit;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::PoisonError,
};

use exams::{
    Patch, Venue,
    allot::{self, Applicant, Elsewhere, Reason, Request},
};
use ops_api::prepare::{
    allotment::{
        AllotJointly, AllotSeats, Allotment, Draw, JointDraw, PreviewAllotment, PreviewJointAllotment,
        UnseatCandidates, Unseated, UnseatedGroup,
    },
    exams::ExamAction,
    registrations::CHUNK_MAX,
};
use protocol::{
    exam::ExamId,
    hall::{Day, Seat},
    ids::CandidateId,
    time::Instant,
    zone::Zone,
};
use state::{
    Command, State, SubjectCommand,
    bounds::SEATS_PER_COMMAND_MAX,
    exam::{DrawnSeat, Entry, Exam, ExamCommand, Timetable},
    joint_draws::{JOINT_EXAMS_MAX, JointDrawCommand},
    shifts::ShiftCommand,
};

use self::gathering::{Before, chosen_venues, gather, has_opened, no_sitting};
use super::{command, district_name, lists, registrations::register, walk};
use crate::{Caller, Handler, Service, ServiceError, blocking, lookup};

/// The number of consecutive candidates whose seats are written as one block, sorted by district within it.
///
/// This is a compromise. The state's rows are stored by candidate number, so a block's rows fit into the caches,
/// whereas sorting all seats by district would make every command go through the whole table. The feed's pages are by
/// district, and with this size each is sent only about twice.
const SEATS_PER_BLOCK: usize = 4 * SEATS_PER_COMMAND_MAX;

impl Handler for PreviewAllotment {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let body = alone(self.exam, self.body);
        Ok(PreviewJointAllotment { body }
            .run(service, caller)
            .await?
            .remove(0))
    }
}

impl Handler for AllotSeats {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let body = alone(self.exam, self.body);
        Ok(AllotJointly { body }.run(service, caller).await?.remove(0))
    }
}

fn alone(exam: String, Draw { seed, spare_percent }: Draw) -> JointDraw {
    JointDraw {
        exams: vec![exam],
        venues: Vec::new(),
        seed,
        spare_percent,
    }
}

impl Handler for PreviewJointAllotment {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let seed = self.body.seed.unwrap_or_else(random_seed);
        Ok(blocking::run(move || draw(&service, &self.body, seed)).await??.0)
    }
}

impl Handler for AllotJointly {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let worker = service.clone();
        let (exams, asked) = (exams_of_one_day(&service, &self.body.exams)?, self.body.clone());
        let seed = seed_of_draw(&service, asked.seed);
        let (allotments, seats) = blocking::run(move || draw(&worker, &self.body, seed)).await??;
        let venues = service
            .centre
            .read(|state| chosen_venues(state, &exams, &asked))?;
        for exam in exams.iter().map(Exam::id) {
            if service.centre.read(|state| state.venues_of(exam) != venues) {
                let choice = SubjectCommand::Shifts(ShiftCommand::SetVenues(exam, venues.clone()));
                service.propose(&caller, Command::Subject(choice)).await?;
            }
        }
        let Some(&Allotment { spare_percent, .. }) = allotments.iter().find(|one| one.seated > 0) else {
            return Ok(allotments);
        };
        service.has_room()?;
        let exams: Vec<_> = allotments.iter().map(|one| ExamId::of(&one.exam)).collect();
        let record = if let [exam] = exams[..] {
            command(ExamCommand::Draw {
                exam,
                seed,
                spare_percent,
            })
        } else {
            let exams = exams.iter().copied().collect();
            Command::Subject(SubjectCommand::JointDraws(JointDrawCommand::Draw {
                exams,
                seed,
                spare_percent,
            }))
        };
        service.propose(&caller, record).await?;
        for (exam, seats) in exams.into_iter().zip(seats) {
            write(&service, &caller, exam, &seats).await?;
        }
        Ok(allotments)
    }
}

/// Returns the seed of a draw that is stored. Under the two-officer rule nobody may choose it: one officer could try
/// seeds, or give out the candidates' numbers to suit one, and the result would still count as drawn by lot.
fn seed_of_draw(service: &Service, asked: Option<u64>) -> u64 {
    let allowed = asked.filter(|_| !service.centre.read(State::has_officers));
    allowed.unwrap_or_else(|| {
        let mut seeds = service.seat_seeds.lock().unwrap_or_else(PoisonError::into_inner);
        // It has only 32 bits, so that it survives programs that parse JSON numbers as floats.
        rand::RngExt::random::<u32>(&mut *seeds).into()
    })
}

/// Returns a seed for a preview, which says nothing about that of the next draw.
fn random_seed() -> u64 {
    rand::random::<u32>().into()
}

async fn write(
    service: &Service,
    caller: &Caller,
    exam: ExamId,
    seats: &[DrawnSeat],
) -> Result<(), ServiceError> {
    let Some(last) = seats.last() else {
        return Ok(());
    };
    for some in seats.chunks(SEATS_PER_COMMAND_MAX) {
        service
            .propose(caller, command(ExamCommand::Seat(exam, some.to_vec())))
            .await?;
    }
    let is_applied = |state: &State| {
        let row = state.registered(exam, last.id)?;
        (row.removed.is_some()
            || row.registration.sitting == Some(last.sitting) && row.registration.is_seated())
        .then_some(())
    };
    service.wait_until_applied(is_applied).await
}

/// Returns the names of the other exams that share an upcoming day with `exam` and still need seats drawn.
pub(super) fn also_waiting(state: &State, exam: ExamId, now: Instant) -> Vec<String> {
    let timetable = state.timetable();
    let days = coming_days(state.zone(), &timetable, exam, now);
    let others = state.exams().into_iter().filter(|other| {
        other.id() != exam
            && !days.is_disjoint(&coming_days(state.zone(), &timetable, other.id(), now))
            && super::counts(state, other, now).can(ExamAction::Draw)
    });
    others.rev().map(|other| other.name.clone()).collect()
}

fn coming_days(zone: &Zone, timetable: &Timetable, exam: ExamId, now: Instant) -> BTreeSet<Day> {
    let coming = timetable.shifts(exam).filter(|shift| now < shift.ends);
    coming.map(|shift| zone.day(shift.opens)).collect()
}

impl Handler for UnseatCandidates {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?.id();
        let (area, worker) = (
            lists::Area::new(&service, self.body.district, self.body.venue)?,
            service.clone(),
        );
        let (ids, with_cards) = blocking::run(move || {
            let (timetable, now, mut ids, mut with_cards) = (
                worker.centre.read(State::timetable),
                worker.now(),
                Vec::new(),
                Vec::new(),
            );
            walk(
                &worker,
                exam,
                &area.candidates(&worker, exam),
                |state, id, one| {
                    if area.has(one)
                        && one.seat != Seat::default()
                        && !has_opened(state, one, timetable.slot(exam, one), now)
                    {
                        ids.push(id);
                        with_cards.extend(state.card(exam, id).map(|_| id));
                    }
                },
            );
            if ids.is_empty() {
                area.check_venue(&worker)?;
            }
            Ok::<_, ServiceError>((ids, with_cards))
        })
        .await??;
        for some in ids.chunks(CHUNK_MAX) {
            let entries = some.iter().map(|id| Entry {
                id: *id,
                code_hash: None,
                patch: Patch::unseat(),
            });
            register(&service, &caller, exam, entries.collect()).await?;
        }
        Ok(Unseated {
            unseated: ids.len() as u64,
            outdated_cards: with_cards.into(),
        })
    }
}

/// Draws seats without storing them. Returns each exam's report, and its seats in the order in which they are to be
/// written. It takes seconds, so call it on a blocking thread.
fn draw(
    service: &Service,
    asked: &JointDraw,
    seed: u64,
) -> Result<(Vec<Allotment>, Vec<Vec<DrawnSeat>>), ServiceError> {
    let (exams, now) = (exams_of_one_day(service, &asked.exams)?, service.now());
    let (mut requests, mut before) = (Vec::new(), Vec::new());
    for exam in &exams {
        let (request, own) = gather(service, exam, &exams, asked)?;
        requests.push(Request { seed, ..request });
        before.push(own);
    }
    let drawn = match requests.as_slice() {
        [only] => vec![allot::draw(only)],
        several => allot::draw_together(several),
    };
    let all = requests.iter().zip(before).zip(drawn);
    Ok(all
        .map(|((request, before), drawn)| {
            let mut left_out = service
                .centre
                .read(|state| also_waiting(state, ExamId::of(&request.exam), now));
            left_out.retain(|name| exams.iter().all(|exam| exam.name != *name));
            report(service, request, before, &drawn, left_out)
        })
        .unzip())
}

/// Looks up the exams of a joint draw. Each must share a day with another, because a candidate gets one venue for all
/// of them.
fn exams_of_one_day(service: &Service, names: &[String]) -> Result<Vec<Exam>, ServiceError> {
    if !(1..=JOINT_EXAMS_MAX).contains(&names.len()) {
        return Err(ServiceError::bad_request(format!(
            "name 1 to {JOINT_EXAMS_MAX} exams for one draw"
        )));
    }
    let mut exams = names
        .iter()
        .map(|name| lookup::exam(service, name))
        .collect::<Result<Vec<_>, _>>()?;
    exams.sort_by(|a, b| a.name.cmp(&b.name));
    exams.dedup_by_key(|exam| exam.id());
    let (timetable, now) = (service.centre.read(State::timetable), service.now());
    let days: Vec<_> = exams
        .iter()
        .map(|exam| coming_days(&service.zone(), &timetable, exam.id(), now))
        .collect();
    if let Some(unplanned) = days.iter().position(BTreeSet::is_empty) {
        return Err(no_sitting(&exams[unplanned]));
    }
    let is_apart = |own: &BTreeSet<Day>| {
        days.len() > 1 && days.iter().filter(|other| !other.is_disjoint(own)).count() == 1
    };
    match days.iter().position(is_apart) {
        Some(apart) => Err(ServiceError::conflict(format!(
            "exam {} shares no day with the others; draw its seats separately",
            exams[apart].name
        ))),
        None => Ok(exams),
    }
}

fn report(
    service: &Service,
    request: &Request,
    before: Before,
    drawn: &allot::Allotment,
    left_out: Vec<String>,
) -> (Allotment, Vec<DrawnSeat>) {
    let Before {
        mut fill,
        kept,
        with_cards,
    } = before;
    let first_choice = |id| applicant(request, id)?.preferences.first().copied();
    let (mut seats, mut elsewhere) = (Vec::with_capacity(drawn.seated.len()), 0);
    for one in &drawn.seated {
        let venue = &request.venues[one.hall.venue];
        fill.add(
            venue.district,
            &venue.name,
            &venue.halls[one.hall.hall].name,
            Some(one.sitting),
        );
        elsewhere += u64::from(first_choice(one.id).is_some_and(|first| first != venue.district));
        let (district, key, hall) = (venue.district, Venue::key(&venue.name), one.hall.hall as u16);
        seats.push(DrawnSeat {
            id: one.id,
            sitting: one.sitting,
            district,
            venue: key,
            hall,
            seat: one.seat,
        });
    }
    for block in seats.chunks_mut(SEATS_PER_BLOCK) {
        block.sort_by_key(|one| one.district);
    }
    let allotment = service.centre.read(|state| Allotment {
        exam: request.exam.clone(),
        left_out,
        seed: request.seed,
        spare_percent: request.spare_percent,
        kept,
        seated: seats.len() as u64,
        elsewhere,
        venues: fill.rows(state),
        unseated: unseated_groups(state, request, &drawn.unseated),
        outdated_cards: seats.iter().filter(|one| with_cards.contains(&one.id)).count() as u64,
    });
    (allotment, seats)
}

fn applicant(request: &Request, id: CandidateId) -> Option<&Applicant> {
    request
        .applicants
        .get(request.applicants.binary_search_by_key(&id, |one| one.id).ok()?)
}

fn unseated_groups(
    state: &State,
    request: &Request,
    unseated: &[(CandidateId, Reason)],
) -> Vec<UnseatedGroup> {
    let mut groups = BTreeMap::<_, Vec<CandidateId>>::new();
    for (one, reason) in unseated
        .iter()
        .filter_map(|(id, reason)| Some((applicant(request, *id)?, *reason)))
    {
        let venue = match one
            .other_papers
            .iter()
            .filter_map(|(_, venue)| *venue)
            .chain(one.venue)
            .next()
        {
            Some(Elsewhere::Listed(index)) if reason == Reason::BoundToVenue => Some(&request.venues[index]),
            Some(_) | None => None,
        };
        let district = venue
            .map(|venue| venue.district)
            .or(one.preferences.first().copied());
        groups
            .entry((reason, district, venue.map(|venue| &venue.name)))
            .or_default()
            .push(one.id);
    }
    let group = |((reason, district, venue), all): ((Reason, _, Option<&String>), Vec<_>)| UnseatedGroup {
        reason,
        why: venue.map_or_else(
            || reason.explain().to_owned(),
            |venue| format!("at {venue}: {}", reason.explain()),
        ),
        district: district_name(state, district),
        candidates: all.into(),
    };
    groups.into_iter().map(group).collect()
}
