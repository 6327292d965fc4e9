//! An exam's result, as a pure function: [`compute`] takes the [`Table`] of its answer sheets and the [`Inputs`] that
//! people decided.
//!
//! The centre calls it for each request, and stores no result. A [`publication`] freezes the inputs and signs the
//! outcome, and [`verify`] calls the same function without the centre. `docs/reference/publications.md` has the rules
//! and the formats.
//!
//! This crate uses no clock, no I/O and no randomness.

mod adjustments;
pub mod analysis;
pub mod candidate_file;
pub mod equating;
pub mod fixing;
mod inputs;
mod json;
pub mod keys;
pub mod leads;
pub mod listed;
mod missing_answers;
pub mod normalisation;
mod outcome;
mod parallel;
mod points;
pub mod publication;
pub mod report;
pub mod rules;
mod scorer;
pub mod summary;
mod table;
#[cfg(test)]
mod tests;
pub mod verify;

pub use adjustments::{Adjustment, Adjustments, Effect, ListedAdjustment};
pub use inputs::{
    Decisions, FixingResult, Inputs, Mark, Order, RulesVersion, Ruling, SittingFacts, VenueKey,
};
pub use normalisation::PaperGroup;
pub use outcome::{Results, Row, Status, compute};
pub use points::{OutOf, Points};
pub use rules::Rules;
pub use scorer::{ScaledSection, Score, ScoredItem, Scorer, SectionScore};
pub use table::{Attempt, Entry, Location, Table, TableBuilder};

/// The version of the rules by which [`compute`] and `papers::scoring::score_answers` work. A publication names it.
///
/// A change that alters anybody's result needs a new version, and the old rules must stay for the publications that
/// name them. Version 2 differs only in using the fields that format 2 added: each attempt's place, and who may have
/// undelivered answers. So the same code acts as version 1 on files in format 1, and a publication's scoring version
/// equals its format. Version 3 likewise differs only in using what format 3 added: the mean of the regular papers as
/// the scale, and a fixed scale. Version 4 differs only in using the scale that officers have declared, and
/// version 5 in using the case folding that a key names.
pub const SCORING: u16 = 5;

/// Why a result cannot be computed, or a file cannot be read. The message says where the problem is.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Error(pub String);

impl From<exams::tlog::TlogError> for Error {
    fn from(error: exams::tlog::TlogError) -> Self {
        Self(error.to_string())
    }
}
