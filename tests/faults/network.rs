//! Partitions, loss and delay.

use std::collections::BTreeSet;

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
use serde_json::Value;
use tests::{
    cluster::{Builder, Cluster, PATIENCE, PATIENT_PEERS, eventually},
    crowd::{self, RETRY_LIMIT, SignIn},
    is_full, oracle,
};

use crate::campaign::{Campaign, durabilities, runs, two_districts};

/// How many answers each candidate gives while a line is spoiled.
fn answers() -> usize {
    if is_full() { 80 } else { 16 }
}

/// A node whose line fails tries each coordinator in turn.
fn machines() -> Builder<'static> {
    two_districts().coordinators(3)
}

#[tokio::test(flavor = "multi_thread")]
async fn one_way_loss() -> anyhow::Result<()> {
    let rounds = runs(1, 3);
    let campaign = Campaign::start("one_way_loss", machines(), 6, 30).await?;
    let sitting = campaign.sit();
    campaign.answers_more(1).await?;
    for _ in 0..rounds {
        for line in [Line::Deaf, Line::Mute] {
            campaign.cluster.wan("all", line).await?;
            campaign.cluster.peers("mumbai", line).await?;
            every_node_sees_its_wan(&campaign, "cut").await?;
            campaign.cluster.wan("all", Line::Whole).await?;
            campaign.cluster.peers("mumbai", Line::Whole).await?;
            every_node_sees_its_wan(&campaign, "connected").await?;
        }
    }
    let memories = campaign.finish(sitting).await?;
    campaign.judge(&memories, rounds * 2, "").await
}

