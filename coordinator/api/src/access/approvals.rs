//! Requests of one officer that wait for a second.

mod preview;

use serde::{Deserialize, Serialize};

pub use self::preview::ActPreview;
use crate::{
    ActKind, Decided, KeyChange, KeyEffect, KeyPreview, OutstandingSite,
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

    /// Returns one pending request. Unlike the list, this includes the request's preview.
    Get "/api/v1/approvals/{request}", Records [Shows("preview of a request")],
    GetRequest { request: String } => PendingRequest;

    /// Approves another officer's request, and carries it out.
    Post "/api/v1/approvals/{request}/approve", Officers,
    ApproveRequest {
        request: String,
        /// For a release, `changes` in the preview that the officer has read. Refused if there were more since.
        changes_seen: Option<u32>,
    } => RequestApproved;

    /// Approves a request that needs a fresh code from the officer's app.
    Post "/api/v1/approvals/{request}/confirm", Officers,
    ConfirmRequest {
        request: String,
        /// The same as in `ApproveRequest`.
        changes_seen: Option<u32>,
    } with Confirmation => RequestApproved;

    /// Rejects a request, which any one officer may do.
    Post "/api/v1/approvals/{request}/reject", Officers,
    RejectRequest { request: String } with Reason => Decided;
}

/// The reply to the approval of a request.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct RequestApproved {
    /// The outcome of the approval.
    pub decided: Decided,
}

/// The reason for an action.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Reason {
    /// One line of at most 390 bytes.
    pub reason: String,
}

/// A request that waits for a second officer, with everything that this officer needs to decide on it.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct PendingRequest {
    /// The request's unique id. Requesting the same act again gives another id.
    pub id: String,
    /// What the act does.
    #[serde(default)]
    pub kind: ActKind,
    /// A description of the act, in English.
    pub what: String,
    /// The ids of the cases that the act dismisses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cases: Vec<String>,
    /// The officer who made the request. For the removal of a node, it may be an engineer.
    pub by: String,
    /// When the request was made.
    pub at: i64,
    /// When the request expires, and can no longer be approved.
    pub lapses: i64,
    /// The paper's version, if the request concerns a paper.
    pub paper: Option<String>,
    /// The title of the sitting that the request concerns, or else of the paper.
    pub title: Option<String>,
    /// The name of the exam that the request concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exam: Option<String>,
    /// For a scheduled release of a paper, its time.
    pub release_at: Option<i64>,
    /// The reason given for the request. Candidates see the reason for a withdrawal or for a change to a sitting.
    pub reason: Option<String>,
    /// For a change to a sitting or a resit, the effect that it would have now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preview: Option<Box<AmendmentPreview>>,
    /// For a key correction, the changes to the key. They reveal nothing of the key until the paper's last sitting is
    /// over.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_changes: Vec<KeyChange>,
    /// For a key correction, who gains and loses marks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub key_effects: Vec<KeyEffect>,
    /// For a corrected key, the whole preview. `key_changes` and `key_effects` repeat two of its fields.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<Box<KeyPreview>>,
    /// For a release, a schedule or a dealing of shares, each paper with its time and its sittings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub releases: Option<Box<crate::prepare::shifts::ReleasesPreview>>,
    /// For a request to stop waiting for a site's answers, the site and the candidates who could be affected.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub write_off: Option<Box<OutstandingSite>>,
    /// For a change of the time zone, the coming sittings and what to print again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zone: Option<Box<crate::machines::zone::ZonePreview>>,
    /// For the rule of a programme's certificates, what they would say and how many people meet it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_rule: Option<Box<crate::programmes::certificates::CertificateRulePreview>>,
    /// For a closing, its preview as of now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub closing: Option<Box<ClosingPreview>>,
    /// For an exception, which changes answer sheets after the closing, the sheets that it changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub exception: Option<Box<ExceptionPreview>>,
    /// For an exam's rules, the effect that they would have on the result.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rules: Option<Box<RulesPreview>>,
    /// For an order to withhold, disqualify or reinstate, whom it concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub order: Option<Box<OrderPreview>>,
    /// For an order that annuls attempts, awards marks or revokes an earlier order, whom it concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub adjustment: Option<Box<AdjustmentPreview>>,
    /// For a publication, what it declares and how that differs from the previous publication.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub publication: Option<Box<PublicationPreview>>,
    /// For marks entered under another person's name, or by a moderator, each script with its answer and its marks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub marks: Vec<crate::RequestedMark>,
    /// Whether an officer with an authenticator app needs a fresh code to approve it, through `ConfirmRequest`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_code: bool,
    /// The account for which approval creates an invitation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invites: Option<String>,
    /// The managers of a programme for whom approval creates an invitation.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub invites_managers: Vec<String>,
    /// The name of the node that the act removes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    /// A risk that the second officer should weigh.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub warning: Option<String>,
    /// For a change to the list of debarred people, whom it concerns.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub debarment: Option<Box<crate::prepare::debarments::DebarmentPreview>>,
}
