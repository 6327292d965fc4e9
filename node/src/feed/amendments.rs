//! Stores every amendment to a sitting that this node has learnt of, over the line, from a bundle or by a telephone
//! code. They have their own file, because a restored centre replaces the feed's documents with older ones. Used by
//! [`super::Feed`].

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::{Path, PathBuf},
};

use protocol::{
    amendment::{Amendment, LostChange, SittingAmendment},
    codec,
    feed::{Document, DocumentKey},
    hash::Hash,
    ids::SittingId,
    sitting::Sitting,
};
use store::whole_file;

use super::{Catalogue, Feed, Stored, document_file::Documents};

/// The amendments, keyed by the sitting's id and `order_secret`. The secret distinguishes two sittings if a restored
/// centre reuses an id.
type Held = BTreeMap<(SittingId, Hash), Amendment>;

#[derive(Debug)]
pub(super) struct Amendments {
    path: PathBuf,
    held: Held,
}

impl Amendments {
    /// Loads the amendments, and merges in those of `documents`. A corrupt file is ignored, because the documents and
    /// the log still have everything that the centre has not lost.
    pub(super) fn open(directory: &Path, documents: &Documents) -> io::Result<Self> {
        let path = directory.join("amendments");
        let held = match std::fs::read(&path) {
            Ok(bytes) => decode(&bytes).unwrap_or_else(|| {
                tracing::warn!(path = %path.display(), "the board's changes cannot be read; they are taken from the feed again");
                Held::new()
            }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Held::new(),
            Err(error) => return Err(error),
        };
        Ok(Self {
            path,
            held: joined(held, among(documents.values())),
        })
    }

    /// Merges `more` into the stored amendments. Durable on return.
    pub(super) fn keep<'a>(
        &mut self,
        more: impl IntoIterator<Item = &'a SittingAmendment>,
    ) -> io::Result<()> {
        let held = joined(self.held.clone(), more);
        if held != self.held {
            write(&self.path, &held)?;
            self.held = held;
        }
        Ok(())
    }

    /// Removes the amendments of `sittings`. Durable on return.
    pub(super) fn forget(&mut self, sittings: &BTreeSet<SittingId>) -> io::Result<()> {
        self.held.retain(|(sitting, _), _| !sittings.contains(sitting));
        self.write()
    }

    /// Rewrites the file from memory, for example after somebody deleted it.
    pub(super) fn write(&self) -> io::Result<()> {
        write(&self.path, &self.held)
    }

    /// Adds the amendments to `catalogue`, and applies them to its sittings' windows.
    pub(super) fn join(&self, catalogue: &mut Catalogue) {
        let held = catalogue.sittings.values().filter_map(|sitting| {
            let amendment = self
                .held
                .get(&(catalogue.original_of(sitting.id), sitting.order_secret))?;
            Some((amendment.apply(sitting), amendment.clone()))
        });
        for (sitting, amendment) in held.collect::<Vec<_>>() {
            catalogue.amendments.insert(sitting.id, amendment);
            catalogue.sittings.insert(sitting.id, sitting);
        }
        // Mix the amendments into `world`, which is part of the catalogue's cache key, because a telephone code changes
        // the catalogue without a new revision.
        let hash = Hash::blake3(&codec::encode_large(&self.held).unwrap_or_default());
        catalogue.world ^= hash
            .as_bytes()
            .first_chunk()
            .copied()
            .map_or(0, u64::from_be_bytes);
    }
}

impl Feed {
    /// Stores and applies an amendment that did not arrive as a document, such as a telephone code. Blocks on the disk.
    pub fn amend(&self, change: &SittingAmendment) -> io::Result<()> {
        let mut disk = self.disk();
        disk.amendments.keep([change])?;
        self.publish(disk.catalogue(&self.catalogue()));
        Ok(())
    }

    /// Returns the sittings among the documents `keys`, as planned and without amendments. Reserves and resits are left
    /// out. May block while the feed is written.
    pub(super) fn plans(&self, keys: &[DocumentKey]) -> Vec<Sitting> {
        let disk = self.disk();
        let plan = |key| match &disk.documents.get(key)?.unless_page()?.document {
            Document::Sitting(sitting) => Some(sitting.clone()),
            _ => None,
        };
        keys.iter().filter_map(plan).collect()
    }

    /// Returns the changes that this node applies and the centre's documents lack, with replacement sittings before
    /// amendments. May block while the feed is written.
    pub(super) fn lost_changes(&self) -> Vec<LostChange> {
        let disk = self.disk();
        let lapsed = disk.documents.iter().filter(|(key, _)| disk.lapsed.contains(key));
        let replacements = lapsed.filter_map(|(_, entry)| match &entry.unless_page()?.document {
            Document::Replacement(sitting, replacement) => {
                Some(LostChange::Replacement(sitting.clone(), replacement.clone()))
            }
            _ => None,
        });
        let sent = joined(Held::new(), among(disk.documents.values()));
        let beyond = disk
            .amendments
            .held
            .iter()
            .filter(|(key, held)| sent.get(key) != Some(held));
        let amendments = beyond.map(|(&(sitting, order_secret), held)| {
            LostChange::Amendment(SittingAmendment {
                sitting,
                order_secret,
                amendment: held.clone(),
            })
        });
        replacements.chain(amendments).collect()
    }
}

pub(super) fn among<'a>(
    entries: impl IntoIterator<Item = &'a Stored>,
) -> impl Iterator<Item = &'a SittingAmendment> {
    entries
        .into_iter()
        .filter_map(|entry| match &entry.unless_page()?.document {
            Document::Amendment(amendment) => Some(amendment),
            _ => None,
        })
}

fn joined<'a>(mut held: Held, more: impl IntoIterator<Item = &'a SittingAmendment>) -> Held {
    for one in more {
        let amendment = held.entry((one.sitting, one.order_secret)).or_default();
        *amendment = amendment.join(&one.amendment);
    }
    held
}

/// Writes the file atomically, prefixed with the BLAKE3 hash of the rest. Amendments only grow, so a change caused by a
/// flipped bit could never be undone.
fn write(path: &Path, held: &Held) -> io::Result<()> {
    let bytes = codec::encode_large(held).map_err(io::Error::other)?;
    whole_file::replace(path, &[Hash::blake3(&bytes).as_bytes(), &bytes[..]].concat())
}

fn decode(file: &[u8]) -> Option<Held> {
    let (_, bytes) = file
        .split_first_chunk()
        .filter(|(hash, bytes)| Hash::blake3(bytes).as_bytes() == *hash)?;
    codec::decode_large(bytes).ok()
}
