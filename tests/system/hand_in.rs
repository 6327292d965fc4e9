//! What a candidate handed in is what counts: whatever is saved afterwards, at whichever node, and whichever device was out of
//! reach then.

use anyhow::{Context, ensure};
use local::{
    demo::relay::Line,
    teacher::{Client, Given, Memory},
};
use protocol::{
    ids::{ItemNo, OptionId, SittingId},
    response::Response,
};
use serde_json::Value;
use tests::{
    cluster::{Cluster, PATIENT_PEERS},
    crowd::{self, Memories, SignIn},
    exam::Exam,
    oracle,
};

/// Items of the paper that are answered by one option of four; the third is right.
const FIRST: ItemNo = ItemNo(1);
const SECOND: ItemNo = ItemNo(4);
const THIRD: ItemNo = ItemNo(7);
const RIGHT: u8 = 3;
const WRONG: u8 = 1;

/// A district of two nodes that will not hear each other, and a sitting that is open.
struct Hall {
    cluster: Cluster,
    sitting: SittingId,
    sides: [String; 2],
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_handed_in_is_scored_whatever_is_saved_afterwards() -> anyhow::Result<()> {
    let cluster = Cluster::builder()
        .districts(&["mumbai", "pune"])
        .settings(&PATIENT_PEERS)
        .start()
        .await?;
    let exam = Exam::made(7);
    let list = "number,name,district\n1,Asha,mumbai\n2,Ravi,mumbai\n";
    let sign_ins = crowd::register(&cluster, crowd::EXAM, list).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, "60m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    cluster.has_durability("mumbai", "district").await?;
    let urls = address_of(&cluster, "mumbai");
    let sides = urls.try_into().ok().context("mumbai has two nodes")?;
    let hall = Hall {
        cluster,
        sitting,
        sides,
    };
    let (one, other) = (&sign_ins[0], &sign_ins[1]);
    let mut changes = hall.begins(one).await?;
    let mut moves = hall.begins(other).await?;
    nobody_saves_in_another_district(&hall.cluster, &changes).await?;

    hall.cluster.peers("mumbai", Line::Cut).await?;
    hall.cluster.has_durability("mumbai", "node").await?;
    let handed_in = hall.changes_after_handing_in(one, &mut changes).await?;
    let merged = hall.hands_in_elsewhere(other, &mut moves).await?;
    hall.cluster.peers("mumbai", Line::Whole).await?;

    let memories = Memories::from([handed_in, merged].map(|memory| (memory.candidate, memory)));
    let counts = oracle::acknowledged_is_there(&hall.cluster, &memories, sitting).await?;
    oracle::close(&hall.cluster, sitting).await?;
    oracle::merged_attempts_are_what_was_told(&hall.cluster, &memories, sitting).await?;
    oracle::scores_are_right(&hall.cluster, &exam, &memories, sitting).await?;
    println!("hand_in: {counts}");
    hall.receipts_hold(&memories).await?;
    hall.people_are_told(one, other).await
}

fn address_of(cluster: &Cluster, district: &str) -> Vec<String> {
    let nodes = cluster.nodes_of(district);
    let url = |node: &local::demo::plan::NodePlan| format!("http://localhost:{}", node.plain.port());
    nodes.iter().map(url).collect()
}

fn choice(item: ItemNo, seq: u32, option: u8) -> Given {
    Given {
        item,
        seq,
        response: Some(Response::Choice(OptionId(option))),
        marked: false,
    }
}

/// A token of Mumbai saves nothing in Pune, which would bring it to the centre without ever hearing of the hand-in.
async fn nobody_saves_in_another_district(cluster: &Cluster, client: &Client) -> anyhow::Result<()> {
    let pune = address_of(cluster, "pune");
    let mut there = Client::new(crowd::patient_http("")?, pune, client.memory.candidate, "");
    there.set_token(client.token());
    let refused = there.save(&[choice(SECOND, 9, RIGHT)]).await.err();
    let slug = refused.as_ref().map(local::teacher::Refused::slug);
    ensure!(slug == Some("token-invalid"), "{refused:?}");
    Ok(())
}

impl Hall {
    /// Starts at the first node and answers the first item.
    async fn begins(&self, sign_in: &SignIn) -> anyhow::Result<Client> {
        let mut client = crowd::client(vec![self.sides[0].clone()], sign_in)?;
        client.sign_in_with_retry(crowd::RETRY_LIMIT).await?;
        client.start_with_retry(self.sitting, crowd::RETRY_LIMIT).await?;
        let saved = client.save(&[choice(FIRST, 1, RIGHT)]).await?;
        ensure!(saved.durability == "district", "{saved:?}");
        Ok(client)
    }

