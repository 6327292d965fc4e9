//! The reconciliation of a sitting: does what the nodes acknowledged equal what was merged and what was scored; and
//! every difference by name.
//!
//! Candidates count in the district they are registered in; answers in the district whose node acknowledged them, on
//! both sides: `acknowledged` is counted in the logs' frames, `committed` in the merged attempts.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    ids::{AttemptKey, CandidateId, DistrictId, ItemNo, LogId, NodeId, Sequence, SittingId},
    merge::{LatePolicy, MergedAttempt},
    sitting::Sitting,
};
use serde::{Deserialize, Serialize};

use crate::{
    state::State,
    tables::{attempt::PackedAttempt, scores::ScoreSetKey},
};

const NOT_SCORED: &str = "the sitting is not scored yet";
const OUTDATED: &str = "the scores of the sitting are out of date";

/// A sitting's reconciliation.
#[derive(Debug, Clone, Serialize, Deserialize, PartialEq, Eq)]
pub struct Reconciliation {
    /// The sitting that was reconciled.
    pub sitting: SittingId,
    /// The scores that stand, if it is scored. A closed sitting needs none: its exam's result follows from the sheets.
    pub scores: Option<ScoreSetKey>,
    /// By district: those of the sitting and any other that has a part in it.
    pub districts: Vec<DistrictReconciliation>,
}

/// One district's part.
#[derive(Debug, Clone, Serialize, Deserialize, PartialEq, Eq, Default)]
pub struct DistrictReconciliation {
    /// The district whose candidates are counted here.
    pub district: DistrictId,
    /// Candidates that the sitting is for.
    pub registered: u64,
    /// Those that never started.
    pub absent: u64,
    /// Those that started.
    pub started: u64,
    /// Those that handed in.
    pub submitted: u64,
    /// Those that started and have a score or, once the sitting is closed, an attempt on their sheet.
    pub scored: u64,
    /// Answers in the frames of the district's nodes.
    pub acknowledged: u64,
    /// Answers of the district's nodes in merged attempts.
    pub committed: u64,
    /// Everything that a person must look at.
    pub differences: Vec<Difference>,
}

/// Something that does not fit.
#[derive(Debug, Clone, Serialize, Deserialize, PartialEq, Eq, PartialOrd, Ord)]
pub struct Difference {
    /// Whose; `None` where no candidate can be named.
    pub candidate: Option<CandidateId>,
    /// What, in a sentence.
    pub what: String,
}

impl Difference {
    /// Whether it only says that the sitting as a whole must be scored.
    pub fn needs_scoring(&self) -> bool {
        [NOT_SCORED, OUTDATED].contains(&self.what.as_str())
    }
}

impl DistrictReconciliation {
    /// Whether everything fits.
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
    /// Whether everything fits in every district.
    pub fn balances(&self) -> bool {
        self.districts.iter().all(DistrictReconciliation::balances)
    }

    /// Adds what has not arrived yet, by how far the nodes say in their signed checkpoints that their logs go.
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

    /// Adds the difference that the scores are out of date to each district in which somebody sat: one changed mark moves ranks in all.
    pub fn mark_outdated(&mut self) {
        for district in self.districts.iter_mut().filter(|district| district.started > 0) {
            district.differs(None, OUTDATED);
        }
    }
}

/// A reconciliation whose attempts are still to be checked. That takes 20 s for 272,000, so the state may be unlocked in between.
pub struct ReconciliationDraft {
    sitting: SittingId,
    scores: Option<ScoreSetKey>,
    districts: BTreeMap<DistrictId, DistrictReconciliation>,
    unchecked: Vec<(CandidateId, DistrictId)>,
}

impl State {
    /// The reconciliation of a sitting from what the centre holds; `None` for an unknown sitting, and for an evicted one.
    pub fn reconcile(&self, sitting: SittingId) -> Option<Reconciliation> {
        Some(self.begin_reconciliation(sitting)?.finish(self))
    }

    /// Counts candidates and answers, which must agree at one moment. Keep the sitting loaded until the draft is finished.
    pub fn begin_reconciliation(&self, sitting: SittingId) -> Option<ReconciliationDraft> {
        let row = self.sitting(sitting)?;
        self.attempts_of(sitting)?;
        let mut draft = ReconciliationDraft {
            sitting,
            scores: self.scores.current(sitting).filter(|_| !self.is_closed(sitting)),
            districts: BTreeMap::new(),
            unchecked: Vec::new(),
        };
        row.districts.iter().for_each(|district| {
            draft.district(*district);
        });
        draft.count_logs(self);
        draft.count_rostered(self, row);
        draft.count_others(self, row);
        Some(draft)
    }
}

