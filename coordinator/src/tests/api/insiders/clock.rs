//! A clock that a test can move ahead.

use std::sync::atomic::{AtomicI64, Ordering};

use daemon::{Clock, SystemClock};

/// Both readings skip together, so the centre sees time pass, and not a clock that jumps.
#[derive(Debug, Default)]
pub(super) struct SkippingClock {
    ahead_ms: AtomicI64,
}

impl Clock for SkippingClock {
    fn monotonic_us(&self) -> u64 {
        SystemClock.monotonic_us() + 1000 * self.ahead_ms.load(Ordering::SeqCst).unsigned_abs()
    }

    fn wall_ms(&self) -> i64 {
        SystemClock.wall_ms() + self.ahead_ms.load(Ordering::SeqCst)
    }
}

impl SkippingClock {
    pub(super) fn skip(&self, ms: i64) {
        self.ahead_ms.fetch_add(ms, Ordering::SeqCst);
    }
}
