//! Histories of the centre (`docs/decisions/0065-a-restore-begins-a-history.md`).
//!
//! A restore or a recovery continues from an earlier state, while the machines that it replaces may come back and
//! continue too. Raft indexes are comparable only within one history, so backups and nodes keep the histories apart by
//! their ids. A coordinator sends its [`History`] to each node that connects, as the only message of a stream that it opens.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::time::Instant;

/// The maximum number of replaced histories that one history lists.
pub const REPLACED_MAX: usize = 1_000;

/// A history's id, which is random. The default is the id of an installation's first history.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct HistoryId(pub u64);

/// One line of a centre's Raft entries. The default is the first history, which replaces nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    /// The id that was drawn when the history began.
    pub id: HistoryId,
    /// When the history began. It is shown to people, and decides nothing.
    pub began: Instant,
    /// The histories that this one replaces, each with the highest Raft index that it was known to have reached. One
    /// that has a higher index went on after it was replaced.
    pub replaces: BTreeMap<HistoryId, u64>,
}

impl History {
    /// Creates a history that replaces nothing yet.
    pub fn new(id: HistoryId, began: Instant) -> Self {
        Self {
            id,
            began,
            replaces: BTreeMap::new(),
        }
    }

    /// Records that this history replaces `other` up to the Raft index `reached`, and all that `other` replaces.
    pub fn replace(&mut self, other: &Self, reached: u64) {
        self.add(other.id, reached);
        self.inherit(other);
    }

    /// Records that this history replaces all that `other` replaces, but not `other` itself.
    pub fn inherit(&mut self, other: &Self) {
        for (id, reached) in &other.replaces {
            self.add(*id, *reached);
        }
    }

    /// Returns whether this history replaces the history `id`, with all its entries up to the Raft index `reached`.
    pub fn covers(&self, id: HistoryId, reached: u64) -> bool {
        self.replaces.get(&id).is_some_and(|known| reached <= *known)
    }

    fn add(&mut self, id: HistoryId, reached: u64) {
        if self.replaces.len() < REPLACED_MAX || self.replaces.contains_key(&id) {
            let known = self.replaces.entry(id).or_default();
            *known = reached.max(*known);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_history_covers_its_ancestors_only_as_far_as_it_knew_them() {
        let [mut second, mut third, mut sibling] =
            [2, 3, 4].map(|id| History::new(HistoryId(id), Instant(0)));
        second.replace(&History::default(), 50);
        third.replace(&second, 90);
        sibling.inherit(&second);
        for history in [&third, &sibling] {
            assert!(history.covers(HistoryId(0), 50) && !history.covers(HistoryId(0), 51));
        }
        assert!(third.covers(second.id, 90) && !sibling.covers(second.id, 0));
    }

    #[test]
    fn the_list_of_replaced_histories_is_bounded() {
        let mut history = History::new(HistoryId(u64::MAX), Instant(0));
        for id in 0..=REPLACED_MAX as u64 {
            history.replace(&History::new(HistoryId(id), Instant(0)), 1);
        }
        assert_eq!(history.replaces.len(), REPLACED_MAX);
    }
}
