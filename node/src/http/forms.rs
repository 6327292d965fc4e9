//! The JSON requests and responses of the candidates' API. The doc comments here become the descriptions in its OpenAPI
//! document.

mod board;
mod receipt;
mod sign_in;
mod sitting;

pub use board::{BoardForm, ShownNotices};
pub use receipt::{CheckForm, CheckReply, SignatureState, SubmittedForm};
pub use sign_in::{OnwardForm, SignInForm, SignInReply};
pub use sitting::{SealedForm, SittingForm, SittingState, SittingsReply, TestForm};

use std::borrow::Cow;

use protocol::{
    choices::Electives,
    earlier_code::may_be_of_earlier_code,
    epoch::Epoch,
    hash::Hash,
    ids::{CandidateId, DistrictId, ItemNo, PaperRef, ResponseSeq, Sequence, SittingId},
    needs::Needs,
    order::Place,
    response::Response,
    time::Instant,
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    attempts::{
        rules::AnswerRefusal,
        state::{AttemptState, RecordPosition},
        tokens::StartSecret,
    },
    log::Durability,
};

/// The candidate who signed in, as they are listed for their current or next sitting.
#[derive(Debug, Serialize, JsonSchema)]
pub struct CandidateForm {
    /// The number with which the candidate signs in.
    pub id: CandidateId,
    /// The full name, by which the candidate sees that the exam is theirs.
    pub name: String,
    /// The roll number that the board gave the candidate.
    pub roll: String,
    /// The district in which the candidate is listed.
    pub district: DistrictId,
    /// Whether `GET photo` has a photo.
    pub photo: bool,
    /// The candidate's accessibility needs. Left out if there are none.
    #[serde(skip_serializing_if = "Needs::is_empty")]
    pub needs: Needs,
    /// The code of the language that their questions open in; left out if they have no medium.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub medium: String,
    /// The subjects that they chose; left out if there are none.
    #[serde(skip_serializing_if = "Electives::is_empty")]
    pub electives: Electives,
}

/// A node that the page may use.
#[derive(Debug, Serialize, JsonSchema)]
pub struct NodeForm {
    /// The name under which the node is registered at the centre.
    pub name: String,
    /// The URL at which candidates reach the node.
    pub url: String,
}

/// The reply to `GET nodes`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct NodesReply {
    /// The site's nodes, this one first.
    pub nodes: Vec<NodeForm>,
}

/// The body of `POST sittings/{id}/start`.
#[derive(Debug, Default, Deserialize, JsonSchema)]
pub struct StartForm {
    /// Whether to take the attempt over from another device. The invigilator must first unlock it at the node.
    #[serde(default, rename = "move")]
    pub moves: bool,
    /// The attempt's last token, if it has expired and the request uses a sign-in token. It still proves that this
    /// device holds the attempt.
    pub proof: Option<String>,
    /// A random value for this start, to be sent again with each retry. The same value identifies the same device. A
    /// client that has a copy of the sign-in token but not this value counts as another device.
    #[schemars(with = "Option<String>", pattern("^[0-9a-fA-F]{32}$"))]
    pub begin: Option<StartSecret>,
    /// The values that Safe Exam Browser gives the page, if it runs in that browser. The exam stick identifies itself
    /// in `User-Agent` instead.
    pub seb: Option<SebForm>,
}

/// The values by which a node recognises Safe Exam Browser with the exam's configuration file.
#[derive(Debug, Deserialize, JsonSchema)]
pub struct SebForm {
    /// The page's address as it was first loaded, which may be another node's.
    pub url: String,
    /// `SafeExamBrowser.security.configKey`: the SHA-256 of that address and the Config Key, in hexadecimal.
    pub hash: String,
}

/// The reply to `POST sittings/{id}/start`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct StartReply {
    /// The token for the requests of this attempt.
    pub token: String,
    /// The device's epoch: the period for which it holds the attempt. Each move to another device or node begins a new
    /// epoch.
    pub epoch: Epoch,
    /// When the attempt was started, in district time.
    pub started: Instant,
    /// When the attempt ends, in district time and with all extra time.
    pub deadline: Instant,
    /// District time when the reply was made, by which the page sets its timer.
    pub server_time: Instant,
    /// The paper and the version of it that is sat.
    pub paper: PaperRef,
    /// The language that questions open in. The invigilator may have corrected it since the page listed the sittings. Absent for
    /// a candidate without a medium.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub medium: String,
    /// The paper's AES-256-GCM key, in base64. It is empty if the attempt was submitted and this device may see only
    /// the receipt. Then `file_key` is null, and `order` and `responses` are empty.
    pub key: String,
    /// The AES-256-GCM key of this attempt's answers file, base64: a device seals its answers with it when no node can be
    /// reached, for an invigilator to import (docs/reference/protocol.md).
    pub file_key: Option<String>,
    /// The order of items and options.
    pub order: Vec<Place>,
    /// The responses that the node holds.
    pub responses: Vec<HeldResponse>,
    /// The seq that the next response should have.
    pub next_seq: ResponseSeq,
    /// The submission, once there is one.
    pub submitted: Option<SubmittedForm>,
    /// When a person last reopened the attempt, which undoes every submission up to then. Absent if it was never
    /// reopened. A page that has a receipt keeps it until this field shows that it was undone, because a node may not
    /// know of the submission yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reopened_at: Option<Instant>,
    /// When the last answer arrived. After a move, the previous device may hold answers that were given since. Absent
    /// if no answer has arrived, or if only the receipt is returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_answer: Option<Instant>,
    /// What the examination board has changed; absent if nothing, or if only the receipt is returned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub board: Option<BoardForm>,
}

