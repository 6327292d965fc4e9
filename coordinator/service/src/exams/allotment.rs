//! Gathers what a draw depends on, lets [`exams::allot`] draw, and writes the seats in pieces. The state checks each piece again, so a
//! change in between can stop a draw but never give a seat twice.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use exams::{
    Patch, Registration, Stay, Venue,
    allot::{self, Applicant, Elsewhere, HallIndex, Reason, Request, Taken},
};
use ops_api::operations::{
    exams::{
        AllotSeats, Allotment, Draw, PreviewAllotment, SPARE_PERCENT, UnseatCandidates, Unseated,
        UnseatedGroup,
    },
    registrations::CHUNK_MAX,
};
use protocol::{
    exam::ExamId,
    hall::Seat,
    ids::{CandidateId, DistrictId},
    needs::Need,
    time::Instant,
};
use state::{
    State,
    bounds::{SEATS_PER_COMMAND_MAX, SPARE_PERCENT_MAX},
    exam::{DrawnSeat, Entry, Exam, ExamCommand, Slot, Timetable},
};

use super::{
    command, district_name, lists,
    problems::{Fill, days_of, needs_access},
    registrations::register,
    walk,
};
use crate::{Caller, Handler, Remedy, Service, ServiceError, blocking, lookup};

/// Seats are written in blocks of so many consecutive candidates, and by district within a block. Rows lie by number, and a block's fit
/// the caches; the feed's pages go by district, and each is sent about twice. By district alone, every command went through the whole table.
const SEATS_PER_BLOCK: usize = 4 * SEATS_PER_COMMAND_MAX;

impl Handler for PreviewAllotment {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        Ok(blocking::run(move || draw(&service, &exam, self.body)).await??.0)
    }
}

impl Handler for AllotSeats {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (exam, worker) = (lookup::exam(&service, &self.exam)?, service.clone());
        let id = exam.id();
        let (allotment, seats) = blocking::run(move || draw(&worker, &exam, self.body)).await??;
        let Some(last) = seats.last() else {
            return Ok(allotment);
        };
        service.has_room()?;
        let Allotment {
            seed, spare_percent, ..
        } = allotment;
        service
            .propose(
                &caller,
                command(ExamCommand::Draw {
                    exam: id,
                    seed,
                    spare_percent,
                }),
            )
            .await?;
        for some in seats.chunks(SEATS_PER_COMMAND_MAX) {
            service
                .propose(&caller, command(ExamCommand::Seat(id, some.to_vec())))
                .await?;
        }
        let is_applied = |state: &State| {
            let row = state.registered(id, last.id)?;
            (row.removed.is_some()
                || row.registration.sitting == Some(last.sitting) && row.registration.is_seated())
            .then_some(())
        };
        service.wait_until_applied(is_applied).await?;
        Ok(allotment)
    }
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

/// Whether somebody may have begun it, also in a district without a line.
fn has_opened(state: &State, one: &Registration, slot: Slot, now: Instant) -> bool {
    let opened = slot.shift().filter(|shift| shift.opens <= now);
    let paper = opened.and_then(|shift| {
        Some(
            state
                .selected(state.sitting(shift.sitting)?, state::exam::seated_at(one)?)
                .planned
                .paper,
        )
    });
    paper.is_some_and(|paper| state.is_released(paper) || state.authorised(paper).is_some())
}

/// A [`Request`] while it is gathered.
struct Gathering {
    exam: ExamId,
    timetable: Timetable,
    /// The days of the sittings that seats are drawn in.
    days: Stay,
    request: Request,
    /// The place of each venue in the request, by district and key.
    places: HashMap<(DistrictId, u64), usize>,
    fill: Fill,
    kept: u64,
}

/// Draws without writing, and gives the seats in the order in which they are written. It takes seconds, so call it on a blocking thread.
fn draw(service: &Service, exam: &Exam, asked: Draw) -> Result<(Allotment, Vec<DrawnSeat>), ServiceError> {
    let (id, now) = (exam.id(), service.now());
    let mut gathering = service
        .centre
        .read(|state| Gathering::new(state, exam, asked, now))?;
    let others: Vec<ExamId> = gathering
        .timetable
        .exams_during(gathering.days)
        .filter(|other| *other != id)
        .collect();
    for other in others {
        let ids = service.centre.read(|state| state.candidates_in(other, None));
        walk(service, other, &ids, |_, _, one| gathering.add_taken(other, one));
    }
    let (ids, resitting) = service
        .centre
        .read(|state| (state.candidates_in(id, None), super::resitting(state, id)));
    let mut with_cards = BTreeSet::new();
    walk(service, id, &ids, |state, candidate, one| {
        with_cards.extend(state.card(id, candidate).map(|_| candidate));
        if !resitting.contains(&candidate)
            || one.is_seated() && gathering.timetable.slot(id, one).shift().is_some()
        {
            gathering.add_own(state, candidate, one, now);
        }
    });
    let Gathering {
        request,
        mut fill,
        kept,
        ..
    } = gathering;
    let drawn = allot::draw(&request);
    let first_choice = |id| applicant(&request, id)?.preferences.first().copied();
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
        seed: request.seed,
        spare_percent: request.spare_percent,
        kept,
        seated: seats.len() as u64,
        elsewhere,
        venues: fill.rows(state),
        unseated: unseated_groups(state, &request, &drawn.unseated),
        outdated_cards: seats.iter().filter(|one| with_cards.contains(&one.id)).count() as u64,
    });
    Ok((allotment, seats))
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

