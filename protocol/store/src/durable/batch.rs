//! A batch of rows that are committed atomically.

pub const KEY_BYTES_MAX: usize = 256;

/// The maximum length of a value. sled keeps at most 17 values in a leaf, and stores a leaf over a quarter of a segment
/// (2 MiB) in a separate file that it never fsyncs. 17 keys and values of the maximum length stay below that.
pub const VALUE_BYTES_MAX: usize = 112 * 1024;

/// The maximum size of one commit. sled keeps the whole batch in memory until it is written.
pub const BATCH_BYTES_MAX: usize = 32 * 1024 * 1024;

/// Rows to be written or removed in one commit.
#[derive(Debug, Default)]
pub struct Batch {
    pub(super) rows: Vec<(sled::IVec, Option<sled::IVec>)>,
    pub(super) bytes: usize,
    pub(super) too_large: Option<(usize, usize)>,
}

impl Batch {
    /// Inserts or replaces a row. If it exceeds [`KEY_BYTES_MAX`] or [`VALUE_BYTES_MAX`], the commit refuses the whole
    /// batch.
    pub fn put(&mut self, key: &[u8], value: &[u8]) {
        self.count(key.len(), value.len());
        self.rows.push((key.into(), Some(value.into())));
    }

    pub fn remove(&mut self, key: &[u8]) {
        self.count(key.len(), 0);
        self.rows.push((key.into(), None));
    }

    /// Returns the total size of the keys and values added so far.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Writes the rows to sled's buffers. A single row bypasses sled's batch, because sled writes a batch's manifest
    /// separately, which costs an extra wait for the disk.
    pub(super) fn apply(self, tree: &sled::Tree) -> Result<(), sled::Error> {
        if let [(key, value)] = self.rows.as_slice() {
            return match value {
                Some(value) => tree.insert(key, value),
                None => tree.remove(key),
            }
            .map(drop);
        }
        let mut rows = sled::Batch::default();
        for (key, value) in self.rows.iter().cloned() {
            match value {
                Some(value) => rows.insert(key, value),
                None => rows.remove(key),
            }
        }
        tree.apply_batch(rows)?;
        // sled frees a few replaced pages at the start of each call, and a whole batch is one call. Without these extra
        // reads, a thread that only writes batches retains 4 KB for each row.
        self.rows
            .iter()
            .try_for_each(|(key, _)| tree.contains_key(key).map(drop))
    }

    fn count(&mut self, key_bytes: usize, value_bytes: usize) {
        self.bytes += key_bytes + value_bytes;
        if key_bytes > KEY_BYTES_MAX || value_bytes > VALUE_BYTES_MAX {
            self.too_large = self.too_large.or(Some((key_bytes, value_bytes)));
        }
    }
}
