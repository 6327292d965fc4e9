//! The reconciliation of a sitting: it checks that the answers which nodes acknowledged equal those merged and scored,
//! and lists every difference.
//!
//! A candidate counts in the district where they are registered or, if they began but the sitting no longer admits
//! them, where they sat. An answer counts in the district of the node that acknowledged it, both in `acknowledged`
//! (counted in the logs' frames) and in `committed` (counted in the merged attempts).

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    ids::{AttemptKey, CandidateId, DistrictId, ItemNo, LogId, NodeId, Sequence, SittingId},
    merge::LatePolicy,
    sitting::Sitting,
};
use serde::{Deserialize, Serialize};

use super::attempt_summary::{AnswerDigests, AttemptSummary, Participation, named};
use crate::{retired::scores::ScoreSetKey, state::State};

const NOT_SCORED: &str = "the sitting has no result until an exam is closed with it";
const OUTDATED: &str = "the scores of the sitting are out of date";

#[derive(Debug, Clone, Serialize, Deserialize, PartialEq, Eq)]
pub struct Reconciliation {
    pub sitting: SittingId,
    /// The sitting's current score set. It is `None` if the sitting is not scored, or is closed: a closed exam's result
    /// is computed from the answer sheets.
    pub scores: Option<ScoreSetKey>,
    /// One entry for each of the sitting's districts, and for any other district that has candidates or answers in it.
    pub districts: Vec<DistrictReconciliation>,
}

#[derive(Debug, Clone, Serialize, Deserialize, PartialEq, Eq, Default)]
pub struct DistrictReconciliation {
    pub district: DistrictId,
    pub registered: u64,
    /// The number of registered candidates who never started.
    pub absent: u64,
    pub started: u64,
    /// The number of candidates who started and handed in.
    pub submitted: u64,
    /// The number of candidates who started and have a score or, once the sitting is closed, an attempt on their answer
    /// sheet.
    pub scored: u64,
    /// The number of answers in the frames of the district's nodes.
    pub acknowledged: u64,
    /// The number of answers from the district's nodes in the merged attempts.
    pub committed: u64,
    /// The discrepancies that a person must look at.
    pub differences: Vec<Difference>,
}

#[derive(Debug, Clone, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct Difference {
    /// The affected candidate, or `None` if the discrepancy concerns no single candidate.
    pub candidate: Option<CandidateId>,
    pub what: String,
}

impl Difference {
    /// Whether this difference only reports that the sitting is not scored, or that its scores are out of date.
    pub fn needs_scoring(&self) -> bool {
        [NOT_SCORED, OUTDATED].contains(&self.what.as_str())
    }
}

impl DistrictReconciliation {
    /// Whether all counts agree and there are no differences.
    pub fn balances(&self) -> bool {
        self.registered == self.absent + self.started
            && self.started == self.submitted
            && self.started == self.scored
            && self.acknowledged == self.committed
            && self.differences.is_empty()
    }

    fn differs(&mut self, candidate: impl Into<Option<CandidateId>>, what: impl Into<String>) {
        self.differences.push(Difference {
            candidate: candidate.into(),
            what: what.into(),
        });
    }
}

impl Reconciliation {
    pub fn balances(&self) -> bool {
        self.districts.iter().all(DistrictReconciliation::balances)
    }

    /// Adds a difference for each log whose records have not all arrived. `heads` has the last sequence of each log,
    /// according to its node's signed checkpoint.
    #[must_use]
    pub fn with_heads(mut self, state: &State, heads: &BTreeMap<LogId, Sequence>) -> Self {
        for (log, head) in heads {
            let missing = head.0.saturating_sub(state.watermark(log).sequence.0);
            let id = district_of_node(state, log.node);
            if let Some(district) = self
                .districts
                .iter_mut()
                .find(|one| missing > 0 && one.district == id)
            {
                district.differs(
                    None,
                    format!("{missing} records of log {log} have not arrived yet"),
                );
                district.differences.sort();
            }
        }
        self
    }

    /// Reports the scores as out of date in every district where somebody started, because one changed mark moves ranks
    /// in all districts.
    pub fn mark_outdated(&mut self) {
        for district in self.districts.iter_mut().filter(|district| district.started > 0) {
            district.differs(None, OUTDATED);
        }
    }
}

/// A reconciliation whose attempts are not yet checked. Checking takes seconds, so it is done in batches, between which
/// the state's lock may be released.
pub struct ReconciliationDraft {
    sitting: SittingId,
    scores: Option<ScoreSetKey>,
    districts: BTreeMap<DistrictId, DistrictReconciliation>,
    unchecked: Vec<(CandidateId, DistrictId)>,
    /// The summaries that a recount computed from the frames. Attempts of a loaded sitting are instead summarised when
    /// they are checked.
    pub(super) recounted: BTreeMap<CandidateId, AttemptSummary>,
}

