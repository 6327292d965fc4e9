//! Asks a peer which logs it holds and fetches those that are missing here and that nobody pushes: this node's own
//! earlier incarnations after its disk was lost, and the logs of a third node that is gone. What the peer says it holds is
//! remembered for retention.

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

/// One peer's logs, and how far they were when it was asked before.
pub(super) struct Puller {
    pub(super) peer: NodeId,
    pub(super) on_disk: LogsOnDisk,
    pub(super) silence: Duration,
    before: BTreeMap<LogId, Sequence>,
    /// Logs that lie here and not there, of which the peer has said whether it had them once.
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

    /// Asks once, and fetches what was missing the time before too: what is only under way comes by itself. Says whether all lies here
    /// that the peer has, or had the time before.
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

    /// A peer always names its own log, so an empty list is no answer. Frames of this node's log reach a peer before this disk.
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

    /// Remembers what the peer writes and holds. Of logs that do not lie here nothing needs to be known.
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

    /// A log that lies here and not at the peer may have been removed there, by its retention: then the peer answers with
    /// no frames and how far it had it. Asked once a link for each log.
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

    /// Fetches what the peer has from there on; gives how far it goes there.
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
