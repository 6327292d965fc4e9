//! Only a founding gives a cluster the one officer who approves alone.

use std::fs;

use anyhow::{Result, ensure};
use tests::{
    binary::Release,
    cluster::{Cluster, until},
};

/// What `init --one-pc` leaves for the coordinator's first start.
const FOUNDING_FILES: [&str; 2] = ["founding.bin", "founding-one-pc"];

#[tokio::test(flavor = "multi_thread")]
async fn a_released_cluster_keeps_its_two_officers_though_it_is_given_the_founding_files_of_one_pc()
-> Result<()> {
    let Some(archive) = Release::Newest.data()? else {
        return Ok(());
    };
    let mut cluster = Cluster::whole().released_data(&archive).start().await?;
    cluster.ctl_with_retry(&["upgrade", "finish"]).await?;
    crate::older_ways::an_unscored_sitting_is_adopted(&cluster).await?;
    let served = cluster.local(&["serve", "--address", "127.0.0.2"]).await?;
    let said = String::from_utf8_lossy(&served.stderr);
    assert!(said.contains("Give a new or empty folder"), "{said}");

    let other = cluster.path("other");
    let init = "as-coordinator init --one-pc --cluster College --link-address 127.0.0.2:7400 --ops-address 127.0.0.2:7500";
    let mut command = tokio::process::Command::new(tests::binary::pariksha());
    command.args(init.split(' ')).arg("--data").arg(&other);
    let made = command
        .arg("--cluster-key")
        .arg(cluster.path("other.key"))
        .output()
        .await?;
    ensure!(made.status.success(), "{made:?}");
    let founder = cluster.plan.coordinator(1).data;
    cluster
        .restart_after(|_| {
            for name in FOUNDING_FILES {
                fs::copy(other.join(name), founder.join(name))?;
            }
            Ok(())
        })
        .await?;
    until("the coordinator has acted on the files", async || {
        ensure!(FOUNDING_FILES.iter().all(|name| !founder.join(name).exists()));
        Ok(())
    })
    .await?;

    let installation = cluster.ctl(&["clock", "show"]).await?;
    assert_eq!(
        [&installation["one_pc"], &installation["approves_alone"]],
        [false, false]
    );
    let alone = cluster
        .ctl_output(&["paper", "withdraw", "1v1", "--reason", "alone"])
        .await?;
    let said = String::from_utf8_lossy(&alone.stderr);
    assert!(!alone.status.success() && said.contains("officer"), "{said}");
    Ok(())
}
