//! Makes a bundle piece by piece, so that only one encrypted paper is in memory at a time.

use std::{collections::BTreeSet, iter};

use bytes::Bytes;
use ed25519_dalek::SigningKey;

use super::{
    BundleError, BundleHeader, Contents, FILE_BYTES_MAX, HEAD_BYTES_MAX, HEAD_CONTEXT, LENGTH_BYTES, MAGIC,
    PIECE_CONTEXT, Recipient, SIGNATURE_BYTES, TAG_BYTES, VERSION,
    cipher::{self, FileKey},
    signed_text,
};
use crate::{
    checkpoint::sign,
    cluster::ClusterKeys,
    codec,
    export::sealing_public_key,
    feed::{Document, FeedEntry, NodeEntry},
    hash::Hash,
    ids::{DistrictId, Revision},
    time::Instant,
};

/// A site's feed at one instant.
#[derive(Debug, Clone)]
pub struct Snapshot {
    /// The site's district.
    pub district: DistrictId,
    /// The site's name, for display.
    pub district_name: String,
    /// The centre's time when the feed was read.
    pub made: Instant,
    /// The centre's revision when the feed was read.
    pub revision: Revision,
    /// All documents, in the order of their revisions. The [`Document::Directory`] among them lists the nodes, and so
    /// determines the bundle's recipients.
    pub entries: Vec<FeedEntry>,
    /// The sealed papers that the documents announce. Empty in a bundle that a new node fetches for its peer.
    pub papers: Vec<Bytes>,
}

/// The secrets that go into one bundle.
pub struct Secrets {
    /// The cluster's Ed25519 key.
    pub signing: SigningKey,
    /// The file's encryption key. It must be random and never reused.
    pub file_key: [u8; 32],
    /// The file's ephemeral X25519 secret. It must be random and never reused.
    pub ephemeral: [u8; 32],
}

/// Builds a bundle, as an iterator that yields the head and then each piece.
pub fn write(
    snapshot: Snapshot,
    cluster: &ClusterKeys,
    secrets: Secrets,
) -> Result<impl Iterator<Item = Vec<u8>> + Send + use<>, BundleError> {
    write_with(snapshot, cluster, secrets, codec::encode::<FeedEntry>)
}

/// Like [`write()`], with the caller's encoding of each document, which [`codec::decode`] must read. The length of each
/// piece is public, so the centre pads the documents whose length would reveal something.
pub fn write_with(
    snapshot: Snapshot,
    cluster: &ClusterKeys,
    secrets: Secrets,
    encoder: fn(&FeedEntry) -> Result<Vec<u8>, codec::CodecError>,
) -> Result<impl Iterator<Item = Vec<u8>> + Send + use<>, BundleError> {
    write_as(VERSION, snapshot, cluster, secrets, encoder)
}

pub(super) fn write_as(
    version: u8,
    snapshot: Snapshot,
    cluster: &ClusterKeys,
    secrets: Secrets,
    encoder: fn(&FeedEntry) -> Result<Vec<u8>, codec::CodecError>,
) -> Result<impl Iterator<Item = Vec<u8>> + Send + use<>, BundleError> {
    let encode = |entry: &FeedEntry| encoder(entry).map(Bytes::from).map_err(|_| BundleError::TooLarge);
    let documents = snapshot.entries.iter().map(encode);
    let mut pieces = documents.collect::<Result<Vec<Bytes>, _>>()?;
    pieces.extend(snapshot.papers.iter().cloned());
    let length = |piece: &Bytes| (LENGTH_BYTES + piece.len() + TAG_BYTES + SIGNATURE_BYTES) as u64;
    let ephemeral = sealing_public_key(&secrets.ephemeral).expect("any 32 bytes are an X25519 secret");
    let header = BundleHeader {
        cluster: cluster.id(),
        district: snapshot.district,
        made: snapshot.made,
        revision: snapshot.revision,
        contents: contents(&snapshot),
        documents: snapshot.entries.len() as u32,
        body_bytes: pieces.iter().map(length).sum(),
        ephemeral,
        recipients: recipients(&snapshot, &secrets, &ephemeral)?,
        district_name: snapshot.district_name,
    };
    let head = head(version, &header, &secrets.signing)?;
    let (id, key) = (Hash::blake3(&head), FileKey::new(&secrets.file_key));
    let pieces = (0..).zip(pieces).map(move |(index, plain)| {
        let encrypted = key.encrypt(index, plain.into());
        let signature = sign(
            &secrets.signing,
            PIECE_CONTEXT,
            &signed_text(id, index, &encrypted),
        );
        [
            &(encrypted.len() as u32).to_be_bytes()[..],
            &encrypted,
            &signature,
        ]
        .concat()
    });
    Ok(iter::once(head).chain(pieces))
}

fn head(version: u8, header: &BundleHeader, signing: &SigningKey) -> Result<Vec<u8>, BundleError> {
    let encoded = codec::encode(header).map_err(|_| BundleError::TooLarge)?;
    let length = (encoded.len() as u32).to_be_bytes();
    let mut head = [MAGIC.as_bytes(), &[version], &length, &encoded].concat();
    head.extend(sign(signing, HEAD_CONTEXT, &head));
    if head.len() > HEAD_BYTES_MAX || head.len() as u64 + header.body_bytes > FILE_BYTES_MAX {
        return Err(BundleError::TooLarge);
    }
    Ok(head)
}

fn recipients(
    snapshot: &Snapshot,
    secrets: &Secrets,
    ephemeral: &[u8; 32],
) -> Result<Vec<Recipient>, BundleError> {
    let listed = snapshot.entries.iter().flat_map(|entry| match &entry.document {
        Document::Directory(directory) => directory.nodes.as_slice(),
        _ => &[],
    });
    let recipient = |node: &NodeEntry| {
        let wrapped = cipher::wrap(
            &secrets.file_key,
            (&secrets.ephemeral, ephemeral),
            &node.signing_key,
        );
        Ok(Recipient {
            node: node.id,
            name: node.name.clone(),
            wrapped_key: wrapped.ok_or_else(|| BundleError::BadKey(node.name.clone()))?,
        })
    };
    let own = listed.filter(|node| node.district == snapshot.district);
    let recipients = own.map(recipient).collect::<Result<Vec<_>, BundleError>>()?;
    if recipients.is_empty() {
        return Err(BundleError::NoRecipients);
    }
    Ok(recipients)
}

fn contents(snapshot: &Snapshot) -> Contents {
    let (mut contents, mut people) = (Contents::default(), BTreeSet::new());
    let (mut released, mut withdrawn) = (BTreeSet::new(), BTreeSet::new());
    for entry in &snapshot.entries {
        match &entry.document {
            Document::Roster(page) => people.extend(page.candidates.iter().map(|one| one.id)),
            Document::Entrants(page) => people.extend(page.entrants.iter().map(|one| one.candidate.id)),
            Document::Sitting(_) | Document::Replacement(..) => contents.sittings += 1,
            Document::Release(release) => released.extend([release.paper]),
            Document::Withdrawal(withdrawal) => withdrawn.extend([withdrawal.paper]),
            _ => {}
        }
    }
    Contents {
        candidates: people.len() as u32,
        papers: snapshot.papers.len() as u32,
        released: released.difference(&withdrawn).count() as u32,
        withdrawn: withdrawn.len() as u32,
        ..contents
    }
}
