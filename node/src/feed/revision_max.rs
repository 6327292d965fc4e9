//! Stores [`super::Catalogue::revision_max`] before documents are replaced by those of a restored centre. Tokens name
//! the revision of their access code, so a node that forgot it would take a replaced code for one that it has yet to
//! hear of. Used by [`super::Feed`].

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::{codec, ids::Revision};
use store::whole_file;

#[derive(Debug)]
pub(super) struct RevisionMaxFile {
    path: PathBuf,
    stored: Revision,
}

impl RevisionMaxFile {
    /// Loads the file. If it is missing or cannot be decoded, the documents' own revisions are all that is known.
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        let path = directory.join("revision-max");
        let stored = match std::fs::read(&path) {
            Ok(bytes) => codec::decode(&bytes).unwrap_or_default(),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Revision::default(),
            Err(error) => return Err(error),
        };
        Ok(Self { path, stored })
    }

    pub(super) fn get(&self) -> Revision {
        self.stored
    }

    /// Stores `revision` unless a higher one is stored. Durable on return.
    pub(super) fn note(&mut self, revision: Revision) -> io::Result<()> {
        self.stored = self.stored.max(revision);
        self.write()
    }

    pub(super) fn write(&self) -> io::Result<()> {
        whole_file::replace(
            &self.path,
            &codec::encode(&self.stored).map_err(io::Error::other)?,
        )
    }
}
