//! The compiled rules of an item or a test: names are resolved and types are known, so the XML is no longer needed. A
//! program is made once at import ([`super::compile`]), stored with the answer key, and run for each attempt
//! ([`super::evaluate`]). It contains correct responses, so it never leaves the coordinators.

use serde::{Deserialize, Serialize};

use super::{
    mapping::{AreaMapping, Mapping, Table},
    operators::Operator,
    real::Real,
    test_query::{ItemReference, TestQuery},
    value::{BaseType, Cardinality, Value},
};

/// The maximum number of variables in one program.
pub const VARIABLES_MAX: usize = 1000;
/// The maximum number of expressions and rules in one program.
pub const NODES_MAX: usize = 20_000;
/// The maximum nesting depth of expressions.
pub const EXPRESSION_DEPTH_MAX: usize = 24;
/// The maximum nesting depth of conditions.
pub const RULE_DEPTH_MAX: usize = 10;

/// An index into [`Program::variables`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct VariableId(pub u16);

/// The compiled variables and rules that score an item or a test.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Program {
    /// The item's or test's identifier.
    pub identifier: String,
    /// The item's or test's title; may be empty.
    pub title: String,
    /// All declared variables, indexed by [`VariableId`].
    pub variables: Vec<Variable>,
    /// The template processing, which runs before the candidate sees the item.
    pub template_rules: Vec<Rule>,
    /// The response processing, which runs on the candidate's responses.
    pub response_rules: Vec<Rule>,
    /// The outcome processing, which runs after the response rules or, in a test, on the outcomes of its items.
    pub outcome_rules: Vec<Rule>,
    /// Modal feedback, or a test's feedback.
    pub feedback: Vec<Feedback>,
    /// A test's items in document order; empty for an item.
    pub items: Vec<ItemReference>,
    /// Remarks on non-standard or suspicious constructs, for a person to review.
    pub remarks: Vec<Remark>,
}

/// A declared variable.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Variable {
    /// The name under which the file declares it.
    pub identifier: String,
    /// Whether this is a response, outcome or template variable.
    pub role: Role,
    /// Whether the variable contains one value, a container or a record.
    pub cardinality: Cardinality,
    /// The type of its values; `None` for a record.
    pub base: Option<BaseType>,
    /// The variable's initial value.
    pub default: Value,
    /// The correct response; NULL if none is declared.
    pub correct: Value,
    /// The table that `mapResponse` consults.
    pub mapping: Option<Mapping>,
    /// The table that `mapResponsePoint` consults.
    pub areas: Option<AreaMapping>,
    /// The table that `lookupOutcomeValue` consults.
    pub table: Option<Table>,
    /// The greatest value that an outcome is meant to have.
    pub normal_maximum: Option<Real>,
    /// The smallest value that an outcome is meant to have.
    pub normal_minimum: Option<Real>,
}

/// The kind of a variable, which determines what sets its value.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Role {
    /// The candidate sets the variable by answering.
    Response,
    /// Response or outcome processing sets the variable.
    Outcome,
    /// Template processing sets the variable.
    Template,
}

/// One step of processing.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Rule {
    /// Assigns a value to a variable.
    Set(VariableId, Expression),
    /// Replaces the correct response of a response variable.
    SetCorrect(VariableId, Expression),
    /// Replaces a variable's default and, except for a template variable, also its current value.
    SetDefault(VariableId, Expression),
    /// Resets a variable to its default.
    Reset(VariableId),
    /// Looks a value up in an outcome's table, and assigns the result to that outcome.
    Lookup(VariableId, Expression),
    /// Runs the first branch whose condition is true.
    Choose(Vec<Branch>),
    /// Restarts template processing unless the expression is true.
    Constraint(Expression),
    /// Ends the current processing phase.
    Exit,
}

/// A condition and the rules that run if it is true. `None` is the `else` branch.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Branch(pub Option<Expression>, pub Vec<Rule>);

/// A compiled QTI expression.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Expression {
    /// A constant.
    Literal(Value),
    /// The current value of a variable.
    Variable(VariableId),
    /// The correct response of a variable.
    Correct(VariableId),
    /// The default value that the variable's declaration gives.
    Default(VariableId),
    /// The score of a response by its variable's mapping.
    MapResponse(VariableId),
    /// The score of a response by its variable's area mapping.
    MapResponsePoint(VariableId),
    /// An operator applied to its operands.
    Apply(Operator, Vec<Expression>),
    /// Repeatedly evaluates the list of expressions, and collects all values in one ordered container. The first field
    /// gives the number of repetitions.
    Repeat(Box<Expression>, Vec<Expression>),
    /// A query on a test's items.
    Test(TestQuery),
}

/// Feedback that is shown or hidden depending on whether an outcome contains its identifier.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Feedback {
    /// The outcome that controls the feedback.
    pub outcome: VariableId,
    /// The identifier that is looked for in the outcome.
    pub identifier: String,
    /// `true` to show the feedback if the outcome contains the identifier; `false` to show it if not.
    pub show: bool,
}

/// A warning about a file that was accepted, such as a construct that is not standard QTI.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remark {
    /// The line in the file; 0 for something noticed during evaluation.
    pub line: u32,
    /// The warning, as a sentence for the importer's report.
    pub text: String,
}

impl Program {
    /// Finds the variable called `identifier`.
    pub fn find(&self, identifier: &str) -> Option<(VariableId, &Variable)> {
        let index = self
            .variables
            .iter()
            .position(|variable| variable.identifier == identifier)?;
        Some((VariableId(u16::try_from(index).ok()?), &self.variables[index]))
    }

    /// Returns the variable with this id. `None` is possible only in a program that the compiler did not produce.
    pub fn variable(&self, id: VariableId) -> Option<&Variable> {
        self.variables.get(usize::from(id.0))
    }
}
