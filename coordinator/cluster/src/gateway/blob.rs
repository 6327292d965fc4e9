//! Serves blob streams: sealed papers by hash, from any offset, so that an interrupted fetch can resume.

use std::{
    collections::HashMap,
    sync::{Arc, Mutex, PoisonError, Weak},
};

use bytes::Bytes;
use link::FramedStream;
use protocol::{codec, hash::Hash, limits::BLOB_CHUNK_BYTES, wire::centre::BlobAnswer};
use tokio::time::{Instant, sleep_until};

use super::{Gateway, ServeError};

/// The size of one chunk. It is small because each disconnection loses the partly received chunk.
pub(super) const PIECE_BYTES: usize = 4 * 1024;

/// The stream's priority, below that of documents, acknowledgements and the time. A paper's key must not wait behind
/// the next paper.
const PRIORITY: i32 = -1;

const _: () = assert!(PIECE_BYTES <= BLOB_CHUNK_BYTES);

/// A cache of the encoded messages of each blob that is being fetched. All streams share these bytes, so a paper is in
/// memory only once, however many slow lines are buffering part of it.
#[derive(Default)]
pub(super) struct Pieces(Mutex<HashMap<Hash, Weak<Blob>>>);

struct Blob {
    bytes: Bytes,
    /// One encoded message for each [`PIECE_BYTES`] of the blob.
    messages: Vec<Bytes>,
}

fn message(chunk: Bytes) -> Bytes {
    let encoded = codec::encode(&BlobAnswer::Chunk(chunk));
    encoded.expect("a piece is far below the codec's limit").into()
}

impl Pieces {
    fn of(&self, hash: Hash, read: impl FnOnce() -> Option<Bytes>) -> Option<Arc<Blob>> {
        let mut held = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(blob) = held.get(&hash).and_then(Weak::upgrade) {
            return Some(blob);
        }
        let bytes = read()?;
        let messages = bytes
            .chunks(PIECE_BYTES)
            .map(|piece| message(bytes.slice_ref(piece)))
            .collect();
        let blob = Arc::new(Blob { bytes, messages });
        held.retain(|_, blob| blob.strong_count() > 0);
        held.insert(hash, Arc::downgrade(&blob));
        Some(blob)
    }
}

impl Blob {
    /// Returns the messages that carry the blob from `offset` to its end.
    fn messages_from(&self, offset: u64) -> impl Iterator<Item = Bytes> {
        let offset = usize::try_from(offset)
            .unwrap_or(usize::MAX)
            .min(self.bytes.len());
        let whole_from = offset.div_ceil(PIECE_BYTES);
        let part = self
            .bytes
            .slice(offset..(whole_from * PIECE_BYTES).min(self.bytes.len()));
        let first = (!part.is_empty()).then(|| message(part));
        first
            .into_iter()
            .chain(self.messages[whole_from..].iter().cloned())
    }
}

impl Gateway {
    pub(super) async fn blob(
        self,
        hash: Hash,
        offset: u64,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let read = || self.inner.centre.read(|state| state.blob(&hash));
        let Some(blob) = self.inner.pieces.of(hash, read) else {
            return self.send(&mut stream, &BlobAnswer::Unknown).await;
        };
        let progress = stream.progress();
        let (mut send, _recv) = stream.split();
        send.set_priority(PRIORITY);
        let mut allowed = 0;
        for message in blob.messages_from(offset) {
            while allowed < PIECE_BYTES {
                let now = Instant::now();
                let (turn, bytes) = self.inner.throttle.reserve(now);
                if turn > now {
                    sleep_until(turn).await;
                }
                allowed += bytes;
            }
            allowed -= PIECE_BYTES;
            progress
                .timeout(self.stream_timeout(), send.send_bytes(message))
                .await??;
        }
        // Dropping the sending half ends the stream.
        Ok(progress
            .timeout(self.stream_timeout(), send.send_message(&BlobAnswer::End))
            .await??)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_blob_is_sent_from_any_offset_and_encoded_once() {
        let bytes: Bytes = (0..2 * PIECE_BYTES + 9).map(|at| at as u8).collect();
        let pieces = Pieces::default();
        let blob = pieces.of(Hash::ZERO, || Some(bytes.clone())).unwrap();
        assert!(Arc::ptr_eq(&blob, &pieces.of(Hash::ZERO, || None).unwrap()));
        for offset in [0, 1, PIECE_BYTES, 2 * PIECE_BYTES + 3, bytes.len(), usize::MAX] {
            let sent = blob.messages_from(offset as u64).flat_map(|message| {
                match codec::decode(&message).unwrap() {
                    BlobAnswer::Chunk(chunk) => chunk,
                    other => panic!("{other:?}"),
                }
            });
            assert_eq!(sent.collect::<Bytes>(), bytes.slice(offset.min(bytes.len())..));
        }
        drop(blob);
        assert!(pieces.of(Hash::ZERO, || None).is_none());
    }
}
