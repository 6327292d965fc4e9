//! What becomes of machines that nobody looks after: their log lines go nowhere, and somebody deletes the answers to make room.
//! Exams and deliveries go on, and nothing acknowledged is lost.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Write},
    os::unix::fs::{OpenOptionsExt, symlink},
    process::Command,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use anyhow::{Context, ensure};
use local::demo::relay::Line;
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, Memories, Pace, Progress, SignIn},
    exam::Exam,
    oracle,
};

/// What becomes of a process's log lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Lines {
    /// The disk is full.
    Refused,
    /// Whoever read them has ended.
    Closed,
    /// Whoever reads them stands still, and the pipe is full.
    NotRead,
}

const O_NONBLOCK: i32 = 0o4000;

/// A candidate who takes some seconds.
const PACE: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::from_millis(600),
    change_percent: 50,
};

/// Starts a process again whose log lines end like this. Who stands still is given back.
async fn log_to(cluster: &Cluster, name: &str, lines: Lines) -> anyhow::Result<Option<File>> {
    cluster.kill(name).await?;
    let path = cluster.plan.log_of(name);
    fs::remove_file(&path)?;
    if lines == Lines::Refused {
        symlink("/dev/full", &path)?;
        cluster.start_again(name).await?;
        return Ok(None);
    }
    ensure!(Command::new("mkfifo").arg(&path).status()?.success(), "mkfifo");
    let mut pipe = OpenOptions::new()
        .read(true)
        .write(true)
        .custom_flags(O_NONBLOCK)
        .open(&path)?;
    if lines == Lines::Closed {
        cluster.start_again(name).await?;
        return Ok(None);
    }
    let full = loop {
        if let Err(error) = pipe.write_all(&[b'\n'; 4096]) {
            break error;
        }
    };
    ensure!(full.kind() == io::ErrorKind::WouldBlock, "{full}");
    cluster.start_again(name).await?;
    Ok(Some(pipe))
}

/// Somebody empties a node's folder of answers while its only copy is there and a candidate sits.
async fn deletes_the_answers(cluster: &Cluster, progress: &Progress) -> anyhow::Result<()> {
    let node = cluster.nodes_of("nashik").remove(0);
    eventually("some answers are there", PATIENCE, || async {
        let acknowledged = progress.acknowledged.load(Ordering::Relaxed);
        if acknowledged >= 4 {
            Ok(())
        } else {
            Err(acknowledged.to_string())
        }
    })
    .await?;
    cluster.empty(&node.name, "answers")
}

/// The district is alone with its answers while one candidate sits.
async fn sits_while_answers_are_deleted(
    cluster: &Cluster,
    sitting: protocol::ids::SittingId,
    exam: &Arc<Exam>,
    sign_in: &SignIn,
) -> anyhow::Result<Memories> {
    cluster.wan("nashik", Line::Cut).await?;
    let client = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
    let progress = Arc::new(Progress::default());
    let sitting = crowd::sit(client, sitting, Arc::clone(exam), PACE, 7, Arc::clone(&progress));
    let (memory, ()) = tokio::try_join!(sitting, deletes_the_answers(cluster, &progress))?;
    cluster.wan("nashik", Line::Whole).await?;
    Ok([(sign_in.candidate, memory)].into())
}

/// The nodes of these districts know that they are alone.
async fn have_noticed(cluster: &Cluster, districts: &[&str]) -> anyhow::Result<()> {
    eventually("the line is seen to be cut", PATIENCE, || async {
        for node in districts.iter().flat_map(|district| cluster.nodes_of(district)) {
            let status = cluster.node_status(&node).await;
            let status = status.map_err(|error| format!("{}: {error:#}", node.name))?;
            if status["wan"]["state"] != "cut" {
                return Err(format!("{}: {}", node.name, status["wan"]));
            }
        }
        Ok(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn exams_go_on_where_log_lines_go_nowhere_and_answers_are_deleted() -> anyhow::Result<()> {
    let cluster = Cluster::builder()
        .coordinators(3)
        .districts(&["mumbai", "pune", "nashik"])
        .start()
        .await?;
    let coordinators = cluster.plan.coordinators();
    let ways = [
        ("mumbai-1", Lines::Refused),
        ("mumbai-2", Lines::NotRead),
        ("pune-1", Lines::Closed),
        (&coordinators[0].name, Lines::NotRead),
        (&coordinators[1].name, Lines::Refused),
        (&coordinators[2].name, Lines::Closed),
    ];
    let mut stand_still = Vec::new();
    for (name, lines) in ways {
        stand_still.extend(log_to(&cluster, name, lines).await?);
    }
    eventually("the coordinators are up", PATIENCE, || async {
        let status = cluster.ctl(&["status"]).await;
        status.map(drop).map_err(|error| error.to_string())
    })
    .await?;
    let exam = Arc::new(Exam::made(12));
    let sign_ins = crowd::enrol(&cluster, 2).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;

    let (nashik, others): (Vec<SignIn>, Vec<SignIn>) =
        sign_ins.into_iter().partition(|one| one.district == "nashik");
    let cut_and_heal = async {
        for district in ["mumbai", "pune"] {
            cluster.wan(district, Line::Cut).await?;
        }
        have_noticed(&cluster, &["mumbai", "pune"]).await?;
        for district in ["mumbai", "pune"] {
            cluster.wan(district, Line::Whole).await?;
        }
        anyhow::Ok(())
    };
    let (mut memories, (), deleted) = tokio::try_join!(
        crowd::sit_all(&cluster, &others, sitting, &exam, &PACE),
        cut_and_heal,
        sits_while_answers_are_deleted(&cluster, sitting, &exam, &nashik[0]),
    )?;
    memories.extend(deleted);
    memories.extend(crowd::sit_all(&cluster, &nashik[1..], sitting, &exam, &PACE).await?);
    let counts = oracle::judge(&cluster, &exam, &memories, sitting).await?;
    println!("{counts}");

    for node in ["mumbai", "pune"]
        .into_iter()
        .flat_map(|name| cluster.nodes_of(name))
    {
        let metrics = reqwest::get(format!("http://{}/metrics", node.operator)).await?;
        let metrics = metrics.text().await?;
        let dropped = metrics
            .lines()
            .find_map(|line| line.strip_prefix("pariksha_node_log_lines_dropped "))
            .context("a figure")?;
        // A pipe that is not read keeps some thousand lines waiting.
        ensure!(
            dropped != "0" || node.name == "mumbai-2",
            "{}: {dropped}",
            node.name
        );
    }
    Ok(())
}
