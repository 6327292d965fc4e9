//! A paper's answer key, opened from where it lies wrapped. It must go nowhere but into a correction, a comparison or an answer to
//! somebody who may read it.

use papers::AnswerKey;
use protocol::ids::{KeyVersion, PaperRef};

use crate::{
    keys::cluster_key::{ClusterKey, Secret},
    service::{Service, ServiceError},
};

/// A version of it.
pub(in crate::service) fn of_version(
    service: &Service,
    paper: PaperRef,
    version: KeyVersion,
) -> Result<AnswerKey, ServiceError> {
    let wrapped = service
        .centre
        .read(|state| Some(state.answer_key(paper, version)?.wrapped.clone()));
    let wrapped = wrapped.ok_or_else(|| ServiceError::fault("the answer key is not held"))?;
    open(&service.cluster_key, paper, &wrapped)
}

/// The key that was wrapped.
pub(in crate::service) fn open(
    cluster_key: &ClusterKey,
    paper: PaperRef,
    wrapped: &[u8],
) -> Result<AnswerKey, ServiceError> {
    let bytes = cluster_key
        .unwrap(Secret::Answers(paper), wrapped)
        .map_err(ServiceError::fault)?;
    AnswerKey::from_bytes(&bytes).map_err(|error| ServiceError::conflict(error.to_string()))
}
