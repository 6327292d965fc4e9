//! Serves upload (`Ship`) streams. Frames from the node are proposed in batches, and acknowledged only once Raft has
//! committed them. Reports are answered at once, without waiting for Raft, because the node uses them as its heartbeat
//! and to set its clock.

use std::{collections::BTreeMap, time::Duration};

use bytes::Bytes;
use link::{FramedStream, Progress, RecvHalf, SendHalf};
use protocol::{
    checkpoint::SignedCheckpoint,
    frame::Frame,
    ids::{LogId, NodeId},
    limits::ENTRY_BYTES_MAX,
    time::Instant,
    watermark::Watermark,
    wire::{
        centre::{Down, Refusal, Report, Up},
        chain::Chain,
    },
};
use state::{Command, Outcome};
use tokio::sync::{Mutex, mpsc};

use super::{
    Gateway, ServeError, access, heads::Heads, log_ends::LogEndsWatch, metrics::Counted,
    pool::POOLED_BYTES_MAX,
};
use crate::clock::Confidence;

/// The time sent in answer to a report while the centre's time is unconfirmed. A node ignores it. Version 0.5.0
/// discards it too, as earlier than its saved time.
const NO_TIME: Instant = Instant(-1);

/// The maximum size of the frames proposed together. They are split into entries of [`ENTRY_BYTES_MAX`], so that one
/// entry is replicated while the previous one is applied. The total fits into one message to the leader.
const TOGETHER_BYTES_MAX: usize = 3 * ENTRY_BYTES_MAX;

/// The maximum number of watermarks that a node may request at once, for its own incarnations and its peers'.
const LOGS_MAX: usize = 1024;

/// Frames of one log that wait to be proposed.
struct Batch {
    log: LogId,
    frames: Vec<Bytes>,
    bytes: usize,
    _waits: Counted,
}

/// The stream's sending half. The stream's reader and proposer both write to it directly, because a channel would wake
/// the task again for each reply.
struct Replies {
    half: Mutex<SendHalf>,
    progress: Progress,
    silence: Duration,
}

impl Replies {
    async fn send(&self, answer: &Down) -> Result<(), ServeError> {
        let mut half = self.half.lock().await;
        Ok(self
            .progress
            .timeout(self.silence, half.send_message(answer))
            .await??)
    }
}

impl Gateway {
    /// Returns, for each node, the time up to which the centre has all its records. It covers the nodes that have
    /// reported to this coordinator, directly or through a peer.
    pub fn delivered_until(&self) -> BTreeMap<NodeId, Instant> {
        self.inner.delivered_until.all()
    }

    /// Returns when a node's present process began, and when it last reported to this coordinator.
    pub fn run_of(&self, node: NodeId) -> Option<(Instant, Instant)> {
        self.inner.runs.of(node)
    }

    pub(super) async fn ship(self, node: NodeId, stream: FramedStream) -> Result<(), ServeError> {
        let progress = stream.progress();
        let (send, recv) = stream.split();
        let answers = Replies {
            half: Mutex::new(send),
            progress,
            silence: self.stream_timeout(),
        };
        let (batches, waiting_batches) = mpsc::channel(self.inner.settings.batches_max);
        let (notes, waiting_notes) = mpsc::channel(1);
        // When one of the three futures ends, all do. The reader ends when the node is gone, and the others when they
        // fail or their channel closes.
        tokio::select! {
            ended = self.read_ups(node, recv, &batches, (&answers, &notes)) => ended,
            ended = self.propose_batches(node, waiting_batches, &answers) => ended,
            () = self.note_heads(node, waiting_notes) => Ok(()),
        }
    }

    async fn read_ups(
        &self,
        node: NodeId,
        mut recv: RecvHalf,
        batches: &mpsc::Sender<Batch>,
        (answers, notes): (&Replies, &mpsc::Sender<SignedCheckpoint>),
    ) -> Result<(), ServeError> {
        let (mut heads, mut ends) = (Heads::default(), LogEndsWatch::new(node));
        while let Some(up) = recv.recv_message().await? {
            let answer = match up {
                Up::Logs(logs) => {
                    ends.asked_for(&logs);
                    Some(self.watermarks(node, logs))
                }
                Up::Report(report) => self.check_report(node, &report, &mut ends, &mut heads, notes),
                Up::PeerLogEnds(said) => {
                    if access::may_touch(&self.inner.centre, node, said.node) {
                        ends.relayed(said, self.now());
                    }
                    None
                }
                Up::Frames { log, frames } => self.take(batches, log, self.checked(node, log, frames)),
                Up::Chain(chain) => self.take(batches, chain.log(), self.checked_chain(node, &chain)),
                Up::Health(health) => {
                    self.inner.sessions.set_health(node, Some(health), self.now());
                    None
                }
                Up::Preparation(said) => {
                    self.inner.sessions.set_preparation(node, Some(said), self.now());
                    None
                }
                Up::Checkup(said) => {
                    self.inner.sessions.set_checkup(node, Some(said), self.now());
                    None
                }
                Up::NotReady(reasons) => {
                    self.inner.sessions.not_ready(node, reasons, self.now());
                    None
                }
            };
            if let Some(answer) = answer {
                answers.send(&answer).await?;
            }
        }
        Ok(())
    }

