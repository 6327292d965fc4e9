//! Finishes an upgrade (decision 19). Once every coordinator has switched, the leader writes a backup that the version
//! before restores, and raises the cluster's level. It must never raise the level without that backup.

use std::{
    fs::{self, File},
    io::Write as _,
    os::unix::fs::OpenOptionsExt as _,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, anyhow, ensure};
use cluster::{
    clock::CentreClock,
    keys::{authority, backup_file, cluster_key::ClusterKey},
    raft::{Centre, UpgradeStep},
};
use daemon::{CancellationToken, Clock as _};
use protocol::time::Instant;
use state::{Command, LEVEL, State};
use tokio::time::sleep;
use upkeep::upgrade::BACKUP_BEFORE_FINISH;

const LOOK_EVERY: Duration = Duration::from_secs(1);

/// The pause after a backup has failed. A backup may write many gigabytes before the disk is short of room.
const RETRY_AFTER: Duration = Duration::from_mins(1);

const UP_TO_DATE_WITHIN: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub(crate) struct UpgradeFinisher {
    pub(crate) centre: Centre,
    pub(crate) cluster_key: ClusterKey,
    pub(crate) clock: CentreClock,
    pub(crate) data: PathBuf,
    pub(crate) stop: CancellationToken,
}

impl UpgradeFinisher {
    pub(crate) async fn run(self) {
        self.stop.run_until_cancelled(self.run_loop()).await;
        self.stop.cancelled().await;
    }

    async fn run_loop(&self) {
        while self.centre.read(State::level) < LEVEL {
            if self.is_due().await
                && let Err(error) = self.finish().await
            {
                let why = format!("{error:#}");
                tracing::error!(why, "the upgrade cannot be finished without a backup");
                self.centre.set_upgrade_step(UpgradeStep::BackupFailed(why));
                sleep(RETRY_AFTER).await;
            }
            self.centre.set_upgrade_step(UpgradeStep::Switched);
            sleep(LOOK_EVERY).await;
        }
    }

    async fn is_due(&self) -> bool {
        let now = Instant(self.clock.wall_ms());
        // Only the version before can hold a sitting by batch, so the way back must stay open for it.
        let may_finish = |state: &State| {
            state.cluster().is_some() && state.level() < LEVEL && state.open_sittings_by_batch(now).is_empty()
        };
        let has_switched =
            |(_, step): &(_, UpgradeStep)| !matches!(step, UpgradeStep::Behind | UpgradeStep::OnTrial);
        self.centre.is_leader()
            && self.centre.is_up_to_date(UP_TO_DATE_WITHIN).await
            && self.centre.read(may_finish)
            && self.centre.upgrade_steps().await.iter().all(has_switched)
    }

    /// Fails only if the backup does.
    async fn finish(&self) -> Result<()> {
        self.centre.set_upgrade_step(UpgradeStep::BackingUp);
        let own = self.clone();
        daemon::blocking::spawn(move || own.back_up()).await??;
        // A machine may have gone back while the backup was written.
        if self.is_due().await {
            match self
                .centre
                .propose("coordinator", Command::FinishUpgrade { level: LEVEL })
                .await
            {
                Ok(_) => tracing::info!(
                    level = LEVEL,
                    backup = BACKUP_BEFORE_FINISH,
                    "the upgrade is finished"
                ),
                Err(error) => tracing::warn!(%error, "the upgrade could not be finished yet"),
            }
        }
        Ok(())
    }

    /// Replaces the backup of an earlier upgrade only with a whole one. Blocks.
    fn back_up(&self) -> Result<()> {
        // Nobody could restore a backup that another key has sealed.
        authority::of_cluster(&self.centre, &self.cluster_key).map_err(|why| anyhow!("{why}"))?;
        let path = self.data.join(BACKUP_BEFORE_FINISH);
        let partial = path.with_extension("partial");
        let written = self.write(&partial).and_then(|()| {
            fs::rename(&partial, &path)?;
            Ok(store::whole_file::sync_parent(&path)?)
        });
        if written.is_err() {
            let _ = fs::remove_file(&partial);
        }
        written.with_context(|| path.display().to_string())
    }

    fn write(&self, path: &Path) -> Result<()> {
        let mut file = File::options()
            .write(true)
            .create(true)
            .truncate(true)
            .mode(0o600)
            .open(path)?;
        for piece in backup_file::sealed(&self.cluster_key, self.centre.backup()?) {
            let is_short = self
                .centre
                .short_of_room()
                .iter()
                .any(|(id, _)| *id == self.centre.id());
            ensure!(!is_short, "the disk is nearly full; make room for one backup");
            ensure!(!self.stop.is_cancelled(), "the machine is stopping");
            file.write_all(&piece.map_err(|error| anyhow!(error))?)?;
        }
        Ok(file.sync_all()?)
    }
}
