//! Before the exam: exams and their registrations, venues, papers, sittings and admit cards.
//!
//! `namesakes` matches people by name and date of birth, across exams and against the list of debarred people. Staff
//! accounts are in [`crate::access`].

pub(crate) mod banks;
pub(crate) mod board;
pub(crate) mod candidates;
pub(crate) mod cards;
pub(crate) mod class_tests;
mod deals;
pub(crate) mod debarments;
pub(crate) mod exams;
pub(crate) mod namesakes;
mod paper_import;
pub(crate) mod papers;
pub(crate) mod pools;
pub(crate) mod questions;
mod reader;
pub(crate) mod releases;
pub(crate) mod repeats;
pub(crate) mod shifts;
pub(crate) mod sittings;
pub(crate) mod slip_codes;
pub(crate) mod test_banks;
mod test_links;
pub(crate) mod venues;
