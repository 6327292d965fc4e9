//! How full a disk is, and the reserve that gets a daemon over its end. The node refuses new answers, the coordinator uploads, while
//! what was accepted can still be written, read and passed on. Each has a task that tends it once a second; whoever writes may look
//! before that.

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

/// How often a disk should be tended: what comes in a second is far less than the reserve.
pub const TEND_EVERY: Duration = Duration::from_secs(1);

/// How often a writer that waits for room looks again.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// A writer that waits for room says so once in so many looks.
const SAY_EVERY: u32 = 150;

/// With fewer files to be made on the disk than this, a next start is in doubt: it makes some dozen.
const FREE_FILES_MIN: u64 = 500;

/// What is kept back on a disk, and what it is kept for.
#[derive(Debug, Clone, Copy)]
pub struct Reserve {
    /// Below so many free bytes the daemon refuses what it need not take.
    pub high_water: u64,
    /// Bytes of a file that is given back when the disk is as good as full.
    pub ballast: u64,
    /// The ballast takes at most this part of the disk: one of so many.
    pub part_of_disk: u64,
    /// What is refused then, for the log: "new answers".
    pub refused: &'static str,
}

/// The disk below a directory. Clones are the same.
#[derive(Debug, Clone)]
pub struct Disk {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    path: PathBuf,
    free_bytes: AtomicU64,
    /// Files that can still be made; the greatest number where the file system does not count them.
    free_files: AtomicU64,
    reserve: Reserve,
    ballast: Mutex<Ballast>,
    /// Beside the lock, which is held for as long as the ballast is written: no other write waits for that.
    ballast_wanted: u64,
    ballast_held: AtomicU64,
    is_closing: AtomicBool,
}

/// How the disk's room is, for status pages.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Space {
    /// Free bytes, as last measured.
    pub free_bytes: u64,
    /// Below so many free bytes new things are refused.
    pub high_water: u64,
    /// Bytes of ballast that can still be given back.
    pub ballast: u64,
    /// In a word.
    pub state: SpaceState,
}

/// How the disk's room is, in a word.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SpaceState {
    /// There is room.
    Ample,
    /// What need not be taken is refused.
    Full,
    /// The last of the room is being used, and the ballast was given back.
    Critical,
}

impl Disk {
    /// Measures the disk that holds `directory`, and gives the ballast back if nothing could be opened there otherwise.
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

    /// Free bytes, as last measured.
    pub fn free_bytes(&self) -> u64 {
        self.shared.free_bytes.load(Ordering::Relaxed)
    }

    /// The free bytes when there are too few of them for anything new.
    pub fn too_full(&self) -> Option<u64> {
        Some(self.free_bytes()).filter(|free| *free < self.shared.reserve.high_water)
    }

    /// How many files the disk can still hold when they are so few that the daemon may not start again. What is open needs
    /// no new file and goes on.
    pub fn few_files(&self) -> Option<u64> {
        let free = self.shared.free_files.load(Ordering::Relaxed);
        Some(free).filter(|free| *free < FREE_FILES_MIN)
    }

    /// How the room is.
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

    /// Looks before something is written that was accepted: gives the ballast back when only that makes room for it.
    pub fn make_room(&self) {
        if self.sample() == Step::Release {
            self.carry_out(Step::Release);
        }
    }

    /// Measures, and keeps the ballast in place. Blocks; called every [`TEND_EVERY`].
    pub fn tend(&self) {
        let step = self.sample();
        self.carry_out(step);
    }

    /// Waits until so many bytes can be written, for what must not fail; `false` once [`Self::close`] was called.
    pub fn wait_for(&self, bytes: u64) -> bool {
        let has_room = || {
            self.make_room();
            if self.free_bytes() < bytes && self.space().ballast > 0 {
                self.carry_out(Step::Release);
            }
            self.free_bytes() >= bytes
        };
        // Nearly always: one question to the operating system.
        let mut looks = 0;
        while !has_room() {
            if self.shared.is_closing.load(Ordering::Relaxed) {
                return false;
            }
            if looks % SAY_EVERY == 0 {
                let free_bytes = self.free_bytes();
                tracing::error!(path = %self.shared.path.display(), free_bytes, "the disk is full: writing waits until there is room on it; make some");
            }
            looks += 1;
            thread::sleep(LOOK_EVERY);
        }
        true
    }

    /// Nobody waits for room any more: the daemon stops.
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

    /// Measures, tells of a change, and says what the ballast should do.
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
