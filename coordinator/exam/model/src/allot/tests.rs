//! Draws on random states, judged by the rules as the guide words them and by brute force.

mod joint;

use proptest::{collection::vec, option, prelude::*};
use protocol::time::Instant;

use super::*;
use crate::VenueHall;

const HOUR_MS: i64 = 3_600_000;

fn shift(sitting: u32, district: u16, opens_hour: i64) -> Shift {
    Shift {
        sitting: SittingId(sitting),
        district: DistrictId(district),
        opens: Instant(opens_hour * HOUR_MS),
        ends: Instant((opens_hour + 2) * HOUR_MS),
        duration_ms: 2 * HOUR_MS as u32,
    }
}

fn venue(district: u16, halls: &[(u16, bool)]) -> Venue {
    let hall = |&(seats, accessible)| VenueHall {
        name: String::new(),
        seats,
        accessible,
    };
    Venue {
        district: DistrictId(district),
        name: String::new(),
        address: String::new(),
        halls: halls.iter().map(hall).collect(),
    }
}

/// Hours at which sittings overlap, follow each other within extra time, or are on another day.
fn hour() -> impl Strategy<Value = i64> {
    prop::sample::select(vec![1, 2, 3, 6, 30])
}

fn applicant(venues: usize) -> impl Strategy<Value = Applicant> {
    let elsewhere = move || {
        (0..=venues).prop_map(move |index| {
            if index < venues {
                Elsewhere::Listed(index)
            } else {
                Elsewhere::Unlisted
            }
        })
    };
    (
        vec(1..5u16, 0..3),
        option::weighted(0.1, 1..4u32),
        option::weighted(0.05, elsewhere()),
        prop::sample::select(vec![0, 0, 0, 334]),
        prop::bool::weighted(0.2),
        prop::bool::weighted(0.1),
        vec((hour(), option::of(elsewhere())), 0..2),
    )
        .prop_map(
            |(preferences, sitting, venue, extra_permille, needs_access, has_scribe, papers)| Applicant {
                id: CandidateId(0),
                preferences: preferences.into_iter().map(DistrictId).collect(),
                sitting: sitting.map(SittingId),
                venue,
                extra_permille,
                needs_access,
                has_scribe,
                other_papers: papers
                    .into_iter()
                    .map(|(hour, venue)| (shift(9, 1, hour + 6).stay(0), venue))
                    .collect(),
            },
        )
}

fn request() -> impl Strategy<Value = Request> {
    let venues = vec((1..4u16, vec((1..9u16, any::<bool>()), 1..3)), 1..5);
    venues.prop_flat_map(|venues| {
        let taken = vec((0..venues.len(), 1..9u16, hour()), 0..6);
        let shifts = vec((hour(), vec(any::<bool>(), 3)), 1..4);
        let parts = (
            any::<u64>(),
            0..40u8,
            shifts,
            taken,
            vec(applicant(venues.len()), 0..70),
        );
        parts.prop_map(move |(seed, spare_percent, shifts, taken, applicants)| {
            let venues: Vec<Venue> = venues
                .iter()
                .map(|(district, halls)| venue(*district, halls))
                .collect();
            let in_districts = |(sitting, (hour, is_held)): (u32, (i64, Vec<bool>))| {
                (1..)
                    .zip(is_held)
                    .filter(|(_, is_held)| *is_held)
                    .map(move |(district, _)| shift(sitting, district, hour))
            };
            let given = |(venue, seat, hour): (usize, u16, i64)| Taken {
                hall: HallIndex { venue, hall: 0 },
                seat: Some(seat.min(usable(venues[venue].halls[0].seats, spare_percent))),
                has_scribe: false,
                stay: shift(9, 1, hour).stay(0),
            };
            Request {
                zone: Zone::INDIA,
                exam: "tet-1".into(),
                seed,
                spare_percent,
                shifts: (1..).zip(shifts).flat_map(in_districts).collect(),
                taken: taken.into_iter().map(given).collect(),
                applicants: (1..)
                    .zip(applicants)
                    .map(|(id, one)| Applicant {
                        id: CandidateId(id),
                        ..one
                    })
                    .collect(),
                venues,
            }
        })
    })
}

