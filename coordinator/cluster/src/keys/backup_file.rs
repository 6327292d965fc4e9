//! The format of a backup file: a sequence of pieces, each encrypted under a key derived from the cluster key.
//!
//! ```text
//! "pariksha backup 1\n", 16 random bytes, then for each piece: its length u32 (big-endian), the piece as `papers::wrap` makes it
//! ```
//! The random bytes salt the key, and each piece is authenticated with its number. So a piece cannot be skipped, moved,
//! or taken from another backup unnoticed.

use std::io::{self, Read};

use anyhow::{Context, Result, anyhow, ensure};
use daemon::blocking::ChunkError;
use papers::wrap;

use crate::keys::cluster_key::ClusterKey;

const MAGIC: &[u8; 18] = b"pariksha backup 1\n";

/// The length of the header: the magic and the salt.
pub(crate) const HEADER_BYTES: usize = MAGIC.len() + 16;
/// The maximum length of an encrypted piece.
const PIECE_BYTES_MAX: u32 = 4 << 20;

fn key_of(cluster_key: &ClusterKey, salt: &[u8; 16]) -> [u8; 32] {
    *blake3::keyed_hash(&cluster_key.derived("pariksha backup v1"), salt).as_bytes()
}

/// Encrypts the pieces of one file, in their order.
pub(crate) struct Sealer {
    key: [u8; 32],
    number: u64,
}

impl Sealer {
    /// Creates a sealer with a random salt. Also returns the header that the file must begin with.
    pub(crate) fn begin(cluster_key: &ClusterKey) -> (Self, Vec<u8>) {
        let salt = rand::random();
        (
            Self {
                key: key_of(cluster_key, &salt),
                number: 0,
            },
            [&MAGIC[..], &salt].concat(),
        )
    }

    pub(crate) fn seal(&mut self, piece: &[u8]) -> Result<Vec<u8>> {
        let sealed = wrap::wrap(&self.key, &self.number.to_string(), piece, rand::random())?;
        self.number += 1;
        Ok([&u32::try_from(sealed.len())?.to_be_bytes()[..], &sealed].concat())
    }
}

/// Encrypts `pieces` lazily, and yields the bytes of a backup file, beginning with its header.
pub fn sealed<E: Into<ChunkError>, P: Iterator<Item = Result<Vec<u8>, E>>>(
    cluster_key: &ClusterKey,
    pieces: P,
) -> impl Iterator<Item = Result<Vec<u8>, ChunkError>> + use<E, P> {
    let (mut sealer, header) = Sealer::begin(cluster_key);
    let pieces = pieces.map(move |piece| Ok(sealer.seal(&piece.map_err(Into::into)?)?));
    [Ok(header)].into_iter().chain(pieces)
}

/// Checks a backup file's header, and decrypts its pieces lazily. A truncated file ends the iterator without an error.
pub fn opened<R: Read>(
    cluster_key: &ClusterKey,
    mut file: R,
) -> Result<impl Iterator<Item = Result<Vec<u8>>> + use<R>> {
    let (mut magic, mut salt) = ([0; MAGIC.len()], [0; 16]);
    let began = file
        .read_exact(&mut magic)
        .and_then(|()| file.read_exact(&mut salt));
    let is_backup = match began {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => false,
        read => read.map(|()| magic == *MAGIC).context("it cannot be read")?,
    };
    ensure!(is_backup, "it is not a file of `pariksha-coordinator backup`");
    let key = key_of(cluster_key, &salt);
    Ok((0u64..).map_while(move |number| match next(&mut file) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => None,
        read => Some(read.context("it cannot be read").and_then(|sealed| {
            wrap::unwrap(&key, &number.to_string(), &sealed).map_err(|_| match number {
                0 => anyhow!("it does not open: the key is another main server's, or the file is damaged"),
                _ => anyhow!("it is damaged; take another copy, or an earlier backup"),
            })
        })),
    }))
}

/// Returns the number of bytes that a piece takes in the file, with its length, nonce and tag.
pub(crate) fn sealed_bytes(piece: &[u8]) -> usize {
    const TAG_BYTES: usize = 16;
    4 + wrap::MAGIC.len() + wrap::NONCE_BYTES + piece.len() + TAG_BYTES
}

/// Returns whether `bytes`, which begin with a piece that does not open, contain the start of a later piece that is
/// complete. It goes by the pieces' framing and needs no key, because the file's salt may be what is damaged.
pub(crate) fn has_later_piece(bytes: &[u8]) -> bool {
    const FRAMING_BYTES: usize = 4 + wrap::MAGIC.len();
    bytes
        .windows(FRAMING_BYTES)
        .enumerate()
        .skip(1)
        .any(|(at, framing)| {
            framing.split_first_chunk().is_some_and(|(length, magic)| {
                let length = u32::from_be_bytes(*length);
                magic == wrap::MAGIC && length <= PIECE_BYTES_MAX && length as usize <= bytes.len() - at - 4
            })
        })
}

fn next(file: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    file.read_exact(&mut length)?;
    let mut sealed = vec![0; u32::from_be_bytes(length).min(PIECE_BYTES_MAX) as usize];
    file.read_exact(&mut sealed)?;
    Ok(sealed)
}
