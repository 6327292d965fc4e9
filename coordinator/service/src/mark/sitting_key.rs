//! Decrypts the answer key of a sitting's paper, unless it is still sealed.

use papers::AnswerKey;
use protocol::ids::{KeyVersion, SittingId};

use crate::{Service, ServiceError, lookup::unknown_sitting, prepare::papers::answer_key};

/// Returns the answer key common to all mediums, in `version` or else the latest. Fails while the key is sealed: its
/// exam is not closed, or its paper was drawn from a question bank and is not released.
pub(crate) fn open(
    service: &Service,
    sitting: SittingId,
    version: Option<KeyVersion>,
) -> Result<AnswerKey, ServiceError> {
    let (paper, latest) = service.centre.read(|state| {
        let found = state
            .sitting(sitting)
            .and_then(|one| Some((one.paper, state.paper(one.paper)?.key_version)));
        let (paper, latest) = found.ok_or_else(|| unknown_sitting(sitting))?;
        if let Some(why) = state.sealed_by_exam(paper) {
            return Err(ServiceError::forbidden(why));
        }
        if state.is_drawn_and_unreleased(paper) {
            return Err(ServiceError::forbidden(format!(
                "paper {paper} was drawn from a bank, so its answer key stays sealed until its release"
            )));
        }
        Ok((paper, latest))
    })?;
    answer_key::of_version(service, paper, version.unwrap_or(latest))
}
