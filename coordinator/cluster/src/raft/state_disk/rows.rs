//! Stores rows, either individually or in a pack with their neighbours, as [`state::pack_of`] decides. Snapshots and
//! the checksum see only rows, not packs. Each value is split into parts, because the store limits a value's size.

use std::collections::BTreeMap;

use store::durable::Batch;

use super::{
    BULK_BYTES, Manifest, StoredRow,
    pack::{self, Pack},
};
use crate::raft::{
    checksum::Checksum,
    state_disk::{StateDisk, StateDiskError},
};

/// The size of one part of a value, slightly below the store's limit.
pub(super) const PART_BYTES: usize = 96 * 1024;

/// A row's key and its new value; `None` removes the row.
type Changed<'a> = (&'a [u8], Option<&'a [u8]>);

/// Whether a stored value is a single row or a pack. The discriminant is the first byte of its keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub(super) enum Kind {
    Alone = b'r',
    Packed = b'k',
}

impl Kind {
    pub(super) const ALL: [Self; 2] = [Self::Alone, Self::Packed];
}

impl StateDisk {
    /// Calls `visit` with each row of the packs whose names start with `beginning`.
    pub(super) fn visit_packed(
        &self,
        generation: u64,
        beginning: &[u8],
        mut visit: impl FnMut(&[u8], &[u8]),
    ) -> Result<(), StateDiskError> {
        let read = self.visit(Kind::Packed, generation, beginning, |_, value| {
            for (key, value) in pack::read(&value)? {
                visit(key, value);
            }
            Ok(())
        });
        read.inspect_err(|_| self.invalidate_set_checksums())
    }

    /// Calls `visit` with each value of this `kind` whose key starts with `beginning`.
    fn visit(
        &self,
        kind: Kind,
        generation: u64,
        beginning: &[u8],
        mut visit: impl FnMut(Vec<u8>, Vec<u8>) -> Result<(), StateDiskError>,
    ) -> Result<(), StateDiskError> {
        for stored in self.values_from(kind, generation, beginning) {
            let (key, value) = stored?;
            if !key.starts_with(beginning) {
                break;
            }
            visit(key, value)?;
        }
        Ok(())
    }

    /// Iterates over the values of this `kind` in key order, starting at the key `from`.
    pub(super) fn values_from(
        &self,
        kind: Kind,
        generation: u64,
        from: &[u8],
    ) -> impl Iterator<Item = Result<StoredRow, StateDiskError>> {
        let prefix = prefix(kind, generation);
        let (parts, prefix_bytes) = (
            self.store.range_from(&part_key(kind, generation, from, 0)),
            prefix.len(),
        );
        let parts =
            parts.take_while(move |stored| stored.as_ref().map_or(true, |(key, _)| key.starts_with(&prefix)));
        parts.filter_map(move |stored| match stored {
            Ok((key, first)) => {
                let key = key[prefix_bytes..].strip_suffix(&[0])?;
                Some(
                    self.join_parts(kind, generation, key, &first)
                        .map(|value| (key.to_vec(), value)),
                )
            }
            Err(error) => Some(Err(error.into())),
        })
    }

    /// Returns the individually stored rows (not those in packs) from the key `first` to the key `last`, inclusive.
    pub(in crate::raft) fn rows_between(
        &self,
        generation: u64,
        first: &[u8],
        last: &[u8],
    ) -> Result<Vec<StoredRow>, StateDiskError> {
        let mut rows = Vec::new();
        for row in self.values_from(Kind::Alone, generation, first) {
            let row = row?;
            let is_last = *row.0 >= *last;
            rows.push(row);
            // Stop before reading the next row, which may be in the middle of a change.
            if is_last {
                break;
            }
        }
        Ok(rows)
    }

    pub(super) fn value(
        &self,
        kind: Kind,
        generation: u64,
        key: &[u8],
    ) -> Result<Option<Vec<u8>>, StateDiskError> {
        let first = self.store.get(&part_key(kind, generation, key, 0))?;
        first
            .map(|first| self.join_parts(kind, generation, key, &first))
            .transpose()
    }

