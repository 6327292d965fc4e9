//! The blob store: sealed papers on disk, addressed by the hash of their bytes. A partial download is kept as a `.part`
//! file and resumed. Used by [`super::Feed`]. A blob is returned as complete only after its hash was checked.

use std::{
    collections::{HashMap, HashSet, VecDeque},
    fs::{self, File, OpenOptions},
    io::{self, Read, Seek, SeekFrom, Write},
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

use bytes::Bytes;
use protocol::{hash::Hash, limits::BLOB_BYTES_MAX};
use store::whole_file;

use super::document_file::make_directory;

/// The maximum total size of the blobs cached in memory. Beyond it, the blob that was cached first is evicted.
const CACHE_BYTES_MAX: usize = 64 * 1024 * 1024;

#[derive(Debug)]
pub(super) struct Blobs {
    directory: PathBuf,
    cache: Mutex<Cache>,
}

#[derive(Debug, Default)]
struct Cache {
    bytes: usize,
    blobs: HashMap<Hash, Bytes>,
    /// The keys of `blobs`, the oldest first.
    order: VecDeque<Hash>,
    /// The blobs that were evicted from the cache, whose hashes have already been verified.
    evicted: HashSet<Hash>,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum BlobError {
    #[error("the blob {0} cannot be written: {1}; check the disk's space and permissions")]
    File(Hash, io::Error),
    #[error("the blob {0} is longer than the {BLOB_BYTES_MAX} bytes that a blob may have")]
    TooLong(Hash),
    /// The bytes do not match the hash, and were discarded.
    #[error("the bytes that came for the blob {0} have another hash; they are fetched again")]
    WrongHash(Hash),
}

impl Blobs {
    pub(super) fn open(directory: &Path) -> io::Result<Self> {
        make_directory(directory)?;
        Ok(Self {
            directory: directory.to_owned(),
            cache: Mutex::default(),
        })
    }

    /// Returns the blob if it is complete, from the cache or else from disk. A file with the wrong hash is deleted.
    pub(super) fn get(&self, hash: Hash) -> Option<Bytes> {
        if let Some(blob) = self.lock().blobs.get(&hash) {
            return Some(blob.clone());
        }
        self.lock().evicted.remove(&hash);
        let path = self.path(hash);
        let length = fs::metadata(&path).ok()?.len();
        if length > BLOB_BYTES_MAX as u64 {
            return None;
        }
        let blob = Bytes::from(fs::read(&path).ok()?);
        if Hash::blake3(&blob) != hash {
            tracing::error!(%hash, "a blob on this disk is damaged; it is fetched again");
            let _ = fs::remove_file(&path);
            return None;
        }
        self.remember(hash, &blob);
        Some(blob)
    }

    /// Returns whether the blob is complete. It is called every second for every paper in the feed, so it does not
    /// reload evicted blobs.
    pub(super) fn has(&self, hash: Hash) -> bool {
        let is_evicted = self.lock().evicted.contains(&hash);
        if is_evicted {
            self.path(hash).exists()
        } else {
            self.get(hash).is_some()
        }
    }

    /// Returns the size of the blob's partial download.
    pub(super) fn fetched_bytes(&self, hash: Hash) -> u64 {
        fs::metadata(self.part(hash)).map_or(0, |metadata| metadata.len())
    }

    /// Returns the available bytes of a blob from `offset` on, and whether the blob is complete. The bytes of an
    /// incomplete blob are unverified.
    pub(super) fn so_far(&self, hash: Hash, offset: u64) -> (Bytes, bool) {
        if let Some(blob) = self.get(hash) {
            return (blob.slice(offset.min(blob.len() as u64) as usize..), true);
        }
        let read = || -> io::Result<Vec<u8>> {
            let (mut file, mut bytes) = (File::open(self.part(hash))?, Vec::new());
            file.seek(SeekFrom::Start(offset))?;
            file.take(BLOB_BYTES_MAX as u64).read_to_end(&mut bytes)?;
            Ok(bytes)
        };
        (read().unwrap_or_default().into(), false)
    }

    /// Deletes a blob from memory and disk.
    pub(super) fn remove(&self, hash: Hash) -> io::Result<()> {
        let mut cache = self.lock();
        cache.bytes -= cache.blobs.remove(&hash).map_or(0, |blob| blob.len());
        cache.order.retain(|held| *held != hash);
        cache.evicted.remove(&hash);
        drop(cache);
        self.discard(hash);
        match fs::remove_file(self.path(hash)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed,
        }
    }

    /// Appends `chunk` to the blob's partial download, without an fsync.
    pub(super) fn append(&self, hash: Hash, chunk: &[u8]) -> Result<(), BlobError> {
        if self.fetched_bytes(hash) + chunk.len() as u64 > BLOB_BYTES_MAX as u64 {
            self.discard(hash);
            return Err(BlobError::TooLong(hash));
        }
        let write = || {
            OpenOptions::new()
                .create(true)
                .append(true)
                .open(self.part(hash))?
                .write_all(chunk)
        };
        write().map_err(|error| BlobError::File(hash, error))
    }

    /// Finishes a download: verifies the hash, fsyncs the file and renames it into place.
    pub(super) fn complete(&self, hash: Hash) -> Result<(), BlobError> {
        let failed = |error| BlobError::File(hash, error);
        let bytes = match fs::read(self.part(hash)) {
            Ok(bytes) => Bytes::from(bytes),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Bytes::new(),
            Err(error) => return Err(failed(error)),
        };
        if Hash::blake3(&bytes) != hash {
            self.discard(hash);
            return Err(BlobError::WrongHash(hash));
        }
        let settle = || -> io::Result<()> {
            OpenOptions::new()
                .create(true)
                .append(true)
                .open(self.part(hash))?
                .sync_all()?;
            fs::rename(self.part(hash), self.path(hash))?;
            File::open(&self.directory)?.sync_all()
        };
        settle().map_err(failed)?;
        self.remember(hash, &bytes);
        Ok(())
    }

    /// Stores a complete blob durably. The caller guarantees that `hash` is the hash of `blob`.
    pub(super) fn put(&self, hash: Hash, blob: &Bytes) -> io::Result<()> {
        whole_file::replace(&self.path(hash), blob)?;
        self.discard(hash);
        self.remember(hash, blob);
        Ok(())
    }

    /// Rewrites deleted blob files from the cache. Deleted blobs that are not cached are fetched again.
    pub(super) fn put_back(&self) -> io::Result<()> {
        let known: Vec<(Hash, Bytes)> = {
            let cache = self.lock();
            cache
                .blobs
                .iter()
                .map(|(hash, blob)| (*hash, blob.clone()))
                .collect()
        };
        for (hash, blob) in known {
            if !self.path(hash).exists() {
                make_directory(&self.directory)?;
                whole_file::replace(&self.path(hash), &blob)?;
            }
        }
        Ok(())
    }

    /// Deletes the blob's partial download.
    pub(super) fn discard(&self, hash: Hash) {
        let _ = fs::remove_file(self.part(hash));
    }

    fn remember(&self, hash: Hash, blob: &Bytes) {
        let mut cache = self.lock();
        if cache.blobs.insert(hash, blob.clone()).is_none() {
            cache.bytes += blob.len();
            cache.order.push_back(hash);
            cache.evicted.remove(&hash);
        }
        while cache.bytes > CACHE_BYTES_MAX
            && let Some(oldest) = cache.order.pop_front()
        {
            cache.bytes -= cache.blobs.remove(&oldest).map_or(0, |blob| blob.len());
            cache.evicted.insert(oldest);
        }
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Cache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn path(&self, hash: Hash) -> PathBuf {
        self.directory.join(hash.to_string())
    }

    fn part(&self, hash: Hash) -> PathBuf {
        self.directory.join(format!("{hash}.part"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_papers_make_room_for_a_new_one_and_are_still_there() {
        let directory = tempfile::tempdir().unwrap();
        let blobs = Blobs::open(directory.path()).unwrap();
        let (old, hash) = (Bytes::from_static(b"old"), Hash::blake3(b"old"));
        blobs.put(hash, &old).unwrap();
        blobs.remember(Hash::ZERO, &Bytes::from(vec![0; CACHE_BYTES_MAX]));
        assert!(blobs.has(hash));
        assert_eq!(blobs.lock().order, [Hash::ZERO]);
        assert_eq!(blobs.get(hash), Some(old));
        assert!(!blobs.has(Hash::ZERO), "it made room, and has no file");
    }

    #[test]
    fn a_blob_fetched_in_parts_over_a_restart_is_whole() {
        let directory = tempfile::tempdir().unwrap();
        let hash = Hash::blake3(b"one two");
        Blobs::open(directory.path())
            .unwrap()
            .append(hash, b"one ")
            .unwrap();
        let blobs = Blobs::open(directory.path()).unwrap();
        assert_eq!(blobs.fetched_bytes(hash), 4);
        assert_eq!(blobs.get(hash), None);
        blobs.append(hash, b"two").unwrap();
        blobs.complete(hash).unwrap();
        assert_eq!(
            Blobs::open(directory.path()).unwrap().get(hash).unwrap(),
            "one two"
        );
    }

    #[test]
    fn bytes_of_another_hash_are_thrown_away() {
        let directory = tempfile::tempdir().unwrap();
        let blobs = Blobs::open(directory.path()).unwrap();
        let hash = Hash::blake3(b"right");
        blobs.append(hash, b"wrong").unwrap();
        assert!(matches!(blobs.complete(hash), Err(BlobError::WrongHash(_))));
        assert_eq!((blobs.fetched_bytes(hash), blobs.get(hash)), (0, None));
    }

    #[test]
    fn a_blob_damaged_on_disk_is_not_handed_out() {
        let directory = tempfile::tempdir().unwrap();
        let hash = Hash::blake3(b"paper");
        fs::write(directory.path().join(hash.to_string()), b"pAper").unwrap();
        assert_eq!(Blobs::open(directory.path()).unwrap().get(hash), None);
    }
}
