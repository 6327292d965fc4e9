//! `lost.json` lists the coordinators that were lost when `recover` made this one the whole centre. `run` removes them
//! from the registry, so that they are ignored if they are started again, and then deletes the file.

use std::{io, path::Path};

use protocol::ids::CoordinatorId;
use store::whole_file;

const LOST_FILE: &str = "lost.json";

pub(crate) fn write(data: &Path, lost: &[CoordinatorId]) -> io::Result<()> {
    let text = serde_json::to_vec(lost).map_err(io::Error::other)?;
    whole_file::replace(&data.join(LOST_FILE), &text)
}

/// Returns the lost coordinators, or an empty list if the file does not exist.
pub(crate) fn read(data: &Path) -> io::Result<Vec<CoordinatorId>> {
    match std::fs::read(data.join(LOST_FILE)) {
        Ok(bytes) => serde_json::from_slice(&bytes).map_err(io::Error::other),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        Err(error) => Err(error),
    }
}

pub(crate) fn remove(data: &Path) -> io::Result<()> {
    std::fs::remove_file(data.join(LOST_FILE))
}
