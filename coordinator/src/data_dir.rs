//! Small files in a coordinator's data directory, by which `init`, `join` and `recover` leave work for the next `run`.

pub(crate) mod founding_file;
pub(crate) mod lost_file;
pub(crate) mod members_file;

/// An empty file whose time says when the last backup was made here.
pub(crate) const BACKUP_MARK: &str = "last-backup";
