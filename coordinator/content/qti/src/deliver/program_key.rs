//! What judges a QTI item: its compiled rules, and how a response becomes what they judge. Made by the import, kept
//! with the answer key, run at scoring. It holds correct responses; nothing of it is in a paper, a log line or `Debug`.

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

/// Decimal places of a score; a third has no end, and is cut here, a half away from zero.
pub const SCORE_PLACES_MAX: u32 = 14;

/// The rules of one item.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct ProgramKey {
    /// The item's compiled response processing.
    program: Program,
    /// The interactions: one, or one for each part.
    answered: Vec<Answered>,
    /// Whether the item has parts.
    has_parts: bool,
    /// The item's weight in its test.
    weight: Real,
}

/// No value in a program is unequal to itself: its numbers are finite.
impl Eq for ProgramKey {}

/// Why a response was not scored: a person must look at it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotScored {
    /// It is none that the item's own page would send.
    #[error("the response is of another form than the item takes, or beyond its limits")]
    Form,
    /// The rules were stopped.
    #[error("{0}")]
    Evaluation(#[from] EvaluationError),
    /// The rules gave a number that is no marks.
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

    /// What the choices of an item without parts are called in its file.
    pub fn names(&self) -> Option<FileNames> {
        match (self.has_parts, &self.answered[..]) {
            (false, [answered]) => answered.names(),
            _ => None,
        }
    }

    /// What the file calls correct, by interaction, with the names of the choices there.
    pub fn correct(&self) -> Vec<(Option<FileNames>, Vec<Scalar>)> {
        let correct = |answered: &Answered| {
            let variable = self
                .program
                .find(&answered.variable)
                .map(|(_, variable)| variable);
            let best = variable.map(best_of).unwrap_or_default();
            (answered.names(), best.members().to_vec())
        };
        self.answered.iter().map(correct).collect()
    }

    /// What the rules give for the key that proofs show; `None` where a part has no key to show.
    pub(super) fn for_key(&self) -> Option<Result<Decimal, NotScored>> {
        let mut given = Map::new();
        for one in &self.answered {
            let (_, variable) = self.program.find(&one.variable)?;
            let key = best_of(variable);
            if key.is_null() {
                return None;
            }
            // The best values of a mapping may be alternatives, which nobody gives all at once.
            if !variable.correct.is_null() && !one.admits(key.members()) {
                return Some(Err(NotScored::Form));
            }
            let members = key.members().iter().map(|member| Json::from(member.to_string()));
            put(&mut given, one, members.collect());
        }
        Some(self.score(&Responses::from_json(&self.program, &given)))
    }

    /// What the rules say of an item that nobody answered.
    pub(super) fn for_nothing(&self) -> Option<Decimal> {
        let mut given = Map::new();
        for one in &self.answered {
            put(&mut given, one, Json::Null);
        }
        let responses = Responses::from_json(&self.program, &given);
        let outcomes = evaluate(&self.program, &responses, 0).ok()?;
        let score = outcomes.values.get(SCORE).and_then(Value::number);
        self.weighed(score.unwrap_or(Real::ZERO))
    }

    /// Whether responses of this kind are what the rules judge.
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

    /// The marks that a response brings by the rules, exactly; below zero where the rules take marks.
    pub fn marks(&self, response: &Response) -> Result<Decimal, NotScored> {
        self.score(&self.responses(response)?)
    }

    fn score(&self, responses: &Responses) -> Result<Decimal, NotScored> {
        // No rule of a deliverable item draws by chance: any seed gives the same.
        let outcomes = evaluate(&self.program, responses, 0)?;
        let score = outcomes.values.get(SCORE).and_then(Value::number);
        self.weighed(score.unwrap_or(Real::ZERO))
            .ok_or(NotScored::BeyondMarks)
    }

    /// The score under the item's weight, in marks.
    pub(super) fn weighed(&self, score: Real) -> Option<Decimal> {
        let decimal = score.multiply(self.weight)?.to_decimal()?;
        let rounded =
            decimal.round_dp_with_strategy(SCORE_PLACES_MAX, RoundingStrategy::MidpointAwayFromZero);
        (rounded.abs() <= Decimal::from(MARKS_MAX)).then(|| rounded.normalize())
    }

    /// The response as the rules read it. What was not answered is nothing, whatever the file's default says.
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
