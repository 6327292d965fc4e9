//! What a daemon settles with its machine before it starts: nobody else runs on its data or may look into it, and it may
//! open as many files as the machine allows. Called by each daemon's `run`.

use std::{
    fs::{self, File, OpenOptions, Permissions},
    io::{self, Read, Write},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
};

use rustix::{
    fs::{FlockOperation, flock},
    io::Errno,
    process::{Resource, Rlimit, getrlimit, setrlimit},
};

/// In the data directory: which process runs on it.
const RUNNING_FILE: &str = "running";

/// Only its user enters a data directory: it holds answers, and keys.
const DIRECTORY_MODE: u32 = 0o700;

/// Why a daemon cannot have its data directory.
#[derive(Debug, thiserror::Error)]
pub enum DataError {
    /// Another process has it.
    #[error(
        "{data} is in use: {program} runs on it already{process}; stop that one first, or give this one another data directory"
    )]
    InUse {
        /// The data directory that is locked.
        data: PathBuf,
        /// The program, as people type it.
        program: &'static str,
        /// Its number, where it could be read: ` (process 1234)`.
        process: String,
    },
    /// It is not there.
    #[error(
        "{data}: {source}; check that the directory exists and belongs to the user that runs the service"
    )]
    Missing {
        /// The data directory that was expected.
        data: PathBuf,
        /// What the operating system said.
        source: io::Error,
    },
}

/// A data directory that belongs to this process until it ends, or this value is dropped.
#[derive(Debug)]
pub struct OwnData {
    _held: Option<File>,
}

impl OwnData {
    /// Takes the directory, and closes it to other users. A full disk does not keep anybody from starting.
    pub fn take(data: &Path, program: &'static str) -> Result<Self, DataError> {
        let metadata = fs::metadata(data).map_err(|source| DataError::Missing {
            data: data.to_owned(),
            source,
        })?;
        if metadata.permissions().mode() & 0o077 != 0
            && let Err(error) = fs::set_permissions(data, Permissions::from_mode(DIRECTORY_MODE))
        {
            tracing::warn!(%error, data = %data.display(), "other users of this machine can read this directory: chmod 700 it");
        }
        let opened = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .mode(0o600)
            .open(data.join(RUNNING_FILE));
        let mut file = match opened {
            Ok(file) => file,
            Err(error) => {
                tracing::warn!(%error, "whether another process runs on this data is not known");
                return Ok(Self { _held: None });
            }
        };
        if flock(&file, FlockOperation::NonBlockingLockExclusive) == Err(Errno::WOULDBLOCK) {
            let mut number = String::new();
            let read = file.read_to_string(&mut number);
            let number = number.trim();
            let process = match read {
                Ok(_) if !number.is_empty() => format!(" (process {number})"),
                Ok(_) | Err(_) => String::new(),
            };
            return Err(DataError::InUse {
                data: data.to_owned(),
                program,
                process,
            });
        }
        // Only people read it.
        let _ = file
            .set_len(0)
            .and_then(|()| writeln!(file, "{}", std::process::id()));
        Ok(Self { _held: Some(file) })
    }
}

/// Allows this process as many open files as its user may have: shells and services often begin with 1,024, and each candidate's
/// connection is one.
pub fn raise_open_files() {
    let limit = getrlimit(Resource::Nofile);
    if limit.current == limit.maximum {
        return;
    }
    let wished = Rlimit {
        current: limit.maximum,
        ..limit
    };
    if let Err(error) = setrlimit(Resource::Nofile, wished) {
        tracing::warn!(%error, allowed = limit.current, "no more open files are allowed than before");
    }
}

/// How many files this process has open, and how many it may; `None` where nobody limits them or they cannot be counted.
pub fn open_files() -> Option<(u64, u64)> {
    let max = getrlimit(Resource::Nofile).current?;
    match fs::read_dir("/proc/self/fd") {
        Ok(open) => Some((open.count() as u64, max)),
        // The one that would count them is one too many.
        Err(error) if error.raw_os_error() == Some(Errno::MFILE.raw_os_error()) => Some((max, max)),
        Err(_) => None,
    }
}

/// What to say of [`open_files`] where few are left. Each connection is one; the last tenth is for those that are there.
pub fn files_alarm((open, max): (u64, u64)) -> Option<String> {
    (open.saturating_mul(10) >= max.saturating_mul(9)).then(|| {
        format!("{open} of {max} files that this process may open are open: raise the limit (LimitNOFILE of its service, or `ulimit -Hn`) and restart it")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_data_directory_has_one_process_and_no_other_readers() {
        let data = std::env::temp_dir().join(format!("pariksha-own-data-{}", std::process::id()));
        fs::create_dir_all(&data).unwrap();
        fs::set_permissions(&data, Permissions::from_mode(0o755)).unwrap();
        let first = OwnData::take(&data, "pariksha-node run").unwrap();
        assert_eq!(
            fs::metadata(&data).unwrap().permissions().mode() & 0o777,
            DIRECTORY_MODE
        );
        let refused = OwnData::take(&data, "pariksha-node run").unwrap_err().to_string();
        let named = format!("(process {})", std::process::id());
        assert!(
            refused.contains("in use") && refused.contains(&named),
            "{refused}"
        );
        drop(first);
        drop(OwnData::take(&data, "pariksha-node run").unwrap());
        fs::remove_dir_all(&data).unwrap();
        assert!(matches!(
            OwnData::take(&data, "x"),
            Err(DataError::Missing { .. })
        ));
    }

    #[test]
    fn open_files_are_counted_and_as_many_are_allowed_as_can_be() {
        raise_open_files();
        let limit = getrlimit(Resource::Nofile);
        assert_eq!(limit.current, limit.maximum);
        if let Some((open, max)) = open_files() {
            assert!(open > 2 && open < max);
        }
    }
}
