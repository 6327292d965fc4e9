//! Turns answers into marks: manual marking (`marks`), key corrections (`keys`, and for tests `rulings`), and answers
//! that a person must review (`review`). `analysis` and `records` report on one sitting, and `whole_test` lets marking
//! and analysis take all batches of a class test at once.
//!
//! An exam's result is in [`crate::publish`], which computes it from the answer sheets.

mod analysis;
pub(crate) mod doubts;
pub(crate) mod keys;
pub(crate) mod marks;
mod records;
mod response_cell;
pub(crate) mod review;
pub(crate) mod rulings;
pub(crate) mod scripts;
pub(crate) mod sitting_key;
pub(crate) mod stored_scores;
pub(crate) mod totals;
mod whole_test;
