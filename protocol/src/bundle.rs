//! Bundles: a district's whole feed in one file, for a district without a line. The centre signs it, and only the nodes that the
//! district had then can decrypt it. Anyone with the cluster's public key can check that it is whole.
//!
//! ```text
//! head:    0  4  magic "PKB" and the format version
//!          4  4  length n of the header (big-endian, as all numbers outside bincode)
//!          8  n  BundleHeader, bincode 2
//!          .. 64 Ed25519 by the cluster over: context, all above
//! pieces:  0  4  length n
//!          4  n  AES-256-GCM under the file's key: ciphertext, then the 16-byte tag
//!          .. 64 Ed25519 by the cluster over: context, BLAKE3 of the head, the piece's index (4), BLAKE3 of its n bytes
//! ```
//! The documents come first, in the order of their revisions: each is the link version that introduced it (2 bytes) and a
//! [`FeedEntry`]. The sealed papers follow. Every recipient knows the file's key, so each piece needs its signature.

mod cipher;
mod reader;
#[cfg(test)]
mod tests;
mod writer;

use std::{fmt, io};

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{
    feed::FeedEntry,
    hash::Hash,
    ids::{DistrictId, NodeId, Revision},
    time::Instant,
};

pub use cipher::FileKey;
pub use reader::{BundleReader, Head, Piece};
pub use writer::{Secrets, Snapshot, write};

/// How every bundle begins, whatever its version.
pub const MAGIC: &str = "PKB";
const VERSION: u8 = 1;
const HEAD_CONTEXT: &[u8] = b"pariksha bundle head v1\0";
const PIECE_CONTEXT: &[u8] = b"pariksha bundle piece v1\0";
const SIGNATURE_BYTES: usize = 64;
const TAG_BYTES: usize = 16;
const LENGTH_BYTES: usize = 4;

/// The longest head: it has room for all the nodes that a cluster may have.
pub const HEAD_BYTES_MAX: usize = 256 * 1024;

/// The longest file: twice the sealed papers that a cluster may hold.
pub const FILE_BYTES_MAX: u64 = 1024 * 1024 * 1024;

/// What a bundle says of itself. It is not encrypted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleHeader {
    /// The cluster that signed it: [`crate::cluster::ClusterKeys::id`].
    pub cluster: Hash,
    /// The district whose feed it holds.
    pub district: DistrictId,
    /// That district's name, for people.
    pub district_name: String,
    /// The centre's time when the feed was read.
    pub made: Instant,
    /// The centre's revision then. The bundle has every change up to it.
    pub revision: Revision,
    /// What is in it, in figures.
    pub contents: Contents,
    /// How many pieces are documents. [`Contents::papers`] more pieces follow them.
    pub documents: u32,
    /// The length of all that follows the head.
    pub body_bytes: u64,
    /// The file's own X25519 public key.
    pub ephemeral: [u8; 32],
    /// The nodes that can decrypt it.
    pub recipients: Vec<Recipient>,
}

/// Counts by which people tell one bundle from another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Contents {
    /// Candidates on the district's roster.
    pub candidates: u32,
    /// The district's sittings, past ones too.
    pub sittings: u32,
    /// How many sealed papers the bundle holds.
    pub papers: u32,
    /// Papers whose key is in the bundle, withdrawn ones aside.
    pub released: u32,
    /// Papers that must not be sat any more.
    pub withdrawn: u32,
}

/// A node that can decrypt a bundle.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recipient {
    /// Its number in the directory.
    pub node: NodeId,
    /// Its name, for people.
    pub name: String,
    /// The file's key, encrypted to the node's key.
    pub wrapped_key: Vec<u8>,
}

/// A decrypted piece.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Part {
    /// A document of the feed.
    Document(Box<FeedEntry>),
    /// A document of a later version. It is left out, as it would be on a link.
    Unknown,
    /// A sealed paper.
    Paper(Bytes),
}

/// Why a bundle cannot be made or used.
#[derive(Debug, thiserror::Error)]
pub enum BundleError {
    /// It does not begin as one.
    #[error(
        "this is not a bundle; the board makes one with `parikshactl district bundle DISTRICT --out FILE`"
    )]
    NotABundle,
    /// A later format.
    #[error(
        "this bundle has format version {0}, which this program does not know; install the main server's version here"
    )]
    Version(u8),
    /// Signed by somebody else.
    #[error(
        "this bundle is from another main server than the one that this machine belongs to; ask your board for one"
    )]
    OtherCluster,
    /// Made for the nodes of another district.
    #[error(
        "this bundle is for the district {0}, not for this one; ask the board for this district's bundle"
    )]
    OtherDistrict(String),
    /// It is not encrypted to this node's key.
    #[error(
        "this bundle was made before this exam server joined, or after it was removed: only {0} can read it. Ask the board for a new bundle"
    )]
    NotARecipient(String),
    /// A signature or a length does not fit.
    #[error(
        "the file is damaged or was altered, from byte {0} on; copy it again, or ask the board for a new bundle"
    )]
    Damaged(u64),
    /// It ends too early.
    #[error(
        "the file is cut off after {0} bytes; copy it again, and eject the USB drive before you pull it out"
    )]
    CutOff(u64),
    /// Its medium failed.
    #[error("the file cannot be read: {0}; copy it again")]
    Unreadable(io::Error),
    /// Nobody could read it.
    #[error(
        "no exam server of this district has joined yet, so nobody could read a bundle; set its exam servers up first"
    )]
    NoRecipients,
    /// It would exceed [`FILE_BYTES_MAX`] or [`HEAD_BYTES_MAX`].
    #[error("the bundle would be larger than the {FILE_BYTES_MAX} bytes that an exam server takes")]
    TooLarge,
    /// A node's key in the directory is no key.
    #[error("nothing can be encrypted to the key of exam server {0}; replace that exam server")]
    BadKey(String),
}

impl BundleHeader {
    /// The names of the nodes that can decrypt it.
    pub fn recipient_names(&self) -> Vec<&str> {
        self.recipients.iter().map(|one| one.name.as_str()).collect()
    }
}

impl fmt::Display for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            candidates,
            sittings,
            papers,
            released,
            withdrawn,
        } = self;
        write!(
            f,
            "candidates {candidates}, sittings {sittings}, papers {papers} (released {released}, withdrawn {withdrawn})"
        )
    }
}

/// What a piece's signature is over.
fn signed_text(head: Hash, index: u32, encrypted: &[u8]) -> Vec<u8> {
    let hash = Hash::blake3(encrypted);
    [&head.as_bytes()[..], &index.to_be_bytes(), hash.as_bytes()].concat()
}
