//! The entry points for a file of any format: detecting the format, building the paper, and reporting on it. These
//! modules choose the importer, and no importer calls back into them.

pub mod bank;
mod document_set;
pub mod format;
pub mod paper;
pub mod report;
pub mod review;
pub mod summary;
pub mod survey;
pub mod tagged;