    fn join_parts(
        &self,
        kind: Kind,
        generation: u64,
        key: &[u8],
        first: &[u8],
    ) -> Result<Vec<u8>, StateDiskError> {
        let Some((parts, first)) = first.split_first() else {
            return Err(StateDiskError::Damaged("a row is empty".to_owned()));
        };
        let mut value = first.to_vec();
        for part in 1..*parts {
            let more = self.store.get(&part_key(kind, generation, key, part))?;
            value.extend_from_slice(
                &more.ok_or_else(|| StateDiskError::Damaged("a part of a row is missing".to_owned()))?,
            );
        }
        Ok(value)
    }

    /// Adds changed rows to `batch`, and updates the manifest's checksum.
    pub(super) fn add_rows(
        &self,
        batch: &mut Batch,
        manifest: &mut Manifest,
        rows: &BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    ) -> Result<(), StateDiskError> {
        let mut packs: BTreeMap<Vec<u8>, Vec<Changed<'_>>> = BTreeMap::new();
        let mut tables: BTreeMap<u8, Checksum> = BTreeMap::new();
        for (key, value) in rows {
            let value = value.as_deref();
            if let Some(name) = state::pack_of(key) {
                packs.entry(name).or_default().push((key, value));
            } else {
                let by = tables
                    .entry(key.first().copied().unwrap_or_default())
                    .or_default();
                self.add_alone(batch, manifest.generation, (key, value), by)?;
            }
        }
        for (tag, by) in tables {
            manifest.checksum = [manifest.checksum, by].into_iter().sum();
            self.change_table_sum(batch, tag, by)?;
        }
        let mut sets: BTreeMap<&[u8], Checksum> = BTreeMap::new();
        for (name, changes) in &packs {
            let by = sets.entry(state::set_of(name)).or_default();
            self.add_packed(batch, manifest.generation, name, changes, by)?;
        }
        for (set, by) in sets {
            manifest.checksum = [manifest.checksum, by].into_iter().sum();
            self.change_set(batch, set, by)?;
        }
        Ok(())
    }

    fn add_alone(
        &self,
        batch: &mut Batch,
        generation: u64,
        (key, value): Changed<'_>,
        by: &mut Checksum,
    ) -> Result<(), StateDiskError> {
        let old = self.value(Kind::Alone, generation, key)?;
        change(by, key, old.as_deref(), value);
        exchange(batch, (Kind::Alone, generation, key), old.as_deref(), value);
        Ok(())
    }

