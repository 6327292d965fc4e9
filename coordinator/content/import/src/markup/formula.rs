//! Converts formulas in every notation to MathML Core, which the exam page renders. [`latex`] reads TeX, [`omml`] reads
//! Word's equations, and `mathml` reduces any MathML to what browsers render. A formula that would lose meaning in the
//! conversion is a [`FormulaError`].

mod alphabet;
mod error;
pub mod latex;
pub(crate) mod linear;
pub(crate) mod mathml;
pub mod omml;
#[cfg(test)]
mod tests;
mod tree;

pub use error::FormulaError;
pub(crate) use tree::is_joining;
