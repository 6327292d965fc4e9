//! The manifest of an export, by which anybody can check that its files are whole and unaltered.

use std::io::{self, Write};

use ops_api::ScoreWarning;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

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
    blake3: blake3::Hasher,
    sha256: Sha256,
    bytes: u64,
}

impl<W> HashingWriter<W> {
    pub(crate) fn new(file: W) -> Self {
        Self {
            file,
            blake3: blake3::Hasher::new(),
            sha256: Sha256::new(),
            bytes: 0,
        }
    }

    pub(crate) fn finish(self, name: String, rows: u64) -> FileEntry {
        FileEntry {
            name,
            rows,
            bytes: self.bytes,
            blake3: self.blake3.finalize().to_hex().to_string(),
            sha256: hex::encode(self.sha256.finalize()),
        }
    }
}

impl<W: Write> Write for HashingWriter<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write_all(bytes)?;
        self.blake3.update(bytes);
        self.sha256.update(bytes);
        self.bytes += bytes.len() as u64;
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