    /// Hands in, hears the right answers, and gives them to the node that has not heard of the hand-in. Gives what must count.
    async fn changes_after_handing_in(&self, who: &SignIn, client: &mut Client) -> anyhow::Result<Memory> {
        client.save(&[choice(SECOND, 2, WRONG)]).await?;
        client.submit(&"1".repeat(32)).await?;
        let handed_in = client.memory.clone();
        let better = [choice(SECOND, 3, RIGHT), choice(THIRD, 4, RIGHT)];
        let refused = client.save(&better).await.err();
        let slug = refused.as_ref().map(local::teacher::Refused::slug);
        ensure!(slug == Some("submitted"), "{refused:?}");
        let mut neighbour = crowd::client(vec![self.sides[1].clone()], who)?;
        neighbour.set_token(client.token());
        let saved = neighbour.save(&better).await?;
        ensure!(
            saved.refused.is_empty() && saved.acknowledged.len() == 2,
            "{saved:?}"
        );
        Ok(handed_in)
    }

    /// Answers two more items at the first node; then the device's battery is empty, and the exam goes on at the other node,
    /// which has not heard of these. One of them is answered again there. Gives what must count.
    async fn hands_in_elsewhere(&self, who: &SignIn, first: &mut Client) -> anyhow::Result<Memory> {
        first
            .save(&[choice(SECOND, 2, WRONG), choice(THIRD, 3, RIGHT)])
            .await?;
        let [_, node] = &self.cluster.nodes_of("mumbai")[..] else {
            anyhow::bail!("mumbai has two nodes");
        };
        let mut second = crowd::client(vec![self.sides[1].clone()], who)?;
        second.sign_in().await?;
        self.cluster.unlock(node, who.candidate).await?;
        let started = second.take_over(self.sitting).await?;
        let known: Vec<ItemNo> = started.responses.iter().map(|given| given.item).collect();
        ensure!(known == [FIRST], "{known:?}");
        second
            .memory
            .standing
            .extend(started.responses.iter().map(|given| (given.item, given.clone())));
        second.save(&[choice(SECOND, started.next_seq, RIGHT)]).await?;
        second.submit(&"2".repeat(32)).await?;
        let mut counts = second.memory.clone();
        counts.standing.insert(THIRD, choice(THIRD, 3, RIGHT));
        counts.acknowledged.extend(first.memory.acknowledged.clone());
        Ok(counts)
    }

    /// Both receipts are scored from, also that of the exam for which one more answer counts.
    async fn receipts_hold(&self, memories: &Memories) -> anyhow::Result<()> {
        for (candidate, memory) in memories {
            let receipt = memory.receipt.as_ref().context("a receipt")?;
            let file = self
                .cluster
                .file(&format!("{candidate}.json"), serde_json::to_vec(receipt)?)?;
            let checked = self.cluster.ctl_output(&["receipt", "check", &file]).await?;
            let checked: Value = serde_json::from_slice(&checked.stdout)?;
            ensure!(checked["scored_from_it"] == true, "{checked}");
        }
        Ok(())
    }

    /// What does not count is listed, by candidate.
    async fn people_are_told(&self, one: &SignIn, other: &SignIn) -> anyhow::Result<()> {
        let sitting = self.sitting.to_string();
        let output = self
            .cluster
            .ctl_output(&["sitting", "reconcile", &sitting])
            .await?;
        let report: Value = serde_json::from_slice(&output.stdout)?;
        let districts = report["districts"].as_array().context("districts")?;
        let told: Vec<&Value> = districts
            .iter()
            .flat_map(|district| district["differences"].as_array().into_iter().flatten())
            .collect();
        let is_told = |who: &SignIn, words: &str| {
            told.iter().any(|difference| {
                difference["candidate"] == who.candidate.0
                    && difference["what"]
                        .as_str()
                        .is_some_and(|what| what.contains(words))
            })
        };
        ensure!(told.len() == 2, "{report}");
        ensure!(is_told(one, "question 4, 7 after handing in"), "{report}");
        ensure!(is_told(other, "question 4 otherwise on a device"), "{report}");
        Ok(())
    }
}
