//! Finds the attempts that a closing signs, but that count in no result.

use std::collections::BTreeSet;

use protocol::{
    exam::ExamId,
    ids::{CandidateId, SittingId},
};

use crate::{Service, ServiceError, blocking, publish::results, query::CANDIDATES_AT_ONCE};

/// Returns the `candidates` for whom the sitting was cancelled where they sat, or annulled by an order.
pub(super) async fn among(
    service: &Service,
    (exam, sitting): (ExamId, SittingId),
    candidates: Vec<CandidateId>,
) -> Result<BTreeSet<CandidateId>, ServiceError> {
    let service = service.clone();
    blocking::run(move || {
        let orders = results::adjustments_of(&service, exam)?;
        let original = service.centre.read(|state| state.original_of(sitting).cloned())?;
        let mut found = BTreeSet::new();
        for some in candidates.chunks(CANDIDATES_AT_ONCE) {
            service.centre.read(|state| {
                found.extend(some.iter().copied().filter(|id| {
                    let place = state.place_in(&original, *id);
                    orders.annulment(original.id, *id).is_some()
                        || place.is_some_and(|place| state.terms(&original, place.venue()).is_cancelled())
                }));
            });
        }
        Ok::<_, ServiceError>(found)
    })
    .await?
}
