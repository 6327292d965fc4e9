//! The histories that a centre which this node has seen replaces. The node refuses a centre with one of them, because
//! lost coordinators that come back would otherwise be a second centre (decision 65).
//!
//! The file is read at each dial, so that `forget-restores` needs no running node.

use std::{
    collections::BTreeSet,
    fs, io,
    path::{Path, PathBuf},
    time::Duration,
};

use link::Connection;
use protocol::history::{History, HistoryId, REPLACED_MAX};
use store::whole_file;

use crate::disk_work::disk_work;

/// How long the link may be silent before the centre has sent its history.
const HISTORY_WITHIN: Duration = Duration::from_secs(10);

/// The file with the ids of the replaced histories.
#[derive(Debug, Clone)]
pub struct ReplacedHistories(pub PathBuf);

/// Why a coordinator that has answered is not used.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Refusal {
    /// Its history did not arrive, for this reason.
    Silent(String),
    /// A restore or a recovery has replaced its history.
    Replaced,
}

impl ReplacedHistories {
    /// Waits for the history of the centre at the other end, and remembers which ones it replaces.
    pub(super) async fn admit(&self, connection: &Connection) -> Result<(), Refusal> {
        let progress = connection.progress();
        let received = progress.timeout(HISTORY_WITHIN, receive(connection)).await;
        let history = received
            .unwrap_or_else(|silent| Err(silent.to_string()))
            .map_err(Refusal::Silent)?;
        let file = self.0.clone();
        disk_work(move || admit(&file, &history)).await
    }

    /// Forgets all replaced histories. Returns `false` if there were none. Blocks.
    pub fn forget(&self) -> io::Result<bool> {
        match fs::remove_file(&self.0) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
            removed => removed
                .and_then(|()| whole_file::sync_parent(&self.0))
                .map(|()| true),
        }
    }
}

async fn receive(connection: &Connection) -> Result<History, String> {
    let mut stream = connection
        .accept_stream()
        .await
        .map_err(|closed| closed.to_string())?;
    let history = stream.recv_message().await.map_err(|error| error.to_string())?;
    history.ok_or_else(|| "the main server did not name its history".to_owned())
}

/// Refuses `history` if the file lists it, and otherwise adds the histories that it replaces. A file that cannot be read
/// or written refuses nothing, because answers must be delivered even from a full or damaged disk.
fn admit(file: &Path, history: &History) -> Result<(), Refusal> {
    let known: BTreeSet<HistoryId> =
        serde_json::from_slice(&fs::read(file).unwrap_or_default()).unwrap_or_default();
    if known.contains(&history.id) {
        return Err(Refusal::Replaced);
    }
    let mut all: BTreeSet<_> = history.replaces.keys().copied().collect();
    if !all.is_subset(&known) {
        all.extend(known.iter().take(REPLACED_MAX));
        let written = serde_json::to_vec(&all).map_err(io::Error::from);
        if let Err(error) = written.and_then(|json| whole_file::replace(file, &json)) {
            tracing::warn!(%error, "the main servers that a restore has replaced cannot be remembered");
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use protocol::time::Instant;

    use super::*;

    #[test]
    fn a_replaced_history_is_refused_until_it_is_forgotten() {
        let folder = tempfile::tempdir().unwrap();
        let replaced = ReplacedHistories(folder.path().join("replaced.json"));
        let first = History::default();
        let [mut second, mut third, mut from_an_old_file] =
            [2, 3, 4].map(|id| History::new(HistoryId(id), Instant(0)));
        second.replace(&first, 50);
        third.replace(&second, 90);
        from_an_old_file.replace(&first, 20);
        let is_admitted = |history| admit(&replaced.0, history).is_ok();
        let dials = [
            &first,
            &second,
            &first,
            &third,
            &from_an_old_file,
            &second,
            &first,
        ];
        assert_eq!(
            dials.map(is_admitted),
            [true, true, false, true, true, false, false]
        );
        assert!(replaced.forget().unwrap() && !replaced.forget().unwrap());
        assert!(is_admitted(&first));
    }
}
