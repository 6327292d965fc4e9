//! The feed's documents on disk: one append-only file, which is replayed at start-up and compacted when most of it is
//! outdated. Only [`super::Feed`] uses it, and publishes nothing that is not on disk.
//!
//! ```text
//! 8  magic and format version, then for each document:
//! 4  length of the payload (little-endian)
//! 32 BLAKE3 of the payload
//! n  payload: a `FeedEntry` in the protocol's codec
//! ```
//! Documents are stored in revision order, so any intact prefix of the file is a state from which the feed can
//! continue. Everything from a torn or corrupt entry onwards is truncated, and fetched again from the centre.

use std::{
    collections::BTreeMap,
    fs::{self, File, OpenOptions},
    io::{self, BufReader, Read, Write},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use protocol::{
    codec,
    feed::{DocumentKey, FeedEntry},
    hash::Hash,
    limits::MESSAGE_BYTES_MAX,
};
use store::{held_file, whole_file};

use super::stored::Stored;

const MAGIC: [u8; 8] = *b"PKFEED\x00\x01";
const PREFIX_BYTES: usize = 4 + 32;

/// The size above which the file is refused as not being a feed. A million candidates take up to 1 GB, including
/// outdated pages.
const FILE_BYTES_MAX: u64 = 16 * 1024 * 1024 * 1024;

/// The file is compacted when it exceeds twice the size of the current documents plus this many bytes.
const SLACK_BYTES: u64 = 1024 * 1024;

/// The latest document for each key.
pub(super) type Documents = BTreeMap<DocumentKey, Stored>;

/// The documents' file, open for appending.
#[derive(Debug)]
pub(super) struct DocumentFile {
    path: PathBuf,
    file: File,
    bytes: u64,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Replayed {
    pub(super) documents: Documents,
    /// The length of the file's intact prefix.
    pub(super) good_bytes: usize,
}

/// Reads documents from `file` up to the first entry that is not intact.
pub(super) fn replay(file: impl Read) -> io::Result<Replayed> {
    let mut file = BufReader::new(file);
    let (mut documents, mut good_bytes) = (Documents::new(), 0);
    if read_up_to(&mut file, MAGIC.len())? == MAGIC {
        good_bytes = MAGIC.len();
        while let Some((entry, bytes)) = next(&mut file)? {
            keep_newer(&mut documents, entry.into());
            good_bytes += bytes;
        }
    }
    Ok(Replayed {
        documents,
        good_bytes,
    })
}

/// Inserts `entry` unless a document with its key and the same or a higher revision exists. Returns whether it was
/// inserted.
pub(super) fn keep_newer(documents: &mut Documents, entry: Stored) -> bool {
    let key = entry.key();
    let newer = documents
        .get(&key)
        .is_none_or(|held| entry.revision() > held.revision());
    if newer {
        documents.insert(key, entry);
    }
    newer
}

/// Reads the next document and its length in the file. Returns `None` at the end of the file or at an entry that is not
/// intact.
fn next(file: &mut impl Read) -> io::Result<Option<(FeedEntry, usize)>> {
    let prefix = read_up_to(file, PREFIX_BYTES)?;
    let Some((length, hash)) = prefix.split_first_chunk() else {
        return Ok(None);
    };
    let length = u32::from_le_bytes(*length) as usize;
    let payload = read_up_to(file, length.min(MESSAGE_BYTES_MAX))?;
    if payload.len() != length || Hash::blake3(&payload).as_bytes() != hash {
        return Ok(None);
    }
    Ok(codec::decode(&payload)
        .ok()
        .map(|entry| (entry, PREFIX_BYTES + length)))
}

fn read_up_to(file: &mut impl Read, length: usize) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(length);
    file.take(length as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn append_encoded(out: &mut Vec<u8>, entry: &Stored) {
    let payload = entry.encoded();
    out.extend_from_slice(&(payload.len() as u32).to_le_bytes());
    out.extend_from_slice(Hash::blake3(payload).as_bytes());
    out.extend_from_slice(payload);
}

impl DocumentFile {
    /// Opens or creates the file in `directory`, replays it, and truncates any corrupt tail.
    pub(super) fn open(directory: &Path) -> io::Result<(Self, Documents)> {
        make_directory(directory)?;
        let path = directory.join("documents");
        if !path.exists() {
            write_whole(&path, &Documents::new())?;
        }
        let length = fs::metadata(&path)?.len();
        if length > FILE_BYTES_MAX {
            return Err(io::Error::other(format!(
                "it has {length} bytes, which no feed has; move it away"
            )));
        }
        let replayed = replay(File::open(&path)?)?;
        if replayed.good_bytes == 0 {
            write_whole(&path, &Documents::new())?;
        }
        let good = replayed.good_bytes.max(MAGIC.len()) as u64;
        let file = OpenOptions::new().append(true).open(&path)?;
        if good < length {
            tracing::warn!(path = %path.display(), cut_bytes = length - good, "the feed's file was damaged; what was cut off comes again from the centre");
            file.set_len(good)?;
            file.sync_all()?;
        }
        Ok((
            Self {
                path,
                file,
                bytes: good,
            },
            replayed.documents,
        ))
    }

    /// Appends `entries` and fsyncs them. `all` must be the current documents including `entries`, and is used if the
    /// file needs compacting.
    pub(super) fn append(&mut self, entries: &[Stored], all: &Documents) -> io::Result<()> {
        let mut out = Vec::new();
        for entry in entries {
            append_encoded(&mut out, entry);
        }
        self.file.write_all(&out)?;
        self.file.sync_data()?;
        self.bytes += out.len() as u64;
        if self.bytes > 2 * live_bytes(all) + SLACK_BYTES {
            self.write_anew(all)?;
        }
        Ok(())
    }

    /// Returns whether somebody has deleted, renamed or replaced the file.
    pub(super) fn is_gone(&self) -> bool {
        held_file::is_displaced(&self.file, &self.path)
    }

    /// Atomically rewrites the file with only `all`. Use this when a document replaces one of the same or a higher
    /// revision, because a replay would ignore it if it were appended.
    pub(super) fn write_anew(&mut self, all: &Documents) -> io::Result<()> {
        if let Some(directory) = self.path.parent() {
            make_directory(directory)?;
        }
        self.bytes = write_whole(&self.path, all)?;
        self.file = OpenOptions::new().append(true).open(&self.path)?;
        Ok(())
    }
}

/// Creates `directory` and its parents, accessible only to the node's user.
pub(super) fn make_directory(directory: &Path) -> io::Result<()> {
    fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(directory)
}

fn live_bytes(all: &Documents) -> u64 {
    all.values()
        .map(|entry| (PREFIX_BYTES + entry.encoded().len()) as u64)
        .sum()
}

/// Atomically replaces the file with `all` in revision order, and returns its length.
fn write_whole(path: &Path, all: &Documents) -> io::Result<u64> {
    let mut entries: Vec<&Stored> = all.values().collect();
    entries.sort_by_key(|entry| entry.revision());
    let mut out = MAGIC.to_vec();
    for entry in entries {
        append_encoded(&mut out, entry);
    }
    whole_file::replace(path, &out)?;
    Ok(out.len() as u64)
}

#[cfg(test)]
mod tests {
    use protocol::{
        feed::{Document, Release},
        ids::{PaperId, PaperRef, PaperVersion, Revision},
    };

    use super::*;

    fn release(paper: u32, revision: u64) -> Stored {
        let paper = PaperRef {
            paper: PaperId(paper),
            version: PaperVersion(1),
        };
        let document = Document::Release(Release {
            paper,
            key: [revision as u8; 32],
        });
        FeedEntry {
            revision: Revision(revision),
            document,
        }
        .into()
    }

    fn add(file: &mut DocumentFile, documents: &mut Documents, entry: Stored) {
        assert!(keep_newer(documents, entry.clone()));
        file.append(&[entry], documents).unwrap();
    }

    #[test]
    fn what_was_appended_is_there_after_a_restart_and_the_newest_counts() {
        let directory = tempfile::tempdir().unwrap();
        let (mut file, mut documents) = DocumentFile::open(directory.path()).unwrap();
        for (paper, revision) in [(1, 1), (2, 2), (1, 3)] {
            add(&mut file, &mut documents, release(paper, revision));
        }
        drop(file);
        let (_, again) = DocumentFile::open(directory.path()).unwrap();
        assert_eq!(again, documents);
        assert_eq!(again.len(), 2);
    }

    #[test]
    fn every_torn_or_damaged_end_leaves_the_documents_before_it() {
        let directory = tempfile::tempdir().unwrap();
        let (mut file, mut documents) = DocumentFile::open(directory.path()).unwrap();
        add(&mut file, &mut documents, release(1, 1));
        let first = file.bytes as usize;
        add(&mut file, &mut documents, release(2, 2));
        let whole = fs::read(directory.path().join("documents")).unwrap();
        for length in first..whole.len() {
            let replayed = replay(&whole[..length]).unwrap();
            assert_eq!((replayed.documents.len(), replayed.good_bytes), (1, first));
        }
        for at in first..whole.len() {
            let mut damaged = whole.clone();
            damaged[at] ^= 0x40;
            assert_eq!(replay(&damaged[..]).unwrap().documents.len(), 1, "byte {at}");
        }
    }

    #[test]
    fn after_a_torn_end_the_file_goes_on() {
        let directory = tempfile::tempdir().unwrap();
        let (mut file, mut documents) = DocumentFile::open(directory.path()).unwrap();
        add(&mut file, &mut documents, release(1, 1));
        OpenOptions::new()
            .append(true)
            .open(directory.path().join("documents"))
            .unwrap()
            .write_all(b"torn")
            .unwrap();
        let (mut file, mut documents) = DocumentFile::open(directory.path()).unwrap();
        add(&mut file, &mut documents, release(2, 2));
        assert_eq!(DocumentFile::open(directory.path()).unwrap().1.len(), 2);
    }

    #[test]
    fn a_file_of_outdated_documents_is_written_anew_and_stays_small() {
        let directory = tempfile::tempdir().unwrap();
        let (mut file, mut documents) = DocumentFile::open(directory.path()).unwrap();
        for round in 0..300u64 {
            let batch: Vec<_> = (1..=100u64).map(|n| release(n as u32, round * 100 + n)).collect();
            for entry in &batch {
                keep_newer(&mut documents, entry.clone());
            }
            file.append(&batch, &documents).unwrap();
        }
        let length = fs::metadata(directory.path().join("documents")).unwrap().len();
        assert!(length < 2 * SLACK_BYTES, "{length} bytes for 100 documents");
        assert_eq!(DocumentFile::open(directory.path()).unwrap().1, documents);
    }
}
