//! The hashes of a publication's RFC 6962 tree as a section, level by level from the leaves up. A last hash without a sibling is repeated
//! on the next level. The portal reads inclusion proofs from it, and never has the leaves of others.

use std::io::Write;

use protocol::hash::Hash;

use crate::{
    Error,
    signed_file::{SignedFile, Span, Writer},
};

const SECTION: &str = "tree";
const HASH_BYTES: u64 = 32;

fn leaf_hash(leaf: &[u8]) -> Hash {
    Hash::sha256(&[&[0], leaf].concat())
}

fn node_hash(left: Hash, right: Hash) -> Hash {
    Hash::sha256(&[&[1][..], &left.0, &right.0].concat())
}

pub(crate) fn write<W: Write>(writer: &mut Writer<W>, leaves: &[Vec<u8>]) -> Result<(), Error> {
    let mut level: Vec<_> = leaves.iter().map(|leaf| leaf_hash(leaf)).collect();
    loop {
        level.iter().try_for_each(|hash| writer.write(&hash.0))?;
        if level.len() <= 1 {
            break;
        }
        let parent = |pair: &[Hash]| pair.get(1).map_or(pair[0], |right| node_hash(pair[0], *right));
        level = level.chunks(2).map(parent).collect();
    }
    writer.end_section(SECTION);
    Ok(())
}

/// The inclusion proof of a leaf in a tree of `size` leaves.
pub(crate) fn path(file: &SignedFile, mut size: u64, mut index: u64) -> Result<Vec<Hash>, Error> {
    let (mut level, mut path) = (file.section(SECTION)?.offset, Vec::new());
    while size > 1 {
        if index ^ 1 < size {
            let offset = level + (index ^ 1) * HASH_BYTES;
            let bytes = file.read(Span {
                offset,
                bytes: HASH_BYTES,
            })?;
            path.extend(bytes.as_chunks().0.iter().copied().map(Hash));
        }
        level += size * HASH_BYTES;
        (size, index) = (size.div_ceil(2), index / 2);
    }
    Ok(path)
}

/// The root over the leaves' hashes, computed with memory for one hash a level.
pub(crate) fn root(file: &SignedFile, size: u64) -> Result<Option<Hash>, Error> {
    let leaves = Span {
        bytes: size * HASH_BYTES,
        ..file.section(SECTION)?
    };
    let mut subtrees: Vec<(u32, Hash)> = Vec::new();
    for chunk in file.chunks(leaves) {
        for hash in chunk?.as_chunks().0 {
            let (mut height, mut right) = (0, Hash(*hash));
            while let Some((_, left)) = subtrees.pop_if(|(other, _)| *other == height) {
                (height, right) = (height + 1, node_hash(left, right));
            }
            subtrees.push((height, right));
        }
    }
    let hashes = subtrees.into_iter().rev().map(|(_, hash)| hash);
    Ok(hashes.reduce(|right, left| node_hash(left, right)))
}
