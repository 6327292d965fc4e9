//! Disks as people treat them, while people sit: folders are emptied "to make room", and the whole centre is put back from
//! yesterday's copy. What was acknowledged stays, and every node offers what the centre says.

use std::{
    collections::BTreeSet,
    ffi::OsString,
    fs, io,
    path::{Path, PathBuf},
    process::Stdio,
    sync::Arc,
    time::Duration,
};

use anyhow::{Context, ensure};
use local::demo::relay::Line;
use protocol::ids::SittingId;
use rustix::process::Signal;
use serde_json::Value;
use tests::{
    binary::pariksha,
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, Pace, SignIn},
    exam::Exam,
    folder::copy_folder,
    oracle,
};
use tokio::process::{Child, Command};

use crate::stops;

/// Candidates who take half a minute.
const PACE: Pace = Pace {
    arrive_within: Duration::from_secs(1),
    think_at_most: Duration::from_millis(2500),
    change_percent: 30,
};

/// Candidates who arrive at once and hardly think, so that an exam is soon over.
const QUICK: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::from_millis(50),
    change_percent: 0,
};

/// A node that joins when the copy was made already.
const LATE: &str = "nagpur-2";

/// Folders that are emptied in turn while everybody runs.
const EMPTIED: [(&str, &[&str]); 7] = [
    ("mumbai-1", &["answers"]),
    ("coordinator-1", &["raft"]),
    ("mumbai-2", &["copies", "feed", "blobs", "identity"]),
    ("coordinator-2", &["state"]),
    ("nashik-1", &["answers", "feed", "blobs", "identity", "removed"]),
    ("coordinator-3", &["raft", "state", "identity"]),
    ("pune-1", &["feed"]),
];

/// What lies in a folder.
fn names(folder: &Path) -> io::Result<BTreeSet<OsString>> {
    fs::read_dir(folder)?
        .map(|entry| Ok(entry?.file_name()))
        .collect()
}

async fn are_ready(cluster: &Cluster, what: &str) -> anyhow::Result<()> {
    eventually(what, PATIENCE, || async {
        for node in cluster.plan.nodes() {
            let status = cluster.node_status(&node).await;
            let status = status.map_err(|error| format!("{}: {error:#}", node.name))?;
            if status["ready"] != true {
                return Err(format!("{}: {}", node.name, status["reasons"]));
            }
        }
        centre_is_up(cluster).await
    })
    .await
}

async fn centre_is_up(cluster: &Cluster) -> Result<(), String> {
    let status = cluster.ctl(&["status"]).await;
    let status = status.map_err(|error| error.to_string())?;
    let all = status["coordinators"].as_array().cloned().unwrap_or_default();
    let are_up = all.len() == 3 && all.iter().all(|one| one["up"] == true);
    if are_up && !status["leader"].is_null() {
        Ok(())
    } else {
        Err(status["coordinators"].to_string())
    }
}

/// Something lies again where something lay, and each file of the identity.
fn is_put_back(folder: &Path, before: &BTreeSet<OsString>) -> Result<(), String> {
    let now = names(folder).map_err(|error| error.to_string())?;
    let is_whole = if folder.ends_with("identity") {
        before.is_subset(&now)
    } else {
        before.is_empty() || !now.is_empty()
    };
    let lacks = || format!("{}: {now:?} where there was {before:?}", folder.display());
    if is_whole { Ok(()) } else { Err(lacks()) }
}

/// Somebody empties folder after folder; a district's line is down meanwhile.
async fn empties_folders(cluster: &Cluster) -> anyhow::Result<()> {
    cluster.wan("nashik", Line::Cut).await?;
    for (name, folders) in EMPTIED {
        let mut emptied = Vec::new();
        // A server restarts when it finds its logs gone, and no process could put back what is deleted in that moment.
        cluster.signal(name, Signal::STOP).await?;
        for folder in folders {
            let path = cluster.plan.data.join(name).join(folder);
            emptied.push((names(&path)?, path));
            cluster.empty(name, folder)?;
        }
        cluster.signal(name, Signal::CONT).await?;
        let what = format!("{name} has put back what was deleted");
        eventually(&what, PATIENCE, || async {
            for (before, path) in &emptied {
                is_put_back(path, before)?;
            }
            centre_is_up(cluster).await
        })
        .await?;
    }
    cluster.wan("nashik", Line::Whole).await
}

