//! A receipt as JSON, which the candidate keeps and anyone can check. Hashes and keys are hexadecimal. The log's id is
//! a string, because its incarnation does not fit into a JavaScript number.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::{
    cluster::{Endorsement, SignedEndorsement},
    hash::Hash,
    ids::{AttemptKey, DistrictId, NodeId, PaperRef, Sequence},
    receipt::{Receipt, SignedReceipt},
    record::SubmittedBy,
    time::Instant,
    watermark::Watermark,
};

/// A signed receipt in JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReceiptForm {
    /// The signed content.
    pub receipt: ReceiptText,
    /// The Ed25519 signature of the node that wrote the log, as 128 hexadecimal digits.
    #[schemars(pattern("^[0-9a-f]{128}$"))]
    pub signature: String,
    /// The cluster's signature on the node's key. With it and the cluster's public key, anyone can check the receipt
    /// offline (`parikshactl receipt verify`). It is absent if the node joined before its cluster had signing keys.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub endorsement: Option<EndorsementText>,
}

/// A receipt in JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReceiptText {
    /// The sitting and the candidate that the receipt is for.
    pub attempt: AttemptKey,
    /// The paper that was sat.
    pub paper: PaperRef,
    /// The digest of the responses.
    pub digest: Hash,
    /// The number of items that have a response.
    pub answered: u16,
    /// Who handed in.
    pub by: SubmittedBy,
    /// When the attempt was handed in.
    pub at: Instant,
    /// The log that contains the submission: `<node>-<incarnation in 16 hexadecimal digits>`.
    pub log: String,
    /// The submission's sequence number in that log.
    pub sequence: Sequence,
    /// The last sequence and the BLAKE3 hash of the frame that contains the submission. The hash covers all earlier
    /// frames too.
    pub checkpoint: Watermark,
}

/// An endorsement in JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EndorsementText {
    /// The cluster's identity.
    pub cluster: Hash,
    /// The node whose signing key is endorsed.
    pub node: NodeId,
    /// The node's district.
    pub district: DistrictId,
    /// The node's Ed25519 public key.
    pub signing_key: Hash,
    /// The cluster's Ed25519 signature, as 128 hexadecimal digits.
    #[schemars(pattern("^[0-9a-f]{128}$"))]
    pub signature: String,
}

impl ReceiptForm {
    /// Converts a signed receipt and its endorsement to the JSON form.
    pub fn of(signed: &SignedReceipt, endorsement: Option<&SignedEndorsement>) -> Self {
        let receipt = &signed.receipt;
        Self {
            receipt: ReceiptText {
                attempt: receipt.attempt,
                paper: receipt.paper,
                digest: receipt.digest,
                answered: receipt.answered,
                by: receipt.by,
                at: receipt.at,
                log: receipt.log.to_string(),
                sequence: receipt.sequence,
                checkpoint: receipt.checkpoint,
            },
            signature: hex::encode(&signed.signature),
            endorsement: endorsement.map(EndorsementText::of),
        }
    }

    /// Converts back to a signed receipt, without verifying it. Returns `None` if the log's id or the signature cannot
    /// be parsed.
    pub fn signed(&self) -> Option<SignedReceipt> {
        let text = &self.receipt;
        Some(SignedReceipt {
            receipt: Receipt {
                attempt: text.attempt,
                paper: text.paper,
                digest: text.digest,
                answered: text.answered,
                by: text.by,
                at: text.at,
                log: text.log.parse().ok()?,
                sequence: text.sequence,
                checkpoint: text.checkpoint,
            },
            signature: hex::decode(&self.signature).ok()?,
        })
    }

    /// Returns the endorsement, or `None` if it is absent or cannot be parsed.
    pub fn signed_endorsement(&self) -> Option<SignedEndorsement> {
        self.endorsement.as_ref()?.signed()
    }
}

impl EndorsementText {
    /// Converts a signed endorsement to the JSON form.
    pub fn of(signed: &SignedEndorsement) -> Self {
        let endorsement = &signed.endorsement;
        Self {
            cluster: endorsement.cluster,
            node: endorsement.node,
            district: endorsement.district,
            signing_key: Hash(endorsement.signing_key),
            signature: hex::encode(&signed.signature),
        }
    }

    /// Converts back to a signed endorsement, without verifying it. Returns `None` if the signature is not hexadecimal.
    pub fn signed(&self) -> Option<SignedEndorsement> {
        Some(SignedEndorsement {
            endorsement: Endorsement {
                cluster: self.cluster,
                node: self.node,
                district: self.district,
                signing_key: self.signing_key.0,
            },
            signature: hex::decode(&self.signature).ok()?,
        })
    }
}
