//! A system that a released version set up is upgraded machine by machine while people sit, goes back, and forward again.

mod exam_day;

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    process::Stdio,
    sync::Arc,
};

use anyhow::{Context, ensure};
use local::demo::plan::NodePlan;
use rustix::process::{Pid, Signal, kill_process};
use tests::{
    binary::{Release, pariksha},
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, by_batch::Plan},
    exam::Exam,
    oracle,
};
use tokio::process::{Child, Command};

use crate::campaign::{BRISK, Campaign, seed};

/// Who is restarted together: a majority of the centre and one of Mumbai's two nodes always run.
const TURNS: [&[&str]; 5] = [
    &["coordinator-1"],
    &["coordinator-2"],
    &["coordinator-3"],
    &["mumbai-1", "pune-1", "nashik-1"],
    &["mumbai-2", "nagpur-1", "aurangabad-1"],
];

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
            all_is_well(self.cluster, &self.others)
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

/// Four districts sit on the released version. Nashik's candidates are given apart: their paper comes later.
async fn begin(released: &Path) -> anyhow::Result<(Campaign, Vec<crowd::SignIn>)> {
    let cluster = Cluster::whole().program(released).start().await?;
    let exam = Arc::new(Exam::made(120));
    let all = crowd::by_batch::enrol(&cluster, 8).await?;
    let (later, sign_ins): (Vec<_>, Vec<_>) = all.into_iter().partition(|one| one.district == "nashik");
    let paper = crowd::import_paper(&cluster, "first.csv", &exam.csv).await?;
    let sitting = Plan {
        districts: "mumbai,pune,nagpur,aurangabad",
        ..Plan::default()
    }
    .open(&cluster, &paper)
    .await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let name = "rolling_upgrade";
    Ok((
        Campaign {
            name,
            cluster,
            exam,
            sitting,
            sign_ins,
            tally: Arc::default(),
            seed: seed(name),
        },
        later,
    ))
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_3() -> anyhow::Result<()> {
    Box::pin(roll(Release::Format3)).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_1() -> anyhow::Result<()> {
    Box::pin(roll(Release::Format1)).await
}

/// The file that `upgrade` keeps at the last coordinator while it tries a version. The upgrade does not finish while it is there.
fn trial_marker(cluster: &Cluster) -> PathBuf {
    cluster.path("coordinator-3").join("on-trial")
}

/// Forward, back and forward again during an exam. Then the upgrade is finished, and the oracle judges.
async fn roll(release: Release) -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = &release.unpack(folder.path())? else {
        return Ok(());
    };
    let (mut campaign, later) = begin(released).await?;
    let mut machines = Machines::new(&campaign.cluster);
    let (cluster, second) = (machines.cluster, Arc::new(Exam::made(9)));
    std::fs::write(trial_marker(cluster), "")?;
    let sitting = campaign.sit();
    let (mut in_the_middle, mut of_nashik) = (None, crowd::Memories::new());
    for (round, program) in (0..).zip([pariksha(), released, pariksha()]) {
        for (turn, names) in (0..).zip(TURNS) {
            campaign.answers_more(1).await?;
            machines.change(names, program).await?;
            // Two coordinators are new and one is old; afterwards all must read as old ones what is written now.
            if (round, turn) == (0, 1) {
                cluster.takes_commands().await?;
                let paper = crowd::import_paper(cluster, "second.csv", &second.csv).await?;
                let id = Plan {
                    districts: "nashik",
                    ..Plan::default()
                }
                .open(cluster, &paper)
                .await?;
                crowd::wait_until_startable(cluster, &later, id).await?;
                in_the_middle = Some(id);
            }
        }
        println!(
            "round {round} is done after {} answers",
            campaign.tally.acknowledged()
        );
        // Exams that the new version has handed in are in the logs that the old one opens next.
        if round == 0 {
            let id = in_the_middle.context("released")?;
            of_nashik = crowd::sit_all(cluster, &later, id, &second, &BRISK).await?;
        }
    }
    let memories = campaign.finish(sitting).await?;
    let _running = machines.running;
    campaign.cluster.program.clone_from(pariksha());
    let cluster = &campaign.cluster;
    std::fs::remove_file(trial_marker(cluster))?;
    cluster.ctl_with_retry(&["upgrade", "finish"]).await?;
    let counts = oracle::judge(cluster, &second, &of_nashik, in_the_middle.context("released")?).await?;
    println!("the paper that was released in the middle: {counts}");
    campaign.judge(&memories, 27, "").await
}
