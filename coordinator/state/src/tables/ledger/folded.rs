//! What is known of the frames of one log: a summary of its evicted prefix, and a mark for each recent frame. The marks tell a
//! duplicate from a fork.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    frame::Frame,
    hash::Hash,
    ids::{AttemptKey, Sequence, SittingId},
    record::{Event, Record},
    watermark::Watermark,
};
use serde::{Deserialize, Serialize};

/// The first half of a frame's hash: 128 bits tell histories apart.
pub(crate) type Mark = [u8; 16];

/// A log keeps the marks of so many frames, and at most twice as many. A node seldom repeats older ones, and then they are read from the disk.
const MARKS_KEPT: usize = if cfg!(test) { 1 } else { 256 };

/// A summary of the beginning of a log whose exams are over and whose frames are only on disk. It is derived from the frames
/// and stored; fields are added at the end only.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct EvictedPrefix {
    /// Where it ends.
    pub end: Watermark,
    /// How many frames it has.
    pub frames: u64,
    /// Each sitting that a record in it is of, with its answers.
    pub answered: BTreeMap<SittingId, u64>,
}

/// What the frames of one log hold.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(crate) struct Folded {
    evicted: EvictedPrefix,
    /// The number of further frames whose marks are evicted, though their attempts are in memory.
    unmarked: u64,
    /// The last sequence of each frame after those, and its mark.
    marks: Vec<(u64, Mark)>,
    /// The same of all frames after the prefix as [`EvictedPrefix::answered`].
    answered: BTreeMap<SittingId, u64>,
    /// Records that this program cannot read. A log that has any is not evicted: a newer program may read them.
    unreadable: u64,
}

pub(crate) fn mark(hash: Hash) -> Mark {
    let mut half = [0; 16];
    half.copy_from_slice(&hash.as_bytes()[..16]);
    half
}

/// Shows a frame's records and counts them; returns how many cannot be read.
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
    // A body whose lengths lie gives one entry for all that is left; each of those records is unreadable.
    u64::from(frame.count()) - read
}

impl EvictedPrefix {
    /// Extends the prefix by the next frame. `false` where the frame must be folded instead: one of its sittings may not be
    /// evicted, or it has unreadable records.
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
    /// A log of which only the evicted prefix is known so far.
    pub(crate) fn after(evicted: EvictedPrefix) -> Self {
        Self {
            evicted,
            ..Self::default()
        }
    }

    /// Notes the next frame and shows its records. Returns how many cannot be read.
    pub(crate) fn add(&mut self, frame: &Frame, show: impl FnMut(Sequence, &Record)) -> u64 {
        let unreadable = visit(frame, &mut self.answered, show);
        self.unreadable += unreadable;
        self.marks.push((frame.last().0, mark(frame.hash())));
        unreadable
    }

    /// The last sequence that is known.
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

    /// Whether the mark of a frame that ends there is evicted: then [`Self::mark_at`] knows it only if it was prefetched.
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

    /// The mark of the frame that ends there, if one does. `prefetched` are marks of evicted frames.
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

    /// How many frames there are.
    pub(crate) fn frames(&self) -> u64 {
        self.evicted.frames + self.unmarked + self.marks.len() as u64
    }

    /// Answers in all, and those of one sitting: what the log's node acknowledged.
    pub(crate) fn answers(&self) -> u64 {
        let all = self.evicted.answered.values().chain(self.answered.values());
        all.sum()
    }

    pub(crate) fn answers_of(&self, sitting: SittingId) -> u64 {
        let both = [&self.evicted.answered, &self.answered];
        both.iter().filter_map(|counts| counts.get(&sitting)).sum()
    }

    /// Every sitting that a record is of.
    pub(crate) fn sittings(&self) -> impl Iterator<Item = SittingId> {
        let all = self.evicted.answered.keys().chain(self.answered.keys());
        all.copied()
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

    /// Whether the whole log may be evicted together with these sittings. Nobody asks for the attempts of a drill, so they hold
    /// nothing back.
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

    /// Whether there is anything left to evict.
    pub(crate) fn has_loaded_frames(&self) -> bool {
        !self.marks.is_empty()
    }
}
