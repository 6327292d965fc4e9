//! Reloads evicted table pages from the disk for the state, and stops the state machine if that fails.

use std::{
    fmt::Display,
    sync::{Arc, OnceLock},
};

use daemon::CancellationToken;
use state::{RowSource, StoredRow};

use crate::raft::state_disk::{Manifest, StateDisk};

/// Records the first error that made the state machine unusable. Clones share it.
#[derive(Debug, Clone, Default)]
pub(super) struct Failure {
    /// Set before `token` is cancelled.
    pub(super) cause: Arc<OnceLock<String>>,
    pub(super) token: CancellationToken,
}

#[derive(Debug)]
struct PageSource {
    state_disk: StateDisk,
    generation: u64,
    failure: Failure,
}

impl Failure {
    pub(super) fn raise(&self, error: &dyn Display) {
        self.cause.get_or_init(|| error.to_string());
        self.token.cancel();
    }
}

pub(super) fn page_source(
    state_disk: &StateDisk,
    manifest: &Manifest,
    failure: &Failure,
) -> Arc<dyn RowSource> {
    Arc::new(PageSource {
        state_disk: state_disk.clone(),
        generation: manifest.generation,
        failure: failure.clone(),
    })
}

impl RowSource for PageSource {
    fn read(&self, first: &[u8], last: &[u8]) -> Result<Vec<StoredRow>, String> {
        self.state_disk
            .rows_between(self.generation, first, last)
            .map_err(|error| error.to_string())
    }

    fn fail(&self, why: &str) {
        // Otherwise the next start could rely on the table's directory, and would not see the damage.
        self.state_disk.invalidate_set_checksums();
        self.failure.raise(&why);
    }
}
