//! A system that a released version set up is upgraded machine by machine while people sit, goes back, and forward again.
//!
//! Known gap: no test has the hall page, or a paper with electives, beside a node older than 0.4.0.

mod exam_day;
mod old_clients;

use std::{collections::BTreeMap, path::Path, process::Stdio, sync::Arc};

use anyhow::{Context, ensure};
use local::demo::plan::NodePlan;
use rustix::process::{Pid, Signal, kill_process};
use tests::{
    binary::{Release, pariksha},
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, Plan},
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

/// Of one of Mumbai's candidates.
const NEEDS: &str = "number,needs\n100001,scribe\n";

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
    let all = crowd::enrol(&cluster, 8).await?;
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

/// A node of the released version follows the roster past needs that it cannot read, and gets them once it is upgraded.
async fn needs_wait_for_an_old_node(mut machines: Machines<'_>, released: &Path) -> anyhow::Result<()> {
    let cluster = machines.cluster;
    let operator = cluster.nodes_of("mumbai")[1].operator;
    let says = async |path: &str, words: &str| {
        eventually(words, PATIENCE, || async {
            let said = async {
                local::teacher::Client::http(None)?
                    .get(format!("http://{operator}/{path}"))
                    .send()
                    .await?
                    .text()
                    .await
            };
            let said = said.await.map_err(|error| error.to_string())?;
            said.contains(words).then_some(()).ok_or(said)
        })
        .await
    };
    machines.change(&["mumbai-2"], released).await?;
    let ninth = "number,name,district,access_code\n100009,Om,mumbai,ABCD-EFGH-JKLM-NPQR\n";
    for roster in [NEEDS, ninth] {
        let file = cluster.file("change.csv", roster)?;
        cluster.ctl_with_retry(&["roster", "import", &file]).await?;
    }
    says("status", r#""known":9"#).await?;
    machines.change(&["mumbai-2"], pariksha()).await?;
    says("needs", "scribe").await
}

/// It must not take an exam's sitting for one without a batch. It says why it is not ready, and serves the exam once it is upgraded.
async fn an_old_node_admits_nobody_to_an_exam(
    mut machines: Machines<'_>,
    released: &Path,
) -> anyhow::Result<()> {
    let (cluster, code) = (machines.cluster, "ABCD-EFGH-JKLM-NPQR");
    machines.change(&["mumbai-2"], released).await?;
    let node = &cluster.nodes_of("mumbai")[1];
    let list = |number| {
        cluster.file(
            "list.csv",
            format!("number,name,district,access_code\n{number},Om,mumbai,{code}\n"),
        )
    };
    cluster.ctl(&["roster", "import", &list(8)?]).await?;
    cluster.ctl(&["exam", "create", "tet", "--title", "TET"]).await?;
    cluster
        .ctl(&["roster", "import", &list(9)?, "--exam", "tet"])
        .await?;
    let paper = crowd::import_paper(cluster, "exam.csv", &Exam::made(3).csv).await?;
    let plan = format!(
        "sitting create --exam tet --paper {paper} --title Exam --opens +10h --closes +1h --duration 60m"
    );
    let sitting = cluster.ctl(&plan.split(' ').collect::<Vec<_>>()).await?["id"].clone();
    eventually("the old node says why it is not ready", PATIENCE, || async {
        let reasons = cluster
            .node_status(node)
            .await
            .map_err(|error| error.to_string())?["reasons"]
            .to_string();
        reasons
            .contains("0.5.0 or newer is required")
            .then_some(())
            .ok_or(reasons)
    })
    .await?;
    let url = format!("http://localhost:{}", node.plain.port());
    let sees_it = async |number| {
        let sign_in = crowd::SignIn {
            candidate: protocol::ids::CandidateId(number),
            code: code.into(),
            district: "mumbai".into(),
        };
        let sittings = crowd::signed_in_at(&url, &sign_in).await?.sittings().await?;
        anyhow::Ok(sittings.iter().any(|one| sitting == one.id.0))
    };
    ensure!(!sees_it(8).await?);
    machines.change(&["mumbai-2"], pariksha()).await?;
    ensure!(sees_it(9).await? && !sees_it(8).await?);
    Ok(())
}

/// A system after [`roll`].
struct Rolled {
    /// Its processes, all of today's program. They end before their folder is removed.
    running: BTreeMap<&'static str, Child>,
    campaign: Campaign,
}

/// Exams came with format 4, so only an older release shows that they wait for an upgrade.
#[tokio::test(flavor = "multi_thread")]
async fn exams_wait_for_the_upgrade_from_format_3() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = Release::Format3.unpack(folder.path())? else {
        return Ok(());
    };
    let mut cluster = Cluster::whole().program(&released).start().await?;
    let mut machines = Machines::new(&cluster);
    for names in TURNS {
        machines.change(names, pariksha()).await?;
    }
    let running = machines.running;
    cluster.program.clone_from(pariksha());
    let cluster = &cluster;
    cluster.takes_commands().await?;
    let early = cluster.ctl(&["exam", "create", "tet", "--title", "TET"]).await;
    ensure!(format!("{early:?}").contains("upgrade finish"), "{early:?}");
    cluster.ctl_with_retry(&["upgrade", "finish"]).await?;
    an_old_node_admits_nobody_to_an_exam(
        Machines {
            running,
            ..Machines::new(cluster)
        },
        &released,
    )
    .await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_3() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = Release::Format3.unpack(folder.path())? else {
        return Ok(());
    };
    let Rolled { campaign, running } = roll(&released, async |_| Ok(())).await?;
    let cluster = &campaign.cluster;
    an_old_node_admits_nobody_to_an_exam(
        Machines {
            running,
            ..Machines::new(cluster)
        },
        &released,
    )
    .await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow: tests/run full"]
async fn rolling_upgrade_from_format_1() -> anyhow::Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = Release::Format1.unpack(folder.path())? else {
        return Ok(());
    };
    let needs_are_refused = async |cluster: &Cluster| {
        ensure!(cluster.ctl(&["upgrade", "show"]).await?["finished"] == false);
        let early = cluster
            .ctl(&["roster", "import", &cluster.file("needs.csv", NEEDS)?])
            .await;
        ensure!(format!("{early:?}").contains("upgrade finish"), "{early:?}");
        Ok(())
    };
    let Rolled { campaign, running } = roll(&released, needs_are_refused).await?;
    let cluster = &campaign.cluster;
    needs_wait_for_an_old_node(
        Machines {
            running,
            ..Machines::new(cluster)
        },
        &released,
    )
    .await
}

/// Forward, back and forward again during an exam. Then the upgrade is finished, and the oracle judges.
async fn roll(
    released: &Path,
    before_finish: impl AsyncFnOnce(&Cluster) -> anyhow::Result<()>,
) -> anyhow::Result<Rolled> {
    let (mut campaign, later) = begin(released).await?;
    let mut machines = Machines::new(&campaign.cluster);
    let (cluster, second) = (machines.cluster, Arc::new(Exam::made(9)));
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
    let running = machines.running;
    campaign.cluster.program.clone_from(pariksha());
    let cluster = &campaign.cluster;
    before_finish(cluster).await?;
    cluster.ctl_with_retry(&["upgrade", "finish"]).await?;
    let counts = oracle::judge(cluster, &second, &of_nashik, in_the_middle.context("released")?).await?;
    println!("the paper that was released in the middle: {counts}");
    campaign.judge(&memories, 27, "").await?;
    Ok(Rolled { running, campaign })
}
