//! Stream compression. Each compressed direction of a stream keeps one zstd context for the stream's whole life, so
//! that a short message benefits from the messages before it. Message contents are treated as opaque bytes.
//!
//! A packed message is its uncompressed length (four bytes, big-endian), followed by zstd's flushed output. The length
//! is checked against the stream's cap before any memory is reserved, and decompression never goes beyond that length.
//! Both sides bound the window, so a peer can make us keep at most [`WINDOW_BYTES`] of history per stream.

use bytes::Bytes;
use zstd::{
    stream::raw::{CParameter, DParameter, Decoder, Encoder, InBuffer, Operation, OutBuffer},
    zstd_safe,
};

use crate::framing::FramingError;

/// The base-2 logarithm of zstd's window size. The window is large enough for the latest answers of 12,000 candidates.
const WINDOW_LOG: u32 = 20;

/// The size of zstd's window, which is the history that each compressed stream keeps.
pub const WINDOW_BYTES: usize = 1 << WINDOW_LOG;

/// The zstd compression level. It only has to keep up with a few megabytes of frames a second.
const LEVEL: i32 = 5;

const LENGTH_BYTES: usize = 4;

/// Compresses the outgoing messages of one stream.
pub(crate) struct Compressor(Encoder<'static>);

/// Decompresses the incoming messages of one stream. After one failure, it refuses all further messages.
pub(crate) struct Decompressor {
    decoder: Decoder<'static>,
    failed: bool,
}

#[allow(clippy::needless_pass_by_value, reason = "`map_err` hands the error over")]
fn failed(why: impl ToString) -> FramingError {
    FramingError::NotPacked(why.to_string())
}

impl Compressor {
    pub(crate) fn new() -> Result<Self, FramingError> {
        let mut encoder = Encoder::new(LEVEL).map_err(failed)?;
        encoder
            .set_parameter(CParameter::WindowLog(WINDOW_LOG))
            .map_err(failed)?;
        Ok(Self(encoder))
    }

    /// Compresses `message` and prefixes its uncompressed length. After a failure the stream cannot be used any more.
    pub(crate) fn pack(&mut self, message: &[u8]) -> Result<Bytes, FramingError> {
        let length = u32::try_from(message.len()).map_err(failed)?;
        let bound = LENGTH_BYTES + zstd_safe::compress_bound(message.len()) + 64;
        let mut packed = Vec::with_capacity(bound);
        packed.extend_from_slice(&length.to_be_bytes());
        let mut out = OutBuffer::around_pos(&mut packed, LENGTH_BYTES);
        let mut input = InBuffer::around(message);
        while input.pos < message.len() {
            self.0.run(&mut input, &mut out).map_err(failed)?;
        }
        if self.0.flush(&mut out).map_err(failed)? > 0 {
            return Err(failed("zstd asks for more room than it said that it needs"));
        }
        Ok(packed.into())
    }
}

impl Decompressor {
    pub(crate) fn new() -> Result<Self, FramingError> {
        let mut decoder = Decoder::new().map_err(failed)?;
        decoder
            .set_parameter(DParameter::WindowLogMax(WINDOW_LOG))
            .map_err(failed)?;
        Ok(Self {
            decoder,
            failed: false,
        })
    }

    /// Decompresses one message. Fails unless its declared length is at most `bytes_max`, the output has exactly that
    /// length, and no input is left over.
    pub(crate) fn unpack(&mut self, packed: &[u8], bytes_max: usize) -> Result<Bytes, FramingError> {
        if self.failed {
            return Err(failed("an earlier message of this stream could not be unpacked"));
        }
        let message = self.whole(packed, bytes_max);
        self.failed = message.is_err();
        message
    }

    fn whole(&mut self, packed: &[u8], bytes_max: usize) -> Result<Bytes, FramingError> {
        let (length, packed) = packed
            .split_first_chunk::<LENGTH_BYTES>()
            .ok_or_else(|| failed("its length is missing"))?;
        let bytes = u32::from_be_bytes(*length) as usize;
        if bytes > bytes_max {
            return Err(FramingError::TooLong { bytes, bytes_max });
        }
        // Reserve one extra byte, to detect output beyond the declared length.
        let mut message = Vec::with_capacity(bytes + 1);
        let mut out = OutBuffer::around(&mut message);
        let mut input = InBuffer::around(packed);
        loop {
            let (read, written) = (input.pos, out.pos());
            self.decoder.run(&mut input, &mut out).map_err(failed)?;
            if out.pos() > bytes {
                return Err(failed("it is longer than it says"));
            }
            if (input.pos, out.pos()) == (read, written) {
                break;
            }
        }
        if input.pos < packed.len() || out.pos() < bytes {
            return Err(failed("it is shorter than it says"));
        }
        Ok(message.into())
    }
}

impl std::fmt::Debug for Compressor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Packer")
    }
}

