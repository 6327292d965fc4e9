//! Formulas of every notation become MathML Core, which the exam page draws. [`latex`] reads TeX, [`omml`] Word's equations, and
//! `mathml` reduces any MathML to what browsers draw. What would lose its meaning on the way is a [`FormulaError`].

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
