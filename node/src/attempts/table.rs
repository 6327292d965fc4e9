//! The in-memory table of every attempt that this node knows: a fold over its own log and the copies of its peers'
//! logs. An attempt's state changes only through [`AttemptTable::absorb`], with frames that are already on this disk.

mod halls;
mod tally;
#[cfg(test)]
mod tests;

use std::{
    collections::{BTreeMap, HashMap, VecDeque},
    hash::{BuildHasherDefault, Hasher},
    sync::{
        Arc, Mutex, MutexGuard, PoisonError, RwLock,
        atomic::{AtomicU64, Ordering},
    },
};

use protocol::{
    frame::Frame,
    ids::{AttemptKey, LogId, NodeId, Sequence},
    limits::FRAME_BYTES_MAX,
    record::{Event, Record},
    time::Instant,
    watermark::Watermark,
    wire::centre::Counts,
};

use self::{
    halls::HallIndex,
    tally::{Contribution, Tally},
};
use super::{
    completion::{Completion, completion},
    presence::Presence,
    state::{AttemptState, RecordPosition},
};

/// The number of shards, about ten times the cores of a large node, so that concurrent candidates rarely contend for a
/// lock.
const SHARDS: usize = 64;

/// One attempt's state, and the lock that serialises decisions about it.
#[derive(Debug)]
pub struct Slot {
    /// The attempt's lock. It is held across decide, append and apply, so that two requests for one attempt never
    /// interleave.
    pub(super) turn: Arc<tokio::sync::Mutex<()>>,
    state: Mutex<AttemptState>,
    presence: Mutex<Presence>,
}

type Shard = RwLock<HashMap<AttemptKey, Arc<Slot>, BuildHasherDefault<KeyHasher>>>;

/// A cheap hasher for an attempt's sitting and candidate numbers. They come from the feed and not from the client, so
/// an attacker cannot choose them to collide.
#[derive(Debug, Default)]
struct KeyHasher(u64);

impl Hasher for KeyHasher {
    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.write_u32(u32::from(*byte));
        }
    }

    fn write_u32(&mut self, number: u32) {
        self.0 = self.0.rotate_left(32) ^ u64::from(number);
    }

    fn finish(&self) -> u64 {
        // `HashMap` uses both the lowest and the highest bits, so mix the key into both.
        let spread = self.0.wrapping_mul(0x9E37_79B9_7F4A_7C15);
        spread ^ (spread >> 32)
    }
}

/// The table of all attempts. Clones share the same table.
#[derive(Debug, Clone)]
pub struct AttemptTable {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    own: NodeId,
    shards: Vec<Shard>,
    acknowledged: AtomicU64,
    /// For each incarnation of this node's log, the frames that the centre may still lack.
    ends: Mutex<BTreeMap<LogId, Ends>>,
    unreadable: AtomicU64,
    /// Lock order: take this after an attempt's state, never before.
    tally: Mutex<Tally>,
    /// Lock order: take this after an attempt's state, never before.
    halls: RwLock<HallIndex>,
}

/// The record counts of a log's frames that the centre may still lack. It takes 4 bytes per frame, and delivered frames
/// are dropped.
#[derive(Debug, Default)]
struct Ends {
    /// For each frame, its number of records and how many of them are responses.
    frames: VecDeque<(u16, u16)>,
    /// The first sequence of the first frame in `frames`.
    first: Sequence,
    /// The number of responses before `first`, all of which the centre has.
    delivered: u64,
}

const _: () = assert!(
    FRAME_BYTES_MAX <= u16::MAX as usize,
    "a frame's records are counted in 16 bits"
);

impl Ends {
    fn push(&mut self, frame: &Frame, answers: u64) {
        if self.frames.is_empty() {
            self.first = frame.first();
        }
        self.frames.push_back((frame.count() as u16, answers as u16));
    }

    fn delivered_to(&mut self, mark: Sequence) -> u64 {
        while let Some(&(records, answers)) = self.frames.front()
            && self.first.0 + u64::from(records) <= mark.0.saturating_add(1)
        {
            self.first.0 += u64::from(records);
            self.delivered += u64::from(answers);
            self.frames.pop_front();
        }
        // After a restart the queue has contained every frame of the log, so release that memory.
        if self.frames.len() < self.frames.capacity() / 4 {
            self.frames.shrink_to_fit();
        }
        self.delivered
    }
}

// === impl Slot ===

