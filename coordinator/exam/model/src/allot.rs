//! Assigns seats to an exam's candidates by lot. The same request always produces the same seats.
//!
//! Candidates are ordered by a keyed hash of their number, and each takes the first seat that the rules allow. Halls
//! are filled one after another, so that as few as possible are opened, and the seats within a hall are shuffled
//! separately. No assignment is ever undone, so a candidate who is left without a seat had no allowed one.
//! `docs/reference/lists.md` lists the rules.

mod halls;
mod joint;
#[cfg(test)]
mod tests;

use std::ops::Range;

use protocol::{
    ids::{CandidateId, DistrictId, SittingId},
    zone::Zone,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use self::halls::Halls;
pub use self::joint::draw_together;
use crate::{Shift, Stay, Venue};

/// All the inputs of a seat draw.
#[derive(Debug, Clone, Default)]
pub struct Request {
    /// The exam's name. It is mixed into the seed, so that two exams with the same seed get different seatings.
    pub exam: String,
    /// Decides the order of candidates and seats. It is recorded, so that an auditor can repeat the draw.
    pub seed: u64,
    /// The percentage of each hall's computers that is kept spare.
    pub spare_percent: u8,
    /// The venues, in the order in which they are filled.
    pub venues: Vec<Venue>,
    /// The exam's sittings that can still be begun, with one shift for each sitting and district.
    pub shifts: Vec<Shift>,
    /// The seats that are already assigned, in any exam.
    pub taken: Vec<Taken>,
    /// The candidates who need a seat, in any order.
    pub applicants: Vec<Applicant>,
    /// Decides which sittings are on one day.
    pub zone: Zone,
}

/// The position of a hall within [`Request::venues`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HallIndex {
    pub venue: usize,
    pub hall: usize,
}

#[derive(Debug, Clone, Copy)]
pub struct Taken {
    pub hall: HallIndex,
    /// The seat's number, or `None` for a label such as `D7`. Such a seat still occupies one of the hall's computers.
    pub seat: Option<u16>,
    /// Whether the next seat is also taken, by a scribe.
    pub has_scribe: bool,
    /// The period during which the seat is in use.
    pub stay: Stay,
}

/// A candidate who needs a seat.
#[derive(Debug, Clone, Default)]
pub struct Applicant {
    /// The candidate number, whose keyed hash decides the applicant's position in the draw.
    pub id: CandidateId,
    /// The preferred districts, first choice first. If it is empty, any district will do.
    pub preferences: Vec<DistrictId>,
    /// The sitting, if it was assigned by hand.
    pub sitting: Option<SittingId>,
    /// The venue, if it was assigned by hand.
    pub venue: Option<Elsewhere>,
    /// Extra time in thousandths of the duration. Candidates with extra time are offered accessible halls first.
    pub extra_permille: u16,
    /// Whether only an accessible hall will do.
    pub needs_access: bool,
    /// Whether the next seat must be kept free for a scribe.
    pub has_scribe: bool,
    /// The periods of the candidate's other exams, each with its venue if one is assigned.
    pub other_papers: Vec<(Stay, Option<Elsewhere>)>,
}

/// A venue at which a candidate must sit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Elsewhere {
    /// The venue at this index of [`Request::venues`].
    Listed(usize),
    /// A venue that is not in the request, such as one that an imported list named and whose halls are unknown.
    Unlisted,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Seated {
    pub id: CandidateId,
    pub sitting: SittingId,
    pub hall: HallIndex,
    /// The computer's number in the hall, from 1. A scribe gets the next number.
    pub seat: u16,
}

/// The reason why a candidate got no seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Reason {
    /// The exam has no upcoming sitting in the candidate's districts.
    NoSitting,
    /// Every sitting overlaps another of the candidate's exams.
    OtherExam,
    /// The candidate must sit at one particular venue, and it has no seat for them.
    BoundToVenue,
    /// The candidate's districts have no venue.
    NoVenue,
    /// No accessible hall in the candidate's districts has room.
    NoAccessibleSeat,
    /// No hall in the candidate's districts has room.
    Full,
    /// In a joint draw of several exams, this exam has a seat for the candidate, but no venue has seats for all their
    /// exams.
    NotTogether,
}

