//! A blob stream: sealed papers by hash, from any offset, so that a fetch that broke off goes on.

use bytes::Bytes;
use link::FramedStream;
use protocol::{hash::Hash, limits::BLOB_CHUNK_BYTES, wire::centre::BlobAnswer};

use super::{Gateway, ServeError};

/// Bytes that are sent at a time: on a line that breaks off again and again, what had come of a piece is lost each time.
const PIECE_BYTES: usize = 4 * 1024;

/// Below documents, acknowledgements and the time: the key of a paper must not wait for the next paper.
const PRIORITY: i32 = -1;

const _: () = assert!(PIECE_BYTES <= BLOB_CHUNK_BYTES);

impl Gateway {
    pub(super) async fn blob(self, hash: Hash, offset: u64, stream: FramedStream) -> Result<(), ServeError> {
        let progress = stream.progress();
        let (mut send, _recv) = stream.split();
        send.set_priority(PRIORITY);
        let mut answer = async |answer: BlobAnswer| -> Result<(), ServeError> {
            Ok(progress
                .timeout(self.stream_timeout(), send.send_message(&answer))
                .await??)
        };
        let Some(blob) = self.inner.centre.read(|state| state.blob(&hash)) else {
            return answer(BlobAnswer::Unknown).await;
        };
        let mut rest = usize::try_from(offset)
            .ok()
            .filter(|offset| *offset <= blob.len())
            .map_or_else(Bytes::new, |offset| blob.slice(offset..));
        while !rest.is_empty() {
            let chunk = rest.split_to(rest.len().min(PIECE_BYTES));
            answer(BlobAnswer::Chunk(chunk)).await?;
        }
        // Dropping the sending half ends the stream.
        answer(BlobAnswer::End).await
    }
}
