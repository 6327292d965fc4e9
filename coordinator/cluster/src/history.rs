//! `history.json` stores the history that `restore` or `recover` has begun, until the state has recorded it. That takes
//! a moment, or until `upgrade finish` if the data is of an older version.

use std::{fs, io, path::Path};

use protocol::{
    history::{History, HistoryId},
    time::Instant,
};
use store::whole_file;

const PENDING_FILE: &str = "history.json";

/// Creates a history with a random id, which replaces nothing yet.
pub fn draw(now: Instant) -> History {
    History::new(HistoryId(rand::random_range(1..=u64::MAX)), now)
}

/// Returns the history that the state has yet to record, or `None` if there is none.
pub fn pending(data: &Path) -> io::Result<Option<History>> {
    match fs::read(data.join(PENDING_FILE)) {
        Ok(bytes) => serde_json::from_slice(&bytes).map_err(io::Error::other),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

pub fn write_pending(data: &Path, history: &History) -> io::Result<()> {
    whole_file::replace(&data.join(PENDING_FILE), &serde_json::to_vec(history)?)
}

/// Deletes the file durably. If it came back after a power cut, it could replace a later history.
pub fn remove_pending(data: &Path) -> io::Result<()> {
    let file = data.join(PENDING_FILE);
    fs::remove_file(&file).and_then(|()| whole_file::sync_parent(&file))
}
