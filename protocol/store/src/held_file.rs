//! Files that a daemon holds open. It notices when the path no longer leads to such a file, and writes the file back
//! from its handle. Whatever that overwrites, and whatever is cut off a file, is first kept in a folder `set-aside`
//! beside it. Nothing here deletes from that folder. All calls block on the disk.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, ErrorKind, Read, Seek, SeekFrom},
    os::unix::fs::{FileExt, MetadataExt, OpenOptionsExt},
    path::{Path, PathBuf},
};

use crate::{directory, whole_file};

const ASIDE_DIRECTORY: &str = "set-aside";
const COMPARED_BYTES: usize = 1024 * 1024;

/// Returns whether `path` no longer leads to `file`, because that or a folder above it was deleted, renamed or replaced.
/// A path that cannot be looked up now, as on a failing disk, proves nothing.
pub fn is_displaced(file: &File, path: &Path) -> bool {
    file.metadata().is_ok_and(|held| match fs::metadata(path) {
        Ok(named) => (named.dev(), named.ino()) != (held.dev(), held.ino()),
        Err(error) => held.nlink() == 0 || error.kind() == ErrorKind::NotFound,
    })
}

/// Writes a copy of `file` to `path`. Another file there is set aside, unless `file` begins with all its bytes.
pub fn put_back(file: &File, path: &Path) -> io::Result<()> {
    directory::create(&directory::parent(path))?;
    let new = path.with_extension("new");
    copy_from(file, 0, &new)?;
    if path.exists() && !begins_with(file, File::open(path)?)? {
        set_aside(path)?;
    }
    fs::rename(&new, path)?;
    whole_file::sync_parent(path)
}

/// Shortens `file`, which is at `path`, to `bytes`. What follows is set aside first.
pub fn cut(file: &File, path: &Path, bytes: u64) -> io::Result<()> {
    if file.metadata()?.len() <= bytes {
        return Ok(());
    }
    let aside = path_aside(path)?;
    // The caller retries on a full disk, where unfinished copies must not pile up.
    copy_from(file, bytes, &aside).inspect_err(|_| drop(fs::remove_file(&aside)))?;
    whole_file::sync_parent(&aside)?;
    tracing::warn!(path = %path.display(), at = bytes, kept = %aside.display(), "the end of a file is set aside");
    file.set_len(bytes)?;
    file.sync_all()
}

/// Moves a file or a folder into the folder `set-aside` beside it, and returns its new path.
pub fn set_aside(path: &Path) -> io::Result<PathBuf> {
    let aside = path_aside(path)?;
    fs::rename(path, &aside)?;
    whole_file::sync_parent(&aside)?;
    whole_file::sync_parent(path)?;
    tracing::warn!(path = %path.display(), kept = %aside.display(), "data that cannot be used is set aside");
    Ok(aside)
}

/// Returns the first unused path of the form `set-aside/NUMBER-NAME` beside `path`, and creates that folder.
pub fn path_aside(path: &Path) -> io::Result<PathBuf> {
    let folder = directory::parent(path).join(ASIDE_DIRECTORY);
    directory::create(&folder)?;
    let name = path.file_name().unwrap_or_default().display();
    let mut paths = (1..=u32::MAX).map(|number| folder.join(format!("{number}-{name}")));
    let unused = paths.find(|path| path.symlink_metadata().is_err());
    unused.ok_or_else(|| ErrorKind::AlreadyExists.into())
}

fn copy_from(mut file: &File, offset: u64, to: &Path) -> io::Result<()> {
    let mut options = OpenOptions::new();
    let mut copy = options
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(to)?;
    file.seek(SeekFrom::Start(offset))?;
    io::copy(&mut file, &mut copy)?;
    copy.sync_all()
}

fn begins_with(file: &File, mut other: File) -> io::Result<bool> {
    if other.metadata()?.len() > file.metadata()?.len() {
        return Ok(false);
    }
    let (mut own, mut others, mut offset) = (vec![0; COMPARED_BYTES], vec![0; COMPARED_BYTES], 0);
    loop {
        let count = other.read(&mut others)?;
        file.read_exact_at(&mut own[..count], offset)?;
        if count == 0 || own[..count] != others[..count] {
            return Ok(count == 0);
        }
        offset += count as u64;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_overwritten_or_cut_off_that_the_held_file_lacks() {
        let folder = tempfile::tempdir().unwrap();
        let (path, other) = (folder.path().join("log"), folder.path().join("other"));
        let aside =
            |number: u32| fs::read_to_string(folder.path().join(format!("set-aside/{number}-log"))).ok();
        let open = || File::options().read(true).write(true).open(&path).unwrap();
        fs::write(&path, "one two").unwrap();
        let held = open();
        assert!(!is_displaced(&held, &path));
        for (replacement, kept) in [("one", None), ("another", Some("another"))] {
            fs::write(&other, replacement).unwrap();
            fs::rename(&other, &path).unwrap();
            assert!(is_displaced(&held, &path));
            put_back(&held, &path).unwrap();
            assert_eq!(fs::read(&path).unwrap(), b"one two");
            assert_eq!(aside(1).as_deref(), kept);
        }

        for _ in 0..2 {
            cut(&open(), &path, 3).unwrap();
        }
        assert_eq!(fs::read(&path).unwrap(), b"one");
        assert_eq!([aside(2), aside(3)], [Some(" two".to_owned()), None]);
    }
}
