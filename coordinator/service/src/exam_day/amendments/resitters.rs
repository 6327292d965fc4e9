//! Selects a resit's candidates: those named individually, and those in the named districts, venues or hall. A result
//! status, if given, narrows the latter.

use std::collections::{BTreeMap, BTreeSet};

use exams::{Venue, fold};
use ops_api::exam_day::amendments::ResitRequest;
use protocol::{
    hall::Hall,
    ids::{CandidateId, DistrictId},
    sitting::Sitting,
};
use results::Status;

use crate::{
    Remedy, Service, ServiceError, attempt_scan, blocking, machines::districts, prepare::venues::names,
    publish::results::with_status,
};

type Halls = BTreeMap<(DistrictId, Hall), Vec<CandidateId>>;

pub(super) async fn of(
    service: &Service,
    original: &Sitting,
    request: &ResitRequest,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let (id, mut strangers) = (original.id, request.candidates.clone());
    let (mut halls, mut absent) = (Halls::new(), BTreeSet::new());
    attempt_scan::visit(service, original, |state, sitter| {
        strangers.remove(&sitter.id);
        if state
            .entrant(original.exam(), sitter.id)
            .is_some_and(|one| !one.is_removed)
        {
            halls
                .entry((sitter.district, sitter.hall.clone()))
                .or_default()
                .push(sitter.id);
            absent.extend(sitter.begun.is_none().then_some(sitter.id));
        }
    })
    .await?;
    let mut found = at_places(service, &halls, request)?;
    if let Some(first) = strangers.first() {
        let message = format!(
            "sitting {id} was not for candidate {first}; numbers like that in your list: {}",
            strangers.len()
        );
        return Err(ServiceError::not_found(message).remedy(Remedy::FindCandidate));
    }
    if let Some(status) = request.status {
        found = &found & &candidates_with_status(service, original, status, absent).await?;
    }
    found.extend(&request.candidates);
    if found.is_empty() {
        return Err(ServiceError::bad_request(format!(
            "the resit would be for nobody; name candidates, exam centres or districts of sitting {id}, or a status that some of them have"
        )));
    }
    Ok(found)
}

fn at_places(
    service: &Service,
    halls: &Halls,
    request: &ResitRequest,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let is_everywhere = request.districts == [districts::ALL]
        || (request.status.is_some() && request.districts.is_empty() && request.venues.is_empty());
    let districts = if is_everywhere {
        halls.keys().map(|key| key.0).collect()
    } else {
        districts::find_all(service, &request.districts)?
    };
    let site = |(district, hall): &(DistrictId, Hall)| Venue::site_named(*district, &hall.centre);
    let known = halls
        .keys()
        .filter(|key| !key.1.centre.is_empty())
        .map(|key| (site(key), key.1.centre.as_str()));
    let venues = service
        .centre
        .read(|state| names::find(state, known, &request.venues))?;
    let is_named = |key: &(DistrictId, Hall)| {
        venues.contains(&site(key))
            && request
                .hall
                .as_ref()
                .is_none_or(|name| fold(name) == fold(&key.1.name))
    };
    if let Some(name) = request.hall.as_ref().filter(|_| !halls.keys().any(is_named)) {
        return Err(ServiceError::not_found(format!(
            "nobody sat in a hall `{}` there; name its exam centre too, and spell both as the seating plan does",
            name.escape_debug()
        )));
    }
    let chosen = halls
        .iter()
        .filter(|(key, _)| districts.contains(&key.0) || is_named(key));
    Ok(chosen.flat_map(|(_, ids)| ids).copied().collect())
}

/// Returns the candidates with `status`. Before the exam is closed, only absence can be queried, because any other
/// status would leak the answer key.
async fn candidates_with_status(
    service: &Service,
    original: &Sitting,
    status: Status,
    absent: BTreeSet<CandidateId>,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let (now, worker) = (service.now(), service.clone());
    let (is_closed, is_over) = service
        .centre
        .read(|state| (state.is_closed(original.id), state.last_close(original) <= now));
    match original.exam().filter(|_| is_closed) {
        Some(exam) => blocking::run(move || with_status(&worker, exam, status)).await?,
        None if status == Status::Absent && is_over => Ok(absent),
        None => Err(ServiceError::conflict(
            "who was absent is known when the sitting has ended, and any other status when the exam is closed; wait, or name the candidates",
        )),
    }
}
