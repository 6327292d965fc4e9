//! The tags and explanations of a sealed paper's questions. They are stored beside the paper, wrapped like its key, and
//! never go to a node.
//!
//! The wrapped bytes are the tags as JSON. If there are explanations, a zero byte and their gzipped JSON follow. Only
//! papers of tests and shared banks have those, and no coordinator of 0.7.0 meets such a paper.

use std::{
    collections::BTreeMap,
    io::{BufReader, Write as _},
};

use cluster::keys::cluster_key::Secret;
use exams::blueprint::{REPORT_KINDS, Tags};
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use import::explanation;
use papers::{AnswerKey, ItemKey, KeySet};
use protocol::{
    hash::Hash,
    ids::{ItemNo, PaperRef},
    paper::{Flow, Text},
};
use serde::{Deserialize, Serialize};
use state::{
    Command, SubjectCommand,
    banks::{BankCommand, WRAPPED_BYTES_MAX},
};

use crate::{Caller, Service, ServiceError, blocking};

/// The most bytes that the state takes once they are wrapped.
const PLAIN_BYTES_MAX: usize = WRAPPED_BYTES_MAX - 64;

/// Each tag with its questions. This is much smaller than listing each question's tags.
type Stored = Vec<((String, String), Vec<ItemNo>)>;

/// All that is stored beside a paper about its questions.
#[derive(Clone, Default)]
pub(crate) struct Notes {
    pub(crate) tags: BTreeMap<ItemNo, Tags>,
    pub(crate) explanations: BTreeMap<ItemNo, Explanation>,
}

/// A question's explanation, with the key that it was written for. A copy or a drawn paper begins with the corrected key,
/// so the versions of its own key cannot tell that the explanation is outdated.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Explanation {
    pub(crate) text: Text,
    /// The content of each language that has formulas or the like. What 0.8.0 stored has none.
    #[serde(default, skip_serializing_if = "Flow::is_empty")]
    pub(crate) body: Flow,
    key: ItemKey,
}

impl Explanation {
    /// Whether question `no` has since been cancelled, or has other right answers in any medium.
    pub(crate) fn is_outdated(&self, no: ItemNo, keys: &KeySet) -> bool {
        let is_same = |now: &ItemKey| {
            now.key == self.key.key && now.also == self.key.also && now.standing == self.key.standing
        };
        let mut all = std::iter::once(&keys.common).chain(keys.mediums.values());
        !all.all(|key| key.items.get(&no).is_some_and(is_same))
    }
}

impl Notes {
    /// Takes what the importer found in a file whose answer key is `key`.
    pub(crate) fn new(
        tags: BTreeMap<ItemNo, Tags>,
        read: BTreeMap<ItemNo, explanation::Explanation>,
        key: &AnswerKey,
    ) -> Self {
        let explanations = read.into_iter().filter_map(|(no, own)| {
            let explanation::Explanation { text, body } = own;
            let key = key.items.get(&no)?.clone();
            Some((no, Explanation { text, body, key }))
        });
        Self {
            tags,
            explanations: explanations.collect(),
        }
    }

    /// Decrypts a paper's notes. Blocks the thread.
    pub(crate) fn read(service: &Service, paper: PaperRef) -> Result<Self, ServiceError> {
        Self::decode(&unwrapped(service, paper)?).map_err(ServiceError::fault)
    }

    /// Copies what `source` has about its question `from` to question `to`.
    pub(crate) fn copy(&mut self, to: ItemNo, source: &Self, from: ItemNo) {
        self.tags
            .extend(source.tags.get(&from).map(|own| (to, own.clone())));
        self.explanations
            .extend(source.explanations.get(&from).map(|own| (to, own.clone())));
    }

    /// Encodes as much as fits, because notes are no reason to refuse a paper. The explanations of the last questions
    /// are left out first, then the tags that only reports use, and then all tags.
    fn encode(mut self) -> std::io::Result<Vec<u8>> {
        let mut bytes = encode_tags(&self.tags)?;
        if bytes.len() > PLAIN_BYTES_MAX {
            for own in self.tags.values_mut() {
                own.retain(|(kind, _)| !REPORT_KINDS.contains(&kind.as_str()));
            }
            bytes = encode_tags(&self.tags)?;
        }
        if bytes.len() > PLAIN_BYTES_MAX {
            bytes = encode_tags(&BTreeMap::new())?;
        }
        let mut kept: Vec<_> = self.explanations.into_iter().collect();
        while !kept.is_empty() {
            let mut encoder = GzEncoder::new(vec![0], Compression::default());
            encoder.write_all(&serde_json::to_vec(&kept)?)?;
            let packed = encoder.finish()?;
            let room = PLAIN_BYTES_MAX - bytes.len();
            if packed.len() <= room {
                bytes.extend(packed);
                break;
            }
            // The proportion is an estimate, so the loop checks it.
            kept.truncate(kept.len() * room / packed.len());
        }
        Ok(bytes)
    }

