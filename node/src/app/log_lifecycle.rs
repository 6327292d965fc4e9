//! Starts the retention sweeper, and rotates the log at night. Rotation works by requesting a restart of the program,
//! which then opens a new log ([`crate::log`]).

use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use daemon::Tasks;
use protocol::{ids::Sequence, time::Instant, zone::Zone};
use store::frames::FrameReader;
use tokio::time::timeout;

use super::Own;
use crate::{
    attempts::Attempts,
    clock::DistrictTime,
    disk_work::disk_work,
    feed::Feed,
    log::{LogFiles, day, on_disk::LogsOnDisk, open::begun_at},
    ship::Ship,
    storage::retention::{self, Retention},
};

const POLL_EVERY: Duration = Duration::from_mins(1);

pub(super) struct LogLifecycle<'a> {
    own: &'a Own,
    feed: &'a Feed,
    on_disk: &'a LogsOnDisk,
    time: &'a DistrictTime,
    attempts: &'a Attempts,
    ship: &'a Ship,
}

/// A flag that is set when the program must restart to begin a new day's log. Clones share the flag.
#[derive(Debug, Clone, Default)]
pub struct NewDay {
    has_come: Arc<AtomicBool>,
}

impl NewDay {
    pub fn has_come(&self) -> bool {
        self.has_come.load(Ordering::Acquire)
    }
}

/// The reasons for which the program may need a restart after the node has stopped.
pub(super) struct RestartCauses {
    pub(super) new_day: NewDay,
    pub(super) files: LogFiles,
}

#[derive(Debug, Clone, Copy)]
struct RotationFacts {
    /// The time of the log's first record, or `None` if the log is empty or unreadable.
    begun: Option<Instant>,
    now: Instant,
    is_measured: bool,
    node: u32,
    is_any_open: bool,
}

impl RotationFacts {
    fn is_time(&self, zone: &Zone) -> bool {
        self.is_measured
            && day::is_of_an_earlier_day(zone, self.begun, self.now)
            && day::is_rotation_window(zone, self.now, self.node)
            && !self.is_any_open
    }
}

impl<'a> LogLifecycle<'a> {
    pub(super) fn over(
        own: &'a Own,
        (feed, on_disk, time): (&'a Feed, &'a LogsOnDisk, &'a DistrictTime),
        attempts: &'a Attempts,
        ship: &'a Ship,
    ) -> Self {
        Self {
            own,
            feed,
            on_disk,
            time,
            attempts,
            ship,
        }
    }

    /// Starts the retention sweeper, the watch for deleted log files and, if `new_log_at_night` is set, the nightly
    /// rotation.
    pub(super) fn start(&self, settings: &retention::Settings, tasks: &Tasks) -> (Retention, RestartCauses) {
        let deps = retention::Deps {
            node: self.own.node,
            feed: self.feed.clone(),
            on_disk: self.on_disk.clone(),
            time: self.time.clone(),
            ship: self.ship.clone(),
            table: self.attempts.table().clone(),
        };
        let ends = RestartCauses {
            new_day: NewDay::default(),
            files: LogFiles::of(self.on_disk.clone()),
        };
        ends.files.watch(tasks);
        if settings.new_log_at_night {
            self.start_nightly_rotation(ends.new_day.clone(), tasks);
        }
        (retention::start(settings.clone(), deps, tasks), ends)
    }

    fn start_nightly_rotation(&self, new_day: NewDay, tasks: &Tasks) {
        let (node, time, attempts) = (self.own.node.0, self.time.clone(), self.attempts.clone());
        let (reader, shutdown) = (attempts.log().reader(), tasks.shutdown_token());
        let feed = self.feed.clone();
        tasks.spawn("night-watch", async move {
            let mut begun = None;
            while timeout(POLL_EVERY, shutdown.cancelled()).await.is_err() {
                if begun.is_none() {
                    begun = first_record(&reader).await;
                }
                let (now, zone) = (time.now(), feed.catalogue().zone.clone());
                let night = RotationFacts {
                    begun,
                    now,
                    is_measured: time.is_measured(),
                    node,
                    // `is_any_open` is expensive, so it is evaluated only in this node's rotation hour.
                    is_any_open: day::is_rotation_window(&zone, now, node) && attempts.table().is_any_open(now),
                };
                if night.is_time(&zone) {
                    tracing::info!(log = %reader.id(), "it is night and nobody sits: the node starts anew to begin the new day's log");
                    new_day.has_come.store(true, Ordering::Release);
                    shutdown.cancel();
                }
            }
        });
    }
}

async fn first_record(reader: &FrameReader) -> Option<Instant> {
    let reader = reader.clone();
    let frames = disk_work(move || reader.read(Sequence(1), 1)).await.ok()?;
    frames.first().and_then(begun_at)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Half past two in India on 31 January 2027.
    const NIGHT: Instant = Instant(1_801_342_800_000);

    #[test]
    fn a_running_node_begins_its_new_log_only_at_night_when_nobody_sits() {
        let night = RotationFacts {
            begun: Some(NIGHT.plus_ms(-4 * 3_600_000)),
            now: NIGHT,
            is_measured: true,
            node: 1,
            is_any_open: false,
        };
        assert!(night.is_time(&Zone::INDIA));
        let not = [
            RotationFacts { begun: None, ..night },
            RotationFacts {
                begun: Some(NIGHT.plus_ms(-3_600_000)),
                ..night
            },
            RotationFacts {
                now: NIGHT.plus_ms(8 * 3_600_000),
                ..night
            },
            RotationFacts {
                is_measured: false,
                ..night
            },
            RotationFacts {
                is_any_open: true,
                ..night
            },
        ];
        for night in not {
            assert!(!night.is_time(&Zone::INDIA), "{night:?}");
        }
    }
}
