//! What plain text says, whatever file it comes from: digits of several scripts, questions' numbers, and words that depend on an order.

pub mod digits;
pub(crate) mod numbering;
pub(crate) mod order;
