//! Who may still write as the disk fills. Large files from the centre are refused first, then evidence, and objections' texts last.

use std::{io, path::PathBuf};

use crate::{data::DataDirectory, settings::DiskSettings};

/// A schedule or a notice, which may move a closing time, has the same claim as an objection.
const SMALL_FILE_BYTES: u64 = 1 << 20;

#[derive(Debug, Clone)]
pub(crate) struct Disk {
    path: PathBuf,
    reserve_bytes: u64,
}

/// What is about to be written.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Claim {
    /// A signed file, of which so many bytes are known.
    File(u64),
    Evidence,
    List,
}

impl Disk {
    pub(crate) fn new(data: &DataDirectory, settings: &DiskSettings) -> Self {
        Self {
            path: data.0.clone(),
            reserve_bytes: u64::from(settings.reserve_mib) << 20,
        }
    }

    pub(crate) fn free_bytes(&self) -> io::Result<u64> {
        let stat = rustix::fs::statvfs(self.path.as_path())?;
        Ok(stat.f_bavail.saturating_mul(stat.f_frsize))
    }

    /// Fails as a full disk does, unless so many further bytes leave what this claim must leave.
    pub(crate) fn admit(&self, claim: Claim, bytes: u64) -> io::Result<()> {
        let kept = match claim {
            Claim::List | Claim::File(..=SMALL_FILE_BYTES) => self.reserve_bytes / 16,
            Claim::Evidence => self.reserve_bytes / 4,
            Claim::File(_) => self.reserve_bytes,
        };
        let free = self.free_bytes()?;
        if free >= kept.saturating_add(bytes) {
            return Ok(());
        }
        let (free, kept) = (free >> 20, kept >> 20);
        let why = format!("the portal's disk has {free} MiB free, and must keep {kept} MiB; make room on it");
        Err(io::Error::new(io::ErrorKind::StorageFull, why))
    }

    /// Whether some objections are refused.
    pub(crate) fn is_full(&self) -> bool {
        self.admit(Claim::Evidence, 0).is_err()
    }
}
