//! The in-memory summary of one log's frames: totals for its evicted prefix, and a **mark** (a short hash) for each
//! recent frame. The marks distinguish a duplicate frame from a fork.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    frame::Frame,
    hash::Hash,
    ids::{AttemptKey, Sequence, SittingId},
    record::{Event, Record},
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};

/// The first half of a frame's hash. Its 128 bits are enough to distinguish histories.
pub(crate) type Mark = [u8; 16];

/// The number of newest frame hashes that a log keeps in memory. Older ones are evicted once it has more than twice as
/// many. A node seldom resends older frames, and their hashes are then read from disk.
const MARKS_KEPT: usize = if cfg!(test) { 1 } else { 256 };

/// A summary of the first frames of a log, whose exams are over and which are only on disk. It is derived from the
/// frames but is also stored, so add new fields only at the end.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct EvictedPrefix {
    /// The last sequence of the prefix, and the hash of its last frame.
    pub end: Watermark,
    pub frames: u64,
    /// The number of answers in the prefix, for each sitting that has any record in it.
    pub answered: BTreeMap<SittingId, u64>,
}

/// The in-memory summary of one log's frames.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Folded {
    evicted: EvictedPrefix,
    /// The number of frames after the evicted prefix whose hashes are evicted, although their attempts are in memory.
    unmarked: u64,
    /// The last sequence and the short hash of each remaining frame, in order.
    marks: Vec<(u64, Mark)>,
    /// Like [`EvictedPrefix::answered`], for all frames after the evicted prefix.
    answered: BTreeMap<SittingId, u64>,
    /// The number of records that this version cannot decode. A log that has any is never evicted, because a newer
    /// version may be able to decode them.
    unreadable: u64,
}

pub(crate) fn mark(hash: Hash) -> Mark {
    let mut half = [0; 16];
    half.copy_from_slice(&hash.as_bytes()[..16]);
    half
}

/// Passes each readable record of a frame to `show`, and counts its answers in `answered`. Returns the number of
/// unreadable records.
fn visit(
    frame: &Frame,
    answered: &mut BTreeMap<SittingId, u64>,
    mut show: impl FnMut(Sequence, &Record),
) -> u64 {
    let mut read = 0;
    frame.visit(|sequence, record| {
        let Some(record) = record else { return };
        read += 1;
        let is_answer = matches!(record.event, Event::Answered { .. });
        *answered.entry(record.attempt.sitting).or_default() += u64::from(is_answer);
        show(sequence, &record);
    });
    // Use the frame's count: if the body has corrupt lengths, `visit` reports all the remaining records as a single
    // unreadable entry.
    u64::from(frame.count()) - read
}

impl EvictedPrefix {
    /// Extends the prefix by the next frame. Returns `false` if the frame must be merged into memory instead, because
    /// it has unreadable records or records that may not be evicted. The prefix is extended in either case.
    pub fn add(&mut self, frame: &Frame, may_evict: impl Fn(SittingId) -> bool) -> bool {
        let mut all_may = true;
        let unreadable = visit(frame, &mut self.answered, |_, record| {
            let sitting = record.attempt.sitting;
            all_may &=
                sitting != AttemptKey::OF_NO_CANDIDATE.sitting && (sitting.is_drill() || may_evict(sitting));
        });
        self.end = Watermark::after(frame);
        self.frames += 1;
        unreadable == 0 && all_may
    }
}

impl Folded {
    /// Creates the summary of a log of which only the evicted prefix is known so far.
    pub(crate) fn after(evicted: EvictedPrefix) -> Self {
        Self {
            evicted,
            ..Self::default()
        }
    }

    /// Records the log's next frame, and passes each of its records to `show`. Returns the number of unreadable
    /// records.
    pub(crate) fn add(&mut self, frame: &Frame, show: impl FnMut(Sequence, &Record)) -> u64 {
        let unreadable = visit(frame, &mut self.answered, show);
        self.unreadable += unreadable;
        self.marks.push((frame.last().0, mark(frame.hash())));
        unreadable
    }

    /// Returns the log's last sequence, whether its frame is in memory or evicted.
    pub(crate) fn last(&self) -> Sequence {
        let last = self.marks.last().map(|(last, _)| Sequence(*last));
        last.unwrap_or(self.evicted.end.sequence)
    }

