//! Questions about how far the attempts of a sitting are.

use protocol::{
    ids::{AttemptKey, CandidateId, DistrictId, SittingId},
    merge::MergedAttempt,
    sitting::Sitting,
};
use state::State;

use super::{Service, ServiceError};
use crate::query::CANDIDATES_AT_ONCE;

/// Somebody whom a sitting is for, or who has begun it.
pub(super) struct Sitter<'a> {
    pub(super) id: CandidateId,
    pub(super) district: DistrictId,
    /// The original or reserve that they began, and that attempt without its answers.
    pub(super) begun: Option<(SittingId, &'a MergedAttempt)>,
    /// They have signed in, and not begun.
    pub(super) is_waiting: bool,
}

/// Goes through the candidates of a sitting and its reserves, in pieces so that applying never waits long.
pub(super) async fn visit(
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
    for piece in service
        .centre
        .read(State::candidate_ids)
        .chunks(CANDIDATES_AT_ONCE)
    {
        service.centre.read(|state| {
            let mut attempts: Vec<_> = sittings
                .iter()
                .map(|sitting| (*sitting, state.progress_from(*sitting, piece[0]).peekable()))
                .collect();
            for (id, district) in piece
                .iter()
                .filter_map(|id| Some((*id, state.person(original.id, *id)?.district)))
            {
                let (mut begun, mut is_signed_in) = (None, false);
                for (sitting, attempts) in &mut attempts {
                    while attempts.next_if(|(other, _)| *other < id).is_some() {}
                    if let Some((_, attempt)) = attempts.next_if(|(other, _)| *other == id) {
                        is_signed_in |= attempt.signed_in.is_some();
                        begun = attempt.started.map(|_| (*sitting, attempt)).or(begun);
                    }
                }
                if begun.is_some()
                    || state
                        .rostered_person(state.selected(original, district).planned, id)
                        .is_some()
                {
                    let is_waiting = begun.is_none() && is_signed_in;
                    visit(
                        state,
                        Sitter {
                            id,
                            district,
                            begun,
                            is_waiting,
                        },
                    );
                }
            }
        });
        tokio::task::yield_now().await;
    }
    Ok(())
}

/// Whether it is so of any attempt that is in memory; looked at in pieces, so that applying never waits long.
pub(super) fn any(service: &Service, sitting: SittingId, is_so: impl Fn(&MergedAttempt) -> bool) -> bool {
    let candidates = service.centre.read(State::candidate_ids);
    candidates.chunks(CANDIDATES_AT_ONCE).any(|piece| {
        service.centre.read(|state| {
            piece
                .iter()
                .filter_map(|&candidate| state.progress(AttemptKey { sitting, candidate }))
                .any(&is_so)
        })
    })
}
