//! A point-in-time view of all rows, which can be read while entries are being applied. sled has no snapshots, so each
//! commit first copies the values that it overwrites into the open views. A view's memory therefore depends on how much
//! changes while it is open, not on the size of the state.

use std::{
    collections::{BTreeMap, btree_map::Entry},
    iter,
    sync::{Arc, Mutex, MutexGuard, PoisonError, Weak},
};

use super::{Manifest, StateDisk, StateDiskError, StoredRow, pack, rows::Kind};
use crate::raft::checksum::Checksum;

/// The amount read at once. Commits are blocked meanwhile, for a few milliseconds.
const CHUNK_BYTES: usize = 128 * 1024;

/// The original values of the rows and packs that changed since the view was opened. `None` means that the key did not
/// exist then.
type Overwritten = Mutex<BTreeMap<(Kind, Vec<u8>), Option<Vec<u8>>>>;

/// The open views of a store. It is locked during each commit, and while a view reads.
pub(super) type Views = Mutex<Vec<Weak<Overwritten>>>;

/// A point-in-time view of all rows. Clones share it.
#[derive(Debug, Clone)]
pub(in crate::raft) struct View {
    disk: StateDisk,
    generation: u64,
    pub(in crate::raft) checksum: Checksum,
    overwritten: Arc<Overwritten>,
}

impl StateDisk {
    /// Opens a view of the rows that `manifest` describes. The manifest must be the latest, and must not change during
    /// the call.
    pub(in crate::raft) fn view(&self, manifest: &Manifest) -> View {
        let overwritten = Arc::default();
        lock(&self.views).push(Arc::downgrade(&overwritten));
        View {
            disk: self.clone(),
            generation: manifest.generation,
            checksum: manifest.checksum,
            overwritten,
        }
    }

    /// Copies the current values of `keys` into the open views. Hold the returned guard until the change to those keys
    /// is committed.
    pub(super) fn preserve<'k>(
        &self,
        generation: u64,
        keys: &(impl Iterator<Item = &'k Vec<u8>> + Clone),
    ) -> Result<MutexGuard<'_, Vec<Weak<Overwritten>>>, StateDiskError> {
        let mut views = lock(&self.views);
        views.retain(|view| view.strong_count() > 0);
        for view in views.iter().filter_map(Weak::upgrade) {
            for key in keys.clone() {
                let place = state::pack_of(key)
                    .map_or_else(|| (Kind::Alone, key.clone()), |name| (Kind::Packed, name));
                if let Entry::Vacant(entry) = lock(&view).entry(place) {
                    let old = self.value(entry.key().0, generation, &entry.key().1)?;
                    entry.insert(old);
                }
            }
        }
        Ok(views)
    }

    /// Makes the open views fail, because their generation is about to be removed.
    pub(super) fn close_views(&self) {
        lock(&self.views).clear();
    }
}

impl View {
    /// Iterates over the rows in chunks, with packed rows last. Yields an error at the end if they do not match the
    /// checksum. Blocks.
    pub(in crate::raft) fn chunks(self) -> impl Iterator<Item = Result<Vec<StoredRow>, StateDiskError>> {
        let (mut next, mut found) = (Some((Kind::Alone, Vec::new())), Checksum::default());
        iter::from_fn(move || {
            let (kind, from) = next.take()?;
            Some(
                self.read(kind, from)
                    .and_then(|(values, rest)| {
                        let rows = match kind {
                            Kind::Alone => values,
                            Kind::Packed => unpack(&values)?,
                        };
                        found = [found, Checksum::of(&rows)].into_iter().sum();
                        match (rest, kind) {
                            (Some(rest), _) => next = Some((kind, rest)),
                            (None, Kind::Alone) => next = Some((Kind::Packed, Vec::new())),
                            (None, Kind::Packed) => self.disk.check(found, self.checksum)?,
                        }
                        Ok(rows)
                    })
                    .inspect_err(|error| {
                        if matches!(error, StateDiskError::Damaged(_)) {
                            self.disk.invalidate_set_checksums();
                        }
                    }),
            )
        })
    }

    /// Returns one chunk of values starting at the key `from`, and the key where the next chunk begins, if there is
    /// one.
    fn read(&self, kind: Kind, from: Vec<u8>) -> Result<(Vec<StoredRow>, Option<Vec<u8>>), StateDiskError> {
        let views = lock(&self.disk.views);
        if !views
            .iter()
            .any(|view| view.as_ptr() == Arc::as_ptr(&self.overwritten))
        {
            return Err(StateDiskError::Replaced);
        }
        let (mut values, mut bytes, mut rest) = (BTreeMap::new(), 0, None);
        for stored in self.disk.values_from(kind, self.generation, &from) {
            let (key, value) = stored?;
            if bytes >= CHUNK_BYTES {
                rest = Some(key);
                break;
            }
            bytes += key.len() + value.len();
            values.insert(key, Some(value));
        }
        let overwritten = lock(&self.overwritten);
        let older = overwritten
            .range((kind, from)..)
            .take_while(|((of, key), _)| *of == kind && rest.as_ref().is_none_or(|rest| key < rest));
        values.extend(older.map(|((_, key), value)| (key.clone(), value.clone())));
        Ok((
            values
                .into_iter()
                .filter_map(|(key, value)| Some((key, value?)))
                .collect(),
            rest,
        ))
    }
}

fn unpack(packs: &[StoredRow]) -> Result<Vec<StoredRow>, StateDiskError> {
    let mut rows = Vec::new();
    for (_, pack) in packs {
        rows.extend(
            pack::read(pack)?
                .into_iter()
                .map(|(key, value)| (key.to_vec(), value.to_vec())),
        );
    }
    Ok(rows)
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
