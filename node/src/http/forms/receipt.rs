//! The JSON of submissions and receipts.

use protocol::{hash::Hash, receipt_text::ReceiptForm, time::Instant};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A submission with its receipt.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SubmittedForm {
    /// The signed receipt, which the candidate keeps and any node of the site can check.
    pub receipt: ReceiptForm,
    /// A short reference for the receipt, which can be read aloud.
    pub reference: String,
    /// When the attempt was submitted, in district time.
    pub submitted_at: Instant,
    /// The number of items with a response.
    pub answered: u16,
    /// The digest of the responses.
    pub digest: Hash,
    /// Whether the centre has the submission.
    pub delivered: bool,
    /// Present and true if the attempt had already been submitted with another submission id.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub already: bool,
    /// Where the marks will be shown, as a URL or as a path at this node. Only a test that closes by itself has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub marks_url: Option<String>,
}

/// The body of `POST receipts/check`.
#[derive(Debug, Deserialize, JsonSchema)]
pub struct CheckForm {
    /// The receipt as it was given.
    pub receipt: ReceiptForm,
}

/// The reply to `POST receipts/check`.
#[derive(Debug, Serialize, JsonSchema)]
pub struct CheckReply {
    /// Whether the receipt was signed by the node that it names. A node knows the keys of its own site's nodes, so a
    /// genuine receipt from another site can be reported as invalid.
    pub signature: SignatureState,
    /// Whether this node has the receipt's submission.
    pub held: bool,
    /// Whether the centre has the receipt's submission, as far as this node knows. False if this node does not have it.
    pub delivered: bool,
    /// The verdict as a sentence for the person who checks.
    pub detail: String,
}

/// The result of checking a receipt's signature.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SignatureState {
    /// The signature matches the receipt and the key of the node that it names.
    Valid,
    /// The signature does not match, or this node does not know the node that the receipt names.
    Invalid,
}
