//! The disks of all three coordinators are full at once: nothing ends, nothing that was delivered is lost, and what officers decide is
//! still done.

use std::{fs, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use reqwest::StatusCode;
use tests::{
    cluster::{Cluster, PATIENCE, eventually, until},
    crowd::{self, Pace},
    disk::Disk,
    exam::Exam,
    oracle,
};

const ROOM_BYTES: u64 = 4 << 30;

const PACE: Pace = Pace {
    arrive_within: Duration::from_secs(1),
    think_at_most: Duration::from_millis(1500),
    change_percent: 20,
};

/// Less than in an office, because the test's disk lies in memory.
const SETTINGS: [(&str, &str); 1] = [("PARIKSHA_COORDINATOR_DISK__BALLAST_BYTES", "67108864")];

/// A coordinator has something to write, and no room for it. While the leader waits, the others may have nothing to write.
async fn one_waits(cluster: &Cluster) -> anyhow::Result<()> {
    eventually("a coordinator waits for room", PATIENCE, || async {
        for place in cluster.plan.coordinators() {
            let words = fs::read_to_string(place.data.with_extension("log"));
            let words = words.map_err(|error| error.to_string())?;
            // The second: the disk filled between its look and its write. That can happen to all three at once, and each starts anew.
            if words.contains("writing waits until there is room")
                || words.contains("No space left on device")
            {
                return Ok(());
            }
        }
        Err("nobody waits".to_owned())
    })
    .await
}

/// Gives the centre something to write and no room for it: the candidates may have finished.
async fn keep_writing(cluster: &Cluster, disk: &Disk) {
    loop {
        disk.leave_free(0);
        // It is refused, but it is an entry in Raft's log.
        let _ = cluster.ctl_output(&["district", "add", "PUNE"]).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

/// A coordinator whose disk filled between its look and its write starts anew, and leaves the outcome of a command unknown meanwhile.
async fn all_write_again(cluster: &Cluster) -> anyhow::Result<()> {
    eventually("all coordinators write again", PATIENCE, || async {
        cluster
            .takes_commands()
            .await
            .map_err(|error| format!("{error:#}"))?;
        let status = cluster
            .ctl(&["status"])
            .await
            .map_err(|error| error.to_string())?;
        let rows = &status["coordinators"];
        (0..3)
            .all(|index| rows[index]["up"] == true)
            .then_some(())
            .ok_or_else(|| rows.to_string())
    })
    .await
}

async fn until_readiness_is(cluster: &Cluster, wanted: StatusCode) -> anyhow::Result<()> {
    let client = reqwest::Client::builder()
        .no_proxy()
        .tls_certs_only([])
        .tls_danger_accept_invalid_certs(true)
        .build()?;
    until("every coordinator's /ready says so", async || {
        for place in cluster.plan.coordinators() {
            let status = client
                .get(format!("https://{}/ready", place.ops))
                .send()
                .await?
                .status();
            ensure!(status == wanted, "{}: {status}", place.name);
        }
        Ok(())
    })
    .await
}

async fn is_said(cluster: &Cluster, what: &str) -> anyhow::Result<()> {
    eventually(&format!("it is said: {what}"), PATIENCE, || async {
        let status = cluster
            .ctl(&["status"])
            .await
            .map_err(|error| error.to_string())?;
        let alarms = status["alarms"].to_string();
        if alarms.contains(what) {
            Ok(())
        } else {
            Err(alarms)
        }
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn full_disks_of_the_centre() -> anyhow::Result<()> {
    let mounted_on = tempfile::Builder::new().prefix("pariksha-disk-").tempdir()?;
    let disk = Disk::mount(mounted_on.path())
        .context("the disk cannot be mounted (root and /dev/fuse are needed)")?;
    let cluster = Cluster::whole()
        .districts(&["pune"])
        .settings(&SETTINGS)
        .prepare(|data| {
            for index in 1..=3 {
                let name = format!("coordinator-{index}");
                fs::create_dir(mounted_on.path().join(&name))?;
                std::os::unix::fs::symlink(mounted_on.path().join(&name), data.join(&name))?;
            }
            Ok(())
        })
        .start()
        .await?;
    let exam = Arc::new(Exam::made(12));
    let sign_ins = crowd::enrol(&cluster, 10).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    let waiting = cluster.file("waiting.csv", &Exam::made(3).csv)?;
    let waiting = cluster
        .ctl(&["paper", "import", &waiting, "--title", "Waiting"])
        .await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    for index in 1..=3 {
        super::district::has_ballast(&cluster, &format!("coordinator-{index}")).await?;
    }
    let before = cluster.process_ids().await?;

    let fills = async {
        disk.leave_free(0);
        is_said(&cluster, "is nearly full").await?;
        all_write_again(&cluster).await?;
        let another = cluster.file("another.csv", &Exam::made(4).csv)?;
        let refused = cluster
            .ctl_output(&["paper", "import", &another, "--title", "Another"])
            .await?;
        let said = String::from_utf8_lossy(&refused.stderr).into_owned();
        ensure!(!refused.status.success() && said.contains("make room"), "{said}");
        let paper = waiting["paper"].as_str().context("it has a name")?;
        cluster.ctl(&["paper", "release", paper]).await?;
        // Once more: now the reserve is gone too, and everything waits.
        tokio::select! {
            waits = one_waits(&cluster) => waits?,
            () = keep_writing(&cluster, &disk) => {}
        }
        until_readiness_is(&cluster, StatusCode::SERVICE_UNAVAILABLE).await?;
        ensure!(cluster.process_ids().await? == before, "somebody has ended");
        disk.leave_free(ROOM_BYTES);
        until_readiness_is(&cluster, StatusCode::OK).await
    };
    let (memories, ()) = tokio::try_join!(crowd::sit_all(&cluster, &sign_ins, sitting, &exam, &PACE), fills)?;
    let counts = oracle::judge(&cluster, &exam, &memories, sitting).await?;
    ensure!(cluster.process_ids().await? == before, "somebody has ended");
    println!("{counts}");
    drop(cluster);
    drop(disk);
    Ok(())
}
