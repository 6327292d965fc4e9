//! Before the exam: exams and their registrations, venues, papers and their release, sittings, admit cards and slips.

pub mod allotment;
pub mod banks;
pub mod board;
pub mod candidate_data;
pub mod candidates;
pub mod cards;
pub mod class_tests;
pub(crate) mod concerned;
pub mod debarments;
pub(crate) mod electives;
pub(crate) mod exam_status;
pub mod exams;
pub mod namesakes;
pub mod paper_file;
pub mod papers;
pub mod registrations;
pub(crate) mod release;
pub mod shares;
pub mod shifts;
pub mod sittings;
pub mod slips;
pub mod test_banks;
pub mod venues;
