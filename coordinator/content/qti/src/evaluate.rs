//! Runs a [`Program`] on one candidate's responses. Evaluation is pure and bounded: the same program, responses and
//! seed give the same outcomes on every machine, and no program or response can make it run long, grow without limit or
//! panic.

mod assign;
mod machine;
mod rules;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use self::machine::Machine;
use super::{
    program::{Program, Role},
    real::Real,
    responses::Responses,
    test_query::ItemResult,
    value::Value,
};

/// The maximum number of steps in one evaluation. An expression costs one step, plus one for each value in its
/// operands.
pub const STEPS_MAX: u32 = 100_000;
/// The maximum number of times that template processing is run in an attempt to satisfy its constraint.
pub const CONSTRAINT_TURNS_MAX: u32 = 100;

/// The result of evaluating an item or a test.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Outcomes {
    /// The values of the outcome and template variables, by name.
    pub values: BTreeMap<String, Value>,
    /// Identifiers of the feedback that would be shown.
    pub feedback: Vec<String>,
    /// Whether every response variable that has a correct response matches it. `false` if no variable has a correct
    /// response.
    pub is_correct: bool,
    /// Whether any response was not NULL.
    pub responded: bool,
    /// Warnings about things that the author probably did not intend.
    pub remarks: Vec<String>,
}

/// Why an evaluation was stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum EvaluationError {
    /// The rules took more than [`STEPS_MAX`] steps.
    #[error("the rules take more than {STEPS_MAX} steps; simplify them, repetitions first")]
    TooManySteps,
    /// A container would have more than [`super::value::MEMBERS_MAX`] members.
    #[error(
        "a container would hold more than {} values; simplify the rules",
        super::value::MEMBERS_MAX
    )]
    ContainerTooLarge,
    /// The rules are nested deeper than the compiler allows.
    #[error("the rules stand too deep within each other; import the item again")]
    TooDeep,
}

/// Evaluates an item. `seed` determines the random values that its template rules draw, and belongs to the attempt.
pub fn evaluate(program: &Program, responses: &Responses, seed: u64) -> Result<Outcomes, EvaluationError> {
    let mut machine = Machine::new(program, seed, Vec::new());
    machine.instantiate()?;
    machine.take(responses);
    machine.run(&program.response_rules)?;
    machine.run(&program.outcome_rules)?;
    Ok(machine.outcomes())
}

/// Evaluates a test on the `results` of its items. An item without a result counts as not presented.
pub fn evaluate_test(program: &Program, results: &[ItemResult]) -> Result<Outcomes, EvaluationError> {
    let result_of = |name: &str| results.iter().find(|result| result.identifier == name).cloned();
    let aligned = program
        .items
        .iter()
        .map(|item| result_of(&item.identifier).unwrap_or_default());
    let mut machine = Machine::new(program, 0, aligned.collect());
    machine.run(&program.outcome_rules)?;
    Ok(machine.outcomes())
}

impl ItemResult {
    /// Builds the result that a test sees for an item that was presented under `identifier`.
    pub fn of(identifier: &str, program: &Program, outcomes: Outcomes) -> Self {
        let declared = || {
            program
                .variables
                .iter()
                .filter(|variable| variable.role == Role::Outcome)
        };
        let bound = |of: fn(&super::program::Variable) -> Option<Real>| {
            let bounds = declared().filter_map(|variable| Some((variable.identifier.clone(), of(variable)?)));
            bounds.collect()
        };
        Self {
            identifier: identifier.to_owned(),
            maxima: bound(|variable| variable.normal_maximum),
            minima: bound(|variable| variable.normal_minimum),
            values: outcomes.values,
            is_correct: outcomes.is_correct,
            responded: outcomes.responded,
            presented: true,
        }
    }
}