impl Slot {
    /// Calls `read` with the attempt's state. It locks the state only for that call, and does not wait for a request
    /// that is being decided or committed.
    pub fn read<T>(&self, read: impl FnOnce(&AttemptState) -> T) -> T {
        read(&self.lock())
    }

    pub fn with_presence<T>(&self, change: impl FnOnce(&AttemptState, &mut Presence) -> T) -> T {
        change(
            &self.lock(),
            &mut self.presence.lock().unwrap_or_else(PoisonError::into_inner),
        )
    }

    fn lock(&self) -> MutexGuard<'_, AttemptState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

// === impl AttemptTable ===

impl AttemptTable {
    pub fn new(own: NodeId) -> Self {
        let shards = (0..SHARDS).map(|_| Shard::default()).collect();
        Self {
            shared: Arc::new(Shared {
                own,
                shards,
                acknowledged: AtomicU64::new(0),
                ends: Mutex::default(),
                unreadable: AtomicU64::new(0),
                tally: Mutex::default(),
                halls: RwLock::default(),
            }),
        }
    }

    /// Returns the id of the node that this table belongs to.
    pub fn own(&self) -> NodeId {
        self.shared.own
    }

    /// Applies a frame of this node's own log, and counts its responses as acknowledged. Each frame must be passed
    /// exactly once, in order.
    pub fn absorb_own(&self, frame: &Frame) {
        let answers = self.absorb(frame);
        self.shared.acknowledged.fetch_add(answers, Ordering::Relaxed);
        self.ends().entry(frame.log()).or_default().push(frame, answers);
    }

    /// Returns how many of the acknowledged responses the centre has. `mark` gives the centre's last sequence for each
    /// incarnation of this node's log, and must never decrease between calls.
    pub fn acknowledged_up_to(&self, mark: impl Fn(&LogId) -> Sequence) -> u64 {
        let mut incarnations = self.ends();
        incarnations
            .iter_mut()
            .map(|(log, ends)| ends.delivered_to(mark(log)))
            .sum()
    }

    fn tally(&self) -> MutexGuard<'_, Tally> {
        self.shared.tally.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn ends(&self) -> MutexGuard<'_, BTreeMap<LogId, Ends>> {
        self.shared.ends.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Applies a frame, such as one copied from a peer, and returns its number of responses. Frames may be repeated and
    /// may come in any order.
    pub fn absorb(&self, frame: &Frame) -> u64 {
        let (log, after) = (frame.log(), Watermark::after(frame));
        let mut answers = 0;
        frame.visit(|sequence, record| match record {
            Some(record) => {
                answers += u64::from(matches!(record.event, Event::Answered { .. }));
                self.apply(&record, RecordPosition { log, sequence }, after);
            }
            None => self.note_unreadable(RecordPosition { log, sequence }),
        });
        answers
    }

    fn note_unreadable(&self, RecordPosition { log, sequence }: RecordPosition) {
        self.shared.unreadable.fetch_add(1, Ordering::Relaxed);
        tracing::error!(%log, %sequence, "a record of another version cannot be read here; it is kept");
    }

    fn apply(&self, record: &Record, place: RecordPosition, frame: Watermark) {
        let own = self.shared.own;
        let slot = self.slot(record.attempt);
        let mut state = slot.lock();
        let before = Contribution::of(&state, own);
        state.apply(record, place, own);
        let after = Contribution::of(&state, own);
        if after != before {
            self.tally().replace(record.attempt, before, after);
        }
        match record.event {
            Event::Submitted(_) => state.note_frame(place, frame),
            Event::Incident { id, .. } => self.index_note(&state, id),
            _ => {}
        }
    }

    /// Empties the table because the replayed log turned out to be damaged or otherwise untrustworthy. Call it only
    /// while the log is being opened.
    pub fn clear(&self) {
        for shard in &self.shared.shards {
            shard.write().unwrap_or_else(PoisonError::into_inner).clear();
        }
        self.shared.acknowledged.store(0, Ordering::Relaxed);
        self.ends().clear();
        *self.tally() = Tally::default();
        self.change_index(|index| *index = HallIndex::default());
        self.shared.unreadable.store(0, Ordering::Relaxed);
    }

    pub fn get(&self, key: AttemptKey) -> Option<Arc<Slot>> {
        let shard = self.shard(key).read().unwrap_or_else(PoisonError::into_inner);
        shard.get(&key).cloned()
    }

