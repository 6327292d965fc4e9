//! The task that deletes what this node no longer needs: retired sittings and papers, and the names and photos of
//! candidates who have left its lists.

use std::{cell::LazyCell, io, time::Duration};

use daemon::Tasks;
use protocol::{ids::Sequence, sitting::Sitting, time::Instant};

use crate::{
    attempts::{
        AttemptTable, Completion,
        eligibility::{self, OVERRUN_MS},
        tokens::WRITE_GRACE_MS,
    },
    clock::DistrictTime,
    feed::{Feed, bundles::Bundles},
    log::{on_disk::LogsOnDisk, open::begun_at},
    photos::Photos,
};

pub(super) struct Erasure {
    pub(super) feed: Feed,
    pub(super) table: AttemptTable,
    pub(super) time: DistrictTime,
    pub(super) on_disk: LogsOnDisk,
    pub(super) photos: Photos,
    pub(super) bundles: Bundles,
}

impl Erasure {
    pub(super) fn start(self, pause: Duration, tasks: &Tasks) {
        tasks.spawn_periodic("erasure", pause, move |is_last| {
            if !is_last
                && !self.time.is_in_question()
                && let Err(error) = self.erase(self.time.now())
            {
                tracing::warn!(%error, "past exams and former candidates cannot be erased yet");
            }
        });
    }

    /// Erases retired sittings, and then former candidates. The order matters: a candidate who began a sitting is kept
    /// as long as that sitting is.
    fn erase(&self, now: Instant) -> io::Result<()> {
        let oldest_log = LazyCell::new(|| oldest_log(&self.on_disk));
        let is_logged = |sitting: &Sitting| {
            last_record(&self.table, sitting, now).is_some_and(|last| *oldest_log <= last)
        };
        let documents = self.feed.forget_retired(is_logged)?;
        if documents > 0 {
            tracing::info!(documents, "retired sittings and papers were erased");
            self.bundles.discard_outdated()?;
        }
        let candidates = self.feed.erase_former_candidates(
            |catalogue, former, last| eligibility::is_needed(catalogue, &self.table, former, last, now),
            |id| {
                self.bundles
                    .discard_outdated()
                    .and_then(|()| self.photos.remove(id))
            },
        )?;
        if candidates > 0 {
            tracing::info!(candidates, "names and photos of former candidates were erased");
        }
        Ok(())
    }
}

/// Returns an upper bound on the time of the sitting's last log record, or `None` if the sitting has no attempts. The
/// table still contains the attempts of logs that were removed.
fn last_record(table: &AttemptTable, sitting: &Sitting, now: Instant) -> Option<Instant> {
    let attempts = table.select_keys(|key| key.sitting == sitting.id);
    let ends = attempts.into_iter().map(|key| match table.completion(key, now) {
        Completion::Open => now,
        Completion::Since(at) => at.max(sitting.closes),
    });
    Some(ends.max()?.plus_ms(OVERRUN_MS + WRITE_GRACE_MS))
}

/// Returns the time of the oldest record in any log on this disk. An unreadable log counts as infinitely old, and no
/// records at all as infinitely new.
fn oldest_log(on_disk: &LogsOnDisk) -> Instant {
    let logs = on_disk.others().into_iter().chain([on_disk.own.reader.clone()]);
    let begun = logs.filter(|log| log.head().sequence > Sequence(0)).map(|log| {
        let frames = log.read(Sequence(1), 1).unwrap_or_default();
        frames.first().and_then(begun_at).unwrap_or(Instant(i64::MIN))
    });
    begun.min().unwrap_or(Instant(i64::MAX))
}

#[cfg(test)]
mod tests {
    use daemon::{Clock, SystemClock};
    use protocol::{
        hash::Hash,
        ids::{NodeId, PaperId, PaperRef, PaperVersion, SittingId},
    };

    use super::*;
    use crate::{
        log::on_disk::EarlierLogs,
        testbed::{TestLog, copies_in},
    };

    #[test]
    fn a_sitting_is_logged_while_a_log_of_its_days_is_on_the_disk() {
        let (directory, now) = (tempfile::tempdir().unwrap(), Instant(SystemClock.wall_ms()));
        let (mut log, table) = (
            TestLog::create(directory.path(), 1, 1),
            AttemptTable::new(NodeId(1)),
        );
        let on_disk = LogsOnDisk {
            own: log.own(),
            earlier: EarlierLogs::default(),
            copies: copies_in(directory.path()).0,
        };
        let last = |id, days_ago: i64| {
            let closes = now.plus_ms(-days_ago * 86_400_000);
            let sitting = Sitting {
                id: SittingId(id),
                title: String::new(),
                paper: PaperRef {
                    paper: PaperId(1),
                    version: PaperVersion(1),
                },
                opens: closes,
                closes,
                duration_ms: 1,
                districts: Vec::new(),
                batch: String::new(),
                order_secret: Hash::ZERO,
            };
            last_record(&table, &sitting, now)
        };
        assert_eq!(oldest_log(&on_disk), Instant(i64::MAX));
        log.append(1);
        table.absorb(&log.written[0]);
        assert!(
            last(1, 7).unwrap() >= oldest_log(&on_disk),
            "a late answer may be in it"
        );
        assert!(last(1, 9).unwrap() < oldest_log(&on_disk));
        assert_eq!(last(2, 0), None);
    }
}
