//! Draws new seats for the candidates of a resit. The seats are written as ordinary changes to the registrations, so
//! admit cards, feeds and the exam's list of changes treat them like manual moves. Everybody stays in their district,
//! because the resit is held only there.

use std::collections::{BTreeSet, HashMap, HashSet};

use exams::{
    Patch, Registration, Stay, Venue,
    allot::{self, Applicant, Elsewhere, HallIndex, Reason, Request, Taken},
    fold,
};
use ops_api::prepare::{
    allotment::{AllotResitSeats, Allotment, PreviewResitSeats, ResitDraw},
    registrations::CHUNK_MAX,
};
use protocol::{
    amendment::Replacement,
    exam::ExamId,
    ids::{CandidateId, SittingId},
    needs::Need,
    site::Site,
    sitting::Sitting,
    time::Instant,
};
use state::{
    State,
    exam::{Entry, Exam, ExamCommand, Timetable, seated_at},
};

use super::{Before, gathering::checked_spare, random_seed, report, seed_of_draw};
use crate::{
    Caller, Handler, Service, ServiceError, blocking, lookup,
    prepare::{
        exams::{
            command, district_name,
            problems::{Fill, needs_access},
            registrations::register,
            walk,
        },
        venues::names,
    },
};

struct ResitGathering {
    exam: ExamId,
    timetable: Timetable,
    request: Request,
    /// The index of each venue in `request.venues`.
    places: HashMap<Site, usize>,
    /// The exams that may need seats at these venues during the resit, including its own.
    exams: BTreeSet<ExamId>,
    /// Whether the caller named the venues. Otherwise every candidate stays at their current venue.
    has_named_venues: bool,
    /// The seats that the applicants have now.
    held: Vec<(CandidateId, Taken)>,
}

impl Handler for PreviewResitSeats {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        let exam = lookup::exam(&service, &self.exam)?;
        let seed = self.body.seed.unwrap_or_else(random_seed);
        Ok(
            blocking::run(move || draw(&service, &exam, self.sitting, &self.body, seed))
                .await??
                .0,
        )
    }
}

impl Handler for AllotResitSeats {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let (found, worker) = (lookup::exam(&service, &self.exam)?, service.clone());
        let (exam, seed) = (found.id(), seed_of_draw(&service, self.body.seed));
        let (allotment, [vacated, seated]) =
            blocking::run(move || draw(&worker, &found, self.sitting, &self.body, seed)).await??;
        if let Some(group) = allotment.unseated.first() {
            return Err(ServiceError::conflict(format!(
                "no seat was changed, because there is none for {}: {}",
                group.candidates, group.why
            )));
        }
        if seated.is_empty() {
            return Ok(allotment);
        }
        service.has_room()?;
        let spare_percent = allotment.spare_percent;
        service
            .propose(
                &caller,
                command(ExamCommand::Draw {
                    exam,
                    seed,
                    spare_percent,
                }),
            )
            .await?;
        for some in vacated.chunks(CHUNK_MAX).chain(seated.chunks(CHUNK_MAX)) {
            register(&service, &caller, exam, some.to_vec()).await?;
        }
        Ok(allotment)
    }
}

/// Draws the seats without storing them. Returns the report, and the changes from [`ResitGathering::entries`]. Blocks
/// the thread.
fn draw(
    service: &Service,
    exam: &Exam,
    resit: SittingId,
    asked: &ResitDraw,
    seed: u64,
) -> Result<(Allotment, [Vec<Entry>; 2]), ServiceError> {
    let (id, now) = (exam.id(), service.now());
    let (mut gathering, named) = service.centre.read(|state| {
        let (sitting, named) = movable(state, exam, resit, now)?;
        Ok::<_, ServiceError>((ResitGathering::new(state, exam, sitting, asked)?, named))
    })?;
    let mut before = Before {
        fill: Fill::default(),
        kept: 0,
        with_cards: BTreeSet::new(),
    };
    walk(service, id, &named, |state, candidate, one| {
        before
            .with_cards
            .extend(state.card(id, candidate).map(|_| candidate));
        before.kept += u64::from(!gathering.add_applicant(state, candidate, one));
    });
    for other in gathering.exams.clone() {
        let mut ids = service.centre.read(|state| state.candidates_in(other, None));
        ids.retain(|candidate| other != id || super::applicant(&gathering.request, *candidate).is_none());
        walk(service, other, &ids, |state, candidate, one| {
            let taken = gathering.seat_of(state, (other, candidate), one);
            gathering.request.taken.extend(taken);
        });
    }
    gathering.request.seed = seed;
    let drawn = allot::draw(&gathering.request);
    let (mut allotment, _) = report(service, &gathering.request, before, &drawn, Vec::new());
    for group in &mut allotment.unseated {
        if matches!(group.reason, Reason::BoundToVenue | Reason::Full) {
            group.why = "the exam centres are full; name more of them, or keep fewer computers spare".into();
        }
    }
    Ok((allotment, gathering.entries(&drawn)))
}

