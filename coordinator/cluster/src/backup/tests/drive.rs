//! A backup's folder that a test writes step by step, from a real coordinator's log.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::Result;
use protocol::{history::History, time::Instant};
use state::Command;
use tempfile::TempDir;

use crate::{
    backup::{
        ROOT, Restoration,
        full::Full,
        label::Label,
        restore,
        segment::{Position, SegmentWriter},
    },
    keys::cluster_key::ClusterKey,
    raft::{Centre, NextChanges, tests::cluster::Cluster},
};

pub(super) struct Drive {
    pub(super) cluster: Cluster,
    pub(super) key: ClusterKey,
    folder: TempDir,
}

impl Drive {
    pub(super) async fn new() -> Self {
        let (cluster, folder) = (Cluster::of(1).await, tempfile::tempdir().unwrap());
        cluster.centre(1).hold_log_after(Some(0));
        Self {
            cluster,
            key: ClusterKey::read_or_create(&folder.path().join("key"), [7; 32]).unwrap(),
            folder,
        }
    }

    pub(super) fn centre(&self) -> &Centre {
        self.cluster.centre(1)
    }

    pub(super) fn root(&self) -> PathBuf {
        self.folder.path().join(ROOT)
    }

    /// Creates an empty series. Without a history it has no label, like those of version 0.7.0.
    pub(super) fn series(&self, name: &str, history: Option<&History>) -> PathBuf {
        let path = self.root().join(format!("{name}_machine-1"));
        fs::create_dir_all(&path).unwrap();
        if let Some(history) = history {
            let label = self
                .centre()
                .read(|state| Label::new(state.cluster().unwrap(), history.clone()));
            label.write(&path, &self.key).unwrap();
        }
        path
    }

    /// Makes one change, and returns its index.
    pub(super) async fn change(&self) -> u64 {
        let name = format!(
            "District {}",
            self.centre().read(|state| state.districts().count())
        );
        self.cluster.give(1, Command::AddDistrict { name }).await;
        self.centre().backup_with_index().unwrap().0
    }

    pub(super) fn full(&self, series: &Path, chain: u32, made: Instant) -> Full {
        let (index, pieces) = self.centre().backup_with_index().unwrap();
        let full = Full::new(series, Position { chain, index }, made, 0);
        full.write(&self.key, pieces.map(|piece| Ok(piece?))).unwrap();
        full
    }

    pub(super) fn segment(&self, series: &Path, after: Position) -> SegmentWriter {
        SegmentWriter::create(series, after, &self.key).unwrap()
    }

    /// Appends all changes that `segment` lacks, as one batch.
    pub(super) fn append(&self, segment: &mut SegmentWriter) {
        let NextChanges::Batch(batch) = self.centre().changes_after(segment.end.index).unwrap() else {
            panic!("the log has no change after {}", segment.end.index)
        };
        segment.append(&batch).unwrap();
    }

    pub(super) fn restore(&self, source: &Path) -> Result<Restoration> {
        restore(source, &self.key, tempfile::tempdir().unwrap().path())
    }
}
