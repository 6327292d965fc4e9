//! Converts the digits of Indian and Arabic scripts to ASCII, so that `४९` is 49. It is the same rule by which typed
//! answers are scored.

pub(crate) use qti::typed::digit;
pub use qti::typed::plain_number as plain;
