//! The pages from answers to marks: marking essays, and a sitting's key corrections, reviews and analysis.

pub(crate) mod corrections;
pub(crate) mod exam_marking;
pub(crate) mod key_form;
pub(crate) mod marks;
pub(crate) mod sitting;
pub(crate) mod student_essays;
