//! Tracks lapsed documents: those that the centre no longer has because it was restored from an older backup. A
//! candidate who is sitting such an exam must be able to finish it, so the documents needed for that are kept, but
//! nobody can begin it. Used by [`super::Feed`].

use std::{
    collections::BTreeSet,
    io,
    path::{Path, PathBuf},
};

use protocol::{
    codec,
    feed::DocumentKey::{
        self, Amendment, Authorities, Check, Choices, Directory, District, Edition, Entrants, ExamTitle,
        FormerKeys, Gate, HallCodes, Needs, Paper, Release, Reopenings, Roster, Seats, Sitting, TelephoneKey,
        WebCertificates, Withdrawal,
    },
};
use serde::{Deserialize, Serialize};
use store::whole_file;

use super::Catalogue;

/// The keys of the documents that the centre lost in a restore and that this node still needs.
#[derive(Debug)]
pub(super) struct Lapsed {
    path: PathBuf,
    held: Stored,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Stored {
    /// A random value that changes whenever a restored centre or a bundle replaces documents, because the same revision
    /// can then have different contents.
    world: u64,
    documents: BTreeSet<DocumentKey>,
}

impl Lapsed {
    /// Loads the file. If it cannot be decoded, that is logged and it is treated as empty, because the centre reports
    /// the losses again.
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        let path = directory.join("lapsed");
        let held = match std::fs::read(&path) {
            Ok(bytes) => codec::decode(&bytes).unwrap_or_else(|error| {
                tracing::warn!(path = %path.display(), %error, "which documents the centre has no more cannot be read");
                Stored::default()
            }),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Stored::default(),
            Err(error) => return Err(error),
        };
        Ok(Self { path, held })
    }

    /// Returns whether the document `key` has lapsed: the centre lost it in a restore, and this node keeps it.
    pub(super) fn contains(&self, key: &DocumentKey) -> bool {
        self.held.documents.contains(key)
    }

    /// Updates the set of lapsed documents (lost by the centre, but kept here). It removes those in `has`, and adds
    /// those in `lacks` that a running exam may need. Returns the rest of `lacks`, which the caller deletes. Durable on
    /// return.
    pub(super) fn settle(
        &mut self,
        has: impl Iterator<Item = DocumentKey>,
        lacks: &[DocumentKey],
    ) -> io::Result<Vec<DocumentKey>> {
        let mut held = self.held.clone();
        for key in has {
            held.documents.remove(&key);
        }
        let (needed, gone): (Vec<_>, Vec<_>) = lacks.iter().partition(|key| is_needed(key));
        held.documents.extend(needed);
        held.world = held.world.wrapping_add(rand::random::<u64>().max(1));
        self.held = held;
        self.write()?;
        Ok(gone)
    }

    pub(super) fn write(&self) -> io::Result<()> {
        let bytes = codec::encode(&self.held).map_err(io::Error::other)?;
        whole_file::replace(&self.path, &bytes)
    }

    /// Sets the catalogue's `world` (part of its cache key) and its `lapsed` sittings, which the centre has lost and
    /// nobody can begin.
    pub(super) fn join(&self, catalogue: &mut Catalogue) {
        catalogue.world = self.held.world;
        let documents = self.held.documents.iter();
        catalogue.lapsed = documents
            .filter_map(|key| match key {
                Sitting(sitting) => Some(*sitting),
                _ => None,
            })
            .collect();
    }
}

/// Returns whether a candidate in a running exam may need the document. An `Edition` document, which records that an
/// exam was closed, is needed too: the exam must stay closed, and the centre must learn of it.
fn is_needed(key: &DocumentKey) -> bool {
    match key {
        District
        | FormerKeys
        | Directory
        | Sitting(_)
        | Paper(_)
        | Release(_)
        | Check(_)
        | TelephoneKey
        | ExamTitle(_)
        | Edition(_)
        | DocumentKey::Languages(_)
        | DocumentKey::Test(_)
        | DocumentKey::Zone
        | DocumentKey::Site => true,
        // Amendments have a file of their own.
        Amendment(_)
        | Roster(_)
        | Needs(_)
        | Seats(_)
        | Choices(_)
        | Entrants(..)
        | Gate(_)
        | Withdrawal(_)
        | Authorities
        | Reopenings
        | WebCertificates
        | HallCodes
        | DocumentKey::Lock(_)
        | DocumentKey::RetiredTests
        | DocumentKey::Retired => false,
    }
}
