//! Why the log does not open, in words for whoever looks after the machine.

use std::{
    io,
    path::{Path, PathBuf},
};

/// Why the log does not open.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// A log's store could not be opened.
    #[error(transparent)]
    Store(#[from] store::OpenError),
    /// A file or directory beside the stores could not be used.
    #[error(
        "{path}: {source}; check that the disk has room and can hold more files (df -h, df -i), and that the directory belongs to the exam server's user"
    )]
    File {
        /// The path that the operating system refused.
        path: PathBuf,
        /// What the operating system said.
        source: io::Error,
    },
    /// The committer's thread.
    #[error("the committer's thread cannot be started: {0}")]
    Thread(io::Error),
}

impl OpenError {
    pub(super) fn file(path: &Path, source: io::Error) -> Self {
        Self::File {
            path: path.to_owned(),
            source,
        }
    }
}
