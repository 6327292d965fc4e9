//! Handles HTML and formulas in a question's text. They are sanitised or converted to MathML, and are reported where
//! candidates would see their source code.

pub(crate) mod entities;
pub mod formula;
pub(crate) mod pieces;
pub(crate) mod raw_text;
pub mod sanitise;
pub(crate) mod tex;
