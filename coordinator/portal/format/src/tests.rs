//! Tests of the whole crate. `centre` writes the files, and the others read them.

mod centre;
mod completions;
mod damage;
mod golden;
mod objections;
mod records;
mod sections;
mod texts;