    pub(crate) fn ends_with(&self, watermark: Watermark) -> bool {
        match self.marks.last() {
            Some((last, held)) => *last == watermark.sequence.0 && *held == mark(watermark.hash),
            None => self.evicted.end == watermark,
        }
    }

    /// Whether the short hash of a frame that ends at `sequence` is evicted. If so, [`Self::mark_at`] finds it only if
    /// it was prefetched.
    pub(crate) fn is_evicted_at(&self, sequence: Sequence) -> bool {
        match self.marks.first() {
            Some((first, _)) if self.unmarked > 0 => sequence.0 < *first,
            _ => sequence < self.evicted.end.sequence,
        }
    }

    pub(crate) fn has_marks_to_evict(&self) -> bool {
        self.marks.len() > 2 * MARKS_KEPT
    }

    pub(crate) fn evict_marks(&mut self) {
        if self.has_marks_to_evict() {
            let surplus = self.marks.len() - MARKS_KEPT;
            self.marks = self.marks.split_off(surplus);
            self.unmarked += surplus as u64;
        }
    }

    /// Returns the short hash of the frame that ends at `sequence`, if there is one. `prefetched` supplies the hashes
    /// of evicted frames.
    pub(crate) fn mark_at(&self, sequence: Sequence, prefetched: &BTreeMap<Sequence, Mark>) -> Option<Mark> {
        let end = self.evicted.end;
        if self.is_evicted_at(sequence) {
            return prefetched.get(&sequence).copied();
        }
        if sequence == end.sequence {
            return Some(mark(end.hash));
        }
        let found = self.marks.binary_search_by_key(&sequence.0, |(last, _)| *last);
        found.ok().map(|index| self.marks[index].1)
    }

    /// Returns the number of frames in the log, including evicted ones.
    pub(crate) fn frames(&self) -> u64 {
        self.evicted.frames + self.unmarked + self.marks.len() as u64
    }

    /// Returns the total number of answers that the log's node acknowledged.
    pub(crate) fn answers(&self) -> u64 {
        let all = self.evicted.answered.values().chain(self.answered.values());
        all.sum()
    }

    pub(crate) fn answers_of(&self, sitting: SittingId) -> u64 {
        let both = [&self.evicted.answered, &self.answered];
        both.iter().filter_map(|counts| counts.get(&sitting)).sum()
    }

    /// Returns the sittings that have records in the log. A sitting may appear twice.
    pub(crate) fn sittings(&self) -> impl Iterator<Item = SittingId> {
        let all = self.evicted.answered.keys().chain(self.answered.keys());
        all.copied()
    }

    pub(crate) fn has_sitting(&self, sitting: SittingId) -> bool {
        self.evicted.answered.contains_key(&sitting) || self.answered.contains_key(&sitting)
    }

    pub(crate) fn unreadable(&self) -> u64 {
        self.unreadable
    }

    /// The summary of the frames that are only on disk.
    pub(crate) fn evicted(&self) -> &EvictedPrefix {
        &self.evicted
    }

    /// The sittings that have records after the evicted prefix.
    pub(crate) fn loaded_sittings(&self) -> impl Iterator<Item = SittingId> {
        self.answered.keys().copied()
    }

    /// Whether the whole log may be evicted together with the sittings in `evicting`. Drills and notes without a
    /// candidate do not prevent it; nobody reads a drill's attempts.
    pub(crate) fn may_evict(&self, evicting: &BTreeSet<SittingId>) -> bool {
        let may = |sitting: SittingId| {
            sitting == AttemptKey::OF_NO_CANDIDATE.sitting
                || sitting.is_drill()
                || evicting.contains(&sitting)
        };
        self.unreadable == 0 && self.loaded_sittings().all(may)
    }

    /// Adds all loaded frames to the evicted prefix. `end` is the log's watermark.
    pub(crate) fn evict(&mut self, end: Watermark) {
        self.evicted.end = end;
        self.evicted.frames +=
            std::mem::take(&mut self.unmarked) + std::mem::take(&mut self.marks).len() as u64;
        for (sitting, answers) in std::mem::take(&mut self.answered) {
            *self.evicted.answered.entry(sitting).or_default() += answers;
        }
    }

    /// Whether the log has frames after its evicted prefix.
    pub(crate) fn has_loaded_frames(&self) -> bool {
        !self.marks.is_empty()
    }
}