/// A response that the node holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct HeldResponse {
    /// The number of the item.
    pub item: ItemNo,
    /// The `seq` with which the response was sent.
    pub seq: ResponseSeq,
    /// The candidate's answer; null if they cleared it.
    pub response: Option<Response>,
    /// Whether the item is marked for review.
    pub marked: bool,
    /// The epoch in which the response was given. A page that resends this response to a node that lacks it uses this
    /// epoch, not its own. Absent if the response named an epoch that could not be verified.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<Epoch>,
    /// Whether the centre has the response, as far as the node knows.
    pub delivered: bool,
    /// Whether the response arrived after the deadline. If the attempt later gets more time, sending it again with the
    /// same `epoch` and `seq` makes it count as in time.
    pub late: bool,
}

/// The body of `POST attempt/responses`.
#[derive(Debug, PartialEq, Eq, Deserialize, JsonSchema)]
pub struct ResponsesForm {
    /// The changes since the last request that was acknowledged.
    #[schemars(length(min = 1, max = RESPONSES_MAX))]
    pub responses: Vec<ResponseForm>,
}

pub const RESPONSES_MAX: usize = 200;

/// A change to one item's answer or to its mark for review.
#[derive(Debug, PartialEq, Eq, Deserialize, JsonSchema)]
pub struct ResponseForm {
    /// The number of the item.
    pub item: ItemNo,
    /// The response's sequence number on this device. Each change gets a greater one.
    #[schemars(range(min = 1))]
    pub seq: ResponseSeq,
    /// The candidate's answer; `null` clears.
    pub response: Option<Response>,
    /// Whether the item is marked for review.
    #[serde(default)]
    pub marked: bool,
    /// The epoch in which the response was given, as a node reported it, if that is not the token's own. It must not be
    /// a later epoch. With it, a device can resend a response to a node that lacks it. The response keeps its rank if
    /// the node or the token knows that epoch, and otherwise ranks lowest.
    pub epoch: Option<Epoch>,
    /// When the response was given, in district time as the device knew it. If the response arrives late, the node
    /// records this time for the board.
    pub given: Option<Instant>,
}

/// The reply to `POST attempt/responses`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct ResponsesReply<'a> {
    /// Whether all the acknowledged responses are also on another node's disk (`district`), or some may be only on this
    /// node's (`node`).
    pub durability: Durability,
    /// The responses that are stored or superseded, and need not be sent again.
    pub acknowledged: Vec<AcknowledgedForm<'a>>,
    /// The responses that were refused.
    pub refused: Vec<RefusedForm>,
    /// The attempt's deadline.
    pub deadline: Instant,
    /// District time when the reply was made, by which the page sets its timer.
    pub server_time: Instant,
    /// Whether the token's epoch is still the attempt's latest. False once the attempt has moved to another device or
    /// node, or the candidate has a new access code.
    pub epoch_current: bool,
    /// Why the paper was withdrawn or the sitting cancelled, if it was: what was saved stays, and the page tells the candidate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub withdrawn: Option<&'a str>,
}

/// A response that need not be sent again.
#[derive(Debug, Serialize, JsonSchema)]
pub struct AcknowledgedForm<'a> {
    /// The number of the item.
    pub item: ItemNo,
    /// The `seq` with which the response was sent.
    pub seq: ResponseSeq,
    /// The id of the log that stores the response. Empty for a superseded response, and for one that was already saved
    /// at a position that the node cannot name.
    pub log: Cow<'a, str>,
    /// The response's sequence number in that log. 0 if `log` is empty.
    pub sequence: Sequence,
    /// Whether the response arrived after the deadline. It is kept, and the scoring policy decides whether it counts.
    pub late: bool,
    /// Whether the response was saved now, saved earlier or superseded.
    pub state: AcknowledgedState,
}