async fn every_node_sees_its_wan(campaign: &Campaign, state: &str) -> anyhow::Result<()> {
    for node in campaign.cluster.plan.nodes() {
        let what = format!("{} sees its WAN {state}", node.name);
        eventually(&what, PATIENCE, || async {
            let status = campaign.cluster.node_status(&node).await;
            let wan = status.map_err(|error| error.to_string())?["wan"].clone();
            if wan["state"] == state {
                Ok(())
            } else {
                Err(wan.to_string())
            }
        })
        .await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn loss_30_percent() -> anyhow::Result<()> {
    spoiled_for_the_whole_exam("loss_30_percent", Line::Loss(30)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn delay_800_ms() -> anyhow::Result<()> {
    spoiled_for_the_whole_exam("delay_800_ms", Line::Delay(800)).await
}

async fn spoiled_for_the_whole_exam(name: &'static str, line: Line) -> anyhow::Result<()> {
    let campaign = Campaign::start(name, machines(), 6, 30).await?;
    campaign.cluster.wan("all", line).await?;
    campaign.cluster.peers("mumbai", line).await?;
    // It must make its link anew on such a line.
    campaign.cluster.kill("pune-1").await?;
    campaign.cluster.start_again("pune-1").await?;
    let sitting = campaign.sit();
    campaign.answers_more(answers()).await?;
    let memories = campaign.finish(sitting).await?;
    // Delivered while the line is as it is: it is slow, not gone.
    oracle::all_is_delivered(&campaign.cluster).await?;
    let spoiled = durabilities(&memories).get("node").copied().unwrap_or(0);
    campaign.cluster.wan("all", Line::Whole).await?;
    campaign.cluster.peers("mumbai", Line::Whole).await?;
    campaign
        .judge(&memories, 1, &format!(", by one node {spoiled}"))
        .await
}

#[tokio::test(flavor = "multi_thread")]
async fn wan_cut_for_the_whole_exam() -> anyhow::Result<()> {
    let campaign = Campaign::start("wan_cut_for_the_whole_exam", machines(), 8, 30).await?;
    campaign.cluster.wan("all", Line::Cut).await?;
    let sitting = campaign.sit();
    campaign.answers_more(answers()).await?;
    let memories = campaign.finish(sitting).await?;
    campaign.cluster.wan("all", Line::Whole).await?;
    campaign.judge(&memories, 1, "").await
}

/// Both nodes of a district that was split keep accepting. What one device gave at its node stands; where two devices
/// that took the same attempt over, each on its own side, gave different answers in the same place, nothing is decided:
/// everybody says the same, and the item is listed for a person.
#[tokio::test(flavor = "multi_thread")]
async fn peer_partition() -> anyhow::Result<()> {
    let machines = Cluster::builder().settings(&PATIENT_PEERS);
    let campaign = Campaign::start("peer_partition", machines, 8, 30).await?;
    campaign.cluster.has_durability("mumbai", "district").await?;
    let sides = sides(&campaign)?;
    // The first sits at both sides of the split; the others are the crowd.
    let split_one = campaign
        .sign_ins
        .first()
        .context("mumbai has candidates")?
        .clone();
    let mut first = crowd::client(sides.to_vec(), &split_one)?;
    first.sign_in_with_retry(RETRY_LIMIT).await?;
    let started = first.start_with_retry(campaign.sitting, RETRY_LIMIT).await?;
    let is_choice = |item: &ItemNo| matches!(campaign.exam.items[item].kind, ResponseKind::Choice { options } if options >= 3);
    let order = started.order.iter().map(|place| place.item);
    let items: Vec<ItemNo> = order.filter(is_choice).collect();
    let before = choice(items[0], started.next_seq, 1);
    let saved = first.save_with_retry(&[before], RETRY_LIMIT).await?;
    ensure!(saved.durability == "district", "{saved:?}");

    campaign.cluster.peers("mumbai", Line::Cut).await?;
    campaign.cluster.has_durability("mumbai", "node").await?;
    let crowd = Campaign {
        sign_ins: campaign
            .sign_ins
            .iter()
            .filter(|one| one.candidate != split_one.candidate)
            .cloned()
            .collect(),
        ..campaign
    };
    let sitting = crowd.sit();
    let mut clients = Vec::new();
    for ((side, node), option) in sides.iter().zip(crowd.cluster.nodes_of("mumbai")).zip([2, 3]) {
        let mut client = crowd::client(vec![side.clone()], &split_one)?;
        client.sign_in_with_retry(RETRY_LIMIT).await?;
        crowd.cluster.unlock(&node, split_one.candidate).await?;
        let moved = client.take_over(crowd.sitting).await?;
        // The same place, another content; and an item that only this side answers.
        let only_here = items[usize::from(option)];
        let given = [
            choice(items[1], moved.next_seq, option),
            choice(only_here, moved.next_seq + u32::from(option), option),
        ];
        let saved = client.save_with_retry(&given, RETRY_LIMIT).await?;
        ensure!(
            saved.refused.is_empty() && saved.durability == "node",
            "{saved:?}"
        );
        clients.push((client, only_here));
    }
    crowd.answers_more(answers() / 2).await?;
    let memories = crowd.finish(sitting).await?;
    crowd.cluster.peers("mumbai", Line::Whole).await?;

    let ambiguous = BTreeSet::from([items[1]]);
    same_everywhere(&crowd, &clients, &split_one, &ambiguous).await?;
    let review = crowd
        .cluster
        .ctl_output(&["sitting", "reconcile", &crowd.sitting.to_string()])
        .await?;
    let review = String::from_utf8_lossy(&review.stdout).into_owned();
    ensure!(
        review.contains("a person must decide"),
        "the item is not listed: {review}"
    );
    judge_but(&crowd, memories, &split_one).await?;
    a_person_decides(&crowd).await
}

/// The decision makes the scores out of date. `--json` does not hide that, and the advice keeps counting late answers.
async fn a_person_decides(campaign: &Campaign) -> anyhow::Result<()> {
    let (cluster, sitting) = (&campaign.cluster, campaign.sitting.to_string());
    let score = ["result", "score", &sitting, "--count-late"];
    ensure!(cluster.ctl(&score).await?["under_review"] == 1);
    let case = &cluster.ctl(&["marks", "review", &sitting]).await?[0];
    let (candidate, item) = (case["candidate"].to_string(), case["item"].to_string());
    let answer = case["answers"][1]["id"]
        .as_str()
        .context("two answers are shown")?;
    let decide = [
        "marks", "decide", &sitting, &candidate, &item, "--answer", answer, "--reason", "moved",
    ];
    cluster.ctl(&decide).await?;
    for command in [
        &["export"][..],
        &["analyse"],
        &["versions"],
        &["normalise", "--sittings"],
    ] {
        let output = cluster
            .ctl_output(&[&["result"], command, &[&sitting]].concat())
            .await?;
        let warned = String::from_utf8_lossy(&output.stderr);
        ensure!(
            output.status.success() && warned.contains("out of date") && warned.contains(&score.join(" ")),
            "result {command:?}: {warned}"
        );
    }
    ensure!(cluster.ctl(&score).await?["under_review"] == 0);
    Ok(())
}

/// Mumbai's two nodes.
fn sides(campaign: &Campaign) -> anyhow::Result<[String; 2]> {
    let nodes = campaign.cluster.nodes_of("mumbai");
    let urls: Vec<String> = nodes
        .iter()
        .map(|node| format!("http://localhost:{}", node.plain.port()))
        .collect();
    urls.try_into().ok().context("mumbai has two nodes")
}

fn choice(item: ItemNo, seq: u32, option: u8) -> Given {
    Given {
        item,
        seq,
        response: Some(Response::Choice(OptionId(option))),
        marked: false,
    }
}

/// Both nodes and the centre hold the same merged attempt of the candidate who sat on both sides.
async fn same_everywhere(
    campaign: &Campaign,
    clients: &[(Client, ItemNo)],
    who: &SignIn,
    ambiguous: &BTreeSet<ItemNo>,
) -> anyhow::Result<()> {
    eventually("the merged attempt is the same everywhere", PATIENCE, || async {
        let mut seen = Vec::new();
        for (client, _) in clients {
            let attempt = client.attempt().await.map_err(|error| error.to_string())?;
            seen.push(without_deliveries(&attempt["responses"]));
        }
        let centre = central_attempt(campaign, who)
            .await
            .map_err(|error| format!("{error:#}"))?;
        let review: BTreeSet<ItemNo> =
            serde_json::from_value(centre["under_review"].clone()).map_err(|error| error.to_string())?;
        let answered: Vec<&Value> = centre["responses"]
            .as_array()
            .into_iter()
            .flatten()
            .filter(|one| !one["response"].is_null())
            .map(|one| &one["item"])
            .collect();
        let both_kept = clients
            .iter()
            .all(|(_, item)| answered.contains(&&Value::from(item.0)));
        // Nobody has decided: not the centre either.
        let undecided = ambiguous
            .iter()
            .all(|item| !answered.contains(&&Value::from(item.0)));
        if seen.iter().all(|one| *one == seen[0]) && review == *ambiguous && both_kept && undecided {
            Ok(())
        } else {
            Err(format!("nodes: {seen:?}\ncentre: {centre}"))
        }
    })
    .await
}

/// What a node holds, without what it has heard of the centre: of two answers in one place it shows one, which may be the other
/// node's to deliver.
fn without_deliveries(responses: &Value) -> Value {
    let mut responses = responses.clone();
    for response in responses.as_array_mut().into_iter().flatten() {
        if let Some(members) = response.as_object_mut() {
            members.remove("delivered");
        }
    }
    responses
}

async fn central_attempt(campaign: &Campaign, who: &SignIn) -> anyhow::Result<Value> {
    let output = campaign
        .cluster
        .ctl_output(&["attempt", "list", &campaign.sitting.to_string()])
        .await?;
    for line in output
        .stdout
        .split(|byte| *byte == b'\n')
        .filter(|line| !line.is_empty())
    {
        let attempt: Value = serde_json::from_slice(line)?;
        if attempt["candidate"] == serde_json::to_value(who.candidate)? {
            return Ok(attempt);
        }
    }
    Ok(Value::Null)
}

/// The oracle for everybody but the one whose attempt a person must decide.
async fn judge_but(campaign: &Campaign, memories: crowd::Memories, split_one: &SignIn) -> anyhow::Result<()> {
    let counts = oracle::acknowledged_is_there(&campaign.cluster, &memories, campaign.sitting).await?;
    for (candidate, memory) in &memories {
        let sign_in = SignIn {
            candidate: *candidate,
            ..split_one.clone()
        };
        let merged = central_attempt(campaign, &sign_in).await?;
        ensure!(
            merged["digest"] == serde_json::to_value(memory.digest())?,
            "candidate {candidate}: {merged}"
        );
    }
    println!(
        "peer_partition: runs 1, {counts}, digests compared {}, under review 1, {:?}",
        memories.len(),
        durabilities(&memories)
    );
    Ok(())
}
