//! The pages for an exam's result: its rules and orders, publications, the portals, and objections.

pub(crate) mod class_marks;
pub(crate) mod held_marks;
pub(crate) mod objections;
pub(crate) mod portal;
pub(crate) mod publications;
pub(crate) mod reports;
pub(crate) mod results;
