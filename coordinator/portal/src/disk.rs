//! Prioritises writes as the disk fills. Large files from the centre are refused first, then evidence, and the texts of
//! objections last.

use std::{
    io::{self, Write as _},
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use daemon::LivenessProbe;

use crate::{data::DataDirectory, settings::DiskSettings};

/// Signed files up to this size have the same priority as objections, because a schedule or a notice may move a closing
/// time.
const SMALL_FILE_BYTES: u64 = 1 << 20;

#[derive(Debug, Clone)]
pub(crate) struct Disk {
    path: PathBuf,
    reserve_bytes: u64,
    /// Whether the last [`Self::try_writing`] succeeded.
    is_writable: Arc<AtomicBool>,
    trial: LivenessProbe,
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
            is_writable: Arc::default(),
            trial: LivenessProbe::default(),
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

    /// Finds out whether an objection could be stored, with a file that has no name. A disk that has failed, or was made
    /// read-only after an error, may still report free space.
    pub(crate) fn try_writing(&self) {
        let written = self.trial.during(|| {
            self.admit(Claim::List, 0)?;
            tempfile::tempfile_in(&self.path)?.write_all(b"trial")
        });
        let was_writable = self.is_writable.swap(written.is_ok(), Ordering::Relaxed);
        if was_writable && let Err(error) = written {
            tracing::error!(%error, "the portal cannot store anything");
        }
    }

    /// Returns what [`Self::try_writing`] found last. It does not touch the disk.
    pub(crate) fn can_store(&self) -> bool {
        self.is_writable.load(Ordering::Relaxed) && !self.trial.hangs()
    }

    /// Returns whether the disk is so full that evidence, and so some objections, are refused.
    pub(crate) fn is_full(&self) -> bool {
        self.admit(Claim::Evidence, 0).is_err()
    }
}
