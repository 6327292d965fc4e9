//! Queries on scores. A sitting's score rows must be loaded before they are read: see [`State::evicted_scores_prefix`].

use std::ops::Bound;

use protocol::{
    hash::Hash,
    ids::{CandidateId, ItemNo, SittingId},
};

use super::{ScoreSet, ScoreSetKey};
use crate::{
    model::command::{ScoreInputs, ScoreRecord, ScoreRow},
    state::State,
    storage::row::{FIRST_VERSION, RowKey as _, encode_version},
};

impl State {
    /// All sets of scores of a sitting, by answer key version.
    pub fn score_sets(&self, sitting: SittingId) -> impl Iterator<Item = (ScoreSetKey, &ScoreSet)> {
        self.retired.scores.sets_of(sitting).map(|(key, set)| (*key, set))
    }

    /// Returns the score set in force, which is the one that was completed last. Returns `None` before the sitting is
    /// scored.
    pub fn current_scores(&self, sitting: SittingId) -> Option<ScoreSetKey> {
        self.retired.scores.current(sitting)
    }

    /// Returns a set's scores in candidate order.
    pub fn scores(&self, set: ScoreSetKey) -> impl Iterator<Item = &ScoreRow> {
        self.retired.scores.of(set)
    }

    pub fn score(&self, set: ScoreSetKey, candidate: CandidateId) -> Option<&ScoreRow> {
        self.retired.scores.get(set, candidate)
    }

    /// Returns a set's scores of the candidates after `candidate`, in ascending order, for pagination.
    pub fn scores_after(&self, set: ScoreSetKey, candidate: CandidateId) -> impl Iterator<Item = &ScoreRow> {
        let last = Bound::Included((set, CandidateId(u32::MAX)));
        let rows = self
            .retired
            .scores
            .loaded(set)
            .range((Bound::Excluded((set, candidate)), last));
        rows.map(|(_, row)| row)
    }

    /// Returns the inputs from which a score set was computed, or `None` for a set from before cluster level 5.
    pub fn score_record(&self, set: ScoreSetKey) -> Option<ScoreRecord> {
        self.retired.scores.records.get(&set).copied()
    }

    /// Returns the fingerprint of the inputs that a scoring of the sitting would use now. It also works for an evicted
    /// sitting.
    pub fn score_inputs(&self, sitting: SittingId) -> ScoreInputs {
        let mut logs = Vec::new();
        for (log, folded) in &self.ledger.folded {
            if folded.sittings().any(|held| held == sitting) {
                (*log, folded.last()).write(&mut logs);
            }
        }
        let sheets = self.sitting(sitting).filter(|_| self.is_closed(sitting));
        let items = (sitting, ItemNo(0))..=(sitting, ItemNo(u16::MAX));
        let tolerances: Vec<_> = self.marks.tolerances.range(items).collect();
        ScoreInputs {
            logs: sheets
                .and_then(|one| self.sheets_root(one.exam()?))
                .unwrap_or_else(|| Hash::blake3(&logs)),
            marks: self.marks.entries(sitting),
            tolerances: Hash::blake3(&encode_version(FIRST_VERSION, &tolerances)),
            decisions: self.decisions.count(sitting),
        }
    }

    pub fn score_count(&self, set: ScoreSetKey) -> u32 {
        self.retired.scores.count(set)
    }
}
