//! District time: the node's estimate of the centre's clock. It is measured over the link, and advanced by the
//! monotonic clock while the WAN is down. It stamps records and decides deadlines. The shipper and the clock
//! synchronisation task supply the measurements. Reading the time never waits for I/O.
//!
//! If only the process restarts, the machine's uptime carries the time across (see `same_start`). After a reboot, the
//! time must be confirmed by a coordinator, another node, or a person with a watch. Until then it continues from the
//! floor (the last time that was persisted), whatever the machine's clock shows, so that no exam ends too early.
//!
//! A measurement that contradicts the current estimate is ignored and raises an alarm, unless a majority of the
//! coordinators supports it ([`TimeCore`]). A small correction never moves the time backwards: it pauses until the true
//! time has caught up.

mod checked_file;
mod core;
mod doubt;
mod floor;
mod same_start;

use std::{
    collections::BTreeSet,
    io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use daemon::{Clock, Tasks};
use protocol::{
    ids::{CoordinatorId, NodeId},
    time::{ClockSample, Instant, When},
};
use tokio::sync::Notify;

pub use self::{
    core::{ClockIsBehind, TimeCore, Verdict},
    doubt::Doubt,
    floor::{Floor, TimeError},
};
use same_start::SameStart;

/// How often the [`Floor`] is persisted. It is also persisted after the first measurement and after each jump of the
/// time.
const FLOOR_EVERY: Duration = Duration::from_secs(10);

/// A warning is logged if the first measurement corrects the time by more than this.
const LARGE_MS: i64 = 5_000;

/// The handle to district time. Clones share their state.
#[derive(Debug, Clone)]
pub struct DistrictTime {
    shared: Arc<Shared>,
}

#[derive(Debug)]
struct Shared {
    clock: Arc<dyn Clock>,
    floor_file: PathBuf,
    stopped_at: Option<Instant>,
    /// The current contents of the `same-start` file, which carries the time across a process restart without a reboot.
    same_start: Mutex<Option<SameStart>>,
    judged: Mutex<State>,
    /// Notified when the time was set rather than merely advanced, so that the floor is written at once.
    set: Notify,
    /// Notified when more coordinators should be queried: a measurement was ignored, or the time was set, possibly from
    /// a single coordinator.
    witnesses_wanted: Notify,
}

#[derive(Debug)]
struct State {
    core: TimeCore,
    /// The coordinators for which a contradicting clock has already been logged.
    alarmed: BTreeSet<CoordinatorId>,
}

impl DistrictTime {
    /// Loads district time from `floor_file`, which may be missing. It blocks on the disk, so call it at start-up.
    pub fn open(floor_file: &Path, clock: Arc<dyn Clock>) -> Result<Self, TimeError> {
        let failed = |source| TimeError::of(floor_file, source);
        let floor: Option<Floor> = checked_file::read(floor_file).map_err(failed)?;
        let same_start: Option<SameStart> =
            checked_file::read(&same_start::path_beside(floor_file)).map_err(failed)?;
        let now_ms = clock.monotonic_ms();
        let core = TimeCore::new(now_ms, clock.wall_ms(), floor);
        let known = same_start.and_then(|kept| kept.carried(clock.uptime()?));
        let core = match known {
            Some(kept) => core.of_same_start(now_ms, &kept),
            None => core,
        };
        let shared = Shared {
            clock,
            floor_file: floor_file.to_owned(),
            stopped_at: floor.map(|floor| floor.at),
            same_start: Mutex::new(same_start),
            judged: Mutex::new(State {
                core,
                alarmed: BTreeSet::new(),
            }),
            set: Notify::new(),
            witnesses_wanted: Notify::new(),
        };
        Ok(Self {
            shared: Arc::new(shared),
        })
    }

    /// Notes that the coordinator runs on this machine. As long as it is the only coordinator its time is always
    /// accepted, because a person may correct that clock.
    pub fn set_one_pc(&self) {
        self.lock().core.is_one_pc = true;
    }

    /// Returns whether the coordinator runs on this machine.
    pub fn is_one_pc(&self) -> bool {
        self.lock().core.is_one_pc
    }

    /// Starts the task that periodically persists the current time as the [`Floor`], once that time is confirmed.
    pub fn start(&self, tasks: &Tasks) {
        let (time, shutdown) = (self.clone(), tasks.shutdown_token());
        tasks.spawn("time-floor", async move {
            loop {
                let stopping = tokio::select! {
                    () = shutdown.cancelled() => true,
                    () = time.shared.set.notified() => false,
                    () = tokio::time::sleep(FLOOR_EVERY) => false,
                };
                let writer = time.clone();
                let written = tokio::task::spawn_blocking(move || writer.write_floor()).await;
                if let Ok(Err(error)) = written {
                    tracing::warn!(%error, "district time's floor cannot be written");
                }
                if stopping {
                    return;
                }
            }
        });
    }

    /// Returns when this node last ran with a confirmed time before the current start, to within ten seconds. `None` if
    /// no [`Floor`] was stored.
    pub fn stopped_at(&self) -> Option<Instant> {
        self.shared.stopped_at
    }

    pub fn now(&self) -> Instant {
        let now_ms = self.monotonic_ms();
        self.lock().core.now(now_ms)
    }

    /// Returns the timestamp for a record that is made now.
    pub fn when(&self) -> When {
        let elapsed_ms = self.monotonic_ms();
        let core = &mut self.lock().core;
        When {
            at: core.now(elapsed_ms),
            elapsed_ms,
            error_ms: core.error_at(elapsed_ms),
        }
    }

    /// Returns the error bound of the time, in milliseconds.
    pub fn error_ms(&self) -> u32 {
        let now_ms = self.monotonic_ms();
        self.lock().core.error_at(now_ms)
    }

    /// Returns whether the time has been confirmed since the node started.
    pub fn is_measured(&self) -> bool {
        self.lock().core.is_measured()
    }

    /// Returns whether the time needs confirmation, because the machine has been off since it last knew the time.
    pub fn is_in_question(&self) -> bool {
        self.lock().core.is_in_question()
    }

    /// Returns the times against which certificates are validated: district time, plus the machine's clock if district
    /// time is unconfirmed after a reboot or that clock is ahead. District time does not advance while the machine is
    /// suspended, even for months, and the node must be able to connect to learn the true time.
    pub fn may_be(&self) -> Vec<Instant> {
        let (now, wall) = (self.now(), Instant(self.shared.clock.wall_ms()));
        if self.is_in_question() || wall > now {
            vec![now, wall]
        } else {
            vec![now]
        }
    }

    /// Notes that the centre made a bundle at `at`, so the true time is at least `at`. See [`TimeCore::not_before`].
    pub fn not_before(&self, at: Instant) {
        let clock = &self.shared.clock;
        let (now_ms, wall_ms) = (clock.monotonic_ms(), clock.wall_ms());
        self.lock().core.not_before(now_ms, wall_ms, at);
    }

    /// Sets district time from this machine's clock, which a person has compared with a watch. Returns the new time.
    pub fn confirm(&self) -> Result<Instant, ClockIsBehind> {
        let clock = &self.shared.clock;
        let (now_ms, wall_ms) = (clock.monotonic_ms(), clock.wall_ms());
        let mut judged = self.lock();
        judged.core.confirm(now_ms, wall_ms)?;
        let now = judged.core.now(now_ms);
        drop(judged);
        self.shared.set.notify_one();
        Ok(now)
    }

    /// Returns district time minus the operating system's wall clock, in milliseconds, for display.
    pub fn offset_ms(&self) -> i64 {
        self.now().since_ms(Instant(self.shared.clock.wall_ms()))
    }

    /// Reads the monotonic clock that measurements must use.
    pub fn monotonic_ms(&self) -> u64 {
        self.shared.clock.monotonic_ms()
    }

    /// Returns the coordinators and peers whose clocks currently contradict district time.
    pub fn doubts(&self) -> Vec<Doubt> {
        let now_ms = self.monotonic_ms();
        let judged = self.lock();
        let coordinators = judged.core.doubted_coordinators(now_ms).into_iter();
        let coordinators = coordinators.map(|(id, ahead_ms)| Doubt::Coordinator { id, ahead_ms });
        let peers = judged.core.doubted_peers(now_ms).into_iter();
        coordinators
            .chain(peers.map(|(id, ahead_ms)| Doubt::Peer { id, ahead_ms }))
            .collect()
    }

    /// Processes a measurement of a coordinator's clock, and logs any new contradiction or jump of the time.
    pub fn observe(&self, sample: ClockSample, from: CoordinatorId) {
        // A coordinator reports -1 while its own time is unconfirmed.
        if sample.theirs == Instant(-1) {
            return;
        }
        let now_ms = sample.heard_ms;
        let mut judged = self.lock();
        let verdict = judged.core.observe(sample, from);
        let doubted = judged.core.doubted_coordinators(now_ms);
        let ids = doubted.iter().map(|(id, _)| *id).collect();
        let before = std::mem::replace(&mut judged.alarmed, ids);
        drop(judged);
        let is_set = matches!(verdict, Verdict::First(_) | Verdict::Moved(_));
        if is_set {
            self.shared.set.notify_one();
        }
        let news: Vec<_> = doubted.iter().filter(|(id, _)| !before.contains(id)).collect();
        if is_set || !news.is_empty() {
            self.shared.witnesses_wanted.notify_one();
        }
        for (coordinator, ahead_ms) in news {
            tracing::error!(
                %coordinator,
                ahead_ms,
                "a coordinator's clock contradicts district time and does not count; have its machine's clock checked"
            );
        }
        for coordinator in before
            .iter()
            .filter(|id| doubted.iter().all(|(now, _)| now != *id))
        {
            tracing::info!(%coordinator, "a coordinator's clock contradicts district time no longer");
        }
        match verdict {
            Verdict::Moved(by_ms) => tracing::error!(
                by_ms,
                "district time was moved to what a majority of the coordinators says; check this machine: it was suspended, or its clock runs wrong"
            ),
            Verdict::First(by_ms) if by_ms.abs() > LARGE_MS => tracing::warn!(
                by_ms,
                "this machine's clock was not the centre's; district time was set"
            ),
            Verdict::Believed | Verdict::First(_) | Verdict::SetAside(_) => {}
        }
    }

    /// Processes the district time that a peer reported. It may confirm this node's time.
    pub fn peer_said(&self, node: NodeId, at: Instant, error_ms: u32) {
        let now_ms = self.monotonic_ms();
        let believed = self.lock().core.peer_said(node, at, error_ms, now_ms);
        if let Some(by_ms) = believed {
            self.shared.set.notify_one();
            tracing::info!(%node, by_ms, "another node knows the time; this one has it from there");
        }
    }

    /// Sets the number of coordinators, which determines the size of a majority.
    pub fn know_coordinators(&self, count: usize) {
        self.lock().core.know_coordinators(count);
    }

    /// Waits until more coordinators should be queried for the time. Cancel-safe.
    pub(crate) async fn witnesses_wanted(&self) {
        self.shared.witnesses_wanted.notified().await;
    }

    fn write_floor(&self) -> io::Result<()> {
        if !self.is_measured() {
            return Ok(());
        }
        let floor = Floor {
            at: self.now(),
            wall_ms: self.shared.clock.wall_ms(),
            error_ms: self.error_ms(),
        };
        checked_file::write(&floor, &self.shared.floor_file)?;
        self.keep_for_same_start(floor.at, floor.error_ms)
    }

    fn keep_for_same_start(&self, at: Instant, error_ms: u32) -> io::Result<()> {
        let Some(uptime) = self.shared.clock.uptime() else {
            return Ok(());
        };
        let now = SameStart::of(uptime, at, error_ms);
        let mut kept = self
            .shared
            .same_start
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        if kept.is_none_or(|kept| kept.is_off(uptime, &now)) {
            checked_file::write(&now, &same_start::path_beside(&self.shared.floor_file))?;
            *kept = Some(now);
        }
        Ok(())
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, State> {
        self.shared.judged.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests;
