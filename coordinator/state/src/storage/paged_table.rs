//! A table for data that grows over the years. It is read like [`crate::storage::table::Table`], but only the pages in
//! use are in memory. A page is a range of keys, and the first access to an evicted page reads it from the
//! [`RowSource`].
//!
//! Each coordinator splits and evicts pages independently, so no result may depend on page boundaries or on eviction.

use std::{
    collections::BTreeMap,
    fmt::Debug,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    ops::{Bound, RangeBounds},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicU32, Ordering::Relaxed},
    },
};

use serde::{Deserialize, Serialize};

use crate::{
    model::effects::Changes,
    storage::{
        row::{RowKey, RowValue, key_bytes, read_value, value_bytes},
        table::{RestoreError, decode_row},
    },
};

/// A row's key and value as they are stored.
pub type StoredRow = (Vec<u8>, Vec<u8>);

/// The store from which evicted pages are read back.
pub trait RowSource: Debug + Send + Sync {
    /// Returns the stored rows with keys from `first` to `last` inclusive. It blocks the calling thread.
    fn read(&self, first: &[u8], last: &[u8]) -> Result<Vec<StoredRow>, String>;

    /// Reports that a page is unreadable or differs from what was evicted. The state must not be used any more, and the
    /// calling thread panics afterwards.
    fn fail(&self, why: &str);
}

/// The maximum number of rows in a page, and of pages that [`Evict::evict`] leaves in memory.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Paging {
    pub(crate) rows: usize,
    pub(crate) loaded_max: usize,
}

impl Paging {
    /// Keeps enough rows in memory for the largest roster file, so that no page is read twice during an import.
    pub(crate) const SMALL_ROWS: Self = Self {
        rows: 256,
        loaded_max: 6_000,
    };
    /// For rows of several kilobytes. It keeps those of all current tests in memory.
    pub(crate) const PAPERS: Self = Self {
        rows: 32,
        loaded_max: 1_000,
    };
    /// Pages of 1 MiB.
    pub(crate) const BLOB_CHUNKS: Self = Self {
        rows: 16,
        loaded_max: 256,
    };
}

#[derive(Debug)]
pub(crate) struct PagedTable<K, V> {
    pub(crate) tag: u8,
    paging: Paging,
    /// The pages, keyed by their lowest key. Their ranges do not overlap.
    pages: BTreeMap<K, Page<K, V>>,
    len: usize,
    tick: AtomicU32,
    /// The store that evicted pages are read from. If it is `None`, nothing is evicted.
    source: Option<Arc<dyn RowSource>>,
    keeps_old_values: bool,
}

/// A page's rows. Each value is paired with the [`checksum`] of its stored row.
type Rows<K, V> = BTreeMap<K, (V, u64)>;

#[derive(Debug)]
struct Page<K, V> {
    /// The highest key in the page.
    last: K,
    rows: OnceLock<Rows<K, V>>,
    /// The sum of the rows' checksums at eviction, which is verified when the page is read back.
    sum: u64,
    used_at_tick: AtomicU32,
}

/// What a table knows of its pages while all are evicted.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct PageBounds {
    rows: usize,
    /// Each page's first key, last key and checksum. The keys include the table's tag.
    pages: Vec<(Vec<u8>, Vec<u8>, u64)>,
}

/// The type-erased eviction interface of a [`PagedTable`].
pub(crate) trait Evict {
    fn attach(&mut self, source: Arc<dyn RowSource>);

    /// Advances the table's idle clock by one tick. Returns whether [`Self::evict`] would evict anything.
    fn tick(&self, idle_ticks: u32) -> bool;

    /// Evicts the pages that have been idle for `idle_ticks`, and the least recently used pages beyond the table's
    /// limit. The source must already have all their rows. Returns the evicted rows, because dropping them is slow.
    fn evict(&mut self, idle_ticks: u32) -> Box<dyn Send>;

    fn loaded_rows(&self) -> usize;

    fn page_count(&self) -> usize;

    fn bounds(&self) -> PageBounds;

