//! The lot that gives an exam's candidates their seats. The same request always gives the same seats.
//!
//! Candidates are put into an order by a keyed hash of their number, and each takes the first seat that the rules allow. Halls fill one
//! after the other, so that as few as possible open, and the seats of a hall are given in an order of their own. Nobody gives a seat back,
//! so whoever stays without one had no allowed seat. `docs/reference/lists.md` lists the rules.

mod halls;
mod joint;
#[cfg(test)]
mod tests;

use std::ops::Range;

use protocol::{
    hall::Day,
    ids::{CandidateId, DistrictId, SittingId},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::halls::Halls;
pub use self::joint::draw_together;
use crate::{Shift, Stay, Venue};

/// All that a draw depends on.
#[derive(Debug, Clone, Default)]
pub struct Request {
    /// The exam's name, so that one seed gives two exams other neighbours.
    pub exam: String,
    /// Decides the order of candidates and seats. It is recorded, so that an auditor can repeat the draw.
    pub seed: u64,
    /// The share of each hall's computers that nobody gets.
    pub spare_percent: u8,
    /// In the order in which they are filled.
    pub venues: Vec<Venue>,
    /// The exam's sittings that can still be begun.
    pub shifts: Vec<Shift>,
    /// Seats that were given before, in any exam.
    pub taken: Vec<Taken>,
    /// Those without a seat, in any order.
    pub applicants: Vec<Applicant>,
}

/// A hall of [`Request::venues`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HallIndex {
    /// The place of its venue.
    pub venue: usize,
    /// Its place in that venue.
    pub hall: usize,
}

/// A seat that somebody has.
#[derive(Debug, Clone, Copy)]
pub struct Taken {
    /// The hall that the seat is in.
    pub hall: HallIndex,
    /// `None` for a label such as `D7`. It takes one of the hall's computers all the same.
    pub seat: Option<u16>,
    /// Whether the next seat stays empty too.
    pub has_scribe: bool,
    /// When it is in use.
    pub stay: Stay,
}

/// Somebody who needs a seat.
#[derive(Debug, Clone, Default)]
pub struct Applicant {
    /// Their candidate number, whose keyed hash gives their place in the lot.
    pub id: CandidateId,
    /// The first choice first. Without any, every district will do.
    pub preferences: Vec<DistrictId>,
    /// A sitting that they were given by hand.
    pub sitting: Option<SittingId>,
    /// A venue that they were given by hand.
    pub venue: Option<Elsewhere>,
    /// Extra time in thousandths of the duration. With any, an accessible hall comes first.
    pub extra_permille: u16,
    /// Whether only an accessible hall will do.
    pub needs_access: bool,
    /// Whether the next seat must stay empty.
    pub has_scribe: bool,
    /// Their other exams, and the venue of each that has one.
    pub other_papers: Vec<(Stay, Option<Elsewhere>)>,
}

/// A venue that somebody is bound to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Elsewhere {
    /// By its place in [`Request::venues`].
    Listed(usize),
    /// A file named it, and its halls are not known.
    Unlisted,
}

/// A seat that was drawn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Seated {
    /// The candidate who gets the seat.
    pub id: CandidateId,
    /// The sitting in which the seat is theirs.
    pub sitting: SittingId,
    /// The hall that the seat is in.
    pub hall: HallIndex,
    /// The computer's number in the hall, from 1. A scribe has the next.
    pub seat: u16,
}

/// Why somebody has no seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Reason {
    /// The exam has no coming sitting in their districts.
    NoSitting,
    /// Each sitting overlaps another exam of theirs.
    OtherExam,
    /// They must sit at one venue, and it has no seat for them.
    BoundToVenue,
    /// Their districts have no venue.
    NoVenue,
    /// No accessible hall of their districts has room.
    NoAccessibleSeat,
    /// No hall of their districts has room.
    Full,
    /// In a draw of several exams: this one has a seat for them, but no venue has seats for all their papers.
    NotTogether,
}

/// The result of a draw. Both lists are in the order of the numbers.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Allotment {
    /// Those who got a seat.
    pub seated: Vec<Seated>,
    /// Those who got none, each with the reason.
    pub unseated: Vec<(CandidateId, Reason)>,
}

/// Which venues a candidate may get in one shift.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Bond {
    Free,
    To(Elsewhere),
}

/// How many of a hall's computers may be given. The spare ones have the highest numbers, and are never all.
pub fn usable(seats: u16, spare_percent: u8) -> u16 {
    let spare = (u32::from(seats) * u32::from(spare_percent)).div_ceil(100);
    seats.saturating_sub(spare as u16).max(seats.min(1))
}

/// Gives each applicant a seat, or the reason why there is none. The order of the applicants does not matter.
pub fn draw(request: &Request) -> Allotment {
    let key = blake3::Hasher::new_derive_key("pariksha 2026-12 allotment v1")
        .update(&request.seed.to_be_bytes())
        .update(request.exam.as_bytes())
        .finalize();
    let lot = Lot(*key.as_bytes());
    let mut halls = Halls::new(request, lot);
    let mut queue: Vec<&Applicant> = request.applicants.iter().collect();
    let class = |one: &Applicant| one.class(&request.shifts);
    queue.sort_by_cached_key(|one| (class(one), one.sitting.is_none(), lot.draw(&[one.id.0]), one.id));
    let mut allotment = Allotment::default();
    for class in queue.chunk_by(|a, b| class(a) == class(b)) {
        // Everybody's first choice comes before anybody's second.
        let (mut waiting, mut round) = (class.to_vec(), 0);
        while !waiting.is_empty() {
            waiting.retain(|one| {
                let Some(districts) = one.choice(round, request) else {
                    allotment.unseated.push((one.id, one.reason(request)));
                    return false;
                };
                let seated = halls.seat(one, &districts);
                allotment.seated.extend(seated);
                seated.is_none()
            });
            round += 1;
        }
    }
    allotment.seated.sort_unstable_by_key(|one| one.id);
    allotment.unseated.sort_unstable();
    allotment
}

