//! The answers to one item, as registers that merge by rank and never by timestamp. Only the merge changes them.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, btree_map::Entry},
};

use serde::{Deserialize, Serialize};

use super::LatePolicy;
use crate::{
    ids::{DeviceTag, ResponseSeq},
    limits::VERSIONS_MAX,
    response::Response,
    time::Instant,
};

/// The maximum number of earlier epochs for which an item's answer is kept. No attempt has been at that many devices
/// between two hand-ins.
const LEFT_MAX: usize = 8;

/// The merged answers to one item. Answers are ranked by (epoch number, seq).
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ItemState {
    /// The highest-ranked answer, late or not.
    pub latest: Option<Register>,
    /// The highest-ranked answer that was not late. At scoring, the late policy chooses between this and `latest`.
    pub in_time: Option<Register>,
    /// The highest-ranked answer that was not late from each earlier epoch, by epoch number. They are kept because the
    /// node that accepts a hand-in may not know of the later epochs.
    #[serde(default)]
    pub left: BTreeMap<u16, Register>,
}

/// The answer seen under one (epoch number, seq). It has one version, unless devices disagree.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Register {
    /// The epoch's number.
    pub epoch: u16,
    /// The answer's sequence number within that epoch.
    pub seq: ResponseSeq,
    /// The distinct contents in sorted order, at most [`VERSIONS_MAX`].
    pub versions: Vec<Version>,
}

/// One version of the answer in a [`Register`], with the earliest time at which it was recorded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    /// The answer.
    pub content: Content,
    /// The earliest time at which a node recorded it.
    pub at: Instant,
}

/// An answer as a device sent it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Content {
    /// The device that gave the answer.
    pub device: DeviceTag,
    /// The response, or `None` if the candidate cleared the answer.
    pub response: Option<Response>,
    /// Whether the candidate marked the item for review.
    pub marked: bool,
}

/// The rank of a response: its epoch number, then its sequence number.
type Rank = (u16, ResponseSeq);

// === impl Register ===

impl Register {
    /// Merges one version into `held`, exactly as joining a register with only that version would. `version` is not
    /// called if the rank is too low.
    fn take(held: &mut Option<Self>, (epoch, seq): Rank, version: impl FnOnce() -> Version) {
        match held {
            None => *held = Some(Self::of((epoch, seq), version())),
            Some(held) => match (epoch, seq).cmp(&held.rank()) {
                Ordering::Less => {}
                Ordering::Equal => held.add(version()),
                Ordering::Greater => {
                    (held.epoch, held.seq) = (epoch, seq);
                    held.versions.clear();
                    held.versions.push(version());
                }
            },
        }
    }

    fn of((epoch, seq): Rank, version: Version) -> Self {
        Self {
            epoch,
            seq,
            versions: vec![version],
        }
    }

    fn rank(&self) -> Rank {
        (self.epoch, self.seq)
    }

    fn join(&mut self, other: Self) {
        if other.rank() > self.rank() {
            *self = other;
        } else if other.rank() == self.rank() {
            for version in other.versions {
                self.add(version);
            }
        }
    }

    fn add(&mut self, version: Version) {
        match self
            .versions
            .binary_search_by(|held| held.content.cmp(&version.content))
        {
            Ok(index) => self.versions[index].at = self.versions[index].at.min(version.at),
            Err(index) => {
                self.versions.insert(index, version);
                self.versions.truncate(VERSIONS_MAX);
            }
        }
    }

    /// Returns the register's only content, or `None` if devices disagree. The content's `response` is `None` if the
    /// answer was cleared.
    pub fn decided(&self) -> Option<&Content> {
        match self.versions.as_slice() {
            [only] => Some(&only.content),
            _ => None,
        }
    }

    /// Returns whether every version was recorded no later than `at`.
    fn is_by(&self, at: Instant) -> bool {
        self.versions.iter().all(|version| version.at <= at)
    }

    fn dated(&self, at: Instant) -> Self {
        let mut dated = self.clone();
        dated.versions.iter_mut().for_each(|version| version.at = at);
        dated
    }

