//! Blobs (sealed papers). A blob is uploaded in chunks in order, verified by its hash when complete, and then served.
//! Uploading a chunk again changes nothing, so an upload can be retried from the start.

use std::collections::BTreeSet;

use bytes::Bytes;
use protocol::{
    hash::Hash,
    limits::{BLOB_BYTES_MAX, BLOB_CHUNK_BYTES},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{UPLOADS_MAX, size},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::{
        paged_table::{PagedTable, Paging},
        row::Offset,
        table::{Table, Tag},
    },
};

/// The progress of a blob's upload.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct BlobHead {
    pub(crate) total: u32,
    pub(crate) received: u32,
    pub(crate) begun: Instant,
}

impl BlobHead {
    pub(crate) fn is_whole(&self) -> bool {
        self.received == self.total
    }
}

/// One chunk of a blob to be stored.
pub(crate) struct Piece<'a> {
    pub(crate) hash: Hash,
    pub(crate) offset: u32,
    pub(crate) total: u32,
    pub(crate) bytes: &'a Bytes,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Blobs {
    pub(crate) heads: Table<Hash, BlobHead>,
    pub(crate) chunks: PagedTable<(Hash, Offset), Bytes>,
    /// The size of all blobs together, including the unfinished ones. It is derived from `heads`, like `unfinished`.
    pub(crate) total_bytes: u64,
    unfinished: BTreeSet<Hash>,
}

impl Blobs {
    pub(crate) fn new() -> Self {
        Self {
            heads: Table::new(Tag::BlobHeads),
            chunks: PagedTable::with_paging(Tag::BlobChunks, Paging::BLOB_CHUNKS),
            total_bytes: 0,
            unfinished: BTreeSet::new(),
        }
    }

    /// Rebuilds the derived fields after a restore.
    pub(crate) fn index(&mut self) {
        self.total_bytes = self.heads.values().map(|head| u64::from(head.total)).sum();
        let unfinished = self.heads.iter().filter(|(_, head)| !head.is_whole());
        self.unfinished = unfinished.map(|(hash, _)| *hash).collect();
    }

    /// Stores a chunk. A new upload may drop only an unfinished one for which `is_examiners` returns the same.
    pub(crate) fn put(
        &mut self,
        piece: &Piece<'_>,
        at: Instant,
        bytes_max: u64,
        is_examiners: impl Fn(&Hash) -> bool,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let end = self.check(piece)?;
        let held = self.heads.get(&piece.hash).cloned();
        let mut head = match held {
            Some(head) if end <= head.received => return Ok(head.outcome()),
            Some(head) => head,
            None => BlobHead {
                total: piece.total,
                received: 0,
                begun: at,
            },
        };
        if piece.offset != head.received {
            return Err(Rejection::BlobOffset {
                expected: head.received,
                given: piece.offset,
            });
        }
        if head.received == 0 {
            let is_rival = |hash: &Hash| is_examiners(hash) == is_examiners(&piece.hash);
            self.make_room(piece.total, bytes_max, is_rival, changes)?;
            self.total_bytes += u64::from(piece.total);
            self.unfinished.insert(piece.hash);
        }
        head.received = end;
        let outcome = head.outcome();
        let whole = head.is_whole();
        // Copy the bytes, so that a small chunk does not keep the whole command's buffer in memory.
        let bytes = Bytes::copy_from_slice(piece.bytes);
        self.chunks
            .put(changes, (piece.hash, Offset(piece.offset)), bytes);
        self.heads.put(changes, piece.hash, head);
        if whole {
            self.unfinished.remove(&piece.hash);
        }
        if whole && self.hash_of(&piece.hash) != piece.hash {
            self.drop_blob(&piece.hash, changes);
            return Err(Rejection::BlobHash(piece.hash));
        }
        Ok(outcome)
    }

    fn check(&self, piece: &Piece<'_>) -> Result<u32, Rejection> {
        size("a blob", piece.total as usize, BLOB_BYTES_MAX)?;
        size("a piece of a blob", piece.bytes.len(), BLOB_CHUNK_BYTES)?;
        let bytes = piece.bytes.len() as u32;
        let end = piece.offset.checked_add(bytes).filter(|end| *end <= piece.total);
        let same_total = self
            .heads
            .get(&piece.hash)
            .is_none_or(|head| head.total == piece.total);
        match end {
            Some(end) if bytes > 0 && same_total => Ok(end),
            _ => Err(Rejection::BlobLength {
                offset: piece.offset,
                bytes,
                total: piece.total,
            }),
        }
    }

    fn make_room(
        &mut self,
        total: u32,
        bytes_max: u64,
        is_rival: impl Fn(&Hash) -> bool,
        changes: &mut Changes,
    ) -> Result<(), Rejection> {
        let together = (self.total_bytes + u64::from(total)) as usize;
        size("all blobs together", together, bytes_max as usize)?;
        let rivals = || self.unfinished.iter().copied().filter(&is_rival);
        let oldest = rivals().min_by_key(|hash| (self.heads.get(hash).map(|head| head.begun), *hash));
        if let Some(hash) = oldest.filter(|_| rivals().count() >= UPLOADS_MAX) {
            self.drop_blob(&hash, changes);
        }
        Ok(())
    }

    fn drop_blob(&mut self, hash: &Hash, changes: &mut Changes) {
        let offsets: Vec<Offset> = self.chunks_of(hash).map(|(offset, _)| offset).collect();
        for offset in offsets {
            self.chunks.remove(changes, &(*hash, offset));
        }
        self.total_bytes -= self.heads.get(hash).map_or(0, |head| u64::from(head.total));
        self.unfinished.remove(hash);
        self.heads.remove(changes, hash);
    }

    fn chunks_of(&self, hash: &Hash) -> impl DoubleEndedIterator<Item = (Offset, &Bytes)> {
        self.chunks
            .range((*hash, Offset(0))..=(*hash, Offset(u32::MAX)))
            .map(|((_, offset), bytes)| (*offset, bytes))
    }

    pub(crate) fn hash_of(&self, hash: &Hash) -> Hash {
        let mut hasher = blake3::Hasher::new();
        self.chunks_of(hash).for_each(|(_, bytes)| {
            hasher.update(bytes);
        });
        Hash(*hasher.finalize().as_bytes())
    }

    /// Returns a blob's upload record, or `None` unless its upload is complete.
    pub(crate) fn whole(&self, hash: &Hash) -> Option<&BlobHead> {
        self.heads.get(hash).filter(|head| head.is_whole())
    }

    /// Returns a blob's bytes, or `None` unless its upload is complete.
    pub(crate) fn bytes(&self, hash: &Hash) -> Option<Bytes> {
        let head = self.whole(hash)?;
        let mut bytes = Vec::with_capacity(head.total as usize);
        self.chunks_of(hash)
            .for_each(|(_, chunk)| bytes.extend_from_slice(chunk));
        Some(bytes.into())
    }
}

impl BlobHead {
    fn outcome(&self) -> Outcome {
        Outcome::Blob {
            received: self.received,
            complete: self.is_whole(),
        }
    }
}
