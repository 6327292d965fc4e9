//! Small files in a coordinator's data directory, by which `init`, `join` and `recover` leave work for the next `run`.

pub(crate) mod founding_file;
pub(crate) mod lost_file;
pub(crate) mod members_file;

/// An empty file whose modification time is when this machine last wrote a backup file.
pub(crate) const BACKUP_MARK: &str = "last-backup";
