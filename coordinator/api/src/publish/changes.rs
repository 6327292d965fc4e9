//! The marks and certificates that have changed, for a program that keeps a copy of them.

use protocol::ids::CandidateId;
use serde::{Deserialize, Serialize};

use crate::{operation::operations, publish::results::Points};

/// The maximum number of tests, or of groups of certificates, on one page.
pub const CHANGES_AT_ONCE: usize = 100;

operations! {
    /// Lists the marks and certificates of one examiner or programme that may have changed after a cursor. A test appears once
    /// it is closed, always with all its people, and may appear again unchanged. Its marks are the present ones, as in the
    /// workbook. A cursor works at every machine of the main server. One from before a restore gets 400.
    Get "/api/v1/changes", Records [Shows("changed marks and certificates")],
    ListMarkChanges {
        /// The programme's short name. An examiner leaves it out, and gets the tests that she owns.
        programme: Option<String>,
        /// The `cursor` of the last page that was stored. Without it, everything is listed.
        cursor: Option<String>,
        /// The most tests on the page: up to 100, which is the default. Up to 64 certificates count as one test.
        limit: Option<u32>,
    } => MarkChanges;
}

/// One page of changes. Store it together with its cursor, in one transaction.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct MarkChanges {
    /// Each replaces all that you have of the test with its name.
    pub tests: Vec<ChangedTest>,
    /// Each replaces the certificate that you have of its holder. A certificate is never deleted.
    pub certificates: Vec<ChangedCertificate>,
    /// Where the next call goes on. Its form may change, so do not read it.
    pub cursor: String,
    /// Whether to ask for the next page at once. A page can be short, or even empty, although more follow.
    pub has_more: bool,
}

/// A closed test with its present marks.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedTest {
    /// The test's short name, which never changes.
    pub name: String,
    /// The title that candidates see. It is empty for a removed test.
    pub title: String,
    /// The number of its programme's round, such as `2`, or `2.1` for a repeat. Null for an examiner's test or a removed one.
    pub round: Option<String>,
    /// Whether the owner has lost the test, by its handover or with its district. It then has no marks.
    pub is_removed: bool,
    /// Everybody who is on its list or has sat it, by candidate number.
    pub marks: Vec<PersonsMarks>,
}

/// What one person has in one test.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PersonsMarks {
    /// The number on their slip.
    pub candidate: CandidateId,
    /// Their ID on the list. It is empty if the list has none.
    pub id: String,
    /// Their name in this test.
    pub name: String,
    /// Whether they have marks, or why not.
    pub status: MarksStatus,
    /// Their marks. Null unless the status is `marked`.
    pub total: Option<Points>,
    /// The marks that a faultless attempt gets. Null unless the status is `marked`.
    pub max: Option<Points>,
}

/// Whether somebody has marks in a test. They are `awaited` while an answer is not marked or has not arrived, and `held-back`
/// until somebody decides about them. Whoever has no attempt that counts is `absent`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum MarksStatus {
    Marked,
    Awaited,
    HeldBack,
    Absent,
}

/// A certificate of completion, as it is now.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedCertificate {
    /// The number on its holder's slip.
    pub candidate: CandidateId,
    /// Their ID on the list.
    pub id: String,
    /// The name on the certificate.
    pub name: String,
    /// The certificate's number, such as `FLN-2027/C-01234-56789-01234`.
    pub number: String,
    /// When it was issued.
    pub issued_at: i64,
    /// Whether it is valid, although they no longer meet the rule.
    pub is_unearned: bool,
    /// When it was withdrawn. Null while it is valid.
    pub withdrawn_at: Option<i64>,
}
