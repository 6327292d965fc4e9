//! Two small files in a series that say whose it is. `history` names the installation and the history whose entries the
//! series has, and is encrypted like a backup file. `stopped` exists while the coordinator has gone on without the
//! series. Version 0.7.0 wrote neither, and an upgraded cluster writes no `history` before `upgrade finish`.

use std::{fs, io, path::Path};

use anyhow::{Context, Result};
use protocol::{codec, hash::Hash, history::History};
use serde::{Deserialize, Serialize};

use crate::{
    drive_files,
    keys::{
        backup_file::{self, Sealer},
        cluster_key::ClusterKey,
    },
};

const LABEL_FILE: &str = "history";
const STOPPED_FILE: &str = "stopped";

/// The content of a series' file `history`. Its encoding is part of the backup's format.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Label {
    /// Tells apart installations that were set up with the same cluster key, whose first histories have the same id.
    pub(super) installation: Hash,
    pub(super) history: History,
}

impl Label {
    pub(super) fn new(cluster: &state::Cluster, history: History) -> Self {
        Self {
            installation: Hash::blake3(cluster.code_key.as_bytes()),
            history,
        }
    }

    /// Reads the label of `series`, or returns `None` if it has none.
    pub(super) fn read(series: &Path, key: &ClusterKey) -> Result<Option<Self>> {
        let file = match fs::File::open(series.join(LABEL_FILE)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            opened => opened?,
        };
        let piece = backup_file::opened(key, file)?
            .next()
            .context("it is cut short")??;
        Ok(Some(codec::decode_large(&piece)?))
    }

    /// Writes the label into `series`, unless it is there already.
    pub(super) fn write(&self, series: &Path, key: &ClusterKey) -> Result<()> {
        if Self::read(series, key).is_ok_and(|found| found.as_ref() == Some(self)) {
            return Ok(());
        }
        let (mut sealer, header) = Sealer::begin(key);
        let piece = sealer.seal(&codec::encode_large(self)?)?;
        Ok(drive_files::write(
            &series.join(LABEL_FILE),
            &[header, piece].concat(),
        )?)
    }
}

pub(super) fn is_stopped(series: &Path) -> bool {
    series.join(STOPPED_FILE).exists()
}

pub(super) fn mark_stopped(series: &Path) -> io::Result<()> {
    drive_files::write(&series.join(STOPPED_FILE), b"")
}

pub(super) fn mark_running(series: &Path) -> io::Result<()> {
    drive_files::remove(&series.join(STOPPED_FILE))
}
