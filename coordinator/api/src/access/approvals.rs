//! Requests of one officer that wait for a second.

mod preview;

use serde::{Deserialize, Serialize};

pub use self::preview::ActPreview;
use crate::{
    ActKind, Decided, KeyChange, KeyEffect, KeyPreview, OutstandingSite, SharesMade,
    close::closings::{ClosingPreview, Confirmation, ExceptionPreview},
    exam_day::amendments::AmendmentPreview,
    operation::operations,
    publish::{
        publications::PublicationPreview,
        results::{AdjustmentPreview, OrderPreview, RulesPreview},
    },
};

operations! {
    /// Lists the requests that wait for a second officer. The oldest comes first.
    Get "/api/v1/approvals", Records,
    ListRequests {} => Vec<PendingRequest>;

    /// Gives one request that waits. Only this has its preview.
    Get "/api/v1/approvals/{request}", Records [Shows("preview of a request")],
    GetRequest { request: String } => PendingRequest;

    /// Approves another officer's request, and carries it out. `shares` is empty unless the request deals a key.
    Post "/api/v1/approvals/{request}/approve", Officers,
    ApproveRequest { request: String } => SharesMade;

    /// Approves a request that needs a fresh code from the officer's app.
    Post "/api/v1/approvals/{request}/confirm", Officers,
    ConfirmRequest { request: String } with Confirmation => SharesMade;

    /// Rejects a request, which any one officer may do.
    Post "/api/v1/approvals/{request}/reject", Officers,
    RejectRequest { request: String } with Reason => Decided;
}

/// Why somebody does something.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Reason {
    /// One line of at most 390 bytes.
    pub reason: String,
}

/// What one officer has asked for, with everything that the second agrees to.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PendingRequest {
    /// Names this request alone. Asking for the same again gives another id.
    pub id: String,
    /// What the act does.
    #[serde(default)]
    pub kind: ActKind,
    /// The act in words.
    pub what: String,
    /// The ids of the cases that it dismisses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cases: Vec<String>,
    /// The officer who asked, or the engineer for the removal of a node.
    pub by: String,
    /// When they asked.
    pub at: i64,
    /// From when it can no longer be approved.
    pub lapses: i64,
    /// The paper's version, where it is about one.
    pub paper: Option<String>,
    /// The title of the sitting that it is about, or else of that paper.
    pub title: Option<String>,
    /// The name of the exam that it concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<String>,
    /// For a schedule, the time of the release.
    pub release_at: Option<i64>,
    /// Why it is asked for. Candidates read that of a withdrawal or a change.
    pub reason: Option<String>,
    /// For shares, how many of them open the paper.
    pub shares_needed: Option<u8>,
    /// For a change or a resit, what it would do now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preview: Option<Box<AmendmentPreview>>,
    /// For a corrected key, what changes. It shows nothing of the key until the paper's last sitting is over.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_changes: Vec<KeyChange>,
    /// Who gains and loses by those changes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_effects: Vec<KeyEffect>,
    /// For a corrected key, the whole preview. `key_changes` and `key_effects` repeat two of its fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<Box<KeyPreview>>,
    /// For the releases of a whole exam, each paper with its time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub releases: Option<Box<crate::prepare::shifts::ReleasesPreview>>,
    /// For a write-off, the site and who could be affected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub write_off: Option<Box<OutstandingSite>>,
    /// For a closing, what it would find now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closing: Option<Box<ClosingPreview>>,
    /// For an exception, the sheets that it changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exception: Option<Box<ExceptionPreview>>,
    /// For an exam's rules, what they would do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rules: Option<Box<RulesPreview>>,
    /// For an order to withhold, disqualify or reinstate, whom it concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<Box<OrderPreview>>,
    /// For an annulment, an award or a revocation, whom it concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub adjustment: Option<Box<AdjustmentPreview>>,
    /// For a publication, what it declares and how that differs from the one before.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub publication: Option<Box<PublicationPreview>>,
    /// For another person's marks: each script with the mark that stands and the new one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub marks: Vec<crate::ChangedMark>,
    /// Whether an officer with an account approves it with a fresh code, by `ConfirmRequest`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_code: bool,
    /// The account that gets an invitation by it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invites: Option<String>,
    /// The name of the node that it removes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// A risk that the second officer should weigh.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
    /// For a change of the debarred, whom it concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub debarment: Option<Box<crate::prepare::debarments::DebarmentPreview>>,
}
