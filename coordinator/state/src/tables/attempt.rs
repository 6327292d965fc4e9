//! The merged attempts that are in memory, by sitting: their packed items, and the counts that the console and the
//! reconciliation need. The merge rules are all in `protocol::merge`.
//!
//! Answers arrive from all candidates in turn, so the memory that an answer touches is never in the CPU cache. An
//! ordinary answer therefore reads only the map's entry and the items; everything else is boxed.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

use protocol::{
    hall::{self, Act, HallId},
    ids::{AttemptKey, CandidateId, ItemNo, NodeId, SittingId},
    merge::{LatePolicy, MergedAttempt, PackedItems, Register},
    record::{Event, Record},
    response::Response,
    time::Instant,
};

use super::{
    milestones::Milestones,
    remainder::Remainder,
    tally::{ReadyHalls, Tally},
};

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Attempts {
    sittings: BTreeMap<SittingId, OfSitting>,
    /// The sittings whose attempts are evicted from memory. Any attempt of theirs that is in memory has only the
    /// records that arrived after the eviction.
    evicted: BTreeSet<SittingId>,
    pub(crate) derived: Derived,
}

/// Data that depends on when this process started and what it evicted. It is not part of the replicated state, so any
/// two values compare as equal.
#[derive(Debug, Clone, Default)]
pub(crate) struct Derived {
    /// The number of merged records of each sitting. It is used only to invalidate caches.
    pub(crate) merged: BTreeMap<SittingId, u64>,
    /// The tally of each sitting. An evicted sitting has none unless its tally was kept at eviction or restored from
    /// disk.
    pub(crate) tallies: BTreeMap<SittingId, Tally>,
}

impl PartialEq for Derived {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Derived {}

pub(crate) type OfSitting = BTreeMap<CandidateId, PackedAttempt>;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct PackedAttempt {
    items: PackedItems,
    answers: Answers,
    remainder: Remainder,
    summary: Box<Summary>,
}

/// The parts of an attempt that the console reads. An ordinary answer does not touch them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct Summary {
    milestones: Milestones,
    /// The halls that were reported ready. It is filled only in the pseudo-attempt under [`hall::hall_key`].
    ready: ReadyHalls,
}

/// The number of merged answers for each node that acknowledged any, ordered by node. The first is stored inline,
/// because there are usually only one or two.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct Answers {
    first: Option<(NodeId, u32)>,
    others: Vec<(NodeId, u32)>,
}

impl Answers {
    fn add(&mut self, node: NodeId, more: u32) {
        match &mut self.first {
            None => self.first = Some((node, more)),
            Some((first, count)) if *first == node => *count += more,
            Some(first) => {
                let later = if node < first.0 {
                    self.others.insert(0, std::mem::replace(first, (node, 0)));
                    first
                } else {
                    let found = self.others.binary_search_by_key(&node, |(node, _)| *node);
                    let index = found.unwrap_or_else(|index| {
                        self.others.insert(index, (node, 0));
                        index
                    });
                    &mut self.others[index]
                };
                later.1 += more;
            }
        }
    }

    fn iter(&self) -> impl Iterator<Item = (NodeId, u32)> {
        self.first.iter().chain(&self.others).copied()
    }
}

impl PackedAttempt {
    pub(crate) fn apply(&mut self, node: NodeId, record: &Record) {
        self.remainder
            .change(|remainder| self.items.apply(remainder, record));
        match &record.event {
            Event::Answered { .. } => return self.answers.add(node, 1),
            Event::Started { .. } => self.summary.milestones.note_start(record.when.at, node),
            Event::Incident { id, note } => {
                if record.attempt != hall::hall_key(record.attempt.sitting) {
                    self.read_attendance();
                } else if let Some((_, entry)) = hall::Entry::parse(*id, note)
                    && let Act::Ready { hall } = entry.act
                {
                    self.note_ready((node, hall), (entry.at, entry.by));
                }
            }
            _ => {}
        }
        self.summarise();
    }

    /// Recomputes the attendance from the invigilators' entries. They are JSON, so they are parsed when one arrives,
    /// and not each time attempts are counted.
    fn read_attendance(&mut self) {
        self.summary.milestones.is_present = hall::is_present(&hall::Entry::all_of(&self.remainder.get()));
    }

