//! The answers file: an encrypted copy of an attempt as a candidate's device has it, for when the device cannot reach
//! any node. The page creates the file (`node/web/js/device/answers_file.js`), an invigilator carries it, and a node
//! decrypts and applies it.
//!
//! ```text
//! 0  4  magic "PKA" and the format version "1"
//! 4  4  sitting      8  4  candidate     (big-endian)
//! 12 12 nonce: random
//! 24 n  AES-256-GCM: ciphertext, then the 16-byte tag; its plain text is gzip of the JSON of [`AnswersFile`]
//! ```
//! The first 24 bytes are associated data. Each attempt has its own [`key`]. Nodes derive it from the key that seals
//! tokens, and the device receives it when the attempt starts. So somebody who finds a file cannot read it, and nobody
//! can create a file for another candidate's attempt. A file's contents are trusted exactly as far as a save from that
//! device would be.

#[cfg(test)]
mod tests;

use std::{
    collections::BTreeMap,
    io::{Read, Write},
};

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use serde::{Deserialize, Deserializer, Serialize};

use crate::{
    epoch::Epoch,
    hash::Hash,
    ids::{AttemptKey, CandidateId, ItemNo, ResponseSeq, SittingId},
    record::SubmissionId,
    response::Response,
    time::Instant,
};

/// The maximum size of a file. The file for an ordinary paper has a few kilobytes.
pub const FILE_BYTES_MAX: usize = 1024 * 1024;

/// The maximum size of the decompressed JSON.
pub const PLAIN_BYTES_MAX: usize = 4 * 1024 * 1024;

/// The maximum number of responses in one file, local and remote together. It is twice the number of items in the
/// largest paper.
pub const RESPONSES_MAX: usize = 2_000;

/// The maximum number of tokens in one file. There is one token for each epoch of the attempt.
pub const TOKENS_MAX: usize = 64;

const MAGIC: [u8; 4] = *b"PKA1";
const NONCE_BYTES: usize = 12;
const HEADER_BYTES: usize = 24;
const VERSION: u8 = 1;

/// The key derivation context, which binds the key to this use. It must never change for this format.
const KEY_CONTEXT: &str = "pariksha 2026-11 answers file v1";

/// The contents of an answers file: a device's copy of an attempt.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnswersFile {
    /// The version of this JSON format.
    pub version: u8,
    /// The attempt's tokens, by epoch number.
    pub tokens: BTreeMap<u16, String>,
    /// The latest response to each item that was answered at this device, whether or not a node has confirmed it. The
    /// page may leave out those that a node refused.
    pub responses: Vec<LocalResponse>,
    /// The responses of the attempt's other epochs, which a node had sent to this device. Files of earlier releases lack it.
    #[serde(default)]
    pub told: Vec<RemoteResponse>,
    /// The id of the submission, if the candidate has confirmed the hand-in.
    #[serde(default, with = "submission_text")]
    pub submission: Option<SubmissionId>,
    /// The digest of the responses that were handed in.
    #[serde(default)]
    pub digest: Option<Hash>,
    /// When the device created the file, by its estimate of district time. For display only: no decision may depend on
    /// it.
    #[serde(default, deserialize_with = "any_milliseconds")]
    pub made_at: Option<Instant>,
}

/// A response that was given at the device which created the file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LocalResponse {
    /// The number of the epoch in which the response was given.
    pub epoch: u16,
    /// The item that was answered.
    pub item: ItemNo,
    /// The response's sequence number among this device's responses.
    pub seq: ResponseSeq,
    /// The response, or `None` if the candidate cleared the answer.
    pub response: Option<Response>,
    /// Whether the item is marked for review.
    #[serde(default)]
    pub marked: bool,
}

/// A response from another epoch of the attempt, which a node had sent to this device.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoteResponse {
    /// The epoch in which the response was given. It must not be later than the last epoch for which the file has a
    /// token.
    pub epoch: Epoch,
    /// The item that was answered.
    pub item: ItemNo,
    /// The response's sequence number at the device where it was given.
    pub seq: ResponseSeq,
    /// The response, or `None` if the candidate cleared the answer.
    pub response: Option<Response>,
    /// Whether the item is marked for review.
    #[serde(default)]
    pub marked: bool,
}

/// Why an answers file cannot be opened or sealed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AnswersFileError {
    /// The bytes do not begin with the header of an answers file.
    #[error("this is not a file of answers: it does not begin as one")]
    NotOne,
    /// The file exceeds one of the format's limits.
    #[error("this is too long for a file of answers: {0}")]
    TooLong(&'static str),
    /// Decryption failed: the file was altered, truncated or sealed under another key.
    #[error(
        "the file does not open: it was altered or is not whole, or it is of another main server; save it at the candidate's device again"
    )]
    DoesNotOpen,
    /// The file decrypts, but this version cannot parse its contents.
    #[error("the file cannot be understood: {0}; was it made by a page of another version?")]
    NotUnderstood(String),
}

/// Derives the key for an attempt's answers files from the key that seals tokens.
pub fn key(token_key: &Hash, attempt: AttemptKey) -> [u8; 32] {
    let mut hasher = blake3::Hasher::new_derive_key(KEY_CONTEXT);
    hasher.update(token_key.as_bytes());
    hasher.update(&attempt.sitting.0.to_be_bytes());
    hasher.update(&attempt.candidate.0.to_be_bytes());
    *hasher.finalize().as_bytes()
}

/// Returns the file name that the page uses for an attempt.
pub fn name(attempt: AttemptKey) -> String {
    format!("pariksha-{}-{}.answers", attempt.candidate, attempt.sitting)
}

