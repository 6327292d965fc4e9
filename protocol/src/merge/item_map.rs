//! A compact map keyed by item number, for data that is kept for every answer. A `BTreeMap`'s leaves are a third empty,
//! and a `Vec` that doubles has room for 256 items when it holds 150.

use crate::ids::ItemNo;

/// The maximum number of entries by which a map's capacity grows at a time.
const GROWTH_MAX: usize = 16;

/// A map from item number to `T`, stored as one sorted vector.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ItemMap<T>(Vec<(ItemNo, T)>);

impl<T> Default for ItemMap<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> ItemMap<T> {
    /// Returns the value for `item`.
    pub fn get(&self, item: ItemNo) -> Option<&T> {
        self.search(item).ok().map(|index| &self.0[index].1)
    }

    /// Adds or replaces the item's value.
    pub fn insert(&mut self, item: ItemNo, value: T) {
        match self.search(item) {
            Ok(index) => self.0[index].1 = value,
            Err(index) => {
                if self.0.len() == self.0.capacity() {
                    self.0.reserve_exact(self.0.len().clamp(1, GROWTH_MAX));
                }
                self.0.insert(index, (item, value));
            }
        }
    }

    /// Iterates over the entries in ascending item order.
    pub fn iter(&self) -> impl Iterator<Item = (ItemNo, &T)> {
        self.0.iter().map(|(item, value)| (*item, value))
    }

    pub(super) fn remove(&mut self, item: ItemNo) {
        if let Ok(index) = self.search(item) {
            self.0.remove(index);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Finds `item`, with the same result as `binary_search`. Each step of a binary search is a cache miss, so it first
    /// tries the index that the item has if the paper is answered in order.
    fn search(&self, item: ItemNo) -> Result<usize, usize> {
        let by_number = usize::from(item.0).saturating_sub(1);
        match self.0.get(by_number) {
            Some((there, _)) if *there == item => Ok(by_number),
            None if self.0.last().is_none_or(|(last, _)| *last < item) => Err(self.0.len()),
            Some(_) | None => self.0.binary_search_by_key(&item, |(item, _)| *item),
        }
    }
}
