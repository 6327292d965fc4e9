//! The sweeper: the only task that removes logs for retention. It examines every log on this disk, and removes those
//! that the rule allows. When the limit on copies is reached, it also removes the oldest copies early, if the centre
//! and a peer have them.

use std::{collections::HashSet, sync::Arc, time::Duration};

use daemon::Tasks;
use protocol::{
    frame::Frame,
    ids::{LogId, NodeId, Sequence},
    time::Instant,
};
use serde::{Deserialize, Serialize};
use store::frames::FrameReader;
use tokio::{sync::watch, time::timeout};

use super::{
    Settings,
    rule::{Facts, KeepReason, Others, Verdict, judge},
};
use crate::{
    attempts::{AttemptTable, Completion},
    clock::DistrictTime,
    disk_work::disk_work,
    feed::{Catalogue, Feed},
    log::on_disk::{COPIES_MAX, HighWatermark, LogsOnDisk, Removed, Tombstone},
    ship::Ship,
};

/// The number of copies that remain after the oldest were removed to make room.
const COPIES_AFTER_YIELDING: usize = COPIES_MAX - 8;

/// The number of copies from which district IT is warned.
const COPIES_NEAR_MAX: usize = COPIES_MAX * 3 / 4;

/// The number of bytes of frames that are read at a time while a log's attempts are checked.
const READ_BYTES: usize = 1024 * 1024;

/// The minimum interval between two sweeps, however often room for copies is requested.
const PAUSE: Duration = Duration::from_secs(1);

#[derive(Clone)]
pub struct Deps {
    pub node: NodeId,
    /// Supplies the node directory, which lists the peers.
    pub feed: Feed,
    pub on_disk: LogsOnDisk,
    /// Decides whether the retention period has passed.
    pub time: DistrictTime,
    /// Supplies the centre's watermark for each log.
    pub ship: Ship,
    /// Shows whether an attempt is over.
    pub table: AttemptTable,
}

/// The space that logs use and what retention will free, for status pages.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionReport {
    pub days: u32,
    /// The number of logs that are no longer written: earlier incarnations of this node's log, and finished copies.
    pub closed_logs: usize,
    /// The disk space that the closed logs use.
    pub closed_bytes: u64,
    /// The number of closed logs that the centre and a peer have in full. Retention removes them when the retention
    /// period has passed.
    pub freeable_logs: usize,
    /// The disk space that the freeable logs use.
    pub freeable_bytes: u64,
    /// The number of closed logs that are past their retention period but are kept, because the centre or every peer
    /// lacks some frames, or because they cannot be read.
    pub held_back_logs: usize,
    pub removed_logs: usize,
    /// The number of copied logs.
    pub copies: usize,
    /// The limit on copies. Logs that peers are currently writing may exceed it.
    pub copies_max: usize,
    pub copies_near_max: bool,
}

/// The handle to the sweeper's latest report. Clones share their state.
#[derive(Debug, Clone)]
pub struct Retention {
    kept: watch::Receiver<RetentionReport>,
}

impl Retention {
    /// Returns the report of the last sweep.
    pub fn kept(&self) -> RetentionReport {
        self.kept.borrow().clone()
    }

    /// Returns a handle without a running sweeper.
    #[cfg(test)]
    pub(crate) fn idle() -> Self {
        Self {
            kept: watch::channel(RetentionReport::default()).1,
        }
    }
}

pub fn start(settings: Settings, deps: Deps, tasks: &Tasks) -> Retention {
    let (sender, kept) = watch::channel(RetentionReport::default());
    let every = Duration::from_millis(settings.look_every_ms);
    let sweeper = Arc::new(Sweeper { settings, deps });
    let shutdown = tasks.shutdown_token();
    tasks.spawn("retention", async move {
        while !shutdown.is_cancelled() {
            let looking = Arc::clone(&sweeper);
            let seen = disk_work(move || looking.look()).await;
            if seen.copies_near_max && !sender.borrow().copies_near_max {
                tracing::warn!(copies = seen.copies, max = seen.copies_max, "nearly as many logs are copied here as may be: deliver them (WAN), let peers copy them (links), or shorten retention.days");
            }
            sender.send_replace(seen);
            let _ = timeout(every.min(PAUSE), shutdown.cancelled()).await;
            let wanted = sweeper.deps.on_disk.copies.room_wanted();
            tokio::select! {
                () = shutdown.cancelled() => {}
                () = wanted => {}
                () = tokio::time::sleep(every.saturating_sub(PAUSE)) => {}
            }
        }
    });
    Retention { kept }
}

