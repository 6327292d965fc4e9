//! A table: an ordered map in memory that emits every change as a row to be stored. Tables are the only way in which
//! the state changes persisted rows, so memory and disk cannot diverge.

use std::{
    collections::{BTreeMap, btree_map},
    ops::RangeBounds,
};

use crate::{
    model::effects::Changes,
    storage::row::{RowKey, RowValue, key_bytes, read_value, value_bytes},
};

/// The first byte of a row's key, for the tables outside the `subjects` modules. Numbers are never reused. `restore.rs`
/// maps each tag to its field. Subjects choose their own tags, and a test detects duplicates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Tag {
    Counters = 1,
    Cluster = 2,
    Districts = 3,
    Nodes = 4,
    Coordinators = 5,
    Joins = 6,
    Candidates = 7,
    Pages = 8,
    BlobHeads = 9,
    BlobChunks = 10,
    Papers = 11,
    AnswerKeys = 12,
    Sittings = 13,
    Releases = 14,
    Watermarks = 15,
    Forks = 16,
    ScoreSets = 17,
    Scores = 18,
    Alarms = 19,
    Audit = 20,
    Evidence = 21,
    Heads = 22,
    Marks = 23,
    Tolerances = 24,
    Officers = 25,
    Approvals = 26,
    Authorised = 27,
    Schedules = 28,
    Withdrawals = 29,
    Checks = 30,
    Gates = 31,
    Versions = 32,
    Hosts = 33,
    Moves = 34,
    Level = 35,
    Left = 36,
    FormerKeys = 37,
    Lost = 38,
    Certificates = 39,
    Authorities = 40,
    Reopenings = 41,
    OpsUrls = 42,
    Needs = 43,
    NeedsPages = 44,
    Web = 46,
    ScoreRecords = 47,
    Decisions = 48,
    RosterSnapshots = 49,
    NumberHistories = 50,
    CorrectedNames = 51,
    WithdrawnMarks = 52,
    FormerDistrictNames = 53,
    Removals = 54,
    Amendments = 55,
    SittingRevisions = 56,
    Replacements = 57,
    LostAmendments = 58,
    TelephoneKeys = 59,
    Accounts = 60,
    Tokens = 61,
    Strict = 62,
    AuditChain = 63,
    Claims = 64,
    Backups = 65,
    Seats = 66,
    SeatsPages = 67,
    Choices = 68,
    ChoicesPages = 69,
    Electives = 70,
}

impl From<Tag> for u8 {
    fn from(tag: Tag) -> Self {
        tag as Self
    }
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RestoreError {
    /// A row has an unknown tag, so a newer version wrote it.
    #[error("a stored row is of table {0}, which this program does not know; use the newer program")]
    Table(u8),
    /// A key has the wrong width or invalid content, or occurs twice.
    #[error(
        "a stored row of table {table} has a key that is damaged; restore this coordinator from the others"
    )]
    Key {
        /// The table's tag: the first byte of the row's key.
        table: u8,
    },
    #[error(
        "a stored row of table {table} cannot be read: {reason}; restore this coordinator from the others"
    )]
    Value {
        /// The table's tag: the first byte of the row's key.
        table: u8,
        reason: String,
    },
}

/// Decodes a stored row of the table with the tag `table`. `key` excludes the tag.
pub(crate) fn decode_row<K: RowKey, V: RowValue>(
    table: u8,
    key: &[u8],
    value: &[u8],
) -> Result<(K, V), RestoreError> {
    let key = K::read(key).ok_or(RestoreError::Key { table })?;
    Ok((
        key,
        read_value(value).map_err(|reason| RestoreError::Value { table, reason })?,
    ))
}

/// An ordered map, wholly in memory, that records each change as a row in [`Changes`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Table<K, V> {
    pub(crate) tag: u8,
    map: BTreeMap<K, V>,
}

impl<K: RowKey, V: RowValue> Table<K, V> {
    pub(crate) fn new(tag: impl Into<u8>) -> Self {
        Self {
            tag: tag.into(),
            map: BTreeMap::new(),
        }
    }

    pub(crate) fn put(&mut self, changes: &mut Changes, key: K, value: V) {
        changes.write_row(self.tag, &key, Some(value_bytes(&value)));
        self.map.insert(key, value);
    }

    /// Updates a value in memory only, for a key that one command changes many times. The same command must then call
    /// [`Self::write`].
    pub(crate) fn hold(&mut self, key: K, value: V) {
        self.map.insert(key, value);
    }

    /// Records the key's current value as a row in `changes`, after [`Self::hold`].
    pub(crate) fn write(&self, changes: &mut Changes, key: &K) {
        if let Some(value) = self.map.get(key) {
            changes.write_row(self.tag, key, Some(value_bytes(value)));
        }
    }

    pub(crate) fn remove(&mut self, changes: &mut Changes, key: &K) {
        if self.map.remove(key).is_some() {
            changes.write_row(self.tag, key, None);
        }
    }

    /// Drops the rows for which `is_gone` returns `true` from memory. They stay on disk.
    pub(crate) fn unload(&mut self, is_gone: impl Fn(&K) -> bool) {
        self.map.retain(|key, _| !is_gone(key));
    }

    /// Inserts a stored row while restoring. `key` excludes the tag. Fails if the key is already present.
    pub(crate) fn load(&mut self, key: &[u8], value: &[u8]) -> Result<(), RestoreError> {
        let (key, value) = decode_row(self.tag, key, value)?;
        match self.map.insert(key, value) {
            Some(_) => Err(RestoreError::Key { table: self.tag }),
            None => Ok(()),
        }
    }

    /// Returns the rows that are in memory, in their stored encoding.
    pub(crate) fn rows(&self) -> impl Iterator<Item = (Vec<u8>, Vec<u8>)> {
        self.map
            .iter()
            .map(|(key, value)| (key_bytes(self.tag, key), value_bytes(value)))
    }

    pub(crate) fn get(&self, key: &K) -> Option<&V> {
        self.map.get(key)
    }

    pub(crate) fn contains(&self, key: &K) -> bool {
        self.map.contains_key(key)
    }

    pub(crate) fn len(&self) -> usize {
        self.map.len()
    }

    pub(crate) fn iter(&self) -> btree_map::Iter<'_, K, V> {
        self.map.iter()
    }

    pub(crate) fn values(&self) -> btree_map::Values<'_, K, V> {
        self.map.values()
    }

    pub(crate) fn range<R: RangeBounds<K>>(&self, range: R) -> btree_map::Range<'_, K, V> {
        self.map.range(range)
    }
}
