//! The rules of a hand-marked item: its worth (maximum marks), now and under earlier versions of the key, and its
//! tolerance. Every stored mark is read through these rules, so that all readers scale it in the same way.

use std::collections::BTreeMap;

use cluster::keys::cluster_key::{ClusterKey, Secret};
use papers::{
    AnswerKey, Marks,
    manual::{self, Mark, Marking, WorthHistory},
};
use protocol::ids::{ItemNo, KeyVersion, PaperRef, SittingId};
use state::{AnswerKeyRow, GivenMark, ScriptMarks, State};

/// The marking rules of one hand-marked item, under one version of the answer key.
#[derive(Debug, Clone)]
pub(crate) struct ByHand {
    /// The item's maximum marks.
    pub(crate) max: Marks,
    /// How far two markers' marks may differ, out of the item's maximum at the time when this was set.
    pub(crate) tolerance: Mark,
    pub(crate) worths: WorthHistory,
    /// Whether a single marker's mark is final.
    pub(crate) one_marker: bool,
}

/// All versions of a sitting's encrypted answer key, copied out of the state so that they can be decrypted without
/// holding its lock.
pub(crate) struct KeyVersions(Vec<(PaperRef, AnswerKeyRow)>);

impl ByHand {
    pub(super) fn new(
        state: &State,
        (sitting, item): (SittingId, ItemNo),
        max: Marks,
        worths: WorthHistory,
    ) -> Self {
        let mut rules = Self {
            max,
            tolerance: Mark {
                marks: Marks::ZERO,
                out_of: max,
            },
            worths,
            one_marker: state.has_one_marker(sitting),
        };
        let out_of = |_| Some(rules.first_worth(state, sitting, item));
        let stored = state.tolerance(sitting, item);
        if let Some(tolerance) = stored.and_then(|stored| Mark::parse(stored, out_of)) {
            rules.tolerance = tolerance;
        }
        rules
    }

    /// Returns the item's maximum marks when its marking began. A tolerance stored below command level 5 records
    /// neither its maximum nor a time. It is taken to be out of this maximum, so that markers who agreed before a key
    /// correction still agree.
    pub(crate) fn first_worth(&self, state: &State, sitting: SittingId, item: ItemNo) -> Marks {
        if !self.worths.has_changed() {
            return self.max;
        }
        let all = state.marked_scripts(sitting, item).flat_map(|(script, held)| {
            let withdrawn = state.withdrawn_marks(sitting, item, script).iter();
            held.given.iter().chain(withdrawn.map(|one| &one.given))
        });
        let first = all.min_by_key(|given| given.at);
        first
            .and_then(|given| self.mark(given))
            .map_or(self.max, |mark| mark.out_of)
    }

    /// Parses a stored mark, together with the maximum that it was given out of.
    pub(crate) fn mark(&self, given: &GivenMark) -> Option<Mark> {
        self.worths.mark(&given.marks, given.at)
    }

    /// Formats a mark for display, scaled to the item's current maximum. Returns an empty string if `mark` is `None` or
    /// cannot be scaled.
    pub(crate) fn shown(&self, mark: Option<Mark>) -> String {
        let shown = mark.and_then(|mark| mark.shown(self.max));
        shown.map_or_default(|marks| marks.to_string())
    }

    /// Returns a script's marking status. Stored marks should always parse. If one does not, the script counts as
    /// `Differs`, so that a moderator looks at it.
    pub(crate) fn marking(&self, held: &ScriptMarks) -> Marking {
        let markers: Option<Vec<Mark>> = held.markers().into_iter().map(|given| self.mark(given)).collect();
        let moderator = held.moderation().and_then(|given| self.mark(given));
        if markers.is_none() && moderator.is_none() {
            tracing::error!("a mark in the state cannot be read");
            return Marking::Differs;
        }
        let markers = markers.unwrap_or_default();
        match manual::marking(&markers, moderator, self.tolerance, self.max) {
            Marking::Once if self.one_marker => {
                let only = markers.iter().find_map(|mark| mark.scored(self.max));
                only.map_or(Marking::Once, Marking::Agreed)
            }
            marking => marking,
        }
    }

    /// Returns whether the script needs only one marker and somebody else has already marked it. A second mark would
    /// reopen its result. The state machine does not check this, so two marks given at the same moment are both kept
    /// and compared as usual.
    pub(crate) fn is_decided_by_another(&self, held: &ScriptMarks, marker: &str) -> bool {
        self.one_marker && matches!(held.markers().as_slice(), [only] if only.marker != marker)
    }
}

impl KeyVersions {
    pub(crate) fn of(state: &State, sitting: SittingId) -> Self {
        let paper = state.sitting(sitting).map(|sitting| sitting.paper);
        let version = |number| Some((paper?, state.answer_key(paper?, KeyVersion(number))?.clone()));
        Self((1..=u16::MAX).map_while(version).collect())
    }

    /// Returns each item's maximum marks across the key's versions. The result is empty if any version cannot be
    /// decrypted, so that no mark is scaled by guesswork.
    pub(crate) fn worths(&self, cluster_key: &ClusterKey) -> BTreeMap<ItemNo, WorthHistory> {
        let mut worths: BTreeMap<ItemNo, WorthHistory> = BTreeMap::new();
        for (paper, row) in &self.0 {
            let bytes = cluster_key.unwrap(Secret::Answers(*paper), &row.wrapped).ok();
            let Some(key) = bytes.and_then(|bytes| AnswerKey::from_bytes(&bytes).ok()) else {
                tracing::error!(%paper, "a version of the answer key does not open");
                return BTreeMap::new();
            };
            for (no, item) in &key.items {
                worths.entry(*no).or_default().push(row.since, item.marks);
            }
        }
        worths
    }
}
