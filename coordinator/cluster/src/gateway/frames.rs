//! A frames stream: a log as the centre has it, for a node that lost its disk or a district that lost a node.

use daemon::blocking::blocking_stream;
use futures::TryStreamExt as _;
use link::FramedStream;
use protocol::{
    ids::{LogId, NodeId, Sequence},
    watermark::Watermark,
    wire::{centre::FramesAnswer, peer::Logs},
};

use super::{Gateway, ServeError, access};

/// Bytes of frames in one message. A node keeps whole messages only, so a slow line that breaks loses at most this.
const FRAMES_BYTES: usize = 64 * 1024;

/// Logs that are named in one answer: some 400 KiB. A district has a few nodes with a few lives each.
const LOGS_MAX: usize = 8_000;

impl Gateway {
    pub(super) async fn frames(
        self,
        node: NodeId,
        log: LogId,
        from: Sequence,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let mut end = Watermark::default();
        if !access::may_touch(&self.inner.centre, node, log.node) {
            tracing::warn!(%node, %log, "a node asked for a log that is not of its site");
            // To it, the log looks like one that is not there.
            return self.end_frames(&mut stream, end).await;
        }
        let frames = blocking_stream(self.inner.centre.all_frames(log, from, FRAMES_BYTES));
        tokio::pin!(frames);
        loop {
            let frames = match frames.try_next().await {
                Ok(Some(frames)) => frames,
                Ok(None) => return self.end_frames(&mut stream, end).await,
                Err(error) => {
                    // The stream breaks off without its end, so the node asks elsewhere.
                    tracing::error!(%log, error, "the frames of a log cannot be read");
                    return Ok(());
                }
            };
            end = frames.last().map_or(end, Watermark::after);
            let frames = frames.iter().map(|frame| frame.bytes().clone()).collect();
            self.send(&mut stream, &FramesAnswer::Frames(frames)).await?;
        }
    }

    /// Which logs of the node's district there are.
    pub(super) async fn logs(self, node: NodeId, mut stream: FramedStream) -> Result<(), ServeError> {
        let mut logs = access::logs_of_site(&self.inner.centre, node);
        if logs.len() > LOGS_MAX {
            // The oldest are left out. A log without a signed head may be the newest.
            self.inner.centre.read(|state| {
                logs.sort_by_cached_key(|(log, _)| {
                    state
                        .signed_head(log)
                        .map(|head| std::cmp::Reverse(head.checkpoint.at))
                });
            });
            logs.truncate(LOGS_MAX);
        }
        self.send(&mut stream, &Logs { logs }).await?;
        Ok(stream.finish()?)
    }

    async fn end_frames(&self, stream: &mut FramedStream, end: Watermark) -> Result<(), ServeError> {
        self.send(stream, &FramesAnswer::End(end)).await?;
        Ok(stream.finish()?)
    }
}
