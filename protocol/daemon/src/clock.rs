//! The source of time. This is the only file that may read the operating system's clocks.
//!
//! Code that needs the time gets an `Arc<dyn Clock>`. Measure elapsed time only with the monotonic clock. The wall
//! clock may jump in either direction at any moment, so never use it to order events.

use std::fmt;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use rustix::time::{ClockId, clock_gettime};

/// A source of time. Cheap to read from any thread.
pub trait Clock: fmt::Debug + Send + Sync + 'static {
    /// Returns the microseconds since an origin that is fixed for the life of the process. The value never decreases.
    fn monotonic_us(&self) -> u64;

    /// Returns the system time in milliseconds since 1970-01-01 UTC, negative before that date. The value may jump.
    fn wall_ms(&self) -> i64;

    fn monotonic_ms(&self) -> u64 {
        self.monotonic_us() / 1_000
    }

    /// Returns the machine's uptime, or `None` if it is unknown. Unlike the monotonic clock, uptime continues across
    /// process restarts, so the next process can tell how much time has passed even if the wall clock was changed.
    fn uptime(&self) -> Option<Uptime> {
        None
    }
}

/// The time since a machine booted, including time spent suspended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Uptime {
    /// The boot id, which changes each time the machine boots.
    pub boot: u128,
    /// Milliseconds since that boot.
    pub ms: u64,
}

impl<C: Clock + ?Sized> Clock for Arc<C> {
    fn monotonic_us(&self) -> u64 {
        (**self).monotonic_us()
    }

    fn wall_ms(&self) -> i64 {
        (**self).wall_ms()
    }

    fn uptime(&self) -> Option<Uptime> {
        (**self).uptime()
    }
}

/// The operating system's clocks. All values of this type in a process share one monotonic origin, so their readings
/// may be compared.
///
/// On Linux the monotonic clock does not advance while the machine is suspended.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemClock;

/// The origin of the monotonic clock, set when the process first reads that clock.
static MONOTONIC_ORIGIN: OnceLock<Instant> = OnceLock::new();

const BOOT_ID_FILE: &str = "/proc/sys/kernel/random/boot_id";

fn boot_id() -> Option<u128> {
    static BOOT: OnceLock<Option<u128>> = OnceLock::new();
    *BOOT.get_or_init(|| {
        let text = std::fs::read_to_string(BOOT_ID_FILE).ok()?;
        u128::from_str_radix(&text.trim().replace('-', ""), 16).ok()
    })
}

impl Clock for SystemClock {
    #[expect(
        clippy::disallowed_methods,
        reason = "this is the place that the ban points to"
    )]
    fn monotonic_us(&self) -> u64 {
        let origin = MONOTONIC_ORIGIN.get_or_init(Instant::now);
        saturating_u64(Instant::now().saturating_duration_since(*origin).as_micros())
    }

    #[expect(
        clippy::disallowed_methods,
        reason = "this is the place that the ban points to"
    )]
    fn wall_ms(&self) -> i64 {
        match SystemTime::now().duration_since(UNIX_EPOCH) {
            Ok(after) => i64::try_from(after.as_millis()).unwrap_or(i64::MAX),
            Err(before) => i64::try_from(before.duration().as_millis()).map_or(i64::MIN, |ms| -ms),
        }
    }

    fn uptime(&self) -> Option<Uptime> {
        let ran = clock_gettime(ClockId::Boottime);
        let ms = u64::try_from(ran.tv_sec).ok()? * 1_000 + u64::try_from(ran.tv_nsec).ok()? / 1_000_000;
        Some(Uptime { boot: boot_id()?, ms })
    }
}

/// A clock that advances only when the caller moves it. Clones share the same time.
#[derive(Debug, Clone, Default)]
pub struct ManualClock {
    readings: Arc<Readings>,
}

#[derive(Debug, Default)]
struct Readings {
    monotonic_us: AtomicU64,
    wall_ms: AtomicI64,
}

impl ManualClock {
    pub fn at_wall_ms(wall_ms: i64) -> Self {
        let clock = Self::default();
        clock.set_wall_ms(wall_ms);
        clock
    }

    /// Advances both the monotonic and the wall time. The wall time advances by whole milliseconds only.
    pub fn advance(&self, by: Duration) {
        self.readings
            .monotonic_us
            .fetch_add(saturating_u64(by.as_micros()), Ordering::SeqCst);
        let by_ms = i64::try_from(by.as_millis()).unwrap_or(i64::MAX);
        self.readings.wall_ms.fetch_add(by_ms, Ordering::SeqCst);
    }

    /// Sets the wall time, forwards or back, without changing the monotonic time.
    pub fn set_wall_ms(&self, wall_ms: i64) {
        self.readings.wall_ms.store(wall_ms, Ordering::SeqCst);
    }
}

impl Clock for ManualClock {
    fn monotonic_us(&self) -> u64 {
        self.readings.monotonic_us.load(Ordering::SeqCst)
    }

    fn wall_ms(&self) -> i64 {
        self.readings.wall_ms.load(Ordering::SeqCst)
    }
}

fn saturating_u64(value: u128) -> u64 {
    u64::try_from(value).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 2020-01-01 UTC. The clock of any machine that runs this test shows a later date.
    const LONG_AGO_MS: i64 = 1_577_836_800_000;

    #[test]
    fn the_system_clock_never_goes_back_and_shares_its_origin() {
        let (one, other) = (SystemClock, SystemClock);
        let mut last = 0;
        for _ in 0..1_000 {
            for clock in [&one, &other] {
                let now = clock.monotonic_us();
                assert!(now >= last, "{now} came after {last}");
                last = now;
            }
        }
        assert!(one.wall_ms() > LONG_AGO_MS);
    }

    #[test]
    fn elapsed_time_is_real_time() {
        let before_ms = SystemClock.monotonic_ms();
        std::thread::sleep(Duration::from_millis(20));
        assert!(SystemClock.monotonic_ms() - before_ms >= 19);
    }

    #[test]
    fn the_machine_has_run_for_longer_than_this_process_and_goes_on() {
        let uptime = || SystemClock.uptime().expect("Linux tells it");
        let (before, process_ms) = (uptime(), SystemClock.monotonic_ms());
        assert!(before.ms >= process_ms);
        std::thread::sleep(Duration::from_millis(20));
        let after = uptime();
        assert_eq!(after.boot, before.boot);
        assert!(after.ms - before.ms >= 19);
    }

    #[test]
    fn a_manual_clock_moves_only_when_told_and_through_every_clone() {
        let clock = ManualClock::at_wall_ms(1_000);
        let seen: Arc<dyn Clock> = Arc::new(clock.clone());
        assert_eq!((seen.monotonic_ms(), seen.wall_ms()), (0, 1_000));
        clock.advance(Duration::from_millis(1_500));
        assert_eq!(
            (seen.monotonic_ms(), seen.monotonic_us(), seen.wall_ms()),
            (1_500, 1_500_000, 2_500)
        );
    }

    #[test]
    fn setting_the_wall_clock_back_leaves_elapsed_time_alone() {
        let clock = ManualClock::at_wall_ms(10_000);
        clock.advance(Duration::from_secs(1));
        clock.set_wall_ms(-5);
        assert_eq!((clock.monotonic_ms(), clock.wall_ms()), (1_000, -5));
    }
}