pub(super) struct Sweeper {
    pub(super) settings: Settings,
    pub(super) deps: Deps,
}

struct StoredLog {
    log: LogId,
    reader: FrameReader,
    facts: Facts,
    is_copy: bool,
}

impl Sweeper {
    /// Sweeps once over all logs, and removes those that the rule allows. Blocks on the disk.
    pub(super) fn look(&self) -> RetentionReport {
        let now = self.deps.time.is_measured().then(|| self.deps.time.now());
        let mut kept = RetentionReport {
            days: self.settings.days,
            copies_max: COPIES_MAX,
            ..RetentionReport::default()
        };
        let mut staying = Vec::new();
        for mut lying in self.lying() {
            match self.verdict(&mut lying, now, self.settings.retention_ms()) {
                Verdict::Remove => self.remove(&lying, now, "its retention time has passed"),
                Verdict::Keep(why) => {
                    self.count(&lying, why, now, &mut kept);
                    staying.push(lying);
                }
            }
        }
        self.make_room(staying, now);
        kept.removed_logs = self.removed().count();
        kept.copies = self.deps.on_disk.copies.count();
        kept.copies_near_max = kept.copies >= COPIES_NEAR_MAX;
        kept
    }

    /// If the limit on copies is reached, removes the oldest copies early. The retention period is waived, but the
    /// other conditions for removal still apply.
    fn make_room(&self, mut staying: Vec<StoredLog>, now: Option<Instant>) {
        if self.deps.on_disk.copies.count() < COPIES_MAX {
            return;
        }
        staying.retain(|lying| lying.is_copy);
        staying.sort_by_key(|lying| lying.facts.last_record);
        for mut lying in staying {
            if self.deps.on_disk.copies.count() <= COPIES_AFTER_YIELDING {
                return;
            }
            if self.verdict(&mut lying, now, 0) == Verdict::Remove {
                self.remove(&lying, now, "it yields its place to a newer one");
            }
        }
        if self.deps.on_disk.copies.count() >= COPIES_MAX {
            tracing::error!(
                max = COPIES_MAX,
                "no copy of a log can yield: earlier logs of peers are not copied here, only those that are being written"
            );
        }
    }

    fn verdict(&self, lying: &mut StoredLog, now: Option<Instant>, retention_ms: i64) -> Verdict {
        let verdict = judge(&lying.facts, now, retention_ms);
        if let (Verdict::Keep(KeepReason::AttemptsNotSeen), Some(now)) = (verdict, now) {
            lying.facts.attempts = Some(self.completion(&lying.reader, now));
            return judge(&lying.facts, Some(now), retention_ms);
        }
        verdict
    }

    fn count(&self, lying: &StoredLog, why: KeepReason, now: Option<Instant>, kept: &mut RetentionReport) {
        if !lying.facts.is_closed {
            return;
        }
        let bytes = self.removed().bytes_of(&lying.log);
        kept.closed_logs += 1;
        kept.closed_bytes += bytes;
        match why {
            KeepReason::Until(_) | KeepReason::AttemptOpen | KeepReason::AttemptsNotSeen => {
                kept.freeable_logs += 1;
                kept.freeable_bytes += bytes;
            }
            KeepReason::NotDelivered | KeepReason::NotCopied | KeepReason::Unreadable => {
                let last = now.zip(lying.facts.last_record);
                let is_due =
                    last.is_none_or(|(now, last)| now.since_ms(last) >= self.settings.retention_ms());
                kept.held_back_logs += usize::from(is_due);
            }
            KeepReason::Written | KeepReason::TimeUnmeasured => {}
        }
    }

    fn lying(&self) -> Vec<StoredLog> {
        let on_disk = &self.deps.on_disk;
        let catalogue = self.deps.feed.catalogue();
        on_disk
            .others()
            .into_iter()
            .filter(|reader| reader.id() != on_disk.own.reader.id())
            .map(|reader| StoredLog {
                log: reader.id(),
                facts: self.facts(&reader, &catalogue),
                is_copy: on_disk.copies.reader(&reader.id()).is_some(),
                reader,
            })
            .collect()
    }

