//! Reconciles a sitting from its frames, without loading its attempts into the state. The caller reads the frames from
//! disk.
//!
//! The logs are merged one site at a time, and only a summary of each attempt is kept. A candidate with records at
//! several sites is merged again in a second round, from the logs of all those sites. No count comes from an attempt in
//! memory.

use std::collections::{BTreeMap, HashMap};

use protocol::{
    frame::Frame,
    hall::hall_key,
    ids::{CandidateId, LogId, Sequence, SittingId},
    record::Event,
    sitting::Sitting,
};
use roaring::RoaringBitmap;

use super::{
    attempt_summary::{AttemptSummary, Participation},
    reconcile::ReconciliationDraft,
};
use crate::{state::State, tables::attempt::PackedAttempt};

/// The maximum number of attempts in one part of the second round: about as many as a large district has.
const SCATTERED_AT_ONCE: usize = 25_000;

/// A list of logs, each with its last stored sequence when the recount began.
type Logs = Vec<(LogId, Sequence)>;

/// A reconciliation whose attempts are still to be merged from the frames.
pub struct Recount {
    sitting: Sitting,
    draft: ReconciliationDraft,
    participants: BTreeMap<CandidateId, Participation>,
    unread_sites: Vec<Logs>,
    /// The logs of each site that was already merged, with the candidates who have records there.
    read_sites: Vec<(Logs, RoaringBitmap)>,
    /// The candidates with records at several sites, who must be merged again in the second round.
    scattered: RoaringBitmap,
}

/// A group of logs that are merged together. It does not need the [`State`], so any thread can process it.
pub struct RecountPart {
    sitting: SittingId,
    logs: Logs,
    /// In the second round, the only candidates to merge. `None` in the first round, which merges everybody.
    only: Option<RoaringBitmap>,
    attempts: HashMap<CandidateId, PackedAttempt>,
}

pub struct RecountedPart {
    /// The logs of the merged site in the first round, or `None` in the second.
    site: Option<Logs>,
    attempts: Vec<(CandidateId, Participation, AttemptSummary)>,
}

impl Recount {
    /// Begins a recount, and fixes the sequence up to which each log is counted. Returns `None` for an unknown sitting.
    /// Keep the sitting's scores loaded until the draft is finished.
    pub fn begin(state: &State, sitting: SittingId) -> Option<Self> {
        let row = state.sitting(sitting)?;
        let mut sites = BTreeMap::<_, Logs>::new();
        for (log, folded) in &state.ledger.folded {
            if folded.sittings().any(|of| of == sitting) {
                let logs = sites.entry(state.site_of_node(log.node)).or_default();
                logs.push((*log, folded.last()));
            }
        }
        Some(Self {
            sitting: row.clone(),
            draft: ReconciliationDraft::new(state, row),
            participants: BTreeMap::new(),
            unread_sites: sites.into_values().collect(),
            read_sites: Vec::new(),
            scattered: RoaringBitmap::new(),
        })
    }

    /// Returns the parts to merge next, or `None` when the recount is complete. Pass every part's result to
    /// [`Self::add`], in any order, before calling this again.
    pub fn next_round(&mut self) -> Option<Vec<RecountPart>> {
        let sitting = self.sitting.id;
        let part = |logs: Logs, only: Option<RoaringBitmap>| RecountPart {
            sitting,
            logs,
            only,
            attempts: HashMap::new(),
        };
        let mut parts: Vec<_> = self.unread_sites.drain(..).map(|logs| part(logs, None)).collect();
        let scattered: Vec<u32> = std::mem::take(&mut self.scattered).into_iter().collect();
        for some in scattered.chunks(SCATTERED_AT_ONCE) {
            let only: RoaringBitmap = some.iter().copied().collect();
            let theirs = self
                .read_sites
                .iter()
                .filter(|(_, there)| !there.is_disjoint(&only));
            let logs = theirs.flat_map(|(logs, _)| logs).copied().collect();
            parts.push(part(logs, Some(only)));
        }
        (!parts.is_empty()).then_some(parts)
    }

    /// Stores a finished part's summaries. Summaries from the second round replace those from the first.
    pub fn add(&mut self, part: RecountedPart) {
        let mut candidates = RoaringBitmap::new();
        for (id, participation, summary) in part.attempts {
            candidates.insert(id.0);
            self.draft.recounted.insert(id, summary);
            if self.participants.insert(id, participation).is_some() && part.site.is_some() {
                self.scattered.insert(id.0);
            }
        }
        self.read_sites.extend(part.site.map(|logs| (logs, candidates)));
    }

    /// Counts the candidates and returns the draft. Call it after the last round.
    pub fn into_draft(mut self, state: &State) -> ReconciliationDraft {
        self.draft
            .count_candidates(state, &self.sitting, self.participants);
        self.draft
    }
}

impl RecountPart {
    /// Returns the logs to read, each from its beginning up to the given sequence.
    pub fn logs(&self) -> Vec<(LogId, Sequence)> {
        self.logs.clone()
    }

    /// Merges one frame of the part's logs. Frames may be added in any order, but each only once.
    pub fn add(&mut self, frame: &Frame) {
        frame.visit(|_, record| {
            let Some(record) = &record else { return };
            let key = record.attempt;
            // Skip incidents about halls, which belong to no candidate. Every site has them under the same key, so they
            // would cause all logs to be read again in the second round.
            let is_of_a_hall = matches!(record.event, Event::Incident { .. }) && key == hall_key(key.sitting);
            let is_wanted = self
                .only
                .as_ref()
                .is_none_or(|only| only.contains(key.candidate.0));
            if key.sitting == self.sitting && is_wanted && !is_of_a_hall {
                let attempt = self.attempts.entry(key.candidate).or_default();
                attempt.apply(frame.log().node, record);
            }
        });
    }

    /// Summarises the attempts, and frees their answers.
    pub fn finish(self) -> RecountedPart {
        let attempts = self.attempts.into_iter();
        RecountedPart {
            site: self.only.is_none().then_some(self.logs),
            attempts: attempts
                .map(|(id, packed)| (id, Participation::of(&packed), AttemptSummary::of(&packed)))
                .collect(),
        }
    }
}
