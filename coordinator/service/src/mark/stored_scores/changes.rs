//! Reports what a rescoring changed: whose total differs from the previous scores, and why.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{CHANGES_NAMED_MAX, MarksChange, ScoreWarning, WarningKind};
use papers::{ItemKey, Key, scoring::decode_items};
use protocol::{
    ids::{AttemptKey, CandidateId, ItemNo, SittingId},
    merge::LatePolicy,
};
use rust_decimal::Decimal;
use state::{ScoreRow, ScoreSetKey, State};

use crate::{
    Service, ServiceError,
    mark::scoring::{score_pages, scorer},
    query::CANDIDATES_AT_ONCE,
};

/// The scores that were current when the rescoring began. Their rows are copied, because the rescoring may overwrite
/// the same set.
pub(super) struct Before {
    sitting: SittingId,
    set: Option<ScoreSetKey>,
    rows: BTreeMap<CandidateId, ScoreRow>,
}

impl Before {
    pub(super) fn of(service: &Service, sitting: SittingId) -> Result<Self, ServiceError> {
        let set = service.centre.read(|state| state.current_scores(sitting));
        let mut rows = BTreeMap::new();
        if let Some(set) = set {
            let scored = score_pages::pages(&service.centre, set, CANDIDATES_AT_ONCE)?.flatten();
            rows.extend(scored.map(|row| (row.candidate, row)));
        }
        Ok(Self { sitting, set, rows })
    }

    /// Returns a warning if the previous scores counted late answers and `policy` does not.
    pub(super) fn late_answers_dropped(&self, policy: LatePolicy) -> Option<ScoreWarning> {
        let text = "the scores that stood until now counted late answers, and these do not";
        (self.set?.policy == LatePolicy::CountLate && policy == LatePolicy::InTimeOnly)
            .then(|| ScoreWarning::new(WarningKind::Policy, text))
    }

    /// Returns the number of totals that have changed, and details of the first few. If there were no previous scores,
    /// nothing counts as changed.
    pub(super) fn compared(self, service: &Service) -> Result<(u64, Vec<MarksChange>), ServiceError> {
        let now = service.centre.read(|state| state.current_scores(self.sitting));
        let (Some(before), Some(now)) = (self.set, now) else {
            return Ok((0, Vec::new()));
        };
        let key =
            |version| scorer::answer_key(&service.centre, &service.cluster_key, self.sitting, Some(version));
        let (old, _) = key(before.key_version)?;
        let (new, _) = key(now.key_version)?;
        let reasons = Reasons {
            before,
            now,
            old: old.items,
            new: new.items,
        };
        let (mut count, mut changes) = (0, Vec::new());
        for row in score_pages::pages(&service.centre, now, CANDIDATES_AT_ONCE)?.flatten() {
            let held = self.rows.get(&row.candidate);
            if held.is_some_and(|held| is_same(&held.total, &row.total)) {
                continue;
            }
            count += 1;
            if changes.len() < CHANGES_NAMED_MAX {
                let attempt = AttemptKey {
                    sitting: self.sitting,
                    candidate: row.candidate,
                };
                let decided: Vec<ItemNo> = service
                    .centre
                    .read(|state| state.decided_items(attempt).collect());
                let why = reasons.of(held, &row, &decided);
                changes.push(
                    service
                        .centre
                        .read(|state| change(state, self.sitting, held, &row, why)),
                );
            }
        }
        Ok((count, changes))
    }
}

fn is_same(one: &str, other: &str) -> bool {
    let number = |text: &str| text.parse::<Decimal>().ok();
    one == other || (number(one).is_some() && number(one) == number(other))
}

fn change(
    state: &State,
    sitting: SittingId,
    held: Option<&ScoreRow>,
    row: &ScoreRow,
    why: String,
) -> MarksChange {
    let candidate = state.person(sitting, row.candidate);
    MarksChange {
        candidate: row.candidate,
        roll: candidate.map_or_default(|one| one.roll.to_owned()),
        name: candidate.map_or_default(|one| one.name.to_owned()),
        from: held.map(|held| held.total.clone()),
        to: row.total.clone(),
        why,
    }
}

