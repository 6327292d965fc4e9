//! In an unsupervised test, a candidate sees their total soon after their own hand-in, and nothing changes it afterwards.

use std::fs;

use anyhow::{Context, Result, ensure};
use link::{Endpoint, Expect, Guests, Identity, Limits};
use local::{
    demo::{plan::NodePlan, relay::Line},
    teacher::{Client, Given},
};
use protocol::{
    ids::{AttemptKey, ItemNo, OptionId, SittingId},
    response::Response,
    total::Total,
    wire::centre::Open,
};
use reqwest::Method;
use rust_decimal::Decimal;
use serde_json::Value;
use tests::{
    cluster::{Cluster, PATIENT_PEERS, until},
    crowd::{self, SignIn},
    exam::Exam,
};

/// Om stays away, so that the test does not close by itself.
const NAMES: &str = "Name\nAsha Patil\nRavi More\nOm Kale\n";

/// The paper's items 1, 4 and 7 have four options, of which the third is right.
const RIGHT: u8 = 3;
const WRONG: u8 = 1;

struct Test {
    cluster: Cluster,
    exam: Exam,
    sitting: SittingId,
    sign_ins: Vec<SignIn>,
    /// The two nodes of the test's district.
    nodes: Vec<NodePlan>,
}

#[tokio::test(flavor = "multi_thread")]
async fn a_total_follows_the_own_hand_in_and_is_what_counts() -> Result<()> {
    let test = Test::open().await?;
    let cluster = &test.cluster;
    let (mut asha, mut ravi) = (test.begin(0).await?, test.begin_and_move(1).await?);
    assert_eq!(ask(&asha).await?["state"], "waiting");

    let began = tokio::time::Instant::now();
    asha.submit(&"1".repeat(32)).await?;
    test.sees_total_of(&asha, &asha).await?;
    println!(
        "totals: {} ms from the hand-in to the total",
        began.elapsed().as_millis()
    );
    test.nobody_reopens(&asha).await?;
    test.another_district_gets_no_total(&asha).await?;

    cluster.kill(&cluster.leader().await?).await?;
    cluster.kill(&test.nodes[1].name).await?;
    cluster.start_again(&test.nodes[1].name).await?;
    test.sees_total_of(&test.at_other_node(&asha)?, &asha).await?;

    cluster.has_durability("mumbai", "district").await?;
    cluster.peers("mumbai", Line::Cut).await?;
    cluster.has_durability("mumbai", "node").await?;
    // The other node confirms an answer before the hand-in. It counts only if the examiner says so.
    let mut elsewhere = test.at_other_node(&ravi)?;
    elsewhere.save(&[choice(7, 2, RIGHT)]).await?;
    ravi.save(&[choice(4, 3, WRONG)]).await?;
    ravi.submit(&"2".repeat(32)).await?;
    test.sees_total_of(&ravi, &ravi).await?;
    elsewhere.save(&[choice(4, 4, RIGHT)]).await?;
    elsewhere.submit(&"2".repeat(32)).await?;
    test.sees_total_of(&elsewhere, &ravi).await?;
    cluster.peers("mumbai", Line::Whole).await?;

    let ignore = format!("test decide test-unit {} --ignore", ravi.memory.candidate);
    until("the test is closed, and holds back Ravi's marks", async || {
        // A repeated closing is refused, and the decision says whether it has worked.
        let closing = as_examiner(cluster, "test close test-unit", "").await;
        let decided = as_examiner(cluster, &ignore, "").await;
        decided.with_context(|| format!("{closing:?}"))
    })
    .await?;
    let marks = as_examiner(cluster, "test marks test-unit", "").await?;
    for client in [&asha, &ravi] {
        let mut rows = marks.as_array().into_iter().flatten();
        let row = rows.find(|row| row["candidate"] == client.memory.candidate.0);
        let row = row.context("the list has everybody")?;
        assert_eq!(decimal(&row["marks"]["total"]), Some(test.score(client)), "{row}");
        let total = test.sees_total_of(client, client).await?;
        assert_eq!(decimal(&total["maximum"]), decimal(&row["marks"]["max"]), "{row}");
    }
    Ok(())
}

impl Test {
    async fn open() -> Result<Self> {
        let builder = Cluster::builder().coordinators(3).districts(&["mumbai", "pune"]);
        let cluster = builder.settings(&PATIENT_PEERS).start().await?;
        cluster.ctl(&["account", "add", "esha", "--examiner"]).await?;
        let invitation = cluster.ctl(&["account", "invitation", "esha"]).await?;
        let code = invitation["code"].as_str().context("there is no invitation")?;
        let typed = format!("{code}\nmango river cricket lamp\n");
        as_examiner(&cluster, "account activate esha", &typed).await?;
        let exam = Exam::made(7);
        let (names, paper) = (
            cluster.file("names.csv", NAMES)?,
            cluster.file("unit.csv", &exam.csv)?,
        );
        let create = format!(
            "test create --name test-unit --title Unit --names {names} --file {paper} --opens now --district mumbai --unsupervised --open-days 14"
        );
        as_examiner(&cluster, &create, "").await?;
        let slips = as_examiner(&cluster, "test slips test-unit", "").await?;
        let sign_in = |slip: &Value| {
            Ok(SignIn {
                candidate: serde_json::from_value(slip["number"].clone())?,
                code: serde_json::from_value(slip["access_code"].clone())?,
                district: "mumbai".into(),
            })
        };
        let all = slips.as_array().into_iter().flatten();
        let sign_ins: Vec<_> = all.map(sign_in).collect::<Result<_>>()?;
        let sitting = serde_json::from_value(slips[0]["sitting"].clone())?;
        crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
        cluster.has_durability("mumbai", "district").await?;
        Ok(Self {
            nodes: cluster.nodes_of("mumbai"),
            cluster,
            exam,
            sitting,
            sign_ins,
        })
    }

