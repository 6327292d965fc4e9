//! A candidate's seat and choices (such as the medium and electives) after the corrections made in the hall. The
//! catalogue has only what was registered, so the start of an attempt, the lobby and the hall page use this module.

use std::borrow::Cow;

use protocol::{
    choices::Choices,
    hall::{HallId, Seat, corrected},
    ids::{AttemptKey, CandidateId},
    roster::Candidate,
    sitting::Sitting,
};

use super::{AttemptTable, eligibility};
use crate::feed::Catalogue;

#[derive(Debug)]
pub struct Placement {
    /// The seat, or the default value if the candidate has none.
    pub seat: Seat,
    /// The choices with which a new attempt begins.
    pub choices: Choices,
    /// Whether `seat` or `choices` differs from the registration.
    pub is_corrected: bool,
}

impl Placement {
    /// Applies the hall's corrections to the registration of `person`. If `sitting` is a reserve sitting, the
    /// corrections of the sitting that it replaces apply.
    pub fn of(catalogue: &Catalogue, table: &AttemptTable, sitting: &Sitting, person: &Candidate) -> Self {
        let listing = catalogue.listing(sitting, person);
        let entries = table.corrections(AttemptKey {
            sitting: catalogue.original_of(sitting.id),
            candidate: person.id,
        });
        let registered = listing.seat.cloned().unwrap_or_default();
        let (seat, choices) = corrected(registered.clone(), listing.choices.clone(), &entries);
        Self {
            is_corrected: seat != registered || choices != *listing.choices,
            seat,
            choices,
        }
    }
}

/// Returns the candidate's hall in `sitting`, or `None` if this node does not know the candidate.
pub fn hall_of(
    catalogue: &Catalogue,
    table: &AttemptTable,
    sitting: &Sitting,
    candidate: CandidateId,
) -> Option<HallId> {
    let person = eligibility::candidate(catalogue, table, candidate)?;
    Some(Placement::of(catalogue, table, sitting, person).seat.hall.id())
}

/// Returns [`Catalogue::members`] plus the candidates who were moved into the hall, minus those who were moved out, in
/// ascending order.
pub fn members<'a>(
    catalogue: &'a Catalogue,
    table: &AttemptTable,
    hall: HallId,
    sitting: &Sitting,
) -> Cow<'a, [CandidateId]> {
    let mut members = Cow::from(catalogue.members(hall, sitting.id));
    for candidate in table.corrected_in(catalogue.original_of(sitting.id)) {
        let is_here = hall_of(catalogue, table, sitting, candidate) == Some(hall);
        match members.binary_search(&candidate) {
            Ok(place) if !is_here => drop(members.to_mut().remove(place)),
            Err(place) if is_here => members.to_mut().insert(place, candidate),
            Ok(_) | Err(_) => {}
        }
    }
    members
}

/// Returns whether a seating list or a correction puts the candidate into `hall`. The hall's invigilators may then see
/// the candidate.
pub fn is_in_hall(catalogue: &Catalogue, table: &AttemptTable, hall: HallId, candidate: CandidateId) -> bool {
    let was_moved_in = |sitting: &Sitting| {
        let key = AttemptKey {
            sitting: sitting.id,
            candidate,
        };
        !table.corrections(key).is_empty() && hall_of(catalogue, table, sitting, candidate) == Some(hall)
    };
    catalogue.is_in_hall(hall, candidate) || catalogue.sittings.values().any(was_moved_in)
}