/// Decrypts and parses a file, using the key derived from `token_key`. Also returns the attempt that the file was
/// sealed for.
pub fn open(token_key: &Hash, bytes: &[u8]) -> Result<(AttemptKey, AnswersFile), AnswersFileError> {
    if bytes.len() > FILE_BYTES_MAX {
        return Err(AnswersFileError::TooLong("it has more than 1 MiB"));
    }
    let (header, sealed) = bytes
        .split_first_chunk::<HEADER_BYTES>()
        .ok_or(AnswersFileError::NotOne)?;
    let (attempt, nonce) = parse(header)?;
    let mut packed = sealed.to_vec();
    let opened = cipher(&key(token_key, attempt))
        .open_in_place(
            Nonce::assume_unique_for_key(nonce),
            Aad::from(header),
            &mut packed,
        )
        .map_err(|_| AnswersFileError::DoesNotOpen)?;
    let file = read(&unpack(opened)?)?;
    Ok((attempt, file))
}

/// Encrypts `file` under an attempt's key. The caller must supply a random `nonce`.
pub fn seal(
    key: &[u8; 32],
    attempt: AttemptKey,
    nonce: [u8; NONCE_BYTES],
    file: &AnswersFile,
) -> Result<Vec<u8>, AnswersFileError> {
    let text = serde_json::to_vec(file).map_err(not_understood)?;
    let mut bytes = pack(&text).map_err(not_understood)?;
    let header = header(attempt, nonce);
    cipher(key)
        .seal_in_place_append_tag(
            Nonce::assume_unique_for_key(nonce),
            Aad::from(&header),
            &mut bytes,
        )
        .map_err(|_| AnswersFileError::TooLong("the cipher does not take it"))?;
    Ok([&header[..], &bytes].concat())
}

fn header(attempt: AttemptKey, nonce: [u8; NONCE_BYTES]) -> [u8; HEADER_BYTES] {
    let mut header = [0; HEADER_BYTES];
    header[..4].copy_from_slice(&MAGIC);
    header[4..8].copy_from_slice(&attempt.sitting.0.to_be_bytes());
    header[8..12].copy_from_slice(&attempt.candidate.0.to_be_bytes());
    header[12..].copy_from_slice(&nonce);
    header
}

fn parse(header: &[u8; HEADER_BYTES]) -> Result<(AttemptKey, [u8; NONCE_BYTES]), AnswersFileError> {
    let rest = header.strip_prefix(&MAGIC).ok_or(AnswersFileError::NotOne)?;
    let parts = rest
        .split_first_chunk::<4>()
        .and_then(|(sitting, rest)| Some((sitting, rest.split_first_chunk::<4>()?)));
    let (sitting, (candidate, nonce)) = parts.ok_or(AnswersFileError::NotOne)?;
    let attempt = AttemptKey {
        sitting: SittingId(u32::from_be_bytes(*sitting)),
        candidate: CandidateId(u32::from_be_bytes(*candidate)),
    };
    let nonce = nonce.try_into().map_err(|_| AnswersFileError::NotOne)?;
    Ok((attempt, nonce))
}

fn cipher(key: &[u8; 32]) -> LessSafeKey {
    let key = UnboundKey::new(&AES_256_GCM, key).expect("an AES-256 key has 32 bytes");
    LessSafeKey::new(key)
}

fn pack(text: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    encoder.write_all(text)?;
    encoder.finish()
}

fn unpack(packed: &[u8]) -> Result<Vec<u8>, AnswersFileError> {
    let mut text = Vec::new();
    let mut bounded = GzDecoder::new(packed).take(PLAIN_BYTES_MAX as u64 + 1);
    bounded.read_to_end(&mut text).map_err(not_understood)?;
    if text.len() > PLAIN_BYTES_MAX {
        return Err(AnswersFileError::TooLong("its text has more than 4 MiB"));
    }
    Ok(text)
}

fn read(text: &[u8]) -> Result<AnswersFile, AnswersFileError> {
    let file: AnswersFile = serde_json::from_slice(text).map_err(not_understood)?;
    if file.version != VERSION {
        let words = format!(
            "its version is {}, this exam server reads {VERSION}",
            file.version
        );
        return Err(AnswersFileError::NotUnderstood(words));
    }
    if file.responses.len() + file.told.len() > RESPONSES_MAX {
        return Err(AnswersFileError::TooLong("it has more than 2,000 responses"));
    }
    if file.tokens.len() > TOKENS_MAX {
        return Err(AnswersFileError::TooLong("it has tokens of more than 64 stays"));
    }
    Ok(file)
}

#[expect(
    clippy::needless_pass_by_value,
    reason = "errors are handed over at the end of their life"
)]
fn not_understood(error: impl ToString) -> AnswersFileError {
    AnswersFileError::NotUnderstood(error.to_string())
}

/// Deserialises an optional time, accepting the fractional milliseconds that a page's clock produces.
fn any_milliseconds<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Instant>, D::Error> {
    let ms = Option::<f64>::deserialize(deserializer)?;
    Ok(ms.map(|ms| Instant(ms as i64)))
}

/// Serialises an optional submission id as 32 hexadecimal digits, or as null.
mod submission_text {
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

    use crate::record::SubmissionId;

    #[expect(clippy::ref_option, reason = "serde asks for it so")]
    pub(super) fn serialize<S: Serializer>(
        id: &Option<SubmissionId>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        id.map(hex::encode).serialize(serializer)
    }

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Option<SubmissionId>, D::Error> {
        let text = Option::<String>::deserialize(deserializer)?;
        let read = |text: String| {
            let mut id = SubmissionId::default();
            hex::decode_to_slice(text, &mut id).map(|()| id)
        };
        let read = text.map(read).transpose();
        read.map_err(|_| D::Error::custom("a submission is 32 hexadecimal digits"))
    }
}