impl State {
    /// Reconciles a sitting in one step. Returns `None` if the sitting is unknown or evicted.
    pub fn reconcile(&self, sitting: SittingId) -> Option<Reconciliation> {
        Some(self.begin_reconciliation(sitting)?.finish(self))
    }

    /// Begins a reconciliation by counting candidates and answers; both counts must come from the same state. Returns
    /// `None` if the sitting is unknown or evicted. Keep the sitting loaded until the draft is finished.
    pub fn begin_reconciliation(&self, sitting: SittingId) -> Option<ReconciliationDraft> {
        let row = self.sitting(sitting)?;
        self.attempts_of(sitting)?;
        let attempts = self.attempts.of(sitting).into_iter().flatten();
        let participants = attempts.map(|(id, packed)| (*id, Participation::of(packed)));
        let mut draft = ReconciliationDraft::new(self, row);
        draft.count_candidates(self, row, participants.collect());
        Some(draft)
    }
}

impl ReconciliationDraft {
    /// Creates a draft, and counts the answers that the logs contain now.
    pub(super) fn new(state: &State, sitting: &Sitting) -> Self {
        let id = sitting.id;
        let mut draft = Self {
            sitting: id,
            scores: state.retired.scores.current(id).filter(|_| !state.is_closed(id)),
            districts: BTreeMap::new(),
            unchecked: Vec::new(),
            recounted: BTreeMap::new(),
        };
        for district in &sitting.districts {
            draft.district(*district);
        }
        draft.count_logs(state);
        draft
    }

    /// Checks up to `count` attempts. Returns `true` if some remain unchecked.
    pub fn check_attempts(&mut self, state: &State, count: usize) -> bool {
        let (sitting, left) = (self.sitting, self.unchecked.len().saturating_sub(count));
        for (candidate, district) in self.unchecked.split_off(left) {
            let key = AttemptKey { sitting, candidate };
            let loaded = || state.attempts.get(key).map(AttemptSummary::of);
            if let Some(summary) = self.recounted.remove(&candidate).or_else(loaded) {
                self.count_attempt(state, key, district, summary.in_sitting(state, sitting));
            }
        }
        left > 0
    }

    fn district(&mut self, district: DistrictId) -> &mut DistrictReconciliation {
        self.districts
            .entry(district)
            .or_insert_with(|| DistrictReconciliation {
                district,
                ..DistrictReconciliation::default()
            })
    }

    /// Counts the `acknowledged` answers, and reports records that are unreadable or not yet merged.
    fn count_logs(&mut self, state: &State) {
        for (log, folded) in &state.ledger.folded {
            let district = district_of_node(state, log.node);
            let answered = folded.answers_of(self.sitting);
            let takes_part = self.districts.contains_key(&district);
            if answered > 0 {
                self.district(district).acknowledged += answered;
            }
            if folded.unreadable() > 0 && (answered > 0 || takes_part) {
                let what = format!("{} records of log {log} cannot be read", folded.unreadable());
                self.district(district).differs(None, what);
            }
        }
        for (log, watermark, folded) in state
            .ledger
            .unfolded()
            .map(|(log, folded, mark)| (log, mark, folded))
        {
            let district = district_of_node(state, log.node);
            let what = format!(
                "log {log} is held up to sequence {} but merged only up to {folded}",
                watermark.sequence
            );
            self.district(district).differs(None, what);
        }
    }

    /// Counts the `committed` answers, and the registered, started and absent candidates. `participants` must have
    /// every attempt of the sitting.
    pub(super) fn count_candidates(
        &mut self,
        state: &State,
        sitting: &Sitting,
        mut participants: BTreeMap<CandidateId, Participation>,
    ) {
        for (node, answers) in participants.values().flat_map(|one| &one.answers) {
            self.district(district_of_node(state, *node)).committed += u64::from(*answers);
        }
        for (id, candidate) in state.rostered_people(sitting) {
            let attempt = participants.remove(&id);
            let started = attempt.as_ref().is_some_and(|attempt| attempt.has_started);
            // A candidate who began the original sitting or another of its reserves is counted there instead.
            if !started && self.began_another_paper(state, id) {
                continue;
            }
            let district = self.district(candidate.district);
            district.registered += 1;
            if started {
                district.started += 1;
            } else {
                district.absent += 1;
            }
            if attempt.is_some() {
                self.unchecked.push((id, candidate.district));
            }
        }
        for (id, attempt) in &participants {
            if attempt.has_started || attempt.has_items {
                self.count_unrostered(state, *id, attempt);
            }
        }
    }

