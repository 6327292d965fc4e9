//! Closing an exam, the differences that the closing signs, and screening the answer sheets for copying.

pub mod closings;
pub mod differences;
pub mod endings;
pub mod screening;
