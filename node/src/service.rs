//! The invigilator's operations.

pub mod answers_file;
