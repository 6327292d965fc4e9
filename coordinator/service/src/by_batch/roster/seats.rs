//! Imports the seats in a chunk of the roster. They need a separate command, which is never proposed for a roster
//! without seats.

use ops_api::{InputError, RosterChunk, RosterEntry};
use protocol::{
    hall::{Hall, Seat},
    ids::{CandidateId, DistrictId},
};
use state::{Command, State, bounds::check_seat};

use crate::{Caller, Service, ServiceError};

type Seats = Vec<(CandidateId, DistrictId, Seat)>;

pub(super) fn names_seat(entry: &RosterEntry) -> bool {
    entry.centre.is_some() || entry.hall.is_some() || entry.seat.is_some()
}

/// Merges the entry's venue (`centre`), hall and seat into `held`. Omitted fields keep their values.
fn seat(entry: &RosterEntry, held: Seat) -> Seat {
    Seat {
        hall: Hall {
            centre: entry.centre.clone().unwrap_or(held.hall.centre),
            name: entry.hall.clone().unwrap_or(held.hall.name),
        },
        label: entry.seat.clone().unwrap_or(held.label),
    }
}

pub(super) fn fault(line: u64, entry: &RosterEntry) -> Option<InputError> {
    let rejection = check_seat(&seat(entry, Seat::default())).err()?;
    Some(InputError {
        line,
        column: String::new(),
        problem: format!("candidate {}: {rejection}", entry.number),
    })
}

/// Returns the seats that a chunk sets or clears. Call it before the chunk is imported.
pub(super) fn wanted(state: &State, chunk: &RosterChunk) -> Seats {
    let one = |entry: &RosterEntry| {
        let id = CandidateId(entry.number);
        let registered = state
            .candidate(id)
            .map(|held| state.waiting_move(id).unwrap_or(held.district));
        let district = entry.district.map(DistrictId).or(registered)?;
        let held = registered.and(state.seat(id, district));
        Some((id, district, seat(entry, held.cloned().unwrap_or_default())))
    };
    chunk
        .candidates
        .iter()
        .filter(|entry| names_seat(entry))
        .filter_map(one)
        .collect()
}

pub(super) async fn set(service: &Service, caller: &Caller, wanted: Seats) -> Result<(), ServiceError> {
    if wanted.is_empty() {
        return Ok(());
    }
    service.propose(caller, Command::SetSeats(wanted.clone())).await?;
    let none = Seat::default();
    let are_set = |state: &State| {
        wanted
            .iter()
            .all(|(id, district, seat)| state.seat(*id, *district).unwrap_or(&none) == seat)
    };
    service
        .wait_until_applied(|state| are_set(state).then_some(()))
        .await
}
