//! Creates the data directory and checks its free space, before anything starts. Each error says what to do.

use std::{fs, os::unix::fs::DirBuilderExt, path::Path};

use anyhow::{Context, bail};

/// The free space needed to start, in bytes.
const SPACE_MIN: u64 = 1 << 30;

/// Creates a directory that only its owner can access. An existing directory keeps its permissions, because it may also
/// contain other people's files.
pub(crate) fn make_private_directory(path: &Path) -> anyhow::Result<()> {
    fs::DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(path)
        .with_context(|| {
            format!(
                "the data directory {} cannot be made; choose another with --data, or ask for permission",
                path.display()
            )
        })
}

pub(crate) fn enough_space(path: &Path) -> anyhow::Result<()> {
    let Ok(stat) = rustix::fs::statvfs(path) else {
        return Ok(());
    };
    let free = stat.f_bavail.saturating_mul(stat.f_frsize);
    if free < SPACE_MIN {
        bail!(
            "{} has only {} MiB free; at least {} MiB are needed: free some space or choose another place with --data",
            path.display(),
            free >> 20,
            SPACE_MIN >> 20
        );
    }
    Ok(())
}
