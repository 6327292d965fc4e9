//! An exam's result with its rules and orders, its publications, the portals, and candidates' objections.

pub mod changes;
pub mod class_marks;
pub mod held_marks;
pub mod objections;
pub mod portal;
pub mod publications;
pub mod reports;
pub mod results;
pub mod scale;
