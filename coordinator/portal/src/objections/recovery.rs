//! Restores from the centre the objections and evidence that this portal has lost. The portal cannot decrypt them, so
//! the centre does the merging.

use std::{fs, io};

use portal_format::objections::{evidence_path, list_path};
use protocol::{hash::Hash, ids::CandidateId};

use super::Objections;
use crate::{data::if_present, disk::Claim};

impl Objections {
    /// Returns an identifier that changes whenever the portal restarts. The centre then compares its copy of the
    /// objections with the portal's again.
    pub(crate) fn instance(&self) -> String {
        format!("{:x}", self.changes.epoch)
    }

    /// Stores a list by compare-and-swap on its hash, `replaces`. Returns `false` if the candidate has changed the list
    /// since the centre read it.
    pub(crate) fn restore_list(
        &self,
        exam: &str,
        candidate: CandidateId,
        replaces: Option<Hash>,
        sealed: &[u8],
    ) -> io::Result<bool> {
        let (_locked, path) = (self.lock(candidate), list_path(&self.data.0, exam, candidate));
        if if_present(fs::read(&path))?.map(|held| Hash::blake3(&held)) != replaces {
            return Ok(false);
        }
        self.disk.admit(Claim::List, sealed.len() as u64)?;
        self.write(&path, sealed)?;
        self.changes.note(exam, candidate);
        Ok(true)
    }

    pub(crate) fn restore_evidence(
        &self,
        exam: &str,
        candidate: CandidateId,
        id: Hash,
        sealed: &[u8],
    ) -> io::Result<()> {
        let _locked = self.lock(candidate);
        self.disk.admit(Claim::Evidence, sealed.len() as u64)?;
        self.write(&evidence_path(&self.data.0, exam, candidate, id), sealed)
    }
}