    /// Returns whether both registers have the same rank and contents, ignoring timestamps.
    fn is_given_as(&self, other: &Self) -> bool {
        let contents = |register: &Self| register.versions.len();
        let mut pairs = self.versions.iter().zip(&other.versions);
        self.rank() == other.rank()
            && contents(self) == contents(other)
            && pairs.all(|(one, other)| one.content == other.content)
    }
}

// === impl ItemState ===

impl ItemState {
    /// Merges one response into the item's state.
    pub(super) fn take(&mut self, rank: Rank, late: bool, version: impl Fn() -> Version) {
        Register::take(&mut self.latest, rank, &version);
        if late {
            return;
        }
        match &self.in_time {
            Some(held) if held.epoch != rank.0 => self.join_in_time(Register::of(rank, version())),
            Some(_) | None => Register::take(&mut self.in_time, rank, version),
        }
    }

    pub(super) fn join(&mut self, other: Self) {
        join_register(&mut self.latest, other.latest);
        other
            .in_time
            .into_iter()
            .chain(other.left.into_values())
            .for_each(|register| self.join_in_time(register));
    }

    /// Merges a register that was not late. One register is kept per epoch: the latest epoch's in `in_time`, and the
    /// earlier ones in `left`.
    fn join_in_time(&mut self, mut theirs: Register) {
        match &mut self.in_time {
            Some(ours) if ours.epoch == theirs.epoch => return ours.join(theirs),
            Some(ours) if ours.epoch < theirs.epoch => std::mem::swap(ours, &mut theirs),
            Some(_) => {}
            None => return self.in_time = Some(theirs),
        }
        match self.left.entry(theirs.epoch) {
            Entry::Occupied(mut ours) => ours.get_mut().join(theirs),
            Entry::Vacant(entry) => {
                entry.insert(theirs);
                if self.left.len() > LEFT_MAX {
                    self.left.pop_first();
                }
            }
        }
    }

    /// Returns whether the highest-ranked answer was late.
    pub fn is_late(&self) -> bool {
        let rank = |register: &Option<Register>| register.as_ref().map(Register::rank);
        rank(&self.latest) != rank(&self.in_time)
    }

    /// Returns the highest-ranked register under `policy`. Use [`super::Counting`] to find what counts, because the
    /// attempt may have been handed in before this answer was given.
    pub fn register(&self, policy: LatePolicy) -> Option<&Register> {
        match policy {
            LatePolicy::InTimeOnly => self.in_time.as_ref(),
            LatePolicy::CountLate => self.latest.as_ref(),
        }
    }

    /// Returns the highest-ranked register under `policy` among those recorded no later than `at`.
    pub(super) fn register_by(&self, at: Instant, policy: LatePolicy) -> Option<&Register> {
        let greatest = self.register(policy).into_iter();
        let mut registers = greatest.chain(&self.in_time).chain(self.left.values().rev());
        registers.find(|register| register.is_by(at))
    }

    /// Returns all registers. `latest` may duplicate one of the others.
    pub(super) fn registers(&self) -> impl Iterator<Item = &Register> {
        self.latest.iter().chain(&self.in_time).chain(self.left.values())
    }

    /// Returns a copy with only `latest` and `in_time`, and with all their timestamps set to `at`.
    pub(super) fn dated(&self, at: Instant) -> Self {
        let dated = |register: &Option<Register>| register.as_ref().map(|register| register.dated(at));
        Self {
            latest: dated(&self.latest),
            in_time: dated(&self.in_time),
            left: BTreeMap::new(),
        }
    }

    /// Returns whether both states have the same `latest` and `in_time` answers, ignoring timestamps.
    pub(super) fn is_given_as(&self, other: &Self) -> bool {
        let is_same = |one: &Option<Register>, other: &Option<Register>| match (one, other) {
            (Some(one), Some(other)) => one.is_given_as(other),
            (one, other) => one.is_none() && other.is_none(),
        };
        is_same(&self.latest, &other.latest) && is_same(&self.in_time, &other.in_time)
    }
}

fn join_register(ours: &mut Option<Register>, theirs: Option<Register>) {
    match (ours.as_mut(), theirs) {
        (Some(ours), Some(theirs)) => ours.join(theirs),
        (None, Some(theirs)) => *ours = Some(theirs),
        (_, None) => {}
    }
}
