//! Programmes: owners of tests that are no person, with their lists, rounds and certificates.

pub(crate) mod certificates;
pub(crate) mod charter;
pub(crate) mod list;
pub(crate) mod progress;
pub(crate) mod rounds;
