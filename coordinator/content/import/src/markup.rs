//! HTML and formulas in a question's text: sanitised, turned into MathML, or reported where candidates would see them raw.

pub(crate) mod entities;
pub mod formula;
pub(crate) mod raw_text;
pub mod sanitise;
pub(crate) mod tex;