    /// Whether the candidate began this sitting's original or another of its reserves. It also checks their stored
    /// progress counts, because their attempts may be evicted.
    fn began_another_paper(&self, state: &State, candidate: CandidateId) -> bool {
        let original = state.registry.original_of(self.sitting);
        let papers = state.reserves_of(original).map(|one| one.id).chain([original]);
        papers.filter(|paper| *paper != self.sitting).any(|sitting| {
            let tally = state.attempts.derived.tallies.get(&sitting);
            tally.is_some_and(|tally| tally.stages.begun.contains(candidate.0))
                || state
                    .milestones(AttemptKey { sitting, candidate })
                    .started
                    .is_some()
        })
    }

    /// Counts a candidate who took part although the sitting does not admit them.
    fn count_unrostered(&mut self, state: &State, id: CandidateId, attempt: &Participation) {
        let home = state.person(self.sitting, id).map(|person| person.district);
        let at = attempt
            .answers
            .first()
            .map(|(node, _)| district_of_node(state, *node));
        // A known candidate who has begun keeps the attempt, even if the roster later moved them to another batch or
        // district.
        if let Some(sat_in) = at.or(home).filter(|_| home.is_some() && attempt.has_started) {
            let district = self.district(sat_in);
            district.registered += 1;
            district.started += 1;
            self.unchecked.push((id, sat_in));
            return;
        }
        let district = home.or(at).unwrap_or(DistrictId(0));
        let what = "took part in a sitting that they are not registered for";
        self.district(district).differs(id, what);
    }

    fn count_attempt(
        &mut self,
        state: &State,
        key: AttemptKey,
        district: DistrictId,
        summary: AttemptSummary,
    ) {
        let (id, recorded) = (key.candidate, &summary.recorded);
        let started = recorded.has_started;
        let score = self
            .scores
            .and_then(|set| Some((set.policy, state.retired.scores.get(set, id)?)));
        let is_scored = self.scores.is_some();
        let (decisions, of) = (&state.decisions, (key.sitting, id));
        let on_sheet = state
            .is_closed(key.sitting)
            .then(|| AnswerDigests::on_sheet(state, key, &summary));
        let counted = on_sheet.as_ref().unwrap_or(recorded);
        let counts = self.district(district);
        if !recorded.digests.contains(&counted.digest(LatePolicy::InTimeOnly)) {
            let what = match state.final_hand_in(key) {
                Some(_) => {
                    "has other answers than those of their final hand-in; they do not count by themselves"
                }
                None => "has answers that arrived after the closing; they count only by an exception",
            };
            counts.differs(id, what);
        }
        counts.submitted += u64::from(started && summary.is_submitted);
        match score {
            Some((policy, row)) if started => {
                counts.scored += 1;
                // A review decision also changes the digest, so skip such attempts. The coordinator's check for
                // outdated scores covers them.
                if decisions.items_of(of).next().is_none() && row.digest != counted.digest(policy) {
                    counts.differs(
                        id,
                        "was scored before all answers were in; only an exam's result counts the others",
                    );
                }
            }
            None if on_sheet.is_some() => counts.scored += u64::from(started && counted.has_started),
            None if counted.has_started && is_scored => counts.differs(id, "started but is not scored"),
            Some(_) | None => {}
        }
        let undecided: BTreeSet<ItemNo> = counted
            .disputed
            .iter()
            .filter(|(item, held)| decisions.on((of, *item), held).is_none())
            .map(|(item, _)| *item)
            .collect();
        let later = &counted.with_later_answer;
        if let Some(items) = named(&undecided & later) {
            let what = format!(
                "gave a later answer to question {items} at another exam server; the sheet has both, a person must decide"
            );
            counts.differs(id, what);
        }
        if let Some(items) = named(&undecided - later) {
            let what =
                format!("gave different answers under one number for question {items}; a person must decide");
            counts.differs(id, what);
        }
        let uncounted = summary.uncounted.describe(state, key.sitting, later);
        for what in summary.differences.into_iter().chain(uncounted) {
            counts.differs(id, what);
        }
    }

    /// Checks the remaining attempts, and returns the finished reconciliation.
    pub fn finish(mut self, state: &State) -> Reconciliation {
        self.check_attempts(state, usize::MAX);
        let is_scored = self.scores.is_some() || state.is_closed(self.sitting);
        for district in self.districts.values_mut() {
            if !is_scored && district.started > 0 {
                district.differs(None, NOT_SCORED);
            }
            if district.acknowledged != district.committed {
                let what = format!(
                    "{} answers stand in the logs but {} were merged",
                    district.acknowledged, district.committed
                );
                district.differs(None, what);
            }
            district.differences.sort();
        }
        Reconciliation {
            sitting: self.sitting,
            scores: self.scores,
            districts: self.districts.into_values().collect(),
        }
    }
}

fn district_of_node(state: &State, node: NodeId) -> DistrictId {
    state.node(node).map_or(DistrictId(0), |row| row.district)
}
