//! Finds the candidates whom an annulment covers. Everything here blocks the thread.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Venue, fold};
use ops_api::publish::results::NewAnnulment;
use protocol::{
    exam::ExamId,
    ids::{CandidateId, DistrictId, SittingId},
    sitting::Sitting,
};
use results::listed::some_of;
use state::{occupancy::Occupancy, results::AdjustmentEffect};

use crate::{
    Remedy, Service, ServiceError,
    machines::districts,
    prepare::venues::names,
    publish::results::named::ExamPeople,
    query::{CANDIDATES_AT_ONCE, district_name},
};

/// A sitting's candidates by district, venue and hall. A candidate who was moved appears in several halls.
type Halls = BTreeMap<(DistrictId, String, String), Vec<CandidateId>>;

pub(super) fn resolved(
    service: &Service,
    exam: ExamId,
    new: NewAnnulment,
) -> Result<AdjustmentEffect, ServiceError> {
    let original = opened_sitting(service, exam, new.sitting)?;
    let (sitting, occupancy) = (
        original.id,
        service.centre.read(|state| Occupancy::of(state, exam, &original)),
    );
    let has_numbers = !(new.candidates.is_empty() && new.applications.is_empty());
    let (place, candidates) = match &new.venue {
        Some(venue) if !has_numbers => at_venue(service, halls_of(service, exam, &occupancy), venue, &new)?,
        None if has_numbers && new.district.is_none() && new.hall.is_none() => {
            let named = ExamPeople::of(service, exam)?.resolve(new.candidates, new.applications)?;
            let is_stranger = |id: &&CandidateId| {
                service
                    .centre
                    .read(|state| occupancy.places(state, **id).is_empty())
            };
            let strangers: Vec<_> = named.iter().filter(is_stranger).collect();
            if !strangers.is_empty() {
                return Err(ServiceError::not_found(format!(
                    "sitting {sitting} was not for {}; correct the list or the sitting, nothing was done",
                    some_of(strangers.iter())
                )));
            }
            (String::new(), named)
        }
        _ => {
            return Err(ServiceError::bad_request(
                "an annulment names either an exam centre or candidates; give one of the two",
            ));
        }
    };
    Ok(AdjustmentEffect::Annul {
        sitting,
        place,
        candidates,
    })
}

/// Returns the sitting or, if it is a reserve sitting, the one that it replaces. Fails if it has not opened, because
/// until then it is not certain who will sit where.
fn opened_sitting(service: &Service, exam: ExamId, id: SittingId) -> Result<Sitting, ServiceError> {
    let now = service.now();
    service.centre.read(|state| {
        let original = state.original_of(id).ok().filter(|one| one.exam() == Some(exam));
        let original = original.ok_or_else(|| ServiceError::not_found(format!("this exam has no sitting {id}")).remedy(Remedy::ListSittings))?;
        if state.all_terms(original).all(|terms| now < terms.opens()) {
            return Err(ServiceError::conflict(format!(
                "sitting {id} has not opened, so there is nothing to annul; change the sitting, or give its candidates other seats"
            )));
        }
        Ok(original.clone())
    })
}

/// Groups the sitting's candidates by hall. It reads the registrations in chunks, so that the state's lock never delays
/// applying Raft entries for long.
fn halls_of(service: &Service, exam: ExamId, occupancy: &Occupancy) -> Halls {
    let (mut halls, mut last) = (Halls::new(), Some(CandidateId::default()));
    while let Some(after) = last.take() {
        service.centre.read(|state| {
            for id in state.registered_after(exam, after).take(CANDIDATES_AT_ONCE) {
                for place in occupancy.places(state, id) {
                    let hall = place.seat.hall;
                    halls
                        .entry((place.district, hall.centre, hall.name))
                        .or_default()
                        .push(id);
                }
                last = Some(id);
            }
        });
    }
    halls
}

/// Returns a description of the named venue or hall, and everybody who was seated there. The name is looked up in the
/// seats, so the venue need not have nodes or be on the list of venues.
fn at_venue(
    service: &Service,
    mut halls: Halls,
    venue: &str,
    new: &NewAnnulment,
) -> Result<(String, BTreeSet<CandidateId>), ServiceError> {
    let district = new
        .district
        .as_deref()
        .map(|name| districts::find(service, name))
        .transpose()?;
    halls.retain(|(of, name, _), _| !name.is_empty() && district.is_none_or(|wanted| wanted == *of));
    let known = halls
        .keys()
        .map(|(of, name, _)| (Venue::site_named(*of, name), name.as_str()));
    let sites = service
        .centre
        .read(|state| names::find(state, known, &[venue.to_owned()]))?;
    halls.retain(|(of, name, _), _| sites.contains(&Venue::site_named(*of, name)));
    let names: BTreeSet<_> = halls
        .keys()
        .filter(|key| !key.2.is_empty())
        .map(|key| format!("`{}`", key.2))
        .collect();
    let wanted = new.hall.as_deref().map(fold);
    halls.retain(|(_, _, hall), _| wanted.as_ref().is_none_or(|wanted| *wanted == fold(hall)));
    let Some((district, venue, hall)) = halls.keys().next() else {
        return Err(ServiceError::not_found(format!(
            "nobody had a seat in that hall of {venue} in this sitting; leave the hall out, or name one of these: {}",
            names::some_of(names)
        )));
    };
    let district = service.centre.read(|state| district_name(state, *district));
    let hall = wanted.map_or_else(String::new, |_| format!(", {hall}"));
    Ok((
        format!("{venue} ({district}){hall}"),
        halls.values().flatten().copied().collect(),
    ))
}
