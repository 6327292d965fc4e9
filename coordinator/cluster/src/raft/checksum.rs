//! A checksum over all rows of the state. It is stored with the last applied index and verified at every startup and
//! by the scrubber, because sled can silently open a damaged file with rows missing. It is independent of row order, so an update costs
//! only as much as the rows that change.

use serde::{Deserialize, Serialize};

/// How many rows there are, and the sum of their hashes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub(super) struct Checksum {
    pub(super) rows: u64,
    sum: u128,
}

impl Checksum {
    pub(super) fn of(rows: &[(Vec<u8>, Vec<u8>)]) -> Self {
        let mut checksum = Self::default();
        for (key, value) in rows {
            checksum.add(key, value);
        }
        checksum
    }

    pub(super) fn add(&mut self, key: &[u8], value: &[u8]) {
        self.rows = self.rows.wrapping_add(1);
        self.sum = self.sum.wrapping_add(weight(key, value));
    }

    /// Removes a row. `value` must be the value that the row was added with.
    pub(super) fn remove(&mut self, key: &[u8], value: &[u8]) {
        self.rows = self.rows.wrapping_sub(1);
        self.sum = self.sum.wrapping_sub(weight(key, value));
    }
}

impl std::iter::Sum for Checksum {
    fn sum<I: Iterator<Item = Self>>(parts: I) -> Self {
        parts.fold(Self::default(), |all, part| Self {
            rows: all.rows.wrapping_add(part.rows),
            sum: all.sum.wrapping_add(part.sum),
        })
    }
}

fn weight(key: &[u8], value: &[u8]) -> u128 {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&(key.len() as u64).to_le_bytes());
    hasher.update(key);
    hasher.update(value);
    let mut bytes = [0; 16];
    bytes.copy_from_slice(&hasher.finalize().as_bytes()[..16]);
    u128::from_le_bytes(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_of_changes_plays_no_part_and_a_missing_row_shows() {
        let (mut one, mut other) = (Checksum::default(), Checksum::default());
        one.add(b"a", b"1");
        one.add(b"b", b"2");
        other.add(b"b", b"old");
        other.add(b"a", b"1");
        assert_ne!(one, other);
        other.remove(b"b", b"old");
        assert_ne!(one, other);
        other.add(b"b", b"2");
        assert_eq!(one, other);
    }
}
