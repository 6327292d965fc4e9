//! The manifest of an export, by which anybody can check that its files are whole and unaltered.

use std::io::{self, Write};

use aws_lc_rs::digest::{Context, SHA256};
use ops_api::ScoreWarning;
use serde::{Deserialize, Serialize};

/// BLAKE3 hashes several of its chunks at once only in input that begins at a multiple of their length.
const BLOCK_BYTES: usize = 128 * 1024;

/// What an export is of, and what its files must be.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The version of this form.
    pub version: u16,
    /// The cluster's name.
    pub cluster: String,
    /// The cluster's identity.
    pub cluster_id: String,
    /// The sitting's number.
    pub sitting: u32,
    /// By which version of the answer key it was scored.
    pub key_version: u16,
    /// `in-time-only` or `count-late`.
    pub policy: String,
    /// When the scores were finished.
    pub finished: i64,
    /// `csv`, `xlsx` or `parquet`.
    pub format: String,
    /// One for each table.
    pub files: Vec<FileEntry>,
    /// Why the scores were out of date when the last file was written; `null` if they were current.
    #[serde(default)]
    pub outdated: Option<String>,
    /// All warnings about the scores at that time.
    #[serde(default)]
    pub warnings: Vec<ScoreWarning>,
}

/// One file of an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileEntry {
    /// Its name within the export, with the ending.
    pub name: String,
    /// Rows, without the header line.
    pub rows: u64,
    /// The length of the whole file.
    pub bytes: u64,
    /// BLAKE3 of its bytes, hexadecimal.
    pub blake3: String,
    /// SHA-256 of its bytes, hexadecimal.
    pub sha256: String,
}

/// Hashes and counts what passes through it, for a [`FileEntry`].
pub(crate) struct HashingWriter<W> {
    file: W,
    /// What is neither hashed nor written yet.
    block: Vec<u8>,
    blake3: blake3::Hasher,
    /// Unlike `sha2`, this uses vector instructions on a processor that has none for SHA.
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
