//! The manifest of an export, by which anybody can check that its files are whole and unaltered.

use std::io::{self, Write};

use aws_lc_rs::digest::{Context, SHA256};
use ops_api::ScoreWarning;
use serde::{Deserialize, Serialize};

/// The size of the blocks passed to the hashers. BLAKE3 hashes a group of chunks in parallel only if the input is
/// aligned to the group's length.
const BLOCK_BYTES: usize = 128 * 1024;

/// Describes an export: which scores it contains, and the expected size and hashes of each file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The version of the manifest format.
    pub version: u16,
    pub cluster: String,
    pub cluster_id: String,
    pub sitting: u32,
    /// The version of the answer key by which the sitting was scored.
    pub key_version: u16,
    /// The policy for late answers: `in-time-only` or `count-late`.
    pub policy: String,
    /// When scoring finished, in milliseconds since the Unix epoch.
    pub finished: i64,
    /// `csv`, `xlsx` or `parquet`.
    pub format: String,
    /// One entry per table.
    pub files: Vec<FileEntry>,
    /// Why the scores were out of date when the last file was written; `null` if they were current.
    pub outdated: Option<String>,
    /// All warnings about the scores when the last file was written.
    pub warnings: Vec<ScoreWarning>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileEntry {
    pub name: String,
    /// The number of rows, excluding the header line.
    pub rows: u64,
    pub bytes: u64,
    /// The file's BLAKE3 hash, in hexadecimal.
    pub blake3: String,
    /// The file's SHA-256 hash, in hexadecimal.
    pub sha256: String,
}

/// A writer that hashes and counts the bytes written to `file`, to produce a [`FileEntry`].
pub(crate) struct HashingWriter<W> {
    file: W,
    /// Buffered bytes that are not yet hashed or written.
    block: Vec<u8>,
    blake3: blake3::Hasher,
    /// Not from the `sha2` crate, which lacks a SIMD fallback for processors without SHA instructions.
    sha256: Context,
}

impl<W: Write> HashingWriter<W> {
    pub(crate) fn new(file: W) -> Self {
        Self {
            file,
            block: Vec::new(),
            blake3: blake3::Hasher::new(),
            sha256: Context::new(&SHA256),
        }
    }

    pub(crate) fn finish(mut self, name: String, rows: u64) -> io::Result<FileEntry> {
        self.write_block()?;
        Ok(FileEntry {
            name,
            rows,
            bytes: self.blake3.count(),
            blake3: self.blake3.finalize().to_hex().to_string(),
            sha256: hex::encode(self.sha256.finish()),
        })
    }

    fn write_block(&mut self) -> io::Result<()> {
        self.file.write_all(&self.block)?;
        self.blake3.update(&self.block);
        self.sha256.update(&self.block);
        self.block.clear();
        Ok(())
    }
}

impl<W: Write> Write for HashingWriter<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.block.len() == BLOCK_BYTES {
            self.write_block()?;
        }
        let taken = bytes.len().min(BLOCK_BYTES - self.block.len());
        self.block.extend_from_slice(&bytes[..taken]);
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.write_block()?;
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use protocol::hash::Hash;

    use super::*;

    #[test]
    fn a_file_of_several_blocks_is_whole_and_has_its_hashes() {
        let bytes: Vec<u8> = (0..2 * BLOCK_BYTES + 7).map(|at| (at % 251) as u8).collect();
        let mut file = Vec::new();
        let mut writer = HashingWriter::new(&mut file);
        for piece in bytes.chunks(50_001) {
            writer.write_all(piece).unwrap();
        }
        let entry = writer.finish(String::new(), 0).unwrap();
        assert_eq!(file, bytes);
        assert_eq!(entry.bytes, bytes.len() as u64);
        assert_eq!(entry.blake3, Hash::blake3(&bytes).to_string());
        assert_eq!(entry.sha256, Hash::sha256(&bytes).to_string());
    }
}
