//! Reads one exam's inputs to a seat draw from the state.

use std::collections::{BTreeSet, HashMap};

use exams::{
    Registration, Stay, Venue,
    allot::{Applicant, Elsewhere, HallIndex, Request, Taken},
};
use ops_api::prepare::allotment::{JointDraw, SPARE_PERCENT};
use protocol::{
    exam::ExamId,
    ids::{CandidateId, DistrictId},
    needs::Need,
    site::Site,
    time::Instant,
};
use state::{
    State,
    bounds::SPARE_PERCENT_MAX,
    exam::{Exam, Slot, Timetable},
};

use crate::{
    Remedy, Service, ServiceError,
    machines::districts::ALL,
    prepare::exams::{
        district_name,
        problems::{Fill, days_of, needs_access},
        resitting, walk,
    },
    prepare::venues::names,
};

struct Gathering {
    exam: ExamId,
    timetable: Timetable,
    /// The days of the sittings for which seats are drawn.
    days: Stay,
    request: Request,
    /// The index of each venue in `request.venues`, by district and venue key.
    places: HashMap<(DistrictId, u64), usize>,
    fill: Fill,
    kept: u64,
}

/// An exam's seating before the draw.
pub(super) struct Before {
    pub(super) fill: Fill,
    pub(super) kept: u64,
    pub(super) with_cards: BTreeSet<CandidateId>,
}

/// Reads one exam's inputs to a seat draw. `all` lists the exams that are drawn together, which get the same venues and
/// occupied seats.
pub(super) fn gather(
    service: &Service,
    exam: &Exam,
    all: &[Exam],
    asked: &JointDraw,
) -> Result<(Request, Before), ServiceError> {
    let (id, now) = (exam.id(), service.now());
    let mut gathering = service
        .centre
        .read(|state| Gathering::new(state, exam, all, asked, now))?;
    let others = service.centre.read(|state| gathering.other_exams(state));
    for other in others {
        let ids = service.centre.read(|state| state.candidates_in(other, None));
        walk(service, other, &ids, |state, candidate, one| {
            gathering.add_taken(one, gathering.timetable.stay(other, one));
            gathering.add_resit_seat(state, (other, candidate), one);
        });
    }
    let (ids, resitting) = service
        .centre
        .read(|state| (state.candidates_in(id, None), resitting(state, id)));
    let mut with_cards = BTreeSet::new();
    walk(service, id, &ids, |state, candidate, one| {
        with_cards.extend(state.card(id, candidate).map(|_| candidate));
        gathering.add_resit_seat(state, (id, candidate), one);
        if !resitting.contains(&candidate)
            || one.is_seated() && gathering.timetable.slot(id, one).shift().is_some()
        {
            gathering.add_own(state, candidate, one, now);
        }
    });
    let Gathering {
        request, fill, kept, ..
    } = gathering;
    Ok((
        request,
        Before {
            fill,
            kept,
            with_cards,
        },
    ))
}

/// Returns whether the candidate's sitting has opened, so that they may have begun it, even in a district that is
/// offline.
pub(super) fn has_opened(state: &State, one: &Registration, slot: Slot, now: Instant) -> bool {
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

/// Returns the venues to which a draw is restricted: those that it names, or else those already chosen for its exams.
/// An empty set means all venues.
pub(super) fn chosen_venues(
    state: &State,
    exams: &[Exam],
    asked: &JointDraw,
) -> Result<BTreeSet<Site>, ServiceError> {
    if asked.venues == [ALL] {
        return Ok(BTreeSet::new());
    }
    if !asked.venues.is_empty() {
        let known = state
            .venues()
            .into_iter()
            .map(|one| (one.site(), one.name.as_str()));
        return names::find(state, known, &asked.venues);
    }
    let mut own: BTreeSet<_> = exams.iter().map(|exam| state.venues_of(exam.id())).collect();
    own.pop_first().filter(|_| own.is_empty()).ok_or_else(|| {
        ServiceError::conflict(
            "these exams have different exam centres; name those that they share, or draw each by itself",
        )
    })
}

pub(super) fn checked_spare(percent: Option<u8>) -> Result<u8, ServiceError> {
    Some(percent.unwrap_or(SPARE_PERCENT))
        .filter(|percent| *percent <= SPARE_PERCENT_MAX)
        .ok_or_else(|| {
            ServiceError::bad_request(format!("keep 0 to {SPARE_PERCENT_MAX} % of the computers spare"))
        })
}

pub(super) fn no_sitting(exam: &Exam) -> ServiceError {
    ServiceError::conflict(format!(
        "exam {} has no coming sitting to draw seats in; plan one first",
        exam.name
    ))
}

impl Gathering {
    fn new(
        state: &State,
        exam: &Exam,
        all: &[Exam],
        asked: &JointDraw,
        now: Instant,
    ) -> Result<Self, ServiceError> {
        let (timetable, spare_percent) = (state.timetable(), checked_spare(asked.spare_percent)?);

        let shifts: Vec<_> = timetable
            .shifts(exam.id())
            .filter(|shift| now < shift.ends)
            .collect();
        let of_all: Vec<_> = all
            .iter()
            .map(Exam::id)
            .flat_map(|exam| timetable.shifts(exam).map(move |shift| (exam, shift)))
            .filter(|(_, shift)| now < shift.ends)
            .collect();
        let stays = of_all.iter().map(|(_, shift)| shift.stay(1000));
        let span = stays.reduce(|one, other| Stay {
            from: one.from.min(other.from),
            until: one.until.max(other.until),
        });
        let span = span.ok_or_else(|| no_sitting(exam))?;
        let mut venues: Vec<Venue> = state.venues().into_iter().cloned().collect();
        let chosen = chosen_venues(state, all, asked)?;
        venues.retain(|venue| chosen.is_empty() || chosen.contains(&venue.site()));
        venues.retain(|venue| {
            let mut own = of_all
                .iter()
                .filter(|(_, shift)| shift.district == venue.district);
            !own.any(|(exam, shift)| timetable.is_stopped_at(*exam, venue.site(), shift.sitting))
        });
        // Sort by district name rather than id, so that another installation with the same files draws the same seats.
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
            spare_percent,
            venues,
            shifts,
            zone: state.zone().clone(),
            ..Request::default()
        };
        Ok(Self {
            exam: exam.id(),
            timetable,
            days: days_of(state.zone(), span),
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

    /// Returns the other exams that may need seats on the draw's days, in a sitting or in a resit.
    fn other_exams(&self, state: &State) -> BTreeSet<ExamId> {
        let venues = self.request.venues.iter();
        venues
            .flat_map(|venue| state.exams_seated_during(&self.timetable, venue.site(), self.days))
            .filter(|other| *other != self.exam)
            .collect()
    }

    fn add_resit_seat(&mut self, state: &State, key: (ExamId, CandidateId), one: &Registration) {
        self.add_taken(one, state.kept_for_resit(&self.timetable, key, one));
    }

    fn add_taken(&mut self, one: &Registration, stay: Option<Stay>) {
        if one.is_seated()
            && let Some(stay) = stay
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
            return self.add_taken(one, self.timetable.stay(self.exam, one));
        }
        // A candidate who may have begun gets a seat in the same district and sitting, or none if that sitting is over.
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
