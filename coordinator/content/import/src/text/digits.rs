//! Digits of the scripts that people write here: `४९` is 49. The rule is the one by which typed answers are scored.

pub(crate) use qti::typed::digit;
pub use qti::typed::plain_number as plain;
