//! Serves one peer's streams: stores its logs as copies, lists the logs on this disk, and sends their frames on
//! request.

use bytes::Bytes;
use link::{Connection, FramedStream, StreamError};
use protocol::{
    frame::{Frame, FrameError},
    ids::{LogId, NodeId, Sequence},
    wire::{
        centre::FramesAnswer,
        peer::{Copied, CopyFrame, Logs, Open},
    },
};
use store::StoreError;
use tokio::{sync::mpsc, task::JoinSet};

use crate::{
    disk_work::disk_work,
    log::on_disk::{Copies, CopyError, LogsOnDisk},
};

/// The maximum number of one peer's streams that are served concurrently. A peer needs one for each log that it sends,
/// and one for queries.
const STREAMS_MAX: usize = 32;

/// The number of bytes of frames that are read for one message.
const FRAMES_BYTES: usize = 256 * 1024;

#[derive(Debug, thiserror::Error)]
enum ServeError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("the peer sends log {0}, which is not its own")]
    NotItsLog(LogId),
    #[error("the peer sent frames of log {0} on another log's stream")]
    OtherLog(LogId),
    #[error(transparent)]
    Frame(#[from] FrameError),
    #[error(transparent)]
    Copy(#[from] CopyError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The channel for streams that are not about logs, each with the peer that opened it and its first message.
pub type PeerRequests = mpsc::Sender<(NodeId, Open, FramedStream)>;

pub async fn serve(connection: Connection, peer: NodeId, on_disk: LogsOnDisk, peer_requests: PeerRequests) {
    let mut streams = JoinSet::new();
    loop {
        tokio::select! {
            stream = connection.accept_stream(), if streams.len() < STREAMS_MAX => match stream {
                Ok(stream) => {
                    let (on_disk, peer_requests) = (on_disk.clone(), peer_requests.clone());
                    streams.spawn(async move { serve_stream(stream, peer, &on_disk, &peer_requests).await });
                }
                Err(reason) => {
                    tracing::debug!(%peer, %reason, "a peer's link ended");
                    return;
                }
            },
            Some(ended) = streams.join_next() => match ended {
                Ok(Err(ServeError::Stream(error))) => tracing::debug!(%peer, %error, "a peer's stream ended"),
                Ok(Err(error)) => tracing::error!(%peer, %error, "a peer's stream was refused"),
                Ok(Ok(())) => {}
                Err(panic) => tracing::error!(%peer, %panic, "serving a peer's stream failed"),
            },
        }
    }
}

async fn serve_stream(
    mut stream: FramedStream,
    peer: NodeId,
    on_disk: &LogsOnDisk,
    peer_requests: &PeerRequests,
) -> Result<(), ServeError> {
    match stream.recv_message().await? {
        None => Ok(()),
        Some(Open::Copy { log, .. }) if log.node != peer => Err(ServeError::NotItsLog(log)),
        Some(Open::Copy { log, .. }) => take_copy(stream, log, &on_disk.copies).await,
        Some(Open::Logs) => {
            stream.send_message(&Logs { logs: on_disk.logs() }).await?;
            Ok(stream.finish()?)
        }
        Some(
            request @ (Open::Look
            | Open::Drill(_)
            | Open::Bundle(_)
            | Open::Presence { .. }
            | Open::Paper { .. }),
        ) => {
            // If the queue is full, dropping the stream refuses the request.
            let _ = peer_requests.try_send((peer, request, stream));
            Ok(())
        }
        Some(Open::Frames { log, from }) => hand_out(stream, log, from, on_disk).await,
    }
}

async fn take_copy(mut stream: FramedStream, log: LogId, copies: &Copies) -> Result<(), ServeError> {
    stream
        .send_message(&Copied {
            watermark: copies.watermark(&log),
        })
        .await?;
    while let Some(CopyFrame { frame }) = stream.recv_message().await? {
        let frame = Frame::parse(frame)?;
        if frame.log() != log {
            return Err(ServeError::OtherLog(frame.log()));
        }
        let copies = copies.clone();
        let watermark = disk_work(move || copies.receive(&frame)).await?;
        stream.send_message(&Copied { watermark }).await?;
    }
    Ok(())
}

async fn hand_out(
    mut stream: FramedStream,
    log: LogId,
    from: Sequence,
    on_disk: &LogsOnDisk,
) -> Result<(), ServeError> {
    let Some(reader) = on_disk.reader(&log) else {
        // Reply with no frames. The watermark is the tombstone's if the log was removed here, and zero if it was never
        // here.
        let end = on_disk.copies.watermark(&log);
        stream.send_message(&FramesAnswer::End(end)).await?;
        return Ok(stream.finish()?);
    };
    let mut from = from;
    loop {
        let source = reader.clone();
        let frames = disk_work(move || source.read(from, FRAMES_BYTES)).await?;
        let Some(last) = frames.last().map(Frame::last) else {
            stream.send_message(&FramesAnswer::End(reader.head())).await?;
            return Ok(stream.finish()?);
        };
        let frames: Vec<Bytes> = frames.iter().map(|frame| frame.bytes().clone()).collect();
        stream.send_message(&FramesAnswer::Frames(frames)).await?;
        from = last.next();
    }
}