    /// Replaces all pages by evicted ones with these bounds. The table must have a source.
    fn load_bounds(&mut self, bounds: PageBounds) -> Result<(), RestoreError>;
}

impl<K: RowKey, V: RowValue> PagedTable<K, V> {
    pub(crate) fn new(tag: impl Into<u8>) -> Self {
        Self::with_paging(tag, Paging::SMALL_ROWS)
    }

    pub(crate) fn with_paging(tag: impl Into<u8>, paging: Paging) -> Self {
        Self {
            tag: tag.into(),
            paging,
            pages: BTreeMap::new(),
            len: 0,
            tick: AtomicU32::new(0),
            source: None,
            keeps_old_values: false,
        }
    }

    /// Creates a table that remembers, for the duration of a command, the values that the command has
    /// [overwritten](Self::overwritten).
    pub(crate) fn keeping_old_values(tag: impl Into<u8>) -> Self {
        Self {
            keeps_old_values: true,
            ..Self::new(tag)
        }
    }

    /// Returns the keys that the current command has written or removed, each with its value before the command (`None`
    /// for a new key).
    pub(crate) fn overwritten(&self, changes: &Changes) -> impl Iterator<Item = (K, Option<V>)> {
        let own = changes.overwritten.iter().filter(|(key, _)| key[0] == self.tag);
        own.map(|(key, old)| {
            let old = old
                .as_ref()
                .map(|old| read_value(old).expect("this command encoded the value"));
            (K::read(&key[1..]).expect("this command encoded the key"), old)
        })
    }

    fn keep_old_value(&self, changes: &mut Changes, key: &K) {
        if self.keeps_old_values {
            let kept = changes.overwritten.entry(key_bytes(self.tag, key));
            kept.or_insert_with(|| self.get(key).map(value_bytes));
        }
    }

    pub(crate) fn put(&mut self, changes: &mut Changes, key: K, value: V) {
        self.keep_old_value(changes, &key);
        let (stored_key, stored) = (key_bytes(self.tag, &key), value_bytes(&value));
        let sum = checksum(&stored_key[1..], &stored);
        changes.write_row(self.tag, &key, Some(stored));
        self.insert(key, value, sum);
    }

    pub(crate) fn remove(&mut self, changes: &mut Changes, key: &K) {
        if self.contains(key) {
            self.keep_old_value(changes, key);
            let mut rows = self.take_page(key);
            rows.remove(key);
            self.add_page(rows);
            self.len -= 1;
            changes.write_row(self.tag, key, None);
        }
    }

    /// Inserts a stored row while restoring. `key` excludes the tag. If the table has a source and rows arrive in key
    /// order, only the last page stays in memory.
    pub(crate) fn load(&mut self, key: &[u8], value: &[u8]) -> Result<(), RestoreError> {
        let ((decoded_key, decoded), len) = (decode_row(self.tag, key, value)?, self.len);
        self.insert(decoded_key, decoded, checksum(key, value));
        if self.len == len {
            return Err(RestoreError::Key { table: self.tag });
        }
        if self.source.is_some()
            && let Some(full) = self.pages.values_mut().nth_back(1)
        {
            full.evict();
        }
        Ok(())
    }

    pub(crate) fn get(&self, key: &K) -> Option<&V> {
        let page = self
            .pages
            .range(..=key)
            .next_back()
            .filter(|(_, page)| *key <= page.last)?;
        self.rows_of(page).get(key).map(|(value, _)| value)
    }

