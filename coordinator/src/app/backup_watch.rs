//! Records in the state when this coordinator last wrote a backup file, so that every console can show it.

use std::{
    path::PathBuf,
    time::{Duration, UNIX_EPOCH},
};

use cluster::raft::Centre;
use daemon::CancellationToken;
use protocol::time::Instant;
use state::Command;

use crate::data_dir::BACKUP_MARK;

const EVERY: Duration = Duration::from_secs(5);

pub(super) async fn run(centre: Centre, data: PathBuf, stop: CancellationToken) {
    stop.run_until_cancelled(async {
        loop {
            tokio::time::sleep(EVERY).await;
            let modified = tokio::fs::metadata(data.join(BACKUP_MARK))
                .await
                .and_then(|file| file.modified());
            let Ok(Ok(since_epoch)) = modified.map(|time| time.duration_since(UNIX_EPOCH)) else {
                continue;
            };
            let (id, at) = (centre.id(), Instant(since_epoch.as_millis() as i64));
            if centre.read(|state| state.last_backup(id) != Some(at))
                && let Err(error) = centre.propose("coordinator", Command::NoteBackup(id, at)).await
            {
                tracing::debug!(%error, "the time of the last backup is not recorded yet");
            }
        }
    })
    .await;
}
