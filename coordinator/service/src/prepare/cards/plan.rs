//! Lists who gets an admit card, in the order in which cards are handed out: by district, venue, hall and seat.

use std::collections::BTreeMap;

use exams::fold;
use ops_api::prepare::cards::{CARDS_READ_MAX, CardPlan, CardSelection, VenueCards};
use protocol::{
    exam::ExamId,
    hall::Seat,
    ids::{CandidateId, DistrictId, SittingId},
};
use state::State;

use super::content::{Entry, Reader};
use crate::{Service, ServiceError, query};

struct Wanted {
    exams: Vec<ExamId>,
    /// The original sitting, even if the request named its reserve.
    sitting: Option<SittingId>,
    district: Option<DistrictId>,
    /// The venue's name after [`exams::fold`], so that capitals and spacing do not matter.
    venue: Option<String>,
}

/// A natural sort key that puts `Hall 2` before `Hall 10`: the text before the first digits, their value, and the rest.
type Natural = (Box<str>, u64, Box<str>);

/// The people of one venue, by hall.
type Halls = BTreeMap<Natural, Vec<(Natural, CandidateId)>>;

/// Lists who gets a card, venue by venue. It takes the state's lock for a few hundred people at a time.
pub(super) fn make(service: &Service, selection: &CardSelection) -> Result<CardPlan, ServiceError> {
    let (wanted, mut people) = service.centre.read(|state| {
        let wanted = Wanted::new(state, selection)?;
        let people = wanted.people(state);
        Ok::<_, ServiceError>((wanted, people))
    })?;
    people.sort_unstable();
    people.dedup();
    let (now, no_seat) = (service.now(), Seat::default());
    let (mut venues, mut without_sitting) = (
        BTreeMap::<(String, String, Option<usize>), Halls>::new(),
        Vec::new(),
    );
    for some in people.chunks(CARDS_READ_MAX) {
        service.centre.read(|state| {
            let reader = Reader::new(state, now);
            for id in some {
                let entries = reader.entries(*id);
                let mut selected = entries.iter().filter(|entry| wanted.selects(entry)).peekable();
                if selected.peek().is_none() && wanted.misses(state, *id) {
                    without_sitting.push(*id);
                }
                let first = selected
                    .map(|entry| &entry.entrant)
                    .find(|one| wanted.is_here(one.district, state.seat_of(one)));
                if let Some(one) = first.filter(|_| !selection.outdated || reader.is_outdated(*id, &entries))
                {
                    let seat = state.seat_of(one).unwrap_or(&no_seat);
                    let venue = (
                        query::district_name(state, one.district),
                        seat.hall.centre.clone(),
                        own_nodes(state, one),
                    );
                    let hall = venues.entry(venue).or_default().entry(natural(&seat.hall.name));
                    hall.or_default().push((natural(&seat.label), *id));
                }
            }
            Ok::<_, ServiceError>(())
        })?;
    }
    let venues = venues.into_iter().map(|((district, venue, own_nodes), halls)| {
        let seats = halls.into_values().flat_map(|mut seats| {
            seats.sort_unstable();
            seats
        });
        VenueCards {
            district,
            venue,
            own_nodes,
            candidates: seats.map(|(_, id)| id).collect(),
        }
    });
    Ok(CardPlan {
        contact: service.centre.read(super::contact::of),
        warnings: service.centre.read(super::contact::warnings),
        venues: venues.collect(),
        without_sitting,
    })
}

/// Returns the number of joined nodes at the candidate's venue, or `None` if they use the district's nodes. See
/// [`VenueCards::own_nodes`].
fn own_nodes(state: &State, one: &state::Entrant<'_>) -> Option<usize> {
    let site = state.site_of_candidate(one.group.exam(), one.id)?;
    site.venue.map(|_| {
        state
            .nodes_at(site)
            .filter(|(_, row)| row.contact.is_some())
            .count()
    })
}

