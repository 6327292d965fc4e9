//! JSON bodies for the cluster's public key, imports of exported logs and checks of receipts.

use protocol::receipt_text::ReceiptForm;
use serde::{Deserialize, Serialize};

/// The cluster's public identity.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ClusterRow {
    /// The cluster's name for display.
    pub name: String,
    /// Its identity: the hash of its public keys.
    pub id: String,
    /// The cluster's public keys, as `pkc1-...`. They are used to check receipts offline.
    pub public_key: String,
}

/// What a node last signed as the end of its log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct SignedHead {
    /// The sequence number of the log's last record.
    pub sequence: u64,
    /// The hash of the frame that ends with that record.
    pub hash: String,
    /// When the node signed the head, by its site's clock.
    pub at: i64,
}

/// The result of importing a part of an exported log.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ImportedPart {
    /// The log's id, `<node>-<incarnation>`.
    pub log: String,
    /// The number of frames in the part.
    pub frames: u64,
    /// The last sequence number that the centre had before the import.
    pub before: u64,
    /// The last sequence number that the centre has now.
    pub after: u64,
    /// Whether the part has repaired a damaged or missing file of the archive.
    #[serde(default)]
    pub has_repaired: bool,
}

/// A receipt to be checked.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReceiptQuestion {
    /// The receipt, as the candidate has it.
    pub receipt: ReceiptForm,
}

/// An answer that was given in time and before the hand-in, but that the last exam server did not have.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct LaterAnswer {
    /// The item's number in the paper.
    pub item: protocol::ids::ItemNo,
    /// What has become of the answer.
    pub status: LaterAnswerStatus,
}

/// What has become of a later answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum LaterAnswerStatus {
    /// The closing will put both answers on the sheet.
    AwaitsClosing,
    /// The signed sheet lacks it. An exception puts both answers there.
    NeedsException,
    /// The sheet has both answers, and officers have not decided.
    UnderReview,
    /// Officers chose the later answer.
    Counts,
    /// Officers chose the other answer.
    DoesNotCount,
}

/// The result of checking a receipt.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ReceiptAnswer {
    /// Whether the node signed exactly this receipt.
    pub genuine: bool,
    /// Whether the centre has this submission in the log that the receipt names.
    pub held: bool,
    /// Whether the score or the signed answer sheet was made from exactly these responses. Null until the sitting is
    /// scored or, in an exam, closed, and while a later answer is under review.
    pub scored_from_it: Option<bool>,
    /// The digest in the receipt.
    pub receipt_digest: String,
    /// The digest of the responses that the centre has now, without late ones. In an exam it is null until the sitting
    /// is closed.
    pub held_digest: Option<String>,
    /// The digest of the responses that were scored.
    pub scored_digest: Option<String>,
    /// The candidate's total marks. Null if there is no stored score, or the caller may not see it yet.
    pub total: Option<String>,
    /// What differs, each in a sentence; empty when all agrees.
    pub differences: Vec<String>,
    /// The items whose answers count in addition to those handed in, because another node had acknowledged them
    /// earlier.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub counts_besides: Vec<u16>,
    /// In an exam, the items to which the candidate gave a later answer than the one that would count.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub later_answers: Vec<LaterAnswer>,
    /// The warnings about the sitting's scores.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<crate::ScoreWarning>,
    /// The stored scores' policy on late answers. Absent if there are none, or while the answers are sealed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy: Option<String>,
}