fn shift_of<'a>(request: &'a Request, seated: &Seated) -> &'a Shift {
    let district = request.venues[seated.hall.venue].district;
    request
        .shifts
        .iter()
        .find(|shift| (shift.sitting, shift.district) == (seated.sitting, district))
        .unwrap()
}

/// Every computer that is in use, scribes' too, with whose it is. Those given before are candidate 0's.
fn in_use(request: &Request, allotment: &Allotment) -> Vec<(CandidateId, HallIndex, u16, Stay)> {
    let given = request
        .taken
        .iter()
        .map(|one| (CandidateId(0), one.hall, one.seat.unwrap(), one.stay));
    let drawn = allotment.seated.iter().flat_map(|seated| {
        let one = &request.applicants[seated.id.0 as usize - 1];
        let stay = shift_of(request, seated).stay(one.extra_permille);
        (seated.seat..=seated.seat + u16::from(one.has_scribe))
            .map(move |seat| (one.id, seated.hall, seat, stay))
    });
    given.chain(drawn).collect()
}

/// The rules, and that nobody else has the seat.
fn is_allowed(request: &Request, used: &[(CandidateId, HallIndex, u16, Stay)], seated: &Seated) -> bool {
    let (one, shift) = (
        &request.applicants[seated.id.0 as usize - 1],
        shift_of(request, seated),
    );
    let (stay, hall) = (
        shift.stay(one.extra_permille),
        &request.venues[seated.hall.venue].halls[seated.hall.hall],
    );
    let same_day = one
        .other_papers
        .iter()
        .filter(|(other, _)| Zone::INDIA.day(other.from) == Zone::INDIA.day(stay.from));
    let bound: Vec<Elsewhere> = same_day
        .filter_map(|(_, venue)| *venue)
        .chain(one.venue)
        .collect();
    let seats = seated.seat..=seated.seat + u16::from(one.has_scribe);
    let spare = (f64::from(hall.seats) * f64::from(request.spare_percent) / 100.0).ceil() as u16;
    bound
        .iter()
        .all(|venue| *venue == Elsewhere::Listed(seated.hall.venue))
        && (!bound.is_empty() || one.preferences.is_empty() || one.preferences.contains(&shift.district))
        && one.sitting.is_none_or(|own| own == seated.sitting)
        && one.other_papers.iter().all(|(other, _)| !other.overlaps(stay))
        && (hall.accessible || !one.needs_access)
        && *seats.end() <= (hall.seats - spare).max(1)
        && !used.iter().any(|(id, hall, seat, other)| {
            *id != one.id && *hall == seated.hall && seats.contains(seat) && other.overlaps(stay)
        })
}

/// Every seat of every sitting, as if it were this candidate's.
fn all_seats(request: &Request, id: CandidateId) -> Vec<Seated> {
    let mut all = Vec::new();
    for (venue, one) in request.venues.iter().enumerate() {
        for shift in request
            .shifts
            .iter()
            .filter(|shift| shift.district == one.district)
        {
            for (hall, one) in one.halls.iter().enumerate() {
                all.extend((1..=one.seats).map(|seat| Seated {
                    id,
                    sitting: shift.sitting,
                    hall: HallIndex { venue, hall },
                    seat,
                }));
            }
        }
    }
    all
}

proptest! {
    #[test]
    fn no_seat_is_given_twice_and_every_seat_keeps_the_rules(request in request()) {
        let allotment = draw(&request);
        let used = in_use(&request, &allotment);
        prop_assert_eq!(allotment.seated.len() + allotment.unseated.len(), request.applicants.len());
        for seated in &allotment.seated {
            prop_assert!(is_allowed(&request, &used, seated), "{seated:?}");
        }
    }

    #[test]
    fn nobody_is_unseated_or_sent_further_while_an_allowed_seat_is_free(request in request()) {
        let allotment = draw(&request);
        let used = in_use(&request, &allotment);
        let free_for = |id| all_seats(&request, id).into_iter().filter(|seat| is_allowed(&request, &used, seat));
        for (id, reason) in &allotment.unseated {
            prop_assert_eq!(free_for(*id).next(), None, "{:?}", reason);
        }
        for seated in &allotment.seated {
            let preferences = &request.applicants[seated.id.0 as usize - 1].preferences;
            let rank = |seat: &Seated| preferences.iter().take_while(|id| **id != request.venues[seat.hall.venue].district).count();
            prop_assert_eq!(free_for(seated.id).find(|seat| rank(seat) < rank(seated)), None);
        }
    }

    #[test]
    fn the_same_seed_gives_the_same_seats_in_whatever_order_people_applied(request in request()) {
        let mut reversed = request.clone();
        reversed.applicants.reverse();
        prop_assert_eq!(draw(&request), draw(&reversed));
    }
}

