//! Parses, checks and evaluates items and tests of QTI 2.1, 2.2 and 3.0. The crate is pure: bytes in, values out.
//!
//! A file is parsed as XML ([`xml`]), its rules are compiled once into a [`Program`] ([`compile`]), and that is run on
//! each candidate's [`Responses`] ([`evaluate`]) or on the outcomes of a test's items ([`evaluate_test`]). [`examine`]
//! reports what any file is, which interactions it has, and what in it is not supported. Unsupported QTI features are
//! refused by name and line, never ignored; docs/reference/qti.md lists them.
//!
//! Programs contain correct responses, so they stay at the coordinators.
//!
//! As the lowest of the content crates, this one also has what every importer of questions needs: [`archive`],
//! [`text`], [`mod@xml`], the elements that a text may have ([`html`]), the meaning of its styles ([`markup`]), [`picture`]s,
//! [`marks`], [`number`]s, and the comparison of typed texts ([`typed`]).

#![warn(missing_docs)]

pub mod archive;
#[macro_use]
mod as_text;
mod base_type;
mod body;
mod compile;
pub mod conformance;
mod deliver;
mod deliverable;
mod evaluate;
mod examine;
mod fault;
mod files;
pub mod html;
mod literal;
mod mapping;
pub mod marks;
pub mod markup;
mod names;
pub mod number;
mod operators;
mod package;
pub mod picture;
mod program;
mod real;
mod responses;
mod shape;
mod tag;
mod test_query;
pub mod text;
pub mod typed;
pub mod value;
pub mod xml;

pub use body::{Interaction, Support};
pub use compile::compile;
pub use deliver::{FileName, FileNames, Judged, NotScored, ProgramKey, SCORE_PLACES_MAX};
pub use deliverable::{Deliverable, deliverable, deliverable_item};
pub use evaluate::{CONSTRAINT_TURNS_MAX, EvaluationError, Outcomes, STEPS_MAX, evaluate, evaluate_test};
pub use examine::{Examined, Kind, examine};
pub use fault::{Fault, Faults};
pub use files::{Package, resolve as resolve_path};
pub use operators::{Generator, Operator};
pub use package::{
    Assembled, PICTURES_BYTES_MAX, REFUSALS_MAX, Refusal, Refusal as FileRefusal, Refusals, assemble,
};
pub use picture::PICTURE_BYTES_MAX;
pub use program::{
    Branch, EXPRESSION_DEPTH_MAX, Expression, Feedback, NODES_MAX, Program, RULE_DEPTH_MAX, Remark, Role,
    Rule, VARIABLES_MAX, Variable, VariableId,
};
pub use real::{NotReal, Real};
pub use responses::Responses;
pub use shape::Shape;
pub use test_query::{ItemReference, ItemResult};
pub use value::Value;
