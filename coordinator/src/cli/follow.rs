//! `pariksha-coordinator backup --follow` and `--stop`, with which root sets or clears the folder of the continuous
//! backup.

use std::{
    fs,
    os::unix::fs::{MetadataExt, lchown},
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result, bail};
use cluster::{
    backup::{ROOT, check_folder},
    keys::cluster_key::ClusterKey,
};
use daemon::stdout;
use ops_api::machines::backups::{BackupFolder, SetBackupFolder};
use upkeep::{Outcome, Package, block_on, drives, within};

use super::{Run, local_client};

/// How long the command waits for the first full backup. The service continues the backup after that.
const WAIT: Duration = Duration::from_secs(45);

pub(super) fn start(run: &Run, given: &Path) -> Result<Outcome> {
    let key = ClusterKey::read(&run.settings()?.cluster_key_file)?;
    let before = local_client::status(run)?.backup;
    let folder =
        prepare(run, given, &key).with_context(|| format!("{} cannot take the backup", given.display()))?;
    let folder = folder
        .to_str()
        .context("the folder's path is not UTF-8; rename it")?;
    let is_followed = before.is_some_and(|backup| backup.folder == folder && backup.problem.is_none());
    if !is_followed {
        set(run, Some(folder.into()))?;
    }
    let status = || local_client::status(run).ok().and_then(|status| status.backup);
    let is_settled = within(WAIT, || {
        status().is_some_and(|backup| match backup.problem {
            None => backup.current_at.is_some(),
            // An incomplete backup has a problem while it is being completed.
            Some(_) => backup.missing_sittings.is_none(),
        })
    });
    if let Some(problem) = status().and_then(|backup| backup.problem) {
        bail!("{folder} is named for the backup, but {problem}");
    }
    let state = match status().and_then(|backup| backup.lacks()) {
        _ if !is_settled => "is being written. An alarm shows until it has caught up".into(),
        None => "has everything, and is kept current from now on".into(),
        Some(lacks) => format!(
            "is kept current from now on, but is INCOMPLETE: it lacks {lacks}, which the archive has lost. If this drive has an earlier \
             backup, the main server repairs both from it. If not, name a drive that has one"
        ),
    };
    stdout::line(format_args!(
        "The backup in {folder} {state}.\nLeave the drive connected, and keep the main server's key elsewhere."
    ))?;
    Ok(Outcome::changed_if(!is_followed))
}

pub(super) fn stop(run: &Run) -> Result<Outcome> {
    let before = local_client::status(run)?.backup;
    let outcome = Outcome::changed_if(before.is_some());
    set(run, None)?;
    if let Some((package, backup)) = running_package(&std::path::absolute(&run.data)?).zip(before)
        && drives::release_from_service(package, Path::new(&backup.folder))?
    {
        stdout::line("The drive is unmounted. When you connect it again, it is an ordinary drive.")?;
    }

    stdout::line("From now on, this machine keeps its backup only on its own disk. Nothing was deleted.")?;
    Ok(outcome)
}

/// Validates the backup folder `given`, and returns the path at which the coordinator sees it. If the coordinator runs
/// as the Debian package's service, the folder is first mounted for that service.
fn prepare(run: &Run, given: &Path, key: &ClusterKey) -> Result<PathBuf> {
    let check = |folder: &Path| check_folder(folder, &run.data, key);
    let (given, data) = (
        given
            .canonicalize()
            .context("check the name, connect the drive, and mount it")?,
        std::path::absolute(&run.data)?,
    );
    let given = if given.ends_with(ROOT) {
        given.parent().unwrap_or(&given)
    } else {
        &given
    };

    let folder = match running_package(&data) {
        Some(package) => drives::mount_for_service(package, given, check)?,
        None => check(given).map(|()| given.into())?,
    };
    // Ignore failures, because FAT and many network shares refuse a change of owner. The service reports whether it can
    // write.
    let (root, owner) = (folder.join(ROOT), fs::metadata(data)?);
    let _ = fs::create_dir_all(&root).and_then(|()| lchown(&root, Some(owner.uid()), Some(owner.gid())));
    Ok(folder)
}

fn running_package(data: &Path) -> Option<Package> {
    [Package::COORDINATOR, Package::ONE_PC]
        .into_iter()
        .find(|package| data.starts_with(package.data) && package.systemctl("is-active").is_ok())
}

fn set(run: &Run, folder: Option<String>) -> Result<()> {
    let body = serde_json::to_value(BackupFolder { folder })?;
    block_on(local_client::call::<SetBackupFolder>(run, Some(body)))?.map(drop)
}
