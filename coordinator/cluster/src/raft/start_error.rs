//! Why a coordinator does not start or cannot be recovered, and what to do about it.

use std::{io, path::PathBuf};

use store::OpenError;

use super::{settings::RaftSettingsError, state_disk::StateDiskError, wal::WalError};

#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error(transparent)]
    Settings(#[from] RaftSettingsError),
    #[error(transparent)]
    Log(#[from] WalError),
    #[error(transparent)]
    State(#[from] StateDiskError),
    /// The log or the state in this directory was deleted or rolled back.
    #[error(
        "{0} is gone or was put back from an older copy, and this machine of the main server knows no other that has what was in it: put back a copy of the whole data directory, or take it away and join the machine with a new token"
    )]
    Wiped(PathBuf),
    /// Raft's log is damaged or does not continue the state, and there is no peer.
    #[error(
        "{cause}, and this machine of the main server knows no other. If somebody has exchanged {data}/state or {data}/raft, put the right one back. Otherwise, as for a copy that was made while the machine ran, stop the service and run `pariksha-coordinator recover --data {data}`, or on one PC `pariksha as-coordinator recover --data {data}`"
    )]
    UnusableLog { data: PathBuf, cause: WalError },
    /// Frames that a start must fold are damaged or missing in this data directory, and there is no peer.
    #[error(
        "this machine lacks answers of an open exam, because a file in {0}/archive is damaged or missing. Connect the backup's drive, or copy the folder `archive` of a copy to {0}/archive/copy. If you have neither, stop the service and run `pariksha-coordinator recover --data {0}`, or on one PC `pariksha as-coordinator recover --data {0}`: the exam servers then deliver those answers again"
    )]
    LacksFrames(PathBuf),
    /// `recover` lacks frames in this data directory, and may not rewind their logs.
    #[error(
        "a file in {0}/archive is damaged or missing. The exam servers cannot deliver its answers again, because a closing has counted them or the upgrade is not finished. Copy the folder `archive` of a copy to {0}/archive/copy, or restore a backup"
    )]
    CannotRewind(PathBuf),
    /// Somebody deleted, renamed or replaced the files while the coordinator ran.
    #[error("somebody deleted or replaced the files of Raft's log or of the state")]
    Deleted,
    #[error("{path}: {source}; check that this user may write there")]
    Io {
        path: PathBuf,
        #[source]
        source: io::Error,
    },
    #[error("Raft does not start: {0}")]
    Raft(String),
}

impl StartError {
    /// Describes the error without the advice on what to do.
    pub(super) fn in_short(&self) -> String {
        match self {
            Self::Wiped(path) => format!("{} was emptied or is older than the rest", path.display()),
            other => other.to_string(),
        }
    }

    /// Returns whether the stored data is at fault, rather than the machine or the settings.
    pub(super) fn is_caused_by_data(&self) -> bool {
        match self {
            Self::Log(error) => error.is_caused_by_data(),
            Self::Wiped(_)
            | Self::State(
                StateDiskError::Damaged(_)
                | StateDiskError::Archive(_)
                | StateDiskError::Open(OpenError::Doubt { .. }),
            ) => true,
            Self::State(_)
            | Self::UnusableLog { .. }
            | Self::Settings(_)
            | Self::Io { .. }
            | Self::Raft(_)
            | Self::LacksFrames(_)
            | Self::CannotRewind(_)
            | Self::Deleted => false,
        }
    }
}
