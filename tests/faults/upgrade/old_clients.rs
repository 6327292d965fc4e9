//! The nodes and the `parikshactl` of format 2 beside a centre that has accounts and changes.

use std::sync::Arc;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tests::{
    binary::{Release, pariksha},
    cluster::{Cluster, PATIENCE},
    crowd::{self, Plan},
    exam::Exam,
    oracle,
};

use super::{Machines, TURNS};
use crate::campaign::BRISK;

/// What the old program is given after the exam, beside all that the exam and its oracle needed. `@` is the cluster's directory.
const OLD_COMMANDS: &str = "status; district add Latur; district list; node list; node token latur-1 --district Latur; coordinator list; \
    coordinator token; upgrade show; ca show; web list; incident list; incident seen; cluster show; log list; paper list; sitting list; \
    sitting lost; paper key correct 1v1 @/key.csv; result score 1; result versions 1; result analyse 1; result normalise --sittings 1; \
    result export 1; marks status 1; paper schedule 2v1 --at +1h; paper unschedule 2v1; \
    paper shares 2v1 --officers 3 --need 2 --out @/shares; officer list";

#[tokio::test(flavor = "multi_thread")]
async fn old_nodes_and_the_old_token_work_beside_the_new_centre() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let Some(released) = Release::Format2.unpack(folder.path())? else {
        return Ok(());
    };
    let cluster = &Cluster::whole().program(&released).start().await?;
    let (new, mut machines) = (
        Cluster::running_in(&cluster.plan.data).await?,
        Machines::new(cluster),
    );
    for names in &TURNS[..3] {
        machines.change(names, pariksha()).await?;
    }
    cluster.takes_commands().await?;
    let (exam, sign_ins) = (Arc::new(Exam::made(3)), crowd::enrol(cluster, 2).await?);
    let sitting = crowd::open_sitting(cluster, &exam, "60m").await?;
    crowd::import_paper(cluster, "second.csv", &Exam::made(4).csv).await?;
    crowd::wait_until_startable(cluster, &sign_ins, sitting).await?;
    let (early, late): (Vec<_>, Vec<_>) = sign_ins.iter().cloned().partition(|one| one.candidate.0 % 2 == 0);
    let mut memories = crowd::sit_all(cluster, &early, sitting, &exam, &BRISK).await?;
    for command in [
        "sitting change 1 --more-time 5m",
        "account add Asha --roles viewer",
        "audit list",
    ] {
        let refused = ctl(&new, command).await;
        ensure!(format!("{refused:?}").contains("upgrade finish"), "{refused:?}");
    }

    cluster.ctl_with_retry(&["upgrade", "finish"]).await?;
    let next = Plan {
        opens: "+24h",
        ..Plan::default()
    }
    .make(cluster, "1v1")
    .await?;
    let change = format!("sitting change {next} --paper 2v1 --districts pune");
    let preview = ctl(&new, &format!("{change} --dry-run")).await?.to_string();
    ensure!(
        preview.contains("nodes-too-old") && preview.contains("pune-1"),
        "{preview}"
    );
    ctl(&new, &change).await?;
    memories.extend(crowd::sit_all(cluster, &late, sitting, &exam, &BRISK).await?);
    println!("{}", oracle::judge(cluster, &exam, &memories, sitting).await?);
    the_old_program_does_what_it_did(cluster).await?;
    ctl(&new, "audit verify").await?;

    // An old node never sees the reserve, and follows once it is upgraded.
    let pune = sign_ins
        .iter()
        .find(|one| one.district == "pune")
        .context("somebody")?;
    let offers = async |ids: [u32; 2]| {
        crowd::until_shown(
            "its sittings",
            PATIENCE,
            &crowd::addresses(cluster, pune)[0],
            pune,
            |views| views.iter().map(|view| view.id.0).eq(ids),
        )
        .await
    };
    offers([1, 2]).await?;
    machines.change(&["pune-1"], pariksha()).await?;
    offers([1, 3]).await
}

async fn the_old_program_does_what_it_did(cluster: &Cluster) -> Result<()> {
    cluster.file("key.csv", "item,key\n1,A\n")?;
    for command in OLD_COMMANDS.split("; ") {
        ctl(cluster, command).await?;
    }
    for name in ["Asha", "Balu"] {
        cluster.file(
            name,
            ctl(cluster, &format!("officer add {name}")).await?[1]["token"]
                .as_str()
                .context("a token")?,
        )?;
    }
    for (name, is_done) in [("Asha", false), ("Balu", true)] {
        ensure!(
            ctl(cluster, &format!("paper release 2v1 --officer-token @/{name}")).await?["done"] == is_done
        );
    }
    Ok(())
}

/// Null for a command that prints no JSON.
async fn ctl(cluster: &Cluster, command: &str) -> Result<Value> {
    let command = command.replace('@', &cluster.plan.data.to_string_lossy());
    let output = cluster
        .ctl_output(&command.split(' ').collect::<Vec<_>>())
        .await?;
    ensure!(
        output.status.success(),
        "{command}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(serde_json::from_slice(&output.stdout).unwrap_or_default())
}
