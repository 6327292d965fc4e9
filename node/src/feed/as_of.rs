//! Stores the centre's time at which this node's feed was last complete, whether over the line or from a bundle.
//! Revisions alone cannot order those two sources, because a centre that was restored from a backup reuses them. The
//! same holds for the access codes that tokens name. Used by [`super::Feed`].

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::{codec, ids::Revision, time::Instant};
use serde::{Deserialize, Serialize};
use store::whole_file;

/// The minimum interval between writes while the revision is unchanged. The centre sends its time every two seconds.
const WRITE_EVERY_MS: u64 = 60_000;

/// A moment at which the feed was complete.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct AsOf {
    pub(super) at: Instant,
    /// The revision of the newest document at that moment. If the current revision differs, more documents have arrived
    /// since, at an unknown time.
    pub(super) revision: Revision,
}

#[derive(Debug)]
pub(super) struct AsOfFile {
    path: PathBuf,
    latest: Option<AsOf>,
    written: Option<AsOf>,
}

impl AsOfFile {
    /// Loads the file. If it is missing or unreadable, the time is unknown, and a bundle is compared with the feed by
    /// revision alone.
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

    /// Updates the time, and writes it if it has changed enough. Blocks on the disk. A failure is only logged, because
    /// a full disk should not stop the feed.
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
