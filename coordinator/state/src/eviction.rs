//! What is over rests: its merged attempts and the marks of its frames leave the memory, and the frames on the disk are the only place
//! where they are. [`State::wake`] brings the attempts of a sitting back.
//!
//! Each coordinator lets rest what it likes and when it likes: rows, frames and outcomes do not depend on it. For that, the marks of resting
//! frames that a command speaks of are recalled before it is applied ([`State::to_recall`]).

mod scores;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    frame::Frame,
    ids::{AttemptKey, GrantId, LogId, NodeId, Sequence, SittingId},
    record::{Event, Record},
    time::{Instant, When},
};

use crate::{
    attempt::{Attempts, OfSitting},
    command::Command,
    ledger::{Folded, Rested, mark},
    state::State,
};

/// What came to rest.
#[derive(Debug)]
#[must_use = "what is known of the logs must be stored, or all frames are read at the next start"]
pub struct Rest {
    /// The logs whose frames rest now, with what stays known of them.
    pub logs: Vec<(LogId, Rested)>,
    /// The sittings.
    pub sittings: Vec<SittingId>,
    /// What nodes noted that belongs to no candidate: it stays in memory, and is not looked for in frames that rest.
    pub notes: BTreeMap<GrantId, String>,
    /// Dropping it takes a while: best done where nobody waits.
    _attempts: Vec<OfSitting>,
}

/// The attempts of one sitting, as they are folded from frames that rest.
#[derive(Debug)]
pub struct Recalled {
    sitting: SittingId,
    attempts: Attempts,
}

impl Recalled {
    /// Of this sitting; nothing yet.
    pub fn new(sitting: SittingId) -> Self {
        Self {
            sitting,
            attempts: Attempts::default(),
        }
    }

    /// Folds one of the frames in; in any order, each once.
    pub fn add(&mut self, frame: &Frame) {
        frame.visit(|_, record| {
            if let Some(record) = record.filter(|record| record.attempt.sitting == self.sitting) {
                self.attempts.apply(frame.log().node, &record);
            }
        });
    }
}

impl State {
    /// Lets rest what was over before an instant and nobody wants to read. An attempt's records may lie in several logs, and a log's
    /// records may be of several sittings: what is tied to something that stays, stays too.
    pub fn rest(&mut self, before: Instant, is_wanted: impl Fn(SittingId) -> bool) -> Rest {
        let over = self.sittings().filter(|sitting| sitting.closes < before);
        let mut resting: BTreeSet<SittingId> = over
            .map(|sitting| sitting.id)
            .filter(|sitting| self.attempts.of(*sitting).is_some() && !is_wanted(*sitting))
            .collect();
        loop {
            let staying = self
                .ledger
                .folded
                .values()
                .filter(|folded| !folded.may_rest(&resting));
            let tied: Vec<SittingId> = staying
                .flat_map(Folded::awake)
                .filter(|sitting| resting.contains(sitting))
                .collect();
            if tied.is_empty() {
                break;
            }
            for sitting in tied {
                resting.remove(&sitting);
            }
        }
        let mut logs = Vec::new();
        for (log, folded) in &mut self.ledger.folded {
            let end = self.ledger.watermarks.get(log).copied().unwrap_or_default();
            if folded.is_awake() && folded.ends_with(end) && folded.may_rest(&resting) {
                folded.rest(end);
                logs.push((*log, folded.rested().clone()));
            }
        }
        let attempts = resting.iter().map(|sitting| self.attempts.let_rest(*sitting));
        Rest {
            logs,
            _attempts: attempts.collect(),
            sittings: resting.into_iter().collect(),
            notes: self.notes().clone(),
        }
    }

    /// Where the frames of a sitting that rests lie: its logs, and how far they rest. Empty for one that does not rest.
    pub fn rests_in(&self, sitting: SittingId) -> Vec<(LogId, Sequence)> {
        let logs = self.ledger.folded.iter().filter(|(_, folded)| {
            self.attempts.rests(sitting) && folded.rested().answered.contains_key(&sitting)
        });
        logs.map(|(log, folded)| (*log, folded.rested().end.sequence))
            .collect()
    }

    /// Takes back the attempts of a sitting that rests, folded from all frames that [`Self::rests_in`] names.
    pub fn wake(&mut self, recalled: Recalled) {
        let Recalled { sitting, attempts } = recalled;
        self.attempts.wake(sitting, attempts.into_sitting(sitting));
    }

    /// After [`Self::restore`]: the beginning of a log rests and is not refolded.
    pub fn go_on_after(&mut self, log: LogId, rested: Rested) {
        for sitting in rested.answered.keys() {
            if *sitting != AttemptKey::OF_NO_CANDIDATE.sitting {
                self.attempts.note_resting(*sitting);
            }
        }
        self.ledger.folded.insert(log, Folded::after(rested));
    }

    /// What nodes noted that belongs to no candidate.
    pub fn notes(&self) -> &BTreeMap<GrantId, String> {
        const NONE: &BTreeMap<GrantId, String> = &BTreeMap::new();
        let noted = self.attempts.get(AttemptKey::OF_NO_CANDIDATE);
        noted.map_or(NONE, |noted| &noted.rest().incidents)
    }

    /// Takes back [`Rest::notes`], after [`Self::restore`].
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

    /// Whether a log's frame that ends there rests.
    pub fn rests_at(&self, log: &LogId, sequence: Sequence) -> bool {
        let folded = self.ledger.folded.get(log);
        folded.is_some_and(|folded| folded.rests_at(sequence))
    }

    /// The frames that rest and that a command speaks of: from which sequence to which of each log. [`Self::recall`] them before the command
    /// is applied.
    pub fn to_recall(&self, command: &Command) -> BTreeMap<LogId, (Sequence, Sequence)> {
        let ends: Vec<(LogId, Sequence)> = match command {
            Command::Frames { frames } => frames.iter().filter_map(|bytes| Frame::end_of(bytes)).collect(),
            Command::NoteHead(signed) => vec![(signed.checkpoint.log, signed.checkpoint.head.sequence)],
            _ => Vec::new(),
        };
        let mut wanted: BTreeMap<LogId, (Sequence, Sequence)> = BTreeMap::new();
        for (log, end) in ends.into_iter().filter(|(log, end)| self.rests_at(log, *end)) {
            let (from, to) = wanted.entry(log).or_insert((end, end));
            (*from, *to) = (end.min(*from), end.max(*to));
        }
        wanted
    }

    /// Notes a frame that rests, for the command that is applied next.
    pub fn recall(&mut self, frame: &Frame) {
        let marks = self.ledger.recalled.entry(frame.log()).or_default();
        marks.insert(frame.last(), mark(frame.hash()));
    }
}
