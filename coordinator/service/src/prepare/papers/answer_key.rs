//! Decrypts a paper's stored answer key. The plain key may be used only for a correction, a comparison, or a reply to
//! somebody who is allowed to read it.

use cluster::keys::cluster_key::{ClusterKey, Secret};
use papers::{AnswerKey, KeySet};
use protocol::ids::{KeyVersion, PaperRef};

use crate::{Service, ServiceError};

/// Returns `version` of the answer key that all mediums share, without the corrections for single mediums.
pub(crate) fn of_version(
    service: &Service,
    paper: PaperRef,
    version: KeyVersion,
) -> Result<AnswerKey, ServiceError> {
    Ok(set_of_version(service, paper, version)?.common)
}

/// Returns `version` of the key, including the keys of all mediums.
pub(crate) fn set_of_version(
    service: &Service,
    paper: PaperRef,
    version: KeyVersion,
) -> Result<KeySet, ServiceError> {
    let wrapped = service
        .centre
        .read(|state| Some(state.answer_key(paper, version)?.wrapped.clone()));
    let wrapped = wrapped.ok_or_else(|| ServiceError::fault("the answer key is not held"))?;
    open(&service.cluster_key, paper, &wrapped)
}

/// Returns the latest version of the key, including the keys of all mediums.
pub(crate) fn newest(service: &Service, paper: PaperRef) -> Result<KeySet, ServiceError> {
    let version = service.centre.read(|state| Some(state.paper(paper)?.key_version));
    set_of_version(
        service,
        paper,
        version.ok_or_else(|| crate::lookup::unknown_paper(paper))?,
    )
}

pub(crate) fn open(
    cluster_key: &ClusterKey,
    paper: PaperRef,
    wrapped: &[u8],
) -> Result<KeySet, ServiceError> {
    let bytes = cluster_key
        .unwrap(Secret::Answers(paper), wrapped)
        .map_err(ServiceError::fault)?;
    KeySet::from_bytes(&bytes).map_err(|error| ServiceError::conflict(error.to_string()))
}

/// Encrypts a corrected key for the state.
pub(crate) fn wrap(service: &Service, keys: &KeySet) -> Result<Vec<u8>, ServiceError> {
    let bytes = keys.to_bytes().map_err(ServiceError::fault)?;
    let wrapped = service
        .cluster_key
        .wrap(Secret::Answers(keys.common.paper), &bytes);
    wrapped.map_err(ServiceError::fault)
}
