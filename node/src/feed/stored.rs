//! A document as the node keeps it in memory: encoded, and decoded on first use. Pages of entrants take four times
//! the memory once decoded, and an exam day reads only those of its own exams.

use std::{
    borrow::Cow,
    sync::{Arc, OnceLock},
};

use protocol::{
    codec,
    feed::{Document, DocumentKey, FeedEntry, HeldDocument},
    ids::{CandidateId, Revision},
};

/// One revision of a document. Clones share it.
#[derive(Clone)]
pub struct Stored(Arc<Inner>);

struct Inner {
    held: HeldDocument,
    encoded: Box<[u8]>,
    decoded: OnceLock<FeedEntry>,
    /// The candidate of each row, if the document is a page of entrants.
    ids: Option<Box<[CandidateId]>>,
}

impl From<FeedEntry> for Stored {
    fn from(entry: FeedEntry) -> Self {
        let ids = match &entry.document {
            Document::Entrants(page) => Some(page.entrants.iter().map(|one| one.candidate.id).collect()),
            _ => None,
        };
        let encoded =
            codec::encode_large(&entry).expect("a document was decoded from a message, so it encodes");
        Self(Arc::new(Inner {
            held: HeldDocument::of(&entry),
            // Copy into an exact allocation. Shrinking the buffer in place would leave a hole in the heap after each
            // page.
            encoded: encoded.as_slice().into(),
            decoded: OnceLock::new(),
            ids,
        }))
    }
}

impl Stored {
    pub(super) fn held(&self) -> HeldDocument {
        self.0.held
    }

    pub(super) fn key(&self) -> DocumentKey {
        self.0.held.key
    }

    pub(super) fn revision(&self) -> Revision {
        self.0.held.revision
    }

    pub(super) fn encoded(&self) -> &[u8] {
        &self.0.encoded
    }

    /// Returns the decoded document, and caches it.
    pub(super) fn entry(&self) -> &FeedEntry {
        self.0.decoded.get_or_init(|| self.decode())
    }

    /// Returns the decoded document without caching it.
    pub(super) fn peek(&self) -> Cow<'_, FeedEntry> {
        self.0
            .decoded
            .get()
            .map_or_else(|| Cow::Owned(self.decode()), Cow::Borrowed)
    }

    /// Returns the decoded document, or `None` if it is a page of entrants. Use it when iterating over all documents,
    /// to avoid decoding the pages.
    pub(super) fn unless_page(&self) -> Option<&FeedEntry> {
        self.0.ids.is_none().then(|| self.entry())
    }

    pub(super) fn ids(&self) -> &[CandidateId] {
        self.0.ids.as_deref().unwrap_or_default()
    }

    #[cfg(test)]
    pub(super) fn is_decoded(&self) -> bool {
        self.0.decoded.get().is_some()
    }

    fn decode(&self) -> FeedEntry {
        codec::decode_large(&self.0.encoded).expect("this process encoded these bytes")
    }
}

impl PartialEq for Stored {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || self.encoded() == other.encoded()
    }
}

impl Eq for Stored {}

/// Omits the encoded bytes, which may contain a key.
impl std::fmt::Debug for Stored {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.held.fmt(f)
    }
}
