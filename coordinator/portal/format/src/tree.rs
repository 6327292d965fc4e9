//! Stores the hashes of a publication's RFC 6962 Merkle tree as a section, in the layout of [`merkle`]. The portal
//! reads inclusion proofs from it, without needing other candidates' leaves.

use std::io::Write;

use exams::{
    merkle::{self, RootHasher},
    tlog::Tree,
};
use protocol::hash::Hash;

use crate::{
    Error,
    signed_file::{SignedFile, Span, Writer},
};

const SECTION: &str = "tree";
const HASH_BYTES: u64 = 32;

pub(crate) fn write<W: Write>(writer: &mut Writer<W>, tree: &Tree) -> Result<(), Error> {
    tree.hashes().iter().try_for_each(|hash| writer.write(&hash.0))?;
    writer.end_section(SECTION);
    Ok(())
}

/// Returns the inclusion proof of leaf `index` in a tree of `size` leaves.
pub(crate) fn path(file: &SignedFile, size: u64, index: u64) -> Result<Vec<Hash>, Error> {
    let (start, mut path) = (file.section(SECTION)?.offset, Vec::new());
    for sibling in merkle::siblings(size, index) {
        let bytes = file.read(Span {
            offset: start + sibling.place * HASH_BYTES,
            bytes: HASH_BYTES,
        })?;
        path.extend(bytes.as_chunks().0.iter().copied().map(Hash));
    }
    Ok(path)
}

/// Recomputes the root from the leaves' hashes, keeping only one hash per level in memory.
pub(crate) fn root(file: &SignedFile, size: u64) -> Result<Option<Hash>, Error> {
    let leaves = Span {
        bytes: size * HASH_BYTES,
        ..file.section(SECTION)?
    };
    let mut hasher = RootHasher::default();
    for chunk in file.chunks(leaves) {
        for hash in chunk?.as_chunks().0 {
            hasher.push(Hash(*hash));
        }
    }
    Ok(hasher.finish())
}
