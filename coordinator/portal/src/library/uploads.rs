//! The files that the centre is uploading in chunks. An upload does not survive a restart, a refusal or a long pause;
//! the centre then starts it again.

use std::{
    collections::BTreeMap,
    fs::{self, File},
    io::Write as _,
    path::PathBuf,
    sync::Mutex,
};

use portal_format::{FileName, signed_file::FILE_BYTES_MAX};
use protocol::time::Instant;

use super::{InstallError, Installed, Library};
use crate::{
    data::{DataDirectory, if_present},
    disk::{Claim, Disk},
    lock::lock,
};

/// The maximum number of open uploads; the centre sends only one at a time. A further upload evicts the one that has
/// been idle longest.
const UPLOADS_MAX: usize = 4;
const SILENCE_MS_MAX: u64 = 10 * 60_000;
const REFUSALS_MAX: usize = 100;

pub(crate) struct Uploads {
    data: DataDirectory,
    disk: Disk,
    /// The open uploads. The lock is held while one is verified, so that no chunk can change it afterwards.
    open: Mutex<BTreeMap<FileName, Upload>>,
    refused: Mutex<BTreeMap<FileName, String>>,
}

/// An upload in progress. Its file is removed on drop.
struct Upload {
    path: PathBuf,
    file: File,
    bytes: u64,
    touched_ms: u64,
}

impl Drop for Upload {
    fn drop(&mut self) {
        if let Err(error) = if_present(fs::remove_file(&self.path)) {
            tracing::warn!(path = %self.path.display(), %error, "an upload cannot be removed");
        }
    }
}

impl Uploads {
    /// Starts with no uploads, and removes any that an earlier process left on disk.
    pub(crate) fn new(data: &DataDirectory, disk: Disk) -> Self {
        if let Err(error) = if_present(fs::remove_dir_all(data.uploads())) {
            tracing::warn!(%error, "unfinished uploads cannot be removed");
        }
        Self {
            data: data.clone(),
            disk,
            open: Mutex::default(),
            refused: Mutex::default(),
        }
    }

    pub(crate) fn write(
        &self,
        name: &FileName,
        offset: u64,
        chunk: &[u8],
        now_ms: u64,
    ) -> Result<(), InstallError> {
        let mut open = lock(&self.open);
        let so_far = open.get(name).map_or(0, |upload| upload.bytes);
        if offset != 0 && offset != so_far {
            return Err(InstallError::Offset(so_far));
        }
        let begun = open.remove(name).filter(|_| offset != 0);
        if open.len() >= UPLOADS_MAX {
            let earliest = open.values().map(|one| one.touched_ms).min();
            open.retain(|_, one| Some(one.touched_ms) != earliest);
        }
        let append = || {
            let bytes = offset + chunk.len() as u64;
            if bytes > FILE_BYTES_MAX {
                return Err(InstallError::TooLarge);
            }
            self.disk.admit(Claim::File(bytes), chunk.len() as u64)?;
            let mut upload = begun.map_or_else(|| self.begin(name), Ok)?;
            upload.file.write_all(chunk)?;
            (upload.bytes, upload.touched_ms) = (bytes, now_ms);
            Ok(upload)
        };
        let upload = append().inspect_err(|why| self.refuse(name, why))?;
        open.insert(name.clone(), upload);
        Ok(())
    }

    pub(crate) fn install(
        &self,
        name: &FileName,
        library: &Library,
        now: Instant,
    ) -> Result<Installed, InstallError> {
        let mut open = lock(&self.open);
        let upload = open.remove(name).ok_or(InstallError::Offset(0))?;
        // Sync through the handle that wrote the file, because only that handle is sure to report a failed write.
        let synced = upload.file.sync_all().map_err(InstallError::from);
        let installed = synced.and_then(|()| library.install(&upload.path, &name.signed(), now));
        match &installed {
            Ok(_) => drop(lock(&self.refused).remove(name)),
            Err(why) => self.refuse(name, why),
        }
        installed
    }

    /// Returns why the last upload of each file was refused.
    pub(crate) fn refused(&self) -> BTreeMap<FileName, String> {
        lock(&self.refused).clone()
    }

    /// Discards the uploads that have been idle too long. It does nothing while an upload is being verified, rather
    /// than wait.
    pub(crate) fn discard_idle(&self, now_ms: u64) {
        if let Ok(mut open) = self.open.try_lock() {
            open.retain(|_, one| now_ms.saturating_sub(one.touched_ms) < SILENCE_MS_MAX);
        }
    }

    fn begin(&self, name: &FileName) -> Result<Upload, InstallError> {
        self.data.create_folder(&self.data.uploads())?;
        let path = self.data.uploads().join(name.to_string());
        Ok(Upload {
            file: File::create(&path)?,
            path,
            bytes: 0,
            touched_ms: 0,
        })
    }

    fn refuse(&self, name: &FileName, why: &InstallError) {
        let (mut refused, why) = (lock(&self.refused), why.to_string());
        if refused.get(name) != Some(&why) {
            tracing::error!(file = %name, why, "a file from the centre was refused");
        }
        if refused.len() >= REFUSALS_MAX {
            refused.pop_first();
        }
        refused.insert(name.clone(), why);
    }
}
