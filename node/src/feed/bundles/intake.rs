//! The import of one bundle, from its first byte until the file is stored as the latest bundle. It holds one paper in
//! memory at a time, plus the documents, which the feed keeps in memory anyway.

use std::{
    fs::{self, File},
    io::{self, BufReader},
    path::{Path, PathBuf},
    pin::pin,
};

use bytes::Bytes;
use futures::{Stream, StreamExt, TryStreamExt};
use protocol::{
    bundle::{BundleError, BundleReader, FileKey, HEAD_BYTES_MAX, Head, Part},
    hash::Hash,
};
use store::whole_file;
use tokio::{io::AsyncWriteExt, sync::OwnedMutexGuard};

use super::{Bundles, ImportError, Imported, origin};
use crate::{
    disk_work::disk_work,
    feed::{Age, Stored},
};

/// The import lock and the temporary file. Dropping it deletes the file, unless the import has renamed it into place.
struct Incoming {
    path: PathBuf,
    _turn: OwnedMutexGuard<()>,
}

impl Drop for Incoming {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.path);
    }
}

impl Bundles {
    /// Imports the bundle whose bytes `chunks` yields. Once the file has been received and synced, the import runs to
    /// completion even if the caller is cancelled.
    pub async fn import(
        &self,
        chunks: impl Stream<Item = io::Result<Bytes>>,
    ) -> Result<Imported, ImportError> {
        let mut chunks = pin!(chunks.map_err(BundleError::Unreadable).fuse());
        let mut beginning = Vec::new();
        while beginning.len() < HEAD_BYTES_MAX
            && let Some(chunk) = chunks.try_next().await?
        {
            beginning.extend_from_slice(&chunk);
        }
        let (head, key) = self.admit(&beginning)?;
        let incoming = Incoming {
            _turn: self.shared.importing.clone().lock_owned().await,
            path: self.incoming_path(),
        };
        self.check_room(&head)?;
        let mut file = tokio::fs::File::create(&incoming.path).await?;
        let (mut left, mut next) = (head.file_bytes(), Some(Bytes::from(beginning)));
        while let Some(chunk) = next {
            left = left
                .checked_sub(chunk.len() as u64)
                .ok_or(BundleError::Damaged(head.file_bytes()))?;
            file.write_all(&chunk).await?;
            next = chunks.try_next().await?;
        }
        // tokio writes in the background, and only `flush` reports a failure of the last write.
        file.flush().await?;
        file.sync_all().await?;
        let this = self.clone();
        disk_work(move || this.apply(&incoming, head, &key)).await
    }

    pub(super) fn read(&self, path: &Path) -> Result<BundleReader<BufReader<File>>, ImportError> {
        let file = BufReader::new(File::open(path)?);
        Ok(BundleReader::open(file, &self.credentials()?.cluster)?)
    }

    fn apply(&self, incoming: &Incoming, head: Head, key: &FileKey) -> Result<Imported, ImportError> {
        let (deps, header) = (&self.shared.deps, &head.header);
        let entries = self.verify(&incoming.path, key)?;
        let now = self.now();
        // Store the papers and the time's lower bound before the documents. Then no sitting appears without its paper,
        // and no exam begins on an unconfirmed clock.
        let papers_added = self.import_papers(&incoming.path, key, deps.feed.age_of(origin(&head), now))?;
        deps.time.not_before(header.made);
        let (age, documents_changed) = deps.feed.import(origin(&head), entries, now)?;
        tracing::info!(made = %header.made, ?age, documents_changed, papers_added, "a bundle was imported");
        let imported = Imported {
            district: header.district_name.clone(),
            made: header.made,
            contents: header.contents,
            older: age != Age::Latest,
            documents_changed,
            papers_added,
        };
        let kept_made = self.shared.kept.borrow().as_ref().map(|kept| kept.header.made);
        if (age == Age::Latest && documents_changed > 0) || kept_made <= Some(header.made) {
            match self.keep(incoming) {
                Ok(()) => drop(self.shared.kept.send_replace(Some(head))),
                Err(error) => {
                    tracing::warn!(%error, "the bundle cannot be kept for the district's other nodes");
                }
            }
        }
        Ok(imported)
    }

    /// Verifies the whole file, and returns its documents.
    fn verify(&self, path: &Path, key: &FileKey) -> Result<Vec<Stored>, ImportError> {
        let mut reader = self.read(path)?;
        let mut entries = Vec::new();
        while let Some(piece) = reader.next_piece()? {
            if let Part::Document(entry) = piece.decrypt(key)? {
                entries.push(Stored::from(*entry));
            }
        }
        Ok(entries)
    }

    /// Stores the bundle's papers, and returns how many were new. From an outdated bundle it takes only papers that the
    /// feed has announced and not yet fetched.
    fn import_papers(&self, path: &Path, key: &FileKey, age: Age) -> Result<usize, ImportError> {
        let feed = &self.shared.deps.feed;
        let (mut reader, missing) = (self.read(path)?, feed.missing_blobs());
        let mut added = 0;
        while let Some(piece) = reader.next_piece()? {
            if !piece.is_document()
                && let Part::Paper(sealed) = piece.decrypt(key)?
                && (age != Age::Outdated || missing.contains(&Hash::blake3(&sealed)))
            {
                added += usize::from(feed.import_paper(&sealed)?);
            }
        }
        Ok(added)
    }

    fn keep(&self, incoming: &Incoming) -> io::Result<()> {
        fs::rename(&incoming.path, self.kept_path())?;
        whole_file::sync_parent(&self.kept_path())
    }
}
