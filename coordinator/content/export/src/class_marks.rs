//! A lecturer's workbooks: one for a class test, and one for the tests of a term. Each has a row for each person. Texts
//! from users are only ever written as text, and every formula is stored with its result.

mod columns;
mod one_test;
mod several_tests;
#[cfg(test)]
mod tests;
mod totals;

pub(crate) use self::one_test::add_questions;
pub use self::{
    one_test::workbook,
    several_tests::{TERM_TESTS_MAX, term},
};
