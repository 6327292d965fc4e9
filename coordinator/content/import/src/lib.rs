//! Importers that turn people's files into papers, answer keys, drafts and lists. `parikshactl` and the operators'
//! API call them. Every fault is reported with its line and with what to do about it. No input may make an importer
//! panic, and all inputs are bounded.
//!
//! | input | read by |
//! |---|---|
//! | questions in a table (CSV, Excel) | [`csv`] |
//! | questions as GIFT, Aiken, Moodle XML | [`gift`], [`aiken`], [`moodle`], which produce [`draft`]s |
//! | questions as QTI 1.2 | [`qti12`], which also produces drafts |
//! | questions as QTI 2 and 3 | [`package`], with the crate `qti` |
//! | a paper typed in Word or as plain text | the private modules `word` and `document` |
//! | any of these, with the format detected | [`paper`] imports it, and [`report`] only checks it |
//! | any of these as a question bank, with tags | [`bank`] |
//! | any of these as one table, for its author to correct | [`corrections`] |
//! | an exam's list of applicants; venues and their halls | [`lists::applications`], [`lists::venues`] |
//! | corrections of an answer key | [`key_correction`] |
//! | marks from a marker | [`marks`] |
//!
//! The sources are grouped by subject in private modules. Public modules are re-exported here, and that is their only
//! public path.

#![warn(missing_docs)]

pub mod blueprint;
#[cfg(test)]
mod clerk_tests;
pub mod corrections;
mod documents;
mod exchange;
mod fault;
mod files;
mod intake;
pub mod lists;
pub mod marks;
mod markup;
mod options;
mod question;
mod question_table;
mod tables;
mod text;

pub use documents::{decisions, template};
pub use exchange::{aiken, exported_paper, gift, moodle, package, qti12};
pub use fault::{ERRORS_MAX, ImportErrors, RowError, condensed, lines_in_words};
pub use files::{beside, folder, text_file::TEXT_BYTES_MAX};
pub use intake::{bank, format, paper, report, review, summary, survey, tagged};
pub use markup::{formula, sanitise};
pub use options::Options;
pub use qti::text::decode;
pub use question::{
    check, draft, drafts,
    drafts::{Drafts, Refusal},
    explanation,
    keep_order::{KeepOrder, UnknownKeepOrder},
};
pub use question_table::{csv, key_correction};
pub use tables::{mapping, spreadsheet, table::IMPORT_BYTES_MAX};
pub use text::digits;