fn crowd(seed: u64, people: u32) -> Request {
    Request {
        exam: "tet-1".into(),
        seed,
        spare_percent: 10,
        venues: vec![venue(1, &[(30, false), (30, false), (30, false)])],
        shifts: vec![shift(1, 1, 1)],
        applicants: (1..=people)
            .map(|id| Applicant {
                id: CandidateId(id),
                ..Applicant::default()
            })
            .collect(),
        ..Request::default()
    }
}

/// An auditor may repeat a draw with a later version. If this fails, give the new lot another name, and keep the old one.
#[test]
fn a_seed_gives_the_seats_that_it_always_gave() {
    let seats: Vec<_> = draw(&crowd(7, 54))
        .seated
        .iter()
        .take(4)
        .map(|one| (one.hall.hall, one.seat))
        .collect();
    assert_eq!(seats, [(0, 3), (0, 10), (1, 13), (1, 5)]);
}

#[test]
fn applying_together_makes_nobody_neighbours_and_no_needless_hall_opens() {
    let mut neighbours = 0;
    for seed in 0..200 {
        let seated = draw(&crowd(seed, 54)).seated;
        assert!(seated.iter().all(|one| one.hall.hall < 2));
        neighbours +=
            usize::from(seated[0].hall == seated[1].hall && seated[0].seat.abs_diff(seated[1].seat) == 1);
    }
    // By chance 7 in 200.
    assert!((1..20).contains(&neighbours), "{neighbours}");
}

#[test]
fn a_seat_with_a_label_of_its_own_or_a_spare_one_leaves_one_less_to_give() {
    let mut request = crowd(1, 81);
    let stay = request.shifts[0].stay(0);
    let taken = |seat, has_scribe| Taken {
        hall: HallIndex { venue: 0, hall: 0 },
        seat,
        has_scribe,
        stay,
    };
    request.taken = vec![taken(None, false), taken(Some(30), false), taken(Some(3), true)];
    let reasons: Vec<Reason> = draw(&request)
        .unseated
        .into_iter()
        .map(|(_, reason)| reason)
        .collect();
    assert_eq!(reasons, [Reason::Full; 4]);
}

#[test]
fn two_sittings_fill_evenly() {
    let mut request = crowd(1, 40);
    request.shifts.push(shift(2, 1, 6));
    let seated = draw(&request).seated;
    assert_eq!(
        seated.iter().filter(|one| one.sitting == SittingId(2)).count(),
        20
    );
}

#[test]
fn each_reason_names_what_is_lacking() {
    let reason = |change: fn(&mut Applicant)| {
        let mut request = crowd(1, 1);
        request.shifts.push(shift(1, 2, 1));
        change(&mut request.applicants[0]);
        draw(&request).unseated[0].1
    };
    assert_eq!(
        reason(|one| one.preferences = vec![DistrictId(3)]),
        Reason::NoSitting
    );
    assert_eq!(
        reason(|one| one.preferences = vec![DistrictId(2)]),
        Reason::NoVenue
    );
    assert_eq!(reason(|one| one.needs_access = true), Reason::NoAccessibleSeat);
    assert_eq!(
        reason(|one| one.venue = Some(Elsewhere::Unlisted)),
        Reason::BoundToVenue
    );
    assert_eq!(
        reason(|one| one.other_papers = vec![(shift(2, 1, 2).stay(0), None)]),
        Reason::OtherExam
    );
}