    pub(crate) fn contains(&self, key: &K) -> bool {
        self.get(key).is_some()
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// Iterates over a range of keys, loading each evicted page when the iterator reaches it.
    pub(crate) fn range<R: RangeBounds<K>>(&self, range: R) -> impl DoubleEndedIterator<Item = (&K, &V)> {
        let keys = (range.start_bound().cloned(), range.end_bound().cloned());
        let around_start = match &keys.0 {
            Bound::Included(key) | Bound::Excluded(key) => self
                .pages
                .range(..=key)
                .next_back()
                .filter(|(_, page)| *key <= page.last),
            Bound::Unbounded => None,
        };
        let from = around_start.map_or(keys.0.as_ref(), |(first, _)| Bound::Included(first));
        let pages = self.pages.range::<K, _>((from, keys.1.as_ref()));
        pages
            .flat_map(move |page| self.rows_of(page).range(keys.clone()))
            .map(|(key, (value, _))| (key, value))
    }

    /// Returns all rows in their stored encoding. This loads the whole table.
    pub(crate) fn rows(&self) -> impl Iterator<Item = StoredRow> {
        self.range(..)
            .map(|(key, value)| (key_bytes(self.tag, key), value_bytes(value)))
    }

    fn insert(&mut self, key: K, value: V, checksum: u64) {
        // Fast path: most rows go into a loaded page whose first key stays the same and which need not be split.
        if let Some((_, page)) = self.pages.range_mut(..=&key).next_back()
            && let Some(rows) = page.rows.get_mut()
            && rows.len() < self.paging.rows
        {
            if page.last < key {
                page.last.clone_from(&key);
            }
            page.used_at_tick.store(self.tick.load(Relaxed), Relaxed);
            self.len += usize::from(rows.insert(key, (value, checksum)).is_none());
            return;
        }
        let is_appended = self
            .pages
            .last_key_value()
            .is_some_and(|(_, page)| page.last < key);
        let mut rows = self.take_page(&key);
        self.len += usize::from(rows.insert(key, (value, checksum)).is_none());
        if rows.len() > self.paging.rows {
            // When appending, split off only the new row, so that sequential inserts leave full pages.
            let kept = if is_appended {
                self.paging.rows
            } else {
                rows.len() / 2
            };
            if let Some(at) = rows.keys().nth(kept).cloned() {
                self.add_page(rows.split_off(&at));
            }
        }
        self.add_page(rows);
    }

    /// Removes the page that contains `key` or would receive it, and returns its rows.
    fn take_page(&mut self, key: &K) -> Rows<K, V> {
        let Some(page) = self
            .pages
            .range(..=key)
            .next_back()
            .or_else(|| self.pages.first_key_value())
        else {
            return Rows::new();
        };
        self.rows_of(page);
        let first = page.0.clone();
        self.pages
            .remove(&first)
            .and_then(|page| page.rows.into_inner())
            .expect("it was loaded just now")
    }

    fn add_page(&mut self, rows: Rows<K, V>) {
        if let (Some(first), Some(last)) = (rows.keys().next().cloned(), rows.keys().next_back().cloned()) {
            let used_at_tick = self.tick.load(Relaxed).into();
            self.pages.insert(
                first,
                Page {
                    last,
                    rows: rows.into(),
                    sum: 0,
                    used_at_tick,
                },
            );
        }
    }

    fn rows_of<'a>(&self, (first, page): (&K, &'a Page<K, V>)) -> &'a Rows<K, V> {
        page.used_at_tick.store(self.tick.load(Relaxed), Relaxed);
        page.rows.get_or_init(|| {
            let source = self.source.as_deref().expect("only a table with a source evicts");
            // Continuing without the rows would give a wrong result, or make this replica diverge from the others.
            self.read(source, first, page)
                .inspect_err(|why| source.fail(why))
                .expect("the disk keeps what was written")
        })
    }

    fn read(&self, source: &dyn RowSource, first: &K, page: &Page<K, V>) -> Result<Rows<K, V>, String> {
        let tag = self.tag;
        let decode = |(key, value): StoredRow| {
            let key = key.get(1..).unwrap_or_default();
            decode_row(self.tag, key, &value)
                .map(|(decoded_key, decoded)| (decoded_key, (decoded, checksum(key, &value))))
        };
        let stored = source.read(&key_bytes(tag, first), &key_bytes(tag, &page.last))?;
        let rows = stored
            .into_iter()
            .map(decode)
            .collect::<Result<_, _>>()
            .map_err(|error| error.to_string())?;
        if sum(&rows) != page.sum {
            return Err(format!(
                "stored rows of table {tag} are missing or altered; restart this coordinator, and it takes them from the others"
            ));
        }
        Ok(rows)
    }

    /// Returns the first key of each page that should be evicted.
    fn due(&self, idle_ticks: u32) -> Vec<K> {
        let now = self.tick.load(Relaxed);
        let loaded = self
            .pages
            .iter()
            .filter(|(_, page)| self.source.is_some() && page.rows.get().is_some());
        let mut by_age: Vec<_> = loaded
            .map(|(first, page)| (now.saturating_sub(page.used_at_tick.load(Relaxed)), first))
            .collect();
        by_age.sort_unstable_by_key(|(age, _)| *age);
        let kept = by_age
            .partition_point(|(age, _)| *age < idle_ticks)
            .min(self.paging.loaded_max);
        by_age[kept..].iter().map(|(_, first)| K::clone(first)).collect()
    }
}

