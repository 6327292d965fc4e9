//! A lone coordinator loses power, or finds its disk full, at each step of writing and sealing a journal. Then its files are damaged and deleted, the backup
//! goes on without them, and an earlier series or the node's export repairs them.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use rand::RngExt;
use tests::{
    backup::{self, Drive},
    cluster::{Cluster, EVICT_EARLY, PATIENCE, until},
    crowd::{self, Memories},
    disk::{Failure, Keep, Tripwire},
    exam::Exam,
    portal::sample::ctl,
};
use tokio::{
    process::Command,
    time::{sleep, timeout},
};

use crate::campaign::{self, Campaign};

const COORDINATOR: &str = "coordinator-1";
/// The running sitting is evicted, so frames move every second.
const SETTINGS: [(&str, &str); 2] = [
    EVICT_EARLY[0],
    ("PARIKSHA_COORDINATOR_DISK__BALLAST_BYTES", "1048576"),
];
/// The steps of beginning a journal are: create, sync the folder, set the length, sync, append, sync, and sync the rows. Those of sealing
/// one are: create, write, sync, sync before reading back, rename, sync the folder, and sync the rows.
const STEPS: u32 = 7;
/// Each step of both, with both failures.
const CASES: u32 = STEPS * 2 * 2;

fn files(data: &Path) -> Vec<PathBuf> {
    let all = fs::read_dir(data.join("archive")).into_iter().flatten().flatten();
    all.map(|entry| entry.path())
        .filter(|path| path.to_string_lossy().contains(".frames"))
        .collect()
}

fn moved(cluster: &Cluster) -> Result<usize> {
    Ok(fs::read_to_string(cluster.plan.log_of(COORDINATOR))?
        .matches("have moved to the archive")
        .count())
}

/// Waits until the backup on the coordinator's own disk has all that the coordinator has now, and no problem.
async fn until_current_on_own_disk(cluster: &Cluster) -> Result<()> {
    let now = jiff::Timestamp::now().as_millisecond();
    // The backup writes at once after any command of staff, even a refused one.
    cluster.ctl_output(&["district", "add", "PUNE"]).await?;
    until("the backup on the own disk is current", async || {
        let status = ctl(cluster, "status").await?["own_disk_backup"].take();
        ensure!(
            status["problem"].is_null() && status["current_at"].as_i64() > Some(now),
            "{status}"
        );
        Ok(())
    })
    .await
}

async fn until_own_disk_has_no_backup(cluster: &Cluster) -> Result<()> {
    let root = cluster.path(COORDINATOR).join("backup/pariksha-backup");
    until("the backup on the own disk is deleted", async || {
        ensure!(fs::read_dir(&root)?.next().is_none());
        Ok(())
    })
    .await
}

/// Kills the coordinator, and deletes the backup on its own disk, from which it would repair its archive.
async fn kill_without_backup(cluster: &Cluster) -> Result<()> {
    cluster.kill(COORDINATOR).await?;
    // The backup may not have made its folder yet.
    let folder = cluster.path(COORDINATOR).join("backup");
    fs::create_dir_all(&folder)?;
    Ok(fs::remove_dir_all(folder)?)
}

async fn the_backup_on_the_own_disk_leaves_its_room_to_the_answers(
    cluster: &Cluster,
    own: &Drive,
) -> Result<()> {
    until_current_on_own_disk(cluster).await?;
    own.disk.leave_free(1000 << 20);
    backup::until_alarm(cluster, "too little room for it").await?;
    until_own_disk_has_no_backup(cluster).await?;
    own.disk.leave_free(8 << 30);
    until_current_on_own_disk(cluster).await?;
    let said = backup::described(cluster, &cluster.path(COORDINATOR).join("backup")).await?;
    ensure!(
        said.contains("It is whole") && !said.contains("WARNING"),
        "{said}"
    );
    Ok(())
}

