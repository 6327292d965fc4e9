//! Stores the directories of large paged tables, so that a start need not read their rows.
//!
//! Each commit keeps a checksum for each paged table. A directory is a file that names the checksum which its table had,
//! and is used only while the table still has it. So a stale, damaged or missing directory merely costs a read of its
//! table. Version 0.7.0 does not keep these checksums; after its writes they no longer add up to the manifest's.
//!
//! ```text
//! the file `directory-TAG`: BLAKE3 of the rest (32), a `Header` encoded with `codec`, the directory
//! ```

use std::{collections::BTreeMap, fs, io, path::PathBuf, sync::PoisonError};

use protocol::{codec, hash::Hash};
use serde::{Deserialize, Serialize};
use store::{durable::Batch, whole_file};

use super::{StateDisk, StateDiskError, TABLE_SUM};
use crate::raft::checksum::Checksum;

/// A checksum for each of some tables, by the table's tag.
pub(in crate::raft) type TableSums = BTreeMap<u8, Checksum>;

/// A table's tag and its encoded directory.
pub(in crate::raft) type Directory = (u8, Vec<u8>);

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Header {
    format: u64,
    table: Checksum,
}

impl Header {
    fn new(table: Checksum) -> Self {
        Self {
            format: state::directory_format(),
            table,
        }
    }
}

impl StateDisk {
    pub(in crate::raft) fn table_sums(&self) -> Result<TableSums, StateDiskError> {
        let mut sums = TableSums::new();
        for stored in self.store.prefix(&[TABLE_SUM]) {
            let (key, sum) = stored?;
            sums.extend(key.get(1).copied().zip(codec::decode(&sum).ok()));
        }
        Ok(sums)
    }

    /// Adds `by` to the checksum of the table `tag`, if that table is paged.
    pub(super) fn change_table_sum(
        &self,
        batch: &mut Batch,
        tag: u8,
        by: Checksum,
    ) -> Result<(), StateDiskError> {
        if !state::is_resident(&[tag]) {
            let stored = self.store.get(&[TABLE_SUM, tag])?;
            let before = stored.and_then(|sum| codec::decode(&sum).ok());
            let sum: Checksum = before.into_iter().chain([by]).sum();
            batch.put(&[TABLE_SUM, tag], &codec::encode(&sum)?);
        }
        Ok(())
    }

    /// Corrects the stored checksums of the paged tables to those that a verified read has `found`.
    pub(super) fn correct_table_sums(&self, found: &TableSums) -> Result<(), StateDiskError> {
        let (stored, mut batch) = (self.table_sums()?, Batch::default());
        for tag in (0..=u8::MAX).filter(|tag| !state::is_resident(&[*tag])) {
            let [stored, found] = [&stored, found].map(|sums| sums.get(&tag).copied().unwrap_or_default());
            if stored != found {
                batch.put(&[TABLE_SUM, tag], &codec::encode(&found)?);
            }
        }
        if batch.bytes() > 0 {
            self.store.commit(batch)?;
        }
        Ok(())
    }

    /// Reads the directories that are current. Returns them with their tags, and their tables' checksums.
    pub(super) fn current_directories(&self) -> Result<(Vec<Directory>, TableSums), StateDiskError> {
        let (mut sums, mut directories) = (self.table_sums()?, Vec::new());
        sums.retain(|tag, sum| {
            let directory = self.read_directory(*tag, *sum);
            directory
                .map(|directory| directories.push((*tag, directory)))
                .is_some()
        });
        Ok((directories, sums))
    }

    /// Records which directories a start has used, each with its table's checksum.
    pub(super) fn set_directories(&self, used: TableSums) {
        *self.directories.lock().unwrap_or_else(PoisonError::into_inner) = used;
    }

    /// Returns whether the stored directory of the table `tag` is known to be for the checksum `sum`.
    pub(in crate::raft) fn has_directory(&self, tag: u8, sum: Checksum) -> bool {
        self.directories
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .get(&tag)
            == Some(&sum)
    }

    /// Stores the directory that the table `tag` had when its checksum was `sum`.
    pub(in crate::raft) fn put_directory(&self, tag: u8, sum: Checksum, directory: &[u8]) -> io::Result<()> {
        let header = codec::encode(&Header::new(sum)).map_err(io::Error::other)?;
        let checked = [&header, directory].concat();
        let (path, hash) = (self.directory_path(tag), Hash::blake3(&checked));
        whole_file::replace(&path, &[&hash.as_bytes()[..], &checked].concat())?;
        self.directories
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .insert(tag, sum);
        Ok(())
    }

    fn read_directory(&self, tag: u8, sum: Checksum) -> Option<Vec<u8>> {
        let bytes = fs::read(self.directory_path(tag)).ok()?;
        let (hash, checked) = bytes.split_first_chunk()?;
        let (header, used): (Header, _) = codec::decode_prefix(checked).ok()?;
        (header == Header::new(sum) && Hash::blake3(checked) == Hash(*hash)).then(|| checked[used..].to_vec())
    }

    fn directory_path(&self, tag: u8) -> PathBuf {
        self.dir().join(format!("directory-{tag}"))
    }
}
