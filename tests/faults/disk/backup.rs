//! The backup's drive loses power, fills up and is pulled at random moments: first while full backups follow each other, then during an
//! exam. Whatever it holds then must restore to a state that the centre had, with all that was reported as backed up.

use std::{cell::Cell, convert::Infallible, fmt::Write, sync::Arc, time::Duration};

use anyhow::{Result, ensure};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use rustix::process::Signal;
use tests::{
    backup::{self, Drive},
    cluster::{Cluster, until},
    crowd,
    disk::{Keep, Taken},
    exam::Exam,
    portal::sample::ctl,
};
use tokio::time::sleep;

use crate::campaign::{self, Campaign};

const COORDINATOR: &str = "coordinator-1";
/// The log is short, so only the backup's hold on it prevents a gap.
const SETTINGS: [(&str, &str); 3] = [
    ("PARIKSHA_COORDINATOR_BACKUP__FULL_EVERY_SECONDS", "1"),
    ("PARIKSHA_COORDINATOR_RAFT__SNAPSHOT_AFTER_ENTRIES", "10"),
    ("PARIKSHA_COORDINATOR_RAFT__ENTRIES_KEPT", "2"),
];
/// People are registered so many at a time, so the centre only ever has a multiple of it.
const GROUP: u64 = 7;
/// The drive spends most of its time in syncs, so most faults meet a write.
const SYNC_TAKES: Duration = Duration::from_millis(150);

struct Trial<'a> {
    drive: &'a Drive,
    random: StdRng,
    groups: &'a Cell<u64>,
    torn: usize,
}

async fn keep_registering(cluster: &Cluster, groups: &Cell<u64>) -> Result<Infallible> {
    loop {
        let mut list = "number,name,district,access_code\n".to_owned();
        for number in (0..GROUP).map(|place| 900_000 + groups.get() * GROUP + place) {
            writeln!(
                list,
                "{number},Person {number},pune,{}",
                protocol::roster::access_code(StdRng::seed_from_u64(number).random())
            )?;
        }
        cluster.file("group.csv", list)?;
        until("a group is registered", async || {
            ctl(cluster, "candidate import @group.csv --exam later").await
        })
        .await?;
        groups.set(groups.get() + 1);
        sleep(Duration::from_millis(100)).await;
    }
}

impl Trial<'_> {
    async fn run(&mut self, cluster: &Cluster, runs: usize, sitting: u64) -> Result<()> {
        let groups = self.groups;
        let faults = async {
            for run in 0..runs {
                let status = until("the centre answers", async || cluster.ctl(&["status"]).await).await?;
                let delivered: u64 = status["districts"]
                    .as_array()
                    .into_iter()
                    .flatten()
                    .filter_map(|one| one["delivered"].as_u64())
                    .sum();
                let registered = sitting + groups.get() * GROUP;
                backup::until_current(cluster).await?;
                sleep(Duration::from_millis(self.random.random_range(0..2500))).await;
                let [candidates, answers] = self.fault(cluster, run).await?;
                let possible = registered..=sitting + (groups.get() + 1) * GROUP;
                ensure!(
                    possible.contains(&candidates) && candidates % GROUP == 0,
                    "run {run}: {candidates} candidates, not {possible:?}"
                );
                ensure!(
                    answers >= delivered,
                    "run {run}: {answers} of {delivered} answers"
                );
            }
            backup::until_current(cluster).await
        };
        tokio::select! { Err(error) = keep_registering(cluster, groups) => Err(error), done = faults => done }
    }

    /// Returns what the drive restores to before the coordinator can mend anything.
    async fn fault(&mut self, cluster: &Cluster, run: usize) -> Result<[u64; 2]> {
        let (disk, keep) = (&self.drive.disk, Keep::Sectors(self.random.random_range(0..=100)));
        let (is_power_cut, is_filled) = (run.is_multiple_of(3), run % 3 == 1);
        if is_filled {
            // The backup makes room by deleting its older states, so the drive is filled again and again.
            let fill = async {
                disk.leave_free(self.random.random_range(0..3000));
                loop {
                    sleep(Duration::from_millis(700)).await;
                    disk.leave_free(0);
                }
            };
            tokio::select! { () = fill => {}, told = backup::until_alarm(cluster, "too full") => told? }
        } else {
            self.torn += usize::from(disk.pull(keep, &mut self.random) != Taken::default());
            if is_power_cut {
                cluster.kill(COORDINATOR).await?;
            } else {
                backup::until_alarm(cluster, "connect the drive").await?;
            }
        }
        if !is_power_cut {
            cluster.signal(COORDINATOR, Signal::STOP).await?;
        }
        disk.plug_in();
        disk.slow_syncs(Duration::ZERO);
        let held = backup::check(cluster, self.drive.path()).await;
        disk.slow_syncs(SYNC_TAKES);
        disk.leave_free(4 << 30);
        if is_power_cut {
            cluster.start_again(COORDINATOR).await?;
        } else {
            cluster.signal(COORDINATOR, Signal::CONT).await?;
        }
        held
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_backups_drive_always_restores() -> Result<()> {
    let (name, runs, drive) = ("backup_drive", campaign::runs(3, 30), Drive::mount()?);
    let (seed, cluster) = (
        campaign::seed(name),
        Cluster::builder()
            .districts(&["pune"])
            .settings(&SETTINGS)
            .start()
            .await?,
    );
    ctl(&cluster, "exam create later --title Later").await?;
    drive.follow(&cluster.plan.coordinator(1).data).await?;
    drive.disk.slow_syncs(SYNC_TAKES);
    let mut trial = Trial {
        drive: &drive,
        random: StdRng::seed_from_u64(seed),
        groups: &Cell::new(0),
        torn: 0,
    };
    trial.run(&cluster, runs, 0).await?;

    let (exam, sign_ins) = (
        Arc::new(Exam::made(12)),
        crowd::enrol(&cluster, GROUP as usize).await?,
    );
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let campaign = Campaign {
        name,
        cluster,
        exam,
        sitting,
        sign_ins,
        tally: Arc::default(),
        seed,
    };
    let (sitting, cluster) = (campaign.sit(), &campaign.cluster);
    // The first run's power cut ends a full backup that began before the sitting.
    trial.run(cluster, 1, GROUP).await?;
    let newest = drive.files("full")?.pop();
    trial.run(cluster, runs, GROUP).await?;
    let fulls = drive.files("full")?;
    ensure!(
        fulls.last() == newest.as_ref(),
        "a full backup was made during the sitting"
    );
    ensure!(fulls.len() <= 3 && drive.series()?.len() == 1, "{fulls:?}");

    // Answers and staff's changes go on without the drive.
    drive.disk.pull(Keep::Nothing, &mut trial.random);
    campaign.answers_more(2).await?;
    let memories = campaign.finish(sitting).await?;
    campaign
        .judge(
            &memories,
            2 * runs + 1,
            &format!(", cuts that met a write {}", trial.torn),
        )
        .await
}
