//! Fetches frames that this disk lacks, and stores them in this node's copies of the logs. Peers and the centre take
//! different request messages but send the same replies. The callers decide whom to ask for what.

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

/// The reason why a fetch did not complete. The frames received until then are kept.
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

/// Sends `question`, and returns the remote side's list of logs with their watermarks.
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

/// Sends `question` for frames of `log`, and stores each received frame durably in `copies`. Returns the log's
/// watermark at the remote side.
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
