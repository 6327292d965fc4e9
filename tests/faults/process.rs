//! Killed and stopped processes.

use std::time::Duration;

use anyhow::{Context, ensure};
use rand::{RngExt, seq::IndexedRandom};
use rustix::process::Signal;
use tests::{cluster::Cluster, is_full};

use crate::campaign::{Campaign, runs};

/// Kills in one cluster: each kill leaves a life of the log behind, as in a node's real years.
const KILLS_IN_ONE_CLUSTER: usize = 50;

#[tokio::test(flavor = "multi_thread")]
async fn kill_nine() -> anyhow::Result<()> {
    let mut left = runs(12, 50);
    while left > 0 {
        let kills = left.min(KILLS_IN_ONE_CLUSTER);
        kill_in_one_cluster(kills).await?;
        left -= kills;
    }
    Ok(())
}

async fn kill_in_one_cluster(kills: usize) -> anyhow::Result<()> {
    let campaign = Campaign::start("kill_nine", Cluster::whole(), 6, 40).await?;
    let mut random = campaign.random();
    let names: Vec<String> = campaign
        .cluster
        .plan
        .nodes()
        .into_iter()
        .map(|n| n.name)
        .collect();
    let sitting = campaign.sit();
    campaign.answers_more(1).await?;
    for _ in 0..kills {
        tokio::time::sleep(Duration::from_millis(random.random_range(50..700))).await;
        let name = names.choose(&mut random).context("there are nodes")?;
        campaign.cluster.kill(name).await?;
        tokio::time::sleep(Duration::from_millis(random.random_range(0..200))).await;
        campaign.cluster.start_again(name).await?;
    }
    campaign.answers_more(4).await?;
    let memories = campaign.finish(sitting).await?;
    let lacking: Vec<_> = memories.values().flat_map(|memory| &memory.lacking).collect();
    let by_two = lacking.iter().find(|told| told.durability == "district");
    ensure!(
        by_two.is_none(),
        "a node served without what two nodes had: {by_two:?}"
    );
    let more = format!(", sent again to a peer that lacked them {}", lacking.len());
    campaign.judge(&memories, kills, &more).await
}

#[tokio::test(flavor = "multi_thread")]
async fn stop_and_continue() -> anyhow::Result<()> {
    // Longer than a candidate waits for an answer, a node for the centre, and a coordinator for its leader.
    let stop = Duration::from_secs(if is_full() { 10 } else { 6 });
    let campaign = Campaign::start("stop_and_continue", Cluster::whole(), 4, 30).await?;
    let sitting = campaign.sit();
    campaign.answers_more(4).await?;
    let leader = campaign.cluster.leader().await?;
    for name in ["mumbai-1", leader.as_str()] {
        campaign.cluster.signal(name, Signal::STOP).await?;
        tokio::time::sleep(stop).await;
        campaign.cluster.signal(name, Signal::CONT).await?;
        campaign.answers_more(4).await?;
    }
    let memories = campaign.finish(sitting).await?;
    campaign.judge(&memories, 2, "").await
}
