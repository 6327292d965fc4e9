//! A programme's certificate of completion. It has its own routes and shapes, so that no program which checks the
//! board's certificates can take it for one.

use protocol::time::Instant;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum CompletionStatus {
    /// The certificate is valid.
    Completed,
    Withdrawn,
}

/// What a sign-in says about a person's certificate.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CompletionHeading {
    pub status: CompletionStatus,
    pub title: String,
}

/// All that a certificate of completion says, and whether it is valid.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct CompletionCheck {
    pub status: CompletionStatus,
    pub name: String,
    /// The last names with which it could be printed before, oldest first.
    pub former_names: Vec<String>,
    /// The holder's ID on the programme's list.
    pub id: String,
    /// The programme's title.
    pub programme: String,
    pub title: String,
    pub hours: u16,
    pub issued_at: Instant,
    pub withdrawn_at: Option<Instant>,
    /// The portal's time at the check.
    pub checked_at: Instant,
    /// The offsets of the time zone that was in force at `issued_at`, as in the header `Pariksha-Offsets`.
    pub offsets: String,
}

/// A valid certificate, as its holder prints it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct MyCompletion {
    /// The certificate number, such as `FLN-2027/C-01234-56789-01234`.
    pub number: String,
    pub check_code: String,
    /// The address of the portal's page, without a slash at its end.
    pub portal_url: String,
    /// As in [`super::MyCertificate::qr`].
    pub qr: Vec<String>,
    pub check: CompletionCheck,
}
