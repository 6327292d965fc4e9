//! The method on simulated exams, where the truth is known, and on a real one. `--nocapture` prints the figures.

mod real;
mod simulated;
mod simulation;
