//! A system that a released version set up is upgraded machine by machine, goes back, and forward again.

mod before_exams;
mod exam_day;
mod open_test;

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    process::Stdio,
};

use anyhow::{Context, ensure};
use local::demo::plan::NodePlan;
use rustix::process::{Pid, Signal, kill_process};
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd,
};
use tokio::process::{Child, Command};

/// The processes that took the place of the system's own.
struct Machines<'a> {
    cluster: &'a Cluster,
    running: BTreeMap<&'static str, Child>,
    /// Nodes that the test has joined itself, which the system does not run.
    others: Vec<NodePlan>,
}

impl<'a> Machines<'a> {
    fn new(cluster: &'a Cluster) -> Self {
        Self {
            cluster,
            running: BTreeMap::new(),
            others: Vec::new(),
        }
    }

    /// Stops them as a service manager does, starts `program` on their data, and waits until all is well.
    /// The first coordinator must run `program` by then, because it answers that version's `parikshactl`.
    async fn change(&mut self, names: &[&'static str], program: &Path) -> anyhow::Result<()> {
        for name in names {
            self.stop(name).await?;
            let log = std::fs::File::options()
                .create(true)
                .append(true)
                .open(self.cluster.path(format!("{name}.log")))?;
            let role = if name.starts_with("coordinator") {
                "as-coordinator"
            } else {
                "as-node"
            };
            let mut command = Command::new(program);
            command
                .args([role, "run", "--data"])
                .arg(self.cluster.path(name))
                .stdin(Stdio::null())
                .stdout(log.try_clone()?)
                .stderr(log)
                .kill_on_drop(true);
            self.running.insert(name, command.spawn()?);
        }
        eventually(&format!("all is well after {names:?}"), PATIENCE, || async {
            all_is_well(&self.cluster.with_program(program), &self.others)
                .await
                .map_err(|error| format!("{error:#}"))
        })
        .await
    }

    async fn stop(&mut self, name: &str) -> anyhow::Result<()> {
        let Some(mut child) = self.running.remove(name) else {
            if self.others.iter().any(|node| node.name == name) {
                return Ok(());
            }
            self.cluster.signal(name, Signal::TERM).await?;
            return eventually("it has stopped", PATIENCE, || async {
                let running = self.cluster.process_ids().await;
                running
                    .is_ok_and(|all| !all.contains_key(name))
                    .then_some(())
                    .ok_or(name.to_owned())
            })
            .await;
        };
        ensure!(child.try_wait()?.is_none(), "{name} stopped by itself");
        let pid = child.id().and_then(|id| Pid::from_raw(id.try_into().ok()?));
        kill_process(pid.context("it runs")?, Signal::TERM)?;
        child.wait().await?;
        Ok(())
    }
}

async fn all_is_well(cluster: &Cluster, others: &[NodePlan]) -> anyhow::Result<()> {
    let status = cluster.ctl(&["status"]).await?;
    let rows = status["coordinators"].as_array().context("coordinators")?;
    ensure!(
        status["leader"].is_u64() && rows.iter().all(|row| row["up"] == true),
        "{rows:?}"
    );
    for node in cluster.plan.nodes().iter().chain(others) {
        let status = cluster.node_status(node).await?;
        ensure!(status["ready"] == true, "{}: {}", node.name, status["reasons"]);
    }
    Ok(())
}

/// The file that `upgrade` keeps at the last coordinator while it tries a version. The upgrade does not finish while it is there.
fn trial_marker(cluster: &Cluster) -> PathBuf {
    cluster.path("coordinator-3").join("on-trial")
}

/// Returns the backup that the leader wrote when it finished the upgrade.
fn backup_of_the_finish(cluster: &Cluster) -> anyhow::Result<PathBuf> {
    let folders = ["coordinator", "coordinator-1", "coordinator-2", "coordinator-3"];
    let mut backups = folders
        .iter()
        .map(|folder| cluster.path(folder).join("before-upgrade.backup"));
    backups
        .find(|path| path.exists())
        .context("no machine has a backup")
}

/// Has the released program restore the backup of the finish as a check. Returns what it printed.
async fn restored_by(released: &Path, cluster: &Cluster) -> anyhow::Result<String> {
    let restored = Command::new(released)
        .args(["as-coordinator", "restore", "--check"])
        .arg(backup_of_the_finish(cluster)?)
        .arg("--cluster-key")
        .arg(cluster.plan.cluster_key())
        .output()
        .await?;
    ensure!(restored.status.success(), "{restored:?}");
    Ok(String::from_utf8(restored.stdout)?)
}

/// An import that the former version could not read is refused with the remedy, and leaves no paper.
async fn refuses_a_paper_until_the_finish(cluster: &Cluster) -> anyhow::Result<()> {
    let before = cluster.ctl(&["paper", "list"]).await?;
    let import = crowd::import_paper(cluster, "early.csv", "key,stem,a,b\nA,Is it early?,yes,no\n").await;
    let said = format!("{:#}", import.err().context("the import was not refused")?);
    ensure!(said.contains("upgrade finish"), "{said}");
    assert_eq!(cluster.ctl(&["paper", "list"]).await?, before);
    Ok(())
}
