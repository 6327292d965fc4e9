//! Bundles: a site's whole feed in one file, for nodes without a connection to the centre. The centre signs it, and
//! only the nodes that the site had when it was made can decrypt it. Anyone with the cluster's public key can verify
//! its integrity.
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
//! The documents come first, each a [`FeedEntry`], in the order of their revisions. The sealed papers follow. Every
//! recipient knows the file's key and could forge a ciphertext, so each piece is also signed.
//!
//! In format 1, which 0.8.0 and earlier versions wrote, two bytes precede each entry, and for a test also the byte 255.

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
pub use writer::{Secrets, Snapshot, write, write_with};

/// The first bytes of every bundle, in every format version.
pub const MAGIC: &str = "PKB";
/// Rises with each version of the link, so that an older node refuses a newer bundle.
const VERSION: u8 = 2;
const HEAD_CONTEXT: &[u8] = b"pariksha bundle head v1\0";
const PIECE_CONTEXT: &[u8] = b"pariksha bundle piece v1\0";
const SIGNATURE_BYTES: usize = 64;
const TAG_BYTES: usize = 16;
const LENGTH_BYTES: usize = 4;

/// The maximum size of the head. It has room for all the nodes that a cluster may have.
pub const HEAD_BYTES_MAX: usize = 256 * 1024;

/// The maximum size of a bundle: twice the total size of the sealed papers that a cluster may store.
pub const FILE_BYTES_MAX: u64 = 1024 * 1024 * 1024;

/// A bundle's header, which is signed but not encrypted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BundleHeader {
    /// The id of the cluster that signed the bundle ([`crate::cluster::ClusterKeys::id`]).
    pub cluster: Hash,
    /// The district of the site whose feed the bundle contains.
    pub district: DistrictId,
    /// The site's name, for display, such as `Pune` or `Modern College (Pune)`.
    pub district_name: String,
    /// The centre's time when the feed was read.
    pub made: Instant,
    /// The centre's revision when the feed was read. The bundle has every change up to that revision.
    pub revision: Revision,
    /// Counts of the bundle's contents.
    pub contents: Contents,
    /// The number of pieces that are documents. [`Contents::papers`] more pieces follow them.
    pub documents: u32,
    /// The total length of everything after the head.
    pub body_bytes: u64,
    /// The ephemeral X25519 public key of this file.
    pub ephemeral: [u8; 32],
    /// The nodes that can decrypt the bundle.
    pub recipients: Vec<Recipient>,
}

/// Counts by which people tell one bundle from another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Contents {
    /// The number of distinct candidates in the bundle's roster and registrations.
    pub candidates: u32,
    /// The number of sittings in the bundle, including past sittings, reserves and resits.
    pub sittings: u32,
    /// The number of sealed papers in the bundle.
    pub papers: u32,
    /// The number of papers whose key is in the bundle, excluding withdrawn papers.
    pub released: u32,
    /// The number of withdrawn papers, which must not be sat any more.
    pub withdrawn: u32,
}

/// A node that can decrypt a bundle.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recipient {
    /// The node's id.
    pub node: NodeId,
    /// The node's name, for display.
    pub name: String,
    /// The file's key, encrypted to the node's key.
    pub wrapped_key: Vec<u8>,
}

/// A decrypted piece.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Part {
    /// A document of the feed.
    Document(Box<FeedEntry>),
    /// A sealed paper.
    Paper(Bytes),
}

/// Why a bundle cannot be made or used.
#[derive(Debug, thiserror::Error)]
pub enum BundleError {
    /// The file does not begin with [`MAGIC`].
    #[error(
        "this is not a bundle; the board makes one with `parikshactl district bundle DISTRICT --out FILE`"
    )]
    NotABundle,
    /// The bundle has this unknown format version.
    #[error(
        "this bundle has format version {0}, which this program does not know; install the main server's version here"
    )]
    Version(u8),
    /// The bundle names another cluster as its signer.
    #[error(
        "this bundle is from another main server than the one that this machine belongs to; ask your board for one"
    )]
    OtherCluster,
    /// The bundle was made for the site with this name, which is not in the node's district.
    #[error(
        "this bundle is for the district {0}, not for this one; ask the board for this district's bundle"
    )]
    OtherDistrict(String),
    /// The bundle is not encrypted to this node's key. The text lists its recipients.
    #[error(
        "this bundle was made before this exam server joined, or after it was removed: only {0} can read it. Ask the board for a new bundle"
    )]
    NotARecipient(String),
    /// A signature, length or encoding is invalid in the part that starts at this offset.
    #[error(
        "the file is damaged or was altered, from byte {0} on; copy it again, or ask the board for a new bundle"
    )]
    Damaged(u64),
    /// The file ends too early, after this many bytes.
    #[error(
        "the file is cut off after {0} bytes; copy it again, and eject the USB drive before you pull it out"
    )]
    CutOff(u64),
    /// Reading the file failed.
    #[error("the file cannot be read: {0}; copy it again")]
    Unreadable(io::Error),
    /// The site has no node to encrypt the bundle to.
    #[error(
        "no exam server of this district has joined yet, so nobody could read a bundle; set its exam servers up first"
    )]
    NoRecipients,
    /// The bundle would exceed [`FILE_BYTES_MAX`] or [`HEAD_BYTES_MAX`].
    #[error("the bundle would be larger than the {FILE_BYTES_MAX} bytes that an exam server takes")]
    TooLarge,
    /// The node with this name has an invalid public key in the feed's list of nodes.
    #[error("nothing can be encrypted to the key of exam server {0}; replace that exam server")]
    BadKey(String),
}

impl BundleHeader {
    /// Returns the names of the nodes that can decrypt the bundle.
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

fn signed_text(head: Hash, index: u32, encrypted: &[u8]) -> Vec<u8> {
    let hash = Hash::blake3(encrypted);
    [&head.as_bytes()[..], &index.to_be_bytes(), hash.as_bytes()].concat()
}
