//! Serves frames streams: the centre's copy of a log, for a node that lost its disk or a site that lost a node.

use daemon::blocking::blocking_stream;
use futures::TryStreamExt as _;
use link::FramedStream;
use protocol::{
    ids::{LogId, NodeId, Sequence},
    watermark::Watermark,
    wire::{centre::FramesAnswer, peer::Logs},
};

use super::{Gateway, ServeError, access};

/// The size of the frames in one message. A node keeps only whole messages, so a slow line that breaks loses at most
/// this much.
const FRAMES_BYTES: usize = 64 * 1024;

/// The maximum number of logs listed in one answer, which is then about 400 KiB. A site normally has a few nodes with a
/// few incarnations each.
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
            // Answer as if the log did not exist.
            return self.end_frames(&mut stream, end).await;
        }
        let frames = blocking_stream(self.inner.centre.all_frames(log, from, FRAMES_BYTES));
        tokio::pin!(frames);
        loop {
            let frames = match frames.try_next().await {
                Ok(Some(frames)) => frames,
                Ok(None) => return self.end_frames(&mut stream, end).await,
                Err(error) => {
                    // The stream ends without an `End` message, so the node tries elsewhere.
                    tracing::error!(%log, error, "the frames of a log cannot be read");
                    return Ok(());
                }
            };
            end = frames.last().map_or(end, Watermark::after);
            let frames = frames.iter().map(|frame| frame.bytes().clone()).collect();
            self.send(&mut stream, &FramesAnswer::Frames(frames)).await?;
        }
    }

    pub(super) async fn logs(self, node: NodeId, mut stream: FramedStream) -> Result<(), ServeError> {
        let mut logs = access::logs_of_site(&self.inner.centre, node);
        if logs.len() > LOGS_MAX {
            // Drop the oldest. Logs without a signed head sort first, because they may be the newest.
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