    /// Queues a validated batch to be proposed. Returns the refusal to send if the batch is invalid, or the queue or
    /// most coordinators' disks are full.
    fn take(
        &self,
        batches: &mpsc::Sender<Batch>,
        log: LogId,
        checked: Result<Batch, Refusal>,
    ) -> Option<Down> {
        let busy = || Refusal::Busy("too many batches of this node wait".into());
        let checked = checked.and_then(|batch| {
            if self.inner.centre.is_out_of_room() {
                return Err(Refusal::Busy("the centre's disks are full".into()));
            }
            Ok(batch)
        });
        let taken = checked.and_then(|batch| batches.try_send(batch).map_err(|_full| busy()));
        taken.err().map(|reason| self.refused(log, reason))
    }

    /// Returns the centre's watermarks for `logs`. An unknown log, or one of another site, is reported as zero.
    fn watermarks(&self, node: NodeId, mut logs: Vec<LogId>) -> Down {
        logs.truncate(LOGS_MAX);
        let centre = &self.inner.centre;
        let held = |log: LogId| {
            let is_theirs = access::may_touch(centre, node, log.node);
            let held = is_theirs.then(|| centre.read(|state| state.watermark(&log)));
            (log, held.unwrap_or_default())
        };
        Down::Watermarks(logs.into_iter().map(held).collect())
    }

    /// Records a report if the node signed it for its own log. Returns the answer, which has the current time unless
    /// that is unconfirmed.
    fn check_report(
        &self,
        node: NodeId,
        report: &Report,
        ends: &mut LogEndsWatch,
        heads: &mut Heads,
        notes: &mpsc::Sender<SignedCheckpoint>,
    ) -> Option<Down> {
        let is_unconfirmed = self.inner.clock.confidence() == Confidence::Unconfirmed;
        let now = self.now();
        let said = &report.checkpoint.checkpoint;
        let key = access::signing_key_of(&self.inner.centre, node)?;
        if said.log.node == node && heads.accept(self, &report.checkpoint, &key, now, notes) {
            self.inner.sessions.reported(node, report, now);
            self.inner.runs.reported(node, report.asked_ms, now);
            let found = &self.inner.delivered_until;
            self.inner
                .centre
                .read(|state| ends.reported(state, said, now, found));
        } else {
            tracing::warn!(%node, "a report's checkpoint is not signed by its node; it is not counted");
        }
        Some(Down::Time {
            asked_ms: report.asked_ms,
            now: if is_unconfirmed { NO_TIME } else { now },
        })
    }

    fn refused(&self, log: LogId, reason: Refusal) -> Down {
        self.inner.metrics.batches_refused.inc();
        if matches!(reason, Refusal::Busy(_)) {
            self.inner.metrics.batches_busy.inc();
        }
        Down::Refused { log, reason }
    }

    /// Validates frames before they are proposed: the node must have access to `log`, and each frame must be intact and
    /// belong to that log.
    fn checked(&self, node: NodeId, log: LogId, frames: Vec<Bytes>) -> Result<Batch, Refusal> {
        self.may_touch(node, log)?;
        for bytes in &frames {
            let frame = Frame::parse(bytes.clone()).map_err(|error| damaged(node, log, &error))?;
            if frame.log() != log {
                return Err(Refusal::Damaged(format!(
                    "it is of log {}, not of {log}",
                    frame.log()
                )));
            }
        }
        Ok(self.batch(log, frames))
    }

    /// Checks the node's access to a chain's log, and rebuilds the chain's full frames.
    fn checked_chain(&self, node: NodeId, chain: &Chain) -> Result<Batch, Refusal> {
        let log = chain.log();
        self.may_touch(node, log)?;
        let frames = chain.frames().map_err(|error| damaged(node, log, &error))?;
        Ok(self.batch(log, frames.iter().map(|frame| frame.bytes().clone()).collect()))
    }

    fn may_touch(&self, node: NodeId, log: LogId) -> Result<(), Refusal> {
        if access::may_touch(&self.inner.centre, node, log.node) {
            return Ok(());
        }
        tracing::warn!(%node, %log, "a node shipped a log that is not of its site");
        Err(Refusal::NotYours(format!(
            "log {log} is of another district or exam centre"
        )))
    }

    fn batch(&self, log: LogId, frames: Vec<Bytes>) -> Batch {
        Batch {
            log,
            bytes: frames.iter().map(Bytes::len).sum(),
            frames,
            _waits: self.inner.metrics.count_waiting_batch(),
        }
    }

