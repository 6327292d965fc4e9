//! Rescores a sitting in memory, and reports whose stored row differs and why.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{ScoreWarning, WarningKind};
use papers::{AnswerKey, ItemScore, Key, Verdict, plural, scoring::decode_items};
use protocol::ids::{AttemptKey, ItemNo};
use state::{ScoreInputs, ScoreRow, ScoreSetKey, State};

use super::affected::Affected;
use crate::{
    mark::scoring::scorer::{ScoreError, Scorer},
    query::CANDIDATES_AT_ONCE,
};

/// The outcome of comparing a stored set with a fresh scoring.
#[derive(Debug, Clone, Default)]
pub(super) struct Findings {
    differing: BTreeMap<Cause, Affected>,
    /// The number of attempts that are not handed in.
    open: u32,
    unregistered: Affected,
}

/// Why a row differs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    Answers,
    Marks,
    Tolerance,
    Decisions,
    Rules,
    /// The attempt was reopened after its hand-in, although its row may not have changed yet.
    Reopened,
}

/// Infers the causes of a difference from the inputs that are known to have changed.
struct Diagnosis<'a> {
    key: &'a AnswerKey,
    /// The inputs when the set was scored, or `None` if the set has no record.
    recorded: Option<ScoreInputs>,
    now: ScoreInputs,
}

pub(super) fn findings(
    scorer: &Scorer,
    set: ScoreSetKey,
    recorded: Option<ScoreInputs>,
    now: ScoreInputs,
) -> Result<Findings, ScoreError> {
    let key = scorer.key();
    let diagnosis = Diagnosis { key, recorded, now };
    let mut findings = Findings::default();
    for candidates in scorer.candidates().chunks(CANDIDATES_AT_ONCE) {
        let batch = scorer.score(candidates)?;
        findings.open += batch.open;
        for candidate in batch.unregistered {
            findings.unregistered.add(candidate);
        }
        for candidate in batch.reopened {
            findings
                .differing
                .entry(Cause::Reopened)
                .or_default()
                .add(candidate);
        }
        for fresh in &batch.rows {
            let Some((stored, has_decisions)) = scorer.read(|state| differing(state, set, fresh)) else {
                continue;
            };
            for cause in diagnosis.causes(stored.as_ref(), fresh, has_decisions) {
                findings.differing.entry(cause).or_default().add(fresh.candidate);
            }
        }
    }
    Ok(findings)
}

/// Returns `None` if the stored row equals `fresh`. Otherwise returns the stored row, if any, and whether the attempt
/// has review decisions.
fn differing(state: &State, set: ScoreSetKey, fresh: &ScoreRow) -> Option<(Option<ScoreRow>, bool)> {
    let attempt = AttemptKey {
        sitting: set.sitting,
        candidate: fresh.candidate,
    };
    let stored = state.score(set, fresh.candidate);
    (stored != Some(fresh)).then(|| (stored.cloned(), state.decided_items(attempt).next().is_some()))
}

impl Diagnosis<'_> {
    /// Returns why the stored and the fresh row differ. The result is empty if they differ only in their stored
    /// precision.
    fn causes(&self, stored: Option<&ScoreRow>, fresh: &ScoreRow, has_decisions: bool) -> BTreeSet<Cause> {
        let Some(stored) = stored else {
            return [Cause::Answers].into();
        };
        let [before, after] = [stored, fresh].map(|row| decode_items(&row.items).unwrap_or_default());
        let shown = |item: Option<&ItemScore>| item.map(|item| (item.verdict, item.marks_text()));
        let changed: Vec<&ItemNo> = after
            .keys()
            .filter(|no| shown(before.get(no)) != shown(after.get(no)))
            .collect();
        let is_by_hand = |no: &&ItemNo| self.key.items.get(no).is_some_and(|item| item.key == Key::ByHand);
        let is_under_review = |items: &BTreeMap<ItemNo, ItemScore>, no: &ItemNo| {
            items.get(no).is_some_and(|item| item.verdict == Verdict::Review)
        };
        // Answers under review are not part of the digest.
        let has_other_answers = stored.digest != fresh.digest
            || changed
                .iter()
                .any(|no| !is_by_hand(no) && is_under_review(&before, no) != is_under_review(&after, no));
        let is_other =
            |read: fn(&ScoreInputs) -> u64| self.recorded.is_none_or(|then| read(&then) != read(&self.now));
        let mut causes = BTreeSet::new();
        if has_decisions && is_other(|inputs| inputs.decisions) && (has_other_answers || !changed.is_empty())
        {
            causes.insert(Cause::Decisions);
        } else if has_other_answers {
            causes.insert(Cause::Answers);
        }
        if changed.iter().any(is_by_hand) {
            if self
                .recorded
                .is_some_and(|then| then.tolerances != self.now.tolerances)
            {
                causes.insert(Cause::Tolerance);
            }
            if is_other(|inputs| inputs.marks) {
                causes.insert(Cause::Marks);
            }
            if causes.is_empty() {
                causes.insert(Cause::Answers);
            }
        }
        if causes.is_empty() && (!changed.is_empty() || stored.total != fresh.total) {
            causes.insert(Cause::Rules);
        }
        causes
    }
}

impl Findings {
    /// Returns the findings for a set whose inputs have not changed. `open` is the recorded number of open attempts.
    pub(super) fn unchanged(open: u32) -> Self {
        Self {
            open,
            ..Self::default()
        }
    }

    /// Returns `false` while there are unregistered candidates. A roster import could give them a score, and the roster
    /// is not part of the [`ScoreInputs`].
    pub(super) fn is_cacheable(&self) -> bool {
        self.unregistered.any().is_none()
    }

    pub(super) fn warnings(&self) -> impl Iterator<Item = ScoreWarning> + use<> {
        let differing = self.differing.iter().map(|(cause, who)| cause.warning(who));
        let open = match self.open {
            0 => None,
            open => Some(format!(
                "{} not handed in yet, and {} answers so far",
                plural::counted(open, "exam is", "exams are"),
                plural::form(open, "is scored by its", "are scored by their")
            )),
        };
        let unregistered = self.unregistered.any().map(|who| {
            let text = format!("the roster lacks {who}, whose answers have no score");
            ScoreWarning::new(WarningKind::Unregistered, text)
        });
        let open = open.map(|text| ScoreWarning::new(WarningKind::Open, text));
        differing
            .chain(open)
            .chain(unregistered)
            .collect::<Vec<_>>()
            .into_iter()
    }
}

impl Cause {
    fn warning(self, who: &Affected) -> ScoreWarning {
        let (kind, text) = match self {
            Self::Answers => (WarningKind::Answers, format!("more answers arrived for {who}")),
            Self::Reopened => (
                WarningKind::Answers,
                format!(
                    "an exam that was opened again went on for {who}, and is not handed in yet. Wait for that"
                ),
            ),
            Self::Marks => (WarningKind::Marks, format!("marks by people changed for {who}")),
            Self::Tolerance => (
                WarningKind::Tolerance,
                format!("a new tolerance changed marks for {who}"),
            ),
            Self::Decisions => (
                WarningKind::Decisions,
                format!("an answer under review was decided for {who}"),
            ),
            Self::Rules => (
                WarningKind::Rules,
                format!("an earlier version scored it, and this one gives other marks to {who}"),
            ),
        };
        ScoreWarning::new(kind, text)
    }
}
