//! Questions about how far the attempts of a sitting are.

use protocol::{
    ids::{AttemptKey, SittingId},
    merge::MergedAttempt,
};

use super::Service;
use crate::query::CANDIDATES_AT_ONCE;

/// Whether it is so of any attempt that is in memory; looked at in pieces, so that applying never waits long.
pub(super) fn any(service: &Service, sitting: SittingId, is_so: impl Fn(&MergedAttempt) -> bool) -> bool {
    let candidates = service.centre.read(state::State::candidate_ids);
    candidates.chunks(CANDIDATES_AT_ONCE).any(|piece| {
        service.centre.read(|state| {
            piece
                .iter()
                .filter_map(|&candidate| state.progress(AttemptKey { sitting, candidate }))
                .any(&is_so)
        })
    })
}
