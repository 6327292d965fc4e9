//! Scores, in one set for each combination of sitting, answer key version and late policy. A corrected key produces a
//! new set, and the old one is kept. Scoring again under the same key, after more answers have arrived, replaces that
//! set's rows.

mod eviction;
mod queries;
mod rules;

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    ids::{CandidateId, KeyVersion, SittingId},
    merge::LatePolicy,
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{
            DECIMAL_BYTES_MAX, NAME_BYTES_MAX, SCORE_ITEMS_BYTES_MAX, SCORES_BYTES_PER_COMMAND_MAX,
            SCORES_PER_COMMAND_MAX, count_within, size, text,
        },
        command::{ScoreRecord, ScoreRow, Stamped},
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    storage::{
        row::RowKey,
        table::{Table, Tag},
    },
};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreSetKey {
    pub sitting: SittingId,
    pub key_version: KeyVersion,
    /// Whether late answers counted.
    pub policy: LatePolicy,
}

impl ScoreSetKey {
    fn order(self) -> (SittingId, KeyVersion, u8) {
        (self.sitting, self.key_version, policy_number(self.policy))
    }
}

impl PartialOrd for ScoreSetKey {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for ScoreSetKey {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.order().cmp(&other.order())
    }
}

fn policy_number(policy: LatePolicy) -> u8 {
    match policy {
        LatePolicy::InTimeOnly => 0,
        LatePolicy::CountLate => 1,
    }
}

impl RowKey for ScoreSetKey {
    const BYTES: usize = <(SittingId, KeyVersion)>::BYTES + 1;
    fn write(&self, out: &mut Vec<u8>) {
        (self.sitting, self.key_version).write(out);
        out.push(policy_number(self.policy));
    }
    fn read(bytes: &[u8]) -> Option<Self> {
        let (policy, key) = bytes.split_last()?;
        let (sitting, key_version) = RowKey::read(key)?;
        let policy = match policy {
            0 => LatePolicy::InTimeOnly,
            1 => LatePolicy::CountLate,
            _ => return None,
        };
        Some(Self {
            sitting,
            key_version,
            policy,
        })
    }
}

/// The status of a set of scores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScoreSet {
    /// When the scoring finished, or `None` while rows are still being recorded.
    pub finished: Option<Instant>,
    pub by: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Scores {
    pub(crate) sets: Table<ScoreSetKey, ScoreSet>,
    pub(crate) rows: Table<(ScoreSetKey, CandidateId), ScoreRow>,
    /// The inputs from which each set was computed. Sets from before feature level 5 have no record.
    pub(crate) records: Table<ScoreSetKey, ScoreRecord>,
    /// The number of rows in each set, derived from the rows.
    pub(crate) counts: BTreeMap<ScoreSetKey, u32>,
    /// The sittings whose score rows are only on disk.
    pub(crate) evicted: BTreeSet<SittingId>,
}

impl Scores {
    pub(crate) fn new() -> Self {
        Self {
            sets: Table::new(Tag::ScoreSets),
            rows: Table::new(Tag::Scores),
            records: Table::new(Tag::ScoreRecords),
            counts: BTreeMap::new(),
            evicted: BTreeSet::new(),
        }
    }

    /// Rebuilds `counts` from the rows that are in memory.
    pub(crate) fn index(&mut self) {
        self.counts = self.sets.iter().map(|(key, _)| (*key, 0)).collect();
        for ((key, _), _) in self.rows.iter() {
            *self.counts.entry(*key).or_default() += 1;
        }
    }

    /// Stores one batch of scores. The caller has checked that the sitting and the key's version exist.
    pub(crate) fn record(
        &mut self,
        key: ScoreSetKey,
        scores: &[ScoreRow],
        last: bool,
        items_max: usize,
        stamped: &Stamped,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        count_within("scores in one command", scores.len(), SCORES_PER_COMMAND_MAX)?;
        let items = scores.iter().map(|score| score.items.len()).sum();
        size("one command's score items", items, SCORES_BYTES_PER_COMMAND_MAX)?;
        for score in scores {
            text("a score's total", &score.total, DECIMAL_BYTES_MAX)?;
            text("a score's greatest total", &score.max, DECIMAL_BYTES_MAX)?;
            size(
                "a score's items",
                score.items.len(),
                SCORE_ITEMS_BYTES_MAX * items_max / 500,
            )?;
        }
        self.loaded(key);
        let count = self.counts.entry(key).or_default();
        let mut is_changed = false;
        for score in scores {
            let row = (key, score.candidate);
            let held = self.rows.get(&row);
            if held == Some(score) {
                continue;
            }
            is_changed = true;
            *count += u32::from(held.is_none());
            self.rows.put(changes, row, score.clone());
        }
        let recorded = *count;
        // Retrying an earlier batch after the last one changes no row, and must leave the set finished.
        if last || is_changed || !self.sets.contains(&key) {
            let set = ScoreSet {
                finished: last.then_some(stamped.at),
                by: stamped.by.chars().take(NAME_BYTES_MAX).collect(),
            };
            self.sets.put(changes, key, set);
        }
        Ok(Outcome::Scores { recorded })
    }

    /// Returns the table of rows. Panics if the set's sitting is evicted, because continuing without its rows would
    /// give a wrong result.
    pub(crate) fn loaded(&self, key: ScoreSetKey) -> &Table<(ScoreSetKey, CandidateId), ScoreRow> {
        assert!(
            !self.evicted.contains(&key.sitting),
            "scores are loaded before they are used"
        );
        &self.rows
    }

    /// Returns a set's rows in candidate order.
    pub(crate) fn of(&self, key: ScoreSetKey) -> impl Iterator<Item = &ScoreRow> {
        self.loaded(key)
            .range((key, CandidateId(0))..=(key, CandidateId(u32::MAX)))
            .map(|(_, row)| row)
    }

    pub(crate) fn count(&self, key: ScoreSetKey) -> u32 {
        self.counts.get(&key).copied().unwrap_or_default()
    }

    pub(crate) fn get(&self, key: ScoreSetKey, candidate: CandidateId) -> Option<&ScoreRow> {
        self.loaded(key).get(&(key, candidate))
    }

    /// Whether any candidate of a sitting was ever scored.
    pub(crate) fn has_any(&self, sitting: SittingId) -> bool {
        self.sets_of(sitting).any(|(key, _)| self.count(*key) > 0)
    }

    /// All sets of a sitting, by key version.
    pub(crate) fn sets_of(&self, sitting: SittingId) -> impl Iterator<Item = (&ScoreSetKey, &ScoreSet)> {
        let first = ScoreSetKey {
            sitting,
            key_version: KeyVersion(0),
            policy: LatePolicy::InTimeOnly,
        };
        let sets = self.sets.range(first..);
        sets.take_while(move |(key, _)| key.sitting == sitting)
    }

    /// Returns the set in force, which is the one that finished last. On a tie, the newer key wins.
    pub(crate) fn current(&self, sitting: SittingId) -> Option<ScoreSetKey> {
        self.sets_of(sitting)
            .filter_map(|(key, set)| set.finished.map(|finished| (finished, *key)))
            .max()
            .map(|(_, key)| key)
    }
}
