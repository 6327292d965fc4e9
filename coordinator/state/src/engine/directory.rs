//! A paged table's **directory**: the bounds and checksum of each page, and the indexes that are derived from its rows.
//! With it, a start need not read the table. It is a cache that only the same version reads, so its encoding may change.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use protocol::codec::{self, CodecError};

use crate::{
    state::State,
    storage::{
        any_table::Tables,
        paged_table::PageBounds,
        table::{RestoreError, Tag},
    },
    subjects::exam::REGISTRATIONS_TAG,
    tables::cohorts::Cohorts,
};

pub(super) const CANDIDATES_TAG: u8 = Tag::Candidates as u8;
pub(super) const PAPERS_TAG: u8 = Tag::Papers as u8;
pub(super) const NUMBER_HISTORIES_TAG: u8 = Tag::NumberHistories as u8;

/// Raise this when an index changes between two releases.
const FORMAT: u8 = 2;

/// Identifies the programs that can use each other's directories. Pages and indexes use the standard library's hasher,
/// which may differ between compilers, so this is a hash by that hasher.
pub fn directory_format() -> u64 {
    let version = env!("CARGO_PKG_VERSION");
    BuildHasherDefault::<DefaultHasher>::new().hash_one((FORMAT, version, version.as_bytes()))
}

impl State {
    /// Returns the tag of each paged table, with its number of pages.
    pub fn page_counts(&self) -> impl Iterator<Item = (u8, usize)> {
        self.tables()
            .filter_map(|table| Some((table.tag(), table.paged()?.page_count())))
    }

    /// Encodes the directory of the paged table `tag`.
    pub fn page_directory(&self, tag: u8) -> Result<Vec<u8>, CodecError> {
        let table = self.tables().find(|table| table.tag() == tag);
        let pages = table.and_then(|table| Some(table.paged()?.bounds()));
        let cohorts = &self.registry.cohorts;
        let indexes = match tag {
            CANDIDATES_TAG => codec::encode_large(&(&self.retired.roster.page_index, cohorts.of_roster()))?,
            REGISTRATIONS_TAG => codec::encode_large(&(self.registrations_index(), cohorts.of_exams()))?,
            NUMBER_HISTORIES_TAG => codec::encode_large(&self.retired.roster_history.former_cohorts)?,
            PAPERS_TAG => codec::encode_large(&self.registry.paper_index.blobs)?,
            _ => Vec::new(),
        };
        codec::encode_large(&(pages.unwrap_or_default(), bytes::Bytes::from(indexes)))
    }

    /// Restores an empty paged table from its directory, with all pages evicted.
    pub(super) fn load_directory(&mut self, tag: u8, directory: &[u8]) -> Result<(), RestoreError> {
        let undecodable = |error: CodecError| RestoreError::Value {
            table: tag,
            reason: error.to_string(),
        };
        let (pages, indexes): (PageBounds, bytes::Bytes) =
            codec::decode_large(directory).map_err(undecodable)?;
        let table = self.tables_mut().find(|table| table.tag() == tag);
        let table = table.and_then(|table| table.paged_mut());
        table.ok_or(RestoreError::Table(tag))?.load_bounds(pages)?;
        self.load_indexes(tag, &indexes).map_err(undecodable)
    }

    fn load_indexes(&mut self, tag: u8, bytes: &[u8]) -> Result<(), CodecError> {
        let mut cohorts = Cohorts::default();
        match tag {
            CANDIDATES_TAG => (self.retired.roster.page_index, cohorts) = codec::decode_large(bytes)?,
            REGISTRATIONS_TAG => (*self.registrations_index_mut(), cohorts) = codec::decode_large(bytes)?,
            NUMBER_HISTORIES_TAG => self.retired.roster_history.former_cohorts = codec::decode_large(bytes)?,
            PAPERS_TAG => self.registry.paper_index.blobs = codec::decode_large(bytes)?,
            _ => {}
        }
        self.registry.cohorts.append(cohorts);
        Ok(())
    }
}
