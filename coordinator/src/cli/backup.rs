//! `pariksha-coordinator backup`. A backup file gets its final name only after a trial restore into a folder beside it
//! has succeeded.

use std::{
    fs::{self, OpenOptions},
    io::{self, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use cluster::keys::{cluster_key::ClusterKey, own_certificates::IDENTITY_DIRECTORY};
use daemon::{Clock, SystemClock, stdout};
use ops_api::exam_day::monitoring::GetBackup;
use protocol::time::Instant;
use store::whole_file;
use upkeep::{Outcome, block_on};

use super::{
    Run, follow, local_client,
    restore::{checked, report::shown, what_else_to_keep},
};
use crate::data_dir::BACKUP_MARK;

/// FAT32 refuses a file of this size, and a state's backup is larger.
const FAT32_FILE_BYTES: u64 = 4 << 30;
const CARRY_A_FOLDER: &str = "FAT32 takes no file of 4 GiB. To carry a copy on such a drive, copy the newest `.full` folder of the automatic backup \
     there, with the `.changes` files and `history` beside it, and keep their names";

#[derive(Debug, clap::Args)]
pub(super) struct Backup {
    #[command(flatten)]
    run: Run,
    /// The file to write, which must not exist; or a folder, in which it is named by day and time
    #[arg(value_name = "FILE|DIR", required_unless_present = "stop")]
    out: Option<PathBuf>,
    /// Keep a backup current in this folder from now on. It must be on another disk. With the package, a drive's device will do
    #[arg(long)]
    follow: bool,
    /// End what --follow began, and keep the backup on this machine's own disk. Nothing is deleted
    #[arg(long, conflicts_with_all = ["out", "follow"])]
    stop: bool,
}

pub(super) fn backup(flags: &Backup) -> Result<Outcome> {
    match &flags.out {
        Some(folder) if flags.follow => follow::start(&flags.run, folder),
        Some(out) => write_file(&flags.run, out).map(|()| Outcome::Changed),
        None => follow::stop(&flags.run),
    }
}

fn write_file(run: &Run, out: &Path) -> Result<()> {
    let settings = run.settings()?;
    ensure!(
        run.data.join(IDENTITY_DIRECTORY).exists(),
        "no backup was made: no main server is set up in {}",
        run.data.display()
    );
    ensure!(
        !std::path::absolute(out)?.starts_with(std::path::absolute(&run.data)?),
        "no backup was made: it would be lost with the data folder; name another place, such as /var/backups"
    );
    let key = ClusterKey::read(&settings.cluster_key_file)?;
    let out = if out.is_dir() {
        out.join(format!(
            "centre-{}.backup",
            shown(Instant(SystemClock.wall_ms()), "%Y-%m-%d-%H%M%S")?
        ))
    } else {
        out.to_owned()
    };
    ensure!(
        !out.exists(),
        "{} is there already; name another file, or a folder",
        out.display()
    );
    let part = out.with_extension(format!("{}.part", std::process::id()));
    let made =
        block_on(fetch(run, &part))?.and_then(|()| checked(&part, &key, &part.with_extension("check")));
    let held = made
        .inspect_err(|_| drop(fs::remove_file(&part)))
        .map_err(with_fat32_advice)
        .context("no backup was made")?;
    fs::rename(&part, &out)?;
    whole_file::sync_parent(&out)?;
    whole_file::replace(&run.data.join(BACKUP_MARK), b"")?;
    let bytes = fs::metadata(&out)?.len();
    let mut lines = vec![format!(
        "{} is written ({} KiB), and was restored as a check: {}.",
        out.display(),
        bytes.div_ceil(1024),
        held.state.holds
    )];
    lines.extend(
        held.state
            .incomplete
            .iter()
            .map(|text| format!("WARNING: {text}.")),
    );
    lines.push(what_else_to_keep(&held.state, &key).to_owned());
    lines.extend((bytes >= FAT32_FILE_BYTES).then(|| format!("{CARRY_A_FOLDER}.")));
    Ok(stdout::line(lines.join("\n"))?)
}

/// Replaces the system's "File too large", which names no remedy.
fn with_fat32_advice(error: anyhow::Error) -> anyhow::Error {
    let mut causes = error
        .chain()
        .filter_map(|cause| cause.downcast_ref::<io::Error>());
    if causes.any(|cause| cause.kind() == io::ErrorKind::FileTooLarge) {
        anyhow::anyhow!("it is too large for one file on this drive. {CARRY_A_FOLDER}")
    } else {
        error
    }
}

async fn fetch(run: &Run, to: &Path) -> Result<()> {
    let mut answer = local_client::get::<GetBackup>(run).await?;
    let file = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(to);
    let mut file = file.with_context(|| format!("{} cannot be written", to.display()))?;
    while let Some(bytes) = answer
        .chunk()
        .await
        .context("the main server broke it off; its log says why")?
    {
        file.write_all(&bytes)
            .with_context(|| format!("{} cannot be written", to.display()))?;
    }
    Ok(file.sync_all()?)
}
