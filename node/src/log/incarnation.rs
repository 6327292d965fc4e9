//! The files of one incarnation, which is one of a node's successive logs, each with its own id. Marker files beside
//! its directory tell the next start whether it may be continued. Nothing here reads a frame.

use std::{
    fs::{self, File},
    io,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    time::UNIX_EPOCH,
};

use protocol::ids::{LogId, Sequence};
use store::whole_file;

use super::error::OpenError;

pub(super) struct IncarnationPaths {
    pub(super) directory: PathBuf,
    shared: PathBuf,
    sealed: PathBuf,
    place: PathBuf,
    pub(super) forked: PathBuf,
}

impl IncarnationPaths {
    pub(super) fn of(directory: &Path, id: LogId) -> Self {
        let name = format!("{:016x}", id.incarnation.0);
        Self {
            shared: directory.join(format!("{name}.shared")),
            sealed: directory.join(format!("{name}.sealed")),
            place: directory.join(format!("{name}.place")),
            forked: directory.join(format!("{name}.forked")),
            directory: directory.join(name),
        }
    }

    pub(super) fn may_be_continued(&self) -> bool {
        !self.shared.exists() && !self.sealed.exists()
    }

    /// Durably records the inodes and creation times of the incarnation's files, for [`Self::is_in_place`].
    pub(super) fn note_place(&self) -> Result<(), OpenError> {
        let failed = |source| OpenError::file(&self.place, source);
        File::create(&self.place).map_err(failed)?;
        let place = self.places().map_err(failed)?;
        fs::write(&self.place, place)
            .and_then(|()| File::open(&self.place)?.sync_all())
            .and_then(|()| whole_file::sync_parent(&self.place))
            .map_err(failed)
    }

    /// Returns whether the files are still the originals. A restored or cloned copy has other inodes or creation times.
    /// An image of the whole disk is not detected here, but by the centre and the peers.
    pub(super) fn is_in_place(&self) -> bool {
        let noted = fs::read_to_string(&self.place);
        matches!((noted, self.places()), (Ok(noted), Ok(place)) if noted == place)
    }

    fn places(&self) -> io::Result<String> {
        let files = [
            self.place.clone(),
            self.directory.join("head"),
            self.directory.join("sled").join("db"),
        ];
        files.iter().map(|file| place_of(file)).collect()
    }

    /// Returns the sequence at which the incarnation forked, or `None` if it has no fork marker.
    pub(super) fn forked_at(&self) -> Result<Option<Sequence>, OpenError> {
        match fs::read(&self.forked) {
            // An empty or corrupt marker still means a fork.
            Ok(bytes) => Ok(Some(Sequence(
                String::from_utf8_lossy(&bytes).trim().parse().unwrap_or_default(),
            ))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(OpenError::file(&self.forked, error)),
        }
    }

    pub(super) fn mark(&self) -> SharedMark {
        SharedMark {
            path: self.shared.clone(),
            is_set: false,
        }
    }

    /// Removes the marker files. Call it after the directory has been removed.
    pub(super) fn remove_marks(&self) -> io::Result<()> {
        let marks = [&self.shared, &self.sealed, &self.place, &self.forked];
        for mark in marks.iter().filter(|mark| mark.exists()) {
            fs::remove_file(mark)?;
        }
        Ok(())
    }

    /// Removes an incarnation in which nothing was ever written: first its directory, then its markers.
    pub(super) fn remove(&self) -> io::Result<()> {
        fs::remove_dir_all(&self.directory)?;
        self.remove_marks()
    }

    pub(super) fn seal(&self) -> Result<(), OpenError> {
        if self.sealed.exists() {
            return Ok(());
        }
        whole_file::mark(&self.sealed).map_err(|source| OpenError::file(&self.sealed, source))
    }
}

/// A marker file that records that a peer may have frames of this incarnation that this disk lacks. It is made durable
/// before the first frame is broadcast to peers, and removed when the log is closed cleanly.
pub(super) struct SharedMark {
    path: PathBuf,
    is_set: bool,
}

impl SharedMark {
    pub(super) fn set(&mut self) -> io::Result<()> {
        if !self.is_set {
            whole_file::mark(&self.path)?;
            self.is_set = true;
        }
        Ok(())
    }

    pub(super) fn clear(self) -> io::Result<()> {
        if self.is_set {
            fs::remove_file(&self.path)?;
            whole_file::sync_parent(&self.path)?;
        }
        Ok(())
    }
}

fn place_of(file: &Path) -> io::Result<String> {
    let data = fs::metadata(file)?;
    // Some file systems have no creation time, and then the inode alone is compared.
    let born = data
        .created()
        .ok()
        .and_then(|born| born.duration_since(UNIX_EPOCH).ok());
    Ok(format!(
        "{} {}\n",
        data.ino(),
        born.unwrap_or_default().as_nanos()
    ))
}

#[cfg(test)]
mod tests {
    use protocol::ids::{Incarnation, NodeId};

    use super::*;

    const LOG: LogId = LogId {
        node: NodeId(1),
        incarnation: Incarnation(2),
    };

    #[test]
    fn a_life_whose_files_were_copied_is_not_in_its_place() {
        let place = tempfile::tempdir().unwrap();
        let (here, copy) = (place.path().join("log"), place.path().join("copy"));
        let (incarnation, other) = (IncarnationPaths::of(&here, LOG), IncarnationPaths::of(&copy, LOG));
        for incarnation in [&incarnation, &other] {
            fs::create_dir_all(incarnation.directory.join("sled")).unwrap();
            for file in ["head", "sled/db"] {
                fs::write(incarnation.directory.join(file), "x").unwrap();
            }
        }
        assert!(!incarnation.is_in_place(), "nothing was noted");
        incarnation.note_place().unwrap();
        assert!(incarnation.is_in_place());
        fs::write(incarnation.directory.join("head"), "longer").unwrap();
        assert!(incarnation.is_in_place(), "writing moves nothing");
        fs::copy(&incarnation.place, &other.place).unwrap();
        assert!(!other.is_in_place());
    }

    #[test]
    fn a_damaged_mark_of_a_fork_is_a_mark() {
        let place = tempfile::tempdir().unwrap();
        let incarnation = IncarnationPaths::of(place.path(), LOG);
        assert_eq!(incarnation.forked_at().unwrap(), None);
        fs::write(&incarnation.forked, [0xff, 0x80]).unwrap();
        assert_eq!(incarnation.forked_at().unwrap(), Some(Sequence(0)));
        fs::write(&incarnation.forked, "17").unwrap();
        assert_eq!(incarnation.forked_at().unwrap(), Some(Sequence(17)));
    }
}