    fn url(&self, node: usize) -> Vec<String> {
        vec![format!("http://localhost:{}", self.nodes[node].plain.port())]
    }

    /// Starts at the first node, and answers the first item.
    async fn begin(&self, person: usize) -> Result<Client> {
        let mut client = crowd::client(self.url(0), &self.sign_ins[person])?;
        client.sign_in_with_retry(crowd::RETRY_LIMIT).await?;
        client.start_with_retry(self.sitting, crowd::RETRY_LIMIT).await?;
        client.save(&[choice(1, 1, RIGHT)]).await?;
        Ok(client)
    }

    /// Like [`Self::begin`], but answers on a second device. That needs no invigilator, and the examiner can see it.
    async fn begin_and_move(&self, person: usize) -> Result<Client> {
        let mut first = crowd::client(self.url(0), &self.sign_ins[person])?;
        first.sign_in_with_retry(crowd::RETRY_LIMIT).await?;
        first.start_with_retry(self.sitting, crowd::RETRY_LIMIT).await?;
        let mut client = crowd::client(self.url(0), &self.sign_ins[person])?;
        client.sign_in_with_retry(crowd::RETRY_LIMIT).await?;
        client.take_over(self.sitting).await?;
        client.save(&[choice(1, 1, RIGHT)]).await?;
        let show = format!("candidate show {}", client.memory.candidate);
        until("the examiner sees both devices", async || {
            let shown = as_examiner(&self.cluster, &show, "").await?.to_string();
            ensure!(shown.contains(r#""devices":2"#), "{shown}");
            Ok(())
        })
        .await?;
        Ok(client)
    }

    fn at_other_node(&self, client: &Client) -> Result<Client> {
        let mut other = Client::new(crowd::patient_http("")?, self.url(1), client.memory.candidate, "");
        other.set_token(client.token());
        other.memory.clone_from(&client.memory);
        Ok(other)
    }

    fn score(&self, client: &Client) -> Decimal {
        self.exam.score(&client.memory.responses())
    }

    /// Waits for the total that `asker` gets, and compares it with the marks for the answers of `handed_in`.
    async fn sees_total_of(&self, asker: &Client, handed_in: &Client) -> Result<Value> {
        let total = until("the total has come", async || {
            let total = ask(asker).await?;
            ensure!(total["state"] != "waiting", "{total}");
            Ok(total)
        })
        .await?;
        assert_eq!(decimal(&total["marks"]), Some(self.score(handed_in)), "{total}");
        Ok(total)
    }

    async fn nobody_reopens(&self, client: &Client) -> Result<()> {
        let (sitting, number) = (self.sitting.to_string(), client.memory.candidate.to_string());
        let at_node = ["reopen", &number, "--reason", "Mistake"];
        let refused = self.cluster.attempt(&self.nodes[0], &at_node).await?;
        let said = String::from_utf8_lossy(&refused.stderr);
        ensure!(said.contains("their own hand-in is final"), "{refused:?}");
        let at_centre = ["attempt", "reopen", &sitting, &number, "--reason", "Mistake"];
        let refused = self.cluster.ctl_output(&at_centre).await?;
        ensure!(
            format!("{refused:?}").contains("their own hand-in is final"),
            "{refused:?}"
        );
        Ok(())
    }

    async fn another_district_gets_no_total(&self, client: &Client) -> Result<()> {
        let identity = Identity::load(&self.cluster.nodes_of("pune")[0].data.join("identity"))?;
        let endpoint = Endpoint::bind(
            "127.0.0.1:0".parse()?,
            &identity,
            Guests::Refused,
            Limits::default(),
        )?;
        let centre = self.cluster.plan.coordinators()[0].link;
        let link = endpoint.connect(centre, Expect::AnyCoordinator).await?;
        let attempt = AttemptKey {
            sitting: self.sitting,
            candidate: client.memory.candidate,
        };
        let mut stream = link.open().await?;
        stream.send_message(&Open::Totals(vec![attempt])).await?;
        let totals: Option<Vec<Total>> = stream.recv_message().await?;
        assert_eq!(totals, Some(vec![Total::None]));
        Ok(())
    }
}

async fn ask(client: &Client) -> Result<Value> {
    Ok(client.call(Method::GET, "attempt/total", None).await?)
}

fn decimal(text: &Value) -> Option<Decimal> {
    text.as_str()?.parse().ok()
}

fn choice(item: u16, seq: u32, option: u8) -> Given {
    Given {
        item: ItemNo(item),
        seq,
        response: Some(Response::Choice(OptionId(option))),
        marked: false,
    }
}

/// Runs a command whose words have no spaces in the examiner's session, with `typed` on its stdin.
async fn as_examiner(cluster: &Cluster, command: &str, typed: &str) -> Result<Value> {
    let output = tokio::process::Command::new(&cluster.program)
        .arg("--data")
        .arg(&cluster.plan.data)
        .args(["ctl", "--json", "--token-file"])
        .arg(cluster.path("esha"))
        .args(command.split(' '))
        .stdin(fs::File::open(cluster.file("typed", typed)?)?)
        .output()
        .await?;
    ensure!(output.status.success(), "{command}: {output:?}");
    Ok(serde_json::from_slice(&output.stdout).unwrap_or_default())
}
