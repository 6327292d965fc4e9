//! Fetches frames that this disk lacks from whoever holds them, and puts them into the copies. A peer and the centre are asked
//! with messages of their own and answer alike; who is to be asked for what is the callers' to say.

use std::time::Duration;

use link::{Connection, StreamError};
use protocol::{
    frame::{Frame, FrameError},
    ids::LogId,
    watermark::Watermark,
    wire::{centre::FramesAnswer, peer::Logs},
};
use serde::Serialize;

use super::on_disk::{Copies, CopyError};
use crate::disk_work::disk_work;

/// Why not all came. What came before is kept.
#[derive(Debug, thiserror::Error)]
pub(crate) enum FetchError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("no answer came in time")]
    Silent,
    #[error("the stream ended before the answer was complete")]
    CutOff,
    #[error("frames of log {0} came that were not asked for")]
    OtherLog(LogId),
    #[error(transparent)]
    Frame(#[from] FrameError),
    #[error(transparent)]
    Copy(#[from] CopyError),
}

/// Asks which logs lie there, and how far.
pub(crate) async fn logs(
    connection: &Connection,
    question: &impl Serialize,
    silence_max: Duration,
) -> Result<Logs, FetchError> {
    let asked = async {
        let mut stream = connection.open().await.map_err(StreamError::from)?;
        stream.send_message(question).await?;
        stream.recv_message().await?.ok_or(FetchError::CutOff)
    };
    connection
        .progress()
        .timeout(silence_max, asked)
        .await
        .map_err(|_| FetchError::Silent)?
}

/// Asks for a log's frames and copies what comes; gives how far the log goes there.
pub(crate) async fn frames(
    connection: &Connection,
    question: &impl Serialize,
    log: LogId,
    copies: &Copies,
    silence_max: Duration,
) -> Result<Watermark, FetchError> {
    let mut stream = connection.open().await.map_err(StreamError::from)?;
    stream.send_message(question).await?;
    loop {
        let answer = connection
            .progress()
            .timeout(silence_max, stream.recv_message())
            .await
            .map_err(|_| FetchError::Silent)??;
        match answer.ok_or(FetchError::CutOff)? {
            FramesAnswer::End(mark) => return Ok(mark),
            FramesAnswer::Frames(frames) => {
                for bytes in frames {
                    let frame = Frame::parse(bytes)?;
                    if frame.log() != log {
                        return Err(FetchError::OtherLog(frame.log()));
                    }
                    let copies = copies.clone();
                    disk_work(move || copies.receive(&frame)).await?;
                }
            }
        }
    }
}
