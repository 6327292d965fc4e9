//! The framing of messages on a stream, as pure functions over bytes.
//!
//! A message is a length (four bytes, big-endian, counting everything that follows), one version byte, and the payload.
//! The length is checked against the cap before any memory is reserved, and the version is checked before waiting for
//! the payload. The framing is the same whether the link runs over UDP or through a TCP tunnel.

use bytes::{Buf, Bytes, BytesMut};

/// The version byte of an uncompressed message.
pub const MESSAGE_VERSION: u8 = 1;

/// The version byte of a message with a compressed payload (see [`crate::compression`]). Allowed only on links of
/// protocol version 2 and later.
pub(crate) const MESSAGE_VERSION_PACKED: u8 = 2;

pub const MESSAGE_VERSIONS: &[u8] = &[MESSAGE_VERSION, MESSAGE_VERSION_PACKED];

/// The size of the header before each payload.
pub(crate) const HEADER_BYTES: usize = LENGTH_BYTES + VERSION_BYTES;

const LENGTH_BYTES: usize = 4;
const VERSION_BYTES: usize = 1;

/// A violation of the message framing. A stream that received such bytes cannot be read any further.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum FramingError {
    #[error("a message of {bytes} bytes is refused: this stream takes {bytes_max} at most")]
    TooLong {
        /// The payload's declared or actual size.
        bytes: usize,
        bytes_max: usize,
    },
    /// The declared length is 0, which leaves no room for the version byte.
    #[error("a message without a version byte is refused: the other side does not speak this protocol")]
    NoVersion,
    #[error(
        "message version {version} is refused: this side reads versions {MESSAGE_VERSIONS:?}; update the older side"
    )]
    UnknownVersion { version: u8 },
    /// Compressing or decompressing a message failed.
    #[error("a packed message is refused: {0}; the stream cannot be used any more, open another")]
    NotPacked(String),
}

/// How a message's payload is encoded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Form {
    Plain,
    /// Compressed with the stream's zstd context.
    Packed,
}

/// The result of parsing the bytes received so far.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Parsed {
    /// A complete message, which has been removed from the buffer.
    Message(Form, Bytes),
    /// At least this many more bytes are needed.
    Missing(usize),
}

/// Builds the header for a payload of `payload_bytes`. Fails if the payload exceeds `payload_bytes_max`.
pub(crate) fn header(
    payload_bytes: usize,
    payload_bytes_max: usize,
    form: Form,
) -> Result<[u8; HEADER_BYTES], FramingError> {
    let too_long = FramingError::TooLong {
        bytes: payload_bytes,
        bytes_max: payload_bytes_max,
    };
    if payload_bytes > payload_bytes_max {
        return Err(too_long);
    }
    let length = u32::try_from(payload_bytes + VERSION_BYTES).map_err(|_| too_long)?;
    let [a, b, c, d] = length.to_be_bytes();
    let version = match form {
        Form::Plain => MESSAGE_VERSION,
        Form::Packed => MESSAGE_VERSION_PACKED,
    };
    Ok([a, b, c, d, version])
}

/// Removes the first message from `buffer`, or reports how many bytes are missing. It reserves memory only for a length
/// that has passed the check against `payload_bytes_max`.
pub(crate) fn parse(buffer: &mut BytesMut, payload_bytes_max: usize) -> Result<Parsed, FramingError> {
    let Some(length) = buffer.first_chunk::<LENGTH_BYTES>() else {
        return Ok(Parsed::Missing(HEADER_BYTES - buffer.len()));
    };
    let length = u32::from_be_bytes(*length) as usize;
    let payload_bytes = length.checked_sub(VERSION_BYTES).ok_or(FramingError::NoVersion)?;
    if payload_bytes > payload_bytes_max {
        return Err(FramingError::TooLong {
            bytes: payload_bytes,
            bytes_max: payload_bytes_max,
        });
    }
    let Some(&version) = buffer.get(LENGTH_BYTES) else {
        return Ok(Parsed::Missing(HEADER_BYTES + payload_bytes - buffer.len()));
    };
    let form = match version {
        MESSAGE_VERSION => Form::Plain,
        MESSAGE_VERSION_PACKED => Form::Packed,
        version => return Err(FramingError::UnknownVersion { version }),
    };
    let missing = (HEADER_BYTES + payload_bytes).saturating_sub(buffer.len());
    if missing > 0 {
        buffer.reserve(missing);
        return Ok(Parsed::Missing(missing));
    }
    buffer.advance(HEADER_BYTES);
    Ok(Parsed::Message(form, buffer.split_to(payload_bytes).freeze()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn framed(payload: &[u8]) -> Vec<u8> {
        [
            &header(payload.len(), payload.len(), Form::Plain).unwrap()[..],
            payload,
        ]
        .concat()
    }

    #[test]
    fn messages_come_out_whole_however_the_bytes_are_cut() {
        let bytes = [framed(b"first"), framed(b""), framed(b"third")].concat();
        for cut in 0..bytes.len() {
            let mut buffer = BytesMut::from(&bytes[..cut]);
            let mut messages = Vec::new();
            let mut rest = &bytes[cut..];
            while messages.len() < 3 {
                match parse(&mut buffer, 100).unwrap() {
                    Parsed::Message(_, message) => messages.push(message),
                    Parsed::Missing(missing) => {
                        assert!(missing > 0 && missing <= rest.len(), "cut at {cut}");
                        buffer.extend_from_slice(&rest[..missing]);
                        rest = &rest[missing..];
                    }
                }
            }
            assert_eq!(messages, [&b"first"[..], b"", b"third"]);
            assert!(buffer.is_empty() && rest.is_empty());
        }
    }

    #[test]
    fn a_message_that_is_too_long_is_refused_before_anything_is_reserved_for_it() {
        let mut buffer = BytesMut::from(&[0xff, 0xff, 0xff, 0xff][..]);
        let before = buffer.capacity();
        let refusal = parse(&mut buffer, 1 << 20);
        assert_eq!(
            refusal,
            Err(FramingError::TooLong {
                bytes: 0xffff_fffe,
                bytes_max: 1 << 20
            })
        );
        assert_eq!(buffer.capacity(), before);
        assert!(header(11, 10, Form::Plain).is_err());
    }

    #[test]
    fn an_unknown_version_is_refused_by_name_before_its_payload_arrives() {
        let mut buffer = BytesMut::from(&[0, 0, 0, 100, 9][..]);
        let refusal = parse(&mut buffer, 1000).unwrap_err();
        assert_eq!(refusal, FramingError::UnknownVersion { version: 9 });
        assert!(refusal.to_string().contains("version 9"));
    }

    #[test]
    fn a_message_without_a_version_is_refused() {
        let mut buffer = BytesMut::from(&[0, 0, 0, 0][..]);
        assert_eq!(parse(&mut buffer, 1000), Err(FramingError::NoVersion));
    }
}