    fn note_ready(&mut self, key: (NodeId, HallId), report: (Instant, String)) {
        let ready = &mut self.summary.ready;
        if ready.get(&key) < Some(&report) {
            ready.insert(key, report);
        }
    }

    pub(crate) fn ready(&self) -> impl Iterator<Item = (&(NodeId, HallId), &(Instant, String))> {
        self.summary.ready.iter()
    }

    /// Merges `other`, which was built from other records of the same attempt, into this attempt.
    fn join(&mut self, other: &Self) {
        let mut whole = self.unpack();
        whole.join(other.unpack());
        self.items = PackedItems::take_from(&mut whole);
        self.remainder.change(|remainder| *remainder = whole);
        if let Some((at, node)) = other.milestones().started.zip(other.milestones().started_at_node) {
            self.summary.milestones.note_start(at, node);
        }
        self.read_attendance();
        self.summarise();
        for (key, report) in other.ready() {
            self.note_ready(*key, report.clone());
        }
        for (node, answers) in other.answers.iter() {
            self.answers.add(node, answers);
        }
    }

    fn summarise(&mut self) {
        self.summary.milestones.update(&self.remainder.get());
        self.remainder.shrink();
    }

    pub(crate) fn unpack(&self) -> MergedAttempt {
        self.items.unpack(&self.remainder.get())
    }

    /// Unpacks only each item's register (its answer) that counts under `policy`, which is all that scoring needs.
    pub(crate) fn unpack_under(&self, policy: LatePolicy) -> MergedAttempt {
        self.items.unpack_under(&self.remainder.get(), policy)
    }

    /// See [`PackedItems::ordinary_responses`].
    pub(crate) fn ordinary_responses(&self) -> Option<Vec<(ItemNo, Response)>> {
        self.items.ordinary_responses(&self.remainder.get())
    }

    pub(crate) fn remainder(&self) -> &Remainder {
        &self.remainder
    }

    pub(crate) fn milestones(&self) -> Milestones {
        self.summary.milestones
    }

    /// Returns the register (the answer) that counts for one item under `policy`, without unpacking the other items.
    pub(crate) fn register(&self, item: ItemNo, policy: LatePolicy) -> Option<Register> {
        let state = self.items.get(item)?;
        self.remainder
            .get()
            .counting(policy)
            .register_in(item, &state)
            .cloned()
    }

    pub(crate) fn has_items(&self) -> bool {
        !self.items.is_empty()
    }

    /// Returns the number of answers that each node acknowledged, ordered by node.
    pub(crate) fn answers(&self) -> impl Iterator<Item = (NodeId, u32)> {
        self.answers.iter()
    }
}

impl Attempts {
    /// Merges one record of a node's log. The caller must pass each (log, sequence) only once.
    pub(crate) fn apply(&mut self, node: NodeId, record: &Record) {
        let AttemptKey { sitting, candidate } = record.attempt;
        *self.derived.merged.entry(sitting).or_default() += 1;
        let attempt = self
            .sittings
            .entry(sitting)
            .or_default()
            .entry(candidate)
            .or_default();
        if matches!(record.event, Event::Answered { .. }) {
            return attempt.apply(node, record);
        }
        let before = attempt.milestones();
        attempt.apply(node, record);
        let (after, tallies) = (attempt.milestones(), &mut self.derived.tallies);
        if !self.evicted.contains(&sitting) {
            tallies
                .entry(sitting)
                .or_default()
                .replace(candidate, &before, &after);
        } else if let Some(tally) = tallies.get_mut(&sitting) {
            tally.replace_unless_evicted(candidate, &before, &after);
        }
    }

    pub(crate) fn get(&self, key: AttemptKey) -> Option<&PackedAttempt> {
        self.of(key.sitting)?.get(&key.candidate)
    }

    pub(crate) fn loaded(&self) -> impl Iterator<Item = SittingId> {
        self.sittings.keys().copied()
    }

