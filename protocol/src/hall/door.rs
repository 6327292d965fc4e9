//! Cases in which the attendance marks and the attempts disagree. The hall page and the board's views both use this
//! rule, so that they list the same people.

use serde::Serialize;

/// A disagreement between a candidate's attendance mark and their attempt, which staff must look into.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum DoorCase {
    /// The candidate has begun, but is marked absent.
    BegunAbsent,
    /// The candidate has begun without an attendance mark, in a hall that takes attendance.
    BegunUnmarked,
    /// The candidate is marked present, but has not begun and no longer can.
    NotBegun,
}

/// How far a candidate has got with a sitting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Progress {
    /// The candidate may still begin, or the sitting was cancelled.
    Waiting,
    /// The candidate has begun, and may or may not have handed in.
    Begun,
    /// The sitting's window has closed, and the candidate did not begin.
    Missed,
}

impl DoorCase {
    /// Returns the disagreement for one candidate, if there is one. `present` is the result of [`super::is_present`].
    /// `takes_attendance` returns whether anybody in the hall was marked present or absent in this sitting, and is
    /// called only if that matters.
    pub fn of(
        present: Option<bool>,
        progress: Progress,
        takes_attendance: impl FnOnce() -> bool,
    ) -> Option<Self> {
        match (progress, present) {
            (Progress::Begun, Some(false)) => Some(Self::BegunAbsent),
            (Progress::Begun, None) => takes_attendance().then_some(Self::BegunUnmarked),
            (Progress::Missed, Some(true)) => Some(Self::NotBegun),
            (Progress::Begun, Some(true)) | (Progress::Missed | Progress::Waiting, _) => None,
        }
    }
}
