//! Opens a sled directory defensively: on a separate thread, under `catch_unwind`, and with a timeout. On damaged files
//! sled may panic (in the caller or in its own threads), hang, or open with rows missing. The first two are reported as
//! a [`Doubt`]. The caller must detect the third by verifying the rows.

use std::{
    any::Any,
    fs::{self, File, OpenOptions},
    io,
    panic::{AssertUnwindSafe, catch_unwind},
    path::Path,
    sync::mpsc::{RecvTimeoutError, sync_channel},
    thread,
    time::Duration,
};

use super::{
    Durable,
    deleted::{DATABASE_FILE, SETTINGS_FILE},
};
use crate::{Doubt, OpenError, Settings, directory, page_cache};

/// sled's segment size. Never change it: sled cannot open a directory that was written with another size. A page over a
/// quarter of a segment becomes a separate file that sled never fsyncs, and with 8 MiB no page is that large (see
/// [`super::VALUE_BYTES_MAX`]).
const SEGMENT_BYTES: usize = 8 * 1024 * 1024;

const READ_BYTES: usize = 1024 * 1024;

/// The number of attempts to take sled's file lock. sled releases the lock of a closed database only once its own
/// threads have noticed the close.
pub(crate) const LOCK_ATTEMPTS: u32 = 100;
pub(crate) const LOCK_PAUSE: Duration = Duration::from_millis(30);

/// Opens or creates a store on a separate thread, and waits for it up to the timeout.
pub(super) fn open(dir: &Path, settings: &Settings) -> Result<Durable, OpenError> {
    let limit = settings.open_limit() + recovery_time(dir);
    let (sender, receiver) = sync_channel(1);
    let (path, settings) = (dir.to_path_buf(), settings.clone());
    thread::Builder::new()
        .name("store-open".into())
        .spawn(move || sender.send(open_here(&path, &settings)))
        .map_err(OpenError::io(dir))?;
    match receiver.recv_timeout(limit) {
        Ok(opened) => opened,
        Err(RecvTimeoutError::Timeout) => Err(doubt(dir, Doubt::Hung(limit.as_secs()))),
        Err(RecvTimeoutError::Disconnected) => Err(doubt(
            dir,
            Doubt::Database("the opening thread ended without a result".into()),
        )),
    }
}

/// Returns the time allowed for sled's recovery in addition to the timeout: one second for each 8 MiB of the database.
pub(crate) fn recovery_time(dir: &Path) -> Duration {
    let bytes = fs::metadata(dir.join(DATABASE_FILE)).map_or(0, |file| file.len());
    Duration::from_secs(bytes / SEGMENT_BYTES as u64)
}

/// Opens a store on the calling thread, catching panics. The caller must enforce its own timeout.
pub(crate) fn open_here(dir: &Path, settings: &Settings) -> Result<Durable, OpenError> {
    let refuse = OpenError::io(dir);
    directory::create(dir).map_err(refuse)?;
    let config = sled::Config::new()
        .path(dir)
        .segment_size(SEGMENT_BYTES)
        .mode(sled::Mode::HighThroughput)
        .flush_every_ms(None)
        .use_compression(false)
        .cache_capacity(settings.cache_bytes);
    read_through(&dir.join(DATABASE_FILE)).map_err(refuse)?;
    let tree = open_when_free(dir, &config)?;
    // The data that sled just read may exist only in the page cache, if a process was killed between write and fsync.
    // Make it durable before anybody can read it.
    let files = sync_all(dir).map_err(refuse)?;
    Ok(Durable::new(dir.to_path_buf(), tree, files, settings.sync))
}

/// Reads the whole file before sled does, to surface I/O errors. sled treats unreadable data as empty and carries on:
/// on a disk that answered reads with `EIO`, a log of 600 answers opened with none and was quarantined. It evicts the
/// page cache first, so that the disk itself is read.
fn read_through(file: &Path) -> io::Result<()> {
    match File::open(file) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        opened => {
            let file = opened?;
            page_cache::forget(&file)?;
            let mut reader = io::BufReader::with_capacity(READ_BYTES, file);
            io::copy(&mut reader, &mut io::sink()).map(drop)
        }
    }
}

