//! The output files. Only their owner can read them, because they contain access codes. An existing file is never
//! overwritten, because it may be in use. If the job fails, all its files are removed.

use std::{
    fs::{self, DirBuilder, OpenOptions},
    io::{self, Write},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Component, Path, PathBuf},
    sync::{Mutex, MutexGuard, PoisonError},
};

use card_format::Filing;

const OWNER_ALONE: u32 = 0o600;
const FOLDER_OWNER_ALONE: u32 = 0o700;

#[derive(Debug, thiserror::Error)]
pub enum OutputError {
    #[error("{} exists and is not overwritten: give another name with --out, or remove it", .0.display())]
    Exists(PathBuf),
    #[error("{}: {error}", .path.display())]
    File { path: PathBuf, error: io::Error },
    #[error("{} is not the name of a file; write e.g. --out cards.pdf", .0.display())]
    Name(PathBuf),
}

/// The output files of one job. They are removed on drop, unless [`Self::keep`] was called.
#[derive(Debug)]
pub struct Output {
    out: PathBuf,
    /// Whether `out` is a folder that this job created, and therefore removes as a whole on failure.
    is_folder: bool,
    /// The files created so far, to be removed on failure. It stays empty if `out` is a folder.
    written: Mutex<Vec<PathBuf>>,
}

impl Output {
    /// Prepares the output. For [`Filing::Series`], `out` is the file name. Otherwise it is a folder, which is created
    /// here and must not exist yet.
    pub fn new(out: &Path, filing: Filing) -> Result<Self, OutputError> {
        let is_folder = filing != Filing::Series;
        if is_folder {
            DirBuilder::new()
                .mode(FOLDER_OWNER_ALONE)
                .create(out)
                .map_err(|error| refused(out, error))?;
        }
        Ok(Self {
            out: out.to_owned(),
            is_folder,
            written: Mutex::default(),
        })
    }

    /// Returns the path of a new file: `cards.pdf` or `cards-001.pdf` for [`Filing::Series`], and `name.pdf` or
    /// `name_001.pdf` in a folder. `part` is the number in that name. Fails if the file exists.
    pub fn path(&self, name: &str, part: Option<usize>) -> Result<PathBuf, OutputError> {
        let path = if self.is_folder {
            self.in_folder(name, part)
        } else {
            self.in_series(part)
        }?;
        if path.symlink_metadata().is_ok() {
            return Err(OutputError::Exists(path));
        }
        Ok(path)
    }

    fn in_folder(&self, name: &str, part: Option<usize>) -> Result<PathBuf, OutputError> {
        let stays_inside = Path::new(name)
            .components()
            .all(|part| matches!(part, Component::Normal(_)));
        if name.is_empty() || !stays_inside {
            return Err(OutputError::Name(name.into()));
        }
        let part = part.map_or_default(|part| format!("_{part:03}"));
        Ok(self.out.join(format!("{name}{part}.pdf")))
    }

    fn in_series(&self, part: Option<usize>) -> Result<PathBuf, OutputError> {
        let stem = self.out.file_stem().and_then(|stem| stem.to_str());
        let ending = self.out.extension().map_or(Some("pdf"), |ending| ending.to_str());
        let (stem, ending) = stem
            .zip(ending)
            .ok_or_else(|| OutputError::Name(self.out.clone()))?;
        let part = part.map_or_default(|part| format!("-{part:03}"));
        Ok(self.out.with_file_name(format!("{stem}{part}.{ending}")))
    }

    /// Creates the file at a path from [`Self::path`], writes `bytes` and fsyncs it.
    pub fn write(&self, path: &Path, bytes: &[u8]) -> Result<(), OutputError> {
        let failed = |error| refused(path, error);
        if let Some(parent) = path
            .parent()
            .filter(|parent| self.is_folder && *parent != self.out)
        {
            DirBuilder::new()
                .recursive(true)
                .mode(FOLDER_OWNER_ALONE)
                .create(parent)
                .map_err(failed)?;
        }
        let mut file = OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(OWNER_ALONE)
            .open(path)
            .map_err(failed)?;
        if !self.is_folder {
            // Record the file only now that this job has created it, so that a failure never removes somebody else's
            // file.
            self.written().push(path.to_owned());
        }
        file.write_all(bytes)
            .and_then(|()| file.sync_all())
            .map_err(failed)
    }

    /// Marks the job as successful, so that its files are not removed.
    pub fn keep(mut self) {
        self.written().clear();
        self.is_folder = false;
    }

    fn written(&self) -> MutexGuard<'_, Vec<PathBuf>> {
        self.written.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Output {
    fn drop(&mut self) {
        // Ignore errors here: the error that ended the job is reported instead.
        if self.is_folder {
            let _ = fs::remove_dir_all(&self.out);
        }
        for name in self.written().iter() {
            let _ = fs::remove_file(name);
        }
    }
}

fn refused(path: &Path, error: io::Error) -> OutputError {
    let path = path.to_owned();
    match error.kind() {
        io::ErrorKind::AlreadyExists => OutputError::Exists(path),
        _ => OutputError::File { path, error },
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn one_file_has_the_name_that_was_given_and_many_are_numbered() {
        let path = |out: &str, part| {
            Output::new(Path::new(out), Filing::Series)
                .unwrap()
                .path("", part)
        };
        assert_eq!(path("a/cards", None).unwrap(), Path::new("a/cards.pdf"));
        assert_eq!(
            path("a/cards.pdf", Some(2)).unwrap(),
            Path::new("a/cards-002.pdf")
        );
        assert!(path("..", None).is_err());
    }

    #[test]
    fn a_job_that_fails_leaves_nothing_and_one_that_is_kept_is_its_owners_alone() {
        for filing in [Filing::Series, Filing::Groups] {
            let place = tempfile::tempdir().unwrap();
            let out = place.path().join("cards");
            let write = || {
                let output = Output::new(&out, filing)?;
                let path = output.path("Pune/School", None)?;
                output.write(&path, b"whole")?;
                Ok::<_, OutputError>((output, path))
            };
            drop(write().unwrap());
            assert_eq!(fs::read_dir(place.path()).unwrap().count(), 0);
            let (output, path) = write().unwrap();
            output.keep();
            assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
            assert!(matches!(write(), Err(OutputError::Exists(_))));
            assert_eq!(fs::read(&path).unwrap(), b"whole");
        }
    }

    #[test]
    fn no_name_leaves_the_folder() {
        let place = tempfile::tempdir().unwrap();
        let output = Output::new(&place.path().join("cards"), Filing::Each).unwrap();
        for name in ["", "../x", "/x", "a/../../x"] {
            assert!(
                matches!(output.path(name, None), Err(OutputError::Name(_))),
                "{name}"
            );
        }
    }
}
