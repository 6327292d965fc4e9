//! Finds seats that the roster gives to two people at the same time. For the roster this is only a warning, because it
//! has always been allowed. An exam's registrations cannot share a seat.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use exams::{Stay, fold};
use ops_api::{PlanWarning, prepare::sittings::FindSharedSeats};
use protocol::{
    ids::{CandidateId, DistrictId},
    sitting::Sitting,
};
use state::{State, Terms, exam::seat_in_words};

use crate::{Caller, Handler, Service, ServiceError, blocking, query::district_name};

impl Handler for FindSharedSeats {
    async fn run(self, service: Service, _: Caller) -> Result<Self::Output, ServiceError> {
        blocking::run(move || {
            let (now, districts) = (
                service.now(),
                service
                    .centre
                    .read(|state| state.districts().map(|(id, _)| id).collect::<Vec<_>>()),
            );
            let found = find(&service, &districts, |state, district| {
                let coming = state
                    .terms_in(district)
                    .filter(|terms| terms.exam.is_none() && terms.takes_place() && now < terms.ends());
                coming.map(|terms| terms.planned.clone()).collect()
            });
            Vec::from_iter(found)
        })
        .await
    }
}

/// Warns of seats that two people would have at once if this sitting were planned. It reads the roster, so call it on a blocking thread.
pub(super) fn of_plan(service: &Service, plan: &Sitting) -> Option<PlanWarning> {
    find(service, &plan.districts, |_, _| vec![plan.clone()])
}

/// Returns a warning about shared seats. In each district, the sittings that `own` returns are compared with each other
/// and with all other sittings near them in time.
fn find(
    service: &Service,
    districts: &[DistrictId],
    own: impl Fn(&State, DistrictId) -> Vec<Sitting>,
) -> Option<PlanWarning> {
    let mut shared = BTreeMap::<String, BTreeSet<CandidateId>>::new();
    for &district in districts {
        service.centre.read(|state| {
            let own = own(state, district);
            let own: Vec<Terms<'_>> = own.iter().map(|one| state.terms(one, district)).collect();
            let is_near = |other: &Terms<'_>| {
                own.iter()
                    .any(|one| one.shift().stay(1000).overlaps(other.shift().stay(1000)))
            };
            let is_other = |other: &Terms<'_>| {
                other.takes_place() && own.iter().all(|one| one.original != other.original)
            };
            let others: Vec<_> = state
                .terms_in(district)
                .flat_map(|other| {
                    state
                        .all_terms(other.planned)
                        .filter(|one| one.district == district)
                })
                .filter(|other| is_other(other) && is_near(other))
                .collect();
            let mut seats = HashMap::<_, Vec<(CandidateId, Stay)>>::new();
            for (index, terms) in own.iter().chain(&others).enumerate() {
                for one in state
                    .members(terms)
                    .into_iter()
                    .filter_map(|id| state.entrant(terms.exam, id))
                {
                    let Some(seat) = state.seat_of(&one).filter(|seat| !seat.label.is_empty()) else {
                        continue;
                    };
                    let (stay, held) = (
                        terms.shift().stay(one.extra_permille),
                        seats.entry((&seat.hall, fold(&seat.label))).or_default(),
                    );
                    if let Some((holder, _)) = held
                        .iter()
                        .find(|(holder, other)| *holder != one.id && other.overlaps(stay))
                    {
                        let name = format!("{}, {}", district_name(state, district), seat_in_words(seat));
                        shared.entry(name).or_default().extend([*holder, one.id]);
                    } else if index < own.len() {
                        held.push((one.id, stay));
                    }
                }
            }
        });
    }
    let candidates: BTreeSet<CandidateId> = shared.values().flatten().copied().collect();
    let example = shared.keys().next()?.clone();
    Some(PlanWarning::SharedSeats {
        seats: shared.len(),
        example,
        candidates: Vec::from_iter(candidates).into(),
    })
}
