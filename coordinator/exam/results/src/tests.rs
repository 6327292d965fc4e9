//! Tests of the whole crate. `exam` builds what a board would sign, and the others use it.

mod agreement;
mod assertions;
mod candidate_file;
mod draft;
mod exam;
mod forgeries;
mod format_2;
mod golden;
mod hostile;
mod outcome;
mod outside;
mod rules;
mod samples;
