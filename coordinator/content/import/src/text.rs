//! Analysis of plain text from any format: digits of several scripts, question numbers, and wording that depends on the
//! order of options or questions.

pub mod digits;
pub(crate) mod lost;
pub(crate) mod numbering;
pub(crate) mod numbers;
pub(crate) mod order;
pub(crate) mod spaces;
pub(crate) mod typed_keys;
