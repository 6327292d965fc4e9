//! Formats in which programs exchange questions: Aiken, GIFT, Moodle XML, QTI, and the centre's own exported paper.

pub mod aiken;
pub mod exported_paper;
pub mod gift;
pub mod moodle;
mod number_range;
pub mod package;
pub mod qti12;
pub(crate) mod remains;
