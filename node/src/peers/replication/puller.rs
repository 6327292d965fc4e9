//! Asks a peer which logs it has, and fetches those that are missing here and that nobody pushes: this node's earlier
//! incarnations after its disk was lost, and the logs of a third node that is down. The peer's watermarks are recorded
//! for retention.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use link::Connection;
use protocol::{
    ids::{LogId, NodeId, Sequence},
    watermark::Watermark,
    wire::peer::{Logs, Open},
};

use crate::log::{
    fetch::{self, FetchError},
    on_disk::LogsOnDisk,
};

/// The puller for one peer, with the logs that the peer listed at the previous poll.
pub(super) struct Puller {
    pub(super) peer: NodeId,
    pub(super) on_disk: LogsOnDisk,
    pub(super) silence: Duration,
    before: BTreeMap<LogId, Sequence>,
    /// The logs that are on this disk but not in the peer's list, and that the peer has already been asked about. It
    /// may have had them until retention removed them.
    asked_after: BTreeSet<LogId>,
}

impl Puller {
    pub(super) fn new(peer: NodeId, on_disk: LogsOnDisk, silence: Duration) -> Self {
        Self {
            peer,
            on_disk,
            silence,
            before: BTreeMap::new(),
            asked_after: BTreeSet::new(),
        }
    }

    /// Polls the peer once. It fetches only frames that were already missing at the previous poll, because newer ones
    /// may be in transit. Returns whether this node has everything that the peer listed at this poll or at the previous
    /// one.
    pub(super) async fn ask(&mut self, connection: &Connection) -> Result<bool, FetchError> {
        let answer = fetch::logs(connection, &Open::Logs, self.silence).await?;
        self.record_watermarks(&answer);
        let now: BTreeMap<_, _> = answer
            .logs
            .into_iter()
            .map(|(log, mark)| (log, mark.sequence))
            .collect();
        let before = std::mem::replace(&mut self.before, now);
        for (&log, &sequence) in &before {
            let is_pushed = log.node == self.peer || log == self.on_disk.own.reader.id();
            if !is_pushed && self.on_disk.held(&log) < sequence && self.before.contains_key(&log) {
                let from = self.on_disk.copies.watermark(&log).sequence.next();
                tracing::info!(%log, from = from.0, peer = %self.peer, "fetching frames that are missing here");
                self.fetch(connection, log, from).await?;
            }
        }
        self.ask_after_removed(connection).await?;
        Ok(self.holds_all(&self.before) || self.holds_all(&before))
    }

    /// Returns whether this disk has all of `logs`. A peer always lists its own log, so an empty list means that it has
    /// not answered yet. This node's current log is skipped, because its frames may reach a peer before this disk.
    fn holds_all(&self, logs: &BTreeMap<LogId, Sequence>) -> bool {
        let (own, here): (_, BTreeMap<_, _>) = (
            self.on_disk.own.reader.id(),
            self.on_disk.logs().into_iter().collect(),
        );
        let held = |log| {
            here.get(log)
                .copied()
                .unwrap_or_else(|| self.on_disk.copies.watermark(log))
                .sequence
        };
        !logs.is_empty()
            && logs
                .iter()
                .all(|(log, sequence)| *log == own || held(log) >= *sequence)
    }

    /// Records which log the peer is writing, and its watermarks for the logs that are also on this disk.
    fn record_watermarks(&self, answer: &Logs) {
        let peer_watermarks = self.on_disk.copies.peer_watermarks();
        if let Some((written, _)) = answer.logs.first().filter(|(log, _)| log.node == self.peer) {
            peer_watermarks.writes(*written);
        }
        for (log, mark) in &answer.logs {
            if self.on_disk.reader(log).is_some() {
                peer_watermarks.holds(self.peer, *log, *mark);
            }
        }
    }

    /// Asks the peer about each log that is here and not in its list. If its retention removed that log, it replies
    /// with no frames and the watermark that it had. Each log is queried once per connection.
    async fn ask_after_removed(&mut self, connection: &Connection) -> Result<(), FetchError> {
        let here = self.on_disk.others().into_iter().map(|reader| reader.id());
        let missing: Vec<LogId> = here
            .filter(|log| !self.before.contains_key(log) && !self.asked_after.contains(log))
            .collect();
        for log in missing {
            self.asked_after.insert(log);
            let end = self
                .fetch(connection, log, self.on_disk.held(&log).next())
                .await?;
            self.on_disk.copies.peer_watermarks().holds(self.peer, log, end);
        }
        Ok(())
    }

    /// Fetches the peer's frames of `log` from `from` on, and returns the log's watermark at the peer.
    async fn fetch(
        &self,
        connection: &Connection,
        log: LogId,
        from: Sequence,
    ) -> Result<Watermark, FetchError> {
        let question = Open::Frames { log, from };
        fetch::frames(connection, &question, log, &self.on_disk.copies, self.silence).await
    }
}
