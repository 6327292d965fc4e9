//! Turns answers into marks: manual marking (`marks`), key corrections (`keys`, and for tests `rulings`), and answers
//! that a person must review (`review`).
//!
//! `scoring` computes one sitting's scores, and `stored_scores` exports and analyses them. An exam's result does not
//! use stored scores: [`crate::publish`] computes it from the answer sheets.

pub(crate) mod doubts;
pub(crate) mod keys;
pub(crate) mod marks;
pub(crate) mod review;
pub(crate) mod rulings;
pub mod scoring;
pub(crate) mod stored_scores;
