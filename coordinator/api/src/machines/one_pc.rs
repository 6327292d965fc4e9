//! What an installation on one PC has beside the rest: its first account, its key and backup as downloads, and the confirmation of its time.

use serde::{Deserialize, Serialize};

use crate::{
    Download,
    access::accounts::{Secret, SignedIn},
    operation::operations,
};

operations! {
    /// Says what kind of installation this is, and what it waits for.
    Get "/api/v1/installation", SignedIn,
    GetInstallation {} => Installation;

    /// Gives the operators' token the link that makes the first account.
    Get "/api/v1/one-pc/first-link", Officers,
    GetFirstLink {} => FirstLink;

    /// Makes the first account, with the roles `officer` and `engineer`, and signs the person in.
    Post "/api/v1/one-pc/first-account", Anyone,
    MakeFirstAccount {} with FirstAccount => SignedIn;

    /// Gives the file `cluster.key`, while one officer approves alone.
    Get "/api/v1/one-pc/key", Officers,
    DownloadKey {} => Download as [BINARY];

    /// Records that the downloaded key is kept away from the PC.
    Post "/api/v1/one-pc/key/saved", Officers,
    ConfirmKeySaved {} => ();

    /// Gives a backup, while one officer approves alone.
    Get "/api/v1/one-pc/backup", Officers,
    DownloadBackup {} => Download as [BINARY];

    /// Says what time it is. Only an officer who approves alone may change a confirmed time, or give one that is ahead of the PC's clock.
    Post "/api/v1/one-pc/time", Recover,
    ConfirmTime {} with NewTime => TimeChange;
}

/// What kind of installation this is.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[expect(
    clippy::struct_excessive_bools,
    reason = "independent facts, as JSON shows them"
)]
pub struct Installation {
    /// The name that it was founded with.
    pub name: String,
    /// Whether `pariksha serve` founded it.
    pub one_pc: bool,
    /// Whether that PC is still the only one.
    pub one_disk: bool,
    /// Whether one officer approves alone.
    pub approves_alone: bool,
    /// Whether that officer has yet to save the cluster key.
    pub key_unsaved: bool,
    /// When a backup was last downloaded.
    pub backup_downloaded: Option<i64>,
    /// The continuous backup of the coordinator that answers, if a folder is named.
    #[serde(default)]
    pub backup: Option<super::backups::BackupStatus>,
    /// Whether a person must confirm the time.
    pub time_unconfirmed: bool,
    /// The time that the installation goes by.
    pub now: i64,
    /// What the clock of the coordinator's machine shows.
    pub machine_time: i64,
}

/// Where the first account is made.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct FirstLink {
    /// A path of the console, with its code. Null once there is an officer.
    pub path: Option<Secret>,
}

/// What makes the first account.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct FirstAccount {
    /// The code in the link.
    pub code: Secret,
    /// The name that the person signs in with.
    pub name: String,
    /// At least 12 characters.
    pub password: Secret,
}

/// A person's word on the time.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewTime {
    /// What their watch shows. Left out, the PC's clock is right.
    pub at: Option<i64>,
    /// Only says what would follow.
    #[serde(default)]
    pub dry_run: bool,
}

/// What follows from a time.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TimeChange {
    /// The new time.
    pub at: i64,
    /// A sentence for each paper that is released and each sitting that ends, and one if the time goes back.
    pub effects: Vec<String>,
}
