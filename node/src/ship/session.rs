//! One stream to one coordinator: what is sent must be answered before the link falls silent.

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

/// Why a connection was given up; the next one goes on from what the centre holds.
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

/// Logs that are asked for in one message; a coordinator answers for twice as many.
const LOGS_AT_ONCE: usize = 512;

/// One connection's stream, and what is known of its line.
pub(super) struct Session {
    send: SendHalf,
    progress: Progress,
    silence: Duration,
    /// Runs while an answer is due.
    unanswered: Option<SilenceTimer>,
    /// A second report would only queue behind the first, and on a slow line reports would crowd out the frames.
    pub(super) is_report_unanswered: bool,
    /// Since when it has refused frames as busy and taken none.
    pub(super) busy_since_ms: Option<u64>,
    /// Whose clock it is that answers.
    pub(super) coordinator: CoordinatorId,
    pub(super) batch_size: BatchSize,
    pub(super) backlog: BacklogMeter,
    /// Held while batches wait for the line.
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

    /// Sends one message; the wait for room on the link is bounded too.
    pub(super) async fn send(&mut self, message: &Up) -> Result<(), ShipError> {
        let sending = self.send.send_message(message);
        self.progress.timeout(self.silence, sending).await??;
        self.is_report_unanswered |= matches!(message, Up::Report(_));
        self.unanswered
            .get_or_insert_with(|| self.progress.timer(self.silence));
        Ok(())
    }

    /// An answer came.
    pub(super) fn answered(&mut self, answer: &Down) {
        self.is_report_unanswered &= !matches!(answer, Down::Time { .. });
        self.unanswered = self
            .is_report_unanswered
            .then(|| self.progress.timer(self.silence));
    }

    /// Returns when an answer is due and the link is silent. Cancel-safe.
    pub(super) async fn fell_silent(&mut self) {
        match &mut self.unanswered {
            Some(timer) => timer.expired().await,
            None => std::future::pending().await,
        }
    }

    /// Bytes that the line has carried to the centre on this link.
    pub(super) fn acknowledged_bytes(&self) -> u64 {
        self.progress.traffic().acknowledged_bytes
    }

    /// Asks how far the centre has these logs; as many at a time as it answers for.
    pub(super) async fn ask_for(&mut self, logs: &[LogId]) -> Result<(), ShipError> {
        for some in logs.chunks(LOGS_AT_ONCE) {
            self.send(&Up::Logs(some.to_vec())).await?;
        }
        Ok(())
    }

    /// Frames were refused. What time mends by itself is loud only the first time.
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

/// How frames of a log are sent: as a chain, where they are one.
pub(super) fn message_of(log: LogId, frames: &[Frame]) -> Up {
    let whole = || Up::Frames {
        log,
        frames: frames.iter().map(|frame| frame.bytes().clone()).collect(),
    };
    Chain::of(frames).map_or_else(whole, Up::Chain)
}

/// The next answer. Cancel-safe.
pub(super) async fn receive(recv: &mut RecvHalf) -> Result<Down, ShipError> {
    recv.recv_message().await?.ok_or(ShipError::Ended)
}
