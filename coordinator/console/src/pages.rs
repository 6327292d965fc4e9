//! The pages, by the part of the console that they belong to. Each handler is a function from a `Context` to a `Reply`.

#![allow(clippy::unused_async, reason = "all handlers have one signature")]

pub(crate) mod applications;
mod approval;
pub(crate) mod batches;
pub(crate) mod board;
pub(crate) mod candidates;
pub(crate) mod cards;
pub(crate) mod cases;
pub(crate) mod changes;
pub(crate) mod closings;
mod columns;
pub(crate) mod debarments;
pub(crate) mod exam_work;
pub(crate) mod exams;
pub(crate) mod halls;
pub(crate) mod invitations;
mod labels;
pub(crate) mod machines;
pub(crate) mod marks;
mod meanings;
pub(crate) mod new_exam;
pub(crate) mod objections;
pub(crate) mod one_pc;
mod outdated_slips;
pub(crate) mod papers;
pub(crate) mod people;
pub(crate) mod portal;
mod problems;
pub(crate) mod publications;
pub(crate) mod readiness;
pub(crate) mod requests;
pub(crate) mod results;
pub(crate) mod roster;
pub(crate) mod scores;
pub(crate) mod sign_in;
pub(crate) mod sittings;
pub(crate) mod slips;
mod summary;
pub(crate) mod today;
pub(crate) mod troubled_venues;
pub(crate) mod venues;
