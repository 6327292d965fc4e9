//! A joint seat draw for the exams of one day. It seats people rather than registrations: a person gets seats for all
//! their exams at one venue, or none at all.
//!
//! As in a single exam's draw, people are ordered by a keyed hash, and each round tries their next preferred district.
//! Afterwards [`room`] makes room for people whose districts were full.

mod room;

use std::{collections::BTreeMap, ops::Range};

use protocol::ids::{CandidateId, DistrictId};

use super::{
    Allotment, Applicant, Lot, Reason, Request, Seated,
    halls::{Halls, Offer},
};

/// A person's registration for one exam.
struct Paper<'a> {
    /// The index of the exam's request.
    exam: usize,
    /// The exam's rank when sorted by name. Unlike `exam`, it does not depend on the order of the requests.
    rank: usize,
    applicant: &'a Applicant,
}

struct Person<'a> {
    id: CandidateId,
    papers: Vec<Paper<'a>>,
    /// The districts to try in each round.
    choices: Vec<Range<DistrictId>>,
    /// The highest-priority [`Applicant::class`] among the person's papers.
    class: [bool; 4],
    /// A seat for each paper, or empty if the person is not seated.
    seats: Vec<Seated>,
}

struct Day<'a> {
    /// A request with the shifts of all exams, and no applicants.
    merged: &'a Request,
    /// For each exam, the indices of its shifts in `merged`.
    shifts: Vec<Range<usize>>,
    halls: Halls<'a>,
}

/// Draws several exams together, and returns an allotment for each request. All requests must have the same seed, spare
/// percentage, venues and taken seats. Their order does not matter.
pub fn draw_together(requests: &[Request]) -> Vec<Allotment> {
    let Some(first) = requests.first() else {
        return Vec::new();
    };
    let mut merged = Request {
        spare_percent: first.spare_percent,
        venues: first.venues.clone(),
        taken: first.taken.clone(),
        ..Request::default()
    };
    let mut by_name: Vec<_> = requests.iter().enumerate().collect();
    by_name.sort_by_key(|(_, request)| &request.exam);
    let mut key = blake3::Hasher::new_derive_key("pariksha 2026-12 joint allotment v1");
    key.update(&first.seed.to_be_bytes());
    let mut shifts = vec![Range::default(); requests.len()];
    let mut papers = BTreeMap::<_, Vec<_>>::new();
    for (rank, (exam, request)) in by_name.into_iter().enumerate() {
        key.update(request.exam.as_bytes()).update(b"\n");
        shifts[exam] = merged.shifts.len()..merged.shifts.len() + request.shifts.len();
        merged.shifts.extend(&request.shifts);
        for applicant in &request.applicants {
            papers.entry(applicant.id).or_default().push(Paper {
                exam,
                rank,
                applicant,
            });
        }
    }
    let lot = Lot(*key.finalize().as_bytes());
    let mut people: Vec<_> = papers
        .into_iter()
        .map(|(id, papers)| Person::new(id, papers, requests))
        .collect();
    people.sort_by_cached_key(|one| {
        let has_sitting = one.papers.iter().any(|paper| paper.applicant.sitting.is_some());
        (one.class, !has_sitting, lot.draw(&[one.id.0]), one.id)
    });
    let mut day = Day {
        merged: &merged,
        shifts,
        halls: Halls::new(&merged, lot),
    };
    for class in people.chunk_by_mut(|a, b| a.class == b.class) {
        day.seat_in_rounds(class);
        room::make(&mut day, class);
    }
    people.sort_unstable_by_key(|one| one.id);
    let mut allotments = vec![Allotment::default(); requests.len()];
    for one in &people {
        for (place, paper) in one.papers.iter().enumerate() {
            let allotment = &mut allotments[paper.exam];
            match one.seats.get(place) {
                Some(seat) => allotment.seated.push(Seated { id: one.id, ..*seat }),
                None => allotment
                    .unseated
                    .push((one.id, day.reason(one, paper, &requests[paper.exam]))),
            }
        }
    }
    allotments
}

impl<'a> Person<'a> {
    fn new(id: CandidateId, papers: Vec<Paper<'a>>, requests: &[Request]) -> Self {
        let class_of = |paper: &Paper<'_>| paper.applicant.class(&requests[paper.exam]);
        // Choose the registration whose district choices count for the person: one that is tied to a venue, or else the
        // first that has preferences.
        let leading = papers
            .iter()
            .min_by_key(|paper| (class_of(paper)[0], paper.applicant.preferences.is_empty()));
        Self {
            id,
            choices: leading.map_or_else(Vec::new, |paper| choices(paper.applicant, &requests[paper.exam])),
            class: papers.iter().map(class_of).min().unwrap_or_default(),
            papers,
            seats: Vec::new(),
        }
    }
}

