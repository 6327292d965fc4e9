//! A paper's answer key, opened from where it lies wrapped. It must go nowhere but into a correction, a comparison or an answer to
//! somebody who may read it.

use papers::AnswerKey;
use protocol::ids::{KeyVersion, PaperRef};

use super::{Api, problem::Problem};
use crate::keys::cluster_key::{ClusterKey, Secret};

/// A version of it.
pub(super) fn of_version(api: &Api, paper: PaperRef, version: KeyVersion) -> Result<AnswerKey, Problem> {
    let wrapped = api
        .centre
        .read(|state| Some(state.answer_key(paper, version)?.wrapped.clone()));
    let wrapped = wrapped.ok_or_else(|| Problem::fault("the answer key is not held"))?;
    open(&api.cluster_key, paper, &wrapped)
}

/// The key that was wrapped.
pub(super) fn open(cluster_key: &ClusterKey, paper: PaperRef, wrapped: &[u8]) -> Result<AnswerKey, Problem> {
    let bytes = cluster_key
        .unwrap(Secret::Answers(paper), wrapped)
        .map_err(Problem::fault)?;
    AnswerKey::from_bytes(&bytes).map_err(|error| Problem::conflict(error.to_string()))
}
