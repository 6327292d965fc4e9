//! A drive for the continuous backup. It is the tests' own disk, because a folder on the data's disk is refused.

use std::{
    fs,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::{
    binary::pariksha,
    cluster::{Cluster, until},
    disk::Disk,
};

/// A mounted drive. Drop it after the cluster that writes to it.
pub struct Drive {
    /// Breaks the drive.
    pub disk: Disk,
    folder: tempfile::TempDir,
}

impl Drive {
    /// Mounts an empty drive in the folder for temporary files.
    pub fn mount() -> Result<Self> {
        Self::mount_in(&std::env::temp_dir())
    }

    /// Mounts an empty drive in this folder.
    pub fn mount_in(parent: &Path) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("usb-").tempdir_in(parent)?;
        Ok(Self {
            disk: Disk::mount(folder.path())
                .context("the drive cannot be mounted (root and /dev/fuse are needed)")?,
            folder,
        })
    }

    /// The drive's mount point.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.folder.path()
    }

    /// Has the coordinator with this data directory keep its backup here.
    pub async fn follow(&self, data: &Path) -> Result<String> {
        coordinator(&format!(
            "backup --follow {} --data {}",
            self.path().display(),
            data.display()
        ))
        .await
    }

    /// Lists the series, the oldest first.
    pub fn series(&self) -> Result<Vec<PathBuf>> {
        Ok(sorted(&self.path().join("pariksha-backup"))?
            .into_iter()
            .filter(|path| path.is_dir())
            .collect())
    }

    /// Lists what has this extension in the newest series, the oldest first.
    pub fn files(&self, extension: &str) -> Result<Vec<PathBuf>> {
        let all = sorted(&self.series()?.pop().context("there is no series")?)?.into_iter();
        Ok(all
            .filter(|path| path.extension().is_some_and(|own| own == extension))
            .collect())
    }
}

fn sorted(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut all = fs::read_dir(folder)?
        .map(|entry| Ok(entry?.path()))
        .collect::<Result<Vec<_>>>()?;
    all.sort();
    Ok(all)
}

/// Runs a command of `pariksha-coordinator` whose words have no spaces, and returns what it printed.
pub async fn coordinator(words: &str) -> Result<String> {
    let output = tokio::process::Command::new(pariksha())
        .arg("as-coordinator")
        .args(words.split(' '))
        .output()
        .await?;
    ensure!(
        output.status.success(),
        "{words}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(String::from_utf8(output.stdout)?)
}

/// Restores a backup as a check, and returns its numbers of candidates and answers. The command compares the restored rows with the
/// checksum that the coordinator had.
pub async fn check(cluster: &Cluster, source: &Path) -> Result<[u64; 2]> {
    counts(&described(cluster, source).await?)
}

/// Restores a backup as a check, and returns what the command printed.
pub async fn described(cluster: &Cluster, source: &Path) -> Result<String> {
    coordinator(&format!(
        "restore --check {} --cluster-key {}",
        source.display(),
        cluster.plan.cluster_key().display()
    ))
    .await
}

/// Returns the numbers of candidates and answers in a restore's description of a state.
pub fn counts(said: &str) -> Result<[u64; 2]> {
    let count = |what| said.split_once(what)?.1.split([',', '.']).next()?.parse().ok();
    count("candidates ")
        .zip(count("answers "))
        .map(Into::into)
        .with_context(|| said.to_owned())
}

/// Returns each folder that a restore's refusal offers, with what it says of that folder.
pub fn forks(refusal: &str) -> Vec<(&Path, &str)> {
    let paragraphs = refusal.split("\n\n").filter(|text| text.starts_with('/'));
    paragraphs
        .filter_map(|text| text.split_once('\n'))
        .map(|(folder, said)| (Path::new(folder), said))
        .collect()
}

/// Asks the ops API with the operators' token.
pub async fn get(cluster: &Cluster, path: &str) -> Result<reqwest::Response> {
    let context: Value = serde_json::from_slice(&fs::read(cluster.plan.ops_context())?)?;
    let [url, ca, token] = [&context["urls"][0], &context["ca"], &context["token"]]
        .map(|value| value.as_str().unwrap_or_default());
    Ok(crate::crowd::patient_http(ca)?
        .get(format!("{url}{path}"))
        .bearer_auth(token)
        .send()
        .await?
        .error_for_status()?)
}

/// Waits until each backup has all that its coordinator has now, and no problem.
pub async fn until_current(cluster: &Cluster) -> Result<()> {
    until_current_after(cluster, jiff::Timestamp::now().as_millisecond()).await
}

/// Like [`until_current`], but does not wait for the next periodic write. It adds an existing district in capitals: that
/// is refused, but the backup writes at once after any command of staff.
pub async fn flush(cluster: &Cluster, district: &str) -> Result<()> {
    let now = jiff::Timestamp::now().as_millisecond();
    cluster
        .ctl_output(&["district", "add", &district.to_uppercase()])
        .await?;
    until_current_after(cluster, now).await
}

async fn until_current_after(cluster: &Cluster, now: i64) -> Result<()> {
    let overview = async || anyhow::Ok(get(cluster, "/api/v1/overview").await?.json::<Value>().await?);
    until("the backup is current", async || {
        let all = overview().await?["status"]["continuous_backups"].take();
        let is_current = |one: &Value| one["problem"].is_null() && one["current_at"].as_i64() > Some(now);
        ensure!(
            all.as_object()
                .is_some_and(|all| !all.is_empty() && all.values().all(is_current)),
            "{all}"
        );
        Ok(())
    })
    .await
}

/// Waits for an alarm with these words.
pub async fn until_alarm(cluster: &Cluster, words: &str) -> Result<()> {
    until(words, async || {
        let alarms = get(cluster, "/api/v1/status").await?.json::<Value>().await?["alarms"].to_string();
        ensure!(alarms.contains(words), "{alarms}");
        Ok(())
    })
    .await
}
