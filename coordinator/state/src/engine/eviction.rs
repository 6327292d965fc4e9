//! Evicts finished sittings: their merged attempts and frame marks (short hashes) leave memory, and only the frames on
//! disk remain. [`State::load_attempts`] restores a sitting's attempts.
//!
//! Each coordinator decides for itself what to evict and when, so the rows, frames and outcome of a command must not
//! depend on eviction. For that reason, the marks of evicted frames that a command refers to are prefetched before it
//! is applied ([`State::frames_to_prefetch`]).

mod pages;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    frame::Frame,
    ids::{AttemptKey, CandidateId, GrantId, LogId, NodeId, Sequence, SittingId},
    merge::MergedAttempt,
    record::{Event, Record},
    time::{Instant, When},
};

pub use self::pages::is_resident;
use crate::{
    model::command::Command,
    state::State,
    tables::{
        attempt::{Attempts, OfSitting},
        ledger::{EvictedPrefix, Folded, mark},
        tally::Tally,
    },
};

#[derive(Debug)]
#[must_use = "what is known of the logs must be stored, or all frames are read at the next start"]
pub struct Eviction {
    /// The logs whose frames are now evicted, each with the summary that stays in memory.
    pub logs: Vec<(LogId, EvictedPrefix)>,
    pub sittings: Vec<SittingId>,
    /// The progress tallies of the evicted `sittings`, and of previously evicted sittings that have answers in `logs`.
    pub tallies: Vec<EvictedTally>,
    /// The nodes' incident notes that belong to no candidate. The caller stores them, because evicted frames are not
    /// read at start-up. They also stay in memory.
    pub notes: BTreeMap<GrantId, String>,
    /// The evicted attempts. Dropping them is slow, so drop the `Eviction` where no caller is waiting.
    _attempts: Vec<OfSitting>,
}

/// The progress counts of an evicted sitting. They are stored so that start-up need not read the sitting's frames.
#[derive(Debug, Clone, serde::Serialize, serde::Deserialize)]
pub struct EvictedTally {
    pub sitting: SittingId,
    /// The log prefixes that the tally covers, as [`State::evicted_logs`] returned them.
    logs: Vec<(LogId, Sequence)>,
    tally: Tally,
}

/// Rebuilds the attempts of one evicted sitting from its frames.
#[derive(Debug)]
pub struct ReloadedAttempts {
    sitting: SittingId,
    attempts: Attempts,
}

impl ReloadedAttempts {
    pub fn new(sitting: SittingId) -> Self {
        Self {
            sitting,
            attempts: Attempts::default(),
        }
    }

    /// Merges a frame's records into the attempts. Frames may be added in any order, but each only once.
    pub fn add(&mut self, frame: &Frame) {
        self.add_if(frame, |_, _| true);
    }

    /// Like [`Self::add`], but merges only the records for which `is_wanted` returns `true`.
    pub fn add_if(&mut self, frame: &Frame, is_wanted: impl Fn(Sequence, &Record) -> bool) {
        frame.visit(|sequence, record| {
            if let Some(record) =
                record.filter(|record| record.attempt.sitting == self.sitting && is_wanted(sequence, record))
            {
                self.attempts.apply(frame.log().node, &record);
            }
        });
    }

    pub fn get(&self, candidate: CandidateId) -> Option<MergedAttempt> {
        Some(self.attempts.of(self.sitting)?.get(&candidate)?.unpack())
    }
}

impl State {
    /// Evicts the sittings that ended before `before` or have signed answer sheets, except those for which `is_wanted`
    /// returns `true`. An attempt's records may span several logs, and a log may contain several sittings, so a sitting
    /// stays loaded while it shares a log with another sitting that stays loaded.
    pub fn evict(&mut self, before: Instant, is_wanted: impl Fn(SittingId) -> bool) -> Eviction {
        let over = self
            .attempts
            .loaded()
            .filter_map(|id| self.sitting(id))
            .filter(|sitting| self.may_evict(sitting, before));
        let mut evicting: BTreeSet<SittingId> = over
            .map(|sitting| sitting.id)
            .filter(|sitting| !is_wanted(*sitting))
            .collect();
        loop {
            let staying = self
                .ledger
                .folded
                .values()
                .filter(|folded| !folded.may_evict(&evicting));
            let tied: Vec<SittingId> = staying
                .flat_map(Folded::loaded_sittings)
                .filter(|sitting| evicting.contains(sitting))
                .collect();
            if tied.is_empty() {
                break;
            }
            for sitting in tied {
                evicting.remove(&sitting);
            }
        }
        let mut logs = Vec::new();
        for (log, folded) in &mut self.ledger.folded {
            let end = self.ledger.watermarks.get(log).copied().unwrap_or_default();
            if folded.has_loaded_frames() && folded.ends_with(end) && folded.may_evict(&evicting) {
                folded.evict(end);
                logs.push((*log, folded.evicted().clone()));
            }
        }
        let attempts = evicting.iter().map(|sitting| self.attempts.evict(*sitting));
        let attempts = attempts.collect();
        let in_logs = logs
            .iter()
            .flat_map(|(_, prefix)| prefix.answered.keys().copied());
        let counted: BTreeSet<SittingId> = in_logs.chain(evicting.iter().copied()).collect();
        Eviction {
            tallies: counted
                .into_iter()
                .filter_map(|id| self.evicted_tally(id))
                .collect(),
            logs,
            _attempts: attempts,
            sittings: evicting.into_iter().collect(),
            notes: self.notes(),
        }
    }