impl std::fmt::Debug for Decompressor {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Unpacker")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MAX: usize = 1 << 20;

    fn noise(seed: u64, bytes: usize) -> Vec<u8> {
        let mut state = seed;
        let next = || {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            (state >> 33) as u8
        };
        std::iter::repeat_with(next).take(bytes).collect()
    }

    #[test]
    fn every_message_comes_back_as_soon_as_it_is_packed() {
        let (mut compressor, mut decompressor) = (Compressor::new().unwrap(), Decompressor::new().unwrap());
        let (long, zeros) = (noise(1, 300_000), vec![0; 500_000]);
        for message in [&b"first"[..], b"", b"first", &long, &long, &zeros, b"last"] {
            let packed = compressor.pack(message).unwrap();
            assert_eq!(decompressor.unpack(&packed, MAX).unwrap(), message);
        }
    }

    #[test]
    fn what_came_before_makes_a_repeat_short() {
        let mut compressor = Compressor::new().unwrap();
        let message = noise(2, 400);
        let first = compressor.pack(&message).unwrap().len();
        let again = compressor.pack(&message).unwrap().len();
        assert!(first > 400 && again < 40, "{first}, then {again}");
    }

    #[test]
    fn a_message_that_is_longer_than_it_may_be_or_than_it_says_is_refused() {
        let mut compressor = Compressor::new().unwrap();
        // A decompression bomb: half a megabyte packed into a few bytes.
        let packed = compressor.pack(&vec![7; 500_000]).unwrap();
        assert!(packed.len() < 1000, "{}", packed.len());
        let refusal = Decompressor::new().unwrap().unpack(&packed, 1000).unwrap_err();
        assert!(
            matches!(
                refusal,
                FramingError::TooLong {
                    bytes: 500_000,
                    bytes_max: 1000
                }
            ),
            "{refusal}"
        );
        let mut lying = packed.to_vec();
        lying[..4].copy_from_slice(&999u32.to_be_bytes());
        let mut decompressor = Decompressor::new().unwrap();
        let refusal = decompressor.unpack(&lying, 1000).unwrap_err();
        assert!(matches!(refusal, FramingError::NotPacked(_)), "{refusal}");
        assert!(
            decompressor.unpack(&packed, MAX).is_err(),
            "nothing follows a failure"
        );
        lying[..4].copy_from_slice(&500_001u32.to_be_bytes());
        assert!(Decompressor::new().unwrap().unpack(&lying, MAX).is_err());
    }

    #[test]
    fn cut_altered_and_foreign_bytes_are_refused_without_a_panic() {
        let message = noise(3, 2000);
        let packed = Compressor::new().unwrap().pack(&message).unwrap();
        for end in 0..packed.len() {
            assert!(
                Decompressor::new().unwrap().unpack(&packed[..end], MAX).is_err(),
                "cut at {end}"
            );
        }
        for seed in 0..200 {
            let _ = Decompressor::new().unwrap().unpack(&noise(seed, 300), MAX);
        }
        // A message compressed with a larger window than we accept.
        let mut encoder = Encoder::new(1).unwrap();
        encoder.set_parameter(CParameter::WindowLog(24)).unwrap();
        let mut packed = vec![0; 4];
        packed.reserve(10_000);
        packed[..4].copy_from_slice(&2000u32.to_be_bytes());
        let mut out = OutBuffer::around_pos(&mut packed, 4);
        encoder.run(&mut InBuffer::around(&message), &mut out).unwrap();
        encoder.flush(&mut out).unwrap();
        assert!(Decompressor::new().unwrap().unpack(&packed, MAX).is_err());
    }
}