impl Gathering {
    fn new(state: &State, exam: &Exam, asked: Draw, now: Instant) -> Result<Self, ServiceError> {
        let (timetable, spare_percent) = (state.timetable(), asked.spare_percent.unwrap_or(SPARE_PERCENT));
        if spare_percent > SPARE_PERCENT_MAX {
            return Err(ServiceError::bad_request(format!(
                "keep 0 to {SPARE_PERCENT_MAX} % of the computers spare"
            )));
        }
        let shifts: Vec<_> = timetable
            .shifts(exam.id())
            .filter(|shift| now < shift.ends)
            .collect();
        let stays = shifts.iter().map(|shift| shift.stay(1000));
        let span = stays.reduce(|one, other| Stay {
            from: one.from.min(other.from),
            until: one.until.max(other.until),
        });
        let span = span.ok_or_else(|| {
            ServiceError::conflict(format!(
                "exam {} has no coming sitting to draw seats in; plan one first",
                exam.name
            ))
        })?;
        // By names, so that another system with the same files draws the same seats.
        let mut venues: Vec<Venue> = state.venues().into_iter().cloned().collect();
        venues.retain(|venue| {
            let mut own = shifts.iter().filter(|shift| shift.district == venue.district);
            !own.any(|shift| timetable.is_stopped_at(exam.id(), venue.site(), shift.sitting))
        });
        venues.sort_by_cached_key(|venue| exams::fold(&district_name(state, Some(venue.district))));
        if venues.is_empty() {
            return Err(ServiceError::conflict(
                "there is no exam centre to draw seats in; import them first",
            )
            .remedy(Remedy::ListVenues));
        }
        let mut fill = Fill::default();
        for shift in &shifts {
            venues
                .iter()
                .filter(|venue| venue.district == shift.district)
                .for_each(|venue| fill.open(venue, shift.sitting));
        }
        let places = venues
            .iter()
            .enumerate()
            .map(|(index, venue)| ((venue.district, Venue::key(&venue.name)), index))
            .collect();
        let request = Request {
            exam: exam.name.clone(),
            seed: asked.seed,
            spare_percent,
            venues,
            shifts,
            ..Request::default()
        };
        Ok(Self {
            exam: exam.id(),
            timetable,
            days: days_of(span),
            request,
            places,
            fill,
            kept: 0,
        })
    }

    fn venue_of(&self, one: &Registration) -> Option<Elsewhere> {
        let (district, name) = (
            one.district?,
            Some(&one.seat.hall.centre).filter(|name| !name.is_empty())?,
        );
        Some(
            self.places
                .get(&(district, Venue::key(name)))
                .map_or(Elsewhere::Unlisted, |index| Elsewhere::Listed(*index)),
        )
    }

    fn add_taken(&mut self, exam: ExamId, one: &Registration) {
        if one.is_seated()
            && let Some(stay) = self.timetable.stay(exam, one)
            && let Some(Elsewhere::Listed(venue)) = self.venue_of(one)
            && let name = exams::fold(&one.seat.hall.name)
            && let Some(hall) = self.request.venues[venue]
                .halls
                .iter()
                .position(|hall| exams::fold(&hall.name) == name)
        {
            let (seat, has_scribe) = (one.seat.label.parse().ok(), one.needs.contains(&Need::Scribe));
            self.request.taken.push(Taken {
                hall: HallIndex { venue, hall },
                seat,
                has_scribe,
                stay,
            });
        }
    }

    fn add_own(&mut self, state: &State, id: CandidateId, one: &Registration, now: Instant) {
        let slot = self.timetable.slot(self.exam, one);
        let is_stopped = matches!(slot, Slot::Stopped(_));
        if let Some(district) = one.district.filter(|_| one.is_seated() && !is_stopped) {
            self.kept += 1;
            self.fill.add(
                district,
                &one.seat.hall.centre,
                &one.seat.hall.name,
                state.sitting_of(self.exam, one),
            );
            return self.add_taken(self.exam, one);
        }
        // Somebody who may have begun gets a seat where they are, or none if it is over.
        let begun = slot.shift().filter(|_| has_opened(state, one, slot, now));
        if begun.is_some_and(|shift| shift.ends <= now) {
            return;
        }
        let others = state
            .other_stays(&self.timetable, (self.exam, id), self.days)
            .into_iter();
        self.request.applicants.push(Applicant {
            id,
            preferences: begun.map_or_else(|| one.preferences.clone(), |shift| vec![shift.district]),
            sitting: begun
                .map(|shift| shift.sitting)
                .or(one.sitting.filter(|_| !is_stopped)),
            venue: self.venue_of(one).filter(|_| !is_stopped),
            extra_permille: one.extra_permille,
            needs_access: needs_access(one),
            has_scribe: one.needs.contains(&Need::Scribe),
            other_papers: others
                .map(|(_, stay, other)| (stay, other.and_then(|other| self.venue_of(other))))
                .collect(),
        });
    }
}
