//! Stores the questions that each draw chose (its deal), and those that its rehearsal with a fixed seed chose. Replies
//! count the rehearsal's questions as used while the real ones are secret.

use cluster::keys::cluster_key::Secret;
use protocol::ids::{ItemNo, PaperRef};
use serde::{Deserialize, Serialize};
use state::banks::Draw;

use crate::{Service, ServiceError};

/// The index of a question's source paper within the draw, and the question's number in that paper.
pub(crate) type Origin = (u8, ItemNo);

/// The questions that a draw has assigned to each paper.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Deal {
    /// Each paper's questions, in the order of the blueprint's sections. A test's paper then moves its essays to the end.
    pub(crate) hands: Vec<Vec<Origin>>,
    /// Each paper's questions in a rehearsal with a fixed seed. No paper is ever sealed from these.
    pub(crate) rehearsed: Vec<Vec<Origin>>,
    /// The size to which all papers are padded. It is derived from `rehearsed`, and so reveals nothing about the real
    /// questions.
    pub(super) gzip_bytes: usize,
}

impl Deal {
    pub(crate) fn read(service: &Service, number: u32) -> Result<Option<Self>, ServiceError> {
        let Some(wrapped) = service.centre.read(|state| state.wrapped_deal(number).cloned()) else {
            return Ok(None);
        };
        let json = service
            .cluster_key
            .unwrap(Secret::Deal(number), &wrapped)
            .map_err(ServiceError::fault)?;
        serde_json::from_slice(&json).map_err(ServiceError::fault)
    }

    pub(super) fn wrap(&self, service: &Service, number: u32) -> Result<Vec<u8>, ServiceError> {
        let json = serde_json::to_vec(self).map_err(ServiceError::fault)?;
        service
            .cluster_key
            .wrap(Secret::Deal(number), &json)
            .map_err(ServiceError::fault)
    }
}

/// Returns the source paper and question number of each question in `hand`, which is one drawn paper.
pub(crate) fn origins(draw: &Draw, hand: &[Origin]) -> Vec<(PaperRef, ItemNo)> {
    let sources: Vec<_> = draw.sources.iter().collect();
    hand.iter()
        .map(|(place, item)| (*sources[usize::from(*place)], *item))
        .collect()
}
