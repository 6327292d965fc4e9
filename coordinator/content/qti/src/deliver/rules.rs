//! Static analysis of an item's rules: whether they use randomness or a given variable, and whether a variable is only
//! assigned literals.

use crate::{
    operators::Operator,
    program::{Branch, Expression, Program, Rule, VariableId},
    real::Real,
    value::Value,
};

/// Returns whether `rules` use a random operator.
pub(super) fn draw(rules: &[Rule]) -> bool {
    any(rules, &mut |expression| {
        matches!(expression, Expression::Apply(Operator::Random(_), _))
    })
}

/// Returns whether `rules` read the variable `wanted`.
pub(super) fn use_variable(rules: &[Rule], wanted: VariableId) -> bool {
    any(rules, &mut |expression| match expression {
        Expression::Variable(id) | Expression::MapResponse(id) | Expression::MapResponsePoint(id) => {
            *id == wanted
        }
        _ => false,
    })
}

/// Returns the greatest number assigned to `wanted`, provided that only literals are ever assigned to it.
pub(super) fn greatest_assigned_literal(program: &Program, wanted: VariableId) -> Option<Real> {
    let mut greatest = None;
    let mut is_written = true;
    let rules = program.response_rules.iter().chain(&program.outcome_rules);
    for rule in rules {
        sets(rule, wanted, &mut |expression| match expression {
            Some(Expression::Literal(Value::Null)) => {}
            Some(Expression::Literal(value)) => greatest = greatest.max(value.number()),
            Some(_) | None => is_written = false,
        });
    }
    greatest.filter(|_| is_written)
}

/// Calls `found` with each expression that `rule` assigns to `wanted`, or with `None` for a table lookup.
fn sets(rule: &Rule, wanted: VariableId, found: &mut dyn FnMut(Option<&Expression>)) {
    match rule {
        Rule::Set(id, expression) if *id == wanted => found(Some(expression)),
        Rule::Lookup(id, _) if *id == wanted => found(None),
        Rule::Choose(branches) => {
            for Branch(_, rules) in branches {
                for rule in rules {
                    sets(rule, wanted, found);
                }
            }
        }
        Rule::Set(..)
        | Rule::Lookup(..)
        | Rule::SetCorrect(..)
        | Rule::SetDefault(..)
        | Rule::Reset(_)
        | Rule::Constraint(_)
        | Rule::Exit => {}
    }
}

fn any(rules: &[Rule], is: &mut dyn FnMut(&Expression) -> bool) -> bool {
    rules.iter().any(|rule| match rule {
        Rule::Set(_, expression)
        | Rule::SetCorrect(_, expression)
        | Rule::SetDefault(_, expression)
        | Rule::Lookup(_, expression)
        | Rule::Constraint(expression) => any_in(expression, is),
        Rule::Choose(branches) => branches.iter().any(|Branch(condition, rules)| {
            condition.as_ref().is_some_and(|condition| any_in(condition, is)) || any(rules, is)
        }),
        Rule::Reset(_) | Rule::Exit => false,
    })
}

fn any_in(expression: &Expression, is: &mut dyn FnMut(&Expression) -> bool) -> bool {
    if is(expression) {
        return true;
    }
    match expression {
        Expression::Apply(_, operands) => operands.iter().any(|operand| any_in(operand, is)),
        Expression::Repeat(times, operands) => {
            any_in(times, is) || operands.iter().any(|operand| any_in(operand, is))
        }
        Expression::Literal(_)
        | Expression::Variable(_)
        | Expression::Correct(_)
        | Expression::Default(_)
        | Expression::MapResponse(_)
        | Expression::MapResponsePoint(_)
        | Expression::Test(_) => false,
    }
}
