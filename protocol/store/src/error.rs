//! The store's errors. Opening distinguishes three cases: another process has the store ([`OpenError::InUse`]), the
//! machine failed ([`OpenError::Io`]), or the data cannot be trusted ([`Doubt`]). Only the last may lead to a
//! quarantine.

use std::{
    io,
    path::{Path, PathBuf},
};

use protocol::{
    ids::{LogId, Sequence},
    watermark::{Continuity, Watermark},
};

/// Why a log's directory cannot be trusted. The data is kept: the caller should quarantine the directory, start a new
/// incarnation, and refetch the frames.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Doubt {
    #[error("the log has no head file: it was not created completely, or the file was removed")]
    HeadMissing,
    #[error("neither slot of the head file is intact")]
    HeadUnreadable,
    #[error("the directory holds log {found} where {expected} belongs")]
    OtherLog { expected: LogId, found: LogId },
    /// sled reported damage or panicked, or its files are missing.
    #[error("the database does not open: {0}")]
    Database(String),
    #[error("opening made no progress for {0} s")]
    Hung(u64),
    #[error("the entry at sequence {at} is damaged: {why}")]
    Damaged {
        /// The sequence that the frame is stored under.
        at: Sequence,
        why: String,
    },
    /// The hash chain is broken: a frame is missing, or belongs to a different history.
    #[error("the chain breaks after sequence {after}: {why}")]
    Broken {
        /// The last sequence that was good.
        after: Sequence,
        why: String,
    },
    /// The log ends before the sequence in its head file, because it was truncated or restored from an older copy.
    #[error("the log ends at sequence {found}, its head says {expected}: frames are missing")]
    Short {
        found: Sequence,
        /// The sequence that the log should have reached.
        expected: Sequence,
    },
    /// The frame at the head file's sequence has a different hash than the head file records.
    #[error("the frame that ends at sequence {0} is not the one that the head names")]
    OtherHistory(Sequence),
}

impl Doubt {
    /// Returns a short label for the name of the quarantine directory.
    pub fn slug(&self) -> &'static str {
        match self {
            Self::HeadMissing => "head-missing",
            Self::HeadUnreadable => "head-unreadable",
            Self::OtherLog { .. } => "other-log",
            Self::Database(_) => "database",
            Self::Hung(_) => "hung",
            Self::Damaged { .. } => "damaged",
            Self::Broken { .. } => "broken",
            Self::Short { .. } => "short",
            Self::OtherHistory(_) => "other-history",
        }
    }
}

#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error("there is no log in {0}; create it first")]
    Missing(PathBuf),
    /// The directory for a new log is not empty.
    #[error("{0} exists already; a new log needs a directory of its own")]
    Exists(PathBuf),
    /// Another process, or another handle in this process, has the store open.
    #[error("{0} is in use by another process; stop that one first")]
    InUse(PathBuf),
    #[error(
        "{dir} cannot be opened: {source}; check that the disk has room and that this user may write there"
    )]
    Io {
        dir: PathBuf,
        #[source]
        source: io::Error,
    },
    #[error("{dir} cannot be trusted: {doubt}; it is kept, put it into quarantine and fetch the data anew")]
    Doubt { dir: PathBuf, doubt: Doubt },
}

impl OpenError {
    pub(crate) fn io(dir: &Path) -> impl Fn(io::Error) -> Self + Copy {
        move |source| Self::Io {
            dir: dir.to_path_buf(),
            source,
        }
    }
}

#[derive(Debug, Clone, thiserror::Error)]
pub enum StoreError {
    /// A commit or a read failed, now or earlier. Nothing is retried: the process must exit, and then reopen and verify
    /// the store.
    #[error(
        "the store in {dir} has failed ({why}); acknowledge nothing more, end the process, open it again"
    )]
    Failed {
        dir: PathBuf,
        /// The message of the first failure.
        why: String,
    },
    /// A key or value exceeds its limit. sled would store larger ones in separate files that it never fsyncs.
    #[error("a row of {key_bytes} + {value_bytes} bytes is over the limit; split it")]
    TooLarge { key_bytes: usize, value_bytes: usize },
    #[error("a batch of {0} bytes is over the limit; commit in several")]
    BatchTooLarge(usize),
    /// The frame does not continue the log. Nothing was written.
    #[error("the frame at sequence {first} does not follow sequence {}: {continuity:?}", head.sequence)]
    Discontinuous {
        first: Sequence,
        /// The current end of the log.
        head: Watermark,
        continuity: Continuity,
    },
    /// The frame belongs to another log. Nothing was written.
    #[error("a frame of log {frame} was given to log {log}")]
    OtherLog { log: LogId, frame: LogId },
}
