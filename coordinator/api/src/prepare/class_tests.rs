//! Shortcuts for a class test: a small exam whose candidates get sign-in slips instead of admit cards. Each shortcut
//! requests several ordinary acts at once, and returns their outcomes. Where two officers decide, each act waits for
//! the second officer.

mod attendance;
mod from_file;
mod new_test;
mod short_names;

use std::collections::BTreeSet;

use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

pub use self::{
    attendance::{AwaitedCandidate, BatchAttendance},
    new_test::{
        BatchStart, COLUMNS_MAX, ClassDraw, ClassPeople, ClassQuestions, ClassTestPlan, CreatedClassTest,
        KeptName, ListedName, NameDoubt, NewClassTest, PlannedBatch, USUAL_GRACE_MINUTES, USUAL_MINUTES,
        USUAL_OPEN_DAYS,
    },
    short_names::{post_test_title, short_names},
};
use crate::{Decided, Upload, operation::operations};

operations! {
    /// Checks a new class test, and returns its short name, its batches and the doubts about its list. Changes nothing.
    Post "/api/v1/class-tests/check", Manage [Quotes],
    CheckClassTest {} with NewClassTest => ClassTestPlan;

    /// Creates a class test with its papers, batches and slips, and releases each paper at its start. An examiner or
    /// one PC's sole officer gets a test of her own, and anybody else an exam that officers run. Repeating the request
    /// with the same short name does only what is still missing. Any other request with that name is refused, and a refused
    /// request leaves nothing behind.
    Post "/api/v1/class-tests", Officers [Quotes],
    CreateClassTest {} with NewClassTest => CreatedClassTest;

    /// Creates a class test like `CreateClassTest`, with its questions from a file. The body is that operation's JSON without
    /// `questions` on one line, and then the file. A file that a test draws from becomes its examiner's bank. The
    /// parameters from `recognise` on mean the same as in `SaveBank`.
    Post "/api/v1/class-tests/from-file", Officers [Quotes],
    CreateTestFromFile {
        /// Creates the test. Otherwise it is only checked.
        confirmed: bool,
        recognise: bool,
        title: Option<String>,
        gone: Option<u32>,
        file_keys: Option<String>,
        corrected_keys: Option<String>,
        partial: bool,
        format: Option<String>,
        language: Option<String>,
        keep_order: Option<String>,
        penalty: Option<String>,
        columns: Option<String>,
        key_from_emphasis: Option<bool>,
    } with Upload => CreatedClassTest;

    /// Adds latecomers to a class test, and returns their candidate numbers. Somebody whose ID an earlier test of the
    /// same examiner has keeps their slip.
    Post "/api/v1/exams/{exam}/latecomers", Manage [Quotes],
    AddLatecomers { exam: String } with Vec<ListedName> => Vec<CandidateId>;

    /// Moves a class test's sitting to now, together with its paper's release. Where a second officer must approve, it
    /// opens in five minutes.
    Post "/api/v1/sittings/{sitting}/start-now", Officers,
    StartNow { sitting: SittingId } => Decided;

    /// Names who has not begun and who still sits, for each batch of a class test that has opened and is neither
    /// cancelled nor closed. It reads no answer, so it can be polled. The audit log gets one entry in 15 minutes.
    Get "/api/v1/exams/{exam}/attendance", Records [Shows("who has not handed in")],
    GetTestAttendance { exam: String } => Vec<BatchAttendance>;

    /// Gives another paper to each of the exam's sittings that nobody has begun. A sitting that has already opened
    /// starts late by the time that it lost.
    Post "/api/v1/exams/{exam}/paper", Officers,
    ReplacePaper { exam: String } with OtherPaper => Vec<Decided>;

    /// Ends a class test early by withdrawing the papers of its current sittings, so that no absentee can begin. It is
    /// refused while one of the test's sittings is still to open.
    Post "/api/v1/exams/{exam}/end", Officers,
    EndEarly { exam: String } => Vec<Decided>;

    /// Plans a make-up test (a resit) for candidates from any of the closed exam's sittings, and releases its paper
    /// when it opens.
    Post "/api/v1/exams/{exam}/make-ups", Officers,
    PlanMakeUp { exam: String } with NewMakeUp => Vec<Decided>;

    /// Hides a class test from the console's lists, or shows it there again. Nothing is deleted.
    Post "/api/v1/exams/{exam}/listing", Manage,
    HideExam { exam: String } with Listing => ();
}

/// The replacement paper for a class test.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct OtherPaper {
    /// A sealed paper's version, such as `2v1`.
    pub paper: String,
}

/// A make-up test (a resit) to be planned. It lasts as long as the original test.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewMakeUp {
    /// The candidates who may sit the make-up. An attempt in it replaces their earlier one.
    pub candidates: BTreeSet<CandidateId>,
    /// A sealed paper's version. Without it, a new version of the test's paper is sealed, with the corrected key.
    pub paper: Option<String>,
    /// Draws a further paper from the test's bank with the test's blueprint, instead of taking `paper`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub draws: bool,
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
