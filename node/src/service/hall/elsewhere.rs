//! Finds the seat of a candidate who has come to the wrong room, or at the wrong time.
//!
//! A hall's code must not allow listing other halls' candidates. So only a complete number or name matches, and the
//! reply contains no name.

use protocol::{roster::Candidate, time::Instant};
use serde::Serialize;

use super::{days::originals_of, seat::Exam};
use crate::service::{Invigilator, Service};

/// The maximum number of seats in one reply. Only namesakes produce more than two or three.
const PLACES_MAX: usize = 6;

/// The seat of a matching candidate in one sitting.
#[derive(Debug, Serialize)]
pub struct SeatElsewhere {
    /// The last four digits of the candidate number, which tell namesakes apart.
    digits: u32,
    opens: Instant,
    /// The venue's name. Empty if it is the invigilator's own venue.
    venue: String,
    room: String,
    seat: String,
    is_this_room: bool,
}

impl Service {
    /// Returns the seats of the candidates whose candidate number, application number or name is `typed`. It covers the
    /// sittings from the invigilator's day onwards, the earliest first.
    pub fn places_of(&self, who: &Invigilator, typed: &str) -> Vec<SeatElsewhere> {
        let (catalogue, typed) = (&*self.deps.feed.catalogue(), typed.trim());
        if typed.is_empty() {
            return Vec::new();
        }
        let number = typed.parse().ok();
        let is_meant = |one: &&Candidate| {
            Some(one.id.0) == number
                || one.roll.eq_ignore_ascii_case(typed)
                || one.name.eq_ignore_ascii_case(typed)
        };
        let own_venue = catalogue
            .halls()
            .get(&who.session.hall)
            .map(|(hall, _)| &hall.centre);
        let mut sittings: Vec<_> = originals_of(catalogue, who.session.test)
            .filter(|one| catalogue.zone.day(one.closes) >= who.session.day)
            .collect();
        sittings.sort_by_key(|one| (one.opens, one.id));
        let mut places = Vec::new();
        for sitting in sittings {
            let exam = Exam::new(self, catalogue, sitting);
            if catalogue.stopped(exam.selected()).is_some() {
                continue;
            }
            let seats = catalogue
                .admitted(sitting)
                .filter(is_meant)
                .filter_map(|one| exam.seat(one.id));
            let room_left = PLACES_MAX - places.len();
            places.extend(seats.take(room_left).map(|seat| SeatElsewhere {
                digits: seat.candidate.0 % 10_000,
                opens: sitting.opens,
                is_this_room: seat.hall.id() == who.session.hall,
                venue: if Some(&seat.hall.centre) == own_venue {
                    String::new()
                } else {
                    seat.hall.centre
                },
                room: seat.hall.name,
                seat: seat.seat,
            }));
        }
        places
    }
}