impl Wanted {
    fn new(state: &State, selection: &CardSelection) -> Result<Self, ServiceError> {
        if selection.exams.is_empty() == selection.sitting.is_none() {
            return Err(ServiceError::bad_request(
                "cards are made for exams or for one sitting; name one of the two",
            ));
        }
        let sitting = selection.sitting.map(|id| state.original_of(id)).transpose()?;
        if sitting.is_some_and(|sitting| sitting.exam().is_none()) {
            return Err(ServiceError::bad_request(
                "a sitting by batch cannot be held, so it has no admit cards; plan the sitting in an exam",
            ));
        }
        let exams = selection
            .exams
            .iter()
            .map(|name| state.exam_named(name).map(state::exam::Exam::id));
        let mut exams = exams.collect::<Result<Vec<_>, _>>()?;
        exams.sort_unstable();
        exams.dedup();
        Ok(Self {
            exams,
            sitting: sitting.map(|sitting| sitting.id),
            district: selection
                .district
                .as_deref()
                .map(|name| district(state, name))
                .transpose()?,
            venue: selection.venue.as_deref().map(fold),
        })
    }

    /// Returns everybody whom the selection may include, possibly with duplicates.
    fn people(&self, state: &State) -> Vec<CandidateId> {
        let sitting = self.sitting.and_then(|id| state.sitting(id));
        let terms = sitting.into_iter().flat_map(|sitting| state.all_terms(sitting));
        let of_sitting = terms
            .filter(|terms| self.district.is_none_or(|id| id == terms.district))
            .flat_map(|terms| state.members(&terms));
        of_sitting
            .chain(
                self.exams
                    .iter()
                    .flat_map(|exam| state.candidates_in(*exam, self.district)),
            )
            .collect()
    }

    fn selects(&self, entry: &Entry<'_>) -> bool {
        entry.terms.is_some_and(|terms| {
            Some(terms.original) == self.sitting || terms.exam.is_some_and(|exam| self.exams.contains(&exam))
        })
    }

    fn is_here(&self, district: DistrictId, seat: Option<&Seat>) -> bool {
        self.district.is_none_or(|wanted| wanted == district)
            && self
                .venue
                .as_ref()
                .is_none_or(|wanted| *wanted == fold(seat.map_or("", |seat| &seat.hall.centre)))
    }

    /// Returns whether a candidate who has no sitting would be selected if they had one.
    fn misses(&self, state: &State, id: CandidateId) -> bool {
        let of_sitting = self
            .sitting
            .and_then(|id| state.sitting(id))
            .map(protocol::sitting::Sitting::exam);
        let lists = self.exams.iter().copied().map(Some).chain(of_sitting);
        lists
            .filter_map(|exam| state.entrant(exam, id))
            .any(|one| !one.is_removed && self.is_here(one.district, state.seat_of(&one)))
    }
}

fn district(state: &State, name: &str) -> Result<DistrictId, ServiceError> {
    let wanted = fold(name);
    let by_name = state.districts().find(|(_, row)| fold(&row.name) == wanted);
    let found = by_name.or_else(|| state.districts().find(|(id, _)| id.to_string() == name));
    found
        .map(|(id, _)| id)
        .ok_or_else(|| ServiceError::not_found(format!("there is no district {}", name.escape_debug())))
}

fn natural(text: &str) -> Natural {
    let (before, from) = text.split_at(text.find(|c: char| c.is_ascii_digit()).unwrap_or(text.len()));
    let (digits, rest) = from.split_at(from.find(|c: char| !c.is_ascii_digit()).unwrap_or(from.len()));
    (before.into(), digits.parse().unwrap_or_default(), rest.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seats_are_in_the_order_of_their_numbers() {
        let mut seats = ["B1", "10", "A10", "2", "A9", ""];
        seats.sort_by_key(|seat| natural(seat));
        assert_eq!(seats, ["", "2", "10", "A9", "A10", "B1"]);
    }
}
