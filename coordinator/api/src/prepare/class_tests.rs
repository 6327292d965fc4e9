//! Short cuts for an exam with slips. Each requests the ordinary acts that a board would request one by one, and
//! returns their outcomes. Where two officers decide, each of those acts waits for the second officer.

use std::collections::BTreeSet;

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{Decided, operation::operations};

operations! {
    /// Moves a sitting to now, together with its paper's release. Where a second officer must approve, it opens in five minutes.
    Post "/api/v1/sittings/{sitting}/start-now", Officers,
    StartNow { sitting: SittingId } => Decided;

    /// Gives another paper to each of the exam's sittings that nobody has begun. A sitting that has already opened
    /// starts late by the time that it lost.
    Post "/api/v1/exams/{exam}/paper", Officers,
    ReplacePaper { exam: String } with OtherPaper => Vec<Decided>;

    /// Withdraws the papers of the exam's current sittings, so that no absentee can begin. All of them must have opened.
    Post "/api/v1/exams/{exam}/end", Officers,
    EndEarly { exam: String } => Vec<Decided>;

    /// Plans a resit for people of any of the closed exam's sittings, and releases its paper at the opening.
    Post "/api/v1/exams/{exam}/make-ups", Officers,
    PlanMakeUp { exam: String } with NewMakeUp => Vec<Decided>;

    /// Hides the exam from the console's lists, or shows it there again. Nothing is deleted.
    Post "/api/v1/exams/{exam}/listing", Manage,
    HideExam { exam: String } with Listing => ();
}

/// The paper that replaces a test's own.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct OtherPaper {
    /// A sealed paper's version, such as `2v1`.
    pub paper: String,
}

/// A make-up to be planned. It lasts as long as the test did.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewMakeUp {
    /// The candidates who may sit the make-up. An attempt in it replaces their earlier one.
    pub candidates: BTreeSet<CandidateId>,
    /// A sealed paper's version. Without it, a new version of the test's paper is sealed, with the corrected key.
    pub paper: Option<String>,
    /// From when attempts may start. A past time means now.
    pub opens: i64,
}

/// Whether the console lists an exam.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Listing {
    /// True hides the exam, and false shows it again.
    pub is_hidden: bool,
}
