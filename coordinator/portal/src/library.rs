//! The signed files that this portal stores. The folder is the source of truth: [`Library::refresh`] picks up every
//! change in it, whoever made it, and requests work on an immutable [`Catalogue`]. All calls except
//! [`Library::catalogue`] block.

mod catalogue;
mod contents;
mod install;
mod opened;
mod shelf;
mod test_entries;
mod test_index;
mod uploads;

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io,
    os::unix::fs::MetadataExt as _,
    path::PathBuf,
    sync::{Arc, Mutex},
};

use portal_format::{FileName, board::Board};
use store::whole_file;

use self::opened::Opened;
pub(crate) use self::{
    catalogue::{Catalogue, Exam, Live},
    contents::Coding,
    install::{InstallError, Installed},
    shelf::TestShelf,
    test_index::TestIndex,
    uploads::Uploads,
};
use crate::{
    data::{DataDirectory, each_name, if_present},
    lock::lock,
};

pub(crate) struct Library {
    data: DataDirectory,
    folder: PathBuf,
    board_key: String,
    held: Mutex<BTreeMap<FileName, Held>>,
    catalogue: Mutex<Arc<Catalogue>>,
}

struct Held {
    version: Version,
    opened: Result<Opened, portal_format::Error>,
}

/// A fingerprint of a file's metadata. It changes whenever the file is replaced, written to, given another owner, or
/// marked as damaged.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Version {
    inode: u64,
    bytes: u64,
    changed: (i64, i64),
    is_marked: bool,
}

impl Library {
    /// Opens all files. It verifies each file's signed trailer but not its content, which would take a minute at each
    /// start.
    pub(crate) fn open(data: &DataDirectory, board_key: &str) -> io::Result<Self> {
        Self::open_folder(data, data.files(), board_key)
    }

    fn open_folder(data: &DataDirectory, folder: PathBuf, board_key: &str) -> io::Result<Self> {
        let library = Self {
            data: data.clone(),
            folder,
            board_key: board_key.into(),
            held: Mutex::default(),
            catalogue: Mutex::default(),
        };
        library.refresh()?;
        Ok(library)
    }

    pub(crate) fn catalogue(&self) -> Arc<Catalogue> {
        lock(&self.catalogue).clone()
    }

    /// Builds a catalogue of a test's folder, which has no board's file of its own.
    pub(crate) fn catalogue_with(&self, board: Arc<Board>) -> Catalogue {
        let empty = Catalogue {
            board,
            ..Catalogue::default()
        };
        filled(empty, &lock(&self.held))
    }

    /// Marks the files in which a request has met damage, so that the centre sends them again, and opens what has changed.
    pub(crate) fn refresh(&self) -> io::Result<()> {
        let mut held = lock(&self.held);
        for (name, one) in held.iter() {
            if one.opened.as_ref().is_ok_and(|one| one.file().take_failed_read())
                && let Err(error) = self.mark(name)
            {
                tracing::error!(file = %name, %error, "a file cannot be marked as damaged");
            }
        }
        let (versions, before) = (self.versions()?, held.len());
        held.retain(|name, _| versions.contains_key(name));
        let mut has_changed = held.len() != before;
        for (name, version) in versions {
            let known = held.get(&name).filter(|one| one.version == version);
            // Retry a file that failed with an I/O error, which may have been a lack of file descriptors.
            if known.is_some_and(|one| !matches!(one.opened, Err(portal_format::Error::Io(_)))) {
                continue;
            }
            let file = File::open(self.path(&name)).map_err(portal_format::Error::from);
            let opened = file.and_then(|file| Opened::new(file, &name, &self.board_key));
            match &opened {
                Err(_) if known.is_some() => continue,
                Err(error) => {
                    tracing::error!(file = %name, %error, "a file cannot be used until the centre sends it again");
                }
                // A test's files are opened at each sign-in.
                Ok(_) if self.folder != self.data.files() => {}
                Ok(one) => tracing::info!(file = %name, revision = one.file().revision(), "a file is in use"),
            }
            held.insert(name, Held { version, opened });
            has_changed = true;
        }
        if has_changed {
            let catalogue = filled(Catalogue::after(&self.catalogue()), &held);
            *lock(&self.catalogue) = Arc::new(catalogue);
        }
        Ok(())
    }

    /// Verifies every byte of every file. A damaged file is marked, so that the centre sends it again. It is still
    /// served meanwhile, because each read is checked separately.
    pub(crate) fn check_all(&self) -> Vec<(FileName, Result<(), String>)> {
        let opened = |(name, one): (&FileName, &Held)| {
            (
                name.clone(),
                one.opened.as_ref().cloned().map_err(ToString::to_string),
            )
        };
        let all: Vec<_> = lock(&self.held).iter().map(opened).collect();
        let check = |(name, opened): (FileName, Result<Opened, String>)| {
            let checked = opened.and_then(|one| {
                one.check_whole().map_err(|why| match self.mark(&name) {
                    Ok(()) => why.to_string(),
                    Err(error) => format!("{why}. It cannot be marked as damaged: {error}"),
                })
            });
            (name, checked)
        };
        all.into_iter().map(check).collect()
    }

    fn mark(&self, name: &FileName) -> io::Result<()> {
        let mark = self.mark_path(name);
        whole_file::replace(&mark, b"")?;
        self.data.chown_to_owner(&mark)
    }

    fn versions(&self) -> io::Result<BTreeMap<FileName, Version>> {
        let mut versions = BTreeMap::new();
        each_name(&self.folder, |name| {
            if let Ok(name) = name.parse()
                && let Some(file) = if_present(fs::metadata(self.path(&name)))?
            {
                let version = Version {
                    inode: file.ino(),
                    bytes: file.len(),
                    changed: (file.ctime(), file.ctime_nsec()),
                    is_marked: self.mark_path(&name).exists(),
                };
                versions.insert(name, version);
            }
            Ok(())
        })?;
        Ok(versions)
    }

    fn path(&self, name: &FileName) -> PathBuf {
        self.folder.join(name.to_string())
    }

    fn mark_path(&self, name: &FileName) -> PathBuf {
        self.folder.join(format!("{name}.damaged"))
    }
}

fn filled(mut catalogue: Catalogue, held: &BTreeMap<FileName, Held>) -> Catalogue {
    for (name, one) in held {
        catalogue.add(name, one.opened.as_ref().ok());
        if one.version.is_marked {
            catalogue.distrust(name);
        }
    }
    catalogue
}
