//! A file of any format: which format it is, the paper that it makes, and what a person is told of it. The importers are chosen here, and
//! none of them calls back.

pub mod bank;
mod document_set;
pub mod format;
pub mod paper;
pub mod report;
pub mod review;
pub mod summary;
pub mod survey;
pub mod tagged;
