//! Why a frame was not copied.

use std::{io, path::PathBuf};

use protocol::ids::{LogId, Sequence};
use store::{OpenError, StoreError};

use super::COPIES_MAX;

/// Why a frame was not copied.
#[derive(Debug, thiserror::Error)]
pub enum CopyError {
    /// The directory of the copies could not be used.
    #[error(
        "{path}: {source}; check the disk's space and that the directory belongs to the exam server's user"
    )]
    File {
        /// The path that the operating system refused.
        path: PathBuf,
        /// What the operating system said.
        source: io::Error,
    },
    /// A new copy could not be made.
    #[error("a copy of log {log} cannot be made: {source}")]
    Open {
        /// The log that was to be copied.
        log: LogId,
        /// Why its store could not be opened.
        source: OpenError,
    },
    /// The copy cannot be written.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// Frames between are missing.
    #[error("frames of log {log} are missing before sequence {first}")]
    Gap {
        /// The log whose copy would have a gap.
        log: LogId,
        /// Where the frame begins.
        first: Sequence,
    },
    /// Another history than the one copied before.
    #[error(
        "log {log} comes with another history at sequence {first} than was copied before; both are kept where they are"
    )]
    Fork {
        /// The log that has two histories.
        log: LogId,
        /// The first sequence of the frame that conflicts.
        first: Sequence,
    },
    /// The limit on copied logs is reached.
    #[error("{COPIES_MAX} logs are copied here already; log {0} is not taken until one of them yields")]
    TooMany(LogId),
    /// It goes on after retention has removed it.
    #[error(
        "log {log} was complete at sequence {head} when it was removed here, and goes on: its exam server must begin a new one"
    )]
    Removed {
        /// The log that retention removed.
        log: LogId,
        /// Where it ended.
        head: Sequence,
    },
}
