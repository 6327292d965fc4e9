//! Converts a QTI package (a zip, a zipped folder, or a single item) into a paper. The entry point is [`assemble`].

mod assemble;
mod manifest;
mod order;
mod reading;
mod refusal;
mod structure;
mod test;
mod total;

pub use assemble::{Assembled, PICTURES_BYTES_MAX, assemble};
pub use refusal::{REFUSALS_MAX, Refusal, Refusals};
pub(super) use test::check_test;