/// Gives things an order that only the seed decides.
#[derive(Debug, Clone, Copy)]
struct Lot([u8; 32]);

impl Lot {
    fn draw(self, numbers: &[u32]) -> [u8; 8] {
        let (mut hasher, mut drawn) = (blake3::Hasher::new_keyed(&self.0), [0; 8]);
        for number in numbers {
            hasher.update(&number.to_be_bytes());
        }
        hasher.finalize_xof().fill(&mut drawn);
        drawn
    }
}

impl Applicant {
    /// Those with fewer allowed seats come first.
    fn class(&self, shifts: &[Shift]) -> [bool; 4] {
        let is_bound = self.venue.is_some()
            || shifts
                .iter()
                .any(|shift| self.venues_on_day(shift).next().is_some());
        [
            !is_bound,
            !self.has_scribe,
            !self.needs_access,
            self.preferences.is_empty(),
        ]
    }

    /// The districts of one round: each preference, and last those of the venues that they are bound to.
    fn choice(&self, round: usize, request: &Request) -> Option<Range<DistrictId>> {
        let bound = self
            .other_papers
            .iter()
            .filter_map(|(_, venue)| *venue)
            .chain(self.venue);
        let bound = bound.filter_map(|venue| match venue {
            Elsewhere::Listed(index) => Some(request.venues[index].district),
            Elsewhere::Unlisted => None,
        });
        if self.preferences.is_empty() {
            return (round == 0).then_some(DistrictId(0)..DistrictId(u16::MAX));
        }
        let district = self.preferences.iter().copied().chain(bound).nth(round)?;
        Some(district..DistrictId(district.0 + 1))
    }

    /// Whether the halls that they may get are accessible, the preferred kind first. Accessible halls are kept for those who need them,
    /// for as long as others have room.
    fn hall_kinds(&self) -> &'static [bool] {
        match (self.needs_access, self.extra_permille) {
            (true, _) => &[true],
            (false, 1..) => &[true, false],
            (false, 0) => &[false, true],
        }
    }

    fn venues_on_day(&self, shift: &Shift) -> impl Iterator<Item = Elsewhere> {
        let day = Day::of(shift.opens);
        let papers = self
            .other_papers
            .iter()
            .filter(move |(stay, _)| Day::of(stay.from) == day);
        papers.filter_map(|(_, venue)| *venue)
    }

    fn bond(&self, shift: &Shift) -> Bond {
        let mut venues = self.venues_on_day(shift).chain(self.venue);
        match venues.next() {
            None => Bond::Free,
            Some(first) if venues.all(|other| other == first) => Bond::To(first),
            Some(_) => Bond::To(Elsewhere::Unlisted),
        }
    }

    /// Whether it is their sitting, if they have one, in a district that they asked for or are bound to.
    fn may_get(&self, shift: &Shift, venues: &[Venue]) -> bool {
        let is_wanted = match self.bond(shift) {
            Bond::To(Elsewhere::Listed(index)) => venues[index].district == shift.district,
            Bond::Free | Bond::To(Elsewhere::Unlisted) => {
                self.preferences.is_empty() || self.preferences.contains(&shift.district)
            }
        };
        is_wanted && self.sitting.is_none_or(|own| own == shift.sitting)
    }

    fn has_time(&self, shift: &Shift) -> bool {
        let stay = shift.stay(self.extra_permille);
        self.other_papers.iter().all(|(other, _)| !other.overlaps(stay))
    }

    fn reason(&self, request: &Request) -> Reason {
        let theirs = request
            .shifts
            .iter()
            .filter(|shift| self.may_get(shift, &request.venues));
        let timely = theirs.clone().filter(|shift| self.has_time(shift));
        let has_venue = |shift: &Shift| {
            request
                .venues
                .iter()
                .any(|venue| venue.district == shift.district)
        };
        if theirs.clone().next().is_none() {
            Reason::NoSitting
        } else if timely.clone().next().is_none() {
            Reason::OtherExam
        } else if timely.clone().all(|shift| self.bond(shift) != Bond::Free) {
            Reason::BoundToVenue
        } else if !timely.clone().any(has_venue) {
            Reason::NoVenue
        } else if self.needs_access {
            Reason::NoAccessibleSeat
        } else {
            Reason::Full
        }
    }
}

impl Reason {
    /// What is wrong and what helps, in English.
    pub fn explain(self) -> &'static str {
        match self {
            Self::NoSitting => {
                "the exam has no coming sitting in their districts; plan one there, or change their district"
            }
            Self::OtherExam => {
                "with their extra time, each sitting overlaps another exam of theirs; leave more time between the two"
            }
            Self::BoundToVenue => {
                "their other paper of the day, or a list, binds them to an exam centre that has no seat for them; add a hall there, or take that seat back and draw the exams together"
            }
            Self::NotTogether => {
                "no exam centre has seats for all their papers at times that do not overlap; see the reason in their other exam, or add a hall or a sitting"
            }
            Self::NoVenue => "their districts have no exam centre; import one, or change their district",
            Self::NoAccessibleSeat => "no accessible hall of their districts has room; add one",
            Self::Full => {
                "the exam centres of their districts are full; add a hall or a sitting, or keep fewer computers spare"
            }
        }
    }
}
