//! Tests of the whole crate. `exam` builds what a board would sign, and the others use it.

mod adjustments;
mod agreement;
mod assertions;
mod cancellations;
mod candidate_file;
mod declared;
mod draft;
mod exam;
mod examples;
mod forgeries;
mod format_2;
mod golden;
mod hostile;
mod outcome;
mod outside;
mod report;
mod rules;
mod samples;
mod shifts;
mod simulation;
mod size;