impl ReconciliationDraft {
    /// Checks up to `count` attempts, and says whether any are left.
    pub fn check_attempts(&mut self, state: &State, count: usize) -> bool {
        let (sitting, left) = (self.sitting, self.unchecked.len().saturating_sub(count));
        for (candidate, district) in self.unchecked.split_off(left) {
            if let Some(attempt) = state.attempts.get(AttemptKey { sitting, candidate }) {
                self.count_attempt(state, candidate, district, attempt);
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

    /// The acknowledged side, and what could not be read.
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

    fn count_rostered(&mut self, state: &State, sitting: &Sitting) {
        for (id, candidate) in state.rostered_people(sitting) {
            let attempt = state.attempts.get(AttemptKey {
                sitting: self.sitting,
                candidate: id,
            });
            let started = attempt.is_some_and(|attempt| attempt.remainder().started.is_some());
            // They count under the paper that they began on.
            if !started
                && state
                    .begun_on_any_paper(state.terms(sitting, candidate.district).original, id)
                    .is_some()
            {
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
    }

    /// The committed side, and attempts of candidates that the sitting is not for.
    fn count_others(&mut self, state: &State, sitting: &Sitting) {
        let rostered: BTreeSet<CandidateId> = state.rostered_people(sitting).map(|(id, _)| id).collect();
        for (&id, attempt) in state.attempts.of(self.sitting).into_iter().flatten() {
            for (node, answers) in attempt.answers() {
                let district = district_of_node(state, node);
                self.district(district).committed += u64::from(answers);
            }
            let took_part = attempt.remainder().started.is_some() || attempt.has_items();
            if took_part && !rostered.contains(&id) {
                let home = state.person(self.sitting, id).map(|person| person.district);
                let at = attempt
                    .answers()
                    .next()
                    .map(|(node, _)| district_of_node(state, node));
                // Who has begun keeps the exam, whatever the roster said later: of another batch, of another district.
                if let Some(sat_in) = at
                    .or(home)
                    .filter(|_| home.is_some() && attempt.remainder().started.is_some())
                {
                    let district = self.district(sat_in);
                    district.registered += 1;
                    district.started += 1;
                    self.unchecked.push((id, sat_in));
                    continue;
                }
                let district = home.or(at).unwrap_or(DistrictId(0));
                let what = "took part in a sitting that they are not registered for";
                self.district(district).differs(id, what);
            }
        }
    }

    fn count_attempt(
        &mut self,
        state: &State,
        id: CandidateId,
        district: DistrictId,
        packed: &PackedAttempt,
    ) {
        let attempt = packed.unpack();
        let started = attempt.started.is_some();
        let score = self
            .scores
            .and_then(|key| Some((key.policy, state.scores.get(key, id)?)));
        let is_scored = self.scores.is_some();
        let (decisions, of) = (&state.decisions, (self.sitting, id));
        let key = AttemptKey {
            sitting: self.sitting,
            candidate: id,
        };
        let on_sheet = state
            .is_closed(key.sitting)
            .then(|| state.attempt_on_sheet(key).unwrap_or_default());
        let counted = on_sheet.as_ref().unwrap_or(&attempt);
        let counts = self.district(district);
        let digests = || [LatePolicy::InTimeOnly, LatePolicy::CountLate].map(|policy| attempt.digest(policy));
        if on_sheet
            .as_ref()
            .is_some_and(|sheet| !digests().contains(&sheet.digest(LatePolicy::InTimeOnly)))
        {
            counts.differs(
                id,
                "has answers that arrived after the closing; they count only by an exception",
            );
        }
        if !started && !attempt.items.is_empty() {
            counts.differs(id, "has answers but no start");
        }
        if let Some(submitted) = attempt.submission() {
            counts.submitted += u64::from(started);
            let is_known = attempt.handed_in().is_some();
            if !is_known && submitted.submission.digest != attempt.digest(LatePolicy::InTimeOnly) {
                counts.differs(
                    id,
                    "handed in other responses (by the receipt's digest) than were merged",
                );
            }
        } else if started {
            counts.differs(id, "started but has not handed in");
        }
        match score {
            Some((policy, row)) if started => {
                counts.scored += 1;
                // After a decision the digest may differ for that reason: the coordinator's staleness check says which.
                if decisions.items_of(of).next().is_none() && row.digest != counted.digest(policy) {
                    counts.differs(id, score_again(policy));
                }
            }
            None if on_sheet.is_some() => counts.scored += u64::from(started && counted.started.is_some()),
            None if counted.started.is_some() && is_scored => counts.differs(id, "started but is not scored"),
            Some(_) | None => {}
        }
        let is_undecided = |item: &ItemNo| {
            let policies = [LatePolicy::InTimeOnly, LatePolicy::CountLate].into_iter();
            let mut registers = policies.filter_map(|policy| counted.counting(policy).register(*item));
            registers.any(|held| held.decided().is_none() && decisions.on((of, *item), held).is_none())
        };
        if let Some(items) = named(counted.under_review().filter(is_undecided)) {
            let what =
                format!("gave different answers under one number for question {items}; a person must decide");
            counts.differs(id, what);
        }
        for what in uncounted(&attempt) {
            counts.differs(id, what);
        }
    }

    /// Checks the attempts that are left, and sums up.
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

fn score_again(policy: LatePolicy) -> &'static str {
    match policy {
        LatePolicy::InTimeOnly => "was scored before all answers were in; score the sitting again",
        LatePolicy::CountLate => {
            "was scored before all answers were in; score the sitting again, counting late answers as before"
        }
    }
}

/// Answers that are kept and do not count by themselves, a sentence for each reason.
fn uncounted(attempt: &MergedAttempt) -> impl Iterator<Item = String> {
    let aside = attempt.set_aside();
    let after = named(aside.after)
        .map(|items| format!("answered question {items} after handing in; what was handed in counts"));
    let before = named(aside.before).map(|items| {
        format!(
            "answered question {items} otherwise on a device that was out of reach when they handed in; \
             what was handed in counts, a person must look"
        )
    });
    let overtaken = named(attempt.overtaken()).map(|items| {
        format!(
            "answered question {items} otherwise on an earlier device, which came back after the exam had ended; \
             that answer does not count, a person must look"
        )
    });
    [after, before, overtaken].into_iter().flatten()
}

/// Items as a list; `None` where there are none.
fn named(items: impl IntoIterator<Item = ItemNo>) -> Option<String> {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    (!items.is_empty()).then(|| items.join(", "))
}
