//! Notifies systemd that the daemon is ready, and feeds its watchdog. `pariksha serve` can receive these notifications
//! instead of systemd. If neither is listening, they do nothing.
//!
//! The daemon counts as alive while its runtime runs tasks and its writer thread is working, idle or refusing writes. A
//! full disk is no reason to kill a process that still serves requests and points clients to other servers. Only a
//! write that hangs stops the watchdog from being fed.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use sd_notify::NotifyState;
use tokio::task::JoinSet;
use tokio::time::Instant;

/// The number of times that the watchdog is fed within its timeout.
const FEEDS: u32 = 6;
/// The interval at which a starting daemon checks its own progress.
const PROGRESS_EVERY: Duration = Duration::from_millis(if cfg!(test) { 1 } else { 10_000 });
/// The minimum number of bytes that a starting daemon must read between two checks to count as progressing. The check
/// itself reads a few bytes.
const PROGRESS_BYTES_MIN: u64 = 64 << 10;
/// Each report of progress extends systemd's start timeout to at least ten minutes from then.
const EXTENSION_US: u32 = 600_000_000;
/// A piece of work that has lasted this long hangs.
const HANGS_AFTER: Duration = Duration::from_secs(10);

/// Detects that a thread is stuck in one piece of work. Clones watch the same thread.
#[derive(Debug, Clone, Default)]
pub struct LivenessProbe(Arc<Pieces>);

#[derive(Debug, Default)]
struct Pieces {
    /// It is incremented before and after each piece, and so is odd during one.
    counter: AtomicU64,
    /// When the piece in progress began.
    began: Mutex<Option<Instant>>,
}

/// Feeds the watchdog until it is dropped.
#[derive(Debug)]
pub struct Service {
    writer: Arc<OnceLock<LivenessProbe>>,
    _feeding: JoinSet<()>,
}

impl LivenessProbe {
    /// Runs `work`, which must finish soon. The probe counts the thread as busy until it returns.
    pub fn during<T>(&self, work: impl FnOnce() -> T) -> T {
        self.0.counter.fetch_add(1, Ordering::Relaxed);
        *self.began() = Some(Instant::now());
        let done = work();
        *self.began() = None;
        self.0.counter.fetch_add(1, Ordering::Relaxed);
        done
    }

    /// Returns whether the piece of work in progress has lasted ten seconds, as a write to a failing disk can.
    pub fn hangs(&self) -> bool {
        self.hangs_at(Instant::now())
    }

    fn hangs_at(&self, now: Instant) -> bool {
        self.began().is_some_and(|began| now - began >= HANGS_AFTER)
    }

    fn began(&self) -> MutexGuard<'_, Option<Instant>> {
        self.0.began.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether the thread is still in the same piece of work as at the previous check. `before` keeps the
    /// counter between checks.
    fn is_stuck(&self, before: &mut u64) -> bool {
        let now = self.0.counter.load(Ordering::Relaxed);
        std::mem::replace(before, now) == now && now % 2 == 1
    }
}

impl Service {
    /// Starts feeding the watchdog. Call it before the daemon is built, so that a daemon that restarts within its own
    /// process is watched throughout. Must be called within a multi-threaded tokio runtime.
    pub fn begin() -> Self {
        let (writer, mut feeding) = (Arc::<OnceLock<LivenessProbe>>::default(), JoinSet::new());
        feeding.spawn(report_progress(Arc::clone(&writer), bytes_read, || {
            notify(NotifyState::ExtendTimeoutUsec(EXTENSION_US));
        }));
        if let Some(limit) = sd_notify::watchdog_enabled() {
            let writer = Arc::clone(&writer);
            feeding.spawn(async move {
                let mut before = 0;
                loop {
                    if writer.get().is_some_and(|probe| probe.is_stuck(&mut before)) {
                        tracing::error!(
                            "a write to the disk does not come back; if it stays so, the program is restarted"
                        );
                    } else {
                        // Sending blocks once the supervisor's queue is full, as when `pariksha serve` is stopped with Ctrl-Z.
                        let _ = crate::blocking::spawn(|| notify(NotifyState::Watchdog)).await;
                    }
                    tokio::time::sleep(limit / FEEDS).await;
                }
            });
        }
        Self {
            writer,
            _feeding: feeding,
        }
    }

    /// Notifies systemd that the daemon is now serving. `writer` probes the thread that must not get stuck.
    pub fn ready(&self, writer: LivenessProbe) {
        self.writer.get_or_init(|| writer);
        notify(NotifyState::Ready);
    }
}

/// Extends systemd's start timeout for as long as the starting daemon keeps reading from the disk. systemd still kills
/// a start that hangs.
async fn report_progress(
    ready: Arc<OnceLock<LivenessProbe>>,
    mut bytes_read: impl FnMut() -> Option<u64>,
    extend: fn(),
) {
    let mut before = 0;
    while ready.get().is_none() {
        let read = bytes_read().unwrap_or_default();
        if read >= before + PROGRESS_BYTES_MIN {
            let _ = crate::blocking::spawn(extend).await;
        }
        before = read;
        tokio::time::sleep(PROGRESS_EVERY).await;
    }
}

fn bytes_read() -> Option<u64> {
    let counters = std::fs::read_to_string("/proc/self/io").ok()?;
    counters
        .lines()
        .find_map(|line| line.strip_prefix("rchar: "))?
        .parse()
        .ok()
}

fn notify(state: NotifyState<'_>) {
    if let Err(error) = sd_notify::notify(&[state]) {
        tracing::warn!(%error, "systemd cannot be told how this program fares");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_start_gets_more_time_only_while_it_reads() {
        static EXTENSIONS: AtomicU64 = AtomicU64::new(0);
        let ready = Arc::<OnceLock<LivenessProbe>>::default();
        let mut readings = [1_000_000, 1_000_100, 1_000_200, 2_000_000].into_iter();
        let next = || {
            if readings.len() == 1 {
                ready.get_or_init(LivenessProbe::default);
            }
            readings.next()
        };
        report_progress(ready.clone(), next, || {
            EXTENSIONS.fetch_add(1, Ordering::Relaxed);
        })
        .await;
        assert_eq!(EXTENSIONS.load(Ordering::Relaxed), 2);
        assert!(bytes_read() < bytes_read());
    }

    #[test]
    fn a_writer_is_stuck_only_within_one_and_the_same_write() {
        let (probe, mut before) = (LivenessProbe::default(), 0);
        assert!(
            !probe.is_stuck(&mut before) && !probe.is_stuck(&mut before),
            "idle"
        );
        for _ in 0..2 {
            assert!(
                !probe.during(|| probe.is_stuck(&mut before)),
                "always busy, with other work"
            );
        }
        assert!(probe.during(|| !probe.is_stuck(&mut before) && probe.is_stuck(&mut before)));
        assert!(!probe.is_stuck(&mut before), "it came back");
    }

    #[test]
    fn a_write_hangs_after_ten_seconds_and_no_longer_once_it_is_back() {
        let (probe, later) = (LivenessProbe::default(), || Instant::now() + HANGS_AFTER);
        assert_eq!(
            probe.during(|| (probe.hangs(), probe.hangs_at(later()))),
            (false, true)
        );
        assert!(!probe.hangs_at(later()));
    }
}
