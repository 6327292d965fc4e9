//! Before the exam: exams and their registrations, venues, papers, sittings and admit cards.
//!
//! `namesakes` matches people across exams and against the debarred by name and date of birth. Staff are in [`crate::access`].

pub(crate) mod banks;
pub(crate) mod board;
pub(crate) mod candidates;
pub(crate) mod cards;
pub(crate) mod class_tests;
pub(crate) mod debarments;
pub(crate) mod exams;
pub(crate) mod namesakes;
pub(crate) mod papers;
pub(crate) mod shifts;
pub(crate) mod sittings;
pub(crate) mod venues;
