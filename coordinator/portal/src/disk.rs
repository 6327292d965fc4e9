//! Prioritises writes as the disk fills. Large files from the centre are refused first, then evidence, and the texts of
//! objections last.

use std::{io, path::PathBuf};

use crate::{data::DataDirectory, settings::DiskSettings};

/// Signed files up to this size have the same priority as objections, because a schedule or a notice may move a closing
/// time.
const SMALL_FILE_BYTES: u64 = 1 << 20;

#[derive(Debug, Clone)]
pub(crate) struct Disk {
    path: PathBuf,
    reserve_bytes: u64,
}

/// The kind of data that is about to be written, which determines its priority.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Claim {
    /// A signed file, with its size as far as it is known.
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

    /// Fails with `StorageFull` if writing `bytes` more would leave less free space than the reserve for `claim`.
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

    /// Returns whether the disk is so full that evidence, and so some objections, are refused.
    pub(crate) fn is_full(&self) -> bool {
        self.admit(Claim::Evidence, 0).is_err()
    }
}
