//! Every change to a sitting that this node has ever heard of, by the line, a bundle or a telephone code. It is kept beside the feed's
//! documents, because a restored centre replaces those with older ones. Used by [`super::Feed`].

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

/// By the sitting's number and order secret.
type Held = BTreeMap<(SittingId, Hash), Amendment>;

#[derive(Debug)]
pub(super) struct Amendments {
    path: PathBuf,
    held: Held,
}

impl Amendments {
    /// A damaged file is begun anew: the documents and the log still have all that the centre has not lost.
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

    /// Joins them to what is held. Durable when it returns.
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

    /// Durable when it returns.
    pub(super) fn forget(&mut self, sittings: &BTreeSet<SittingId>) -> io::Result<()> {
        self.held.retain(|(sitting, _), _| !sittings.contains(sitting));
        self.write()
    }

    /// Writes the file again, after somebody deleted it.
    pub(super) fn write(&self) -> io::Result<()> {
        write(&self.path, &self.held)
    }

    /// Gives the catalogue's sittings their amendments, and the windows that follow from them.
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
        // A telephone code changes the catalogue without a new revision.
        let hash = Hash::blake3(&codec::encode_large(&self.held).unwrap_or_default());
        catalogue.world ^= hash
            .as_bytes()
            .first_chunk()
            .copied()
            .map_or(0, u64::from_be_bytes);
    }
}

impl Feed {
    /// Follows a change that did not come as a document. Blocks on the disk.
    pub fn amend(&self, change: &SittingAmendment) -> io::Result<()> {
        let mut disk = self.disk();
        disk.amendments.keep([change])?;
        self.publish(disk.catalogue(&self.catalogue()));
        Ok(())
    }

    /// The ordinary sittings among these documents, as they were planned. May wait for the disk.
    pub(super) fn plans(&self, keys: &[DocumentKey]) -> Vec<Sitting> {
        let disk = self.disk();
        let plan = |key| match &disk.documents.get(key)?.unless_page()?.document {
            Document::Sitting(sitting) => Some(sitting.clone()),
            _ => None,
        };
        keys.iter().filter_map(plan).collect()
    }

    /// What this node follows and the centre's documents lack, sittings before their amendments. May wait for the disk.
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

/// The amendments among documents.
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

/// The file begins with the BLAKE3 of the rest. Nothing could take back a change that a flipped bit had made.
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