    fn decode(bytes: &[u8]) -> serde_json::Result<Self> {
        let explanations: Vec<(ItemNo, Explanation)> = match bytes.splitn(2, |byte| *byte == 0).nth(1) {
            Some(packed) => serde_json::from_reader(BufReader::new(GzDecoder::new(packed)))?,
            None => Vec::new(),
        };
        Ok(Self {
            tags: decode_tags(bytes)?,
            explanations: explanations.into_iter().collect(),
        })
    }
}

/// Stores the notes of the paper with this `blob`. Call it before the paper is published. Until the upgrade from 0.6.0
/// is finished, they are discarded.
pub(super) async fn store(
    service: &Service,
    caller: &Caller,
    (paper, blob): (PaperRef, Hash),
    notes: Notes,
) -> Result<(), ServiceError> {
    let is_empty = notes.tags.values().all(Tags::is_empty) && notes.explanations.is_empty();
    if is_empty {
        return Ok(());
    }
    let bytes = blocking::run(move || notes.encode())
        .await?
        .map_err(ServiceError::fault)?;
    let wrapped = service
        .cluster_key
        .wrap(Secret::Tags(paper), &bytes)
        .map_err(ServiceError::fault)?;
    service
        .propose(
            caller,
            Command::Subject(SubjectCommand::Banks(BankCommand::NoteTags(blob, wrapped))),
        )
        .await
        .map(drop)
}

/// Decrypts a paper's tags, without unpacking its explanations.
pub(crate) fn read(service: &Service, paper: PaperRef) -> Result<BTreeMap<ItemNo, Tags>, ServiceError> {
    decode_tags(&unwrapped(service, paper)?).map_err(ServiceError::fault)
}

fn unwrapped(service: &Service, paper: PaperRef) -> Result<Vec<u8>, ServiceError> {
    // The copies for a round's tests store no notes of their own.
    let paper = service
        .centre
        .read(|state| state.source_of_copy(paper))
        .unwrap_or(paper);
    let Some(wrapped) = service.centre.read(|state| state.wrapped_tags(paper).cloned()) else {
        return Ok(b"[]".to_vec());
    };
    service
        .cluster_key
        .unwrap(Secret::Tags(paper), &wrapped)
        .map_err(ServiceError::fault)
}

fn encode_tags(tags: &BTreeMap<ItemNo, Tags>) -> serde_json::Result<Vec<u8>> {
    let mut by_tag = BTreeMap::<_, Vec<_>>::new();
    for (item, own) in tags {
        for tag in own {
            by_tag.entry(tag.clone()).or_default().push(*item);
        }
    }
    serde_json::to_vec(&Stored::from_iter(by_tag))
}

fn decode_tags(bytes: &[u8]) -> serde_json::Result<BTreeMap<ItemNo, Tags>> {
    let json = bytes.split(|byte| *byte == 0).next().unwrap_or_default();
    let mut tags = BTreeMap::<_, Tags>::new();
    for (tag, items) in serde_json::from_slice::<Stored>(json)? {
        for item in items {
            tags.entry(item).or_default().insert(tag.clone());
        }
    }
    Ok(tags)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn too_many_explanations_are_cut_at_the_end_and_never_become_tags() {
        let key = import::csv::paper(b"stem,a,b,key\nWhich?,x,y,A\n", "T")
            .unwrap()
            .key;
        let mut notes = Notes::default();
        for no in (1..=1000_u16).map(ItemNo) {
            let noise = (0..30).map(|part| Hash::blake3(format!("{no} {part}").as_bytes()).to_string());
            let explanation = Explanation {
                text: [("en".to_owned(), noise.collect::<String>())].into(),
                body: Flow::new(),
                key: key.items[&ItemNo(1)].clone(),
            };
            notes.explanations.insert(no, explanation);
            notes
                .tags
                .insert(no, [("unit".to_owned(), "Sets".to_owned())].into());
        }
        let bytes = notes.clone().encode().unwrap();
        assert!(bytes.len() <= PLAIN_BYTES_MAX);
        let read = Notes::decode(&bytes).unwrap();
        assert_eq!(read.tags, notes.tags);
        assert!((300..1000).contains(&read.explanations.len()));
        assert!(read.explanations.contains_key(&ItemNo(1)));
    }
}
