//! The errors of storing a copied frame.

use std::{io, path::PathBuf};

use protocol::ids::{LogId, Sequence};
use store::{OpenError, StoreError};

use super::COPIES_MAX;

#[derive(Debug, thiserror::Error)]
pub enum CopyError {
    #[error(
        "{path}: {source}; check the disk's space and that the directory belongs to the exam server's user"
    )]
    File { path: PathBuf, source: io::Error },
    /// The copy's store could not be created or reopened.
    #[error("a copy of log {log} cannot be made: {source}")]
    Open { log: LogId, source: OpenError },
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("frames of log {log} are missing before sequence {first}")]
    Gap {
        log: LogId,
        /// The first sequence of the refused frame.
        first: Sequence,
    },
    /// The frame conflicts with the history that was copied before.
    #[error(
        "log {log} comes with another history at sequence {first} than was copied before; both are kept where they are"
    )]
    Fork {
        log: LogId,
        /// The first sequence of the frame that conflicts.
        first: Sequence,
    },
    #[error("{COPIES_MAX} logs are copied here already; log {0} is not taken until one of them yields")]
    TooMany(LogId),
    /// The frame continues a log that retention has already removed.
    #[error(
        "log {log} was complete at sequence {head} when it was removed here, and goes on: its exam server must begin a new one"
    )]
    Removed {
        log: LogId,
        /// The log's last sequence when it was removed.
        head: Sequence,
    },
}
