//! The whole path: from a published paper to results, through a WAN cut, a killed node and a killed leader.

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use anyhow::Context;
use local::{
    demo::relay::Line,
    teacher::{Acknowledged, Given},
};
use protocol::ids::Sequence;
use tests::{
    cluster::{Cluster, eventually},
    crowd::{self, Memories, Pace, Progress, SignIn},
    exam::Exam,
    oracle,
};

use crate::staff::refused;

const PER_DISTRICT: usize = 60;
const ITEMS: usize = 100;
const CHANGE_PERCENT: usize = 20;

/// Cut off since before anybody signs in: paper and key are there beforehand.
const CUT_FROM_THE_BEGINNING: &str = "nashik";

#[tokio::test(flavor = "multi_thread")]
async fn whole_path() -> anyhow::Result<()> {
    let seed: u64 = std::env::var("PARIKSHA_SEED")
        .ok()
        .and_then(|text| text.parse().ok())
        .unwrap_or_else(rand::random);
    println!("seed {seed} (PARIKSHA_SEED={seed} repeats the candidates' choices)");
    let cluster = Cluster::whole().start().await?;
    let exam = Arc::new(Exam::of_real_items(ITEMS)?);
    let sign_ins = crowd::enrol(&cluster, PER_DISTRICT).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "90m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    cluster.wan(CUT_FROM_THE_BEGINNING, Line::Cut).await?;

    let progress = Arc::new(Progress::default());
    let pace = Pace {
        arrive_within: Duration::from_secs(5),
        think_at_most: Duration::from_millis(900),
        change_percent: CHANGE_PERCENT,
    };
    let mut candidates = tokio::task::JoinSet::new();
    for sign_in in sign_ins.clone() {
        let client = crowd::client(crowd::addresses(&cluster, &sign_in), &sign_in)?;
        let seed = seed ^ u64::from(sign_in.candidate.0);
        let sat = crowd::sit(
            client,
            sitting,
            Arc::clone(&exam),
            pace.clone(),
            seed,
            Arc::clone(&progress),
        );
        candidates.spawn(async move { (sign_in.candidate, sat.await) });
    }
    let expected = (sign_ins.len() * ITEMS * (100 + CHANGE_PERCENT) / 100) as u64;
    disturb(&cluster, &progress, expected).await?;

    let mut memories = Memories::new();
    while let Some(ended) = candidates.join_next().await {
        let (candidate, sat) = ended?;
        memories.insert(
            candidate,
            sat.with_context(|| format!("candidate {candidate} could not sit the exam"))?,
        );
    }
    judge(&cluster, &exam, &memories, sitting, &sign_ins).await
}

/// Cuts, kills and heals while the candidates sit.
async fn disturb(cluster: &Cluster, progress: &Progress, expected: u64) -> anyhow::Result<()> {
    reached(progress, expected, 25).await?;
    cluster.wan("all", Line::Cut).await?;
    println!("25 %: the WAN of every district is cut");
    reached(progress, expected, 35).await?;
    cluster.kill("mumbai-1").await?;
    println!("35 %: mumbai-1 is killed");
    reached(progress, expected, 45).await?;
    cluster.start_again("mumbai-1").await?;
    let leader = cluster.leader().await?;
    cluster.kill(&leader).await?;
    println!("45 %: mumbai-1 is back, the leader {leader} is killed");
    reached(progress, expected, 60).await?;
    cluster.wan("all", Line::Whole).await?;
    println!("60 %: the WAN is whole again, two coordinators take what waited");
    reached(progress, expected, 75).await?;
    cluster.start_again(&leader).await?;
    println!("75 %: {leader} is back");
    Ok(())
}

async fn reached(progress: &Progress, expected: u64, percent: u64) -> anyhow::Result<()> {
    eventually(
        &format!("{percent} % of the answers"),
        Duration::from_mins(4),
        || async {
            let now = progress.acknowledged.load(Ordering::Relaxed);
            if now * 100 >= expected * percent {
                Ok(())
            } else {
                Err(format!("{now} of {expected}"))
            }
        },
    )
    .await
}

async fn judge(
    cluster: &Cluster,
    exam: &Exam,
    memories: &Memories,
    sitting: protocol::ids::SittingId,
    sign_ins: &[SignIn],
) -> anyhow::Result<()> {
    assert_eq!(memories.len(), sign_ins.len());
    let counts = oracle::judge(cluster, exam, memories, sitting).await?;
    let report = oracle::report_balances(cluster, sitting).await?;
    let told: usize = memories.values().map(|memory| memory.acknowledged.len()).sum();
    let district = memories
        .values()
        .flat_map(|memory| &memory.acknowledged)
        .filter(|one| one.durability == "district")
        .count();
    println!("paper: {}", exam.source);
    println!("{counts}; {told} acknowledgements, {district} of them by two nodes");
    println!("{report}");
    the_oracle_sees_faults(cluster, exam, memories, sitting).await
}

/// Makes the clients' memories differ from the closed exam, as they would if the centre had dropped or doubled an answer.
async fn the_oracle_sees_faults(
    cluster: &Cluster,
    exam: &Exam,
    memories: &Memories,
    sitting: protocol::ids::SittingId,
) -> anyhow::Result<()> {
    let mut logs = oracle::central_logs(cluster).await?;
    let (candidate, memory) = memories.first_key_value().context("somebody sat")?;
    let [first, second, ..] = &memory.acknowledged[..] else {
        anyhow::bail!("candidate {candidate} gave too few answers")
    };

    let mut shared_place = memories.clone();
    let doubled = Acknowledged {
        given: second.given.clone(),
        ..first.clone()
    };
    shared_place
        .get_mut(candidate)
        .context("they sat")?
        .acknowledged
        .push(doubled);
    assert_eq!(oracle::look_up(&shared_place, sitting, &logs).twice.len(), 1);

    let log = logs.get_mut(&first.log).context("the centre has the log")?;
    log.records.remove(&Sequence(first.sequence));
    assert_eq!(oracle::look_up(memories, sitting, &logs).lost.len(), 1);

    // The result has one right answer's marks more than these memories give.
    let mut one_less = memories.clone();
    let is_right = |given: &Given| given.response.as_ref() == Some(&exam.items[&given.item].right);
    let standing = &mut one_less.get_mut(candidate).context("they sat")?.standing;
    let right = standing
        .values()
        .find(|given| is_right(given))
        .context("no answer is right")?
        .item;
    standing.remove(&right);
    refused(
        oracle::scores_are_right(cluster, exam, &one_less, sitting).await,
        "right is",
    )?;
    refused(
        oracle::merged_attempts_are_what_was_told(cluster, &one_less, sitting).await,
        "differs",
    )
}