    /// Proposes the queued batches in order. Batches that are already waiting are proposed together, up to
    /// [`TOGETHER_BYTES_MAX`], so that the stream keeps up when Raft is slower than the link.
    async fn propose_batches(
        &self,
        node: NodeId,
        mut waiting: mpsc::Receiver<Batch>,
        answers: &Replies,
    ) -> Result<(), ServeError> {
        let mut held: Option<Batch> = None;
        loop {
            let first = match held.take() {
                Some(batch) => batch,
                None => match waiting.recv().await {
                    Some(batch) => batch,
                    None => return Ok(()),
                },
            };
            let mut bytes = first.bytes;
            let mut together = vec![first];
            while let Ok(next) = waiting.try_recv() {
                if bytes + next.bytes > TOGETHER_BYTES_MAX {
                    held = Some(next);
                    break;
                }
                bytes += next.bytes;
                together.push(next);
            }
            for answer in self.propose_frames(node, together).await {
                answers.send(&answer).await?;
            }
        }
    }

    /// Proposes `batches`, and returns one answer for each of their logs: the new watermark, or a refusal.
    async fn propose_frames(&self, node: NodeId, batches: Vec<Batch>) -> Vec<Down> {
        let mut logs: Vec<LogId> = batches.iter().map(|batch| batch.log).collect();
        logs.sort_unstable();
        logs.dedup();
        let frames: Vec<Bytes> = batches.into_iter().flat_map(|batch| batch.frames).collect();
        let count = frames.len() as u64;
        let is_small = (1..=POOLED_BYTES_MAX).contains(&frames.iter().map(Bytes::len).sum());
        let results = match logs[..] {
            [log] if log.node == node && is_small => vec![(log, self.inner.pool.propose(log, frames).await)],
            _ => self.propose_alone(node, &logs, frames).await,
        };
        if results.iter().all(|(_, result)| result.is_ok()) {
            self.inner.metrics.frames_taken.inc_by(count);
        }
        let down = |(log, result)| match result {
            Ok(watermark) => Down::Delivered { log, watermark },
            Err(reason) => self.refused(log, reason),
        };
        results.into_iter().map(down).collect()
    }

    /// Proposes a backlog, or copies of another node's logs, in Raft entries that no other node shares.
    async fn propose_alone(
        &self,
        node: NodeId,
        logs: &[LogId],
        frames: Vec<Bytes>,
    ) -> Vec<(LogId, Result<Watermark, Refusal>)> {
        let busy = |reason: String| -> Vec<_> {
            let refused = |log: &LogId| (*log, Err(Refusal::Busy(reason.clone())));
            logs.iter().map(refused).collect()
        };
        match self
            .inner
            .centre
            .propose_all(&format!("node {node}"), entries(frames))
            .await
        {
            Ok(outcomes) => outcomes
                .into_iter()
                .fold(Vec::new(), |known, outcome| match outcome {
                    Ok(Outcome::Delivered { logs, .. }) => merged(
                        known,
                        logs.into_iter().map(|delivery| (delivery.log, delivery.result)),
                    ),
                    Ok(other) => busy(format!("an unexpected answer: {other:?}")),
                    Err(rejection) => busy(rejection.to_string()),
                }),
            Err(error) => busy(error.to_string()),
        }
    }
}

fn damaged(node: NodeId, log: LogId, error: &dyn std::fmt::Display) -> Refusal {
    tracing::warn!(%node, %log, %error, "a damaged frame was refused");
    Refusal::Damaged(error.to_string())
}

/// Merges `later` results into `known`. A later result replaces an earlier one for the same log, unless the earlier one
/// is a refusal.
fn merged(
    mut known: Vec<(LogId, Result<Watermark, Refusal>)>,
    later: impl Iterator<Item = (LogId, Result<Watermark, Refusal>)>,
) -> Vec<(LogId, Result<Watermark, Refusal>)> {
    for (log, result) in later {
        let is_refused =
            |(known, result): &(LogId, Result<Watermark, Refusal>)| *known == log && result.is_err();
        if !known.iter().any(is_refused) {
            known.retain(|(known, _)| *known != log);
            known.push((log, result));
        }
    }
    known
}

/// Packs `frames`, in order, into commands of at most [`ENTRY_BYTES_MAX`] each. A larger frame gets a command of its
/// own.
pub fn entries(frames: Vec<Bytes>) -> Vec<Command> {
    let mut commands = Vec::new();
    let (mut entry, mut bytes) = (Vec::new(), 0);
    for frame in frames {
        if bytes + frame.len() > ENTRY_BYTES_MAX && !entry.is_empty() {
            commands.push(Command::Frames {
                frames: std::mem::take(&mut entry),
            });
            bytes = 0;
        }
        bytes += frame.len();
        entry.push(frame);
    }
    if !entry.is_empty() {
        commands.push(Command::Frames { frames: entry });
    }
    commands
}
