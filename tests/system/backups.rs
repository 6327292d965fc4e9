//! The continuous backup: a portal and then a whole centre of three are lost, and a drive is misused and damaged.

mod advice;
mod mishaps;
mod portal;

use std::{fs, path::Path, process::Command};

use anyhow::{Result, ensure};
use serde_json::Value;
use tests::{
    backup::{self, Drive},
    cluster::{Cluster, until},
    portal::{
        Portal,
        sample::{self, Sample, ctl},
        search,
    },
};

use crate::{care, staff};

fn sh(script: &str, folder: &Path) -> Result<String> {
    let output = Command::new("sh")
        .args(["-ec", script])
        .current_dir(folder)
        .output()?;
    ensure!(output.status.success(), "{script}: {output:?}");
    Ok(String::from_utf8(output.stdout)?)
}

fn digest(folder: &Path) -> Result<String> {
    sh("find . -type f | sort | xargs sha256sum", folder)
}

async fn until_evidence_is_on(drive: &Drive) -> Result<()> {
    until("the evidence is on the drive", async || {
        drive
            .series()?
            .iter()
            .try_for_each(|series| portal::has_evidence(series))
    })
    .await
}

/// Deletes the evidence from the drive, while that has too little room to take it again.
async fn evidence_waits_for_room(cluster: &Cluster, drive: &Drive) -> Result<()> {
    drive.disk.leave_free(400 << 20);
    fs::remove_dir_all(drive.series()?[0].join("evidence"))?;
    backup::until_alarm(cluster, "needs 512 MiB free").await?;
    drive.disk.leave_free(4 << 30);
    until_evidence_is_on(drive).await
}

/// The first machine is put back from a copy, and starts while the others are off.
async fn a_copy_waits_for_the_other_machines(cluster: &Cluster, drive: &Drive) -> Result<()> {
    let [first, others @ ..] = ["coordinator-1", "coordinator-2", "coordinator-3"];
    let goes_on = async || {
        cluster.takes_commands().await?;
        backup::flush(cluster, "pune").await
    };
    cluster.kill(first).await?;
    sh("cp -a coordinator-1 image", &cluster.plan.data)?;
    cluster.start_again(first).await?;
    goes_on().await?;
    cluster.kill(first).await?;
    // After this, each of the others has all that the backup has.
    cluster.takes_commands().await?;
    for name in others {
        cluster.kill(name).await?;
    }
    sh("rm -r coordinator-1; mv image coordinator-1", &cluster.plan.data)?;
    cluster.start_again(first).await?;
    until("the backup waits for the others", async || {
        let status = String::from_utf8(cluster.ctl_output(&["status"]).await?.stdout)?;
        ensure!(status.contains("newer than this machine's data"), "{status}");
        Ok(())
    })
    .await?;
    for name in others {
        cluster.start_again(name).await?;
    }
    goes_on().await?;
    let said = backup::described(cluster, drive.path()).await?;
    ensure!(!said.contains("WARNING"), "{said}");
    Ok(())
}