/// Starts again whose folders were emptied: everything that they need must be there.
async fn start_all_again(cluster: &Cluster) -> anyhow::Result<()> {
    are_ready(cluster, "all go on after the folders were emptied").await?;
    for (name, _) in EMPTIED {
        cluster.kill(name).await?;
    }
    for (name, _) in EMPTIED {
        cluster.start_again(name).await?;
    }
    are_ready(cluster, "all are up on what was emptied").await
}

/// Creates an exam with one new candidate in each district.
async fn enters_later(cluster: &Cluster, exam: &str, first: u32) -> anyhow::Result<()> {
    let districts = local::demo::plan::DISTRICTS.iter().zip(first..);
    let lines = districts
        .map(|((district, _), number)| format!("{number},Resident {number},L-{number},{district}\n"));
    let list = format!("number,name,roll,district\n{}", lines.collect::<String>());
    crowd::register(cluster, exam, &list).await.map(drop)
}

/// A sitting of the evening, which no copy of the morning knows.
async fn plans_another(cluster: &Cluster) -> anyhow::Result<SittingId> {
    let paper = crowd::import_paper(cluster, "evening.csv", &Exam::made(2).csv).await?;
    crowd::plan(cluster, "evening", &paper, ["+4h", "+6h", "60m"]).await
}

/// A machine that joins after the copy was made.
async fn joins_late(cluster: &Cluster) -> anyhow::Result<Child> {
    let port = |offset: u16| (cluster.plan.port_base + offset).to_string();
    let at = |offset| format!("127.0.0.1:{}", port(offset));
    let token = cluster
        .ctl(&["node", "invite", LATE, "--district", "nagpur"])
        .await?;
    let token = token["invitation"].as_str().context("a token")?;
    let data = cluster.path(LATE);
    let mut join = Command::new(pariksha());
    join.args(["as-node", "join", "--token", token, "--data"])
        .arg(&data);
    for coordinator in cluster.plan.coordinators() {
        join.args(["--main-server", &coordinator.link.to_string()]);
    }
    join.args(["--link-address", &at(27), "--https-address", &at(37)])
        .args(["--operator-address", &at(57), "--host", "localhost"])
        .args(["--public-url", &format!("https://localhost:{}", port(37))]);
    let joined = join.output().await?;
    ensure!(
        joined.status.success(),
        "{}",
        String::from_utf8_lossy(&joined.stderr)
    );
    let mut run = Command::new(pariksha());
    run.args(["as-node", "run", "--data"]).arg(&data);
    let words = fs::File::create(cluster.path("late.log"))?;
    let running = run
        .stderr(words)
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .spawn()?;
    is_known(cluster, "a machine has joined").await?;
    Ok(running)
}

/// The centre knows the machine that joined late, and hears it.
async fn is_known(cluster: &Cluster, what: &str) -> anyhow::Result<()> {
    eventually(what, PATIENCE, || async {
        let status = cluster
            .ctl(&["status"])
            .await
            .map_err(|error| error.to_string())?;
        let districts = status["districts"].as_array().cloned().unwrap_or_default();
        let mut nodes = districts
            .iter()
            .flat_map(|one| one["nodes"].as_array().into_iter().flatten());
        let is_late = |node: &&Value| node["name"] == LATE && node["wan"] == "connected";
        nodes.find(is_late).map(drop).ok_or_else(|| status.to_string())
    })
    .await
}

fn copies(cluster: &Cluster) -> Vec<(PathBuf, PathBuf)> {
    let coordinators = cluster.plan.coordinators().into_iter();
    coordinators
        .map(|one| (one.data.clone(), cluster.path(format!("yesterday-{}", one.name))))
        .collect()
}

