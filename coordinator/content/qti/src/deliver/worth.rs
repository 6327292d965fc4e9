//! Determines an item's maximum score, from the first of these that yields a value:
//!
//! 1. the outcome `MAXSCORE`, as the rules leave it when the correct responses are given;
//! 2. `normalMaximum` of the outcome `SCORE`;
//! 3. the greater of the score of the correct responses (or, without those, of the mapping's best values), and the
//!    greatest literal that the rules assign to `SCORE` if they assign only literals.

use super::rules;
use crate::{
    evaluate::{EvaluationError, evaluate},
    program::{Program, Role, Variable},
    real::Real,
    responses::Responses,
    value::{Cardinality, Scalar, Value},
};

pub(super) const SCORE: &str = "SCORE";

const MAXSCORE: &str = "MAXSCORE";

/// Returns the maximum that the file states explicitly, in `MAXSCORE` or `normalMaximum`.
pub(super) fn stated(program: &Program) -> Result<Option<Real>, EvaluationError> {
    let outcome = |name: &str| {
        let found = program.find(name).map(|(_, variable)| variable);
        found.filter(|variable| variable.role == Role::Outcome)
    };
    if outcome(MAXSCORE).is_some() {
        let outcomes = evaluate(program, &best(program), 0)?;
        let stated = outcomes.values.get(MAXSCORE).and_then(Value::number);
        if let Some(stated) = stated.filter(|stated| *stated > Real::ZERO) {
            return Ok(Some(stated));
        }
    }
    Ok(outcome(SCORE).and_then(|variable| variable.normal_maximum))
}

/// Returns the item's maximum score, or `None` if it cannot be determined.
pub(super) fn maximum(program: &Program) -> Result<Option<Real>, EvaluationError> {
    if let Some(stated) = stated(program)? {
        return Ok(Some(stated));
    }
    let outcomes = evaluate(program, &best(program), 0)?;
    let by_key = outcomes.values.get(SCORE).and_then(Value::number);
    let written = program
        .find(SCORE)
        .and_then(|(id, _)| rules::greatest_assigned_literal(program, id));
    Ok(by_key.max(written).filter(|score| *score > Real::ZERO))
}

/// Returns the best response for every response variable; see [`best_of`].
fn best(program: &Program) -> Responses {
    let responses = program
        .variables
        .iter()
        .filter(|variable| variable.role == Role::Response);
    responses.fold(Responses::new(), |best, variable| {
        best.with(&variable.identifier, best_of(variable))
    })
}

/// Returns the variable's correct response or, if it declares none, the best values of its mapping.
pub(super) fn best_of(variable: &Variable) -> Value {
    if !variable.correct.is_null() {
        return variable.correct.clone();
    }
    let entries = variable.mapping.iter().flat_map(|mapping| &mapping.entries);
    let good = entries.filter(|entry| entry.worth > Real::ZERO);
    match variable.cardinality {
        Cardinality::Single => {
            let best = good.max_by_key(|entry| entry.worth);
            best.map_or(Value::Null, |entry| Value::One(entry.key.clone()))
        }
        Cardinality::Multiple | Cardinality::Ordered => {
            let members: Vec<Scalar> = good.map(|entry| entry.key.clone()).collect();
            Value::many(variable.cardinality == Cardinality::Ordered, members)
        }
        Cardinality::Record => Value::Null,
    }
}