impl<K: RowKey + Send + 'static, V: RowValue + Send + 'static> Evict for PagedTable<K, V> {
    fn attach(&mut self, source: Arc<dyn RowSource>) {
        self.source = Some(source);
    }

    fn tick(&self, idle_ticks: u32) -> bool {
        self.tick.fetch_add(1, Relaxed);
        !self.due(idle_ticks).is_empty()
    }

    fn evict(&mut self, idle_ticks: u32) -> Box<dyn Send> {
        let due = self.due(idle_ticks);
        Box::new(
            due.iter()
                .filter_map(|first| self.pages.get_mut(first)?.evict())
                .collect::<Vec<_>>(),
        )
    }

    fn loaded_rows(&self) -> usize {
        self.pages
            .values()
            .filter_map(|page| page.rows.get())
            .map(Rows::len)
            .sum()
    }

    fn page_count(&self) -> usize {
        self.pages.len()
    }

    fn bounds(&self) -> PageBounds {
        let pages = self.pages.iter().map(|(first, page)| {
            let checksum = page.rows.get().map_or(page.sum, sum);
            (
                key_bytes(self.tag, first),
                key_bytes(self.tag, &page.last),
                checksum,
            )
        });
        PageBounds {
            rows: self.len,
            pages: pages.collect(),
        }
    }

    fn load_bounds(&mut self, bounds: PageBounds) -> Result<(), RestoreError> {
        let key = |bytes: &[u8]| K::read(bytes.get(1..)?);
        let pages = bounds.pages.iter().map(|(first, last, sum)| {
            let page = Page {
                last: key(last)?,
                rows: OnceLock::new(),
                sum: *sum,
                used_at_tick: AtomicU32::new(0),
            };
            Some((key(first)?, page))
        });
        let pages: Option<_> = pages.collect();
        (self.pages, self.len) = (pages.ok_or(RestoreError::Key { table: self.tag })?, bounds.rows);
        Ok(())
    }
}

/// The clone keeps all pages in memory, because the source receives only the original's changes.
impl<K: RowKey, V: RowValue + Clone> Clone for PagedTable<K, V> {
    fn clone(&self) -> Self {
        let mut copy = Self {
            len: self.len,
            keeps_old_values: self.keeps_old_values,
            ..Self::with_paging(self.tag, self.paging)
        };
        for page in &self.pages {
            copy.add_page(self.rows_of(page).clone());
        }
        copy
    }
}

impl<K: RowKey, V: RowValue + PartialEq> PartialEq for PagedTable<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.range(..).eq(other.range(..))
    }
}

impl<K: RowKey, V: RowValue + Eq> Eq for PagedTable<K, V> {}

impl<K, V> Page<K, V> {
    fn evict(&mut self) -> Option<Rows<K, V>> {
        self.rows.take().inspect(|rows| self.sum = sum(rows))
    }
}

/// Hashes a row to detect a corrupted page. The algorithm may change with [`crate::directory_format`].
fn checksum(key: &[u8], value: &[u8]) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one((key, value))
}

fn sum<K, V>(rows: &Rows<K, V>) -> u64 {
    rows.values()
        .fold(0, |sum, (_, checksum)| sum.wrapping_add(*checksum))
}
