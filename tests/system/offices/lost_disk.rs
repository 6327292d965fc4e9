//! One PC's disk is destroyed in mid-exam, and a new PC goes on from the USB drive and the key.

use std::{fs, path::Path, time::Duration};

use anyhow::{Context, Result, ensure};
use futures::future::{join_all, try_join_all};
use local::teacher::{Client, submission_id};
use tests::{
    backup::{self, Drive},
    cluster::{Cluster, until},
    crowd::{Memories, RETRY_LIMIT},
    disk::Keep,
    oracle,
};
use tokio::time::{Instant, sleep};

use super::{
    class_test::in_browser,
    lab::{Lab, Machine},
    serve::{CANDIDATES, Class, ctl, cut_power, plain_http_leads_to_https, serve},
};
use crate::browser;

const LOST_MAX: Duration = Duration::from_mins(1);
/// The class sits for longer than that, so a backup that did not follow would fail the test.
const SITS_FOR: Duration = Duration::from_secs(72);
const THINKS_FOR: Duration = Duration::from_secs(2);

/// Returns each client with the age of each of its acknowledged answers when the disk was destroyed.
async fn sit_until_the_disk_dies(
    class: &Class,
    pc: &mut Machine,
    drive: &Drive,
) -> Result<Vec<(Client, Vec<Duration>)>> {
    let clients = try_join_all((1..=CANDIDATES).map(|number| class.begin("192.168.1.20", number))).await?;
    let answering = join_all(clients.into_iter().map(async |mut client| {
        let mut times = Vec::new();
        sleep(THINKS_FOR * client.memory.candidate.0 / CANDIDATES).await;
        while client
            .save(&class.next_answer(&client, times.len() as u32 + 1))
            .await
            .is_ok()
        {
            times.push(Instant::now());
            sleep(THINKS_FOR).await;
        }
        (client, times)
    }));
    let dying = async {
        sleep(SITS_FOR).await;
        cut_power(pc).await?;
        drive.disk.cut_power(Keep::Nothing, &mut rand::rng());
        anyhow::Ok(Instant::now())
    };
    let (clients, died) = tokio::join!(answering, dying);
    let died = died?;
    until("the disk is gone", async || Ok(fs::remove_dir_all(&pc.data)?)).await?;
    Ok(clients
        .into_iter()
        .map(|(client, times)| (client, times.into_iter().map(|at| died - at).collect()))
        .collect())
}

async fn count_the_lost(class: &Class, board: &Cluster, sat: &[(Client, Vec<Duration>)]) -> Result<()> {
    let logs = oracle::central_logs(board).await?;
    let older_than = |seconds: u64| {
        let memories: Memories = sat
            .iter()
            .map(|(client, ages)| {
                let mut memory = client.memory.clone();
                memory
                    .acknowledged
                    .truncate(ages.partition_point(|age| age.as_secs() >= seconds));
                (memory.candidate, memory)
            })
            .collect();
        oracle::look_up(&memories, class.sitting, &logs)
    };
    let (all, age) = (
        older_than(0),
        (0..=LOST_MAX.as_secs()).find(|seconds| older_than(*seconds).lost.is_empty()),
    );
    let age = age.context("an answer that is older than a minute is missing")?;
    println!(
        "acknowledged {}, missing {}, none older than {age} s",
        all.places,
        all.lost.len()
    );
    ensure!(all.twice.is_empty() && older_than(LOST_MAX.as_secs()).places > 0);
    Ok(())
}

#[tokio::test]
async fn browser_chooses_a_drive_that_outlives_the_pcs_disk() -> Result<()> {
    if !browser::is_ready() {
        return Ok(());
    }
    let Some(lab) =
        Lab::around("offices::lost_disk::browser_chooses_a_drive_that_outlives_the_pcs_disk").await?
    else {
        return Ok(());
    };
    lab.sh("mount -t tmpfs none /media").await?;
    let drive = Drive::mount_in(Path::new("/media"))?;
    let mut pc = lab.in_office("pc", "lab", "192.168.1.20/24").await?;
    lab.sh("ip link set lab address 02:00:00:00:00:01; ip address add 192.168.1.1/24 dev lab")
        .await?;
    in_browser(&lab, &serve(&mut pc, "--name Modern").await?, "drive").await?;
    let key = lab.folder.path().join("saved.key");
    fs::copy(pc.data.join("cluster.key"), &key)?;
    let class = Class::prepare(&pc, plain_http_leads_to_https(&pc).await?).await?;
    let sat = sit_until_the_disk_dies(&class, &mut pc, &drive).await?;

    let mut new = lab.in_office("new", "lab", "192.168.1.40/24").await?;
    let printed = serve(
        &mut new,
        &format!(
            "--restore {} --cluster-key {}",
            drive.path().display(),
            key.display()
        ),
    )
    .await?;
    println!("{printed}");
    let board = Cluster::served_in(&new.data);
    count_the_lost(&class, &board, &sat).await?;
    try_join_all((1..=CANDIDATES).map(async |number| {
        let mut client = until("the exam moves to the new PC", async || {
            new.give(&format!(
                "as-node attempt unlock {number} --data {}/node",
                new.data.display()
            ))
            .await?;
            let mut client = class.sign_in("192.168.1.40", number).await?;
            let held = client.take_over(class.sitting).await?.responses;
            client.memory.standing = held.into_iter().map(|given| (given.item, given)).collect();
            Ok(client)
        })
        .await?;
        client
            .submit_with_retry(&submission_id(&mut rand::rng()), RETRY_LIMIT)
            .await?;
        anyhow::Ok(())
    }))
    .await?;
    in_browser(&lab, &printed, "lost").await?;
    tests::portal::sample::ctl(&board, "exam close unit --out @closing").await?;
    let words = [r#""waiting""#.into()];
    let found = tests::portal::search::found_in(&board.path("closing"), &words)?;
    ensure!(
        !found.is_empty(),
        "the signed closing must say that answers may be missing"
    );
    ctl(&new, "account add Ravi --roles officer").await?;
    let invited = ctl(&new, "account invitation Ravi").await?;
    fs::write(
        lab.folder.path().join("invitation.txt"),
        invited["code"].as_str().context("no invitation")?,
    )?;
    in_browser(&lab, &printed, "officer").await?;

    backup::until_alarm(&board, "there are two officers now").await?;
    drive.follow(&new.data.join("coordinator")).await?;
    backup::until_current(&board).await?;
    cut_power(&mut new).await
}
