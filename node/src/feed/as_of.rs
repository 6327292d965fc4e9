//! The centre's time at which this node last had its whole feed, by the line or by a bundle. Revisions alone cannot order the two: a centre
//! that was restored from a backup uses them again. Kept beside the feed's documents. Used by [`super::Feed`].

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::{codec, ids::Revision, time::Instant};
use serde::{Deserialize, Serialize};
use store::whole_file;

/// The line says the time every two seconds. While no document changes, it is written this seldom.
const WRITE_EVERY_MS: u64 = 60_000;

/// One moment at which the feed was whole.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct AsOf {
    /// By the centre's clock.
    pub(super) at: Instant,
    /// That of the newest document held then. If it is another now, more has come since, at an unknown time.
    pub(super) revision: Revision,
}

/// The latest one, and the file that it stands in.
#[derive(Debug)]
pub(super) struct AsOfFile {
    path: PathBuf,
    latest: Option<AsOf>,
    written: Option<AsOf>,
}

impl AsOfFile {
    /// A file that is missing or unreadable counts as none: then revisions decide.
    pub(super) fn open(directory: &Path) -> Self {
        let path = directory.join("as-of");
        let written = std::fs::read(&path)
            .ok()
            .and_then(|bytes| codec::decode(&bytes).ok());
        Self {
            path,
            latest: written,
            written,
        }
    }

    pub(super) fn get(&self) -> Option<AsOf> {
        self.latest
    }

    /// Blocks on the disk. A full disk is no reason to stop following the feed, so a failure is only logged.
    pub(super) fn set(&mut self, as_of: AsOf) {
        self.latest = Some(as_of);
        let is_near = |written: AsOf| {
            written.revision == as_of.revision
                && as_of.at.since_ms(written.at).unsigned_abs() < WRITE_EVERY_MS
        };
        if self.written.is_some_and(is_near) {
            return;
        }
        let bytes = codec::encode(&as_of).map_err(io::Error::other);
        match bytes.and_then(|bytes| whole_file::replace(&self.path, &bytes)) {
            Ok(()) => self.written = self.latest,
            Err(error) => {
                tracing::debug!(path = %self.path.display(), %error, "the feed's time was not written");
            }
        }
    }
}
