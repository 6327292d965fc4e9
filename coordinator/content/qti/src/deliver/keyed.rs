//! Determines whether an item is scored by its rules or by a person, and its maximum marks.

use protocol::paper::{Item, ItemKind};
use rust_decimal::Decimal;

use super::{
    answered::Answered,
    program_key::{NotScored, ProgramKey},
    reason::Reason,
    worth::{self, SCORE},
};
use crate::{
    evaluate::EvaluationError,
    fault::Faults,
    marks::Marks,
    program::{Program, Remark, Role},
    real::Real,
    value::{BaseType, Cardinality},
    xml::Element,
};

/// The lowest percentage of an item's marks that the correct response may earn, which allows for rounded partial
/// credit: three times 0.33 is 99 %, and seven times 0.14 is 98 %.
const ROUNDED_PERCENT_MIN: i64 = 98;

/// Substrings of the remarks about a valid QTI rule that can never award marks. Such an item is not refused: it is
/// scored as QTI specifies, and a person decides whether to fix it.
const CAUSES: [&str; 5] = [
    "write the greatest first",
    "has its container first",
    "always gives 0",
    "every answer is worth 0",
    "no interaction fills",
];

/// How an item is scored, and its maximum marks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Judged {
    /// The item's scoring rules. `None` if a person marks it.
    pub rules: Option<Box<ProgramKey>>,
    /// The item's maximum marks.
    pub marks: Marks,
}

/// Determines how `item` is scored and its maximum marks, which are also stored in `item`. Refuses rules that are
/// inconsistent with those marks.
pub(super) fn judged(
    program: Program,
    answered: Vec<Answered>,
    item: &mut Item,
    weight: Real,
    root: &Element,
    remarks: &mut Vec<Remark>,
) -> Result<Judged, Faults> {
    let refused = |reason: Reason| Faults::from(reason.at(root.line));
    let stopped = |error: EvaluationError| refused(Reason::Evaluation(error.to_string()));
    let mut remark = |text: String| {
        remarks.push(Remark {
            line: root.line,
            text,
        });
    };
    let has_parts = matches!(item.kind, ItemKind::Parts(_));
    let rules = ProgramKey::new(program, answered, has_parts, weight);
    let maximum = if item.is_marked_by_hand {
        let stated = worth::stated(rules.program()).map_err(stopped)?;
        stated.unwrap_or_else(|| {
            remark(
                "nothing says what it is worth; one mark is taken (declare MAXSCORE to change it)".to_owned(),
            );
            Real::from(1)
        })
    } else {
        check_score(rules.program()).map_err(refused)?;
        let maximum = worth::maximum(rules.program()).map_err(stopped)?;
        maximum.ok_or_else(|| refused(Reason::NoMaximum))?
    };
    let marks: Marks = rules
        .weighed(maximum)
        .and_then(|maximum| maximum.to_string().parse().ok())
        .ok_or_else(|| refused(Reason::BadMaximum(maximum.to_string())))?;
    item.marks = marks.to_string();
    if item.is_marked_by_hand {
        return Ok(Judged { rules: None, marks });
    }
    if let Some(score) = rules.score_without_response().filter(|score| !score.is_zero()) {
        return Err(refused(Reason::ForNothing(score.to_string())));
    }
    let difference = check_key(&rules, marks, remarks).map_err(refused)?;
    remarks.extend(difference.map(|text| Remark {
        line: root.line,
        text,
    }));
    Ok(Judged {
        rules: Some(Box::new(rules)),
        marks,
    })
}

/// Refuses an item whose correct response earns less than its full marks, because the proofreading copy shows the two
/// side by side. Returns a remark instead if the response earns more, if it falls short only through rounded partial
/// credit, or if another remark already names the faulty rule.
fn check_key(rules: &ProgramKey, marks: Marks, remarks: &[Remark]) -> Result<Option<String>, Reason> {
    let earned = match rules.for_key() {
        None => return Ok(None),
        Some(Ok(earned)) => earned,
        Some(Err(NotScored::Form)) => return Err(Reason::KeyBeyondLimits),
        Some(Err(error)) => return Err(Reason::Evaluation(error.to_string())),
    };
    let least = marks.decimal() * Decimal::new(ROUNDED_PERCENT_MIN, 2);
    let difference = Reason::KeyEarns {
        earned: earned.to_string(),
        marks: marks.to_string(),
    };
    let mut remarks = remarks.iter().chain(&rules.program().remarks);
    let has_cause = remarks.any(|remark| CAUSES.iter().any(|cause| remark.text.contains(cause)));
    if earned < least && !has_cause {
        return Err(difference);
    }
    Ok((earned != marks.decimal()).then(|| difference.to_string()))
}

fn check_score(program: &Program) -> Result<(), Reason> {
    let score = program.find(SCORE).map(|(_, variable)| variable);
    let is_number = score.is_some_and(|score| {
        score.role == Role::Outcome
            && score.cardinality == Cardinality::Single
            && score.base.is_some_and(BaseType::is_numeric)
    });
    if is_number { Ok(()) } else { Err(Reason::NoScore) }
}
