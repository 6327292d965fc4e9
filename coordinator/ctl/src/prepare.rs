//! The commands that prepare an exam: `exam`, `candidate`, `venue`, `paper`, `sitting`, `test` and `board`.
//!
//! The subcommands of `exam` for its later stages are in [`crate::close`] and [`crate::publish`].

pub(crate) mod board;
pub(crate) mod candidates;
pub(crate) mod class_tests;
pub(crate) mod debarments;
pub(crate) mod exams;
pub(crate) mod import_flags;
pub(crate) mod namesakes;
pub(crate) mod paper_check;
pub(crate) mod paper_conformance;
pub(crate) mod paper_preview;
pub(crate) mod papers;
pub(crate) mod registrations;
pub(crate) mod release;
pub(crate) mod sittings;
pub(crate) mod slips;
pub(crate) mod unknown_values;
pub(crate) mod venues;
