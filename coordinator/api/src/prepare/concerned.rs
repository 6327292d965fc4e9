//! The effect of a changed registration on a candidate whose sitting is open.

use serde::{Deserialize, Serialize};

/// A candidate whose registration changes while their sitting is open.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Concerned {
    /// The number on the admit card.
    pub candidate: u32,
    /// The name in the registration.
    pub name: String,
    /// The sitting that is open for them.
    pub sitting: u32,
    /// The effect of the change on the open sitting.
    pub effect: OnExam,
    /// The effect as an English text.
    pub what: String,
}

/// The effect of a changed registration on the candidate's open sitting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum OnExam {
    /// The change of district waits until the attempt is over.
    MovesLater,
    /// The attempt goes on as it began, though the sitting or the electives differ now.
    GoesOn,
    /// The attempt gets more time.
    MoreTime,
    /// The attempt keeps its time, though the new entry grants less.
    KeepsTime,
    /// Signing in again needs the new access code.
    NewCode,
    /// The sitting is open and the candidate has not begun it. After the change they cannot begin it, or can do so only
    /// elsewhere.
    NotBegun,
}
