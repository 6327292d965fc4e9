//! Tests of the whole crate. `exam` builds what a board would sign, and the others use it.

mod agreement;
mod candidate_file;
mod exam;
mod forgeries;
mod golden;
mod hostile;
mod outcome;
mod outside;
mod rules;
