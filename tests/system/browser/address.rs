//! One printed address, the portal's, leads the teachers of two districts to their examiner's tests. So do the
//! links of their slips.

mod links;
mod two_taps;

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
    let builder = Cluster::builder().districts(&["mumbai", "pune"]);
    let cluster = builder.settings(links::VERBOSE).start().await?;
    let mut portal = Portal::new("portal")?;
    portal.settings = links::VERBOSE;
    portal.join(&cluster, &[]).await?;
    let nodes = [cluster.nodes_of("mumbai"), cluster.nodes_of("pune")].concat();
    list_on_portal(&cluster, &portal, &nodes).await?;

    ops(&cluster, "account add Trainer --examiner").await?;
    let invitation = ops(&cluster, "account invitation Trainer").await?;
    let mut trainer = Person::new(&cluster, "Trainer");
    trainer
        .activate(invitation["code"].as_str().context("an invitation")?)
        .await?;
    let exam = Exam::made(6);
    let hold = async |name: &str, district: &str, opens: &str, list: &str| {
        hold_test(&cluster, &trainer, &exam, (name, district, opens), list).await
    };
    let mumbai = hold("mumbai", "mumbai", "now", "T2,Meera\nT3,Ravi\nT4,Sita").await?;
    let pune = hold("pune", "pune", "now", "T1,Asha").await?;
    let sheets = trainer.ctl("test sheet test-pune").await?;

    let slips = [pune, mumbai].concat();
    let person = |(one, link): &(SignIn, String)| json!({ "candidate": one.candidate, "code": one.code, "link": link });
    let server = |node: &NodePlan| json!({ "host": host_of(node), "port": node.https.port(), "operator": node.operator.port() });
    let servers: Value = nodes.iter().map(server).collect();
    let people: Value = slips.iter().map(person).collect();
    let browse = async |script: &str, step: &str, people: &Value| -> Result<()> {
        let ran = tokio::process::Command::new("node")
            .args(["--test", "--test-reporter=spec", script])
            .current_dir(workspace().join("tests/browser"))
            .env("PARIKSHA_STEP", step)
            .env("PARIKSHA_PORTAL", &portal.url)
            .env("PARIKSHA_PEOPLE", people.to_string())
            .env("PARIKSHA_NOTES", portal.path("notes.json"))
            .env("PARIKSHA_SERVERS", servers.to_string())
            .env("PARIKSHA_SHEET", sheets[0].to_string())
            .stdin(Stdio::null())
            .kill_on_drop(true)
            .status();
        ensure!(ran.await?.success(), "{script} failed");
        Ok(())
    };
    browse("portal/address.mjs", "address", &people).await?;
    has_her_marks(&portal, &trainer, &exam).await?;
    browse("portal/link.mjs", "before", &people).await?;
    hold("moved", "mumbai", "+3h", "T1,Asha\nT4,Sita").await?;
    browse("portal/link.mjs", "moved", &people).await?;
    let unsupervised = two_taps::plan(&cluster, &trainer).await?;
    browse("portal/two_taps.mjs", "two-taps", &unsupervised).await?;

    let link = links::open_one_test_and_nothing_else(&cluster, &portal, &trainer, &slips[3].0).await?;
    let secrets: Vec<_> = slips.into_iter().map(|(one, _)| one.code).chain([link]).collect();
    links::are_in_no_log(&cluster, &portal, &secrets)
}

async fn list_on_portal(cluster: &Cluster, portal: &Portal, nodes: &[NodePlan]) -> Result<()> {
    for node in nodes {
        make_public(cluster, node).await?;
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
        ops(cluster, &format!("portal links --approve {}", urls.join(" "))).await
    })
    .await?;
    until("the portal lists every exam server", async || {
        let listed = portal.board().await?.exam_servers;
        ensure!(listed.values().flatten().count() == nodes.len(), "{listed:?}");
        Ok(())
    })
    .await
}

async fn has_her_marks(portal: &Portal, trainer: &Person<'_>, exam: &Exam) -> Result<()> {
    let notes: Value = serde_json::from_slice(&std::fs::read(portal.path("notes.json"))?)?;
    let right = exam.score(&super::responses(&notes["moved"])?);
    // The test closes by itself, because its only teacher has handed in.
    let marks = until("the test has its marks", async || {
        trainer.ctl("test marks test-pune").await
    })
    .await?;
    let total = marks[0]["marks"]["total"].as_str().context("a total")?;
    ensure!(total.parse() == Ok(right), "{marks} has not {right}");
    until("the portal has her marks", async || {
        ensure!(portal.board().await?.has_tests);
        Ok(())
    })
    .await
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

/// Plans a test in `district`, and returns its slips with their links, once the district's nodes accept them.
async fn hold_test(
    cluster: &Cluster,
    trainer: &Person<'_>,
    exam: &Exam,
    (name, district, opens): (&str, &str, &str),
    names: &str,
) -> Result<Vec<(SignIn, String)>> {
    let list = cluster.file("names.csv", format!("ID,Name\n{names}\n"))?;
    let paper = cluster.file("paper.csv", &exam.csv)?;
    let test = format!("--name test-{name} --title Training-{name} --district {district}");
    trainer
        .ctl(&format!(
            "test create {test} --names {list} --file {paper} --opens {opens}"
        ))
        .await?;
    let (slips, mut all) = (trainer.ctl(&format!("test slips test-{name}")).await?, Vec::new());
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
        all.push((one, slip["link"].as_str().context("a link")?.to_owned()));
    }
    Ok(all)
}
