//! Keeps the time of a coordinator on one PC, which has no other machine to compare its clock with
//! (`docs/decisions/0056`).
//!
//! `time.json` stores the last confirmed time. After a boot the coordinator resumes from that time, which can only be
//! behind, until the network or a person confirms a time. While no sitting is planned, it adopts the machine's clock
//! without asking.

use std::{
    io,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

use cluster::{
    clock::{CentreClock, Confidence, WATCH_ERROR_MS},
    raft::Centre,
};
use daemon::{CancellationToken, Clock};
use protocol::time::Instant;
use serde::{Deserialize, Serialize};
use state::State;
use store::whole_file;

const FILE: &str = "time.json";

const EVERY: Duration = Duration::from_millis(250);

/// The interval between writes of `time.json`, and between checks of whether the machine's clock is synchronised by
/// NTP.
const SLOW_STEP_MS: u64 = 10_000;

const CURRENT_WITHIN: Duration = Duration::from_secs(10);

/// A sitting counts as planned for this long after its end, because extra time lets attempts outlast it.
const OVERTIME_MS: i64 = 6 * 3_600_000;

/// The contents of `time.json`: a confirmed time, with the boot id and the uptime at that moment.
#[derive(Serialize, Deserialize)]
struct Saved {
    boot: String,
    uptime_ms: u64,
    at: Instant,
}

/// Sets the clock from `time.json`. Call it before anything reads the clock. Only an installation on one PC has that
/// file.
pub(super) fn restore(clock: &CentreClock, data: &Path) {
    let Ok(bytes) = std::fs::read(data.join(FILE)) else {
        return;
    };
    let Ok(saved) = serde_json::from_slice::<Saved>(&bytes) else {
        tracing::warn!("{FILE} is damaged, so the time counts as unconfirmed");
        return clock.resume(clock.reading().wall, Confidence::Unconfirmed);
    };
    let same_boot = clock
        .uptime()
        .filter(|uptime| uptime.boot.to_string() == saved.boot);
    match same_boot.and_then(|uptime| uptime.ms.checked_sub(saved.uptime_ms)) {
        Some(passed_ms) => clock.resume(saved.at.plus_ms(passed_ms as i64), Confidence::Confirmed),
        None => clock.resume(saved.at, Confidence::Unconfirmed),
    }
}

/// The task that decides whether a person must confirm the time, and saves the time once it is confirmed.
pub(super) struct Watch {
    clock: CentreClock,
    centre: Centre,
    file: PathBuf,
    saved: Option<Instant>,
    /// The monotonic time at which the operating system is next asked whether its clock is synchronised by NTP.
    next_question_ms: u64,
}

impl Watch {
    /// Creates the task and runs its first step, so that nobody is needlessly asked to confirm the time.
    pub(super) async fn start(clock: CentreClock, centre: Centre, data: &Path) -> Self {
        let mut watch = Self {
            clock,
            centre,
            file: data.join(FILE),
            saved: None,
            next_question_ms: 0,
        };
        watch.step().await;
        if watch.clock.confidence() == Confidence::Unconfirmed {
            tracing::warn!("this PC has started without network time; confirm the time in the console");
        }
        watch
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        stop.run_until_cancelled(async {
            loop {
                tokio::time::sleep(EVERY).await;
                self.step().await;
            }
        })
        .await;
        // Save once more at shutdown, because the time may have been confirmed a moment ago.
        self.save().await;
    }

    async fn step(&mut self) {
        if self.clock.confidence() != Confidence::Confirmed {
            self.judge().await;
        } else if self.is_alone()
            && self.clock.machine_ahead_ms().abs() <= WATCH_ERROR_MS
            && !self.clock.doubts().is_empty()
        {
            // A time that an operator typed in is accurate only to a minute or so. The PC's clock now shows about the
            // same time and is more precise, so adopt it.
            self.clock.confirm(0);
        }
        self.save().await;
    }

    fn is_alone(&self) -> bool {
        self.centre.read(State::is_one_pc) && self.centre.members().len() <= 1
    }

    async fn judge(&mut self) {
        if self.centre.members().len() > 1 || self.has_network_time().await {
            return self.clock.confirm(0);
        }
        if self.centre.read_barrier(CURRENT_WITHIN).await {
            let now = self.clock.reading().time;
            if self.centre.read(|state| is_anything_planned(state, now)) {
                self.clock.require_confirmation();
            } else {
                self.clock.assume_machine();
            }
        }
    }

    /// Returns whether the machine's clock is synchronised by NTP. Returns `false` without checking if it was checked
    /// recently. `timedatectl` reads the kernel's own flag, so this works with any NTP client.
    async fn has_network_time(&mut self) -> bool {
        let now_ms = self.clock.monotonic_ms();
        if now_ms < self.next_question_ms {
            return false;
        }
        self.next_question_ms = now_ms + SLOW_STEP_MS;
        let arguments = [
            "5",
            "timedatectl",
            "show",
            "--property=NTPSynchronized",
            "--value",
        ];
        let asked = tokio::task::spawn_blocking(move || Command::new("timeout").args(arguments).output());
        matches!(asked.await, Ok(Ok(output)) if output.stdout.trim_ascii() == b"yes")
    }

    async fn save(&mut self) {
        if self.clock.confidence() != Confidence::Confirmed || !self.centre.read(State::is_one_pc) {
            return;
        }
        let at = self.clock.reading().time;
        let is_due = self
            .saved
            .is_none_or(|saved| at.since_ms(saved).unsigned_abs() >= SLOW_STEP_MS);
        let Some(uptime) = self.clock.uptime().filter(|_| is_due) else {
            return;
        };
        self.saved = Some(at);
        let saved = self.is_alone().then(|| Saved {
            boot: uptime.boot.to_string(),
            uptime_ms: uptime.ms,
            at,
        });
        let file = self.file.clone();
        if let Ok(Err(error)) = tokio::task::spawn_blocking(move || write(&file, saved.as_ref())).await {
            tracing::warn!(%error, "{FILE} cannot be written");
        }
    }
}

/// Writes the file, or removes it if `saved` is `None`. It is removed once there are other coordinators to compare
/// clocks with.
fn write(file: &Path, saved: Option<&Saved>) -> io::Result<()> {
    match saved {
        Some(saved) => whole_file::replace(file, &serde_json::to_vec(saved)?),
        None if file.exists() => std::fs::remove_file(file),
        None => Ok(()),
    }
}

/// Returns whether anything is scheduled that a clock running ahead could trigger early: a paper's release, or the end
/// of a sitting or an attempt.
fn is_anything_planned(state: &State, now: Instant) -> bool {
    let open = state.sittings().filter(|sitting| !state.is_closed(sitting.id));
    let mut terms = open.flat_map(|sitting| state.all_terms(sitting));
    terms.any(|one| one.takes_place() && now < one.ends().plus_ms(OVERTIME_MS))
        || !state.due_releases(Instant(i64::MAX)).is_empty()
}