/// Names the drive while the coordinator's own disk has no room for a trial restore, and then makes room.
async fn the_status_says_how_the_backup_is_checked(
    cluster: &Cluster,
    own: &Drive,
    drive: &Drive,
) -> Result<()> {
    let until_checked = async |by: &str, words: &str| {
        until("the backup is checked", async || {
            let status = ctl(cluster, "status").await?["continuous_backups"]["1"].take();
            let shown = String::from_utf8(cluster.local(&["ctl", "status"]).await?.stdout)?;
            ensure!(
                status["checked_by"] == by && shown.contains(words),
                "{status}: {shown}"
            );
            Ok(())
        })
        .await
    };
    own.disk.leave_free(1000 << 20);
    drive.follow(&own.path().join("data")).await?;
    until_checked("reading", "only read at").await?;
    own.disk.leave_free(8 << 30);
    let full = drive.files("full")?.pop().context("there is no full backup")?;
    // The next check is overdue now.
    fs::write(full.join("checked"), "0")?;
    until_checked("trial-restore", "checked by a trial restore").await
}

/// Lets the disk fail `runs` times. Any [`CASES`] runs in a row try all cases, and any four all kinds.
async fn fail_at_each_step(campaign: &Campaign, own: &Drive, runs: usize) -> Result<()> {
    let (cluster, mut random) = (&campaign.cluster, campaign.random());
    for run in (random.random_range(0..CASES)..).take(runs) {
        let wire = Tripwire {
            extension: ["frames", "new"][run as usize % 2],
            failure: [Failure::Dead, Failure::Full][run as usize / 2 % 2],
            step: run % STEPS,
        };
        let before = cluster.process_ids().await?;
        own.disk.set_tripwire(Some(wire));
        let tripped = async {
            while !own.disk.has_tripped() {
                sleep(Duration::from_millis(5)).await;
            }
        };
        timeout(PATIENCE, tripped)
            .await
            .with_context(|| format!("{wire:?}"))?;
        if wire.failure == Failure::Dead {
            // It may have ended by itself.
            let _ = cluster.kill(COORDINATOR).await;
            own.disk
                .cut_power(Keep::Sectors(random.random_range(0..=100)), &mut random);
            own.disk.set_tripwire(None);
            cluster.start_again(COORDINATOR).await?;
        } else {
            own.disk.leave_free(0);
            sleep(Duration::from_millis(500)).await;
            own.disk.set_tripwire(None);
            own.disk.leave_free(8 << 30);
        }
        until("the coordinator writes again", async || {
            cluster.takes_commands().await
        })
        .await?;
        let has_ended = cluster.process_ids().await?.get(COORDINATOR) != before.get(COORDINATOR);
        ensure!(has_ended == (wire.failure == Failure::Dead), "{wire:?}");
    }
    Ok(())
}

async fn receipts_hold(cluster: &Cluster, memories: &Memories) -> Result<()> {
    for memory in memories.values() {
        cluster.file("receipt.json", serde_json::to_vec(&memory.receipt)?)?;
        ensure!(ctl(cluster, "receipt check @receipt.json").await?["held"] == true);
    }
    Ok(())
}

async fn lose_files(cluster: &Cluster, drive: &Drive, memories: &Memories) -> Result<()> {
    backup::until_current(cluster).await?;
    backup::coordinator(&format!(
        "backup --stop --data {}",
        cluster.path(COORDINATOR).display()
    ))
    .await?;
    drive.disk.pull(Keep::Nothing, &mut rand::rng());
    kill_without_backup(cluster).await?;
    for (count, file) in files(&cluster.path(COORDINATOR)).into_iter().enumerate() {
        if count == 1 {
            fs::write(file, "damaged")?;
        } else {
            fs::remove_file(file)?;
        }
    }
    cluster.start_again(COORDINATOR).await?;
    cluster.takes_commands().await?;
    backup::until_alarm(cluster, "files in its archive").await?;
    let refusal = receipts_hold(cluster, memories)
        .await
        .map_err(|error| error.to_string());
    ensure!(
        refusal
            .as_ref()
            .is_err_and(|why| why.contains("damaged or missing")),
        "{refusal:?}"
    );

    let export = format!("{:?}", ctl(cluster, "sitting export 1 --out @records").await);
    ensure!(
        export.contains("damaged or missing") && !export.contains("not answer"),
        "{export}"
    );
    let spare = Drive::mount()?;
    backups_go_on(cluster, &spare).await?;

    drive.disk.plug_in();
    drive.follow(&cluster.path(COORDINATOR)).await?;
    until("the archive is repaired", async || {
        receipts_hold(cluster, memories).await?;
        let alarms = ctl(cluster, "status").await?["alarms"].to_string();
        ensure!(
            !alarms.contains("archive") && alarms.contains("has repaired"),
            "{alarms}"
        );
        ctl(cluster, "sitting export 1 --out @records").await.map(drop)
    })
    .await?;
    until("the backup is complete again", async || {
        let status = ctl(cluster, "status").await?["continuous_backups"]["1"].take();
        ensure!(
            status["current_at"].is_number() && status["missing_sittings"].is_null(),
            "{status}"
        );
        Ok(())
    })
    .await?;
    backup::check(cluster, drive.path()).await.map(drop)
}

