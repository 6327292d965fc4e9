//! The tags of a sealed paper's questions. They are stored beside the paper, wrapped like its key, and read only when
//! papers are drawn from a question bank.

use std::collections::BTreeMap;

use cluster::keys::cluster_key::Secret;
use exams::blueprint::Tags;
use protocol::{
    hash::Hash,
    ids::{ItemNo, PaperRef},
};
use state::{Command, State, SubjectCommand, banks::BankCommand};

use crate::{Caller, Service, ServiceError};

/// Each tag with its questions. This is much smaller than listing each question's tags.
type Stored = Vec<((String, String), Vec<ItemNo>)>;

/// Stores the tags of the paper with this `blob`. Call it before the paper is published. Until the upgrade from 0.6.0
/// is finished, tags are discarded.
pub(super) async fn store(
    service: &Service,
    caller: &Caller,
    (paper, blob): (PaperRef, Hash),
    tags: &BTreeMap<ItemNo, Tags>,
) -> Result<(), ServiceError> {
    let mut by_tag = BTreeMap::<_, Vec<_>>::new();
    for (item, own) in tags {
        for tag in own {
            by_tag.entry(tag.clone()).or_default().push(*item);
        }
    }
    if by_tag.is_empty() || service.centre.read(State::level) < 11 {
        return Ok(());
    }
    let json = serde_json::to_vec(&Stored::from_iter(by_tag)).map_err(ServiceError::fault)?;
    let wrapped = service
        .cluster_key
        .wrap(Secret::Tags(paper), &json)
        .map_err(ServiceError::fault)?;
    service
        .propose(
            caller,
            Command::Subject(SubjectCommand::Banks(BankCommand::NoteTags(blob, wrapped))),
        )
        .await
        .map(drop)
}

pub(crate) fn read(service: &Service, paper: PaperRef) -> Result<BTreeMap<ItemNo, Tags>, ServiceError> {
    let mut tags = BTreeMap::<_, Tags>::new();
    if let Some(wrapped) = service.centre.read(|state| state.wrapped_tags(paper).cloned()) {
        let json = service
            .cluster_key
            .unwrap(Secret::Tags(paper), &wrapped)
            .map_err(ServiceError::fault)?;
        for (tag, items) in serde_json::from_slice::<Stored>(&json).map_err(ServiceError::fault)? {
            for item in items {
                tags.entry(item).or_default().insert(tag.clone());
            }
        }
    }
    Ok(tags)
}
