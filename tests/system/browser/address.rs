//! One printed address, the portal's, leads the teachers of two districts to their examiner's tests.

use std::process::Stdio;

use anyhow::{Context, Result, ensure};
use local::demo::plan::NodePlan;
use serde_json::{Value, json};
use tests::{
    binary::workspace,
    cluster::{Cluster, until},
    crowd::{self, SignIn},
    exam::Exam,
    portal::Portal,
};

use crate::staff::{Person, ops};

#[tokio::test(flavor = "multi_thread")]
async fn browser_finds_the_exam_from_one_address_and_keeps_it_at_another() -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::builder().districts(&["mumbai", "pune"]).start().await?;
    let portal = Portal::of(&cluster).await?;
    let nodes = [cluster.nodes_of("mumbai"), cluster.nodes_of("pune")].concat();
    for node in &nodes {
        make_public(&cluster, node).await?;
    }
    let urls: Vec<_> = nodes
        .iter()
        .map(|node| format!("https://{}", host_of(node)))
        .collect();
    ensure!(
        portal.board().await?.exam_servers.is_empty(),
        "nobody has approved a link"
    );
    until("the main server knows every address", async || {
        ops(&cluster, &format!("portal links --approve {}", urls.join(" "))).await
    })
    .await?;
    until("the portal lists every exam server", async || {
        let listed = portal.board().await?.exam_servers;
        ensure!(listed.values().flatten().count() == nodes.len(), "{listed:?}");
        Ok(())
    })
    .await?;

    ops(&cluster, "account add Trainer --examiner").await?;
    let invitation = ops(&cluster, "account invitation Trainer").await?;
    let mut trainer = Person::new(&cluster, "Trainer");
    trainer
        .activate(invitation["code"].as_str().context("an invitation")?)
        .await?;
    let exam = Exam::made(6);
    let mumbai = hold_test(&cluster, &trainer, &exam, "mumbai", "Meera\nRavi").await?;
    let pune = hold_test(&cluster, &trainer, &exam, "pune", "Asha").await?;
    let sheets = trainer.ctl("test sheet test-pune").await?;

    let person = |one: &SignIn| json!({ "candidate": one.candidate, "code": one.code });
    let server = |node: &NodePlan| json!({ "host": host_of(node), "port": node.https.port(), "operator": node.operator.port() });
    let servers: Value = nodes.iter().map(server).collect();
    let people: Value = pune.iter().chain(&mumbai).map(person).collect();
    let ran = tokio::process::Command::new("node")
        .args(["--test-reporter=spec", "portal/address.mjs"])
        .current_dir(workspace().join("tests/browser"))
        .env("PARIKSHA_PORTAL", &portal.url)
        .env("PARIKSHA_PEOPLE", people.to_string())
        .env("PARIKSHA_NOTES", portal.path("notes.json"))
        .env("PARIKSHA_SERVERS", servers.to_string())
        .env("PARIKSHA_SHEET", sheets[0].to_string())
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .status();
    ensure!(ran.await?.success(), "address.mjs failed");

    let notes: Value = serde_json::from_slice(&std::fs::read(portal.path("notes.json"))?)?;
    let right = exam.score(&super::responses(&notes["moved"])?);
    // The test closes by itself, because its only teacher has handed in.
    let marks = until("the test has its marks", async || {
        trainer.ctl("test marks test-pune").await
    })
    .await?;
    let total = marks[0]["marks"]["total"].as_str().context("a total")?;
    ensure!(total.parse() == Ok(right), "{marks} has not {right}");
    Ok(())
}

/// Only the test's browser looks this name up, and it maps it to loopback.
fn host_of(node: &NodePlan) -> String {
    format!("{}.exam.example.org", node.name)
}

async fn make_public(cluster: &Cluster, node: &NodePlan) -> Result<()> {
    until("the node has its public address", async || {
        let moved = tokio::process::Command::new(&cluster.program)
            .args(["as-node", "move", "--data"])
            .arg(&node.data)
            .args(["--operator-address", &node.operator.to_string()])
            .args(["--advertise-link-address", &node.link.to_string()])
            .args(["--public-url", &format!("https://{}", host_of(node))])
            .output()
            .await?;
        ensure!(
            moved.status.success(),
            "{}",
            String::from_utf8_lossy(&moved.stderr)
        );
        Ok(())
    })
    .await
}

/// Opens a test in `district`, and returns its slips once the district's nodes accept them.
async fn hold_test(
    cluster: &Cluster,
    trainer: &Person<'_>,
    exam: &Exam,
    district: &str,
    names: &str,
) -> Result<Vec<SignIn>> {
    let list = cluster.file("names.csv", format!("Name\n{names}\n"))?;
    let paper = cluster.file("paper.csv", &exam.csv)?;
    let test = format!("--name test-{district} --title Training-{district} --district {district}");
    trainer
        .ctl(&format!(
            "test create {test} --names {list} --file {paper} --opens now"
        ))
        .await?;
    let (slips, mut all) = (
        trainer.ctl(&format!("test slips test-{district}")).await?,
        Vec::new(),
    );
    for slip in crate::staff::rows(&slips) {
        let one = SignIn {
            candidate: slip["number"].to_string().parse()?,
            code: slip["access_code"]
                .as_str()
                .or(slip["code"].as_str())
                .context("a code")?
                .into(),
            district: district.into(),
        };
        for url in crowd::addresses(cluster, &one) {
            crowd::signed_in_at(&url, &one).await?;
        }
        all.push(one);
    }
    Ok(all)
}
