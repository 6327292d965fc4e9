//! Prepares the machine before a daemon starts: locks the data directory, hides it from other users, and raises the
//! limit on open files. Called by each daemon's `run`.

use std::{
    fs::{self, File, OpenOptions, Permissions},
    io::{self, Read, Write},
    os::unix::fs::{OpenOptionsExt, PermissionsExt},
    path::{Path, PathBuf},
    thread,
    time::Duration,
};

use rustix::{
    fs::{FlockOperation, flock},
    io::Errno,
    process::{Resource, Rlimit, getrlimit, setrlimit},
};

/// The lock file in the data directory. It contains the id of the process that holds the lock.
pub(crate) const RUNNING_FILE: &str = "running";

/// How often the lock is tried, and the pause between the tries. [`OwnData::is_taken`] holds it for a moment, which
/// must not keep a daemon from starting.
const LOCK_TRIES: u32 = 20;
const LOCK_PAUSE: Duration = Duration::from_millis(25);

/// Only the owner may enter a data directory, because it contains answers and keys.
const DIRECTORY_MODE: u32 = 0o700;

#[derive(Debug, thiserror::Error)]
pub enum DataError {
    #[error(
        "{data} is in use: {program} runs on it already{process}; stop that one first, or give this one another data directory"
    )]
    InUse {
        data: PathBuf,
        /// The program's name on the command line.
        program: &'static str,
        /// The lock holder's process id, formatted as ` (process 1234)`. Empty if it could not be read.
        process: String,
    },
    #[error(
        "{data}: {source}; check that the directory exists and belongs to the user that runs the service"
    )]
    Missing { data: PathBuf, source: io::Error },
}

/// An exclusive lock on a data directory, held until this value is dropped or the process ends.
#[derive(Debug)]
pub struct OwnData {
    _held: Option<File>,
}

impl OwnData {
    /// Locks the directory and removes other users' access to it. If the lock file cannot be opened, as on a full disk,
    /// this logs a warning and succeeds without a lock.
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
        if !try_lock(&file) {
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
        // The process id is only a hint, so a failed write is ignored.
        let _ = file
            .set_len(0)
            .and_then(|()| writeln!(file, "{}", std::process::id()));
        Ok(Self { _held: Some(file) })
    }

    /// Returns whether a process holds the lock of `data`. A copy of a locked directory is not locked.
    pub fn is_taken(data: &Path) -> bool {
        File::open(data.join(RUNNING_FILE))
            .is_ok_and(|file| flock(&file, FlockOperation::NonBlockingLockShared) == Err(Errno::WOULDBLOCK))
    }
}

/// Returns `false` if another process keeps the lock. A file system without locks counts as success.
fn try_lock(file: &File) -> bool {
    for _ in 0..LOCK_TRIES {
        if flock(file, FlockOperation::NonBlockingLockExclusive) != Err(Errno::WOULDBLOCK) {
            return true;
        }
        thread::sleep(LOCK_PAUSE);
    }
    false
}

/// Raises the soft limit on open files to the hard limit. Shells and services often start with 1,024, and each
/// candidate's connection needs a file descriptor.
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

/// Returns the number of files that this process has open, and its limit. Returns `None` if there is no limit or the
/// files cannot be counted.
pub fn open_files() -> Option<(u64, u64)> {
    let max = getrlimit(Resource::Nofile).current?;
    match fs::read_dir("/proc/self/fd") {
        Ok(open) => Some((open.count() as u64, max)),
        // Counting needs one more file descriptor, so this error means that the limit is reached.
        Err(error) if error.raw_os_error() == Some(Errno::MFILE.raw_os_error()) => Some((max, max)),
        Err(_) => None,
    }
}

/// Returns an alarm message if the result of [`open_files`] is at 90 % of the limit or more. Each connection needs a
/// descriptor, and the last tenth is a reserve for the existing connections.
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
