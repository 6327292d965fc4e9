//! Counts a sitting's candidates from the sets that the state keeps up to date. Nothing here reads an attempt.

use std::{collections::BTreeMap, sync::Arc};

use ops_api::SittingCounts;
use protocol::{hall::Hall, ids::CandidateId, sitting::Sitting};
use state::{HallRoll, RoaringBitmap, Stages, State};

use crate::{
    Service, ServiceError,
    query::{CANDIDATES_AT_ONCE, shortfalls},
};

/// A snapshot of how far the candidates of a sitting and its reserves have got.
pub(crate) struct Census {
    pub(crate) stages: Stages,
    /// The candidates whose site has not delivered the sitting.
    undelivered: RoaringBitmap,
}

impl Census {
    /// Takes a snapshot of `original` and its reserves. A sitting that this coordinator has evicted and never counted
    /// is loaded first.
    pub(crate) async fn of(service: &Service, original: &Sitting) -> Result<Self, ServiceError> {
        for sitting in service
            .centre
            .read(|state| state.uncounted(original.id).collect::<Vec<_>>())
        {
            service.centre.load(sitting).await?;
        }
        let now = service.now();
        Ok(service.centre.read(|state| Self {
            stages: state.stages(original.id),
            undelivered: shortfalls::undelivered_candidates(state, original, now),
        }))
    }

    pub(crate) fn count(&self, roll: &RoaringBitmap) -> SittingCounts {
        let not_begun = roll - &self.stages.begun;
        let open = (roll & &self.stages.begun) - &self.stages.handed_in;
        SittingCounts {
            expected: roll.len(),
            not_begun: not_begun.len(),
            waiting: not_begun.intersection_len(&self.stages.signed_in),
            open: open.len(),
            handed_in: roll.len() - not_begun.len() - open.len(),
            not_begun_undelivered: not_begun.intersection_len(&self.undelivered),
            open_undelivered: open.intersection_len(&self.undelivered),
        }
    }

    /// Returns everybody who is assigned to the sitting or has begun it, grouped by hall.
    pub(crate) async fn halls(
        &self,
        service: &Service,
        original: &Sitting,
    ) -> Result<Arc<Vec<HallRoll>>, ServiceError> {
        let begun = &self.stages.begun;
        if let Some(halls) = service.centre.read(|state| state.hall_rolls(original, begun)) {
            return Ok(Arc::new(halls));
        }
        // A candidate who begins without being assigned changes the halls but not the roster, so the count of such
        // candidates is part of the cache version.
        let (revision, strangers) = service
            .centre
            .read(|state| (state.revision().0, state.begun_without_place(original, begun)));
        let walked = async { Ok(halls_by_batch(service, original, begun).await) };
        service
            .caches
            .hall_rolls
            .get(original.id, (revision, strangers), walked)
            .await
    }
}

/// Groups the candidates of a sitting by batch into halls. It reads the roster in chunks, so that the state's lock
/// never delays applying Raft entries for long.
async fn halls_by_batch(service: &Service, original: &Sitting, begun: &RoaringBitmap) -> Vec<HallRoll> {
    let mut ids = begun.clone();
    ids.extend(
        service
            .centre
            .read(|state| state.candidates_of([original.id]))
            .iter()
            .map(|id| id.0),
    );
    let (ids, mut halls) = (Vec::from_iter(ids), BTreeMap::<_, RoaringBitmap>::new());
    for piece in ids.chunks(CANDIDATES_AT_ONCE) {
        service.centre.read(|state| {
            for &id in piece {
                if let Some(hall) = hall_by_batch(state, original, CandidateId(id), begun) {
                    halls.entry(hall).or_default().insert(id);
                }
            }
        });
        tokio::task::yield_now().await;
    }
    HallRoll::sorted(halls)
}

fn hall_by_batch(
    state: &State,
    original: &Sitting,
    id: CandidateId,
    begun: &RoaringBitmap,
) -> Option<(protocol::ids::DistrictId, Hall)> {
    let district = state.person(original.id, id)?.district;
    let is_rostered = || {
        state
            .rostered_person(state.selected(original, district).planned, id)
            .is_some()
    };
    let hall = state.seat(id, district).map(|seat| seat.hall.clone());
    (begun.contains(id.0) || is_rostered()).then(|| (district, hall.unwrap_or_default()))
}
