//! The arithmetic of RFC 6962 Merkle trees, for a tree in memory and for one in the portal's files.
//!
//! A tree's hashes are laid out level by level from the leaves up, so the root is last. A level's last hash is repeated on the next level
//! if it has no sibling. The portal's files store this layout, so it must never change.

use protocol::hash::Hash;

/// Computes a root from the leaves' hashes, keeping at most one hash per level in memory.
#[derive(Debug, Default)]
pub struct RootHasher {
    /// The height and root of each complete subtree, from left to right.
    subtrees: Vec<(u32, Hash)>,
}

/// One step of an inclusion proof.
#[derive(Debug, Clone, Copy)]
pub struct Sibling {
    /// The sibling's zero-based index in the layout of hashes.
    pub place: u64,
    is_left: bool,
}

impl RootHasher {
    pub fn push(&mut self, hash: Hash) {
        let (mut height, mut right) = (0, hash);
        while let Some((_, left)) = self.subtrees.pop_if(|(other, _)| *other == height) {
            (height, right) = (height + 1, node_hash(left, right));
        }
        self.subtrees.push((height, right));
    }

    /// Returns the root, or `None` if no leaf was added.
    pub fn finish(self) -> Option<Hash> {
        let hashes = self.subtrees.into_iter().rev().map(|(_, hash)| hash);
        hashes.reduce(|right, left| node_hash(left, right))
    }
}

/// Locates the inclusion proof of leaf `index` in a tree of `size` leaves. The leaf's own sibling comes first.
pub fn siblings(mut size: u64, mut index: u64) -> Vec<Sibling> {
    let (mut level, mut all) = (0, Vec::new());
    while size > 1 {
        let other = index ^ 1;
        if other < size {
            all.push(Sibling {
                place: level + other,
                is_left: other < index,
            });
        }
        level += size;
        (size, index) = (size.div_ceil(2), index / 2);
    }
    all
}

/// Computes all hashes of a tree, in the order of the layout.
pub(crate) fn hashes(leaves: &[Vec<u8>]) -> Vec<Hash> {
    // Each level repeats at most one hash.
    let mut all = Vec::with_capacity(2 * leaves.len() + usize::BITS as usize);
    all.extend(leaves.iter().map(|leaf| leaf_hash(leaf)));
    let mut level = 0;
    while all.len() - level > 1 {
        let end = all.len();
        for left in (level..end).step_by(2) {
            let parent = if left + 1 < end {
                node_hash(all[left], all[left + 1])
            } else {
                all[left]
            };
            all.push(parent);
        }
        level = end;
    }
    all
}

/// Returns the root that an inclusion proof leads to, or `None` if the tree has no such leaf or the path has the wrong
/// length.
pub(crate) fn proved_root(leaf: &[u8], size: u32, index: u64, path: &[Hash]) -> Option<Hash> {
    let steps = siblings(size.into(), index);
    if index >= u64::from(size) || steps.len() != path.len() {
        return None;
    }
    let mut hash = leaf_hash(leaf);
    for (step, other) in steps.iter().zip(path) {
        hash = if step.is_left {
            node_hash(*other, hash)
        } else {
            node_hash(hash, *other)
        };
    }
    Some(hash)
}

fn leaf_hash(leaf: &[u8]) -> Hash {
    Hash::sha256(&[&[0], leaf].concat())
}

fn node_hash(left: Hash, right: Hash) -> Hash {
    let mut bytes = [1; 65];
    bytes[1..33].copy_from_slice(&left.0);
    bytes[33..].copy_from_slice(&right.0);
    Hash::sha256(&bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn leaves(size: u8) -> Vec<Vec<u8>> {
        (0..size).map(|leaf| vec![leaf]).collect()
    }

    /// Computes a root by the recursive definition in RFC 6962.
    fn defined_root(leaves: &[Vec<u8>]) -> Hash {
        if let [leaf] = leaves {
            return Hash::sha256(&[&[0], leaf.as_slice()].concat());
        }
        let (left, right) = leaves.split_at(leaves.len().next_power_of_two() / 2);
        Hash::sha256(&[&[1][..], &defined_root(left).0, &defined_root(right).0].concat())
    }

    #[test]
    fn roots_and_proofs_follow_the_definition() {
        for size in 1..=40 {
            let leaves = leaves(size);
            let (all, root) = (hashes(&leaves), Some(defined_root(&leaves)));
            let mut hasher = RootHasher::default();
            for (index, leaf) in (0u64..).zip(&leaves) {
                hasher.push(leaf_hash(leaf));
                let steps = siblings(size.into(), index);
                let path: Vec<_> = steps.iter().map(|step| all[step.place as usize]).collect();
                assert_eq!(proved_root(leaf, size.into(), index, &path), root);
                assert_ne!(proved_root(leaf, size.into(), index ^ 1, &path), root);
                assert_ne!(proved_root(b"other", size.into(), index, &path), root);
            }
            assert_eq!((all.last().copied(), hasher.finish()), (root, root));
        }
    }

    #[test]
    fn a_proof_of_the_wrong_shape_leads_to_no_root() {
        for (size, index, length) in [
            (0, 0, 0),
            (1, 1, 0),
            (1, 0, 1),
            (2, 0, 0),
            (2, 0, 2),
            (u32::MAX, u64::MAX, 0),
        ] {
            assert_eq!(proved_root(b"", size, index, &vec![Hash::ZERO; length]), None);
        }
    }

    #[test]
    fn a_hash_without_a_sibling_is_repeated_on_the_next_level() {
        let [first, second, third] = [0, 1, 2].map(|leaf| leaf_hash(&[leaf]));
        let pair = node_hash(first, second);
        assert_eq!(
            hashes(&leaves(3)),
            [first, second, third, pair, third, node_hash(pair, third)]
        );
    }
}
