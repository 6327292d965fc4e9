//! Where attendance and the exam disagree. The hall page and the board ask here, so that they list the same people.

use serde::Serialize;

/// Something that a person must look into.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum DoorCase {
    /// They began, and are marked absent.
    BegunAbsent,
    /// They began without a mark, in a hall that takes attendance.
    BegunUnmarked,
    /// They are marked present, and can no longer begin.
    NotBegun,
}

/// How far somebody is with an exam.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Progress {
    /// They may still begin, or the sitting was cancelled.
    Waiting,
    /// Whether or not they have handed in.
    Begun,
    /// The sitting has closed, and they did not begin.
    Missed,
}

impl DoorCase {
    /// `present` is what [`super::is_present`] says. A hall takes attendance in a sitting once anybody in it has a mark; that is asked
    /// only where it decides.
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
