//! Programmes: owners of tests that are no person, with their lists, rounds and certificates.

pub mod certificates;
pub mod charter;
pub mod list;
pub mod marks;
pub mod people;
pub mod planning;
pub mod progress;
