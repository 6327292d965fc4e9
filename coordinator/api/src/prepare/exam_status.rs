//! How far a candidate has come in one sitting.

use serde::{Deserialize, Serialize};

/// A candidate's progress in a sitting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum ExamStatus {
    /// They can still begin, now or later.
    NotBegun,
    /// They did not begin before it closed.
    Absent,
    /// The centre has no record of a start, but the exam centre has not delivered the sitting's answers yet. The
    /// candidate may have sat.
    NotReceived,
    /// They did not begin, and the paper was withdrawn.
    Withdrawn,
    /// The sitting was cancelled in their district or venue, whether they began it or not.
    Cancelled,
    /// They began, and no hand-in has arrived.
    Open,
    /// The attempt was handed in by the candidate, by an invigilator or at the deadline.
    HandedIn,
    /// An older sitting that was not loaded from the disk, so its counts are meaningless. Request the sitting by its
    /// number to load it.
    Archived,
}
