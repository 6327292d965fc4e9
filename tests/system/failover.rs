//! One of Mumbai's two nodes is killed under load: its candidates continue at the other with every acknowledged answer,
//! without signing in again.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use local::{
    demo::relay::Line,
    teacher::{Client, Given},
};
use protocol::{
    ids::{ItemNo, OptionId},
    outline::ResponseKind,
    response::Response,
};
use tests::{
    cluster::Cluster,
    crowd::{self, RETRY_LIMIT},
    exam::Exam,
    oracle, speed,
};
use tokio::{
    sync::{mpsc, watch},
    time::Instant,
};

/// Until the last candidate has an answer confirmed by the other node.
const PROMISED: Duration = Duration::from_secs(5);

const CANDIDATES: usize = 40;
const ITEMS: usize = 30;

#[tokio::test(flavor = "multi_thread")]
async fn the_candidates_of_a_killed_node_go_on_at_the_other_without_signing_in() -> anyhow::Result<()> {
    let cluster = Cluster::start().await?;
    // The node that will die must not confirm alone when its peer stalls. The one that is timed keeps the defaults.
    let settings = cluster.path("mumbai-1/node.toml");
    let patient =
        "\n[answer_log]\npeer_wait_ms = 8000\n[peers]\nunconfirmed_max_ms = 8000\nsilence_max_ms = 8000\n";
    cluster.kill("mumbai-1").await?;
    std::fs::write(&settings, std::fs::read_to_string(&settings)? + patient)?;
    cluster.start_again("mumbai-1").await?;
    cluster.has_durability("mumbai", "district").await?;
    let exam = Arc::new(Exam::made(ITEMS));
    let sign_ins = crowd::enrol(&cluster, CANDIDATES).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let urls: Vec<String> = cluster
        .nodes_of("mumbai")
        .iter()
        .map(|node| format!("http://localhost:{}", node.plain.port()))
        .collect();
    let (ready, mut is_ready) = mpsc::channel(CANDIDATES);
    let (killed, was_killed) = watch::channel(None);
    let mut candidates = tokio::task::JoinSet::new();
    for sign_in in &sign_ins {
        let mut client = crowd::client(urls.clone(), sign_in)?;
        let (ready, was_killed, exam) = (ready.clone(), was_killed.clone(), Arc::clone(&exam));
        candidates.spawn(async move {
            client.sign_in_with_retry(RETRY_LIMIT).await?;
            let started = client.start_with_retry(sitting, RETRY_LIMIT).await?;
            let order = started.order.iter().map(|place| place.item);
            let items: Vec<ItemNo> = order.filter(|item| is_choice(&exam, *item)).collect();
            sit_through(&mut client, &items, started.next_seq, &ready, was_killed).await
        });
    }
    drop(ready);
    for _ in 0..CANDIDATES {
        is_ready
            .recv()
            .await
            .context("a candidate gave up before the kill")?;
    }
    cluster.kill("mumbai-1").await?;
    killed.send_replace(Some(Instant::now()));
    let mut longest = Duration::ZERO;
    let mut acknowledged = 0;
    while let Some(ended) = candidates.join_next().await {
        let (took, count) = ended??;
        longest = longest.max(took);
        acknowledged += count;
    }
    println!("failover: {CANDIDATES} candidates, {acknowledged} acknowledged answers all there");
    speed::promised("the last candidate went on", longest, PROMISED)
}

fn is_choice(exam: &Exam, item: ItemNo) -> bool {
    matches!(exam.items[&item].kind, ResponseKind::Choice { options } if options >= 4)
}

/// Answers steadily; says when it is well under way; after the kill, how long it took until the other node acknowledged
/// the next answer, and how many acknowledged answers that node holds.
async fn sit_through(
    client: &mut Client,
    items: &[ItemNo],
    first_seq: u32,
    ready: &mpsc::Sender<()>,
    was_killed: watch::Receiver<Option<Instant>>,
) -> anyhow::Result<(Duration, usize)> {
    let first_node = client.node().to_owned();
    for (seq, item) in (first_seq..).zip(items.iter().cycle()) {
        let given = Given {
            item: *item,
            seq,
            response: Some(Response::Choice(OptionId(1 + (seq % 4) as u8))),
            marked: false,
        };
        let saved = client.save_with_retry(&[given], RETRY_LIMIT).await?;
        ensure!(saved.refused.is_empty(), "{saved:?}");
        let killed = *was_killed.borrow();
        if let Some(killed) = killed
            && client.node() != first_node
        {
            holds_all(client).await?;
            return Ok((killed.elapsed(), client.memory.acknowledged.len()));
        }
        if seq - first_seq == 5 {
            ready.send(()).await?;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    anyhow::bail!("the items never end")
}

/// The node holds exactly what was acknowledged.
async fn holds_all(client: &Client) -> anyhow::Result<()> {
    let attempt = client.attempt().await?;
    let held: Vec<Given> = serde_json::from_value(attempt["responses"].clone())?;
    let held: BTreeMap<ItemNo, Given> = held.into_iter().map(|given| (given.item, given)).collect();
    ensure!(
        held == client.memory.standing,
        "candidate {}: the other node holds {held:?}, acknowledged was {:?}",
        client.memory.candidate,
        client.memory.standing
    );
    Ok(())
}

/// Without the attempt's token, that node would give an earlier epoch, and the old answer would win once the nodes meet.
#[tokio::test(flavor = "multi_thread")]
async fn a_change_counts_at_a_node_that_missed_the_last_move() -> anyhow::Result<()> {
    let (cluster, exam) = (Cluster::start().await?, Exam::made(ITEMS));
    let sign_ins = crowd::register(&cluster, crowd::EXAM, "number,name,district\n2,Asha,mumbai\n").await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let mut client = crowd::client(crowd::addresses(&cluster, &sign_ins[0]), &sign_ins[0])?;
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    client.start_with_retry(sitting, RETRY_LIMIT).await?;
    cluster.has_durability("mumbai", "district").await?;
    cluster.peers("mumbai", Line::Cut).await?;
    client.fail_over();
    client.start_with_retry(sitting, RETRY_LIMIT).await?;
    let item = *exam
        .items
        .keys()
        .find(|item| is_choice(&exam, **item))
        .context("a choice")?;
    let choose = |option: u8| {
        [Given {
            item,
            seq: option.into(),
            response: Some(Response::Choice(OptionId(option))),
            marked: false,
        }]
    };
    client.save_with_retry(&choose(1), RETRY_LIMIT).await?;
    cluster.kill("mumbai-2").await?;
    client.save_with_retry(&choose(2), RETRY_LIMIT).await?;
    cluster.start_again("mumbai-2").await?;
    cluster.peers("mumbai", Line::Whole).await?;
    cluster.has_durability("mumbai", "district").await?;
    client.submit_with_retry(&"1".repeat(32), 5).await?;
    oracle::judge(
        &cluster,
        &exam,
        &[(sign_ins[0].candidate, client.memory)].into(),
        sitting,
    )
    .await?;
    Ok(())
}