    fn add_packed(
        &self,
        batch: &mut Batch,
        generation: u64,
        name: &[u8],
        changes: &[Changed<'_>],
        by: &mut Checksum,
    ) -> Result<(), StateDiskError> {
        let old = self.value(Kind::Packed, generation, name)?;
        let mut pack = old.as_deref().map_or(Ok(Pack::new()), pack::read)?;
        for (key, value) in changes {
            let before = match value {
                Some(value) => pack.insert(key, value),
                None => pack.remove(key),
            };
            change(by, key, before, *value);
        }
        let new = (!pack.is_empty()).then(|| pack::write(&pack));
        exchange(
            batch,
            (Kind::Packed, generation, name),
            old.as_deref(),
            new.as_deref(),
        );
        Ok(())
    }

    /// Moves rows that an earlier version stored individually into their packs. Each pack is written in the same commit
    /// that deletes its rows, so a crash neither loses nor duplicates a row.
    pub(super) fn gather_packs(&self, generation: u64) -> Result<(), StateDiskError> {
        let mut loose: BTreeMap<Vec<u8>, Vec<StoredRow>> = BTreeMap::new();
        self.visit(Kind::Alone, generation, &state::PACKED_PREFIX, |key, value| {
            if let Some(name) = state::pack_of(&key) {
                loose.entry(name).or_default().push((key, value));
            }
            Ok(())
        })?;
        let mut batch = Batch::default();
        for (name, rows) in &loose {
            let pack: Pack<'_> = rows.iter().map(|(key, value)| (&key[..], &value[..])).collect();
            put(&mut batch, Kind::Packed, generation, name, &pack::write(&pack));
            for (key, value) in rows {
                exchange(&mut batch, (Kind::Alone, generation, key), Some(value), None);
            }
            if batch.bytes() >= BULK_BYTES {
                self.store.commit(std::mem::take(&mut batch))?;
            }
        }
        if batch.bytes() > 0 {
            tracing::info!(
                packs = loose.len(),
                "rows of an earlier version were put into packs"
            );
            self.store.commit(batch)?;
        }
        Ok(())
    }

    /// Writes all rows of a new generation, in several commits, and returns their checksum. The rows of each pack must
    /// be adjacent in `rows`.
    pub(super) fn write_all(
        &self,
        generation: u64,
        rows: impl Iterator<Item = Result<StoredRow, StateDiskError>>,
    ) -> Result<Checksum, StateDiskError> {
        let (mut rows, mut batch, mut checksum, mut packed) =
            (rows.peekable(), Batch::default(), Checksum::default(), Vec::new());
        while let Some((key, value)) = rows.next().transpose()? {
            checksum.add(&key, &value);
            if let Some(name) = state::pack_of(&key) {
                packed.push((key, value));
                if !matches!(rows.peek(), Some(Ok((next, _))) if state::pack_of(next).as_ref() == Some(&name))
                {
                    let pack =
                        pack::write(&packed.iter().map(|(key, value)| (&key[..], &value[..])).collect());
                    put(&mut batch, Kind::Packed, generation, &name, &pack);
                    packed.clear();
                }
            } else {
                put(&mut batch, Kind::Alone, generation, &key, &value);
            }
            if batch.bytes() >= BULK_BYTES || rows.peek().is_none() {
                self.store.commit(std::mem::take(&mut batch))?;
            }
        }
        Ok(checksum)
    }
}

fn change(checksum: &mut Checksum, key: &[u8], old: Option<&[u8]>, new: Option<&[u8]>) {
    if let Some(old) = old {
        checksum.remove(key, old);
    }
    if let Some(new) = new {
        checksum.add(key, new);
    }
}

/// Replaces the value `old` with `new`, and removes any of the old value's parts that are left over.
fn exchange(
    batch: &mut Batch,
    (kind, generation, key): (Kind, u64, &[u8]),
    old: Option<&[u8]>,
    new: Option<&[u8]>,
) {
    let parts = new.map_or(0, |new| put(batch, kind, generation, key, new));
    for part in parts..old.map_or(0, parts_of) {
        batch.remove(&part_key(kind, generation, key, part));
    }
}

/// Adds a value to `batch` in parts, and returns their number. A value that needs more than 255 parts (24 MiB) makes
/// the commit fail, because its last part exceeds the store's limit.
pub(super) fn put(batch: &mut Batch, kind: Kind, generation: u64, key: &[u8], value: &[u8]) -> u8 {
    let parts = parts_of(value);
    for part in 0..parts {
        let from = usize::from(part) * PART_BYTES;
        let to = if part + 1 == parts {
            value.len()
        } else {
            from + PART_BYTES
        };
        let mut bytes = Vec::with_capacity(to - from + 1);
        if part == 0 {
            bytes.push(parts);
        }
        bytes.extend_from_slice(&value[from..to]);
        batch.put(&part_key(kind, generation, key, part), &bytes);
    }
    parts
}

fn parts_of(value: &[u8]) -> u8 {
    u8::try_from(value.len().div_ceil(PART_BYTES).max(1)).unwrap_or(u8::MAX)
}

pub(super) fn prefix(kind: Kind, generation: u64) -> Vec<u8> {
    let mut key = vec![kind as u8];
    key.extend_from_slice(&generation.to_be_bytes());
    key
}

pub(super) fn part_key(kind: Kind, generation: u64, key: &[u8], part: u8) -> Vec<u8> {
    let mut bytes = prefix(kind, generation);
    bytes.extend_from_slice(key);
    bytes.push(part);
    bytes
}
