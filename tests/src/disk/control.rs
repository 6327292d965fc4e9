//! The face of the disk for campaigns: mount it, cut its power, fill it, slow it down, let it fail.

use std::{io, path::Path, sync::Arc, time::Duration};

use fuser::{BackgroundSession, Config, MountOption};
use rand::Rng;

use super::{
    content::{Keep, Taken},
    fuse::Mounted,
    state::{Counts, Shared},
    tripwire::{Armed, Tripwire},
};

/// Threads that answer the kernel: one that waits in a slow sync must not hold up the others.
const THREADS: usize = 4;

/// A mounted disk; unmounted when dropped. Whoever uses files on it must have ended by then.
pub struct Disk {
    shared: Arc<Shared>,
    /// Dropping it unmounts. Nothing waits for its threads, which live as long as any mount namespace has a copy of the mount.
    _session: BackgroundSession,
}

// === impl Disk ===

impl Disk {
    /// Mounts an empty disk on a directory.
    pub fn mount(at: &Path) -> io::Result<Self> {
        let shared = Arc::new(Shared::default());
        let mut options = Config::default();
        options.mount_options = vec![
            MountOption::FSName("pariksha-test-disk".into()),
            MountOption::NoAtime,
            MountOption::NoSuid,
            MountOption::NoDev,
        ];
        options.n_threads = Some(THREADS);
        let session = fuser::spawn_mount(Mounted(Arc::clone(&shared)), at, &options)?;
        Ok(Self {
            shared,
            _session: session,
        })
    }

    /// Cuts the power and brings it back: what was not synced is gone, or partly there. The processes that use the disk
    /// must have been killed first.
    pub fn cut_power(&self, keep: Keep, random: &mut impl Rng) -> Taken {
        self.shared.state().image.cut(keep, random)
    }

    /// Pulls the disk out under a running process. It loses what a power cut takes, and no name is found on it until [`Self::plug_in`].
    pub fn pull(&self, keep: Keep, random: &mut impl Rng) -> Taken {
        let mut state = self.shared.state();
        state.faults.is_unplugged = true;
        state.image.cut(keep, random)
    }

    /// Ends what [`Self::pull`] began.
    pub fn plug_in(&self) {
        self.shared.state().faults.is_unplugged = false;
    }

    /// From now on only so many bytes are free.
    pub fn leave_free(&self, bytes: u64) {
        let mut state = self.shared.state();
        state.image.capacity = state.image.used() + bytes;
    }

    /// From now on syncs fail, or succeed again.
    pub fn fail_syncs(&self, fail: bool) {
        self.shared.state().faults.syncs_fail = fail;
    }

    /// From now on each sync takes this long.
    pub fn slow_syncs(&self, each: Duration) {
        self.shared.state().faults.sync_takes = each;
    }

    /// From now on reads of files of this name fail, or all succeed again.
    pub fn fail_reads(&self, of: Option<&'static str>) {
        self.shared.state().faults.reads_fail_of = of;
    }

    /// From now on writes into files of this name find no space, though the disk says that there is some (a quota, a thinly
    /// provisioned volume), or all find some again.
    pub fn refuse_writes(&self, of: Option<&'static str>) {
        self.shared.state().faults.no_space_for = of;
    }

    /// Sets a failure that waits for its step, or with `None` ends it.
    pub fn set_tripwire(&self, wire: Option<Tripwire>) {
        self.shared.state().faults.tripwire = wire.map(Armed::new);
    }

    /// Returns whether the tripwire's step has come.
    pub fn has_tripped(&self) -> bool {
        self.shared
            .state()
            .faults
            .tripwire
            .is_some_and(|wire| wire.has_tripped())
    }

    /// What it has done.
    pub fn counts(&self) -> Counts {
        self.shared.state().counts
    }
}
