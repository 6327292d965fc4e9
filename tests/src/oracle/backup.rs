//! The centre's frames, read from a backup with the cluster key. Staff cannot read the answers of an exam that is not closed.

use std::{collections::BTreeMap, fs, io::BufReader, path::Path};

use ::cluster::keys::{backup_file, cluster_key::ClusterKey};
use anyhow::{Result, bail};
use bytes::Bytes;
use protocol::{codec, frame::Frame, wire::chain::Chain};

use crate::cluster::Cluster;

/// The first byte of a backup's piece that has frames, and of one that has packed runs of them.
const FRAMES_TAG: u8 = 0;
const RUNS_TAG: u8 = 5;
/// A run of several frames has a header of this length before its chain.
const RUN_HEADER_BYTES: usize = 12;

/// Each log's frames in order, by the log's name, from the first coordinator that makes a backup.
pub(super) async fn frames(cluster: &Cluster) -> Result<BTreeMap<String, Vec<Frame>>> {
    let folder = tempfile::tempdir()?;
    let (file, mut errors) = (folder.path().join("centre.backup"), Vec::new());
    let planned = cluster.plan.coordinators().into_iter().map(|one| one.data);
    let of_serve = cluster.plan.cluster_key().with_file_name("coordinator");
    for data in planned.chain([of_serve]).filter(|data| data.exists()) {
        let made = cluster
            .command()
            .args(["as-coordinator", "backup"])
            .arg(&file)
            .arg("--data")
            .arg(data)
            .output()
            .await?;
        if made.status.success() {
            return read(&file, &ClusterKey::read(&cluster.plan.cluster_key())?);
        }
        errors.extend(made.stderr);
    }
    bail!(
        "no coordinator made a backup: {}",
        String::from_utf8_lossy(&errors)
    )
}

fn read(file: &Path, key: &ClusterKey) -> Result<BTreeMap<String, Vec<Frame>>> {
    let mut logs = BTreeMap::<String, Vec<Frame>>::new();
    for piece in backup_file::opened(key, BufReader::new(fs::File::open(file)?))? {
        if let [tag @ (FRAMES_TAG | RUNS_TAG), items @ ..] = piece?.as_slice() {
            for mut item in codec::decode_large::<Vec<Bytes>>(items)? {
                if *tag == RUNS_TAG {
                    item = zstd::decode_all(&item[..])?.into();
                }
                for frame in frames_in(item)? {
                    logs.entry(frame.log().to_string()).or_default().push(frame);
                }
            }
        }
    }
    Ok(logs)
}

/// Decodes one frame, or a run of them.
fn frames_in(item: Bytes) -> Result<Vec<Frame>> {
    if item.starts_with(b"PKR") {
        return Ok(codec::decode::<Chain>(&item[RUN_HEADER_BYTES..])?.frames()?);
    }
    Ok(vec![Frame::parse(item)?])
}
