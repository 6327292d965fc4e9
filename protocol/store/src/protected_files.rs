//! Protects small files that a daemon needs in order to start, such as its identity and settings. If somebody deletes
//! them while it runs, nothing fails until the next start. So their contents are kept in memory, and missing files are
//! restored.

use std::{
    fs::{self, DirBuilder},
    io::{self, ErrorKind},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
    sync::{Mutex, PoisonError},
};

use crate::{directory, whole_file};

/// The maximum size of a protected file. Larger files are skipped.
const BYTES_MAX: u64 = 1024 * 1024;

const FILES_MAX: usize = 100;

/// The files that existed when the daemon started, with their latest contents. The contents are refreshed because
/// certificates get renewed.
pub struct ProtectedFiles {
    files: Vec<(PathBuf, Mutex<Vec<u8>>)>,
}

impl std::fmt::Debug for ProtectedFiles {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list()
            .entries(self.files.iter().map(|(path, _)| path))
            .finish()
    }
}

impl ProtectedFiles {
    /// Loads each of `places` that is a file, and the files directly inside each that is a directory.
    pub fn of(places: &[PathBuf]) -> io::Result<Self> {
        let mut files = Vec::new();
        for place in places {
            let paths = match fs::read_dir(place) {
                Ok(entries) => entries
                    .map(|entry| Ok(entry?.path()))
                    .collect::<io::Result<Vec<_>>>()?,
                Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
                Err(error) if error.kind() == ErrorKind::NotADirectory => vec![place.clone()],
                Err(error) => return Err(error),
            };
            for path in paths.into_iter().filter(|path| !is_temporary(path)) {
                let data = fs::metadata(&path)?;
                if data.is_file() && data.len() <= BYTES_MAX && files.len() < FILES_MAX {
                    files.push((path.clone(), fs::read(&path)?.into()));
                }
            }
        }
        Ok(Self { files })
    }

    /// Restores any missing files and returns their paths. Also refreshes the contents of the files that still exist.
    /// Blocks on the disk.
    pub fn put_back(&self) -> io::Result<Vec<&Path>> {
        let mut gone = Vec::new();
        for (path, bytes) in &self.files {
            let mut bytes = bytes.lock().unwrap_or_else(PoisonError::into_inner);
            if let Ok(data) = fs::metadata(path) {
                if (1..=BYTES_MAX).contains(&data.len())
                    && let Ok(now) = fs::read(path)
                {
                    *bytes = now;
                }
                continue;
            }
            DirBuilder::new()
                .recursive(true)
                .mode(0o700)
                .create(directory::parent(path))?;
            whole_file::create(path, &bytes)?;
            tracing::error!(path = %path.display(), "somebody deleted a file without which this program does not start again; it is put back");
            gone.push(path.as_path());
        }
        Ok(gone)
    }
}

/// Returns whether a file is a temporary replacement for another (`ca.crt.new`, `https.next.crt`), and so is expected
/// to disappear.
fn is_temporary(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    name.split('.').skip(1).any(|part| matches!(part, "new" | "next"))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn what_was_deleted_is_there_again_and_what_was_changed_stays() {
        let place = tempfile::tempdir().unwrap();
        let (identity, settings) = (place.path().join("identity"), place.path().join("node.toml"));
        fs::create_dir(&identity).unwrap();
        fs::write(identity.join("link.key"), "secret").unwrap();
        fs::write(identity.join("link.crt"), "old").unwrap();
        fs::write(&settings, "[http]").unwrap();
        fs::write(identity.join("https.next.crt"), "waits").unwrap();
        let protected =
            ProtectedFiles::of(&[identity.clone(), settings.clone(), place.path().join("none")]).unwrap();
        assert!(protected.put_back().unwrap().is_empty());
        fs::write(identity.join("link.crt"), "renewed").unwrap();
        fs::remove_file(identity.join("link.key")).unwrap();
        fs::remove_file(&settings).unwrap();
        assert_eq!(protected.put_back().unwrap().len(), 2);
        assert_eq!(fs::read(identity.join("link.crt")).unwrap(), b"renewed");
        fs::remove_dir_all(&identity).unwrap();
        protected.put_back().unwrap();
        assert_eq!(fs::read(identity.join("link.key")).unwrap(), b"secret");
        assert_eq!(fs::read(identity.join("link.crt")).unwrap(), b"renewed");
        assert!(!identity.join("https.next.crt").exists());
        assert_eq!(fs::read(&settings).unwrap(), b"[http]");
        let mode = fs::metadata(identity.join("link.key"))
            .unwrap()
            .permissions()
            .mode();
        assert_eq!(mode & 0o077, 0, "readable by its owner alone");
    }
}
