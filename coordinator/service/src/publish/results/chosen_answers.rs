//! Checks that officers chose among a sheet's several answers by one rule for the whole exam: always the first answer, or
//! always the last. They choose when the key is known, so a free choice could favour some candidates. Blocks the thread.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{ReviewAnswer, ReviewRow};
use results::Mark;

use super::{stored, view::View};
use crate::{Service, ServiceError, mark::review};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Position {
    First,
    Between,
    Last,
}

struct Choice<'a> {
    mark: &'a Mark,
    position: Position,
    /// Whether the latest final or revised result has the same choice.
    is_declared: bool,
}

/// Returns why no result can be published, if the choices follow no single rule. An examiner decides her test alone.
pub(super) fn blocker(service: &Service, view: &View) -> Result<Option<String>, ServiceError> {
    let exam = view.sheets.exam;
    let mut chosen = BTreeMap::<_, Vec<&Mark>>::new();
    for mark in view.inputs.marks.iter().filter(|one| one.ruling.answer.is_some()) {
        chosen.entry(mark.sitting).or_default().push(mark);
    }
    if chosen.is_empty() || service.centre.read(|state| state.is_examiners_exam(Some(exam))) {
        return Ok(None);
    }
    let declared = stored::last_final(service, exam).map(|row| stored::read(service, exam, &row));
    let declared = declared.transpose()?;
    let mut choices = Vec::new();
    for (sitting, marks) in chosen {
        let candidates: BTreeSet<_> = marks.iter().map(|one| one.candidate).collect();
        let rows = review::disputes(service, sitting, candidates)?;
        let rows: BTreeMap<_, &ReviewRow> = rows.iter().map(|row| ((row.candidate, row.item), row)).collect();
        choices.extend(marks.into_iter().filter_map(|mark| {
            let row = rows.get(&(mark.candidate, mark.item))?;
            let mut earlier = declared
                .iter()
                .flat_map(|one| one.inputs.marks_of(mark.candidate, sitting));
            Some(Choice {
                mark,
                position: position(&row.answers, mark.ruling.answer?.into()),
                is_declared: earlier
                    .any(|one| (one.item, one.ruling.answer) == (mark.item, mark.ruling.answer)),
            })
        }));
    }
    Ok(contradiction(choices))
}

/// Orders the answers as officers see them: the one that was handed in comes first, and the others follow by time.
fn position(answers: &[ReviewAnswer], chosen: usize) -> Position {
    let mut order: Vec<_> = (0..answers.len()).collect();
    order.sort_by_key(|index| (!answers[*index].handed_in, answers[*index].at));
    if order.first() == Some(&chosen) {
        Position::First
    } else if order.last() == Some(&chosen) {
        Position::Last
    } else {
        Position::Between
    }
}

fn contradiction(mut choices: Vec<Choice<'_>>) -> Option<String> {
    // Version 0.8.0 may have declared a result by no single rule. Those marks need not change.
    let declared = choices
        .iter()
        .filter(|one| one.is_declared)
        .map(|one| one.position);
    if !is_one_rule(declared) {
        choices.retain(|one| !one.is_declared);
    }
    if is_one_rule(choices.iter().map(|one| one.position)) {
        return None;
    }
    let kinds = [
        (Position::First, "the first answer"),
        (Position::Between, "an answer in between"),
        (Position::Last, "the last answer"),
    ];
    let each = kinds.into_iter().filter_map(|(position, words)| {
        let mut same = choices.iter().filter(|one| one.position == position);
        let Mark {
            candidate,
            sitting,
            item,
            ..
        } = same.next()?.mark;
        let more = match same.count() {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        Some(format!(
            "{words} for candidate {candidate} (sitting {sitting}, question {item}){more}"
        ))
    });
    Some(format!(
        "answers under review were decided by no single rule: {}; choose the first for everybody, or the last, and give an order where one person's case differs",
        each.collect::<Vec<_>>().join(", but ")
    ))
}

fn is_one_rule(positions: impl Iterator<Item = Position>) -> bool {
    let all: BTreeSet<_> = positions.collect();
    all.len() <= 1 && !all.contains(&Position::Between)
}

#[cfg(test)]
mod tests {
    use protocol::ids::{CandidateId, ItemNo, SittingId};

    use super::{
        Position::{Between, First, Last},
        *,
    };

    #[test]
    fn new_choices_follow_the_declared_rule_if_there_was_one() {
        let mark = &Mark {
            candidate: CandidateId(1),
            sitting: SittingId(1),
            item: ItemNo(1),
            ruling: results::Ruling::default(),
            was: None,
        };
        let is_blocked = |declared: &[Position], new: &[Position]| {
            let all = declared
                .iter()
                .map(|one| (*one, true))
                .chain(new.iter().map(|one| (*one, false)));
            let choices = all.map(|(position, is_declared)| Choice {
                mark,
                position,
                is_declared,
            });
            contradiction(choices.collect()).is_some()
        };
        assert!(is_blocked(&[], &[Between]) && is_blocked(&[First], &[Last]));
        assert!(is_blocked(&[First, Last], &[First, Last]));
        assert!(!is_blocked(&[Last], &[Last]) && !is_blocked(&[First, Last], &[Last]));
    }
}
