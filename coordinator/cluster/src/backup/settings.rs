//! The section `[backup]` of the coordinator's configuration.

use std::num::NonZeroU16;

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct BackupSettings {
    /// The number of full backups to keep, including the newest. Default 3.
    pub fulls_kept: NonZeroU16,
    /// A new full backup is made after this time, if anything has changed. Default 30 days.
    pub full_every_seconds: u32,
}

impl Default for BackupSettings {
    fn default() -> Self {
        Self {
            fulls_kept: NonZeroU16::MIN.saturating_add(2),
            full_every_seconds: 30 * 86_400,
        }
    }
}
