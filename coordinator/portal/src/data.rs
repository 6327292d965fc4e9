//! The layout and ownership of the data directory. [`portal_format::objections`] defines the folders of objections and
//! evidence.

use std::{
    fs::{self, DirBuilder},
    io::{self, ErrorKind},
    os::unix::fs::{DirBuilderExt as _, MetadataExt as _, lchown},
    path::{Path, PathBuf},
};

use store::whole_file;

#[derive(Debug, Clone)]
pub(crate) struct DataDirectory(pub(crate) PathBuf);

impl DataDirectory {
    pub(crate) fn settings(&self) -> PathBuf {
        self.0.join("portal.toml")
    }

    pub(crate) fn invitation(&self) -> PathBuf {
        self.0.join("invitation")
    }

    /// Returns the folder of the signed files that have been verified.
    pub(crate) fn files(&self) -> PathBuf {
        self.0.join("files")
    }

    /// Returns the folder that has one folder of signed files for each test.
    pub(crate) fn tests(&self) -> PathBuf {
        self.0.join("tests")
    }

    /// Returns the folder of the signed files that are still being uploaded.
    pub(crate) fn uploads(&self) -> PathBuf {
        self.0.join("uploads")
    }

    /// When running as root, changes the owner of `path` to the data directory's owner. The service could not read it
    /// otherwise.
    pub(crate) fn chown_to_owner(&self, path: &Path) -> io::Result<()> {
        let owner = fs::metadata(&self.0)?;
        if rustix::process::geteuid().is_root() && owner.uid() != 0 {
            lchown(path, Some(owner.uid()), Some(owner.gid()))?;
        }
        Ok(())
    }

    /// Creates `folder` and fsyncs its directory entries. They are synced even if the folder exists, because a killed
    /// process may have left them unsynced.
    pub(crate) fn create_folder(&self, folder: &Path) -> io::Result<()> {
        DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
        for made in folder.ancestors().take_while(|one| *one != self.0) {
            self.chown_to_owner(made)?;
            whole_file::sync_parent(made)?;
        }
        Ok(())
    }
}

/// Converts a "not found" error into `None`.
pub(crate) fn if_present<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}

/// Calls `visit` with each file name in `folder`. A missing folder counts as empty.
pub(crate) fn each_name(folder: &Path, mut visit: impl FnMut(&str) -> io::Result<()>) -> io::Result<()> {
    for entry in if_present(fs::read_dir(folder))?.into_iter().flatten() {
        if let Some(name) = entry?.file_name().to_str() {
            visit(name)?;
        }
    }
    Ok(())
}
