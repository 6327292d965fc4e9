//! Partitions, loss and delay.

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
use serde_json::{Value, json};
use tests::{
    cluster::{Builder, Cluster, PATIENCE, PATIENT_PEERS, eventually, until},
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

    nodes_agree(&clients).await?;
    invigilator_hands_in(&crowd, &sides[0], &split_one).await?;
    oracle::all_is_delivered(&crowd.cluster).await?;
    oracle::close(&crowd.cluster, crowd.sitting).await?;
    centre_decides_nothing(&crowd, &clients, &split_one, items[1]).await?;
    judge_but(&crowd, memories, &split_one).await?;
    a_person_decides(&crowd).await
}

/// The reconciliation lists the question until a person picks one of its answers.
async fn a_person_decides(campaign: &Campaign) -> anyhow::Result<()> {
    let (cluster, sitting) = (&campaign.cluster, campaign.sitting.to_string());
    let is_undecided = async || {
        let report = cluster.ctl_output(&["sitting", "reconcile", &sitting]).await?;
        anyhow::Ok(String::from_utf8(report.stdout)?.contains("a person must decide"))
    };
    ensure!(is_undecided().await?, "the question is not listed");
    let case = &cluster.ctl(&["marks", "review", &sitting]).await?[0];
    let (candidate, item) = (case["candidate"].to_string(), case["item"].to_string());
    let answer = case["answers"][1]["id"]
        .as_str()
        .context("two answers are shown")?;
    let decide = [
        "marks", "decide", &sitting, &candidate, &item, "--answer", answer, "--reason", "moved",
    ];
    cluster.ctl(&decide).await?;
    ensure!(!is_undecided().await?, "the question is still listed");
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

/// Waits until both nodes hold the same merged attempt of the candidate who sat on both sides.
async fn nodes_agree(clients: &[(Client, ItemNo)]) -> anyhow::Result<()> {
    until("the merged attempt is the same at both nodes", async || {
        let mut seen = Vec::new();
        for (client, _) in clients {
            seen.push(without_deliveries(&client.attempt().await?["responses"]));
        }
        ensure!(seen[0] == seen[1] && seen[0][3].is_object(), "{seen:?}");
        Ok(())
    })
    .await
}

/// Ends an attempt from the hall page. The candidate's own hand-in would say which of two answers they meant.
async fn invigilator_hands_in(campaign: &Campaign, node: &str, who: &SignIn) -> anyhow::Result<()> {
    // A hall's code ends at midnight, so each try fetches it anew.
    until("the invigilator hands in", async || {
        let (http, sheet) = (crowd::patient_http("")?, ["hall", "sheet", "--day", "today"]);
        let form = json!({ "name": "Invigilator", "code": campaign.cluster.ctl(&sheet).await?[0]["code"] });
        let signed_in: Value = http
            .post(format!("{node}/hall/sign-in"))
            .json(&form)
            .send()
            .await?
            .json()
            .await?;
        let token = signed_in["token"]
            .as_str()
            .with_context(|| signed_in.to_string())?;
        let attempt = json!({ "sitting": campaign.sitting, "candidate": who.candidate });
        let reply = http
            .post(format!("{node}/hall/api/hand-in"))
            .bearer_auth(token)
            .json(&attempt)
            .send()
            .await?;
        ensure!(reply.status().is_success(), "{}", reply.text().await?);
        Ok(())
    })
    .await
}

/// The centre keeps what only one side answered, and lists the question that both answered without counting either.
async fn centre_decides_nothing(
    campaign: &Campaign,
    clients: &[(Client, ItemNo)],
    who: &SignIn,
    ambiguous: ItemNo,
) -> anyhow::Result<()> {
    let centre = central_attempt(campaign, who).await?;
    let is_answered = |item: ItemNo| {
        let mut responses = centre["responses"].as_array().into_iter().flatten();
        responses.any(|one| one["item"] == item.0 && !one["response"].is_null())
    };
    ensure!(clients.iter().all(|(_, item)| is_answered(*item)), "{centre}");
    ensure!(
        centre["under_review"] == json!([ambiguous]) && !is_answered(ambiguous),
        "{centre}"
    );
    Ok(())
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
