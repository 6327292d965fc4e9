//! A candidate's objections and evidence, as the portal stores them and the centre collects them: encrypted under the
//! candidate's record key.
//!
//! A portal's disk and a USB drive have the same layout, so exporting them is copying a folder:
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

/// The maximum size of one candidate's encrypted list of objections. The portal refuses an objection that would exceed
/// it.
pub const LIST_BYTES_MAX: usize = 2 << 20;

/// An objection as it is stored in a candidate's list. Version 0.5.0 ignores the fields that [`Objection`] lacks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ListEntry {
    /// The objection, which refers to its evidence only once that file is on the portal's disk.
    #[serde(flatten)]
    pub objection: Objection,
    /// The evidence file that the candidate announced with the objection, to be uploaded afterwards. It stays set after
    /// the file has arrived.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub promised: Option<PromisedFile>,
    /// The time on the candidate's acknowledgement slip. It is set only if the later arrival of the evidence file has
    /// advanced `objection.at`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sent_at: Option<Instant>,
    /// A keyed hash of the access code with which this version of the objection was sent. Releases up to 0.6.0 do not
    /// write it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sent_with: Option<Hash>,
    /// The evidence of earlier versions that were sent with another access code. It is kept on disk, because staff can
    /// issue a new code, so the sender may have been somebody else.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub earlier_evidence: Vec<Hash>,
}

/// An evidence file that is announced with an objection, and uploaded afterwards.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PromisedFile {
    /// The unkeyed BLAKE3 hash of the file. No other content is accepted.
    pub blake3: Hash,
    /// The file type that the sender declares. The portal checks it when the upload is complete.
    pub kind: EvidenceKind,
    pub bytes: u32,
}

impl ListEntry {
    /// Returns the announced evidence file if it has not been uploaded yet.
    pub fn awaited(&self) -> Option<PromisedFile> {
        self.promised.filter(|_| self.objection.evidence.is_none())
    }

    /// Returns when the candidate sent this version of the objection.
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

/// Returns the folder of the objection lists, which has a subfolder for each exam.
pub fn lists_folder(root: &Path) -> PathBuf {
    root.join("objections")
}

/// Returns the folder of the evidence files, which has a subfolder for each exam.
pub fn evidence_folder(root: &Path) -> PathBuf {
    root.join("evidence")
}

/// Returns the path of a candidate's list of objections. `exam` must have passed [`crate::is_exam_name`].
pub fn list_path(root: &Path, exam: &str, candidate: CandidateId) -> PathBuf {
    lists_folder(root).join(exam).join(candidate.to_string())
}

/// Returns the path of an evidence file. `exam` must have passed [`crate::is_exam_name`].
pub fn evidence_path(root: &Path, exam: &str, candidate: CandidateId, id: Hash) -> PathBuf {
    evidence_folder(root).join(exam).join(format!("{candidate}-{id}"))
}

impl RecordKey {
    /// Encrypts a list of objections. Withdrawn objections must stay in the list, so that the centre learns of the
    /// withdrawal.
    pub fn seal_objections(&self, all: &[Objection]) -> Result<Vec<u8>, Error> {
        self.seal_json(LIST, &all)
    }

    /// Decrypts a list of objections. Fails with the key of another candidate or exam.
    pub fn open_objections(&self, sealed: &[u8]) -> Result<Vec<Objection>, Error> {
        self.open_json(LIST, sealed)?
            .ok_or_else(|| Error::damaged("the objections do not open"))
    }

    /// Like [`Self::seal_objections`], but keeps the extra fields of [`ListEntry`]. [`Self::open_objections`] can read
    /// the result too.
    pub fn seal_entries(&self, all: &[ListEntry]) -> Result<Vec<u8>, Error> {
        self.seal_json(LIST, &all)
    }

    /// Like [`Self::open_objections`], but also returns the extra fields of [`ListEntry`].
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

    /// Encrypts one chunk of an unfinished upload. Encryption adds the same number of bytes to every chunk.
    pub fn seal_chunk(&self, chunk: &[u8]) -> Result<Vec<u8>, Error> {
        self.seal(CHUNK, chunk)
    }

    /// Decrypts a chunk from [`Self::seal_chunk`]. Returns `None` if it is damaged.
    pub fn open_chunk(&self, sealed: &[u8]) -> Option<Vec<u8>> {
        self.open(CHUNK, sealed)
    }

    /// Returns the identifier of an evidence file. It is a keyed hash, so that nobody can test a portal's disk for a
    /// known file.
    pub fn evidence_id(&self, file: &[u8]) -> Hash {
        Hash(derive(&self.0, &[b"evidence", file]))
    }

    /// Returns a keyed hash of `code`, which shows whether two requests used the same access code.
    pub fn code_id(&self, code: &str) -> Hash {
        Hash(derive(&self.0, &[b"sent with", code.as_bytes()]))
    }

    /// Encrypts an evidence file, without validating its content.
    pub fn seal_evidence(&self, file: &[u8]) -> Result<Vec<u8>, Error> {
        self.seal(EVIDENCE, file)
    }

    /// Decrypts an evidence file. Fails unless its content matches `id`.
    pub fn open_evidence(&self, id: Hash, sealed: &[u8]) -> Result<Vec<u8>, Error> {
        let file = self
            .open(EVIDENCE, sealed)
            .filter(|file| self.evidence_id(file) == id);
        file.ok_or_else(|| Error::damaged("the evidence does not open"))
    }
}
