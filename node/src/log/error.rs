//! The errors of opening the log, worded for whoever maintains the machine.

use std::{
    io,
    path::{Path, PathBuf},
};

#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// A log's store could not be opened.
    #[error(transparent)]
    Store(#[from] store::OpenError),
    /// A file or directory outside the stores could not be accessed.
    #[error(
        "{path}: {source}; check that the disk has room and can hold more files (df -h, df -i), and that the directory belongs to the exam server's user"
    )]
    File { path: PathBuf, source: io::Error },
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
