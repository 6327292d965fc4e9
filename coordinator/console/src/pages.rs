//! The pages, grouped by the phase of an exam. Each handler is a function from a `Context` to a `Reply`.

#![allow(clippy::unused_async, reason = "all handlers have one signature")]

pub(crate) mod access;
pub(crate) mod close;
pub(crate) mod exam_day;
pub(crate) mod examiners;
mod labels;
pub(crate) mod machines;
pub(crate) mod mark;
pub(crate) mod prepare;
pub(crate) mod programmes;
pub(crate) mod publish;
