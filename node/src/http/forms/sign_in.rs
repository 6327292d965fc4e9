//! The request and the reply of a sign-in.

use protocol::{
    ids::{CandidateId, DeviceTag},
    time::Instant,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{CandidateForm, NodeForm, SittingForm};

/// The body of `POST sign-in`: either `candidate` and `access_code`, or `link`. A member `device`, which earlier pages
/// send, is ignored.
#[derive(Debug, Deserialize, JsonSchema)]
pub struct SignInForm {
    /// The number on the admit card or slip.
    pub candidate: Option<CandidateId>,
    /// The access code as printed. Dashes, spaces and case do not matter.
    pub access_code: Option<String>,
    /// The value of `t` in a link for one test. The token then opens only that test.
    pub link: Option<String>,
}

/// The reply to `POST sign-in`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SignInReply {
    /// The token for `Authorization: Bearer`. It is valid at every node of the site that issued it.
    pub token: String,
    /// A random device tag for this sign-in. A start under this token counts as made by that device, unless its `proof`
    /// or `begin` identifies another.
    pub device: DeviceTag,
    /// The candidate who signed in.
    pub candidate: CandidateForm,
    /// District time when the reply was made, by which the page sets its timer.
    pub server_time: Instant,
    /// The site's nodes, this one first.
    pub nodes: Vec<NodeForm>,
    /// The candidate's sittings.
    pub sittings: Vec<SittingForm>,
    /// The milliseconds until the page should list the sittings again. It is long while no sitting is near, and at most
    /// 15 seconds in the two minutes before a sitting opens.
    pub look_again_ms: u32,
    /// Empty after a sign-in by a link for one test.
    #[serde(flatten)]
    pub onward: OnwardForm,
}

/// Where a page that was opened by a slip's link leads on to, if the candidate has nothing to sit here. The page adds
/// the link's fragment.
#[derive(Debug, Default, Serialize, JsonSchema)]
pub struct OnwardForm {
    /// The page that shows marks, if this node knows one. On one PC it is a path at this node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub marks_url: Option<String>,
    /// The way to an exam server of another district, if the candidate's next sitting is there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moved_url: Option<String>,
}
