//! A school has passed its drill, and then its network is changed. Readiness must follow what the nodes' own doctor says.

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tests::cluster::{Cluster, until};

use super::{
    super::lab::Lab,
    Scene,
    school::{self, School},
};
use crate::staff::{ops, rows};

const FIREWALL: &str =
    "nft 'add table inet school; add chain inet school in { type filter hook input priority 0; }
    add rule inet school in iif lo accept; add rule inet school in tcp dport 8443 drop'";

/// Waits until the north lacks exactly these kinds of things, and Readiness says all of these words of it.
async fn north_lacks(cluster: &Cluster, gaps: &[&str], words: &[&str]) -> Result<()> {
    until(&format!("the north lacks {gaps:?}: {words:?}"), async || {
        let output = cluster.ctl_output(&["readiness", "--json"]).await?;
        let report: Value = serde_json::from_slice(&output.stdout)?;
        let mut sites = report["districts"][0]["sites"].as_array().into_iter().flatten();
        let missing = &sites.find(|site| site["venue"] == "North").context("no north")?["missing"];
        let (kinds, said) = (missing.as_object().context("a map")?.keys(), missing.to_string());
        ensure!(
            kinds.eq(gaps) && words.iter().all(|word| said.contains(word)),
            "{said}"
        );
        Ok(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_school_is_ready_only_while_its_doctor_says_so() -> Result<()> {
    let test = "offices::venues::readiness::a_school_is_ready_only_while_its_doctor_says_so";
    let Some(lab) = Lab::around(test).await? else {
        return Ok(());
    };
    let scene = Scene::opening("+72h").await?;
    let cluster = &scene.cluster;
    school::lead_to_centre(&lab, cluster).await?;
    let mut north = School::open(&lab, cluster, 1, "North", ["north-1", "north-2"]).await?;
    let first = &north.nodes[0];
    first.says("as-node drill", &["exit 0"]).await?;
    north_lacks(cluster, &[], &[]).await?;

    first.sh(FIREWALL).await?;
    north_lacks(cluster, &["other"], &["cannot open this exam server's exam page"]).await?;

    // Now no other node can try the port, and the node reads its own rules.
    first
        .sh("nft add rule inet school in ip saddr 10.1.0.12 drop")
        .await?;
    north_lacks(
        cluster,
        &["other"],
        &["confirms its copies", "the chain inet school in drops it"],
    )
    .await?;
    first
        .says("as-node doctor", &["FAULT firewall", "exit 1"])
        .await?;

    first.sh("nft flush ruleset").await?;
    first.renumber("v1-", "10.1.0.21/24").await?;
    first.sh("ip route add default via 10.1.0.1").await?;
    north_lacks(cluster, &["other"], &["10.1.0.11, which is not its address"]).await?;
    first
        .says("as-node move --public-url https://10.1.0.21:8443", &["exit 0"])
        .await?;
    north_lacks(cluster, &["drill"], &["an address has changed"]).await?;

    a_node_in_memory_starts_and_is_not_ready(&lab, cluster, &mut north).await
}

async fn a_node_in_memory_starts_and_is_not_ready(
    lab: &Lab,
    cluster: &Cluster,
    north: &mut School,
) -> Result<()> {
    north.add_machine(lab, "north-3").await?;
    let data = north.nodes[2].data.display().to_string();
    // As in a live system, the upper layer cannot be seen from inside.
    let overlay = format!(
        "mkdir {data} {data}.memory; cd {data}.memory; mount -t tmpfs tmpfs .; cd {data}.memory; mkdir lower upper work
         mount -t overlay overlay -o lowerdir=$PWD/lower,upperdir=$PWD/upper,workdir=$PWD/work {data}; cd /; umount -l {data}.memory"
    );
    if let Err(error) = north.nodes[2].sh(&overlay).await {
        println!("NOTICE: the rest is skipped, because no overlay can be mounted here: {error:#}");
        return Ok(());
    }
    let invited = ops(cluster, "node invite north-3 --district mumbai --venue North").await?;
    north
        .join(2, rows(&invited).next().context("an invitation")?)
        .await?;
    north.nodes[2]
        .says("as-node doctor", &["FAULT storage", "exit 1"])
        .await?;
    north_lacks(
        cluster,
        &["drill", "other"],
        &["without north-3", "keeps all changes in memory"],
    )
    .await
}
