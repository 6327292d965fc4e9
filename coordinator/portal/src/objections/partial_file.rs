//! An unfinished upload of evidence: a sequence of full chunks, each encrypted separately. The last chunk is never
//! stored here.
//!
//! Nothing is synced, because the sender keeps the file until it has arrived completely. Whatever a power cut loses or
//! damages is sent again.

use std::{
    fs::{self, OpenOptions},
    os::unix::fs::{FileExt as _, OpenOptionsExt as _},
    path::Path,
};

use portal_format::RecordKey;

use crate::{api::EVIDENCE_CHUNK_BYTES, data::if_present, error::Error};

pub(super) struct PartialFile<'a> {
    path: &'a Path,
    key: &'a RecordKey,
    sealed_chunk_bytes: usize,
    chunks: usize,
}

impl<'a> PartialFile<'a> {
    /// Opens the upload of a file whose full length is `bytes`. A torn chunk at the end is ignored, and will be
    /// overwritten.
    pub(super) fn open(path: &'a Path, key: &'a RecordKey, bytes: usize) -> Result<Self, Error> {
        let sealed_chunk_bytes = EVIDENCE_CHUNK_BYTES + key.seal_chunk(&[])?.len();
        let stored = if_present(fs::metadata(path))?.map_or(0, |file| file.len());
        let chunks = usize::try_from(stored).unwrap_or_default() / sealed_chunk_bytes;
        Ok(Self {
            path,
            key,
            sealed_chunk_bytes,
            chunks: chunks.min(bytes.saturating_sub(1) / EVIDENCE_CHUNK_BYTES),
        })
    }

    pub(super) fn received(&self) -> usize {
        self.chunks * EVIDENCE_CHUNK_BYTES
    }

    pub(super) fn append(self, chunk: &[u8]) -> Result<(), Error> {
        let file = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(false)
            .mode(0o600)
            .open(self.path)?;
        let end = self.chunks * self.sealed_chunk_bytes;
        Ok(file.write_all_at(&self.key.seal_chunk(chunk)?, end as u64)?)
    }

    /// Returns the whole file, which is the stored chunks plus `last`, or `None` if a stored chunk is damaged.
    pub(super) fn finish(self, last: &[u8]) -> Result<Option<Vec<u8>>, Error> {
        let stored = if_present(fs::read(self.path))?.unwrap_or_default();
        let sealed = stored.chunks(self.sealed_chunk_bytes).take(self.chunks);
        let opened = sealed
            .map(|one| self.key.open_chunk(one))
            .chain([Some(last.to_vec())]);
        Ok(opened.collect::<Option<Vec<_>>>().map(|all| all.concat()))
    }
}
