//! What happens to the backup of a lone coordinator, in the order of the methods. Each registers further people, so the
//! number of candidates tells which state a restore has reached.

use std::{
    fs::{self, File},
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use tests::{
    backup::{self, Drive},
    cluster::{Cluster, until},
    disk::Keep,
    portal::sample::{self, ctl},
};

use super::{digest, sh};
use crate::staff;

const COORDINATOR: &str = "coordinator-1";
/// Offsets in a file of the backup: one within the first piece's length, and one within that piece.
const IN_LENGTH: u64 = 35;
const IN_PIECE: u64 = 60;

pub(super) struct Mishaps<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) drive: &'a Drive,
}

/// Changes the file in place, so that the running backup never sees it shorter. A second call undoes it.
fn flip_a_bit(path: &Path, at: u64) -> Result<()> {
    let (file, mut byte) = (File::options().read(true).write(true).open(path)?, [0]);
    file.read_exact_at(&mut byte, at)?;
    Ok(file.write_all_at(&[byte[0] ^ 8], at)?)
}

impl Mishaps<'_> {
    pub(super) async fn changes_are_damaged(&self) -> Result<()> {
        self.register(1).await?;
        self.restart_after("cp -a coordinator-1 image").await?;
        self.register(2).await?;
        let first = self.until_checked(1).await?;
        self.is_whole_with(2).await?;
        ensure!(backup::check(self.cluster, &first).await? == [0, 0]);

        // The newest file has the restart's batch, and those of the registration after it.
        let newest = self.newest_changes()?;
        flip_a_bit(&newest, IN_LENGTH)?;
        for words in ["it is not whole", "candidates 1,", "damaged after byte"] {
            self.is_refused_with(words).await?;
        }
        flip_a_bit(&newest, IN_LENGTH)?;

        flip_a_bit(&self.drive.files("changes")?[0], IN_PIECE)?;
        self.is_refused_with("Nothing after that place is restored")
            .await?;
        fs::write(first.join("checked"), "0")?;
        self.until_checked(2).await?;
        self.is_whole_with(2).await
    }

    pub(super) async fn the_log_has_a_gap(&self) -> Result<()> {
        self.drive.disk.pull(Keep::Nothing, &mut rand::rng());
        ctl(self.cluster, "district add Latur").await?;
        self.cluster.kill(COORDINATOR).await?;
        fs::remove_dir_all(self.cluster.path("coordinator-1/raft"))?;
        self.cluster.start_again(COORDINATOR).await?;
        self.drive.disk.plug_in();
        self.register(3).await?;
        let part = self.until_checked(3).await?.join("00000.part");
        self.is_whole_with(3).await?;
        backup::check(self.cluster, &part)
            .await
            .context("a full backup is an ordinary backup file")?;
        flip_a_bit(&part, IN_PIECE)?;
        self.is_refused_with("candidates 2").await?;
        flip_a_bit(&part, IN_PIECE)
    }

    /// Deletes one file while the drive is away, and another while it is connected.
    pub(super) async fn older_files_are_deleted(&self) -> Result<()> {
        let older = self.older_changes_with(4).await?;
        let [root, away] = ["pariksha-backup", "away"].map(|name| self.drive.path().join(name));
        fs::rename(&root, &away)?;
        backup::until_alarm(self.cluster, "connect the drive").await?;
        fs::remove_file(away.join(older.strip_prefix(&root)?))?;
        staff::refused(backup::check(self.cluster, &away).await, "missing or damaged")?;
        self.mends_after(|| fs::rename(&away, &root), 4).await?;
        self.is_whole_with(4).await?;

        let older = self.older_changes_with(5).await?;
        self.mends_after(|| fs::remove_file(&older), 5).await?;
        self.is_whole_with(5).await
    }

    pub(super) async fn the_data_folder_is_put_back(&self) -> Result<()> {
        self.cluster.kill(COORDINATOR).await?;
        let before = digest(&self.drive.series()?[0])?;
        self.start_after("rm -r coordinator-1; mv image coordinator-1")
            .await?;
        self.register(6).await?;
        let series = self.drive.series()?;
        ensure!(series.len() == 2 && digest(&series[0])? == before);

        let refusal = backup::check(self.cluster, self.drive.path()).await.err();
        let refusal = format!("{:#}", refusal.context("a restore chose by itself")?);
        let forks = backup::forks(&refusal);
        ensure!(forks.len() == 2, "{refusal}");
        // The second series has persons 1 and 6.
        let expected = [(5, "never restored"), (2, "restored or put back")];
        for (index, (candidates, origin)) in expected.into_iter().enumerate() {
            let (folder, said) = forks[index];
            let restored = backup::described(self.cluster, folder).await?;
            let other = forks[1 - index].0.display();
            ensure!(
                folder.file_name() == series[index].file_name() && said.contains(origin),
                "{refusal}"
            );
            ensure!(backup::counts(said)? == [candidates, 0], "{refusal}");
            ensure!(
                backup::counts(&restored)? == [candidates, 0]
                    && restored.contains(&format!("WARNING: {other} has changes"))
                    && !restored.contains("was stopped"),
                "{restored}"
            );
        }
        Ok(())
    }

    pub(super) async fn the_backup_is_stopped(&self) -> Result<()> {
        let data = self.cluster.path(COORDINATOR);
        backup::coordinator(&format!("backup --stop --data {}", data.display())).await?;
        let said = backup::described(self.cluster, &self.drive.series()?[1]).await?;
        ensure!(
            said.contains("It is whole") && said.contains("WARNING: this backup was stopped"),
            "{said}"
        );
        self.cluster.kill(COORDINATOR).await?;
        self.drive
            .files("full")?
            .into_iter()
            .try_for_each(fs::remove_dir_all)?;
        self.is_refused_with("lacks the full backup").await
    }

    async fn register(&self, number: u32) -> Result<()> {
        self.cluster.takes_commands().await?;
        let list = format!("number,name,district\n{number},Person {number},pune\n");
        sample::register(self.cluster, &format!("e{number}"), "Test", &list).await?;
        backup::flush(self.cluster, "pune").await
    }

    async fn restart_after(&self, script: &str) -> Result<()> {
        self.cluster.kill(COORDINATOR).await?;
        self.start_after(script).await
    }

    /// Starts the coordinator, and waits until it has written a batch to a new file of changes.
    async fn start_after(&self, script: &str) -> Result<()> {
        sh(script, &self.cluster.plan.data)?;
        self.cluster.start_again(COORDINATOR).await?;
        // This asks nothing of Raft, so data that was put back stays behind its backup until that is noticed.
        backup::until_current(self.cluster).await?;
        self.cluster.takes_commands().await?;
        backup::flush(self.cluster, "pune").await
    }

    fn newest_changes(&self) -> Result<PathBuf> {
        self.drive.files("changes")?.pop().context("there are no changes")
    }

    /// Returns a file of changes that has this person's registration, and is not the newest.
    async fn older_changes_with(&self, number: u32) -> Result<PathBuf> {
        self.register(number).await?;
        let file = self.newest_changes()?;
        self.restart_after("true").await?;
        Ok(file)
    }

    /// Waits for the alarm that `mishap` causes, and for the full backup that begins `chain`.
    async fn mends_after(&self, mishap: impl FnOnce() -> std::io::Result<()>, chain: u32) -> Result<()> {
        // The alarm lasts only until that backup is written.
        self.drive.disk.slow_syncs(Duration::from_secs(1));
        mishap()?;
        backup::until_alarm(self.cluster, "files were deleted or damaged").await?;
        self.drive.disk.slow_syncs(Duration::ZERO);
        self.until_checked(chain).await?;
        backup::flush(self.cluster, "pune").await
    }

    /// Returns the full backup that begins `chain`, once it has passed its check.
    async fn until_checked(&self, chain: u32) -> Result<PathBuf> {
        until("the newest full backup is checked", async || {
            let full = self.drive.files("full")?.pop().context("there is none")?;
            let name = full.file_name().unwrap_or_default().to_string_lossy();
            ensure!(
                name.split('_').nth(1) == Some(chain.to_string().as_str()),
                "{name}"
            );
            ensure!(!fs::read(full.join("checked"))?.is_empty());
            Ok(full)
        })
        .await
    }

    async fn is_whole_with(&self, candidates: u64) -> Result<()> {
        let said = backup::described(self.cluster, self.drive.path()).await?;
        ensure!(
            backup::counts(&said)? == [candidates, 0] && !said.contains("WARNING"),
            "{said}"
        );
        Ok(())
    }

    async fn is_refused_with(&self, words: &str) -> Result<()> {
        staff::refused(backup::check(self.cluster, self.drive.path()).await, words)
    }
}