/// The centre is put back while the lines of all districts are down.
async fn put_the_centre_back(cluster: &Cluster) -> anyhow::Result<()> {
    for (district, _) in local::demo::plan::DISTRICTS {
        cluster.wan(district, Line::Cut).await?;
    }
    for one in cluster.plan.coordinators() {
        cluster.kill(&one.name).await?;
    }
    for (data, yesterday) in copies(cluster) {
        fs::remove_dir_all(&data)?;
        copy_folder(&yesterday, &data)?;
    }
    for one in cluster.plan.coordinators() {
        cluster.start_again(&one.name).await?;
    }
    Ok(())
}

/// What each node offers is what the centre says.
async fn nodes_follow(cluster: &Cluster) -> anyhow::Result<()> {
    let status = cluster.ctl(&["status"]).await?;
    let sittings = cluster.ctl(&["sitting", "list"]).await?;
    let sittings = sittings.as_array().context("a list")?.len();
    let known = |district: &str| {
        let all = status["districts"].as_array().into_iter().flatten();
        let mut theirs = all.filter(|one| {
            one["name"]
                .as_str()
                .is_some_and(|name| name.eq_ignore_ascii_case(district))
        });
        theirs.next().map(|one| one["candidates"]["registered"].clone())
    };
    eventually("every node offers what the centre says", PATIENCE, || async {
        for node in cluster.plan.nodes() {
            let said: Value = cluster
                .node_status(&node)
                .await
                .map_err(|error| error.to_string())?;
            let offers = (
                Some(said["candidates"]["known"].clone()),
                said["feed"]["sittings"].as_u64(),
            );
            if offers != (known(node.district), Some(sittings as u64)) {
                return Err(format!(
                    "{}: {offers:?} where {:?}, {sittings}",
                    node.name,
                    known(node.district)
                ));
            }
        }
        Ok(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn emptied_folders_and_a_centre_of_yesterday_lose_nothing() -> anyhow::Result<()> {
    let cluster = Cluster::whole().start().await?;
    let exam = Arc::new(Exam::made(12));
    let sign_ins = crowd::enrol(&cluster, 2).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let (first, second): (Vec<SignIn>, Vec<SignIn>) =
        sign_ins.into_iter().partition(|one| one.candidate.0 % 2 == 0);
    let (ended, first): (Vec<SignIn>, Vec<SignIn>) =
        first.into_iter().partition(|one| one.district == "aurangabad");
    let ended = stops::ends_a_node(&cluster, sitting, &exam, &ended[0]).await?;
    let (mut memories, ()) = tokio::try_join!(
        crowd::sit_all(&cluster, &first, sitting, &exam, &PACE),
        empties_folders(&cluster),
    )?;
    start_all_again(&cluster).await?;
    memories.extend(ended);
    oracle::acknowledged_is_there(&cluster, &memories, sitting).await?;

    for (one, (data, yesterday)) in cluster.plan.coordinators().iter().zip(copies(&cluster)) {
        // Like the snapshot of a disk: no file changes or goes while the others are copied.
        cluster.signal(&one.name, Signal::STOP).await?;
        let copied = copy_folder(&data, &yesterday);
        cluster.signal(&one.name, Signal::CONT).await?;
        copied?;
    }
    memories.extend(crowd::sit_all(&cluster, &second, sitting, &exam, &QUICK).await?);
    enters_later(&cluster, "evening", 9_000).await?;
    let late = joins_late(&cluster).await?;
    let lost = plans_another(&cluster).await?;
    nodes_follow(&cluster).await?;
    put_the_centre_back(&cluster).await?;
    cluster.takes_commands().await?;
    let listed = cluster.ctl(&["sitting", "list"]).await?.to_string();
    ensure!(
        !listed.contains(&format!("\"id\":{lost}")),
        "the centre knows what came after the copy: {listed}"
    );
    enters_later(&cluster, "night", 9_500).await?;
    for (district, _) in local::demo::plan::DISTRICTS {
        cluster.wan(district, Line::Whole).await?;
    }
    nodes_follow(&cluster).await?;
    is_known(&cluster, "who joined after the copy is known again").await?;
    drop(late);
    let counts = oracle::judge(&cluster, &exam, &memories, sitting).await?;
    println!("{counts}");
    Ok(())
}