    /// Returns a sitting's attempts that are in memory.
    pub(crate) fn of(&self, sitting: SittingId) -> Option<&OfSitting> {
        self.sittings.get(&sitting)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (AttemptKey, &PackedAttempt)> {
        self.sittings.iter().flat_map(|(sitting, attempts)| {
            let key = |candidate: &CandidateId| AttemptKey {
                sitting: *sitting,
                candidate: *candidate,
            };
            attempts
                .iter()
                .map(move |(candidate, attempt)| (key(candidate), attempt))
        })
    }

    pub(crate) fn is_evicted(&self, sitting: SittingId) -> bool {
        self.evicted.contains(&sitting)
    }

    /// Marks a sitting as evicted and drops its tally, which lacks the evicted records. Attempts that are already in
    /// memory from other records stay.
    pub(crate) fn mark_evicted(&mut self, sitting: SittingId) {
        self.evicted.insert(sitting);
        self.derived.tallies.remove(&sitting);
    }

    /// Restores the stored tally of a sitting's evicted records, and adds to it the attempts that are in memory.
    pub(crate) fn resume_tally(&mut self, sitting: SittingId, mut tally: Tally) {
        for (id, attempt) in self.of(sitting).into_iter().flatten() {
            tally.replace_unless_evicted(*id, &Milestones::default(), &attempt.milestones());
        }
        self.derived.tallies.insert(sitting, tally);
    }

    /// Evicts all of a sitting's attempts and keeps its tally. Returns the attempts, because dropping them is slow.
    pub(crate) fn evict(&mut self, sitting: SittingId) -> OfSitting {
        let attempts = self.sittings.remove(&sitting).unwrap_or_default();
        if self.evicted.insert(sitting) {
            self.derived.tallies.entry(sitting).or_default();
        }
        if let Some(tally) = self.derived.tallies.get_mut(&sitting) {
            tally.evicted.extend(attempts.keys().map(|id| id.0));
            if let Some(halls) = attempts.get(&hall::hall_key(sitting).candidate) {
                tally.ready.extend(halls.summary.ready.clone());
            }
        }
        attempts
    }

    /// Restores an evicted sitting, merging in the records that arrived since. `reloaded` must have all its evicted
    /// records.
    pub(crate) fn load(&mut self, sitting: SittingId, mut reloaded: Self) {
        if !self.evicted.remove(&sitting) {
            return;
        }
        let mut attempts = reloaded.sittings.remove(&sitting).unwrap_or_default();
        let mut tally = reloaded.derived.tallies.remove(&sitting).unwrap_or_default();
        for (candidate, came) in self.sittings.remove(&sitting).unwrap_or_default() {
            let (before, after) = join_into(&mut attempts, candidate, came);
            tally.replace(candidate, &before, &after);
        }
        self.sittings.insert(sitting, attempts);
        self.derived.tallies.insert(sitting, tally);
    }

    /// Merges attempts that were built from other logs, as if their records were applied here.
    pub(crate) fn absorb(&mut self, part: Self) {
        for (sitting, count) in part.derived.merged {
            *self.derived.merged.entry(sitting).or_default() += count;
        }
        for (sitting, theirs) in part.sittings {
            let attempts = self.sittings.entry(sitting).or_default();
            let counted = part.derived.tallies.get(&sitting);
            let mut tally = counted
                .filter(|_| !self.evicted.contains(&sitting))
                .map(|_| self.derived.tallies.entry(sitting).or_default());
            for (candidate, attempt) in theirs {
                let (before, after) = join_into(attempts, candidate, attempt);
                if let Some(tally) = &mut tally {
                    tally.replace(candidate, &before, &after);
                }
            }
            if let Some((tally, counted)) = tally.zip(counted) {
                tally.keep_last_ends(counted);
            }
        }
    }
}

/// Merges `attempt` into the candidate's entry, and returns that entry's milestones before and after.
fn join_into(
    attempts: &mut OfSitting,
    candidate: CandidateId,
    attempt: PackedAttempt,
) -> (Milestones, Milestones) {
    match attempts.entry(candidate) {
        Entry::Vacant(none) => (Milestones::default(), none.insert(attempt).milestones()),
        Entry::Occupied(mut held) => {
            let before = held.get().milestones();
            held.get_mut().join(&attempt);
            (before, held.get().milestones())
        }
    }
}