async fn decisions(cluster: &Cluster) -> Result<Vec<Value>> {
    let mut all = Vec::new();
    for part in ["editions", "orders", "publications"] {
        all.push(
            backup::get(cluster, &format!("/api/v1/exams/tet/{part}"))
                .await?
                .json::<Value>()
                .await?,
        );
    }
    ensure!(all.iter().all(|list| list[0].is_object()), "{all:?}");
    Ok(all)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_portal_and_a_centre_of_three_are_lost_and_nothing_needs_taking_back() -> Result<()> {
    let drive = Drive::mount()?;
    let mut cluster = Cluster::whole().districts(&["pune"]).start().await?;
    for index in [1, 3] {
        drive.follow(&cluster.plan.coordinator(index).data).await?;
    }
    let (sample, mut portal) = (Sample::closed(&cluster).await?, Portal::of(&cluster).await?);
    sample::publish(&cluster, "tet", "provisional").await?;
    sample::show(&cluster, "tet", 1, "--objections-until +1h").await?;
    portal::is_lost_during_a_round(&cluster, &mut portal, &sample).await?;

    until_evidence_is_on(&drive).await?;
    evidence_waits_for_room(&cluster, &drive).await?;
    // The restore must pass over the series that ends here.
    backup::coordinator(&format!(
        "backup --stop --data {}",
        cluster.plan.coordinator(3).data.display()
    ))
    .await?;
    sample::uphold(&cluster).await?;
    ctl(&cluster, "exam withhold tet 5 --reason Documents").await?;
    sample::publish(&cluster, "tet", "final").await?;
    sample::show(&cluster, "tet", 2, "").await?;
    let (decided, shown) = (decisions(&cluster).await?, portal::shown(&portal, &sample).await?);
    ensure!(shown.to_string().contains(sample::ANSWER));
    backup::until_current(&cluster).await?;
    ensure!(
        drive.files("full")?.len() == 1,
        "the exam must come from the changes"
    );

    portal::lose(&mut portal)?;
    care::restore(&mut cluster, &drive.path().to_string_lossy()).await?;
    ensure!(decisions(&cluster).await? == decided);
    let alarms = ctl(&cluster, "status").await?["alarms"].to_string();
    ensure!(
        !alarms.contains("take-back") && !alarms.contains("backup"),
        "{alarms}"
    );
    portal::evidence_opens(&cluster).await?;
    portal.join(&cluster, &[]).await?;
    portal::until_it_shows(&cluster, &portal, &sample, &shown).await?;

    let old = drive.series()?;
    let digests = || {
        old.iter()
            .map(|series| digest(series))
            .collect::<Result<Vec<_>>>()
    };
    let before = digests()?;
    drive.follow(&cluster.plan.coordinator(1).data).await?;
    ctl(&cluster, "exam reinstate tet 5 --reason Documents").await?;
    ensure!(sample::publish(&cluster, "tet", "correction --note Again").await? == 3);
    ctl(&cluster, "verify @tet-3 --previous @tet-2 --closing @tet-closing").await?;
    backup::until_current(&cluster).await?;
    ensure!(
        drive.series()?.len() == 3 && digests()? == before,
        "the restored centre must write a series of its own"
    );
    Box::pin(a_copy_waits_for_the_other_machines(&cluster, &drive)).await?;
    drop(cluster);
    let texts = ["Om Patil", "geography textbook", "encrypted backup"].map(String::from);
    let found = search::found_in(drive.path(), &texts)?;
    ensure!(
        found == ["encrypted backup"].into(),
        "only the README may be readable: {found:?}"
    );
    Ok(())
}

async fn only_a_second_copy_without_the_key_is_taken(cluster: &Cluster, drive: &Drive) -> Result<()> {
    let data = cluster.plan.coordinator(1).data;
    for (folder, why) in [
        (&*cluster.plan.data, "no second copy"),
        (Path::new("/dev/shm"), "lies in memory"),
        (&drive.path().join("none"), "connect the drive"),
    ] {
        staff::refused(
            backup::coordinator(&format!(
                "backup --follow {} --data {}",
                folder.display(),
                data.display()
            ))
            .await,
            why,
        )?;
    }
    let (key, copy) = (
        fs::read(cluster.plan.cluster_key())?,
        drive.path().join("cluster (1).key"),
    );
    fs::write(&copy, &key)?;
    staff::refused(drive.follow(&data).await, "key is on the same drive")?;
    fs::remove_file(&copy)?;
    staff::refused(backup::check(cluster, drive.path()).await, "no complete backup")?;
    drive.follow(&data).await?;
    until("the drive has replaced the backup on the own disk", async || {
        ensure!(
            fs::read_dir(data.join("backup/pariksha-backup"))?
                .next()
                .is_none()
        );
        Ok(())
    })
    .await?;
    fs::write(&copy, &key)?;
    backup::until_alarm(cluster, "key is on the same drive").await?;
    let metrics = backup::get(cluster, "/metrics").await?.text().await?;
    ensure!(
        metrics.contains("backup_failing{coordinator=\"1\"} 1") && metrics.contains("backup_lag_seconds{"),
        "{metrics}"
    );
    Ok(fs::remove_file(&copy)?)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_notices_damage_a_gap_and_an_older_data_folder() -> Result<()> {
    let drive = Drive::mount()?;
    let cluster = Cluster::builder().districts(&["pune"]).start().await?;
    only_a_second_copy_without_the_key_is_taken(&cluster, &drive).await?;
    let mishaps = mishaps::Mishaps {
        cluster: &cluster,
        drive: &drive,
    };
    mishaps.changes_are_damaged().await?;
    mishaps.the_log_has_a_gap().await?;
    mishaps.older_files_are_deleted().await?;
    mishaps.the_data_folder_is_put_back().await?;
    mishaps.the_backup_is_stopped().await
}
