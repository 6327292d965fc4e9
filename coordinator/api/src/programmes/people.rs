//! What a candidate's record says about somebody in an examiner's tests or on a programme's list.

use protocol::ids::SittingId;
use results::OutOf;
use serde::{Deserialize, Serialize};

use super::certificates::CertificateHolder;
use crate::prepare::exam_status::ExamStatus;

/// The maximum number of tests in a [`Person`].
pub const PERSON_TESTS_MAX: usize = 150;

/// Somebody in an examiner's tests or on a programme's list.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Person {
    /// The title of their programme. Null for an examiner's person.
    pub programme: Option<String>,
    /// The further columns of their list, such as their school, as pairs of header and value.
    pub columns: Vec<(String, String)>,
    /// Their extra time as a list writes it, such as `20 min` or `25%`; empty for none.
    pub extra_time: String,
    /// Their tests, the newest first. A trainer gets only those of her own groups. There are at most 150.
    pub tests: Vec<PersonsTest>,
    /// The number of older tests that are left out.
    pub older_tests: u64,
    /// Their certificate of completion, if they have one.
    pub certificate: Option<CertificateHolder>,
    /// The name of the test with whose slips the caller can print theirs. Null before their first test.
    pub slip_of: Option<String>,
    /// Whether the caller may give them a new access code.
    pub can_renew_slip: bool,
    /// The fields that the caller may change.
    pub changeable: Vec<PersonsField>,
    /// The names of the trainers whom they can be given. Empty unless the caller may change their group.
    pub trainers: Vec<String>,
    /// The districts that they can be moved to, each with its number. Empty unless the caller may change their group.
    pub districts: Vec<(u16, String)>,
}

/// What can be changed about a [`Person`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum PersonsField {
    /// Their name.
    Name,
    /// Their district, trainer and batch on a programme's list.
    Group,
    /// Their extra time.
    ExtraTime,
}

/// One person in one test.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PersonsTest {
    /// The test's short name.
    pub exam: String,
    /// The title that candidates see.
    pub title: String,
    /// The programme's round, such as `2`, or `2.1` for a repeat. Null for an examiner's test.
    pub round: Option<String>,
    /// Their batch, or their newest make-up. Null if they have none.
    pub sitting: Option<SittingId>,
    /// When that sitting opens.
    pub opens: Option<i64>,
    /// How far they have come.
    pub status: ExamStatus,
    /// Their marks, whether or not the portal shows them yet. Null unless the test is closed and their attempt is marked.
    pub marks: Option<OutOf>,
    /// Whether their marks are held back until somebody decides.
    pub is_held_back: bool,
}

/// Changes that only a test's people have. A field that is null keeps its value.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct ListedChange {
    /// One of their programme's trainers, or an empty text for none.
    pub trainer: Option<String>,
    /// Their batch on their programme's list, or an empty text for none.
    pub batch: Option<String>,
    /// Their extra time as a list writes it: minutes (`20`), a share (`25%`), `yes`, or an empty text for none.
    pub extra_time: Option<String>,
}
