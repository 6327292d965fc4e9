//! A candidate's objections and evidence, as the portal stores them and the centre collects them: encrypted under the record's key.
//!
//! A portal's disk and a stick have the same layout, so a stick is a copy of a folder:
//!
//! ```text
//! objections/EXAM/NUMBER          all objections of one candidate
//! evidence/EXAM/NUMBER-HASH       one file that they attached
//! ```

use std::path::{Path, PathBuf};

use exams::portal::{EvidenceKind, Objection};
use protocol::{hash::Hash, ids::CandidateId, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{Error, RecordKey, keys::derive};

const LIST: &str = "objections v1";
const EVIDENCE: &str = "evidence v1";
const CHUNK: &str = "evidence chunk v1";

/// Of one candidate's encrypted list. The portal refuses an objection that would pass it.
pub const LIST_BYTES_MAX: usize = 2 << 20;

/// An objection as a list stores it. A reader of 0.5.0 skips the fields that [`Objection`] lacks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ListEntry {
    /// It names its evidence only once that file is on the portal's disk.
    #[serde(flatten)]
    pub objection: Objection,
    /// The file that was to follow the objection. This stays after the file has arrived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub promised: Option<PromisedFile>,
    /// The time on the candidate's slip, if the file's arrival has since raised the objection's `at`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sent_at: Option<Instant>,
    /// A keyed hash of the access code that this version was sent with. Versions up to 0.6.0 do not write it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sent_with: Option<Hash>,
    /// The evidence of earlier versions that were sent with another code. It stays on the disk, because staff can make a new code.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub earlier_evidence: Vec<Hash>,
}

/// A file of evidence that is uploaded after its objection is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PromisedFile {
    /// The plain BLAKE3 of its content. No other content is accepted.
    pub blake3: Hash,
    /// What the sender says it is. The portal looks for itself when the file is complete.
    pub kind: EvidenceKind,
    /// Its length.
    pub bytes: u32,
}

impl ListEntry {
    /// The promised file, while it has not arrived.
    pub fn awaited(&self) -> Option<PromisedFile> {
        self.promised.filter(|_| self.objection.evidence.is_none())
    }

    /// When the candidate sent this version.
    pub fn slip_time(&self) -> Instant {
        self.sent_at.unwrap_or(self.objection.at)
    }
}

impl From<Objection> for ListEntry {
    fn from(objection: Objection) -> Self {
        Self {
            objection,
            promised: None,
            sent_at: None,
            sent_with: None,
            earlier_evidence: Vec::new(),
        }
    }
}

/// The folder with one folder for each exam.
pub fn lists_folder(root: &Path) -> PathBuf {
    root.join("objections")
}

/// The same for evidence.
pub fn evidence_folder(root: &Path) -> PathBuf {
    root.join("evidence")
}

/// `exam` must have passed [`crate::is_exam_name`].
pub fn list_path(root: &Path, exam: &str, candidate: CandidateId) -> PathBuf {
    lists_folder(root).join(exam).join(candidate.to_string())
}

/// `exam` must have passed [`crate::is_exam_name`].
pub fn evidence_path(root: &Path, exam: &str, candidate: CandidateId, id: Hash) -> PathBuf {
    evidence_folder(root).join(exam).join(format!("{candidate}-{id}"))
}

impl RecordKey {
    /// Withdrawn objections stay in the list, so that the centre learns of that.
    pub fn seal_objections(&self, all: &[Objection]) -> Result<Vec<u8>, Error> {
        self.seal_json(LIST, &all)
    }

    /// Fails under another candidate's or exam's key.
    pub fn open_objections(&self, sealed: &[u8]) -> Result<Vec<Objection>, Error> {
        self.open_json(LIST, sealed)?
            .ok_or_else(|| Error::damaged("the objections do not open"))
    }

    /// Encrypts a list with its promised files. [`Self::open_objections`] reads it too.
    pub fn seal_entries(&self, all: &[ListEntry]) -> Result<Vec<u8>, Error> {
        self.seal_json(LIST, &all)
    }

    /// Decrypts a list with its promised files.
    pub fn open_entries(&self, sealed: &[u8]) -> Result<Vec<ListEntry>, Error> {
        // The list is parsed twice, because `serde(flatten)` cannot read the numeric keys of a response with parts.
        #[derive(Deserialize)]
        struct Added {
            promised: Option<PromisedFile>,
            sent_at: Option<Instant>,
            sent_with: Option<Hash>,
            #[serde(default)]
            earlier_evidence: Vec<Hash>,
        }
        let objections = self.open_objections(sealed)?;
        let added: Vec<Added> = self.open_json(LIST, sealed)?.unwrap_or_default();
        let entry = |(objection, added): (_, Added)| ListEntry {
            objection,
            promised: added.promised,
            sent_at: added.sent_at,
            sent_with: added.sent_with,
            earlier_evidence: added.earlier_evidence,
        };
        Ok(objections.into_iter().zip(added).map(entry).collect())
    }

    /// Encrypts one chunk of an unfinished upload. Every chunk grows by the same number of bytes.
    pub fn seal_chunk(&self, chunk: &[u8]) -> Result<Vec<u8>, Error> {
        self.seal(CHUNK, chunk)
    }

    /// Returns `None` for a damaged chunk.
    pub fn open_chunk(&self, sealed: &[u8]) -> Option<Vec<u8>> {
        self.open(CHUNK, sealed)
    }

    /// A keyed hash, so that nobody can test a portal's disk for a known file.
    pub fn evidence_id(&self, file: &[u8]) -> Hash {
        Hash(derive(&self.0, &[b"evidence", file]))
    }

    /// Tells whether two requests came with the same access code.
    pub fn code_id(&self, code: &str) -> Hash {
        Hash(derive(&self.0, &[b"sent with", code.as_bytes()]))
    }

    /// The bytes are not looked at.
    pub fn seal_evidence(&self, file: &[u8]) -> Result<Vec<u8>, Error> {
        self.seal(EVIDENCE, file)
    }

    /// Fails unless it is the file with this id.
    pub fn open_evidence(&self, id: Hash, sealed: &[u8]) -> Result<Vec<u8>, Error> {
        let file = self
            .open(EVIDENCE, sealed)
            .filter(|file| self.evidence_id(file) == id);
        file.ok_or_else(|| Error::damaged("the evidence does not open"))
    }
}
