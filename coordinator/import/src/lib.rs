//! Importers: bytes that people made become papers, answer keys, drafts and rosters. `parikshactl` and the ops API call
//! them. Every fault is named by line with what to do about it; no bytes may make them panic, and all are bounded.
//!
//! | what somebody brings | read by |
//! |---|---|
//! | questions in a table (CSV, Excel) | [`csv`] |
//! | questions as GIFT, Aiken, Moodle XML | [`gift`], [`aiken`], [`moodle`]: they become [`draft`]s first |
//! | questions as QTI 1.2 | [`qti12`], as drafts too |
//! | questions as QTI 2 and 3 | [`package`], with the crate `qti` |
//! | a paper typed in Word or as plain text | the private modules `word` and `document` |
//! | any of these, told by itself | [`paper`]; [`report`] only says what it is worth |
//! | a roster | [`roster`] |
//! | corrections of an answer key | [`key_correction`] |
//! | marks from a marker | [`marks`] |

pub mod aiken;
pub mod beside;
pub mod check;
#[cfg(test)]
mod clerk_tests;
pub mod csv;
pub mod draft;
pub mod drafts;
pub mod exported_paper;
pub mod folder;
pub mod format;
pub mod formula;
pub mod gift;
pub mod mapping;
pub mod moodle;
pub mod package;
pub mod paper;
pub mod qti12;
pub mod report;
pub mod roster;
pub mod sanitise;
pub mod summary;
pub mod survey;
pub mod tagged;
pub mod template;

mod blocks;
mod columns;
pub mod digits;
mod document;
mod document_set;
mod entities;
mod fault;
mod header;
mod item;
mod keep_order;
pub mod key_correction;
mod key_names;
mod key_text;
mod limits;
pub mod marks;
mod names;
mod number_range;
mod numbering;
mod options;
mod order;
mod questions;
mod raw_text;
mod section_names;
mod section_numbers;
pub mod spreadsheet;
mod table;
mod tex;
mod text_file;
mod vocabulary;
mod word;

pub use drafts::{Drafts, Refusal};
pub use fault::{ERRORS_MAX, ImportErrors, RowError};
pub use keep_order::{KeepOrder, Kept, NotKept, UnknownKeepOrder};
pub use options::Options;
pub use table::IMPORT_BYTES_MAX;
pub use text_file::TEXT_BYTES_MAX;