/// The outcome for an acknowledged response.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum AcknowledgedState {
    /// This request stored the response.
    Saved,
    /// The same response had already been stored.
    AlreadySaved,
    /// A later response to the item is stored, so this one is not needed.
    Superseded,
}

/// A response that was refused.
#[derive(Debug, Serialize, JsonSchema)]
pub struct RefusedForm {
    /// The number of the item.
    pub item: ItemNo,
    /// The `seq` with which the response was sent.
    pub seq: ResponseSeq,
    /// The kind of refusal, which programs can match on.
    pub problem: RefusalKind,
    /// A sentence that explains the refusal and what to do.
    pub detail: String,
}

/// The reason why a response was refused.
#[derive(Debug, Clone, Copy, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RefusalKind {
    UnknownItem,
    InvalidResponse,
    SequenceReused,
    SequenceZero,
    LaterEpoch,
    NoEpoch,
    Overtaken,
}

impl From<&AnswerRefusal> for RefusalKind {
    fn from(refusal: &AnswerRefusal) -> Self {
        match refusal {
            AnswerRefusal::UnknownItem(_) => Self::UnknownItem,
            AnswerRefusal::Invalid(_) => Self::InvalidResponse,
            AnswerRefusal::SequenceReused { .. } => Self::SequenceReused,
            AnswerRefusal::SequenceZero => Self::SequenceZero,
            AnswerRefusal::LaterEpoch { .. } => Self::LaterEpoch,
            AnswerRefusal::NoEpoch => Self::NoEpoch,
            AnswerRefusal::Overtaken => Self::Overtaken,
        }
    }
}

/// The reply to `GET attempt`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct AttemptReply {
    /// The sitting that the attempt belongs to.
    pub sitting: SittingId,
    /// The attempt's current epoch, which names the device that holds it.
    pub epoch: Epoch,
    /// When the attempt was started, in district time.
    pub started: Instant,
    /// When the attempt ends, in district time and with all extra time.
    pub deadline: Instant,
    /// District time when the reply was made, by which the page sets its timer.
    pub server_time: Instant,
    /// The responses that the node holds; empty for a device that only sees the receipt.
    pub responses: Vec<HeldResponse>,
    /// The seq that the next response should have.
    pub next_seq: ResponseSeq,
    /// The submission, once there is one.
    pub submitted: Option<SubmittedForm>,
    /// Whether the centre has the submission.
    pub delivered: bool,
    /// Why the paper was withdrawn or the sitting cancelled, if it was.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub withdrawn: Option<String>,
    /// What the examination board has changed; absent if nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub board: Option<BoardForm>,
}

/// The body of `POST attempt/submit`.
#[derive(Debug, Deserialize, JsonSchema)]
pub struct SubmitForm {
    /// A random id that the page generates when the review opens, and sends again with each retry.
    #[serde(with = "hex::serde")]
    #[schemars(with = "String", pattern("^[0-9a-fA-F]{32}$"))]
    pub submission: [u8; 16],
    /// SHA-256 over one line `<item>:<canonical response>\n` for each item with a response, by item number. Canonical: `c2`,
    /// `m1,3`, `n3.5`, `t9:two words` (bytes before the colon), `o3,1,2`, `r1-2,3-2`, `p1=c2;3=n7`.
    pub digest: Hash,
}

/// Returns the attempt's latest responses in the form that the page shows. If two devices gave different answers with
/// the same epoch number and `seq`, the first is shown, and a person decides later which counts. `is_delivered` returns
/// whether the centre has the record at a position. A response whose position is unknown is reported as undelivered.
pub fn held_responses(
    state: &AttemptState,
    is_delivered: impl Fn(&RecordPosition) -> bool,
) -> Vec<HeldResponse> {
    let held = |item, epoch, seq, (response, marked), late| {
        let answer = state.answer_of(item, epoch, seq);
        HeldResponse {
            item,
            seq,
            response,
            marked,
            epoch: (epoch != Epoch::UNPROVED).then_some(epoch),
            delivered: answer.is_some_and(|answer| is_delivered(&answer.place)),
            late,
        }
    };
    let shown = state.items.latest().filter_map(|latest| {
        if !(latest.late && may_be_of_earlier_code(&state.merged, latest.epoch)) {
            let content = (latest.response, latest.marked);
            return Some(held(latest.item, latest.epoch, latest.seq, content, latest.late));
        }
        // The page would send the late answer again under its own token, so it gets the answer that counts.
        let counts = state.items.get(latest.item)?.in_time?;
        let given = counts.versions.into_iter().next()?.content;
        let epoch = Epoch {
            number: counts.epoch,
            device: given.device,
        };
        Some(held(
            latest.item,
            epoch,
            counts.seq,
            (given.response, given.marked),
            false,
        ))
    });
    shown.collect()
}