/// Writes a backup file and names a new drive, while the archive lacks files. Both must say that they are incomplete.
async fn backups_go_on(cluster: &Cluster, spare: &Drive) -> Result<()> {
    let (data, file) = (cluster.path(COORDINATOR), cluster.path("one.backup"));
    let written =
        backup::coordinator(&format!("backup --data {} {}", data.display(), file.display())).await?;
    let named = spare.follow(&data).await?;
    let checked = format!("{:?}", backup::check(cluster, spare.path()).await);
    for said in [&written, &named, &checked] {
        ensure!(
            said.contains("INCOMPLETE") && said.contains("sitting 1"),
            "{said}"
        );
    }
    ensure!(checked.contains("not whole"), "{checked}");
    // The sitting is still open, so only a check that is long overdue begins.
    let full = spare.files("full")?.pop().context("there is no full backup")?;
    fs::write(full.join("checked"), "0")?;
    until("the incomplete backup passes its check", async || {
        let status = ctl(cluster, "status").await?["continuous_backups"]["1"].take();
        ensure!(
            status["problem"].is_null()
                && status["checked_at"].as_i64() > Some(0)
                && status["missing_sittings"][0] == 1,
            "{status}"
        );
        Ok(())
    })
    .await?;
    ensure!(spare.files("full")?.len() == 1);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn the_archive_outlives_power_cuts_and_lost_files() -> Result<()> {
    let (name, runs, own, drive) = (
        "archive",
        campaign::runs(8, 2 * CASES as usize),
        Drive::mount()?,
        Drive::mount()?,
    );
    let data = own.path().join("data");
    fs::create_dir(&data)?;
    fs::File::open(own.path())?.sync_all()?;
    let builder = Cluster::builder().districts(&["pune"]).settings(&SETTINGS);
    let cluster = builder
        .prepare(|all| Ok(std::os::unix::fs::symlink(&data, all.join(COORDINATOR))?))
        .start()
        .await?;
    the_backup_on_the_own_disk_leaves_its_room_to_the_answers(&cluster, &own).await?;
    the_status_says_how_the_backup_is_checked(&cluster, &own, &drive).await?;
    let (exam, sign_ins) = (Arc::new(Exam::made(12)), crowd::enrol(&cluster, 8).await?);
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let campaign = Campaign {
        name,
        cluster,
        exam,
        sitting,
        sign_ins,
        tally: Arc::default(),
        seed: campaign::seed(name),
    };
    let (answering, cluster) = (campaign.sit(), &campaign.cluster);
    fail_at_each_step(&campaign, &own, runs).await?;
    let memories = campaign.finish(answering).await?;
    campaign
        .judge(&memories, runs, &format!(", journals sealed {}", moved(cluster)?))
        .await?;
    ensure!(
        !fs::read_to_string(cluster.plan.log_of(COORDINATOR))?.contains("damaged or missing"),
        "a repair hides what a power cut took"
    );

    lose_files(cluster, &drive, &memories).await?;
    ensure!(ctl(cluster, &format!("sitting reconcile {sitting}")).await?["balances"] == true);
    the_nodes_export_repairs(cluster, &drive).await?;
    campaign.judge(&memories, runs, ", after the repairs").await
}

/// Loses a past exam's files while there is no backup. `recover` cannot bring them back, and says what can.
async fn the_nodes_export_repairs(cluster: &Cluster, drive: &Drive) -> Result<()> {
    let data = cluster.path(COORDINATOR);
    backup::coordinator(&format!("backup --stop --data {}", data.display())).await?;
    drive.disk.pull(Keep::Nothing, &mut rand::rng());
    kill_without_backup(cluster).await?;
    files(&data).into_iter().try_for_each(fs::remove_file)?;
    let mut recovering = Command::new(&cluster.program);
    recovering.args(["as-coordinator", "recover", "--yes", "--data"]);
    let said = String::from_utf8(recovering.arg(&data).output().await?.stderr)?;
    ensure!(said.contains("run `log export` at exam server"), "{said}");
    cluster.start_again(COORDINATOR).await?;
    cluster.takes_commands().await?;
    backup::until_alarm(cluster, "files in its archive").await?;

    let whole = export(cluster, "whole.export", &[]).await?;
    let log = whole["logs"][0]["log"]
        .as_str()
        .context("the export has no log")?;
    export(cluster, "end.export", &["--log", log, "--from", "50"]).await?;
    let (_, warned) = import(cluster, "end.export").await?;
    ensure!(warned.contains("still lacks"), "{warned}");
    let (said, warned) = import(cluster, "whole.export").await?;
    ensure!(
        said.contains("has repaired") && !warned.contains("still lacks"),
        "{said}{warned}"
    );
    let (said, _) = import(cluster, "whole.export").await?;
    ensure!(said.contains("nothing new"), "{said}");
    ctl(cluster, "sitting export 1 --out @again").await.map(drop)
}

/// Exports the node's logs to the file `name`, and returns the summary.
async fn export(cluster: &Cluster, name: &str, flags: &[&str]) -> Result<serde_json::Value> {
    let mut command = Cluster::at_node(&cluster.nodes_of("pune")[0], ["log", "export"]);
    command
        .args(flags)
        .args(["--json", "--out"])
        .arg(cluster.path(name));
    let output = command.output().await?;
    ensure!(output.status.success(), "{output:?}");
    Ok(serde_json::from_slice(&output.stdout)?)
}

/// Imports the file `name`, and returns the standard output and the warnings.
async fn import(cluster: &Cluster, name: &str) -> Result<(String, String)> {
    let file = cluster.path(name);
    let output = cluster
        .local(&["ctl", "log", "import", &file.to_string_lossy()])
        .await?;
    ensure!(output.status.success(), "{output:?}");
    Ok((
        String::from_utf8(output.stdout)?,
        String::from_utf8(output.stderr)?,
    ))
}

/// Deletes the stopped coordinator's archive, and Raft's log, which might still have the frames.
fn lose_open_exam(cluster: &Cluster) -> Result<()> {
    for folder in ["archive", "raft"] {
        fs::remove_dir_all(cluster.path(COORDINATOR).join(folder))?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_open_exams_lost_journal_comes_back_from_the_backup_or_the_node() -> Result<()> {
    let drive = Drive::mount()?;
    let campaign = Campaign::start("journal", Cluster::builder().districts(&["pune"]), 8, 12).await?;
    let (cluster, data) = (&campaign.cluster, campaign.cluster.path(COORDINATOR));
    drive.follow(&data).await?;
    let answering = campaign.sit();
    campaign.answers_more(5).await?;
    let memories = campaign.finish(answering).await?;
    tests::oracle::all_is_delivered(cluster).await?;
    backup::until_current(cluster).await?;

    let is_repaired = async || {
        lose_open_exam(cluster)?;
        cluster.start_again(COORDINATOR).await?;
        cluster.takes_commands().await?;
        backup::until_alarm(cluster, "has repaired").await?;
        receipts_hold(cluster, &memories).await
    };
    kill_without_backup(cluster).await?;
    is_repaired().await?;

    backup::coordinator(&format!("backup --stop --data {}", data.display())).await?;
    until_current_on_own_disk(cluster).await?;
    cluster.kill(COORDINATOR).await?;
    is_repaired().await?;

    kill_without_backup(cluster).await?;
    lose_open_exam(cluster)?;
    // It ends at once, which may or may not count as a failed start.
    let _ = cluster.start_again(COORDINATOR).await;
    until("the start is refused", async || {
        let log = fs::read_to_string(cluster.plan.log_of(COORDINATOR))?;
        ensure!(log.contains("lacks answers of an open exam"));
        ensure!(!cluster.process_ids().await?.contains_key(COORDINATOR));
        Ok(())
    })
    .await?;
    backup::coordinator(&format!("recover --yes --data {}", data.display())).await?;
    cluster.start_again(COORDINATOR).await?;
    cluster.takes_commands().await?;
    campaign.judge(&memories, 2, "").await
}
