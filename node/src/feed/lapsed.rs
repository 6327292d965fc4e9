//! Documents that the centre has no more, because it was put back from an older copy. Who sits such an exam must be able to end it, so
//! what that needs stays; nobody begins with it. Kept beside the feed's documents. Used by [`super::Feed`].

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

/// They, and the file that they stand in.
#[derive(Debug)]
pub(super) struct Lapsed {
    path: PathBuf,
    held: Stored,
}

/// What is stored in the file of lapsed documents.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Stored {
    /// Another number each time that the centre was found to be put back: the same revision says something else then.
    world: u64,
    documents: BTreeSet<DocumentKey>,
}

impl Lapsed {
    /// Reads what is there. A file that cannot be read is said and begun anew: the centre says it again.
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

    /// Whether the centre has no such document any more.
    pub(super) fn contains(&self, key: &DocumentKey) -> bool {
        self.held.documents.contains(key)
    }

    /// The centre has these, and lacks those; of what it lacks, gives what is not needed by anybody. Durable when it returns.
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

    /// Replaces the file with what is in memory.
    pub(super) fn write(&self) -> io::Result<()> {
        let bytes = codec::encode(&self.held).map_err(io::Error::other)?;
        whole_file::replace(&self.path, &bytes)
    }

    /// Marks the sittings that nobody begins.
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

/// Whether somebody who sits may need it. An edition is needed too: a closed exam stays closed, and the centre must hear of it.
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
        | DocumentKey::Retired => false,
    }
}