    fn evicted_tally(&self, sitting: SittingId) -> Option<EvictedTally> {
        let tally = self.attempts.derived.tallies.get(&sitting)?;
        (!tally.is_stale && self.attempts.of(sitting).is_none()).then(|| EvictedTally {
            sitting,
            logs: self.evicted_logs(sitting),
            tally: tally.clone(),
        })
    }

    /// Restores stored tallies. Call it after all logs are restored. A tally is skipped if the frames that it covers
    /// are not exactly the sitting's evicted frames now.
    pub fn resume_tallies(&mut self, tallies: impl IntoIterator<Item = EvictedTally>) {
        let mut logs = BTreeMap::<SittingId, Vec<_>>::new();
        for (log, folded) in &self.ledger.folded {
            for sitting in folded.evicted().answered.keys() {
                logs.entry(*sitting)
                    .or_default()
                    .push((*log, folded.evicted().end.sequence));
            }
        }
        for stored in tallies {
            if self.attempts.is_evicted(stored.sitting) && logs.get(&stored.sitting) == Some(&stored.logs) {
                self.attempts.resume_tally(stored.sitting, stored.tally);
            }
        }
    }

    /// Returns the logs that contain records of an evicted sitting, each with its last evicted sequence. Empty if the
    /// sitting is loaded.
    pub fn evicted_logs(&self, sitting: SittingId) -> Vec<(LogId, Sequence)> {
        let logs = self.ledger.folded.iter().filter(|(_, folded)| {
            self.attempts.is_evicted(sitting) && folded.evicted().answered.contains_key(&sitting)
        });
        logs.map(|(log, folded)| (*log, folded.evicted().end.sequence))
            .collect()
    }

    /// Restores the attempts of an evicted sitting. `reloaded` must have been built from all the frames that
    /// [`Self::evicted_logs`] names.
    pub fn load_attempts(&mut self, reloaded: ReloadedAttempts) {
        let ReloadedAttempts { sitting, attempts } = reloaded;
        self.attempts.load(sitting, attempts);
    }

    /// Returns the nodes' incident notes that belong to no candidate.
    pub fn notes(&self) -> BTreeMap<GrantId, String> {
        self.progress(AttemptKey::OF_NO_CANDIDATE)
            .map_or_default(|noted| noted.incidents.clone())
    }

    /// Restores the notes that were saved from [`Eviction::notes`]. Call it after [`Self::restore`].
    pub fn note(&mut self, notes: BTreeMap<GrantId, String>) {
        for (id, note) in notes {
            let record = Record {
                when: When {
                    at: Instant(0),
                    elapsed_ms: 0,
                    error_ms: 0,
                },
                attempt: AttemptKey::OF_NO_CANDIDATE,
                event: Event::Incident { id, note },
            };
            self.attempts.apply(NodeId(0), &record);
        }
    }

    /// Returns whether [`Self::evict_marks`] would evict any frame's short hash.
    pub fn has_marks_to_evict(&self) -> bool {
        self.ledger.folded.values().any(Folded::has_marks_to_evict)
    }

    /// Evicts the marks (short hashes) of all but each log's newest frames, even during an exam. All frames applied so
    /// far must already be on disk.
    pub fn evict_marks(&mut self) {
        self.ledger.folded.values_mut().for_each(Folded::evict_marks);
    }

    /// Whether the short hash of the frame that ends at `sequence` is evicted.
    pub fn is_evicted_at(&self, log: &LogId, sequence: Sequence) -> bool {
        let folded = self.ledger.folded.get(log);
        folded.is_some_and(|folded| folded.is_evicted_at(sequence))
    }

    /// Returns, for each log, the inclusive range of sequences that covers the evicted frames which `command` refers
    /// to. Pass those frames to [`Self::prefetch`] before applying the command.
    pub fn frames_to_prefetch(&self, command: &Command) -> BTreeMap<LogId, (Sequence, Sequence)> {
        let mut wanted: BTreeMap<LogId, (Sequence, Sequence)> = BTreeMap::new();
        for (log, end) in command
            .frame_ends()
            .into_iter()
            .filter(|(log, end)| self.is_evicted_at(log, *end))
        {
            let (from, to) = wanted.entry(log).or_insert((end, end));
            (*from, *to) = (end.min(*from), end.max(*to));
        }
        wanted
    }

    /// Caches the mark (short hash) of an evicted frame. The cache is cleared after the next command is applied.
    pub fn prefetch(&mut self, frame: &Frame) {
        let marks = self.ledger.prefetched.entry(frame.log()).or_default();
        marks.insert(frame.last(), mark(frame.hash()));
    }
}

impl Command {
    /// Returns the log and last sequence of each frame that this command delivers or refers to.
    pub fn frame_ends(&self) -> Vec<(LogId, Sequence)> {
        match self {
            Self::Frames { frames } => frames.iter().filter_map(|bytes| Frame::end_of(bytes)).collect(),
            Self::NoteHead(signed) => vec![(signed.checkpoint.log, signed.checkpoint.head.sequence)],
            _ => Vec::new(),
        }
    }
}
