//! What goes wrong with the drives of one PC's backup. Each step ends with a backup that has everything.

use std::{fs, path::PathBuf, process::Output, time::Duration};

use anyhow::{Context, Result, ensure};
use tests::{
    backup::{self, Drive},
    binary::pariksha,
    cluster::{Cluster, until},
    disk::Keep,
    is_full,
};

use super::DISTRICT;
use crate::{backups::sh, care, staff};

/// Longer than the minute after which a backup counts as behind.
const HANGS_FOR: Duration = Duration::from_secs(70);

struct Drives<'a> {
    board: &'a Cluster,
    /// The coordinator's data directory.
    data: PathBuf,
}

/// Leaves the backup on `drive`.
pub(super) async fn trouble(board: &Cluster, drive: &Drive, spare: &Drive) -> Result<()> {
    let drives = Drives {
        board,
        data: board.path("coordinator"),
    };
    drives.none_is_named(drive).await?;
    if is_full() {
        drives.the_pending_history_is_damaged().await?;
        drives.hangs(drive).await?;
    }
    drives.is_left(drive, spare).await?;
    drives.is_emptied(spare).await?;
    drives.fails(spare).await?;
    drives.is_read_only(spare).await?;
    drives.is_damaged(spare, drive).await
}

impl Drives<'_> {
    async fn none_is_named(&self, drive: &Drive) -> Result<()> {
        let advice = ["no backup file was made", "backup --follow FOLDER"];
        care::says(async || self.doctor().await, &advice).await?;
        self.name(drive).await?;
        care::says(async || self.doctor().await, &["It is kept current in"]).await
    }

    async fn the_pending_history_is_damaged(&self) -> Result<()> {
        let file = self.data.join("history.json");
        fs::write(&file, "damaged")?;
        until("the main server says what to do", async || {
            let log = fs::read_to_string(self.board.path("coordinator.log"))?;
            ensure!(log.contains("history.json cannot be read; delete it"));
            Ok(())
        })
        .await?;
        fs::remove_file(file)?;
        backup::flush(self.board, DISTRICT).await
    }

    /// The next step names another drive, while this one still hangs.
    async fn hangs(&self, drive: &Drive) -> Result<()> {
        drive.disk.slow_syncs(HANGS_FOR);
        self.until_write_raises("more than a minute behind").await?;
        drive.disk.slow_syncs(Duration::ZERO);
        Ok(())
    }

    async fn is_left(&self, drive: &Drive, next: &Drive) -> Result<()> {
        self.name(next).await?;
        until("the former backup says that it was stopped", async || {
            let said = backup::described(self.board, drive.path()).await?;
            ensure!(said.contains("Look for a later one elsewhere"), "{said}");
            Ok(())
        })
        .await?;
        self.is_whole(next).await
    }

    async fn is_emptied(&self, drive: &Drive) -> Result<()> {
        // The backup may write another file meanwhile.
        until("the drive is empty", async || {
            Ok(fs::remove_dir_all(drive.path().join("pariksha-backup"))?)
        })
        .await?;
        backup::until_alarm(self.board, "was emptied, choose it again").await?;
        self.name(drive).await
    }

    async fn fails(&self, drive: &Drive) -> Result<()> {
        drive.disk.fail_syncs(true);
        self.until_write_raises("connect it again, or use another")
            .await?;
        drive.disk.pull(Keep::Nothing, &mut rand::rng());
        drive.disk.fail_syncs(false);
        drive.disk.plug_in();
        backup::flush(self.board, DISTRICT).await?;
        self.is_whole(drive).await
    }

    /// Linux makes a damaged FAT32 read-only. The second remount stands for the repair.
    async fn is_read_only(&self, drive: &Drive) -> Result<()> {
        let remount = async |mode: &str| {
            let script = format!("mount -i -o remount,bind,{mode} '{}'", drive.path().display());
            // It is refused while a file is being written.
            until("the drive is remounted", async || sh(&script, &self.data)).await
        };
        remount("ro").await?;
        self.until_write_raises("Read-only file system").await?;
        backup::coordinator(&format!("backup --stop --data {}", self.data.display())).await?;
        staff::refused(drive.follow(&self.data).await, "must be able to write there")?;
        remount("rw").await?;
        self.name(drive).await
    }

    async fn is_damaged(&self, drive: &Drive, next: &Drive) -> Result<()> {
        let checked = until("the backup is checked", async || {
            let full = drive.files("full")?.pop().context("there is no full backup")?;
            ensure!(!fs::read(full.join("checked"))?.is_empty());
            Ok(full.join("checked"))
        })
        .await?;
        drive.disk.fail_reads(Some("00000.part"));
        // The next check is overdue now.
        fs::write(checked, "0")?;
        backup::until_alarm(self.board, "use another drive").await?;
        if is_full() {
            backup::until_alarm(self.board, "although it was written again").await?;
        }
        self.name(next).await?;
        self.is_whole(next).await
    }

    async fn doctor(&self) -> Result<Output> {
        let mut command = tokio::process::Command::new(pariksha());
        command.args(["as-coordinator", "doctor", "--json", "--data"]);
        Ok(command.arg(&self.data).output().await?)
    }

    async fn name(&self, drive: &Drive) -> Result<()> {
        drive.follow(&self.data).await?;
        backup::flush(self.board, DISTRICT).await
    }

    /// Gives the backup something to write, as [`backup::flush`] does, and waits for an alarm with these words.
    async fn until_write_raises(&self, words: &str) -> Result<()> {
        self.board
            .ctl_output(&["district", "add", &DISTRICT.to_uppercase()])
            .await?;
        backup::until_alarm(self.board, words).await
    }

    async fn is_whole(&self, drive: &Drive) -> Result<()> {
        let said = backup::described(self.board, drive.path()).await?;
        ensure!(
            said.contains("It is whole") && !said.contains("WARNING"),
            "{said}"
        );
        Ok(())
    }
}
