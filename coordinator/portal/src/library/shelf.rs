//! The files of tests. Tests are too many to keep open, so each has a folder of its own, which is opened as a
//! [`Library`] when it is needed. No test is in the portal's own catalogue, and so none is in a public view.

use std::{
    fs::{self, File},
    io,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
};

use daemon::{Clock as _, SystemClock};
use portal_format::{FileName, is_exam_name};
use protocol::time::Instant;
use serde::{Deserialize, Serialize};
use store::whole_file;

use super::{InstallError, Installed, Library};
use crate::{
    data::{DataDirectory, each_name, if_present},
    disk::Disk,
};

/// File systems round times, so a folder that has changed this recently could change again and keep its time.
const SETTLED_AFTER_MS: u64 = 1_000;

/// A fingerprint of a test's folder. It changes whenever a file in it is added, replaced, removed or marked as damaged.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Stamp {
    inode: u64,
    changed_ms: i64,
}

pub(crate) struct TestShelf {
    data: DataDirectory,
    pub(super) board_key: String,
    /// How often a test's folder was opened.
    #[cfg(test)]
    pub(crate) opened: std::sync::atomic::AtomicUsize,
}

impl TestShelf {
    pub(crate) fn new(data: &DataDirectory, board_key: &str) -> Self {
        Self {
            data: data.clone(),
            board_key: board_key.into(),
            #[cfg(test)]
            opened: 0.into(),
        }
    }

    /// Opens a test's folder, which need not exist yet. `exam` must have the form of an exam's name.
    pub(crate) fn library(&self, exam: &str) -> io::Result<Library> {
        #[cfg(test)]
        self.opened.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        Library::open_folder(&self.data, self.data.tests().join(exam), &self.board_key)
    }

    pub(super) fn names(&self) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        each_name(&self.data.tests(), |name| {
            names.extend(is_exam_name(name).then(|| name.to_owned()));
            Ok(())
        })?;
        Ok(names)
    }

    /// Returns `None` if the folder cannot be read, or has only just changed.
    pub(super) fn stamp(&self, exam: &str) -> Option<Stamp> {
        let folder = fs::metadata(self.data.tests().join(exam)).ok()?;
        let changed_ms = folder
            .ctime()
            .saturating_mul(1000)
            .saturating_add(folder.ctime_nsec() / 1_000_000);
        (SystemClock.wall_ms().abs_diff(changed_ms) > SETTLED_AFTER_MS).then_some(Stamp {
            inode: folder.ino(),
            changed_ms,
        })
    }

    /// Changes the stamp of a test in which a file was damaged in place.
    pub(super) fn touch(&self, exam: &str) -> io::Result<()> {
        if_present(File::open(self.data.tests().join(exam)))?.map_or(Ok(()), |folder| {
            folder.set_modified(folder.metadata()?.modified()?)
        })
    }

    pub(super) fn index_path(&self) -> PathBuf {
        self.data.tests().join(".index")
    }

    pub(super) fn save_index(&self, file: &[u8]) -> io::Result<()> {
        whole_file::replace(&self.index_path(), file)?;
        self.data.chown_to_owner(&self.index_path())
    }

    /// Copies a file from a USB drive into its test's folder, or into `main` if it is no test's. Call
    /// [`Self::announce_change`] after the last file.
    pub(crate) fn import(
        &self,
        main: &Library,
        (source, name): (&Path, &FileName),
        disk: &Disk,
        now: Instant,
    ) -> Result<Installed, InstallError> {
        match name {
            FileName::Test(exam, _) => self.library(exam)?.import(source, &name.signed(), disk, now),
            FileName::Board | FileName::Exam(..) | FileName::Completions(_) => {
                main.import(source, name, disk, now)
            }
        }
    }

    /// Like [`Library::check_all`], for every test.
    pub(crate) fn check_all(&self) -> io::Result<Vec<(FileName, Result<(), String>)>> {
        let mut all = Vec::new();
        for exam in self.names()? {
            let own = self.library(&exam)?.check_all();
            if own.iter().any(|(_, checked)| checked.is_err()) {
                self.touch(&exam)?;
            }
            all.extend(own);
        }
        if all.iter().any(|(_, checked)| checked.is_err()) {
            self.announce_change()?;
        }
        Ok(all)
    }

    /// Makes a running portal look for the tests that another process has changed.
    pub(crate) fn announce_change(&self) -> io::Result<()> {
        if !self.data.tests().is_dir() {
            return Ok(());
        }
        let path = self.announcement_path();
        whole_file::replace(&path, &rand::random::<[u8; 16]>())?;
        self.data.chown_to_owner(&path)
    }

    /// Returns bytes that differ after each [`Self::announce_change`].
    pub(super) fn announcement(&self) -> io::Result<Option<Vec<u8>>> {
        if_present(fs::read(self.announcement_path()))
    }

    fn announcement_path(&self) -> PathBuf {
        self.data.tests().join(".changed")
    }
}
