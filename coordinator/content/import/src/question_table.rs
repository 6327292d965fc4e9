//! Imports tables with one row for each question: papers, and corrections of their answer keys. Both use the same
//! syntax for keys.

pub(crate) mod columns;
pub mod csv;
pub(crate) mod idle_columns;
pub(crate) mod item;
pub mod key_correction;
mod key_names;
mod key_text;
mod section_names;
mod section_numbers;
