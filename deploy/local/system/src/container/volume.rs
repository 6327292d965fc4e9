//! A server's volume, which its own container and the setup's both mount.
//!
//! The server's data directory appears in it by one rename, and the server deletes its invitation before it first runs.
//! So a volume with an invitation and no data directory has never had a running server, and one with neither is new or
//! was lost. Whoever joins or invites has the volume's lock meanwhile.
//!
//! The setup must read no file from the volume of an exam server or a portal, because those face the candidates.

use std::{
    fs::{self, File, TryLockError},
    io::ErrorKind,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use store::whole_file;
use upkeep::{Verdict, drives, machine};

/// The interval at which containers look at a volume while they wait for each other.
pub(super) const LOOK_EVERY: Duration = Duration::from_millis(250);

/// The files of the portal's certificate, if the setup has made one.
pub(super) const CHAIN_FILE: &str = "chain.pem";
pub(super) const CERTIFICATE_KEY_FILE: &str = "key.pem";

#[derive(Debug, Clone)]
pub(super) struct Volume(pub(super) PathBuf);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Contents {
    Nothing,
    Invitation,
    Server,
}

impl Volume {
    /// Returns the volume of the server in this container.
    pub(super) fn own() -> Self {
        Self("/data".into())
    }

    pub(super) fn data(&self) -> PathBuf {
        self.0.join("server")
    }

    pub(super) fn invitation(&self) -> PathBuf {
        self.0.join("invitation")
    }

    /// Fails if the volume cannot be read, so that it is never taken for an empty one.
    pub(super) fn contents(&self) -> Result<Contents> {
        let has_data = match fs::read_dir(self.data()) {
            Ok(mut entries) => entries.next().is_some(),
            Err(error) if error.kind() == ErrorKind::NotFound => false,
            Err(error) => return Err(error).with_context(|| unusable(&self.0)),
        };
        Ok(if has_data {
            Contents::Server
        } else if self.invitation().exists() {
            Contents::Invitation
        } else {
            Contents::Nothing
        })
    }

    pub(super) fn write(&self, file: &Path, text: &str) -> Result<()> {
        whole_file::replace(file, text.as_bytes()).with_context(|| unusable(&self.0))
    }

    /// Waits for the volume's lock, which lasts until the returned file is dropped or the process ends.
    pub(super) async fn lock(&self) -> Result<File> {
        let directory = File::open(&self.0).with_context(|| unusable(&self.0))?;
        loop {
            match directory.try_lock() {
                Ok(()) => return Ok(directory),
                Err(TryLockError::WouldBlock) => tokio::time::sleep(LOOK_EVERY).await,
                Err(TryLockError::Error(error)) => return Err(error).with_context(|| unusable(&self.0)),
            }
        }
    }

    /// Fails unless this is a mounted volume with room, whose files outlive the container and a restart of the host.
    pub(super) fn require_lasting(&self) -> Result<()> {
        ensure!(
            drives::mount_point(&self.0).is_some_and(|point| point != Path::new("/")),
            "no volume is mounted at {}, so everything there would be lost with this container; mount one",
            self.0.display()
        );
        rustix::fs::access(&self.0, rustix::fs::Access::WRITE_OK).with_context(|| unusable(&self.0))?;
        let findings = machine::storage(&self.0);
        if let Some(fault) = findings.iter().find(|one| one.verdict == Verdict::Fault) {
            bail!("{}", fault.said);
        }
        Ok(())
    }
}

/// Durably deletes `file` if it exists.
pub(super) fn delete(file: &Path) -> Result<()> {
    match fs::remove_file(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        deleted => deleted
            .and_then(|()| whole_file::sync_parent(file))
            .with_context(|| format!("{} cannot be deleted", file.display())),
    }
}

fn unusable(volume: &Path) -> String {
    format!(
        "{} must be a volume that the user {} can write to",
        volume.display(),
        rustix::process::geteuid().as_raw()
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unfinished_join_is_no_server_and_a_finished_one_outranks_its_invitation() {
        let place = tempfile::tempdir().unwrap();
        let volume = Volume(place.path().to_owned());
        assert_eq!(volume.contents().unwrap(), Contents::Nothing);
        volume.write(&volume.invitation(), "pkj1").unwrap();
        let unfinished = volume.data().with_extension("unfinished");
        fs::create_dir_all(unfinished.join("identity")).unwrap();
        assert_eq!(volume.contents().unwrap(), Contents::Invitation);
        fs::rename(unfinished, volume.data()).unwrap();
        assert_eq!(volume.contents().unwrap(), Contents::Server);
    }
}
