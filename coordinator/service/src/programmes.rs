//! Programmes: owners of tests that are no person, with their lists, rounds and certificates.

pub(crate) mod certificates;
pub(crate) mod charter;
mod leavers;
mod list;
pub(crate) mod listed_rounds;
mod progress;
pub(crate) mod rounds;
pub(crate) mod selection;
pub(crate) mod standings;
mod workbook;