/// Returns the districts to try in each round. It omits a district that the applicant did not ask for and only has a
/// venue in on another day.
fn choices(one: &Applicant, request: &Request) -> Vec<Range<DistrictId>> {
    let is_wanted = |districts: &Range<DistrictId>| {
        let mut there = request
            .shifts
            .iter()
            .filter(|shift| districts.contains(&shift.district));
        one.preferences.is_empty()
            || one.preferences.contains(&districts.start)
            || there.any(|shift| one.may_get(shift, request))
    };
    (0..usize::MAX)
        .map_while(|round| one.choice(round, request))
        .filter(is_wanted)
        .collect()
}

impl Day<'_> {
    /// Seats `people` in rounds, so that every person's first choice of district is tried before any person's second.
    fn seat_in_rounds(&mut self, people: &mut [Person<'_>]) {
        let rounds = people.iter().map(|one| one.choices.len()).max().unwrap_or(0);
        for round in 0..rounds {
            for one in people.iter_mut().filter(|one| one.seats.is_empty()) {
                if let Some(districts) = one.choices.get(round) {
                    one.seats = self.seat(&one.papers, districts).unwrap_or_default();
                }
            }
        }
    }

    fn seat(&mut self, papers: &[Paper<'_>], districts: &Range<DistrictId>) -> Option<Vec<Seated>> {
        let offers = self.find(papers, districts)?;
        let seats = papers.iter().zip(offers);
        Some(
            seats
                .map(|(paper, offer)| self.halls.take(paper.applicant, offer))
                .collect(),
        )
    }

    /// Finds a free seat for each of a person's papers, at the first venue that has seats for all of them. It first
    /// tries only the preferred kind of hall (ordinary or accessible), and then both kinds.
    fn find(&mut self, papers: &[Paper<'_>], districts: &Range<DistrictId>) -> Option<Vec<Offer>> {
        [1, 2].into_iter().find_map(|kinds| {
            let mut venue = 0;
            loop {
                let mut offers: Vec<_> = papers
                    .iter()
                    .map(|paper| self.offers(paper, districts, kinds, venue))
                    .collect();
                let mut firsts = offers.iter().map(|own| own.first().map(|offer| offer.hall.venue));
                let latest = firsts.try_fold(venue, |latest, first| Some(latest.max(first?)))?;
                for own in &mut offers {
                    own.retain(|offer| offer.hall.venue == latest);
                }
                if let Some(chosen) = self.without_overlap(papers, &offers) {
                    return Some(chosen);
                }
                venue = latest.max(venue + 1);
            }
        })
    }

    /// Returns the first free seat in each sitting and kind of hall (ordinary or accessible), searching from the venue
    /// with index `venue`. `kinds` is 1 to try only the preferred kind, or 2 for both. The best offer comes first.
    fn offers(
        &mut self,
        paper: &Paper<'_>,
        districts: &Range<DistrictId>,
        kinds: usize,
        venue: usize,
    ) -> Vec<Offer> {
        let (one, mut offers) = (paper.applicant, Vec::new());
        for index in self.shifts[paper.exam].clone() {
            let shift = &self.merged.shifts[index];
            if districts.contains(&shift.district)
                && one.sitting.is_none_or(|own| own == shift.sitting)
                && one.has_time(shift)
            {
                for (rank, is_accessible) in one.hall_kinds().iter().take(kinds).enumerate() {
                    let offer = self.halls.first_free(one, index, *is_accessible, venue);
                    offers.extend(offer.map(|offer| (offer.hall.venue, rank, offer)));
                }
            }
        }
        offers.sort_unstable();
        offers.into_iter().map(|(.., offer)| offer).collect()
    }

    /// Picks one offer for each paper so that their times do not overlap. It tries every offer of the first paper, and
    /// greedily gives each other paper its first offer that fits.
    fn without_overlap(&self, papers: &[Paper<'_>], offers: &[Vec<Offer>]) -> Option<Vec<Offer>> {
        let stay = |paper: &Paper<'_>, offer: &Offer| {
            self.merged.shifts[offer.shift].stay(paper.applicant.extra_permille)
        };
        offers.first()?.iter().find_map(|first| {
            let mut chosen = vec![*first];
            for (paper, own) in papers.iter().zip(offers).skip(1) {
                let fits = |offer: &&Offer| {
                    let mut earlier = papers.iter().zip(&chosen);
                    earlier.all(|(other, taken)| !stay(other, taken).overlaps(stay(paper, offer)))
                };
                let offer = *own.iter().find(fits)?;
                chosen.push(offer);
            }
            Some(chosen)
        })
    }

    fn reason(&mut self, one: &Person<'_>, paper: &Paper<'_>, request: &Request) -> Reason {
        let alone = std::slice::from_ref(paper);
        if one
            .choices
            .iter()
            .any(|districts| self.find(alone, districts).is_some())
        {
            Reason::NotTogether
        } else {
            paper.applicant.reason(request)
        }
    }
}
