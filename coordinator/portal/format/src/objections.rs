//! A candidate's objections and evidence, as the portal stores them and the centre collects them: encrypted under the record's key.
//!
//! A portal's disk and a stick have the same layout, so a stick is a copy of a folder:
//!
//! ```text
//! objections/EXAM/NUMBER          all objections of one candidate
//! evidence/EXAM/NUMBER-HASH       one file that they attached
//! ```

use std::path::{Path, PathBuf};

use exams::portal::Objection;
use protocol::{hash::Hash, ids::CandidateId};

use crate::{Error, RecordKey, keys::derive};

const LIST: &str = "objections v1";
const EVIDENCE: &str = "evidence v1";

/// Of one candidate's encrypted list. The portal refuses an objection that would pass it.
pub const LIST_BYTES_MAX: usize = 2 << 20;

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

    /// A keyed hash, so that nobody can test a portal's disk for a known file.
    pub fn evidence_id(&self, file: &[u8]) -> Hash {
        Hash(derive(&self.0, &[b"evidence", file]))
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
