//! Reads a bundle piece by piece. Nothing is returned before the cluster's signature over it has been verified.

use std::io::Read;

use bytes::Bytes;
use ed25519_dalek::SigningKey;

use super::{
    BundleError, BundleHeader, HEAD_BYTES_MAX, HEAD_CONTEXT, LENGTH_BYTES, MAGIC, PIECE_CONTEXT, Part,
    SIGNATURE_BYTES, TAG_BYTES, VERSION,
    cipher::{self, FileKey},
    signed_text,
};
use crate::{
    checkpoint::{PublicKey, is_signed_by},
    cluster::{ClusterKeys, Endorsement},
    codec,
    hash::Hash,
    limits::BLOB_BYTES_MAX,
};

/// The head of a bundle, whose signature has been verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Head {
    /// The decoded header.
    pub header: BundleHeader,
    /// The head's raw bytes, including its signature. They are unique to each bundle.
    pub bytes: Bytes,
}

/// A piece that the cluster signed, still encrypted.
#[derive(Debug)]
pub struct Piece {
    index: u32,
    offset: u64,
    is_document: bool,
    version: u8,
    encrypted: Vec<u8>,
}

/// Reads and verifies a bundle, one piece at a time.
#[derive(Debug)]
pub struct BundleReader<R> {
    source: Source<R>,
    head: Head,
    id: Hash,
    signer: PublicKey,
    next: u32,
}

/// A reader that tracks its offset, for error messages.
#[derive(Debug)]
struct Source<R> {
    inner: R,
    offset: u64,
}

// === impl Head ===

impl Head {
    /// Parses and verifies the head in the first bytes of a file.
    pub fn parse(bytes: &[u8], cluster: &ClusterKeys) -> Result<Self, BundleError> {
        Ok(BundleReader::open(bytes, cluster)?.head)
    }

    /// Returns the length of the whole file.
    pub fn file_bytes(&self) -> u64 {
        self.header.body_bytes.saturating_add(self.bytes.len() as u64)
    }

    /// Unwraps the file's key for the node that has the endorsement `node` and the private key `secret`.
    pub fn key_for(&self, node: &Endorsement, secret: &SigningKey) -> Result<FileKey, BundleError> {
        let header = &self.header;
        if header.district != node.district {
            return Err(BundleError::OtherDistrict(header.district_name.clone()));
        }
        let own = header.recipients.iter().find(|one| one.node == node.node);
        own.and_then(|own| cipher::unwrap(&own.wrapped_key, &header.ephemeral, secret))
            .ok_or_else(|| BundleError::NotARecipient(header.recipient_names().join(", ")))
    }
}

// === impl Piece ===

impl Piece {
    /// Returns whether the piece is a document rather than a sealed paper.
    pub fn is_document(&self) -> bool {
        self.is_document
    }

    /// Decrypts and decodes the piece.
    pub fn decrypt(self, key: &FileKey) -> Result<Part, BundleError> {
        let damaged = || BundleError::Damaged(self.offset);
        let plain = key.decrypt(self.index, self.encrypted).ok_or_else(damaged)?;
        if !self.is_document {
            return Ok(Part::Paper(plain.into()));
        }
        let mut encoded = &plain[..];
        if self.version == 1 {
            encoded = encoded.get(2..).ok_or_else(damaged)?;
            encoded = encoded.strip_prefix(&[0xff]).unwrap_or(encoded);
        }
        codec::decode(encoded).map(Part::Document).map_err(|_| damaged())
    }
}

// === impl BundleReader ===

impl<R: Read> BundleReader<R> {
    /// Reads the head, and checks that this cluster signed it.
    pub fn open(inner: R, cluster: &ClusterKeys) -> Result<Self, BundleError> {
        let mut source = Source { inner, offset: 0 };
        let mut bytes = source.up_to(MAGIC.len())?;
        if !MAGIC.as_bytes().starts_with(&bytes) {
            return Err(BundleError::NotABundle);
        }
        let [version] = source.array()?;
        if !(1..=VERSION).contains(&version) {
            return Err(BundleError::Version(version));
        }
        let length: [u8; LENGTH_BYTES] = source.array()?;
        bytes.push(version);
        bytes.extend(length);
        let length = u32::from_be_bytes(length) as usize;
        if length > HEAD_BYTES_MAX - bytes.len() - SIGNATURE_BYTES {
            return Err(BundleError::Damaged(0));
        }
        let encoded = source.exactly(length)?;
        let signature: [u8; SIGNATURE_BYTES] = source.array()?;
        let header: BundleHeader = codec::decode(&encoded).map_err(|_| BundleError::Damaged(0))?;
        bytes.extend(encoded);
        if header.cluster != cluster.id() {
            return Err(BundleError::OtherCluster);
        }
        if !is_signed_by(&cluster.signing, HEAD_CONTEXT, &bytes, &signature) {
            return Err(BundleError::Damaged(0));
        }
        bytes.extend(signature);
        Ok(Self {
            source,
            id: Hash::blake3(&bytes),
            head: Head {
                header,
                bytes: bytes.into(),
            },
            signer: cluster.signing,
            next: 0,
        })
    }

    /// Returns the verified head.
    pub fn head(&self) -> &Head {
        &self.head
    }

    /// Reads and verifies the next piece. Returns `None` once all pieces were read and nothing follows them, which
    /// means that the file is intact.
    pub fn next_piece(&mut self) -> Result<Option<Piece>, BundleError> {
        let (header, index, offset) = (&self.head.header, self.next, self.source.offset);
        let damaged = Err(BundleError::Damaged(offset));
        if index == header.documents.saturating_add(header.contents.papers) {
            return if self.source.up_to(1)?.is_empty() {
                Ok(None)
            } else {
                damaged
            };
        }
        let length = u32::from_be_bytes(self.source.array()?) as usize;
        let end = self.source.offset + length as u64 + SIGNATURE_BYTES as u64;
        if length > BLOB_BYTES_MAX + TAG_BYTES || end > self.head.file_bytes() {
            return damaged;
        }
        let encrypted = self.source.exactly(length)?;
        let signature: [u8; SIGNATURE_BYTES] = self.source.array()?;
        let text = signed_text(self.id, index, &encrypted);
        if !is_signed_by(&self.signer, PIECE_CONTEXT, &text, &signature) {
            return damaged;
        }
        self.next += 1;
        Ok(Some(Piece {
            index,
            offset,
            is_document: index < header.documents,
            version: self.head.bytes[MAGIC.len()],
            encrypted,
        }))
    }
}

// === impl Source ===

impl<R: Read> Source<R> {
    fn up_to(&mut self, length: usize) -> Result<Vec<u8>, BundleError> {
        let mut bytes = Vec::new();
        let mut bounded = (&mut self.inner).take(length as u64);
        bounded.read_to_end(&mut bytes).map_err(BundleError::Unreadable)?;
        self.offset += bytes.len() as u64;
        Ok(bytes)
    }

    fn exactly(&mut self, length: usize) -> Result<Vec<u8>, BundleError> {
        let bytes = self.up_to(length)?;
        if bytes.len() < length {
            return Err(BundleError::CutOff(self.offset));
        }
        Ok(bytes)
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], BundleError> {
        let bytes = self.up_to(N)?;
        bytes.try_into().map_err(|_| BundleError::CutOff(self.offset))
    }
}
