//! Questions about how far the attempts of a sitting are.

use std::collections::BTreeMap;

use protocol::{
    hall::Hall,
    ids::{AttemptKey, CandidateId, DistrictId, SittingId},
    merge::MergedAttempt,
    site::Site,
    sitting::Sitting,
};
use state::{Milestones, State};

use crate::{
    Service, ServiceError,
    query::{
        CANDIDATES_AT_ONCE,
        halls::{Seating, hall_of},
    },
};

/// Somebody whom a sitting is for, or who has begun it.
pub(crate) struct Sitter<'a> {
    pub(crate) id: CandidateId,
    pub(crate) district: DistrictId,
    /// Whose terms they have: the venue of their seat in an exam, whether or not it has nodes, and else the district.
    pub(crate) site: Site,
    /// The original or reserve that they began, and that attempt without its answers.
    pub(crate) begun: Option<(SittingId, &'a MergedAttempt)>,
    /// The milestones of the attempt in `begun`.
    pub(crate) milestones: Option<Milestones>,
    /// They have signed in, and not begun.
    pub(crate) is_waiting: bool,
    /// With a small index that stands for this hall of this district during one visit.
    pub(crate) hall: (usize, &'a Hall),
    /// How the hall marked them, if it did.
    pub(crate) is_present: Option<bool>,
}

/// Goes through the candidates of a sitting and its reserves, in pieces so that applying never waits long.
pub(crate) async fn visit(
    service: &Service,
    original: &Sitting,
    mut visit: impl FnMut(&State, Sitter<'_>),
) -> Result<(), ServiceError> {
    let sittings: Vec<SittingId> = service.centre.read(|state| {
        std::iter::once(original)
            .chain(state.reserves_of(original.id))
            .map(|one| one.id)
            .collect()
    });
    let mut loaded = Vec::new();
    for &sitting in &sittings {
        loaded.push(service.centre.load(sitting).await?);
    }
    let (ids, version) = service.candidates_of(&[original.id]);
    let everybody = async { Ok(everybody(service, original, &ids).await) };
    let everybody = service
        .caches
        .sitters
        .get(original.id, version, everybody)
        .await?;
    let sites: Vec<Site> = everybody
        .halls
        .iter()
        .map(|(district, hall)| site_of(original, *district, hall))
        .collect();
    for piece in everybody.people.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            let mut cursors: Vec<_> = sittings
                .iter()
                .map(|sitting| (*sitting, state.progress_from(*sitting, piece[0].0)))
                .collect();
            for &(id, index, is_rostered) in piece {
                let (district, ref hall) = everybody.halls[index as usize];
                let mut is_present = None;
                let (mut begun, mut milestones, mut is_signed_in) = (None, None, false);
                for (sitting, (reached, attempt)) in cursors
                    .iter_mut()
                    .filter_map(|(sitting, at)| Some((*sitting, at(id)?)))
                {
                    is_signed_in |= reached.has_signed_in;
                    is_present = is_present.or(reached.is_present);
                    if reached.started.is_some() {
                        (begun, milestones) = (Some((sitting, attempt)), Some(reached));
                    }
                }
                if begun.is_some() || is_rostered {
                    let is_waiting = begun.is_none() && is_signed_in;
                    visit(
                        state,
                        Sitter {
                            id,
                            district,
                            site: sites[index as usize],
                            begun,
                            milestones,
                            is_waiting,
                            hall: (index as usize, hall),
                            is_present,
                        },
                    );
                }
            }
        });
        tokio::task::yield_now().await;
    }
    Ok(())
}

fn site_of(sitting: &Sitting, district: DistrictId, hall: &Hall) -> Site {
    match sitting.exam() {
        Some(_) => exams::Venue::site_named(district, &hall.centre),
        None => district.into(),
    }
}

async fn everybody(service: &Service, original: &Sitting, ids: &[CandidateId]) -> Seating {
    let (mut seating, mut known) = (Seating::default(), BTreeMap::new());
    for &id in ids {
        tokio::task::consume_budget().await;
        service.centre.read(|state| {
            let Some(district) = state.person(original.id, id).map(|person| person.district) else {
                return;
            };
            let index = *known
                .entry((district, hall_of(state, original.exam(), id, district)))
                .or_insert_with_key(|hall| {
                    seating.halls.push(hall.clone());
                    seating.halls.len() as u32 - 1
                });
            let rostered = state.rostered_person(
                state
                    .selected(original, state.terms_for(original, id, district).site)
                    .planned,
                id,
            );
            seating.people.push((id, index, rostered.is_some()));
        });
    }
    seating
}

/// Whether it is so of any attempt that is in memory; looked at in pieces, so that applying never waits long.
pub(crate) fn any(service: &Service, sitting: SittingId, is_so: impl Fn(&MergedAttempt) -> bool) -> bool {
    let candidates = service.centre.read(|state| state.candidates_of([sitting]));
    candidates.chunks(CANDIDATES_AT_ONCE).any(|piece| {
        service.centre.read(|state| {
            piece
                .iter()
                .filter_map(|&candidate| state.progress(AttemptKey { sitting, candidate }))
                .any(&is_so)
        })
    })
}
