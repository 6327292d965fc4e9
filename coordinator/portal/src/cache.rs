//! A least-recently-used cache of a few large values, bounded by their weight in bytes.

use std::sync::Mutex;

use crate::lock::lock;

/// The maximum number of entries. It is small because a lookup is a linear search.
const ENTRIES_MAX: usize = 64;

pub(crate) struct Cache<K, V> {
    bytes_max: usize,
    /// Each entry's key, value and weight, with the most recently used last.
    entries: Mutex<Vec<(K, V, usize)>>,
    /// Serialises loading. Thousands of visitors request the same value in the second in which it goes live, and only
    /// one should load it.
    loading: Mutex<()>,
}

impl<K: PartialEq, V: Clone> Cache<K, V> {
    /// Creates a cache. The newest value is always kept, even if it weighs more than `bytes_max`.
    pub(crate) fn new(bytes_max: usize) -> Self {
        Self {
            bytes_max,
            entries: Mutex::default(),
            loading: Mutex::default(),
        }
    }

    /// Returns the cached value for `key`, or else calls `load`, which returns the value and its weight. `load` must
    /// not use this cache.
    pub(crate) fn get_or_load<E>(
        &self,
        key: K,
        load: impl FnOnce() -> Result<(V, usize), E>,
    ) -> Result<V, E> {
        if let Some(value) = self.get(&key) {
            return Ok(value);
        }
        let _loading = lock(&self.loading);
        if let Some(value) = self.get(&key) {
            return Ok(value);
        }
        let (value, bytes) = load()?;
        let mut entries = lock(&self.entries);
        let mut total = bytes + entries.iter().map(|(_, _, bytes)| bytes).sum::<usize>();
        while !entries.is_empty() && (total > self.bytes_max || entries.len() >= ENTRIES_MAX) {
            total -= entries.remove(0).2;
        }
        entries.push((key, value.clone(), bytes));
        Ok(value)
    }

    fn get(&self, key: &K) -> Option<V> {
        let mut entries = lock(&self.entries);
        let place = entries.iter().rposition(|(other, ..)| other == key)?;
        entries[place..].rotate_left(1);
        entries.last().map(|(_, value, _)| value.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_value_makes_room() {
        let cache = Cache::new(10);
        let load = |key: char, bytes| cache.get_or_load(key, || Ok::<_, ()>((key, bytes)));
        for key in ['a', 'b', 'a', 'c'] {
            assert_eq!(load(key, 5), Ok(key));
        }
        assert_eq!(
            ['a', 'b', 'c'].map(|key| cache.get(&key)),
            [Some('a'), None, Some('c')]
        );
        assert_eq!(load('d', 11), Ok('d'));
        assert_eq!(
            ['a', 'c', 'd'].map(|key| cache.get(&key)),
            [None, None, Some('d')]
        );
    }
}
