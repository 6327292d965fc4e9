//! Derives the access codes on slips from the cluster key.

use protocol::{
    exam::ExamId,
    hash::Hash,
    ids::CandidateId,
    roster::{access_code, access_code_hash, normal_access_code},
    time::Instant,
};
use state::{State, exam::Exam};

use crate::Service;

/// Derives a slip's access code. `first` is the person's first exam with slips. `since` is when their slip was last
/// renewed, or else when that exam was switched to slips.
pub(super) fn derived_code(service: &Service, first: &Exam, since: Instant, id: CandidateId) -> String {
    let secret = service
        .cluster_key
        .slip_secret(&format!("{} {} {id}", first.name, since.0));
    access_code(std::array::from_fn(|place| secret.0[place]))
}

/// Returns the hash of the code that `id` got on their slip, if `exam` was their first.
pub(crate) fn first_code_hash(
    service: &Service,
    state: &State,
    exam: ExamId,
    id: CandidateId,
) -> Option<Hash> {
    let code = derived_code(service, state.exam(exam)?, state.slips_since(exam)?, id);
    Some(access_code_hash(
        &state.cluster()?.code_key,
        id,
        &normal_access_code(&code)?,
    ))
}
