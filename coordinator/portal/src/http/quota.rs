//! A limit on the amount of a resource that is in use at once, both in total and per key.

use std::{
    collections::HashMap,
    hash::Hash,
    sync::{Arc, Mutex},
};

use crate::lock::lock;

pub(super) struct Quota<K> {
    total_max: usize,
    each_max: usize,
    used: Arc<Mutex<Used<K>>>,
}

struct Used<K> {
    total: usize,
    /// The amount that each key uses. Keys that use nothing are removed.
    each: HashMap<K, usize>,
}

/// A reservation in a [`Quota`], which is released on drop.
pub(super) struct Ticket<K: Eq + Hash> {
    key: K,
    amount: usize,
    used: Arc<Mutex<Used<K>>>,
}

impl<K: Eq + Hash + Copy> Quota<K> {
    pub(super) fn new(total_max: usize, each_max: usize) -> Self {
        let used = Used {
            total: 0,
            each: HashMap::new(),
        };
        Self {
            total_max,
            each_max,
            used: Arc::new(Mutex::new(used)),
        }
    }

    pub(super) fn try_take(&self, key: K, amount: usize) -> Option<Ticket<K>> {
        self.try_take_within(key, amount, self.each_max)
    }

    /// Like [`Self::try_take`], for a key that stands for many clients, and so has only the total limit.
    pub(super) fn try_take_for_many(&self, key: K, amount: usize) -> Option<Ticket<K>> {
        self.try_take_within(key, amount, self.total_max)
    }

    fn try_take_within(&self, key: K, amount: usize, each_max: usize) -> Option<Ticket<K>> {
        let mut used = lock(&self.used);
        let own = used.each.get(&key).copied().unwrap_or_default() + amount;
        if used.total + amount > self.total_max || own > each_max {
            return None;
        }
        used.total += amount;
        used.each.insert(key, own);
        Some(Ticket {
            key,
            amount,
            used: self.used.clone(),
        })
    }

    pub(super) fn used(&self) -> usize {
        lock(&self.used).total
    }

    /// Returns whether more than half of the total limit, or of the limit for `key` if one is given, is in use.
    pub(super) fn is_tight(&self, key: Option<K>) -> bool {
        let used = lock(&self.used);
        let own = key.and_then(|key| used.each.get(&key));
        used.total > self.total_max / 2 || own.is_some_and(|own| *own > self.each_max / 2)
    }
}

impl<K: Eq + Hash> Drop for Ticket<K> {
    fn drop(&mut self) {
        let mut used = lock(&self.used);
        used.total -= self.amount;
        match used.each.get_mut(&self.key) {
            Some(own) if *own > self.amount => *own -= self.amount,
            Some(_) | None => drop(used.each.remove(&self.key)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_key_cannot_take_all_and_a_dropped_ticket_makes_room() {
        let quota = Quota::new(5, 3);
        let first = quota.try_take('a', 3);
        assert!(first.is_some() && quota.try_take('a', 1).is_none() && quota.try_take('b', 3).is_none());
        let second = quota.try_take('b', 2);
        assert!(second.is_some() && quota.try_take('c', 1).is_none());
        drop((first, second));
        assert!(quota.used() == 0 && lock(&quota.used).each.is_empty());
    }
}
