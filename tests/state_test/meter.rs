//! Runs a step, and measures it through `/proc`. Gives up on it when a server dies, the disk fills, or it seems to hang.

use std::{cell::Cell, collections::BTreeMap, fs, os::unix::fs::MetadataExt, path::Path, time::Duration};

use anyhow::{Result, anyhow};
use tests::process;
use tokio::time::{Instant, sleep, timeout};

use crate::{
    centre::Centre,
    model::Model,
    report::{COMMAND, Step, Usage},
};

/// A sample walks the folders of all nodes, which must not take the servers' processor.
const SAMPLE_EVERY: Duration = Duration::from_secs(5);
const FREE_BYTES_MIN: u64 = 500_000_000;

/// Many times what the longest step takes.
pub(crate) fn step_limit(model: Model) -> Duration {
    Duration::from_secs((600 + model.scaled(3_000)).into())
}

/// The step's figures count also when its work fails.
pub(crate) async fn measure<T>(
    centre: &Centre,
    model: Model,
    work: impl Future<Output = Result<T>>,
) -> Result<(Step, Result<T>)> {
    let (data, own) = (&centre.cluster.plan.data, std::process::id());
    let servers = centre.cluster.process_ids().await?;
    let mut cpu_before = BTreeMap::new();
    for &pid in servers.values() {
        // Resets VmHWM to what is resident now.
        fs::write(format!("/proc/{pid}/clear_refs"), "5")?;
        cpu_before.insert(pid, process::cpu_seconds(pid)?);
    }
    centre.command_peak_kb.set(0);
    let (own_before, commands_before) = (process::cpu_seconds(own)?, process::children_cpu_seconds(own)?);
    let (begun, disk_peak) = (Instant::now(), Cell::new(0));
    let outcome = tokio::select! {
        outcome = timeout(step_limit(model), work) => outcome.unwrap_or_else(|elapsed| Err(elapsed.into())),
        error = watch(data, &servers, &disk_peak) => Err(error),
    };
    let mut step = Step {
        wall_seconds: begun.elapsed().as_secs_f64(),
        test_cpu_seconds: process::cpu_seconds(own)? - own_before,
        disk_peak_bytes: disk_peak.get().max(disk_bytes(data)),
        ..Step::default()
    };
    for (name, pid) in centre.cluster.process_ids().await? {
        let usage = Usage {
            cpu_seconds: process::cpu_seconds(pid)? - cpu_before.get(&pid).unwrap_or(&0.0),
            peak_bytes: process::peak_kb(pid)? * 1024,
            resident_bytes: process::resident_kb(pid)? * 1024,
            disk_bytes: disk_bytes(&data.join(&name)),
        };
        step.processes.insert(name, usage);
    }
    let commands = Usage {
        cpu_seconds: process::children_cpu_seconds(own)? - commands_before,
        peak_bytes: centre.command_peak_kb.get() * 1024,
        ..Usage::default()
    };
    step.processes.insert(COMMAND.to_owned(), commands);
    Ok((step, outcome))
}

/// Samples the disk, and returns when the step cannot succeed any more.
async fn watch(data: &Path, servers: &BTreeMap<String, u32>, disk_peak: &Cell<u64>) -> anyhow::Error {
    loop {
        sleep(SAMPLE_EVERY).await;
        disk_peak.set(disk_peak.get().max(disk_bytes(data)));
        if let Some((name, _)) = servers
            .iter()
            .find(|(_, pid)| process::resident_kb(**pid).is_err())
        {
            return anyhow!("{name} has ended");
        }
        if free_bytes(data).is_ok_and(|free| free < FREE_BYTES_MIN) {
            return anyhow!("the disk is full");
        }
    }
}

pub(crate) fn free_bytes(folder: &Path) -> Result<u64> {
    let disk = rustix::fs::statvfs(folder)?;
    Ok(disk.f_bavail * disk.f_frsize)
}

/// As `du` counts. Files may vanish meanwhile.
pub(crate) fn disk_bytes(folder: &Path) -> u64 {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries
        .map(|entry| match entry.metadata() {
            Ok(metadata) if metadata.is_dir() => disk_bytes(&entry.path()),
            Ok(metadata) => metadata.blocks() * 512,
            Err(_) => 0,
        })
        .sum()
}