/// Explains changed marks, from the keys and policies of the old and the new scores.
struct Reasons {
    before: ScoreSetKey,
    now: ScoreSetKey,
    old: BTreeMap<ItemNo, ItemKey>,
    new: BTreeMap<ItemNo, ItemKey>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Reason {
    Key,
    People,
    Decision,
    Answers,
    Exactness,
}

impl Reasons {
    /// Lists all the reasons why a candidate's total changed.
    fn of(&self, held: Option<&ScoreRow>, row: &ScoreRow, decided: &[ItemNo]) -> String {
        let Some(held) = held else {
            return "not scored before".to_owned();
        };
        let items = |row: &ScoreRow| decode_items(&row.items).unwrap_or_default();
        let (old, new) = (items(held), items(row));
        let differing = new.iter().filter(|(no, item)| old.get(no) != Some(item));
        let has_other_answers = held.digest != row.digest;
        let reasons: BTreeSet<Reason> = differing
            .map(|(no, _)| self.of_item(*no, has_other_answers, decided))
            .collect();
        let words: Vec<String> = reasons.into_iter().map(|reason| self.words(reason)).collect();
        if words.is_empty() {
            return self.words(Reason::Exactness);
        }
        words.join("; ")
    }

    fn of_item(&self, no: ItemNo, has_other_answers: bool, decided: &[ItemNo]) -> Reason {
        let key = self.new.get(&no);
        let is_by_hand = key.is_some_and(|item| matches!(item.key, Key::ByHand));
        let is_decided = decided.contains(&no) && self.before.policy == self.now.policy;
        if self.old.get(&no) != key {
            Reason::Key
        } else if is_decided && (has_other_answers || !is_by_hand) {
            Reason::Decision
        } else if is_by_hand {
            Reason::People
        } else if has_other_answers {
            Reason::Answers
        } else {
            Reason::Exactness
        }
    }

    fn words(&self, reason: Reason) -> String {
        let (before, now) = (self.before, self.now);
        match reason {
            Reason::Key => format!(
                "the answer key, version {} instead of {}",
                now.key_version, before.key_version
            ),
            Reason::People => "marks that people gave".to_owned(),
            Reason::Decision => "a decision on an answer under review".to_owned(),
            Reason::Answers if before.policy == now.policy => {
                "other answers count now: more arrived, or time was given".to_owned()
            }
            Reason::Answers => "late answers count otherwise than before".to_owned(),
            Reason::Exactness => {
                "this version compares typed answers, or adds shares up, more exactly (docs/reference/scoring.md)"
                    .to_owned()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use papers::{ItemScore, Verdict};
    use protocol::{hash::Hash, ids::KeyVersion};

    use super::*;

    fn item(marks: &str) -> ItemKey {
        ItemKey {
            key: Key::ByHand,
            marks: marks.parse().unwrap(),
            penalty: "0".parse().unwrap(),
            also: Vec::new(),
            standing: papers::answer_key::ItemStatus::Counts,
        }
    }

    fn row(digest: u8, marks: [i64; 2]) -> ScoreRow {
        let items: BTreeMap<ItemNo, ItemScore> = (1..)
            .map(ItemNo)
            .zip(marks.map(|marks| ItemScore {
                marks: marks.into(),
                verdict: Verdict::Partial,
            }))
            .collect();
        ScoreRow {
            candidate: CandidateId(1),
            total: String::new(),
            max: String::new(),
            digest: Hash([digest; 32]),
            right: 0,
            wrong: 0,
            omitted: 0,
            review: 0,
            items: protocol::codec::encode(&items).unwrap().into(),
        }
    }

    #[test]
    fn each_reason_is_named_and_no_other() {
        let set = |version| ScoreSetKey {
            sitting: SittingId(1),
            key_version: KeyVersion(version),
            policy: LatePolicy::InTimeOnly,
        };
        let one = ItemKey {
            key: Key::Choice(protocol::ids::OptionId(1)),
            ..item("5")
        };
        let reasons = Reasons {
            before: set(1),
            now: set(2),
            old: [(ItemNo(1), one.clone()), (ItemNo(2), item("5"))].into(),
            new: [(ItemNo(1), item("4")), (ItemNo(2), item("5"))].into(),
        };
        let held = row(1, [0, 0]);
        let key = "the answer key, version 2 instead of 1";
        let people = "marks that people gave";
        let of = |row: ScoreRow| reasons.of(Some(&held), &row, &[]);
        assert_eq!(of(row(1, [4, 0])), key);
        assert_eq!(of(row(1, [0, 3])), people);
        assert_eq!(of(row(1, [4, 3])), format!("{key}; {people}"));
        let same = Reasons {
            new: [(ItemNo(1), one.clone())].into(),
            old: [(ItemNo(1), one)].into(),
            ..reasons
        };
        assert!(
            same.of(Some(&held), &row(2, [4, 0]), &[])
                .contains("other answers")
        );
        assert!(
            same.of(Some(&held), &row(1, [4, 0]), &[])
                .contains("more exactly")
        );
        assert!(
            same.of(Some(&held), &row(2, [4, 0]), &[ItemNo(1)])
                .contains("a decision")
        );
    }
}
