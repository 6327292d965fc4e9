//! What is wrong with the disk, and what it has done: set and read by campaigns, obeyed and counted by the mount.

use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use super::{image::Image, tripwire::Armed};

/// The disk with its faults and counts.
#[derive(Debug, Default)]
pub(super) struct State {
    pub(super) image: Image,
    pub(super) faults: Faults,
    pub(super) counts: Counts,
}

/// What is wrong with it.
#[derive(Debug, Default, Clone, Copy)]
pub(super) struct Faults {
    pub(super) syncs_fail: bool,
    pub(super) is_unplugged: bool,
    pub(super) sync_takes: Duration,
    pub(super) reads_fail_of: Option<&'static str>,
    pub(super) no_space_for: Option<&'static str>,
    pub(super) tripwire: Option<Armed>,
}

/// What it has done.
#[derive(Debug, Default, Clone, Copy)]
pub struct Counts {
    /// How many writes it has accepted.
    pub writes: u64,
    /// Bytes of them.
    pub bytes: u64,
    /// Syncs of files that succeeded.
    pub syncs: u64,
    /// Syncs of directories.
    pub directory_syncs: u64,
    /// Reads that were answered with an error.
    pub reads_failed: u64,
    /// Syncs that were answered with an error.
    pub syncs_failed: u64,
    /// Writes that found no space.
    pub writes_refused: u64,
}

#[derive(Debug, Default)]
pub(super) struct Shared(Mutex<State>);

// === impl Shared ===

impl Shared {
    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
