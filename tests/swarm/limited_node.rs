//! The node that a scenario's `[machine]` puts into a control group and on a slow disk. A run never goes on without these
//! limits: they are verified before and after the load.

use std::{fmt, fs::File, time::Duration};

use anyhow::{Context, Result, ensure};
use serde::Serialize;
use tests::{
    cluster::{Cluster, eventually},
    disk::Disk,
    process,
};
use tokio::time::Instant;

use crate::{
    cgroup::{Cgroup, Stats},
    scenario::MachineLimits,
};

const UP_WITHIN: Duration = Duration::from_mins(3);

/// Must outlive the cluster: neither the group nor the disk can be removed while the node runs.
pub(crate) struct LimitedNode {
    limits: MachineLimits,
    cgroup: Cgroup,
    disk: Disk,
    mount_point: tempfile::TempDir,
}

/// What the node used of its machine. The peak of memory always counts from the node's start.
#[derive(Debug, Serialize)]
pub(crate) struct LimitedUsage {
    limits: MachineLimits,
    #[serde(flatten)]
    cgroup: Stats,
    cpu_seconds: f64,
    /// Includes the program's code, which the kernel charges to the group that read it first.
    resident_peak_bytes: u64,
    syncs: u64,
}

// === impl LimitedNode ===

impl LimitedNode {
    /// Makes the control group and mounts the disk.
    pub(crate) fn prepare(limits: &MachineLimits) -> Result<Self> {
        ensure!(
            rustix::process::geteuid().is_root(),
            "this scenario needs root, to make a control group in /sys/fs/cgroup and to mount a slow disk through \
             /dev/fuse; nothing was measured"
        );
        let cgroup = Cgroup::create(limits.cores, limits.memory_mb << 20)
            .context("no control group can be made (/sys/fs/cgroup must be writable)")?;
        let mount_point = tempfile::Builder::new().prefix("pariksha-disk-").tempdir()?;
        let disk = Disk::mount(mount_point.path())
            .context("the slow disk cannot be mounted (/dev/fuse is needed)")?;
        Ok(Self {
            limits: limits.clone(),
            cgroup,
            disk,
            mount_point,
        })
    }

    /// Starts the whole system, and then this node again within its limits.
    pub(crate) async fn start_cluster(&self) -> Result<Cluster> {
        let name = &self.limits.node;
        let cluster = Cluster::whole()
            .prepare(|data| {
                Ok(std::os::unix::fs::symlink(
                    self.mount_point.path(),
                    data.join(name),
                )?)
            })
            .start()
            .await?;
        // A node writes it once in its life, long before an exam.
        eventually("the node has written its ballast", UP_WITHIN, || async {
            let log = std::fs::read_to_string(cluster.path(format!("{name}.log"))).unwrap_or_default();
            log.contains("the ballast is in place").then_some(()).ok_or(log)
        })
        .await?;
        let supervisor = process::parent_of(self.pid(&cluster).await?)?;
        cluster.kill(name).await?;
        self.disk.slow_syncs(Duration::from_millis(self.limits.sync_ms));
        self.cgroup
            .spawn_from(supervisor, cluster.start_again(name))
            .await?;
        Ok(cluster)
    }

    /// Verifies that the limits are in force, and reads the counters.
    pub(crate) async fn usage(&self, cluster: &Cluster) -> Result<LimitedUsage> {
        let pid = self.pid(cluster).await?;
        self.cgroup.verify(pid)?;
        let probe = cluster.path(&self.limits.node).join("sync-probe");
        let begun = Instant::now();
        File::create(&probe)?.sync_data()?;
        let took = begun.elapsed();
        std::fs::remove_file(probe)?;
        ensure!(
            took >= Duration::from_millis(self.limits.sync_ms),
            "a sync in the node's directory took only {took:?}"
        );
        Ok(LimitedUsage {
            limits: self.limits.clone(),
            cgroup: self.cgroup.stats()?,
            cpu_seconds: process::cpu_seconds(pid)?,
            resident_peak_bytes: process::peak_kb(pid)? * 1024,
            syncs: self.disk.counts().syncs,
        })
    }

    async fn pid(&self, cluster: &Cluster) -> Result<u32> {
        let MachineLimits { node, memory_mb, .. } = &self.limits;
        let pid = cluster.process_ids().await?.remove(node);
        pid.with_context(|| format!("{node} has ended; it may have needed more than {memory_mb} MB"))
    }
}

// === impl LimitedUsage ===

impl LimitedUsage {
    pub(crate) fn since(mut self, before: &Self) -> Self {
        self.cgroup.periods -= before.cgroup.periods;
        self.cgroup.throttled_periods -= before.cgroup.throttled_periods;
        self.cgroup.throttled_seconds -= before.cgroup.throttled_seconds;
        self.cpu_seconds -= before.cpu_seconds;
        self.syncs -= before.syncs;
        self
    }
}

impl fmt::Display for LimitedUsage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { limits, cgroup, .. } = self;
        write!(
            f,
            "{} had {} cores, {} MB and {} ms a sync (verified): ",
            limits.node, limits.cores, limits.memory_mb, limits.sync_ms
        )?;
        write!(
            f,
            "CPU time {:.1} s; throttled in {} of {} periods, for {:.1} s; ",
            self.cpu_seconds, cgroup.throttled_periods, cgroup.periods, cgroup.throttled_seconds
        )?;
        write!(
            f,
            "peak memory {} MB in the control group, {} MB resident; {} syncs",
            cgroup.memory_peak_bytes >> 20,
            self.resident_peak_bytes >> 20,
            self.syncs
        )
    }
}
