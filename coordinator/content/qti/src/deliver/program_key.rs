//! The key of a QTI item: its compiled rules, and the mapping from a response to their input. It is created by the
//! import, stored with the answer key, and run at scoring. It contains the correct responses, so none of it may appear
//! in a paper, a log line or `Debug` output.

use std::fmt;

use protocol::{outline::ResponseKind, response::Response};
use rust_decimal::{Decimal, RoundingStrategy};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value as Json};

use super::{
    answered::{Answered, BeyondLimits},
    file_names::FileNames,
    worth::{SCORE, best_of},
};
use crate::{
    evaluate::{EvaluationError, evaluate},
    marks::MARKS_MAX,
    program::Program,
    real::Real,
    responses::Responses,
    value::{Scalar, Value},
};

/// The maximum number of decimal places in a score. Recurring decimals such as a third are rounded to this, with halves
/// away from zero.
pub const SCORE_PLACES_MAX: u32 = 14;

/// The compiled scoring rules of one QTI item.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct ProgramKey {
    /// The item's compiled response processing.
    program: Program,
    /// The response mapping of the item's only interaction, or of each part.
    answered: Vec<Answered>,
    has_parts: bool,
    /// The item's weight in its test.
    weight: Real,
}

/// `Eq` is sound because all numbers in a program are finite, so none is NaN.
impl Eq for ProgramKey {}

/// Why a response was not scored. A person must review it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotScored {
    /// The response has a form that the exam page would never send for this item.
    #[error("the response is of another form than the item takes, or beyond its limits")]
    Form,
    /// Evaluating the rules failed.
    #[error("{0}")]
    Evaluation(#[from] EvaluationError),
    /// The rules produced a score outside the valid range of marks.
    #[error("the rules gave a score beyond 1000 marks")]
    BeyondMarks,
}

impl From<BeyondLimits> for NotScored {
    fn from(_: BeyondLimits) -> Self {
        Self::Form
    }
}

impl ProgramKey {
    pub(super) fn new(program: Program, answered: Vec<Answered>, has_parts: bool, weight: Real) -> Self {
        Self {
            program,
            answered,
            has_parts,
            weight,
        }
    }

    #[cfg(test)]
    pub(super) fn answered(&self) -> &[Answered] {
        &self.answered
    }

    pub(super) fn program(&self) -> &Program {
        &self.program
    }

    /// Returns the source file's names for the item's choices. `None` for an item with parts or without choices.
    pub fn names(&self) -> Option<FileNames> {
        match (self.has_parts, &self.answered[..]) {
            (false, [answered]) => answered.names(),
            _ => None,
        }
    }

    /// Returns, for each interaction, the source file's names for its choices and the values that the file declares
    /// correct.
    pub fn correct(&self) -> Vec<(Option<FileNames>, Vec<Scalar>)> {
        let correct = |answered: &Answered| {
            let variable = self
                .program
                .find(&answered.variable)
                .map(|(_, variable)| variable);
            let best = variable.map_or_default(best_of);
            (answered.names(), best.members().to_vec())
        };
        self.answered.iter().map(correct).collect()
    }

    /// Scores the correct response that the proofreading copy shows. Returns `None` if some part has no correct
    /// response to show.
    pub(super) fn for_key(&self) -> Option<Result<Decimal, NotScored>> {
        let mut given = Map::new();
        for one in &self.answered {
            let (_, variable) = self.program.find(&one.variable)?;
            let key = best_of(variable);
            if key.is_null() {
                return None;
            }
            // Check the limits only for a declared correct response. The best values of a mapping may be alternatives,
            // which nobody gives all at once.
            if !variable.correct.is_null() && !one.admits(key.members()) {
                return Some(Err(NotScored::Form));
            }
            let members = key.members().iter().map(|member| Json::from(member.to_string()));
            put(&mut given, one, members.collect());
        }
        Some(self.score(&Responses::from_json(&self.program, &given)))
    }

    /// Returns the score that the rules award when nothing is answered.
    pub(super) fn score_without_response(&self) -> Option<Decimal> {
        let mut given = Map::new();
        for one in &self.answered {
            put(&mut given, one, Json::Null);
        }
        let responses = Responses::from_json(&self.program, &given);
        let outcomes = evaluate(&self.program, &responses, 0).ok()?;
        let score = outcomes.values.get(SCORE).and_then(Value::number);
        self.weighed(score.unwrap_or(Real::ZERO))
    }

    /// Returns whether the rules can score responses of `kind`.
    pub fn fits(&self, kind: &ResponseKind) -> bool {
        match (self.has_parts, kind) {
            (true, ResponseKind::Parts(kinds)) => {
                kinds.len() == self.answered.len()
                    && self
                        .answered
                        .iter()
                        .zip(kinds)
                        .all(|(answered, kind)| answered.fits(kind))
            }
            (false, kind) => matches!(&self.answered[..], [answered] if answered.fits(kind)),
            (true, _) => false,
        }
    }

    /// Scores `response` by the rules. The marks are negative if the rules impose a penalty.
    pub fn marks(&self, response: &Response) -> Result<Decimal, NotScored> {
        self.score(&self.responses(response)?)
    }

    fn score(&self, responses: &Responses) -> Result<Decimal, NotScored> {
        // Deliverable items have no random rules, so the seed does not matter.
        let outcomes = evaluate(&self.program, responses, 0)?;
        let score = outcomes.values.get(SCORE).and_then(Value::number);
        self.weighed(score.unwrap_or(Real::ZERO))
            .ok_or(NotScored::BeyondMarks)
    }

    /// Multiplies `score` by the item's weight, and rounds it. Returns `None` if the result is outside the range of
    /// marks.
    pub(super) fn weighed(&self, score: Real) -> Option<Decimal> {
        let decimal = score.multiply(self.weight)?.to_decimal()?;
        let rounded =
            decimal.round_dp_with_strategy(SCORE_PLACES_MAX, RoundingStrategy::MidpointAwayFromZero);
        (rounded.abs() <= Decimal::from(MARKS_MAX)).then(|| rounded.normalize())
    }

    /// Converts `response` into the rules' response variables. Unanswered parts are NULL, whatever default the file
    /// declares.
    fn responses(&self, response: &Response) -> Result<Responses, NotScored> {
        let mut given = Map::new();
        match (self.has_parts, response, &self.answered[..]) {
            (true, Response::Parts(parts), answered) => {
                for one in answered {
                    put(&mut given, one, Json::Null);
                }
                for (no, part) in parts {
                    let index = usize::from(no.0).checked_sub(1).ok_or(NotScored::Form)?;
                    let one = answered.get(index).ok_or(NotScored::Form)?;
                    put(&mut given, one, one.json(part)?);
                }
            }
            (false, response, [one]) => put(&mut given, one, one.json(response)?),
            _ => return Err(NotScored::Form),
        }
        Ok(Responses::from_json(&self.program, &given))
    }
}

fn put(given: &mut Map<String, Json>, answered: &Answered, value: Json) {
    if let Some(name) = &answered.as_typed {
        given.insert(name.clone(), value.clone());
    }
    given.insert(answered.variable.clone(), value);
}

impl fmt::Debug for ProgramKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ProgramKey(not shown)")
    }
}
