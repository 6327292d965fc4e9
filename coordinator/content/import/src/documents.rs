//! Imports questions typed in Word or as plain text. A file is first parsed into blocks, and the blocks into questions.
//! The templates for paper setters to fill in are here too.

mod blocks;
pub mod decisions;
pub(crate) mod document;
pub mod template;
pub(crate) mod word;
