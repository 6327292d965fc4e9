//! Durable writes of small files beside the logs, such as markers, tombstones, settings and keys. A file is on disk
//! when the call returns, and its contents are readable only by its owner unless it is public. Replacing is atomic: a
//! reader sees either the old file or the new one.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Write},
    os::unix::fs::OpenOptionsExt,
    path::Path,
};

use crate::directory;

const OWNER_ALONE: u32 = 0o600;
const PUBLIC: u32 = 0o644;

/// Atomically replaces the file at `path`, by writing `<name>.new` and renaming it. Only the owner may read it. Blocks
/// on the disk.
pub fn replace(path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace_as(path, bytes, OWNER_ALONE)
}

/// Like [`replace`], for a file that everybody may read, such as a certificate.
pub fn replace_public(path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace_as(path, bytes, PUBLIC)
}

fn replace_as(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    let mut beside = path.as_os_str().to_owned();
    beside.push(".new");
    let beside = Path::new(&beside);
    // A temporary file left by a power cut may be readable by others, so remove it rather than reuse it.
    match fs::remove_file(beside) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    write_new(beside, bytes, mode)?;
    fs::rename(beside, path)?;
    sync_parent(path)
}

/// Creates a file that must not exist yet. Blocks on the disk.
pub fn create(path: &Path, bytes: &[u8]) -> io::Result<()> {
    write_new(path, bytes, OWNER_ALONE)?;
    sync_parent(path)
}

/// Durably creates an empty marker file. Blocks on the disk.
pub fn mark(path: &Path) -> io::Result<()> {
    File::create(path)?.sync_all()?;
    sync_parent(path)
}

/// Writes `text` to a `README.txt` in `directory` unless one exists, to tell people what is there and that it must
/// stay. Failures are only logged, because nothing depends on the file.
pub fn note(directory: &Path, text: &str) {
    let path = directory.join("README.txt");
    if !path.exists()
        && let Err(error) = fs::write(&path, text)
    {
        tracing::debug!(path = %path.display(), %error, "no note is left");
    }
}

/// Fsyncs the parent directory of `path`, which makes its creation, renaming or removal durable. Blocks on the disk.
pub fn sync_parent(path: &Path) -> io::Result<()> {
    directory::sync(&directory::parent(path))
}

fn write_new(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    let mut file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(mode)
        .open(path)?;
    file.write_all(bytes)?;
    file.sync_all()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn a_file_is_replaced_whole_even_after_an_unfinished_attempt() {
        let place = tempfile::tempdir().unwrap();
        let path = place.path().join("floor");
        fs::write(place.path().join("floor.new"), "half of somethi").unwrap();
        replace(&path, b"one").unwrap();
        replace(&path, b"two").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"two");
        assert_eq!(fs::read_dir(place.path()).unwrap().count(), 1);
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
    }

    #[test]
    fn what_exists_is_not_created_again() {
        let place = tempfile::tempdir().unwrap();
        let path = place.path().join("key");
        create(&path, b"first").unwrap();
        let refused = create(&path, b"second").unwrap_err();
        assert_eq!(refused.kind(), io::ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&path).unwrap(), b"first");
    }
}
