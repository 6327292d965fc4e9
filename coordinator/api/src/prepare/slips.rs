//! A small exam's list of names, and the slips with which its candidates sign in. Unlike other access codes, the codes
//! on slips can be shown again.

use exams::Patch;
use protocol::ids::{CandidateId, SittingId};
use serde::{Deserialize, Serialize};

use crate::{access::accounts::Secret, operation::operations};

/// The maximum number of candidates who can be registered by name in an exam with slips.
pub const SLIPS_MAX: usize = super::registrations::CHUNK_MAX;

operations! {
    /// Registers each entry as a new person, and returns their candidate numbers. An entry needs a name, and has no
    /// application number. The exam must use sign-in slips, or have no candidates yet. Up to 500 people can be
    /// registered in this way.
    Post "/api/v1/exams/{exam}/names", Manage [Quotes],
    RegisterNames { exam: String } with Vec<Patch> => Vec<CandidateId>;

    /// Returns the slips of the candidates who were registered by name, with their access codes. Changes nothing.
    Get "/api/v1/exams/{exam}/slips", Manage [Shows("slips with access codes")],
    ListSlips { exam: String } => Vec<Slip>;

    /// Registers the candidates of an earlier exam that used sign-in slips. They keep their extra time. They also keep
    /// their number and access code, unless that number belongs to another owner's tests.
    Post "/api/v1/exams/{exam}/people", Manage [Quotes],
    RegisterAgain { exam: String } with EarlierPeople => ();

    /// Gives a candidate whose first exam used slips a new access code, which their slips show from then on. For
    /// anybody else, it changes nothing and returns null.
    Post "/api/v1/candidates/{candidate}/slip", Manage,
    RenewSlip { candidate: CandidateId } => Option<Secret>;

    /// Gives everybody in a test a new access code, for all their tests, and returns their candidate numbers. It leaves
    /// out those whose numbers belong to another owner's tests.
    Post "/api/v1/exams/{exam}/new-codes", Manage,
    RenewSlips { exam: String } => Vec<CandidateId>;
}

/// What one candidate needs to sign in.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Slip {
    /// The candidate number.
    pub number: CandidateId,
    /// The name as it is registered now.
    pub name: String,
    /// The roll number from the list; may be empty.
    pub roll: String,
    /// The access code. Null if it was replaced with a code that the centre cannot show, or by another owner of tests
    /// to whom the number belongs. It is always null for a test's colleague.
    pub access_code: Option<Secret>,
    /// What the candidate types into the browser now. Empty while no node serves them.
    pub address: String,
    /// Their own sitting, which is never a resit.
    #[serde(default)]
    pub sitting: Option<SittingId>,
    /// The newest resit that names them.
    #[serde(default)]
    pub resit: Option<SittingId>,
    /// The exam centre and the hall of their seat. Each is empty if they have none.
    #[serde(default)]
    pub hall: [String; 2],
    /// Their extra time in thousandths of the duration.
    #[serde(default)]
    pub extra_permille: u16,
    /// Their ID in a test's list, such as a staff number; may be empty.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub id: String,
    /// The further columns of a test's list, such as their school, as pairs of header and value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub columns: Vec<(String, String)>,
}

/// The candidates of an earlier exam who are to be registered in a new one.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct EarlierPeople {
    /// The earlier exam's name.
    pub from: String,
    /// Pairs of a candidate number and the sitting that the candidate gets. Null means the exam's only sitting.
    pub people: Vec<(CandidateId, Option<SittingId>)>,
}
