//! What people type in Word or as plain text: a file becomes blocks, and blocks become questions. The templates to fill in are here too.

mod blocks;
pub mod decisions;
pub(crate) mod document;
pub mod template;
pub(crate) mod word;