    /// Returns whether this node has a start record of the attempt.
    pub fn has_begun(&self, key: AttemptKey) -> bool {
        self.get(key)
            .is_some_and(|slot| slot.read(|state| state.merged.started.is_some()))
    }

    /// Returns the attempt's slot, creating it if necessary. Callers must pass only candidates and sittings that exist.
    pub fn slot(&self, key: AttemptKey) -> Arc<Slot> {
        if let Some(slot) = self.get(key) {
            return slot;
        }
        let mut shard = self.shard(key).write().unwrap_or_else(PoisonError::into_inner);
        let fresh = || {
            Arc::new(Slot {
                turn: Arc::default(),
                presence: Mutex::default(),
                state: Mutex::new(AttemptState::new(key)),
            })
        };
        Arc::clone(shard.entry(key).or_insert_with(fresh))
    }

    pub fn select(&self, wanted: impl Fn(&AttemptState) -> bool) -> Vec<AttemptKey> {
        let mut keys = Vec::new();
        self.each(|state| {
            if wanted(state) {
                keys.push(state.key);
            }
        });
        keys
    }

    /// Like [`Self::select`], but filters by key alone. It locks no attempt and is many times faster.
    pub fn select_keys(&self, wanted: impl Fn(AttemptKey) -> bool) -> Vec<AttemptKey> {
        let mut keys = Vec::new();
        for shard in &self.shared.shards {
            let shard = shard.read().unwrap_or_else(PoisonError::into_inner);
            keys.extend(shard.keys());
        }
        keys.retain(|key| wanted(*key));
        keys
    }

    /// Returns whether any attempt may still be written to. Scans the whole table.
    pub fn is_any_open(&self, now: Instant) -> bool {
        let mut is_any_open = false;
        self.each(|state| is_any_open |= completion(state, now) == Completion::Open);
        is_any_open
    }

    /// Returns whether any attempt may still be written to, among those whose candidate signed in or was served at this
    /// node.
    pub fn is_any_open_here(&self, now: Instant) -> bool {
        let mut is_any_open = false;
        self.each(|state| {
            let was_here = state.signed_in_here || state.served_by.values().any(|node| *node == self.own());
            is_any_open |= was_here && completion(state, now) == Completion::Open;
        });
        is_any_open
    }

    /// Returns the number of attempts that are open at `now` and would be over at `later`.
    pub fn ending_between(&self, now: Instant, later: Instant) -> usize {
        self.select(|state| {
            completion(state, now) == Completion::Open && completion(state, later) != Completion::Open
        })
        .len()
    }

    /// Returns whether an attempt is over, and since when. An unknown attempt counts as open, because it may be running
    /// at another node.
    pub fn completion(&self, key: AttemptKey, now: Instant) -> Completion {
        self.get(key)
            .map_or(Completion::Open, |slot| slot.read(|state| completion(state, now)))
    }

    fn each(&self, mut visit: impl FnMut(&AttemptState)) {
        self.each_slot(|slot| slot.read(&mut visit));
    }

    pub fn each_slot(&self, mut visit: impl FnMut(&Slot)) {
        for shard in &self.shared.shards {
            // Copy the slots out, so that the shard is not locked while they are visited.
            let slots: Vec<Arc<Slot>> = {
                let shard = shard.read().unwrap_or_else(PoisonError::into_inner);
                shard.values().cloned().collect()
            };
            for slot in slots {
                visit(&slot);
            }
        }
    }

    /// Returns this node's totals. An attempt counts only at the node that serves it.
    pub fn counts(&self) -> Counts {
        self.tally()
            .counts(self.shared.acknowledged.load(Ordering::Relaxed))
    }

    /// Returns the unsubmitted attempts whose deadline has passed.
    pub fn past_deadline(&self, now: Instant) -> Vec<AttemptKey> {
        self.tally().past_deadline(now)
    }

    /// Returns the number of records that this version could not decode since the node started.
    pub fn unreadable(&self) -> u64 {
        self.shared.unreadable.load(Ordering::Relaxed)
    }

    fn shard(&self, key: AttemptKey) -> &Shard {
        let mixed = key.candidate.0 ^ key.sitting.0.rotate_left(16);
        // Fibonacci hashing: consecutive candidate numbers spread over all shards.
        &self.shared.shards[(mixed.wrapping_mul(0x9E37_79B1) >> 16) as usize % SHARDS]
    }
}
