//! The tally: counts of one sitting's attempts, updated as records are applied. The console's pages read it instead of
//! scanning the attempts.
//!
//! A tally is derived from the frames and is not replicated, so no command may depend on it. It stays in memory when
//! its attempts are evicted, and each coordinator stores it beside the evicted logs.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    deadline::GRACE_MS,
    hall::HallId,
    ids::{CandidateId, NodeId},
    time::Instant,
};
use roaring::RoaringBitmap;
use serde::{Deserialize, Serialize};

use super::milestones::Milestones;

const MINUTE_MS: i64 = 60_000;

/// When and by whom halls were last reported ready. Halls of two districts may share an id, so the reporting node is part of the key.
pub(crate) type ReadyHalls = BTreeMap<(NodeId, HallId), (Instant, String)>;

/// The candidates who have reached each stage of a sitting.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Stages {
    pub signed_in: RoaringBitmap,
    pub begun: RoaringBitmap,
    /// The subset of `begun` whose attempt is currently handed in.
    pub handed_in: RoaringBitmap,
    /// The subset of `handed_in` whose attempt was handed in by a person, and not by the deadline.
    pub handed_in_by_person: RoaringBitmap,
    pub present: RoaringBitmap,
    pub absent: RoaringBitmap,
}

/// The counts of the attempts that began at one node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeTally {
    /// For each minute, keyed by its start in milliseconds, how many attempts began and how many were handed in.
    pub minutes: BTreeMap<i64, [u32; 2]>,
    /// The deadlines of the open attempts.
    deadlines: BTreeSet<(Instant, CandidateId)>,
    /// The latest time up to which any handed-in attempt accepted answers. It never decreases.
    last_end: Instant,
}

/// The counts of one sitting, which may be an original or a reserve.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Tally {
    pub(crate) stages: Stages,
    pub(crate) nodes: BTreeMap<NodeId, NodeTally>,
    /// The candidates who have evicted records.
    pub(crate) evicted: RoaringBitmap,
    /// The halls that the evicted records report as ready.
    pub(crate) ready: ReadyHalls,
    /// Whether a record arrived for an evicted attempt, so that the counts may be wrong until the sitting is loaded.
    pub(crate) is_stale: bool,
}

impl Stages {
    /// Adds a reserve's stages to its original's. For a candidate who began both papers, the later attempt counts.
    pub(crate) fn add_later(&mut self, later: &Self) {
        self.signed_in |= &later.signed_in;
        self.begun |= &later.begun;
        self.handed_in -= &later.begun;
        self.handed_in |= &later.handed_in;
        self.handed_in_by_person -= &later.begun;
        self.handed_in_by_person |= &later.handed_in_by_person;
        // A plain union is enough, because only an original's attempts have attendance marks.
        self.present |= &later.present;
        self.absent |= &later.absent;
    }

    fn set(&mut self, id: CandidateId, reached: &Milestones) {
        let is_handed_in = reached.started.and(reached.handed_in).is_some();
        for (stage, is_reached) in [
            (&mut self.signed_in, reached.has_signed_in),
            (&mut self.begun, reached.started.is_some()),
            (&mut self.handed_in, is_handed_in),
            (
                &mut self.handed_in_by_person,
                is_handed_in && reached.deadline.is_none(),
            ),
            (&mut self.present, reached.is_present == Some(true)),
            (&mut self.absent, reached.is_present == Some(false)),
        ] {
            if is_reached {
                stage.insert(id.0);
            } else {
                stage.remove(id.0);
            }
        }
    }
}

impl NodeTally {
    /// Returns the first and the last deadline after `now`, or `None` if there is none.
    pub fn deadlines_after(&self, now: Instant) -> Option<[Instant; 2]> {
        let mut coming = self.deadlines.range((now.plus_ms(1), CandidateId(0))..);
        Some([coming.clone().next()?.0, coming.next_back()?.0])
    }

    /// Returns the latest deadline for in-time answers among these attempts, including the grace period.
    pub(crate) fn busy_until(&self) -> Instant {
        let last_deadline = self.deadlines.last().map(|(at, _)| at.plus_ms(GRACE_MS));
        self.last_end.max(last_deadline.unwrap_or_default())
    }

    fn count(&mut self, reached: &Milestones, change: i32) {
        for (column, at) in [reached.started, reached.handed_in].into_iter().enumerate() {
            let Some(minute) = at.map(|at| at.0 - at.0 % MINUTE_MS) else {
                continue;
            };
            let counts = self.minutes.entry(minute).or_default();
            counts[column] = counts[column].saturating_add_signed(change);
            if *counts == [0, 0] {
                self.minutes.remove(&minute);
            }
        }
    }
}

impl Tally {
    /// Updates the counts for an attempt whose milestones changed from `before` to `after`.
    pub(crate) fn replace(&mut self, id: CandidateId, before: &Milestones, after: &Milestones) {
        if before == after {
            return;
        }
        self.stages.set(id, after);
        if let Some(node) = before.started_at_node.and_then(|node| self.nodes.get_mut(&node)) {
            node.count(before, -1);
            if let Some(deadline) = before.deadline {
                node.deadlines.remove(&(deadline, id));
            }
        }
        let Some(node) = after.started_at_node else { return };
        let node = self.nodes.entry(node).or_default();
        node.count(after, 1);
        match (after.handed_in, after.deadline) {
            (None, Some(deadline)) => drop(node.deadlines.insert((deadline, id))),
            (Some(_), Some(deadline)) => node.last_end = node.last_end.max(deadline.plus_ms(GRACE_MS)),
            (Some(handed_in), None) => node.last_end = node.last_end.max(handed_in),
            (None, None) => {}
        }
    }

    /// Raises each node's last end to that in `other`, which may come from a hand-in that was undone since.
    pub(crate) fn keep_last_ends(&mut self, other: &Self) {
        for (id, theirs) in &other.nodes {
            let node = self.nodes.entry(*id).or_default();
            node.last_end = node.last_end.max(theirs.last_end);
        }
    }

    /// Like [`Self::replace`], but if the attempt has evicted records, only marks the tally as stale.
    pub(crate) fn replace_unless_evicted(
        &mut self,
        id: CandidateId,
        before: &Milestones,
        after: &Milestones,
    ) {
        if self.evicted.contains(id.0) {
            self.is_stale = true;
        } else {
            self.replace(id, before, after);
        }
    }
}