/// Returns the resit and its candidates. Fails while anybody could begin at both their old seat and their new one.
fn movable<'a>(
    state: &'a State,
    exam: &Exam,
    id: SittingId,
    now: Instant,
) -> Result<(&'a Sitting, Vec<CandidateId>), ServiceError> {
    let resit = state.sitting(id).filter(|one| one.exam() == Some(exam.id()));
    let Some((resit, Replacement::Resit { original, candidates })) = resit.zip(state.replacement(id)) else {
        return Err(
            ServiceError::not_found(format!("sitting {id} is no resit of exam {}", exam.name))
                .remedy(crate::Remedy::ListSittings),
        );
    };
    let has_opened = state.all_terms(resit).any(|terms| {
        let paper = state.selected(resit, terms.site).planned.paper;
        terms.closes() <= now
            || terms.opens() <= now && (state.is_released(paper) || state.authorised(paper).is_some())
    });
    if has_opened {
        return Err(ServiceError::conflict(format!(
            "the resit in sitting {id} has opened; give single candidates another seat instead"
        )));
    }
    let first = state.original_of(*original)?;
    let is_running = |terms: state::Terms<'_>| {
        resit.districts.contains(&terms.district) && !terms.is_cancelled() && now < terms.ends()
    };
    let is_writing = |candidate: &CandidateId| {
        state
            .open_exams(*candidate, now)
            .any(|(sitting, _)| sitting.exam() == resit.exam())
    };
    if !state.is_closed(first.id)
        && (state.all_terms(first).any(is_running) || candidates.iter().any(is_writing))
    {
        return Err(ServiceError::conflict(format!(
            "the candidates need their seats until sitting {original} has ended; draw the resit's seats then"
        )));
    }
    Ok((resit, candidates.iter().copied().collect()))
}

impl ResitGathering {
    fn new(state: &State, exam: &Exam, resit: &Sitting, asked: &ResitDraw) -> Result<Self, ServiceError> {
        let (timetable, spare_percent) = (state.timetable(), checked_spare(asked.spare_percent)?);

        let mut venues = state.venues();
        let is_held = |venue: &Venue| {
            resit.districts.contains(&venue.district) && state.selected(resit, venue.site()).takes_place()
        };
        let known = venues
            .iter()
            .filter(|one| is_held(one))
            .map(|one| (one.site(), one.name.as_str()));
        let named = names::find(state, known, &asked.venues)?;
        let allowed = if named.is_empty() {
            state.venues_of(exam.id())
        } else {
            named.clone()
        };
        venues.retain(|one| is_held(one) && (allowed.is_empty() || allowed.contains(&one.site())));
        // Sort by district name rather than id, so that another installation with the same files draws the same seats.
        venues.sort_by_cached_key(|one| fold(&district_name(state, Some(one.district))));
        let during = |venue: &&Venue| {
            let longest = state.selected(resit, venue.site()).shift().stay(1000);
            state.exams_seated_during(&timetable, venue.site(), longest)
        };
        let shifts = resit
            .districts
            .iter()
            .map(|district| state.selected(resit, *district));
        Ok(Self {
            exam: exam.id(),
            exams: venues.iter().flat_map(during).collect(),
            places: venues.iter().map(|one| one.site()).zip(0..).collect(),
            request: Request {
                exam: exam.name.clone(),
                spare_percent,
                venues: venues.into_iter().cloned().collect(),
                shifts: shifts
                    .filter(state::Terms::takes_place)
                    .map(|terms| terms.shift())
                    .collect(),
                zone: state.zone().clone(),
                ..Request::default()
            },
            timetable,
            has_named_venues: !named.is_empty(),
            held: Vec::new(),
        })
    }

