//! Who has not begun a class test, and who still sits it.

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::SittingCounts;

/// The people of one batch or make-up who have not handed in.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BatchAttendance {
    /// The number of its sitting.
    pub sitting: SittingId,
    /// Its title, such as `Morning`.
    pub title: String,
    /// How far its candidates have got.
    pub counts: SittingCounts,
    /// The first 500 candidates who have not begun, by candidate number.
    pub not_begun: Vec<AwaitedCandidate>,
    /// The first 500 candidates who have begun and not handed in, by candidate number.
    pub still_sitting: Vec<AwaitedCandidate>,
    /// Whether the lists may be out of date, because the line to the exam servers is cut, or lags by a minute.
    pub is_stale: bool,
    /// The time up to which stale lists are known to be right. Null if they are current, or if that is not known.
    pub known_until: Option<i64>,
}

/// A candidate who has not handed in.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AwaitedCandidate {
    /// The candidate number.
    pub number: CandidateId,
    /// The name as it is registered now.
    pub name: String,
    /// The roll number from the list; may be empty.
    pub roll: String,
    /// Whether they have signed in at an exam server.
    pub has_signed_in: bool,
}
