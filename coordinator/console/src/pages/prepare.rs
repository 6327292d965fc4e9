//! The pages before the exam: exams, applicants, venues, papers, sittings, admit cards and slips.

pub(crate) mod address_notes;
pub(crate) mod applications;
pub(crate) mod board;
pub(crate) mod candidates;
pub(crate) mod cards;
pub(crate) mod class_tests;
pub(crate) mod columns;
pub(crate) mod debarments;
pub(crate) mod draws;
pub(crate) mod exam_work;
pub(crate) mod exams;
pub(crate) mod meanings;
pub(crate) mod new_exam;
mod packing;
mod paper_planning;
pub(crate) mod papers;
pub(crate) mod sittings;
pub(crate) mod slips;
pub(crate) mod test_banks;
pub(crate) mod venues;
