//! This coordinator's time, which is sent to nodes, stamped on proposals and shown on pages. It follows the machine's
//! clock while that runs steadily. A jump raises an alarm and is not followed, unless a majority of the coordinators'
//! machines agree with it (`docs/decisions/0010`). All other code must use this clock instead of the machine's.

mod rules;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use daemon::Clock;
use ops_api::{Alarm, AlarmKind, AlarmPlace};
use protocol::{ids::CoordinatorId, time::Instant};
use serde::{Deserialize, Serialize};

use rules::Rules;

/// The tolerance for a time that a person has read from a watch and typed in.
pub const WATCH_ERROR_MS: i64 = 120_000;

/// How far the time can be trusted. It is always `Confirmed`, except after a single-PC installation has booted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Confidence {
    /// A person, the network or the operators vouch for the time.
    Confirmed,
    /// The machine's clock is used unconfirmed, because nothing is planned that a wrong time could harm.
    Assumed,
    /// A person must confirm the time. Until then no time is sent to nodes, and no paper is released on schedule.
    Unconfirmed,
}

/// A reading of one coordinator's two clocks, which it sends to the other coordinators.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockReading {
    /// The machine's wall clock. It counts as one vote when the coordinators look for a majority on the time.
    pub wall: Instant,
    /// The time that the coordinator uses and sends to nodes.
    pub time: Instant,
}

/// This coordinator's clock. Clones share their state.
#[derive(Debug, Clone)]
pub struct CentreClock {
    inner: Arc<Inner>,
}

#[derive(Debug)]
struct Inner {
    machine: Arc<dyn Clock>,
    rules: Mutex<Rules>,
}

/// A coordinator whose machine's clock contradicts the coordinators' time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClockDoubt {
    pub coordinator: CoordinatorId,
    /// How far its machine's clock is ahead. Negative if it is behind.
    pub ahead_ms: i64,
    /// Whether the time that this coordinator uses and sends to nodes is off too, not only its machine's clock.
    pub is_told: bool,
}

impl CentreClock {
    /// Creates the clock of coordinator `own`, starting from the machine's wall clock.
    pub fn new(own: CoordinatorId, machine: Arc<dyn Clock>) -> Self {
        let rules = Rules::new(own, machine.monotonic_ms(), Instant(machine.wall_ms()));
        Self {
            inner: Arc::new(Inner {
                machine,
                rules: Mutex::new(rules),
            }),
        }
    }

    pub fn confidence(&self) -> Confidence {
        self.lock().confidence
    }

    /// Sets the clock to a time that was saved before this process started.
    pub fn resume(&self, at: Instant, confidence: Confidence) {
        self.lock().set(self.monotonic_ms(), at, confidence);
    }

    /// Sets the time to the machine's clock plus `offset_ms`, and marks it as confirmed.
    pub fn confirm(&self, offset_ms: i64) {
        let (now_ms, wall) = self.machine();
        self.lock()
            .set(now_ms, wall.plus_ms(offset_ms), Confidence::Confirmed);
    }

    /// Adopts the machine's clock as an assumed time, unless the time is already confirmed.
    pub fn assume_machine(&self) {
        let mut rules = self.lock();
        if rules.confidence != Confidence::Confirmed {
            let (now_ms, wall) = self.machine();
            rules.set(now_ms, wall, Confidence::Assumed);
        }
    }

    /// Downgrades an assumed time to unconfirmed.
    pub fn require_confirmation(&self) {
        let mut rules = self.lock();
        if rules.confidence == Confidence::Assumed {
            rules.confidence = Confidence::Unconfirmed;
        }
    }

    /// Returns the time for sessions and authenticator codes. While the time is unconfirmed, this is the machine's
    /// clock: the unconfirmed time may be days behind, and nobody could sign in to confirm it.
    pub fn for_sign_in(&self) -> Instant {
        match self.confidence() {
            Confidence::Unconfirmed => self.reading().wall,
            Confidence::Confirmed | Confidence::Assumed => self.reading().time,
        }
    }

    pub fn reading(&self) -> ClockReading {
        let (now_ms, wall) = self.machine();
        ClockReading {
            wall,
            time: self.lock().now(now_ms, wall),
        }
    }

    /// Returns how far the machine's clock is ahead of the coordinator's time.
    pub fn machine_ahead_ms(&self) -> i64 {
        let reading = self.reading();
        reading.wall.since_ms(reading.time)
    }

    /// Returns the coordinators, including this one, whose machines' clocks contradict this coordinator's time. Returns
    /// none until that time is confirmed.
    pub fn doubts(&self) -> Vec<ClockDoubt> {
        let (now_ms, wall) = self.machine();
        let mut rules = self.lock();
        rules.now(now_ms, wall);
        rules.doubts(now_ms)
    }

    /// Records the reading of coordinator `who`, which was requested at `sent_ms` on the monotonic clock. `known` is
    /// the number of coordinators. If a majority forced a correction of the time, returns its size in milliseconds.
    pub fn record_reading(
        &self,
        who: CoordinatorId,
        reading: ClockReading,
        sent_ms: u64,
        known: usize,
    ) -> Option<i64> {
        let (now_ms, wall) = self.machine();
        let mut rules = self.lock();
        rules.now(now_ms, wall);
        rules.record_reading(who, reading, (sent_ms, now_ms), known)
    }

    fn machine(&self) -> (u64, Instant) {
        let machine = &self.inner.machine;
        (machine.monotonic_ms(), Instant(machine.wall_ms()))
    }

    fn lock(&self) -> MutexGuard<'_, Rules> {
        self.inner.rules.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Clock for CentreClock {
    fn monotonic_us(&self) -> u64 {
        self.inner.machine.monotonic_us()
    }

    fn wall_ms(&self) -> i64 {
        self.reading().time.0
    }

    fn uptime(&self) -> Option<daemon::clock::Uptime> {
        self.inner.machine.uptime()
    }
}

impl ClockDoubt {
    pub fn alarm(&self) -> Alarm {
        let kind = AlarmKind::ClockSkew {
            ahead_ms: self.ahead_ms,
            is_served: self.is_told,
        };
        Alarm::new(kind, AlarmPlace::coordinator(self.coordinator))
    }
}
