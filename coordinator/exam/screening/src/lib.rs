//! Finds signs of cheating ("leads") for a committee to investigate: candidates whose answers agree too well, and
//! candidates who were implausibly fast. A lead is never a verdict.
//!
//! [`screen`] takes the number of false leads that the caller accepts in an honest exam, and divides it among all the
//! comparisons that it makes (Bonferroni). Every threshold follows from that number. `docs/reference/screening.md`
//! explains the method.
//!
//! This crate uses no clock, no I/O and no randomness.

mod agreement;
mod model;
mod omega;
mod screening;
mod sitting;
mod speed;
#[cfg(test)]
mod tests;

pub use agreement::{Cluster, GROUP_MAX, Pair};
pub use screening::{CANDIDATES_MIN, FALSE_LEADS_DEFAULT, Family, Findings, Screening, screen};
pub use sitting::{Script, Sitting};
pub use speed::Fast;