fn open_when_free(dir: &Path, config: &sled::Config) -> Result<sled::Db, OpenError> {
    for _ in 0..LOCK_ATTEMPTS {
        match catch_unwind(AssertUnwindSafe(|| config.open())) {
            Ok(Ok(tree)) => return Ok(tree),
            Ok(Err(error)) if is_locked(&error) => thread::sleep(LOCK_PAUSE),
            Ok(Err(error)) => return Err(classify(dir, error)),
            Err(panic) => return Err(unusable(dir, panic_text(&*panic))),
        }
    }
    Err(OpenError::InUse(dir.to_path_buf()))
}

fn is_locked(error: &sled::Error) -> bool {
    matches!(error, sled::Error::Io(error) if error.to_string().contains("could not acquire lock"))
}

/// Classifies sled's error. Only a failure of the machine is an [`OpenError::Io`]. Everything else is a [`Doubt`] about
/// the data.
fn classify(dir: &Path, error: sled::Error) -> OpenError {
    use io::ErrorKind::{OutOfMemory, PermissionDenied, QuotaExceeded, ReadOnlyFilesystem, StorageFull};
    match error {
        sled::Error::Io(source)
            if matches!(
                source.kind(),
                PermissionDenied | StorageFull | ReadOnlyFilesystem | QuotaExceeded | OutOfMemory
            ) || is_machine_fault(&source) =>
        {
            OpenError::io(dir)(source)
        }
        other => unusable(dir, other.to_string()),
    }
}

/// Returns whether the error is `EIO`, `EMFILE` or `ENFILE`, which have no `ErrorKind` of their own. A disk that cannot
/// be read now is no reason to quarantine a good log, because the next start may read it.
fn is_machine_fault(error: &io::Error) -> bool {
    matches!(error.raw_os_error(), Some(EIO | 23 | 24))
}

const EIO: i32 = 5;
const ENOSPC: i32 = 28;

/// The messages of I/O errors, with their codes, for recognising them when sled reports only a string.
const IO_ERROR_MESSAGES: [(&str, i32); 2] =
    [("Input/output error", EIO), ("No space left on device", ENOSPC)];

/// Classifies a failure that sled reported only as text: an I/O error if the disk is unreadable or full, and otherwise
/// a [`Doubt`].
pub(crate) fn unusable(dir: &Path, why: String) -> OpenError {
    if let Some((_, code)) = IO_ERROR_MESSAGES.iter().find(|(words, _)| why.contains(words)) {
        return OpenError::io(dir)(io::Error::from_raw_os_error(*code));
    }
    doubt(dir, Doubt::Database(why))
}

/// Fsyncs the database, its settings file, its directory and the parent directory. Returns the file handle that commits
/// will fsync, and the contents of the settings file.
fn sync_all(dir: &Path) -> io::Result<(File, Vec<u8>)> {
    let file = OpenOptions::new()
        .read(true)
        .write(true)
        .open(dir.join(DATABASE_FILE))?;
    file.sync_all()?;
    File::open(dir.join(SETTINGS_FILE))?.sync_all()?;
    directory::sync(dir)?;
    directory::sync(&directory::parent(dir))?;
    Ok((file, fs::read(dir.join(SETTINGS_FILE))?))
}

fn doubt(dir: &Path, doubt: Doubt) -> OpenError {
    OpenError::Doubt {
        dir: dir.to_path_buf(),
        doubt,
    }
}

pub(crate) fn panic_text(panic: &(dyn Any + Send)) -> String {
    let text = panic
        .downcast_ref::<&str>()
        .map(|text| (*text).to_owned())
        .or_else(|| panic.downcast_ref::<String>().cloned());
    text.map_or_else(|| "it panicked".to_owned(), |text| format!("it panicked: {text}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_that_cannot_be_read_or_is_full_is_no_reason_to_doubt_the_log() {
        let dir = Path::new("log");
        for code in [EIO, ENOSPC] {
            let refusal = || io::Error::from_raw_os_error(code);
            let panicked = format!(
                "it panicked: called `Result::unwrap()` on an `Err` value: {:?}",
                refusal()
            );
            let refused = [
                classify(dir, sled::Error::Io(refusal())),
                unusable(dir, panicked),
                unusable(dir, format!("IO error: {}", refusal())),
            ];
            for error in refused {
                assert!(matches!(error, OpenError::Io { .. }), "{error}");
            }
        }
        assert!(matches!(unusable(dir, "corrupt".into()), OpenError::Doubt { .. }));
    }
}
