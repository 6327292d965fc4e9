//! The additional operations of an installation on one PC: creating the first account, downloading the key and a
//! backup, and confirming the time.

use serde::{Deserialize, Serialize};

use crate::{
    Download,
    access::accounts::{Secret, SignedIn},
    operation::operations,
};

operations! {
    /// Reports the kind of installation, and what still needs to be done.
    Get "/api/v1/installation", SignedIn,
    GetInstallation {} => Installation;

    /// Returns the link that creates the first account. Only a caller with the operators' token gets the link.
    Get "/api/v1/one-pc/first-link", Officers,
    GetFirstLink {} => FirstLink;

    /// Creates the first account, with the roles `officer` and `engineer`, and signs the person in.
    Post "/api/v1/one-pc/first-account", Anyone,
    MakeFirstAccount {} with FirstAccount => SignedIn;

    /// Downloads the file `cluster.key`. It is available only while the installation lets one officer approve alone.
    Get "/api/v1/one-pc/key", Officers,
    DownloadKey {} => Download as [BINARY];

    /// Records that a copy of the downloaded cluster key is stored outside the PC.
    Post "/api/v1/one-pc/key/saved", Officers,
    ConfirmKeySaved {} => ();

    /// Downloads a backup. It is available only while the installation lets one officer approve alone.
    Get "/api/v1/one-pc/backup", Officers,
    DownloadBackup {} => Download as [BINARY];

    /// Confirms or corrects the installation's time. Only an officer who approves alone may change a confirmed time, or
    /// give one that is ahead of the PC's clock.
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
    /// The name with which the installation was created.
    pub name: String,
    /// Whether `pariksha serve` created the installation.
    pub one_pc: bool,
    /// Whether the installation began on one PC, and still has at most one node that has joined.
    pub one_disk: bool,
    /// Whether one officer's approval is enough, without a second officer's.
    pub approves_alone: bool,
    /// Whether the officer who approves alone has yet to save the cluster key.
    pub key_unsaved: bool,
    /// When a backup was last downloaded.
    pub backup_downloaded: Option<i64>,
    /// The continuous backup of the coordinator that answers. Null unless a folder is configured.
    #[serde(default)]
    pub backup: Option<super::backups::BackupStatus>,
    /// Whether a person must confirm the time.
    pub time_unconfirmed: bool,
    /// The installation's current time, which may differ from `machine_time`.
    pub now: i64,
    /// What the clock of the coordinator's machine shows.
    pub machine_time: i64,
}

/// The link that creates the first account.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct FirstLink {
    /// The path of the console page that creates the first account, including its secret code. Null once there is an
    /// officer, and for a caller without the operators' token.
    pub path: Option<Secret>,
}

/// A request to create the first account.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct FirstAccount {
    /// The code in the link.
    pub code: Secret,
    /// The name that the person signs in with.
    pub name: String,
    /// The password, of at least 12 characters.
    pub password: Secret,
}

/// A person's confirmation or correction of the time.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct NewTime {
    /// The correct time. If it is omitted, the PC's clock is confirmed as correct.
    pub at: Option<i64>,
    /// Whether only to report the effects, without changing the time.
    #[serde(default)]
    pub dry_run: bool,
}

/// The effects of confirming or changing the time.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct TimeChange {
    /// The new time.
    pub at: i64,
    /// The effects, in sentences: one for each paper that the new time releases, one for each sitting that it ends, and
    /// one if the time goes back.
    pub effects: Vec<String>,
}
