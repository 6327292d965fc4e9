//! Scripts: responses that people mark by hand, under anonymous ids. The scorer reads the decided marks from here, and
//! the ops API lists scripts for markers.
//!
//! A script's id is a keyed hash of the sitting, candidate, item and the response itself, under a key that only
//! coordinators can derive. So markers cannot tell whose script it is, and a mark never applies to a response other
//! than the one that was read: if a changed response arrives, it is a new script.

mod rules;

use std::{collections::BTreeMap, sync::Arc};

use cluster::{keys::cluster_key::ClusterKey, raft::LoadedSitting};
use papers::{AnswerKey, Key, ManualMarks, Marks, manual::Mark, scoring::is_blank};
use protocol::{
    ids::{AttemptKey, CandidateId, ItemNo, SittingId},
    merge::{LatePolicy, MergedAttempt},
    response::Response,
};
use rust_decimal::Decimal;
use state::{MarkerRole, Ruling, ScriptId, SittingAttempts, State};

pub(crate) use self::rules::{ByHand, KeyVersions};
use crate::query::CANDIDATES_AT_ONCE;

const CONTEXT: &str = "pariksha 2026-11 names of scripts";

/// A sitting's hand-marked items, with access to their scripts and marks.
pub(crate) struct Scripts {
    naming: [u8; 32],
    sitting: SittingId,
    attempts: Arc<LoadedSitting>,
    items: BTreeMap<ItemNo, ByHand>,
    /// What every item of the key is worth, for scaling the marks that were given in a review.
    worths: BTreeMap<ItemNo, Marks>,
}

/// A script's id and its candidate. This pairing must never leave the coordinator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Script {
    pub(crate) id: ScriptId,
    pub(crate) candidate: CandidateId,
}

impl Scripts {
    /// Collects the items that `key` leaves to be marked by hand.
    pub(crate) fn new(attempts: &Arc<LoadedSitting>, cluster_key: &ClusterKey, key: &AnswerKey) -> Self {
        let sitting = attempts.sitting();
        let is_by_hand = |item: &papers::ItemKey| matches!(item.key, Key::ByHand);
        let mut items = BTreeMap::new();
        if key.items.values().any(is_by_hand) {
            let versions = attempts.read(|state, _| KeyVersions::of(state, sitting));
            let mut worths = versions.worths(cluster_key);
            for (no, item) in key.items.iter().filter(|(_, item)| is_by_hand(item)) {
                let worths = worths.remove(no).unwrap_or_default();
                let rules = attempts.read(|state, _| ByHand::new(state, (sitting, *no), item.marks, worths));
                items.insert(*no, rules);
            }
        }
        Self {
            naming: cluster_key.derived(CONTEXT),
            sitting,
            attempts: Arc::clone(attempts),
            items,
            worths: key.items.iter().map(|(no, item)| (*no, item.marks)).collect(),
        }
    }

    /// Iterates over the hand-marked items in ascending order.
    pub(crate) fn items(&self) -> impl Iterator<Item = (ItemNo, &ByHand)> {
        self.items.iter().map(|(no, rules)| (*no, rules))
    }

    /// Returns an item's marking rules, or `None` if it is not marked by hand.
    pub(crate) fn item(&self, item: ItemNo) -> Option<&ByHand> {
        self.items.get(&item)
    }

    pub(crate) fn name(&self, candidate: CandidateId, item: ItemNo, response: &Response) -> ScriptId {
        let mut hasher = blake3::Hasher::new_keyed(&self.naming);
        hasher
            .update(&self.sitting.0.to_be_bytes())
            .update(&candidate.0.to_be_bytes())
            .update(&item.0.to_be_bytes())
            .update(response.canonical().as_bytes());
        let mut name = [0; 8];
        hasher.finalize_xof().fill(&mut name);
        ScriptId(u64::from_be_bytes(name))
    }

    /// Returns the marks that people gave to a candidate: the decided marks of scripts, and review marks for answers
    /// that the key cannot judge. All are scaled to what the items are worth under this key.
    pub(crate) fn marks(
        &self,
        state: &State,
        candidate: CandidateId,
        attempt: &MergedAttempt,
        policy: LatePolicy,
    ) -> ManualMarks {
        let of = AttemptKey {
            sitting: self.sitting,
            candidate,
        };
        let reviewed = state.decided_items(of).filter_map(|no| {
            let register = attempt.counting(policy).register(no)?;
            match &state.decision(of, no, register)?.decision.ruling {
                Ruling::Marks(stored) => {
                    Some((no, Mark::parse(stored, |_| None)?.scored(*self.worths.get(&no)?)?))
                }
                Ruling::Answer(_) => None,
            }
        });
        if self.items.is_empty() {
            return reviewed.collect();
        }
        let responses = attempt.responses(policy);
        let decided =
            responses.filter_map(|(no, response)| Some((no, self.mark_of(state, candidate, no, response)?)));
        decided.chain(reviewed).collect()
    }

    /// Returns a script's final mark, or `None` until the markers agree or a moderator has decided.
    pub(crate) fn mark_of(
        &self,
        state: &State,
        candidate: CandidateId,
        item: ItemNo,
        response: &Response,
    ) -> Option<Decimal> {
        let rules = self.items.get(&item)?;
        let held = state.script_marks(self.sitting, item, self.name(candidate, item, response))?;
        rules.marking(held).marks()
    }

    /// Returns an item's scripts sorted by id, which reveals nothing about the candidates. It reads all the sitting's
    /// attempts, so call it on a thread that may block.
    pub(crate) fn of(&self, item: ItemNo, policy: LatePolicy) -> Vec<Script> {
        let candidates = self
            .attempts
            .read(|state, _| state.candidates_of([self.attempts.sitting()]));
        let mut scripts = Vec::new();
        for some in candidates.chunks(CANDIDATES_AT_ONCE) {
            for (script, _) in self.read(some, item, policy) {
                scripts.push(script);
            }
        }
        scripts.sort_unstable();
        scripts
    }

    /// Returns the scripts of `candidates` for an item, each with its response. Blank responses are skipped.
    pub(crate) fn read(
        &self,
        candidates: &[CandidateId],
        item: ItemNo,
        policy: LatePolicy,
    ) -> Vec<(Script, Response)> {
        let response = |attempts: SittingAttempts<'_>, candidate: CandidateId| {
            attempts
                .response(candidate, item, policy)
                .filter(|response| !is_blank(response))
        };
        let given: Vec<(CandidateId, Response)> = self.attempts.read(|_, attempts| {
            let of = |candidate: &CandidateId| Some((*candidate, response(attempts, *candidate)?));
            candidates.iter().filter_map(of).collect()
        });
        let script = |(candidate, response): (CandidateId, Response)| {
            let id = self.name(candidate, item, &response);
            (Script { id, candidate }, response)
        };
        given.into_iter().map(script).collect()
    }
}

pub(crate) fn role(moderate: bool) -> MarkerRole {
    if moderate {
        MarkerRole::Moderator
    } else {
        MarkerRole::Marker
    }
}
