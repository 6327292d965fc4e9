//! A snapshot of the answers that a person handed in, which neither later saves nor the arrival order of records can
//! change.
//!
//! It has two forms. The *compact* form is stored: an item whose handed-in answer equals the attempt's current answer
//! is only listed by number. The *expanded* form, used for merging, has a copy of every answer.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Content, ItemState, LatePolicy, Register, Version};
use crate::{
    ids::{DeviceTag, ItemNo, ResponseSeq},
    record::HandedInPart,
    time::Instant,
};

/// The answers that one submission handed in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HandedIn {
    /// When the attempt was handed in, in district time.
    pub at: Instant,
    /// The greatest answer sequence number from each device that the node had received when it accepted the submission.
    pub heard: BTreeMap<DeviceTag, ResponseSeq>,
    /// The items whose handed-in answer equals the attempt's current answer, in ascending order.
    as_held: Vec<ItemNo>,
    /// The handed-in answers of all other items.
    otherwise: BTreeMap<ItemNo, ItemState>,
}

impl HandedIn {
    /// Builds the expanded form from a record. [`HandedIn::follow`] later compacts it against the attempt's items.
    pub(super) fn of(part: &HandedInPart) -> Self {
        let mut otherwise: BTreeMap<ItemNo, ItemState> = BTreeMap::new();
        for answer in &part.answers {
            let version = || Version {
                content: Content {
                    device: answer.epoch.device,
                    response: answer.response.clone(),
                    marked: answer.marked,
                },
                at: part.at,
            };
            let state = otherwise.entry(answer.item).or_default();
            state.take((answer.epoch.number, answer.seq), answer.late, version);
        }
        // A hand-in keeps only `latest` and `in_time`, not the answers of earlier epochs.
        for state in otherwise.values_mut() {
            state.left.clear();
        }
        Self {
            at: part.at,
            heard: part.heard.iter().copied().collect(),
            as_held: Vec::new(),
            otherwise,
        }
    }

    /// Builds the compact form directly, for when every handed-in answer equals the attempt's current answer. The items
    /// in `part` must be in ascending order.
    pub(super) fn all_as_held(part: &HandedInPart) -> Self {
        Self {
            at: part.at,
            heard: part.heard.iter().copied().collect(),
            as_held: part.answers.iter().map(|answer| answer.item).collect(),
            otherwise: BTreeMap::new(),
        }
    }

    /// Returns the expanded form, copying the answers of the `as_held` items from the attempt's items `held`.
    pub(super) fn expanded(&self, held: &BTreeMap<ItemNo, ItemState>) -> Self {
        let as_held = self.as_held.iter();
        let mut otherwise = self.otherwise.clone();
        otherwise.extend(as_held.filter_map(|item| Some((*item, held.get(item)?.dated(self.at)))));
        Self {
            as_held: Vec::new(),
            otherwise,
            heard: self.heard.clone(),
            ..*self
        }
    }

    /// Returns the handed-in answer of each item. `self` must be in expanded form.
    pub(super) fn answers(&self) -> impl Iterator<Item = (ItemNo, &ItemState)> {
        self.otherwise.iter().map(|(item, given)| (*item, given))
    }

    /// Merges another part or copy of the same hand-in. Both must be in expanded form.
    pub(super) fn join(&mut self, other: Self) {
        self.at = self.at.min(other.at);
        for (device, seq) in other.heard {
            let ours = self.heard.entry(device).or_default();
            *ours = seq.max(*ours);
        }
        for (item, theirs) in other.otherwise {
            self.otherwise.entry(item).or_default().join(theirs);
        }
        for state in self.otherwise.values_mut() {
            *state = state.dated(self.at);
        }
    }

    /// Updates the compact form after the attempt's state of `item` has changed from `before` to `now`.
    pub(super) fn follow(&mut self, item: ItemNo, before: &ItemState, now: &ItemState) {
        let index = self.as_held.partition_point(|held| *held < item);
        if self.as_held.get(index) == Some(&item) {
            self.as_held.remove(index);
            self.otherwise.insert(item, before.dated(self.at));
        }
        if self
            .otherwise
            .get(&item)
            .is_some_and(|given| given.is_given_as(now))
        {
            self.otherwise.remove(&item);
            self.as_held.insert(index, item);
            if self.otherwise.is_empty() {
                // An emptied `BTreeMap` still owns a leaf node of 1 KB, so replace it.
                self.otherwise = BTreeMap::new();
            }
        }
    }

    /// Returns whether the handed-in answer of `item` equals the attempt's current answer.
    pub fn is_as_held(&self, item: ItemNo) -> bool {
        self.as_held.binary_search(&item).is_ok()
    }

    /// Returns whether the hand-in includes an answer to `item`, even a cleared one.
    pub(super) fn has(&self, item: ItemNo) -> bool {
        self.is_as_held(item) || self.otherwise.contains_key(&item)
    }

    /// Returns the answer that counts for `item`, normally the handed-in one. If the hand-in has none, the
    /// highest-ranked answer recorded before the hand-in counts, even if it was recorded at another node. `held` is the
    /// attempt's current state of the item.
    pub(super) fn register<'a>(
        &'a self,
        item: ItemNo,
        held: &'a ItemState,
        policy: LatePolicy,
    ) -> Option<&'a Register> {
        let given = if self.is_as_held(item) {
            held.register(policy)
        } else {
            let given = self.otherwise.get(&item);
            given.and_then(|given| given.register(policy))
        };
        given.or_else(|| held.register_by(self.at, policy))
    }

    /// Returns whether the node that accepted the submission had received answer `seq` from `device`.
    pub(super) fn has_seen(&self, device: DeviceTag, seq: ResponseSeq) -> bool {
        self.heard.get(&device).is_some_and(|heard| seq <= *heard)
    }
}
