//! Messages over one bidirectional stream of a link.
//!
//! Each request with its response, each subscription and each shipment of frames uses its own stream, so that a slow
//! one blocks no other. A stream stays unusable after a message was refused or only partly sent (*torn*). Open another
//! stream then.

use bytes::{Bytes, BytesMut};
use quinn::{ReadError, RecvStream, SendStream, VarInt, WriteError};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::closed::Closed;
use crate::compression::{Compressor, Decompressor};
use crate::framing::{self, Form, FramingError, Parsed};
use crate::progress::Progress;

/// The default maximum size of a message's payload.
pub const MESSAGE_BYTES_MAX: usize = 1 << 20;

/// Each read accepts up to this many bytes even if the current message needs fewer, so that a burst of short messages
/// needs few wake-ups.
const READ_AHEAD_BYTES: usize = 16 * 1024;

/// The error code for stopping a stream whose bytes are not valid messages.
const STREAM_REFUSED: VarInt = VarInt::from_u32(1);
/// The error code for resetting a stream that was dropped with a message only partly sent.
const STREAM_ABANDONED: VarInt = VarInt::from_u32(2);

#[derive(Debug, thiserror::Error)]
pub enum StreamError {
    #[error(transparent)]
    Framing(#[from] FramingError),
    /// The payload cannot be decoded as the expected type, or a value cannot be encoded.
    #[error(transparent)]
    Codec(#[from] protocol::codec::CodecError),
    #[error("the peer ended the stream within a message, after {bytes} bytes of it")]
    Truncated { bytes: usize },
    /// An earlier send was cancelled or failed half-way.
    #[error("an earlier message was sent only in part: this stream cannot be used any more, open another")]
    Torn,
    /// This side has already finished or abandoned the stream.
    #[error("this side has ended the stream")]
    Ended,
    #[error("the peer reads no more of this stream (code {0})")]
    StoppedByPeer(u64),
    #[error("the peer abandoned the stream (code {0})")]
    AbandonedByPeer(u64),
    #[error(transparent)]
    Closed(#[from] Closed),
}

/// A bidirectional stream of length-prefixed messages.
#[derive(Debug)]
pub struct FramedStream {
    send: SendHalf,
    recv: RecvHalf,
}

/// The sending half of a stream. Dropping it ends the stream cleanly, or resets the stream if a message was only partly
/// sent.
#[derive(Debug)]
pub struct SendHalf {
    stream: SendStream,
    bytes_max: usize,
    torn: bool,
    compressor: Option<Compressor>,
}

/// The receiving half of a stream. Dropping it tells the peer to stop sending.
#[derive(Debug)]
pub struct RecvHalf {
    stream: RecvStream,
    buffer: BytesMut,
    bytes_max: usize,
    /// Whether compressed messages are accepted. They are accepted from members, but not from unauthenticated guests.
    takes_packed: bool,
    decompressor: Option<Decompressor>,
    progress: Progress,
}

// === impl FramedStream ===

impl FramedStream {
    /// Wraps a stream between members.
    pub(crate) fn new(
        link: &quinn::Connection,
        (stream_out, stream_in): (SendStream, RecvStream),
        bytes_max: usize,
    ) -> Self {
        Self {
            send: SendHalf {
                stream: stream_out,
                bytes_max,
                torn: false,
                compressor: None,
            },
            recv: RecvHalf {
                stream: stream_in,
                buffer: BytesMut::new(),
                bytes_max,
                takes_packed: true,
                decompressor: None,
                progress: Progress::new(link.clone()),
            },
        }
    }

    /// Wraps a stream on a guest's link, where compression is disabled in both directions.
    pub(crate) fn with_guest(
        link: &quinn::Connection,
        streams: (SendStream, RecvStream),
        bytes_max: usize,
    ) -> Self {
        let mut stream = Self::new(link, streams, bytes_max);
        stream.recv.takes_packed = false;
        stream
    }

    /// Sets the maximum payload size for both directions. Call it before the first message.
    #[must_use]
    pub fn with_message_bytes_max(mut self, bytes_max: usize) -> Self {
        self.send.bytes_max = bytes_max;
        self.recv.bytes_max = bytes_max;
        self
    }

    /// Compresses all messages sent from now on, which suits a long flow of similar messages. It has no effect on a
    /// guest's link. It costs a few megabytes of memory here and one megabyte at the peer.
    pub fn packed(mut self) -> Result<Self, StreamError> {
        if self.recv.takes_packed && self.send.compressor.is_none() {
            self.send.compressor = Some(Compressor::new()?);
        }
        Ok(self)
    }

    /// Returns a handle that observes the traffic of the stream's link, for timeouts that measure silence.
    pub fn progress(&self) -> Progress {
        self.recv.progress()
    }

    /// Splits the stream, so that separate tasks can send and receive.
    pub fn split(self) -> (SendHalf, RecvHalf) {
        (self.send, self.recv)
    }

    /// Sends one message. Not cancel-safe: see [`SendHalf::send`].
    pub async fn send(&mut self, payload: &[u8]) -> Result<(), StreamError> {
        self.send.send(payload).await
    }

    /// Sends one message without copying it. Not cancel-safe: see [`SendHalf::send`].
    pub async fn send_bytes(&mut self, payload: Bytes) -> Result<(), StreamError> {
        self.send.send_bytes(payload).await
    }

    /// Encodes a value and sends it as one message. Not cancel-safe: see [`SendHalf::send`].
    pub async fn send_message<T: Serialize>(&mut self, message: &T) -> Result<(), StreamError> {
        self.send.send_message(message).await
    }

    /// Receives the next message, or `None` at the stream's end. Cancel-safe: see [`RecvHalf::recv`].
    pub async fn recv(&mut self) -> Result<Option<Bytes>, StreamError> {
        self.recv.recv().await
    }

    /// Receives and decodes the next message. Cancel-safe: see [`RecvHalf::recv`].
    pub async fn recv_message<T: DeserializeOwned>(&mut self) -> Result<Option<T>, StreamError> {
        self.recv.recv_message().await
    }

    /// Ends the sending half cleanly; the receiving half stays open.
    pub fn finish(&mut self) -> Result<(), StreamError> {
        self.send.finish()
    }

    /// Waits until the peer's transport has all that was sent: see [`SendHalf::delivered`].
    pub async fn delivered(&mut self) -> Result<(), StreamError> {
        self.send.delivered().await
    }
}

// === impl SendHalf ===

impl SendHalf {
    /// Sends one message, copying it. Returns once QUIC has buffered the message, not when the peer has received it.
    ///
    /// Not cancel-safe: if the future is dropped half-way, every later send fails with [`StreamError::Torn`].
    pub async fn send(&mut self, payload: &[u8]) -> Result<(), StreamError> {
        self.send_bytes(Bytes::copy_from_slice(payload)).await
    }

    /// Sends one message without copying it. Not cancel-safe, like [`SendHalf::send`].
    pub async fn send_bytes(&mut self, payload: Bytes) -> Result<(), StreamError> {
        let mut header = framing::header(payload.len(), self.bytes_max, Form::Plain)?;
        if self.torn {
            return Err(StreamError::Torn);
        }
        self.torn = true;
        let mut payload = payload;
        if let Some(compressor) = &mut self.compressor {
            payload = compressor.pack(&payload)?;
            header = framing::header(payload.len(), self.bytes_max, Form::Packed)?;
        }
        let mut parts = [Bytes::copy_from_slice(&header), payload];
        self.stream.write_all_chunks(&mut parts).await?;
        self.torn = false;
        Ok(())
    }

    /// Encodes a value and sends it as one message. Not cancel-safe, like [`SendHalf::send`].
    pub async fn send_message<T: Serialize>(&mut self, message: &T) -> Result<(), StreamError> {
        self.send_bytes(protocol::codec::encode(message)?.into()).await
    }

    /// Ends the stream cleanly. After the last message, the peer's `recv` returns `None`.
    pub fn finish(&mut self) -> Result<(), StreamError> {
        if self.torn {
            return Err(StreamError::Torn);
        }
        self.stream.finish().map_err(|_| StreamError::Ended)
    }

    /// Waits until the peer's transport has received everything that was sent. Call [`SendHalf::finish`] first. This
    /// does not mean that the peer has processed the messages: the protocol has acknowledgements for that. Cancel-safe.
    pub async fn delivered(&mut self) -> Result<(), StreamError> {
        match self.stream.stopped().await {
            Ok(None) => Ok(()),
            Ok(Some(code)) => Err(StreamError::StoppedByPeer(code.into())),
            Err(error) => Err(WriteError::from(error).into()),
        }
    }

    /// Sets the stream's priority relative to the link's other streams, so that live traffic can go before catch-up
    /// traffic. Higher values go first, and the default is 0. Has no effect on a stream that has ended.
    pub fn set_priority(&self, priority: i32) {
        // This fails only if the stream has ended.
        let _ = self.stream.set_priority(priority);
    }

    /// Returns the underlying QUIC stream, for tests that send malformed data.
    #[cfg(test)]
    pub(crate) fn raw(&mut self) -> &mut SendStream {
        &mut self.stream
    }
}

impl Drop for SendHalf {
    fn drop(&mut self) {
        if self.torn {
            // Reset the stream, so that a partly sent message does not look like a clean end.
            let _ = self.stream.reset(STREAM_ABANDONED);
        }
    }
}

// === impl RecvHalf ===

impl RecvHalf {
    /// Returns a handle that observes the traffic of the stream's link, for timeouts that measure silence.
    pub fn progress(&self) -> Progress {
        self.progress.clone()
    }

    /// Receives the next message, or `None` if the peer ended the stream cleanly.
    ///
    /// Cancel-safe: a partly received message is kept for the next call. An invalid message stops the stream, which
    /// must not be used afterwards.
    pub async fn recv(&mut self) -> Result<Option<Bytes>, StreamError> {
        loop {
            let parsed = match framing::parse(&mut self.buffer, self.bytes_max) {
                Ok(Parsed::Message(Form::Packed, message)) => self.unpack(&message).map(Ok),
                Ok(Parsed::Message(Form::Plain, message)) => Ok(Ok(message)),
                Ok(Parsed::Missing(missing)) => Ok(Err(missing)),
                Err(refusal) => Err(refusal),
            };
            let missing = match parsed {
                Ok(Ok(message)) => return Ok(Some(message)),
                Ok(Err(missing)) => missing,
                Err(refusal) => {
                    // This fails only if the stream is already stopped.
                    let _ = self.stream.stop(STREAM_REFUSED);
                    return Err(refusal.into());
                }
            };
            match self
                .stream
                .read_chunk(missing.max(READ_AHEAD_BYTES), true)
                .await?
            {
                Some(chunk) => self.buffer.extend_from_slice(&chunk.bytes),
                None if self.buffer.is_empty() => return Ok(None),
                None => {
                    return Err(StreamError::Truncated {
                        bytes: self.buffer.len(),
                    });
                }
            }
        }
    }

    fn unpack(&mut self, message: &[u8]) -> Result<Bytes, FramingError> {
        if !self.takes_packed {
            let version = framing::MESSAGE_VERSION_PACKED;
            return Err(FramingError::UnknownVersion { version });
        }
        let decompressor = match &mut self.decompressor {
            Some(decompressor) => decompressor,
            none => none.insert(Decompressor::new()?),
        };
        decompressor.unpack(message, self.bytes_max)
    }

    /// Receives and decodes the next message, failing if bytes are left over. Cancel-safe, like [`RecvHalf::recv`].
    pub async fn recv_message<T: DeserializeOwned>(&mut self) -> Result<Option<T>, StreamError> {
        match self.recv().await? {
            Some(payload) => Ok(Some(protocol::codec::decode(&payload)?)),
            None => Ok(None),
        }
    }
}

// === impl StreamError ===

impl From<ReadError> for StreamError {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Reset(code) => Self::AbandonedByPeer(code.into()),
            ReadError::ConnectionLost(reason) => Self::Closed(reason.into()),
            ReadError::ClosedStream | ReadError::IllegalOrderedRead | ReadError::ZeroRttRejected => {
                Self::Ended
            }
        }
    }
}

impl From<WriteError> for StreamError {
    fn from(error: WriteError) -> Self {
        match error {
            WriteError::Stopped(code) => Self::StoppedByPeer(code.into()),
            WriteError::ConnectionLost(reason) => Self::Closed(reason.into()),
            WriteError::ClosedStream | WriteError::ZeroRttRejected => Self::Ended,
        }
    }
}
