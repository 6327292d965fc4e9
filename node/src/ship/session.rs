//! One shipping stream to one coordinator, with a timeout that fires if a reply is due and the connection makes no
//! progress.

use std::time::Duration;

use link::{PeerName, Progress, RecvHalf, SendHalf, SilenceTimer, Silent, StreamError};
use protocol::{
    frame::Frame,
    ids::{CoordinatorId, LogId},
    wire::{
        centre::{Down, Refusal, Up},
        chain::Chain,
    },
};
use store::StoreError;

use super::{backlog::BacklogMeter, batch_size::BatchSize};
use crate::uplink::Transfer;

/// The reason why a shipping session ended. The next session resumes from the centre's watermarks.
#[derive(Debug, thiserror::Error)]
pub(super) enum ShipError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("the centre ended the stream")]
    Ended,
    #[error("the centre did not answer")]
    Silent(#[from] Silent),
    #[error(
        "this coordinator has been too busy to take frames for too long; it may be cut off from the others"
    )]
    Busy,
    #[error("{0:?} is no coordinator")]
    NotACoordinator(PeerName),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The maximum number of logs in one watermark query. A coordinator accepts twice as many.
const LOGS_AT_ONCE: usize = 512;

/// The sending side of one connection's shipping stream, and the measurements of its line.
pub(super) struct Session {
    send: SendHalf,
    progress: Progress,
    silence: Duration,
    /// The silence timer, which runs while a reply is due.
    unanswered: Option<SilenceTimer>,
    /// Whether a report awaits its reply, in which case no other is sent. It would only queue behind the first, and on
    /// a slow line reports would crowd out the frames.
    pub(super) is_report_unanswered: bool,
    /// Since when the coordinator has refused frames as busy without accepting any.
    pub(super) busy_since_ms: Option<u64>,
    /// The coordinator at the other end, to which the time measurements are attributed.
    pub(super) coordinator: CoordinatorId,
    pub(super) batch_size: BatchSize,
    pub(super) backlog: BacklogMeter,
    /// Set while batches are waiting for the line, so that the uplink measures its rate.
    pub(super) transfer: Option<Transfer>,
}

impl Session {
    pub(super) fn new(
        send: SendHalf,
        progress: Progress,
        coordinator: CoordinatorId,
        silence: Duration,
        batch_bytes_max: usize,
    ) -> Self {
        Self {
            send,
            progress,
            silence,
            unanswered: None,
            is_report_unanswered: false,
            busy_since_ms: None,
            coordinator,
            batch_size: BatchSize::up_to(batch_bytes_max),
            backlog: BacklogMeter::default(),
            transfer: None,
        }
    }

    /// Sends one message, and starts the silence timer. Waiting for flow control has the same timeout.
    pub(super) async fn send(&mut self, message: &Up) -> Result<(), ShipError> {
        let sending = self.send.send_message(message);
        self.progress.timeout(self.silence, sending).await??;
        self.is_report_unanswered |= matches!(message, Up::Report(_));
        self.unanswered
            .get_or_insert_with(|| self.progress.timer(self.silence));
        Ok(())
    }

    /// Notes a reply, and stops the silence timer, or restarts it if a report is still unanswered.
    pub(super) fn answered(&mut self, answer: &Down) {
        self.is_report_unanswered &= !matches!(answer, Down::Time { .. });
        self.unanswered = self
            .is_report_unanswered
            .then(|| self.progress.timer(self.silence));
    }

    /// Completes when a reply is due and the connection has made no progress for the timeout. Cancel-safe.
    pub(super) async fn fell_silent(&mut self) {
        match &mut self.unanswered {
            Some(timer) => timer.expired().await,
            None => std::future::pending().await,
        }
    }

    /// Returns the bytes that the transport has delivered to the centre on this connection.
    pub(super) fn acknowledged_bytes(&self) -> u64 {
        self.progress.traffic().acknowledged_bytes
    }

    /// Requests the centre's watermarks for `logs`, in chunks of [`LOGS_AT_ONCE`].
    pub(super) async fn ask_for(&mut self, logs: &[LogId]) -> Result<(), ShipError> {
        for some in logs.chunks(LOGS_AT_ONCE) {
            self.send(&Up::Logs(some.to_vec())).await?;
        }
        Ok(())
    }

    /// Logs a refusal and notes when the coordinator became busy. Only the first of a series of busy refusals is a
    /// warning.
    pub(super) fn refused(&mut self, log: LogId, reason: &Refusal, now_ms: u64) {
        self.batch_size.refused(log);
        match reason {
            Refusal::Fork(_) | Refusal::Damaged(_) => {
                tracing::error!(%log, %reason, "the centre refused frames");
            }
            Refusal::NotYours(_) => tracing::warn!(%log, %reason, "the centre refused frames"),
            Refusal::Gap(_) => tracing::debug!(%log, %reason, "the centre asks for earlier frames"),
            Refusal::Busy(_) if self.busy_since_ms.is_some() => tracing::debug!(%log, %reason, "still busy"),
            Refusal::Busy(_) => {
                tracing::warn!(%log, %reason, "the centre takes no frames just now");
                self.busy_since_ms = Some(now_ms);
            }
        }
    }

    pub(super) fn is_busy_too_long(&self, now_ms: u64, busy_max_ms: u64) -> bool {
        self.busy_since_ms
            .is_some_and(|since| now_ms.saturating_sub(since) >= busy_max_ms)
    }
}

/// Builds the message for `frames`: a compact [`Chain`] if they form one, and otherwise the whole frames.
pub(super) fn message_of(log: LogId, frames: &[Frame]) -> Up {
    let whole = || Up::Frames {
        log,
        frames: frames.iter().map(|frame| frame.bytes().clone()).collect(),
    };
    Chain::of(frames).map_or_else(whole, Up::Chain)
}

/// Receives the centre's next message. Cancel-safe.
pub(super) async fn receive(recv: &mut RecvHalf) -> Result<Down, ShipError> {
    recv.recv_message().await?.ok_or(ShipError::Ended)
}
