//! A folder with the files that candidates have attached to objections, encrypted as the portal stores them. A
//! coordinator has one, and so has its continuous backup. All calls block.
//!
//! A file is `evidence/EXAM/XX/CANDIDATE-HASH`. `XX` is the first byte of the hash, because a folder on FAT32 holds
//! only 9,000 such names.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::SystemTime,
};

use protocol::{exam::ExamId, hash::Hash, ids::CandidateId};
use serde::{Deserialize, Serialize};
use store::whole_file;
use upkeep::drives;

use crate::listing::names_in;

/// A write is refused unless the free space is at least this multiple of the evidence's total size, and at least
/// `FREE_BYTES_MIN`. Candidates choose how much they attach, and on a backup's drive too they must not crowd out answers.
const FREE_PER_BYTE: u64 = 4;
const FREE_BYTES_MIN: u64 = 512 << 20;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct EvidenceId {
    pub exam: ExamId,
    /// The candidate whose record key decrypts the file.
    pub candidate: CandidateId,
    /// The keyed hash of the content, by which the objection refers to the file.
    pub hash: Hash,
}

/// A handle to the evidence folder. Clones share their usage counts.
#[derive(Debug, Clone)]
pub struct EvidenceFiles {
    parent: PathBuf,
    usage: Arc<Mutex<Usage>>,
}

#[derive(Debug, Default)]
struct Usage {
    /// The total size of all files. `None` until the first write measures it.
    bytes: Option<u64>,
    /// The number of writes for each exam since this process started.
    writes: BTreeMap<ExamId, u64>,
}

impl EvidenceFiles {
    pub(crate) fn within(parent: &Path) -> Self {
        Self {
            parent: parent.into(),
            usage: Arc::default(),
        }
    }

    /// Returns the file as it is stored, without checking it.
    pub fn read(&self, id: &EvidenceId) -> io::Result<Vec<u8>> {
        fs::read(self.path(id))
    }

    /// Stores a file durably. Fails with `StorageFull` if too little free space would remain for the evidence's total
    /// size. The error's message then states the rule.
    pub fn write(&self, id: &EvidenceId, sealed: &[u8]) -> io::Result<()> {
        let mut usage = self.usage();
        let bytes = usage.bytes.map_or_else(|| self.measure(), Ok)?;
        usage.bytes = Some(bytes);
        check_quota(bytes + sealed.len() as u64, drives::free_bytes(&self.parent)?)?;
        let path = self.path(id);
        // Create only the folders below `self.parent`, which is itself missing when a drive is not mounted.
        for folder in (1..=3)
            .rev()
            .filter_map(|up| path.ancestors().nth(up))
            .filter(|folder| !folder.is_dir())
        {
            fs::create_dir(folder)?;
            whole_file::sync_parent(folder)?;
        }
        crate::drive_files::write(&path, sealed)?;
        usage.bytes = Some(bytes + sealed.len() as u64);
        *usage.writes.entry(id.exam).or_default() += 1;
        Ok(())
    }

    /// Deletes a file if it was last modified before `time`.
    pub fn remove_if_older(&self, id: &EvidenceId, time: SystemTime) -> io::Result<()> {
        let (mut usage, file) = (self.usage(), fs::metadata(self.path(id))?);
        if file.modified()? < time {
            fs::remove_file(self.path(id))?;
            usage.bytes = usage.bytes.map(|bytes| bytes.saturating_sub(file.len()));
        }
        Ok(())
    }

    pub fn list(&self, exam: ExamId) -> io::Result<BTreeSet<EvidenceId>> {
        let parse = |name: String| {
            let (candidate, hash) = name.split_once('-')?;
            Some(EvidenceId {
                exam,
                candidate: candidate.parse().ok()?,
                hash: hash.parse().ok()?,
            })
        };
        let (folder, mut all) = (self.folder(exam), BTreeSet::new());
        for shard in names_in(&folder)?.into_iter().filter(|name| name.len() == 2) {
            all.extend(names_in(&folder.join(shard))?.into_iter().filter_map(parse));
        }
        Ok(all)
    }

    /// Lists the exams that have files, each with a version that changes whenever a file is written for it.
    pub(crate) fn versions(&self) -> io::Result<Vec<(ExamId, u64)>> {
        let writes = self.usage().writes.clone();
        Ok(self
            .exams()?
            .map(|exam| (exam, writes.get(&exam).copied().unwrap_or_default()))
            .collect())
    }

    pub(crate) fn exams(&self) -> io::Result<impl Iterator<Item = ExamId> + use<>> {
        Ok(names_in(&self.parent.join("evidence"))?
            .into_iter()
            .filter_map(|name| u64::from_str_radix(&name, 16).ok())
            .map(ExamId))
    }

    fn measure(&self) -> io::Result<u64> {
        let of_exam = |exam| {
            self.list(exam)?
                .iter()
                .map(|id| Ok(fs::metadata(self.path(id))?.len()))
                .sum::<io::Result<u64>>()
        };
        self.exams()?.map(of_exam).sum()
    }

    fn folder(&self, exam: ExamId) -> PathBuf {
        self.parent.join(format!("evidence/{:016x}", exam.0))
    }

    fn path(&self, id: &EvidenceId) -> PathBuf {
        self.folder(id.exam)
            .join(format!("{:02x}/{}-{}", id.hash.0[0], id.candidate, id.hash))
    }

    fn usage(&self) -> MutexGuard<'_, Usage> {
        self.usage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn check_quota(bytes: u64, free_bytes: u64) -> io::Result<()> {
    if free_bytes >= FREE_BYTES_MIN.max(bytes * FREE_PER_BYTE) {
        return Ok(());
    }
    let rule = format!(
        "evidence of objections needs {} MiB free, and {FREE_PER_BYTE} times its own {} MiB, but only {} MiB are free",
        FREE_BYTES_MIN >> 20,
        bytes.div_ceil(1 << 20),
        free_bytes >> 20
    );
    Err(io::Error::new(io::ErrorKind::StorageFull, rule))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evidence_leaves_four_fifths_of_the_room_and_never_takes_the_last() {
        assert!(check_quota(1 << 30, 4 << 30).is_ok());
        assert!(check_quota((1 << 30) + 1, 4 << 30).is_err());
        assert!(check_quota(1, FREE_BYTES_MIN - 1).is_err());
    }

    #[test]
    fn refused_evidence_names_the_room_that_is_enough() {
        let refusal = check_quota(3 << 20, 400 << 20).unwrap_err();
        assert_eq!(refusal.kind(), io::ErrorKind::StorageFull);
        assert_eq!(
            refusal.to_string(),
            "evidence of objections needs 512 MiB free, and 4 times its own 3 MiB, but only 400 MiB are free"
        );
        assert!(check_quota(3 << 20, 512 << 20).is_ok());
    }
}
