//! Imports the board's lists from a file into the centre: applications, venues, class lists, changes of details and lists
//! of candidate numbers.
//!
//! [`import`] parses the file. This crate interprets and checks its rows, and turns them into the operations of
//! [`ops_api`]. The console and `parikshactl` both call it, so they read a file in the same way.

pub mod application_file;
pub mod class_file;
pub mod details_file;
pub mod names_file;
pub mod numbers_file;
pub mod venue_file;
