//! Turns answers into marks: manual marking (`marks`), key corrections (`keys`, and for tests `rulings`), and answers
//! that a person must review (`review`). `analysis` and `records` report on one sitting.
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
