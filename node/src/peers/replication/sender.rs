//! Streams one log to one peer: first the stored frames that the peer lacks, and then each new frame before it is
//! synced here, so that both disks write in parallel.

use std::time::Duration;

use link::{Connection, RecvHalf, SendHalf, StreamError};
use protocol::{
    frame::Frame,
    ids::{LogId, Sequence},
    watermark::Watermark,
    wire::peer::{Copied, CopyFrame, Open},
};
use store::{StoreError, frames::FrameReader};
use tokio::{
    sync::{broadcast, watch},
    time::timeout,
};

use crate::disk_work::disk_work;

/// The number of bytes that are read from disk at a time while a peer catches up.
const CATCH_UP_BYTES: usize = 512 * 1024;

/// How long the connection may make no progress while this node waits for the peer's first watermark.
const FIRST_ANSWER_MAX: Duration = Duration::from_secs(5);

/// How long to wait for this disk to catch up with a peer that is ahead of it.
const AHEAD_MAX: Duration = Duration::from_secs(1);

/// The stream priority for an earlier log, which is lower than that of live frames.
const EARLIER_PRIORITY: i32 = -1;

#[derive(Debug, thiserror::Error)]
pub(super) enum SendError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("the peer ended the stream; it does not take this log just now")]
    Ended,
    #[error("the peer did not say how far it has the log")]
    Silent,
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(
        "the peer holds another history of this log at sequence {0}: this disk was set back, or its incarnation was used twice"
    )]
    OtherHistory(Sequence),
    #[error("this node is stopping")]
    Stopping,
}

/// An open replication stream, with the watermark from which the peer needs frames.
pub(super) struct Copying {
    send: SendHalf,
    pub(super) answers: Answers,
    pub(super) from: Watermark,
}

/// The receiving half of a replication stream, which carries the peer's confirmations.
pub(super) struct Answers {
    recv: RecvHalf,
}

impl Answers {
    /// Returns the next watermark that the peer has stored durably. Cancel-safe.
    pub(super) async fn next(&mut self) -> Result<Watermark, SendError> {
        let copied: Copied = self.recv.recv_message().await?.ok_or(SendError::Ended)?;
        Ok(copied.watermark)
    }
}

/// Opens a replication stream for `log`, and waits for the peer's current watermark.
pub(super) async fn begin(
    connection: &Connection,
    log: LogId,
    head: Watermark,
) -> Result<Copying, SendError> {
    let (mut send, recv) = connection.open().await.map_err(StreamError::from)?.split();
    send.send_message(&Open::Copy { log, head }).await?;
    let mut answers = Answers { recv };
    let from = connection
        .progress()
        .timeout(FIRST_ANSWER_MAX, answers.next())
        .await
        .map_err(|_| SendError::Silent)??;
    Ok(Copying { send, answers, from })
}

/// Checks that the peer's copy, which ends at `theirs`, is a prefix of this log. Otherwise its confirmations would be
/// meaningless.
pub(super) async fn check_history(
    reader: &FrameReader,
    mut head: watch::Receiver<Watermark>,
    theirs: Watermark,
) -> Result<(), SendError> {
    if theirs.sequence == Sequence(0) {
        return Ok(());
    }
    // A frame is sent before it is on this disk, so the peer may be ahead for a moment.
    let reached = head.wait_for(|head| head.sequence >= theirs.sequence);
    if !matches!(timeout(AHEAD_MAX, reached).await, Ok(Ok(_))) {
        return Err(SendError::OtherHistory(theirs.sequence));
    }
    let source = reader.clone();
    let frames = disk_work(move || source.read(theirs.sequence, 1)).await?;
    let is_same = frames
        .first()
        .is_some_and(|frame| Watermark::after(frame) == theirs);
    if is_same {
        Ok(())
    } else {
        Err(SendError::OtherHistory(theirs.sequence))
    }
}

/// Sends the rest of an earlier log, and waits until the peer has confirmed all of it.
pub(super) async fn send_earlier(connection: &Connection, reader: &FrameReader) -> Result<(), SendError> {
    let head = reader.head();
    let mut copying = begin(connection, reader.id(), head).await?;
    copying.send.set_priority(EARLIER_PRIORITY);
    let mut confirmed = copying.from.sequence;
    let sending = catch_up(&mut copying.send, reader, confirmed);
    let answers = &mut copying.answers;
    let hearing = async {
        while confirmed < head.sequence {
            confirmed = answers.next().await?.sequence;
        }
        Ok(())
    };
    tokio::try_join!(sending, hearing).map(|_| ())
}

/// Sends the current log's frames after `from`, and then each new frame. Returns only on an error.
pub(super) async fn send_live(
    send: &mut SendHalf,
    reader: &FrameReader,
    mut head: watch::Receiver<Watermark>,
    mut live: broadcast::Receiver<Frame>,
    from: Sequence,
) -> Result<std::convert::Infallible, SendError> {
    let mut sent = catch_up(send, reader, from).await?;
    loop {
        let frame = match live.recv().await {
            Ok(frame) => frame,
            Err(broadcast::error::RecvError::Lagged(_)) => {
                sent = catch_up(send, reader, sent).await?;
                continue;
            }
            Err(broadcast::error::RecvError::Closed) => return Err(SendError::Stopping),
        };
        if frame.first() > sent.next() {
            // Frames were missed. They are on this disk or soon will be, so wait and read them from there.
            let before = Sequence(frame.first().0 - 1);
            let durable = head.wait_for(|head| head.sequence >= before).await;
            durable.map_err(|_| SendError::Stopping)?;
            sent = catch_up(send, reader, sent).await?;
        }
        if frame.first() == sent.next() {
            send.send_message(&CopyFrame {
                frame: frame.bytes().clone(),
            })
            .await?;
            sent = frame.last();
        }
    }
}

impl Copying {
    /// Splits the stream, so that sending frames and receiving confirmations can run concurrently.
    pub(super) fn split(self) -> (SendHalf, Answers) {
        (self.send, self.answers)
    }
}

/// Sends the stored frames after `sent`, and returns the last sequence that was sent.
async fn catch_up(
    send: &mut SendHalf,
    reader: &FrameReader,
    mut sent: Sequence,
) -> Result<Sequence, SendError> {
    loop {
        let source = reader.clone();
        let frames = disk_work(move || source.read(sent.next(), CATCH_UP_BYTES)).await?;
        if frames.is_empty() {
            return Ok(sent);
        }
        for frame in frames {
            // Frames are copied whole, so `sent` never falls inside one.
            if frame.last() > sent {
                send.send_message(&CopyFrame {
                    frame: frame.bytes().clone(),
                })
                .await?;
                sent = frame.last();
            }
        }
    }
}
