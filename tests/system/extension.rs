//! Candidates get more time after a power cut: one before the planned end, one whom the deadline had handed in by then.

use std::{process::Output, sync::Arc};

use anyhow::{Context, ensure};
use local::{
    demo::{plan::NodePlan, relay::Line},
    teacher::{Client, Given, any_response},
};
use protocol::ids::SittingId;
use rand::{SeedableRng, rngs::StdRng};
use tests::{
    cluster::{Cluster, PATIENCE, PATIENT_PEERS, eventually},
    crowd::{self, Memories, RETRY_LIMIT, SignIn},
    exam::Exam,
    oracle,
};

/// What was asked for could not all be done.
const NOT_SOUND: i32 = 4;

/// How long the exam takes by its plan: less than the test.
const PLANNED: &str = "5s";

/// A candidate who answers one item after the other.
struct Sitter {
    client: Client,
    exam: Arc<Exam>,
    random: StdRng,
    given: u32,
}

impl Sitter {
    async fn starts(
        cluster: &Cluster,
        sign_in: &SignIn,
        sitting: SittingId,
        exam: &Arc<Exam>,
    ) -> anyhow::Result<Self> {
        let mut client = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
        client.sign_in_with_retry(RETRY_LIMIT).await?;
        client.start_with_retry(sitting, RETRY_LIMIT).await?;
        Ok(Self {
            client,
            exam: Arc::clone(exam),
            random: StdRng::seed_from_u64(u64::from(sign_in.candidate.0)),
            given: 0,
        })
    }

    /// What it is told is held against the centre by the oracle, which finds late answers too.
    async fn answers(&mut self) -> anyhow::Result<()> {
        let known = self.exam.items.iter().nth(self.given as usize);
        let (item, known) = known.context("an item that was not answered")?;
        self.given += 1;
        let given = Given {
            item: *item,
            seq: self.given,
            response: Some(any_response(&known.kind, &mut self.random)),
            marked: false,
        };
        let saved = self.client.save_with_retry(&[given], RETRY_LIMIT).await?;
        ensure!(saved.refused.is_empty(), "{:?}", saved.refused);
        Ok(())
    }

    /// When its exam ends, and who has handed it in.
    async fn standing(&self) -> anyhow::Result<(i64, Option<String>)> {
        let attempt = self.client.attempt().await?;
        let by = attempt["submitted"]["receipt"]["receipt"]["by"].as_str();
        Ok((
            attempt["deadline"].as_i64().context("a deadline")?,
            by.map(str::to_owned),
        ))
    }

    async fn hands_in(&mut self) -> anyhow::Result<()> {
        let candidate = self.client.memory.candidate;
        let submission = format!("{:032x}", candidate.0);
        self.client.submit_with_retry(&submission, RETRY_LIMIT).await?;
        ensure!(self.standing().await?.1.as_deref() == Some("candidate"));
        Ok(())
    }
}

async fn extend(cluster: &Cluster, node: &NodePlan, whom: &[&str], minutes: &str) -> anyhow::Result<Output> {
    let words = [
        "extend",
        "--minutes",
        minutes,
        "--reason",
        "the hall had no power",
    ];
    cluster.attempt(node, &[&words, whom].concat()).await
}