    fn facts(&self, reader: &FrameReader, catalogue: &Catalogue) -> Facts {
        let (log, head) = (reader.id(), reader.head());
        let mut centre = HighWatermark::default();
        centre.advance(self.deps.ship.watermark(&log));
        Facts {
            is_closed: self.is_closed(log, catalogue),
            head,
            last_record: last_record(reader),
            centre,
            others: self.others(&log, catalogue),
            attempts: None,
        }
    }

    /// Returns whether `log` is no longer written: it is an earlier incarnation of this node's log, its node has
    /// reported writing another log, or its node has left the site.
    fn is_closed(&self, log: LogId, catalogue: &Catalogue) -> bool {
        if log.node == self.deps.node {
            return true;
        }
        let is_gone = || {
            let mut nodes = catalogue.peers_of(self.deps.node).into_iter();
            knows_its_district(catalogue, self.deps.node) && !nodes.any(|entry| entry.id == log.node)
        };
        let written = self.deps.on_disk.copies.peer_watermarks().written_by(log.node);
        written.is_some_and(|written| written != log) || is_gone()
    }

    fn others(&self, log: &LogId, catalogue: &Catalogue) -> Others {
        if !knows_its_district(catalogue, self.deps.node) {
            return Others::Unknown;
        }
        let peer_watermarks = self.deps.on_disk.copies.peer_watermarks();
        let peers = catalogue.peers_of(self.deps.node);
        if peers.is_empty() {
            return Others::None;
        }
        Others::Reported(
            peers
                .iter()
                .map(|peer| peer_watermarks.held_by(peer.id, log))
                .collect(),
        )
    }

    /// Returns whether all attempts in the log are over. It reads the whole log, so it is called only when nothing else
    /// prevents the removal. An attempt in an unsupervised test lasts until the window closes, because a node that had
    /// forgotten it would let its candidate begin again.
    fn completion(&self, reader: &FrameReader, now: Instant) -> Completion {
        let catalogue = self.deps.feed.catalogue();
        let (mut from, mut seen, mut since) = (Sequence(1), HashSet::new(), Instant(i64::MIN));
        loop {
            let frames = match reader.read(from, READ_BYTES) {
                Ok(frames) => frames,
                Err(error) => {
                    tracing::error!(log = %reader.id(), %error, "a log whose time has passed cannot be read; it stays");
                    return Completion::Open;
                }
            };
            let Some(last) = frames.last().map(Frame::last) else {
                return Completion::Since(since);
            };
            for (_, record) in frames.iter().flat_map(Frame::known_records) {
                if seen.insert(record.attempt) {
                    let sitting = catalogue.sittings.get(&record.attempt.sitting);
                    if sitting.is_some_and(|one| now < one.closes && catalogue.is_unsupervised(one)) {
                        return Completion::Open;
                    }
                    match self.deps.table.completion(record.attempt, now) {
                        Completion::Open => return Completion::Open,
                        Completion::Since(at) => since = since.max(at),
                    }
                }
            }
            from = last.next();
        }
    }

    fn remove(&self, lying: &StoredLog, now: Option<Instant>, why: &str) {
        let at = now.unwrap_or_else(|| self.deps.time.now());
        let (log, head) = (lying.log, lying.facts.head);
        let bytes = self.removed().bytes_of(&log);
        match self.deps.on_disk.remove(Tombstone { log, head, at }) {
            Ok(true) => tracing::info!(%log, head = head.sequence.0, bytes, why, "a log was removed whole"),
            Ok(false) => tracing::info!(%log, "a log went on meanwhile; it stays"),
            Err(error) => tracing::error!(%log, %error, "a log cannot be removed; it is tried again"),
        }
    }

    fn removed(&self) -> &Removed {
        self.deps.on_disk.copies.removed()
    }
}

fn knows_its_district(catalogue: &Catalogue, node: NodeId) -> bool {
    catalogue.district.is_some() && catalogue.node(node).is_some()
}

/// Returns the timestamp of a log's last record, or `None` if no record of its last frame can be read.
fn last_record(reader: &FrameReader) -> Option<Instant> {
    let frames = reader.read(reader.head().sequence, 1).ok()?;
    let records = frames.iter().flat_map(Frame::known_records);
    records.map(|(_, record)| record.when.at).max()
}
