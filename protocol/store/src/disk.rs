//! Monitors a disk's free space, and keeps a reserve so that a daemon survives a full disk. When space is low, a node
//! refuses new answers and a coordinator refuses uploads, while data that was already accepted can still be written,
//! read and forwarded.
//!
//! Each daemon has a task that calls [`Disk::tend`] once a second. A writer may also check just before it writes.

mod ballast;

use std::{
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use serde::{Deserialize, Serialize};

use self::ballast::{Ballast, Step, step};

/// The interval at which to call [`Disk::tend`]. A daemon writes far less than the reserve of free space in that time.
pub const TEND_EVERY: Duration = Duration::from_secs(1);

/// The interval at which a writer that waits for space polls the disk.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// A writer that waits for space logs an error once in this many polls.
const POLLS_PER_LOG_LINE: u32 = 150;

/// With fewer free inodes than this, the next start may fail, since it creates a few dozen files.
const FREE_FILES_MIN: u64 = 500;

#[derive(Debug, Clone, Copy)]
pub struct Reserve {
    /// With fewer free bytes than this, the daemon refuses new work.
    pub high_water: u64,
    /// The size of the ballast file, which is deleted to free space when the disk is almost full.
    pub ballast: u64,
    /// The ballast takes at most `1 / part_of_disk` of the disk's total size.
    pub part_of_disk: u64,
    /// What the daemon refuses below `high_water`, for the log message. For example, "new answers".
    pub refused: &'static str,
}

/// Monitors the disk that contains a directory. Clones share the same state.
#[derive(Debug, Clone)]
pub struct Disk {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    path: PathBuf,
    free_bytes: AtomicU64,
    /// The number of free inodes, or `u64::MAX` if the file system does not count them.
    free_files: AtomicU64,
    reserve: Reserve,
    ballast: Mutex<Ballast>,
    /// The ballast's target size. This and `ballast_held` are outside the `ballast` lock, so that other writers do not
    /// wait while the ballast file is written.
    ballast_wanted: u64,
    ballast_held: AtomicU64,
    is_closing: AtomicBool,
}

/// A disk's free space, for status pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Space {
    /// Free bytes, as last measured.
    pub free_bytes: u64,
    /// With fewer free bytes than this, new work is refused.
    pub high_water: u64,
    /// The current size of the ballast file, which can still be freed.
    pub ballast: u64,
    pub state: SpaceState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SpaceState {
    Ample,
    /// Free space is below `high_water`, so new work is refused.
    Full,
    /// Free space is below a quarter of `high_water`, at which point the ballast is deleted.
    Critical,
}

impl Disk {
    /// Measures the disk that contains `directory`. If it is almost full, this deletes the ballast, so that the stores
    /// can be opened.
    pub fn open(directory: &Path, reserve: Reserve) -> Self {
        let total =
            rustix::fs::statvfs(directory).map_or(0, |stat| stat.f_blocks.saturating_mul(stat.f_frsize));
        let ballast = Ballast::of(directory, reserve.ballast, total / reserve.part_of_disk.max(1));
        let disk = Self {
            shared: Arc::new(Shared {
                path: directory.to_owned(),
                free_bytes: AtomicU64::new(u64::MAX),
                free_files: AtomicU64::new(u64::MAX),
                reserve,
                ballast_held: AtomicU64::new(ballast.held()),
                ballast_wanted: ballast.wanted(),
                ballast: Mutex::new(ballast),
                is_closing: AtomicBool::new(false),
            }),
        };
        disk.make_room();
        disk
    }

    /// Returns the free bytes, as last measured.
    pub fn free_bytes(&self) -> u64 {
        self.shared.free_bytes.load(Ordering::Relaxed)
    }

    /// Returns the free bytes if they are below `high_water`, and `None` if there is enough space.
    pub fn too_full(&self) -> Option<u64> {
        Some(self.free_bytes()).filter(|free| *free < self.shared.reserve.high_water)
    }

    /// Returns the number of free inodes if there are so few that the daemon may not start again. The running daemon is
    /// not affected, because its files are already open.
    pub fn few_files(&self) -> Option<u64> {
        let free = self.shared.free_files.load(Ordering::Relaxed);
        Some(free).filter(|free| *free < FREE_FILES_MIN)
    }

    pub fn space(&self) -> Space {
        let ballast = self.shared.ballast_held.load(Ordering::Relaxed);
        let state = match self.too_full() {
            None => SpaceState::Ample,
            Some(free) if free < self.shared.reserve.high_water / 4 => SpaceState::Critical,
            Some(_) => SpaceState::Full,
        };
        Space {
            free_bytes: self.free_bytes(),
            high_water: self.shared.reserve.high_water,
            ballast,
            state,
        }
    }

    /// Measures the disk, and deletes the ballast if it is almost full. Call it before writing data that was already
    /// accepted.
    pub fn make_room(&self) {
        if self.sample() == Step::Release {
            self.carry_out(Step::Release);
        }
    }

    /// Measures the disk, and creates or deletes the ballast as needed. Blocks. Call it every [`TEND_EVERY`].
    pub fn tend(&self) {
        let step = self.sample();
        self.carry_out(step);
    }

    /// Blocks until at least `bytes` are free, for a write that must not fail. Returns `false` if [`Self::close`] ends
    /// the wait.
    pub fn wait_for(&self, bytes: u64) -> bool {
        let has_room = || {
            self.make_room();
            if self.free_bytes() < bytes && self.space().ballast > 0 {
                self.carry_out(Step::Release);
            }
            self.free_bytes() >= bytes
        };
        // Usually there is room, and this costs a single `statvfs` call.
        let mut looks = 0;
        while !has_room() {
            if self.shared.is_closing.load(Ordering::Relaxed) {
                return false;
            }
            if looks % POLLS_PER_LOG_LINE == 0 {
                let free_bytes = self.free_bytes();
                tracing::error!(path = %self.shared.path.display(), free_bytes, "the disk is full: writing waits until there is room on it; make some");
            }
            looks += 1;
            thread::sleep(LOOK_EVERY);
        }
        true
    }

    /// Ends all waits for space, because the daemon is stopping.
    pub fn close(&self) {
        self.shared.is_closing.store(true, Ordering::Relaxed);
    }

    fn carry_out(&self, step: Step) {
        let ballast = self.shared.ballast.lock().unwrap_or_else(PoisonError::into_inner);
        let done = match step {
            Step::Leave => return,
            Step::Release => ballast.release(),
            Step::Make => ballast.make(),
        };
        let held = ballast.held();
        self.shared.ballast_held.store(held, Ordering::Relaxed);
        drop(ballast);
        match (step, done) {
            (_, Err(error)) => tracing::warn!(%error, ?step, "the ballast file cannot be changed"),
            (Step::Release, Ok(())) => tracing::error!(
                "the disk is full: the ballast was given back so that what was accepted can be written; make room now"
            ),
            (_, Ok(())) => tracing::info!(bytes = held, "the ballast is in place"),
        }
        self.sample();
    }

    /// Measures the disk, logs if it crossed `high_water`, and returns what to do with the ballast.
    fn sample(&self) -> Step {
        let shared = &self.shared;
        let was_full = self.too_full().is_some();
        match rustix::fs::statvfs(shared.path.as_path()) {
            Ok(stat) => {
                let bytes = stat.f_bavail.saturating_mul(stat.f_frsize);
                shared.free_bytes.store(bytes, Ordering::Relaxed);
                let files = if stat.f_files == 0 {
                    u64::MAX
                } else {
                    stat.f_favail
                };
                shared.free_files.store(files, Ordering::Relaxed);
            }
            Err(error) => tracing::warn!(%error, "the disk's free space cannot be read"),
        }
        match (was_full, self.too_full()) {
            (false, Some(free_bytes)) => {
                let refused = shared.reserve.refused;
                tracing::error!(
                    free_bytes,
                    "the disk is nearly full: {refused} are refused; make room on it"
                );
            }
            (true, None) => tracing::info!("the disk has room again"),
            (true, Some(_)) | (false, None) => {}
        }
        let held = shared.ballast_held.load(Ordering::Relaxed);
        step(
            self.free_bytes(),
            shared.reserve.high_water,
            held,
            shared.ballast_wanted,
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn disk(directory: &Path, free_bytes_min: u64) -> Disk {
        let reserve = Reserve {
            high_water: free_bytes_min,
            ballast: 1 << 20,
            part_of_disk: 64,
            refused: "new answers",
        };
        Disk::open(directory, reserve)
    }

    #[test]
    fn a_disk_with_less_than_the_reserve_is_too_full() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(disk(directory.path(), 1).too_full(), None);
        let full = disk(directory.path(), u64::MAX);
        assert_eq!(full.too_full(), Some(full.free_bytes()));
    }

    #[test]
    fn a_full_disk_gets_the_ballast_back_before_anything_is_written() {
        let directory = tempfile::tempdir().unwrap();
        let ample = disk(directory.path(), 1);
        ample.tend();
        assert_eq!(ample.space().ballast, 1 << 20);
        assert_eq!(ample.space().state, SpaceState::Ample);
        let full = disk(directory.path(), u64::MAX);
        assert_eq!(full.space().ballast, 0, "given back when the log is opened");
        assert_eq!(full.space().state, SpaceState::Critical);
        full.tend();
        assert_eq!(full.space().ballast, 0, "not made again while the disk is full");
    }

    #[test]
    fn nobody_who_has_room_waits_while_the_ballast_is_written() {
        let directory = tempfile::tempdir().unwrap();
        let disk = disk(directory.path(), 1);
        let _being_written = disk.shared.ballast.lock().unwrap();
        assert!(disk.wait_for(1));
    }

    #[test]
    fn who_waits_for_room_waits_no_longer_than_the_daemon_lives() {
        let directory = tempfile::tempdir().unwrap();
        let disk = disk(directory.path(), 1);
        assert!(disk.wait_for(1));
        let closing = disk.clone();
        let waiting = thread::spawn(move || disk.wait_for(u64::MAX));
        thread::sleep(LOOK_EVERY);
        assert!(!waiting.is_finished());
        closing.close();
        assert!(!waiting.join().unwrap());
    }
}