fn printed(output: &Output) -> anyhow::Result<String> {
    let said = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{said}");
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Both nodes grant the same, and one of them twice: it counts once.
async fn granted_everywhere_it_counts_once(
    cluster: &Cluster,
    nodes: &[NodePlan],
    one: &Sitter,
) -> anyhow::Result<()> {
    let (planned, _) = one.standing().await?;
    let who = one.client.memory.candidate.to_string();
    let first = printed(&extend(cluster, &nodes[0], &[&who], "2").await?)?;
    ensure!(first.contains("2 minutes more than planned, until"), "{first}");
    for node in nodes {
        let again = printed(&extend(cluster, node, &[&who], "2").await?)?;
        ensure!(again.contains("2 minutes more than planned"), "{again}");
    }
    ensure!(one.standing().await?.0 == planned + 120_000);
    Ok(())
}

/// Whoever cannot be given time is named, with the reason, and the others get theirs.
async fn nobody_stands_in_the_way_of_others(
    cluster: &Cluster,
    node: &NodePlan,
    other: &Sitter,
) -> anyhow::Result<()> {
    let who = other.client.memory.candidate.to_string();
    let mixed = extend(cluster, node, &["7", &who], "3").await?;
    let said = String::from_utf8_lossy(&mixed.stdout);
    ensure!(mixed.status.code() == Some(NOT_SOUND), "{said}");
    ensure!(
        said.contains("candidate 7: NOT extended: there is no candidate 7"),
        "{said}"
    );
    ensure!(said.contains("3 minutes more than planned"), "{said}");
    Ok(())
}

/// One has two minutes, and the other three.
async fn what_is_added_comes_on_top(cluster: &Cluster, node: &NodePlan, whom: &[&str]) -> anyhow::Result<()> {
    let words = ["extend", "--add", "1", "--reason", "a second cut"];
    let said = printed(&cluster.attempt(node, &[&words, whom].concat()).await?)?;
    ensure!(said.matches("1 minutes added").count() == 2, "{said}");
    ensure!(said.contains("5 s + 3 min for lost time"), "{said}");
    ensure!(said.contains("5 s + 4 min for lost time"), "{said}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn more_time_reaches_candidates_before_and_after_the_deadline_handed_them_in() -> anyhow::Result<()> {
    let cluster = Cluster::builder().settings(&PATIENT_PEERS).start().await?;
    let exam = Arc::new(Exam::made(6));
    let sign_ins = crowd::enrol(&cluster, 2).await?;
    let sitting = crowd::open_sitting(&cluster, &exam, PLANNED).await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    cluster.has_durability("mumbai", "district").await?;
    let mut mumbai = sign_ins.iter();
    let mut sitter = async || {
        let sign_in = mumbai.next().context("mumbai has candidates")?;
        Sitter::starts(&cluster, sign_in, sitting, &exam).await
    };
    let nodes = cluster.nodes_of("mumbai");
    cluster.wan("mumbai", Line::Cut).await?;
    let mut one = sitter().await?;
    granted_everywhere_it_counts_once(&cluster, &nodes, &one).await?;
    one.answers().await?;
    let mut other = sitter().await?;
    other.answers().await?;

    eventually("the deadline hands the other one in", PATIENCE, || async {
        let (_, by) = other.standing().await.map_err(|error| format!("{error:#}"))?;
        (by.as_deref() == Some("deadline"))
            .then_some(())
            .ok_or_else(|| format!("{by:?}"))
    })
    .await?;
    one.answers().await?;
    nobody_stands_in_the_way_of_others(&cluster, &nodes[0], &other).await?;
    ensure!(other.standing().await?.1.is_none(), "it is open again");
    other.answers().await?;
    let everybody = ["--everybody", "--sitting", &sitting.to_string()];
    let all = printed(&extend(&cluster, &nodes[1], &everybody, "2").await?)?;
    ensure!(
        all.lines().count() == 2 && all.matches("as before").count() == 2,
        "{all}"
    );
    what_is_added_comes_on_top(&cluster, &nodes[0], &everybody).await?;

    one.hands_in().await?;
    other.hands_in().await?;
    cluster.wan("mumbai", Line::Whole).await?;
    let memories: Memories = [one, other]
        .map(|sitter| (sitter.client.memory.candidate, sitter.client.memory))
        .into();
    println!("{}", oracle::judge(&cluster, &exam, &memories, sitting).await?);
    let alarms = cluster.ctl(&["status"]).await?["alarms"].to_string();
    ensure!(alarms.contains("because: the hall had no power"), "{alarms}");
    incidents_are_alarms_until_they_are_seen(&cluster).await
}

async fn incidents_are_alarms_until_they_are_seen(cluster: &Cluster) -> anyhow::Result<()> {
    let seen = cluster.ctl(&["incident", "seen"]).await?;
    ensure!(seen.to_string().contains(" IST, mumbai-1: "), "{seen}");
    let alarms = cluster.ctl(&["status"]).await?["alarms"].to_string();
    ensure!(!alarms.contains("incident"), "{alarms}");
    let all = cluster.ctl(&["incident", "list"]).await?;
    ensure!(all == seen, "{all}");
    Ok(())
}