    fn venue_of(&self, one: &Registration) -> Option<usize> {
        self.places.get(&seated_at(one)?).copied()
    }

    fn stay_of(&self, state: &State, key: (ExamId, CandidateId), one: &Registration) -> Option<Stay> {
        state
            .resit_stay(&self.timetable, key, one)
            .or_else(|| self.timetable.stay(key.0, one))
    }

    /// Returns a registration's seat, if it is at one of the request's venues.
    fn seat_of(&self, state: &State, key: (ExamId, CandidateId), one: &Registration) -> Option<Taken> {
        let venue = self.venue_of(one).filter(|_| one.is_seated())?;
        let name = fold(&one.seat.hall.name);
        let hall = self.request.venues[venue]
            .halls
            .iter()
            .position(|hall| fold(&hall.name) == name)?;
        Some(Taken {
            hall: HallIndex { venue, hall },
            seat: one.seat.label.parse().ok(),
            has_scribe: one.needs.contains(&Need::Scribe),
            stay: self.stay_of(state, key, one)?,
        })
    }

    /// Adds a candidate to the draw. Returns `false` if they keep their seat instead, because none of the request's
    /// venues applies to them.
    fn add_applicant(&mut self, state: &State, id: CandidateId, one: &Registration) -> bool {
        let venue = self.venue_of(one).filter(|_| !self.has_named_venues);
        let is_drawn = if self.has_named_venues {
            self.request
                .venues
                .iter()
                .any(|venue| Some(venue.district) == one.district)
        } else {
            venue.is_some() || !one.is_seated()
        };
        if !is_drawn {
            return false;
        }
        // A candidate's other exam on the same day ties them to its venue only if that venue is in this draw. This lets
        // two resits be moved out of a venue one after the other.
        let others = state
            .exams_of(id)
            .iter()
            .filter(|exam| **exam != self.exam)
            .filter_map(|exam| {
                let other = &state
                    .registered(*exam, id)
                    .filter(|row| row.removed.is_none())?
                    .registration;
                let bond = self.venue_of(other).filter(|_| venue.is_none());
                Some((
                    self.stay_of(state, (*exam, id), other)?,
                    bond.map(Elsewhere::Listed),
                ))
            });
        let other_papers = others.collect();
        let held = self.seat_of(state, (self.exam, id), one);
        self.held.extend(held.map(|seat| (id, seat)));
        self.request.applicants.push(Applicant {
            id,
            preferences: one.district.into_iter().collect(),
            sitting: None,
            venue: venue.map(Elsewhere::Listed),
            extra_permille: one.extra_permille,
            needs_access: needs_access(one),
            has_scribe: one.needs.contains(&Need::Scribe),
            other_papers,
        });
        true
    }

    /// Returns two lists of changes: those that vacate seats, and those that assign the new seats. A swap works only
    /// within one command, so a seat is vacated first if it is reassigned in an earlier command than the one that moves
    /// its occupant.
    fn entries(&self, drawn: &allot::Allotment) -> [Vec<Entry>; 2] {
        let entry = |id, patch| Entry {
            id,
            code_hash: None,
            patch,
        };
        let held: HashMap<_, _> = self
            .held
            .iter()
            .map(|(id, one)| (*id, (one.hall, one.seat)))
            .collect();
        let (mut given, mut vacated) = (HashSet::new(), Vec::new());
        for some in drawn.seated.chunks(CHUNK_MAX) {
            let in_the_way = some
                .iter()
                .filter(|one| held.get(&one.id).is_some_and(|seat| given.contains(seat)));
            vacated.extend(in_the_way.map(|one| {
                entry(
                    one.id,
                    Patch {
                        seat: Some(String::new()),
                        ..Patch::default()
                    },
                )
            }));
            given.extend(some.iter().map(|one| (one.hall, Some(one.seat))));
        }
        let seated = drawn.seated.iter().map(|one| {
            let venue = &self.request.venues[one.hall.venue];
            let patch = Patch {
                venue: Some(venue.name.clone()),
                hall: Some(venue.halls[one.hall.hall].name.clone()),
                seat: Some(one.seat.to_string()),
                ..Patch::default()
            };
            entry(one.id, patch)
        });
        [vacated, seated.collect()]
    }
}
