//! A candidate's objections and their evidence, as the page sends and reads them.

use exams::portal::{Evidence, Ground, ResultAnswer};
use portal_format::objections::PromisedFile;
use protocol::{ids::ItemNo, response::Response, time::Instant};
use serde::{Deserialize, Serialize};

/// An objection as the candidate sends it. Sending the same objection again is idempotent.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewObjection {
    pub ground: Ground,
    /// The answer that the candidate believes is right, in a form that the question accepts.
    #[serde(default)]
    pub proposed: Option<Response>,
    /// The explanation. It must not be empty, and has at most [`exams::portal::TEXT_CHARS_MAX`] characters.
    pub text: String,
    pub evidence: NewEvidence,
    /// The [`MyObjection::at`] of the version that this replaces; null for a new objection. It stops a delayed request
    /// from undoing a later change.
    #[serde(default)]
    pub replaces: Option<Instant>,
}

/// The evidence of a [`NewObjection`]. In JSON it is `"none"`, `"keep"`, `{"file":"…"}` or `{"promised":{…}}`.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NewEvidence {
    /// The objection has no evidence; an existing file is detached.
    None,
    /// The objection keeps its existing evidence.
    Keep,
    /// A PDF, JPEG or PNG file in base64, of at most [`exams::portal::EVIDENCE_BYTES_MAX`] bytes.
    File(String),
    /// The file will be uploaded afterwards in chunks, so that storing the objection does not wait for it.
    Promised(PromisedFile),
}

/// The length of every upload chunk of an evidence file except the last. At 32 kbit/s, a chunk takes four seconds.
pub const EVIDENCE_CHUNK_BYTES: usize = 16 * 1024;

/// The progress of an evidence file's upload. An empty chunk, or a chunk at the wrong offset, changes nothing and also
/// gets this reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadProgress {
    /// The offset of the next chunk. It equals the file's length only once the whole file is verified and on disk.
    pub received: usize,
}

/// A stored objection.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MyObjection {
    /// The reference number on the candidate's acknowledgement slip.
    pub slip: String,
    /// The number of the publication that is objected to.
    pub publication: u32,
    /// The paper that `item` belongs to; null for an objection to the result. After a resit, it differs from the paper
    /// of the candidate's current sheet.
    pub paper: Option<String>,
    /// The question's number in the paper, or 0 for the result.
    pub item: ItemNo,
    pub ground: Ground,
    /// The answer that the candidate believes is right.
    pub proposed: Option<Response>,
    pub text: String,
    pub evidence: Option<Evidence>,
    /// The evidence file that the candidate has announced, until its upload is complete.
    pub awaited: Option<PromisedFile>,
    /// When the objection was last changed.
    pub at: Instant,
    /// The board's answer. It is shown once a later publication is live or, for an objection to a final result, as soon
    /// as it reaches the portal.
    pub answer: Option<ResultAnswer>,
}
