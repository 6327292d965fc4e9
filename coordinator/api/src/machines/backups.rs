//! The continuous backup, which each coordinator can keep in a folder on another disk.

use serde::{Deserialize, Serialize};

use crate::operation::operations;

operations! {
    /// Sets the folder of this coordinator's continuous backup. `pariksha-coordinator backup --follow` uses it.
    Post "/api/v1/own/backup/folder", Host,
    SetBackupFolder {} with BackupFolder => ();

    /// Lists the drives that can store the continuous backup. It is available only while the installation lets one
    /// officer approve alone.
    Get "/api/v1/one-pc/drives", Officers,
    ListBackupDrives {} => Vec<BackupDrive>;

    /// Chooses one of the listed drives for the continuous backup. It is available only while the installation lets one
    /// officer approve alone.
    Post "/api/v1/one-pc/drives", Officers,
    ChooseBackupDrive {} with BackupFolder => ();
}

/// The destination of the continuous backup.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct BackupFolder {
    /// An absolute path on the coordinator's machine. Null moves the backup to that machine's own disk, and deletes nothing.
    pub folder: Option<String>,
}

/// A drive that the coordinator can write to, and that holds neither its data nor its key.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BackupDrive {
    /// The drive's mount point.
    pub folder: String,
    /// The room that is left on the drive.
    pub free_bytes: u64,
}

/// The status of one coordinator's continuous backup.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BackupStatus {
    /// The backup's configured folder, on that coordinator's machine.
    pub folder: String,
    /// The time up to which a restore would have everything. It is null until the first full backup is complete.
    pub current_at: Option<i64>,
    /// When the backup last passed its check.
    pub checked_at: Option<i64>,
    /// Says in English why the backup is behind or unsafe, and what to do. It is null if all is well.
    pub problem: Option<String>,
    /// How the backup was checked at `checked_at`. It is null if version 0.7.0 checked it.
    #[serde(default)]
    pub checked_by: Option<BackupCheck>,
    /// Null unless the backup is incomplete, because files of the coordinator's archive were lost. It then lists the
    /// sittings whose recorded answers the backup lacks, at most the newest twenty. `current_at` is about all other data.
    #[serde(default)]
    pub missing_sittings: Option<Vec<u32>>,
}

/// How a continuous backup has checked itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum BackupCheck {
    /// It was restored into a temporary folder, and compared with the coordinator's data.
    TrialRestore,
    /// It was only read and authenticated, because the coordinator could not finish a trial restore, as for lack of room or memory.
    Reading,
}

impl BackupStatus {
    /// Returns an English phrase for what an incomplete backup lacks, or `None` if it is complete.
    #[must_use]
    pub fn lacks(&self) -> Option<String> {
        let numbers: Vec<_> = self
            .missing_sittings
            .as_ref()?
            .iter()
            .map(u32::to_string)
            .collect();
        Some(match &numbers[..] {
            [] => "some files of the archive".into(),
            [one] => format!("the recorded answers of sitting {one}"),
            all => format!("the recorded answers of sittings {}", all.join(", ")),
        })
    }
}
