//! Exported logs: frames in a file, carried on a USB drive if the WAN never returns. A node writes the file and anyone
//! can verify its integrity, but only the cluster that it was made for can decrypt it.
//!
//! ```text
//! header:  0  4  magic "PKX" and the format version
//!          4  4  length n of what follows (big-endian, as all numbers outside bincode), at most HEADER_BYTES_MAX
//!          8  n  ExportHeader, bincode 2
//! pieces:  0  1  kind: 1 a frame, 2 the end
//!          1  8  first sequence          (end: how many frames there were)
//!          9  8  last sequence           (end: the last sequence of the file)
//!          17 4  length n of the body
//!          21 n  the frame, AES-256-GCM: ciphertext, then the 16-byte tag   (end: the last frame's hash)
//!          .. 64 Ed25519 by the node that made the file over: context, BLAKE3 of the header, the piece's index (8), all above
//! ```
//! The AES key is HKDF-SHA-256 of X25519 (ephemeral key of the file, sealing key of the cluster), with the header's
//! BLAKE3 as salt. The nonce is `00 00 00 00 | index`. The header's hash and the piece's first 21 bytes are associated
//! data.
//!
//! These are not encrypted: the cluster, the log, who made the file and when, and each frame's length and number of
//! records. Files may be concatenated, to carry several logs in one.

mod reader;
mod seal;
#[cfg(test)]
mod tests;
mod writer;

use serde::{Deserialize, Serialize};

use crate::{
    cluster::{EndorsementFault, SignedEndorsement},
    hash::Hash,
    ids::{LogId, Sequence},
    limits::FRAME_BYTES_MAX,
    time::Instant,
    watermark::Watermark,
};

pub use reader::{ExportReader, Opener, Piece};
pub use seal::sealing_public_key;
pub use writer::ExportWriter;

const MAGIC: [u8; 4] = *b"PKX\x01";
const CONTEXT: &[u8] = b"pariksha export v1\0";
/// The maximum size of an encoded header.
pub const HEADER_BYTES_MAX: usize = 1024;
/// The size of the fixed fields before a piece's body.
pub const PIECE_HEAD_BYTES: usize = 21;
const SIGNATURE_BYTES: usize = 64;
const TAG_BYTES: usize = 16;
/// The maximum size of a piece.
pub const PIECE_BYTES_MAX: usize = PIECE_HEAD_BYTES + FRAME_BYTES_MAX + TAG_BYTES + SIGNATURE_BYTES;

const KIND_FRAME: u8 = 1;
const KIND_END: u8 = 2;

/// The unencrypted header of an exported log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportHeader {
    /// The id of the cluster that can decrypt the file ([`crate::cluster::ClusterKeys::id`]).
    pub cluster: Hash,
    /// The log whose frames the file contains.
    pub log: LogId,
    /// The first sequence in the file.
    pub from: Sequence,
    /// The endorsement of the node that made the file.
    pub maker: SignedEndorsement,
    /// When the file was made, in district time.
    pub at: Instant,
    /// The ephemeral X25519 public key of this file.
    pub ephemeral: [u8; 32],
}

/// What is wrong with an exported file, with the affected sequence where it is known.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ExportError {
    /// The bytes are not an exported log.
    #[error("this is not an exported log; `pariksha-node log export` makes one")]
    NotAnExport,
    /// The file has this unknown format version.
    #[error("exported log format version {0} is not known here; update this program")]
    Version(u8),
    /// The file was made for another cluster.
    #[error(
        "this file was exported for another cluster ({found}); only its coordinators can read it, this cluster is {expected}"
    )]
    OtherCluster {
        /// The id of the cluster that the file was made for.
        found: Hash,
        /// The id of the cluster that tried to read it.
        expected: Hash,
    },
    /// The node that made the file has no valid endorsement from the cluster.
    #[error("the node that made this file is not of the cluster: {0}")]
    Maker(#[from] EndorsementFault),
    /// The piece at this sequence is not what the node signed.
    #[error("the frame at sequence {0} was altered: its bytes are not what the node signed")]
    Altered(Sequence),
    /// A range of frames is missing.
    #[error("the frames with sequences {from} to {to} are missing from the file")]
    Missing {
        /// The first sequence that is missing.
        from: Sequence,
        /// The last sequence that is missing.
        to: Sequence,
    },
    /// A frame is out of order or repeated.
    #[error(
        "the frame at sequence {found} stands where sequence {expected} is due: frames were reordered or repeated"
    )]
    Reordered {
        /// The sequence that should have come next.
        expected: Sequence,
        /// The sequence at which the misplaced frame begins.
        found: Sequence,
    },
    /// The file stops after this sequence, without its end piece.
    #[error("the file ends after sequence {0} without its end mark: it was cut off; copy it again")]
    CutOff(Sequence),
    /// A frame is invalid, or does not continue the log.
    #[error("the frame at sequence {first} cannot be taken: {why}")]
    Frame {
        /// The sequence at which the frame begins.
        first: Sequence,
        /// What is wrong with the frame, in words.
        why: String,
    },
    /// The keys cannot be used to encrypt or decrypt the file.
    #[error("the file cannot be sealed or opened: {0}")]
    Key(&'static str),
}

/// The number of frames in an exported file, and where they end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Extent {
    /// The number of frames.
    pub frames: u64,
    /// The last sequence and its frame's hash.
    pub head: Watermark,
}
