//! The pages, by the part of the console that they belong to. Each handler is a function from a `Context` to a `Reply`.

#![allow(clippy::unused_async, reason = "all handlers have one signature")]

pub(super) mod applications;
pub(super) mod candidates;
pub(super) mod cards;
pub(super) mod cases;
pub(super) mod changes;
pub(super) mod closings;
mod columns;
pub(super) mod exams;
pub(super) mod halls;
pub(super) mod invitations;
mod labels;
pub(super) mod machines;
pub(super) mod marks;
mod meanings;
pub(super) mod objections;
pub(super) mod papers;
pub(super) mod people;
pub(super) mod portal;
mod problems;
pub(super) mod publications;
pub(super) mod readiness;
pub(super) mod requests;
pub(super) mod results;
pub(super) mod roster;
pub(super) mod scores;
pub(super) mod sign_in;
pub(super) mod sittings;
mod summary;
pub(super) mod today;
pub(super) mod troubled_venues;
pub(super) mod venues;
