//! Ends an incarnation of the log after a fork: the centre or a peer has a different history for the same incarnation
//! and sequence, because this disk was rolled back or cloned. Nothing more is acknowledged under that incarnation. A
//! marker file makes the next start quarantine it and begin a new one. The task that watches shipping and replication
//! sets the marker.

use std::{
    io,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use protocol::ids::Sequence;
use store::whole_file;

use super::incarnation::IncarnationPaths;

/// A flag, with its marker file, that is set when this incarnation turns out to be forked. Clones share the flag.
#[derive(Debug, Clone)]
pub struct ForkMark {
    path: Arc<PathBuf>,
    is_forked: Arc<AtomicBool>,
}

impl ForkMark {
    pub(super) fn of(incarnation: &IncarnationPaths) -> Self {
        Self {
            path: Arc::new(incarnation.forked.clone()),
            is_forked: Arc::default(),
        }
    }

    pub fn is_forked(&self) -> bool {
        self.is_forked.load(Ordering::Acquire)
    }

    /// Ends this incarnation, which forked at `at`. Nothing more is acknowledged under it, and it is not continued
    /// after a restart. Blocks on the disk.
    pub fn seal(&self, at: Sequence) -> io::Result<()> {
        self.is_forked.store(true, Ordering::Release);
        whole_file::replace(&self.path, at.to_string().as_bytes())
    }
}