/// The result of a draw. Both lists are sorted by candidate number.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Allotment {
    pub seated: Vec<Seated>,
    pub unseated: Vec<(CandidateId, Reason)>,
}

/// Whether a candidate is tied to one venue in a shift, by a manual assignment or by another exam on the same day.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Bond {
    Free,
    To(Elsewhere),
}

/// Returns how many of a hall's computers may be assigned. The spare ones have the highest numbers, and at least one
/// computer is always usable.
pub fn usable(seats: u16, spare_percent: u8) -> u16 {
    let spare = (u32::from(seats) * u32::from(spare_percent)).div_ceil(100);
    seats.saturating_sub(spare as u16).max(seats.min(1))
}

/// Assigns each applicant a seat, or reports why there is none. The order of the applicants does not matter.
pub fn draw(request: &Request) -> Allotment {
    let key = blake3::Hasher::new_derive_key("pariksha 2026-12 allotment v1")
        .update(&request.seed.to_be_bytes())
        .update(request.exam.as_bytes())
        .finalize();
    let lot = Lot(*key.as_bytes());
    let mut halls = Halls::new(request, lot);
    let mut queue: Vec<&Applicant> = request.applicants.iter().collect();
    let class = |one: &Applicant| one.class(request);
    queue.sort_by_cached_key(|one| (class(one), one.sitting.is_none(), lot.draw(&[one.id.0]), one.id));
    let mut allotment = Allotment::default();
    for class in queue.chunk_by(|a, b| class(a) == class(b)) {
        // Try every candidate's first choice of district before any candidate's second.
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

/// A keyed hash that puts candidates and seats into a pseudo-random order, determined by the seed.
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
    /// Returns the applicant's priority class, as a sort key. Applicants with fewer allowed seats come first.
    fn class(&self, request: &Request) -> [bool; 4] {
        let is_bound = self.venue.is_some()
            || request
                .shifts
                .iter()
                .any(|shift| self.venues_on_day(shift, &request.zone).next().is_some());
        [
            !is_bound,
            !self.has_scribe,
            !self.needs_access,
            self.preferences.is_empty(),
        ]
    }

    /// Returns the districts to try in `round`, or `None` if no choices are left. Each round tries one district: first
    /// the preferences, and then the districts of venues that the applicant already has. Without preferences, round 0
    /// tries all districts.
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

    /// Returns the kinds of hall that the applicant may get, preferred kind first. `true` means accessible. Accessible
    /// halls are kept for those who need them while other halls have room.
    fn hall_kinds(&self) -> &'static [bool] {
        match (self.needs_access, self.extra_permille) {
            (true, _) => &[true],
            (false, 1..) => &[true, false],
            (false, 0) => &[false, true],
        }
    }

    fn venues_on_day(&self, shift: &Shift, zone: &Zone) -> impl Iterator<Item = Elsewhere> {
        let day = zone.day(shift.opens);
        let papers = self
            .other_papers
            .iter()
            .filter(move |(stay, _)| zone.day(stay.from) == day);
        papers.filter_map(|(_, venue)| *venue)
    }

    fn bond(&self, shift: &Shift, request: &Request) -> Bond {
        let mut venues = self.venues_on_day(shift, &request.zone).chain(self.venue);
        match venues.next() {
            None => Bond::Free,
            Some(first) if venues.all(|other| other == first) => Bond::To(first),
            Some(_) => Bond::To(Elsewhere::Unlisted),
        }
    }

    /// Returns whether the applicant may be seated in `shift`. Its district must be that of the venue they are tied to,
    /// or otherwise one that they prefer. If they have an assigned sitting, the shift must belong to it.
    fn may_get(&self, shift: &Shift, request: &Request) -> bool {
        let is_wanted = match self.bond(shift, request) {
            Bond::To(Elsewhere::Listed(index)) => request.venues[index].district == shift.district,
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
        let theirs = request.shifts.iter().filter(|shift| self.may_get(shift, request));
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
        } else if timely
            .clone()
            .all(|shift| self.bond(shift, request) != Bond::Free)
        {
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
    /// Returns an English explanation of the reason, with advice on what to do.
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
