//! The JSON of submissions and receipts.

use protocol::{hash::Hash, receipt_text::ReceiptForm, time::Instant};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A submission with its receipt.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SubmittedForm {
    /// To keep, and to check anywhere.
    pub receipt: ReceiptForm,
    /// To read out.
    pub reference: String,
    /// When the attempt was submitted, in district time.
    pub submitted_at: Instant,
    /// Items with a response.
    pub answered: u16,
    /// The digest of the responses.
    pub digest: Hash,
    /// Whether the centre has it.
    pub delivered: bool,
    /// Present and true when another submission than the one asked for stands.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub already: bool,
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
    /// Whether a node of the state signed it.
    pub signature: SignatureState,
    /// Whether this node holds that submission.
    pub held: bool,
    /// Whether the centre has it.
    pub delivered: bool,
    /// The verdict as a sentence for the person who checks.
    pub detail: String,
}

/// Whether a signature holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SignatureState {
    /// The signature matches the receipt and the key of a node.
    Valid,
    /// It does not.
    Invalid,
}
