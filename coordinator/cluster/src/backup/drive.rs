//! Decides which drives may store a backup, and describes their failures for the alarm.

use std::{fs, io, path::Path};

use anyhow::{Result, ensure};
use upkeep::drives;

use super::series::ROOT;
use crate::keys::cluster_key::ClusterKey;

/// The search for the cluster key reads at most this many entries of each folder, and only files of up to
/// `KEY_FILE_BYTES_MAX`.
const NAMES_SEARCHED_MAX: usize = 2_000;
const KEY_FILE_BYTES_MAX: u64 = 80;

/// Checks that `folder` exists, is not on the same disk as `data`, and does not have the cluster key beside it. Blocks.
pub fn check_folder(folder: &Path, data: &Path, key: &ClusterKey) -> Result<()> {
    ensure!(
        folder.is_absolute() && folder.is_dir(),
        "there is no such folder, or it is closed to this user; connect the drive, and mount it"
    );
    drives::check_separate(folder, data)?;
    check_key_is_absent(folder, key)
}

/// Fails if it finds a file with the cluster key in the backup's folder, or in a parent up to the drive's mount point.
/// Other subfolders are not searched.
pub(super) fn check_key_is_absent(folder: &Path, key: &ClusterKey) -> Result<()> {
    let (root, top) = (
        folder.join(ROOT),
        drives::mount_point(folder).unwrap_or_else(|| folder.into()),
    );
    for place in root.ancestors().take_while(|place| place.starts_with(&top)) {
        for entry in fs::read_dir(place)
            .into_iter()
            .flatten()
            .take(NAMES_SEARCHED_MAX)
            .flatten()
        {
            let is_key = entry
                .metadata()
                .is_ok_and(|file| file.is_file() && file.len() <= KEY_FILE_BYTES_MAX)
                && ClusterKey::read(&entry.path())
                    .is_ok_and(|found| found.check_value() == key.check_value());
            ensure!(
                !is_key,
                "the main server's key is on the same drive, and both together open every paper; move {} to another drive",
                entry.path().display()
            );
        }
    }
    Ok(())
}

/// Describes a failure, and what to do about it, for the backup's alarm.
pub(super) fn problem(error: &anyhow::Error) -> String {
    match error.downcast_ref::<io::Error>() {
        Some(rule) if is_full(error) && rule.get_ref().is_some() => {
            format!("the drive is too full: {rule}; make room on it, or use a larger one")
        }
        _ if is_full(error) => "the drive is too full; make room on it, or use a larger one".into(),
        Some(cause) if cause.kind() == io::ErrorKind::NotFound => {
            "its drive or folder is missing; connect the drive, or choose another. If the drive is new or was emptied, choose it again".into()
        }
        Some(cause) => format!("the drive fails ({cause}); connect it again, or use another"),
        None => format!("{error:#}"),
    }
}

pub(super) fn is_full(error: &anyhow::Error) -> bool {
    error.downcast_ref::<io::Error>().is_some_and(|cause| {
        matches!(
            cause.kind(),
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded
        )
    })
}
