//! A district whose line is cut from the moment that its nodes have joined until after the results. Everything travels in files: bundles
//! down, answers up.

use std::{process::Output, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use local::demo::{plan::NodePlan, relay::Line};
use protocol::ids::SittingId;
use serde_json::{Value, json};
use tests::{
    binary::pariksha,
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, Pace},
    exam::Exam,
    oracle,
};

use crate::{
    staff::{self, ops},
    unlock,
};

const DISTRICT: &str = "mumbai";
const CANDIDATES: usize = 20;
const ITEMS: usize = 20;

/// The centre, and the district's two nodes.
struct Scene {
    cluster: Cluster,
    nodes: [NodePlan; 2],
}

fn succeeded(output: &Output) -> anyhow::Result<String> {
    ensure!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

async fn import(node: &NodePlan, file: &str) -> anyhow::Result<Output> {
    Ok(Cluster::at_node(node, ["feed", "import"])
        .arg(file)
        .output()
        .await?)
}

/// The import succeeds, and says each of these.
async fn imports(node: &NodePlan, file: &str, words: &[&str]) -> anyhow::Result<()> {
    let said = succeeded(&import(node, file).await?)?;
    println!("{}: {said}", node.name);
    ensure!(
        words.iter().all(|words| said.contains(words)),
        "{words:?} in: {said}"
    );
    Ok(())
}

/// Plans a sitting in the district, and leaves its paper sealed.
async fn plan(cluster: &Cluster, exam: &str, paper: &str, opens: &str) -> anyhow::Result<SittingId> {
    let create = format!(
        "sitting create --exam {exam} --paper {paper} --title Morning --opens {opens} --closes +3h --duration 60m --districts {DISTRICT}"
    );
    Ok(serde_json::from_value(ops(cluster, &create).await?["id"].take())?)
}

impl Scene {
    /// A new machine takes a node's place. It joins at the centre, and is then carried to the district, still switched off.
    async fn join_anew(&self, node: &NodePlan) -> anyhow::Result<()> {
        let (cluster, settings) = (&self.cluster, node.data.join("node.toml"));
        let in_the_district = std::fs::read(&settings)?;
        std::fs::remove_dir_all(&node.data)?;
        let name = format!("{}-new", node.name);
        let token = cluster
            .ctl(&["node", "invite", &name, "--district", DISTRICT])
            .await?;
        let reached_at = cluster
            .plan
            .peer_relay(node)
            .map_or(node.link, |relay| relay.listen);
        let mut join = tokio::process::Command::new(pariksha());
        join.args(["as-node", "join", "--data"]).arg(&node.data);
        join.args(["--token", token["invitation"].as_str().context("a token")?]);
        join.args(["--main-server", &cluster.plan.coordinators()[0].link.to_string()]);
        join.args(["--link-address", &reached_at.to_string()]);
        join.args(["--public-url", &format!("http://localhost:{}", node.plain.port())]);
        succeeded(&join.output().await?)?;
        Ok(std::fs::write(&settings, in_the_district)?)
    }

    async fn switch_on(&self, node: &NodePlan) -> anyhow::Result<()> {
        self.cluster.start_again(&node.name).await?;
        self.shows(node, "/wan/state", json!("cut")).await
    }

    async fn bundle(&self, district: &str, name: &str) -> anyhow::Result<String> {
        let out = self.cluster.path(name).to_string_lossy().into_owned();
        self.cluster
            .ctl(&["district", "bundle", district, "--out", &out])
            .await?;
        Ok(out)
    }

    /// Waits until a node's status has this value.
    async fn shows(&self, node: &NodePlan, pointer: &str, value: Value) -> anyhow::Result<()> {
        eventually(
            &format!("{}: {pointer} is {value}", node.name),
            PATIENCE,
            || async {
                let status = self.cluster.node_status(node).await;
                let status = status.map_err(|error| error.to_string())?;
                let is_so = status.pointer(pointer) == Some(&value);
                if is_so { Ok(()) } else { Err(status.to_string()) }
            },
        )
        .await
    }

    async fn both_show(&self, pointer: &str, value: Value) -> anyhow::Result<()> {
        for node in &self.nodes {
            self.shows(node, pointer, value.clone()).await?;
        }
        Ok(())
    }

    /// Each ends with exit code 4 and a remedy, and the node still knows nothing.
    async fn wrong_files_change_nothing(&self, right: &str, too_early: &str) -> anyhow::Result<()> {
        let (cluster, node) = (&self.cluster, &self.nodes[1]);
        let mut bytes = std::fs::read(right)?;
        let cut_off = cluster.file("cut.bundle", &bytes[..bytes.len() - 100])?;
        *bytes.last_mut().context("a byte")? ^= 1;
        let wrong = [
            (
                self.bundle("pune", "pune.bundle").await?,
                "this bundle is for pune",
            ),
            (too_early.to_owned(), "before this exam server joined"),
            (cut_off, "cut off"),
            (cluster.file("damaged.bundle", &bytes)?, "damaged"),
            (cluster.file("holiday.jpg", vec![7; 5_000_000])?, "not a bundle"),
        ];
        for (file, why) in wrong {
            let output = import(node, &file).await?;
            let said = String::from_utf8_lossy(&output.stderr);
            ensure!(
                output.status.code() == Some(4) && said.contains(why),
                "{file}: {said}"
            );
        }
        self.shows(node, "/feed/revision", json!(0)).await
    }

    /// One node imports while the other is off, and is restarted before they meet.
    async fn the_bundle_reaches_both(&self, bundle: &str) -> anyhow::Result<()> {
        let [first, second] = &self.nodes;
        let said = ["Imported.", "mumbai-1-new does not have it yet", "clock confirm"];
        imports(second, bundle, &said).await?;
        self.cluster.kill(&second.name).await?;
        self.switch_on(second).await?;
        self.switch_on(first).await?;
        self.both_show("/feed/papers", json!(1)).await?;
        self.both_show("/feed/blobs_missing", json!(0)).await?;
        self.both_show("/feed/released", json!(0)).await?;
        imports(first, bundle, &["Nothing has changed", "mumbai-2-new has it too"]).await?;

        // Neither has ever been told the time.
        self.both_show("/ready", json!(false)).await?;
        succeeded(
            &Cluster::at_node(first, ["clock", "confirm"])
                .arg("--yes")
                .output()
                .await?,
        )?;
        self.both_show("/ready", json!(true)).await?;
        self.cluster.has_durability(DISTRICT, "district").await
    }

    async fn the_answers_go_up(&self) -> anyhow::Result<()> {
        for node in &self.nodes {
            let out = self.cluster.path(format!("{}.export", node.name));
            let mut export = Cluster::at_node(node, ["log", "export"]);
            succeeded(&export.arg("--out").arg(&out).output().await?)?;
            self.cluster
                .ctl(&["log", "import", &out.to_string_lossy()])
                .await?;
        }
        Ok(())
    }

    /// A second paper is released, and then withdrawn. No shares are dealt for it.
    async fn later_bundles_count_and_older_ones_do_not(&self, first: &str) -> anyhow::Result<()> {
        let (cluster, [here, there]) = (&self.cluster, &self.nodes);
        let paper = crowd::import_paper(cluster, "second.csv", &Exam::made(3).csv).await?;
        let applicant = format!("number,name,district\n1,Asha Patil,{DISTRICT}\n");
        let one = &crowd::register(cluster, "later", &applicant).await?[0];
        let sitting = plan(cluster, "later", &paper, "+12h").await?;
        cluster.ctl(&["paper", "release", &paper]).await?;
        let released = self.bundle(DISTRICT, "released.bundle").await?;
        imports(here, &released, &["Imported.", "(released 1, withdrawn 0)"]).await?;
        self.both_show("/feed/released", json!(2)).await?;
        let url = format!("http://localhost:{}", there.plain.port());
        crowd::until_shown("the other node has the key", PATIENCE, &url, one, |views| {
            views.iter().any(|view| view.id == sitting && view.released)
        })
        .await?;

        let withdraw = ["paper", "withdraw", &paper, "--reason", "leaked"];
        cluster.ctl(&withdraw).await?;
        let withdrawn = self.bundle(DISTRICT, "withdrawn.bundle").await?;
        imports(there, &withdrawn, &["Imported.", "(released 0, withdrawn 1)"]).await?;
        self.both_show("/feed/withdrawn", json!(1)).await?;
        for (node, older) in [(here, &*released), (there, first)] {
            imports(node, older, &["something newer. Nothing has changed."]).await?;
        }
        self.both_show("/feed/withdrawn", json!(1)).await?;
        self.both_show("/feed/released", json!(1)).await?;
        self.both_show("/wan/state", json!("cut")).await?;

        // The line comes at last, and brings what no bundle has.
        ops(cluster, "paper withdraw 1v1 --reason over").await?;
        cluster.wan(DISTRICT, Line::Whole).await?;
        self.both_show("/feed/withdrawn", json!(2)).await?;
        imports(here, &withdrawn, &["something newer. Nothing has changed."]).await?;
        self.both_show("/feed/withdrawn", json!(2)).await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_district_without_a_line_holds_a_whole_exam() -> anyhow::Result<()> {
    let cluster = Cluster::builder().districts(&["mumbai", "pune"]).start().await?;
    let nodes = <[NodePlan; 2]>::try_from(cluster.nodes_of(DISTRICT))
        .ok()
        .context("two nodes")?;
    cluster.wan(DISTRICT, Line::Cut).await?;
    for node in &nodes {
        cluster.kill(&node.name).await?;
        cluster
            .ctl(&["node", "remove", &node.name, "--undelivered"])
            .await?;
    }
    let applicants = crowd::applicants(&cluster, CANDIDATES);
    let applicants: String = applicants
        .split_inclusive('\n')
        .filter(|line| !line.contains(",pune,"))
        .collect();
    let sign_ins = crowd::register(&cluster, crowd::EXAM, &applicants).await?;
    let scene = Scene { cluster, nodes };
    let (cluster, [first, second]) = (&scene.cluster, &scene.nodes);
    scene.join_anew(first).await?;
    let too_early = scene.bundle(DISTRICT, "early.bundle").await?;
    scene.join_anew(second).await?;

    let exam = Arc::new(Exam::made(ITEMS));
    let paper = crowd::import_paper(cluster, "paper.csv", &exam.csv).await?;
    let sitting = plan(cluster, crowd::EXAM, &paper, "now").await?;
    let bundle = scene.bundle(DISTRICT, "mumbai.bundle").await?;
    let shares = staff::deal_shares(cluster, &paper).await?;
    scene.switch_on(second).await?;
    scene.wrong_files_change_nothing(&bundle, &too_early).await?;
    scene.the_bundle_reaches_both(&bundle).await?;
    for node in &scene.nodes {
        succeeded(&unlock::unlock(node, &shares[..2]).await?)?;
    }

    let pace = Pace {
        arrive_within: Duration::from_millis(200),
        think_at_most: Duration::from_millis(50),
        change_percent: 20,
    };
    let memories = crowd::sit_all(cluster, &sign_ins, sitting, &exam, &pace).await?;
    scene.the_answers_go_up().await?;
    let counts = oracle::judge(cluster, &exam, &memories, sitting).await?;
    println!("{counts}");
    ensure!(
        counts.scores == CANDIDATES && counts.acknowledged >= CANDIDATES * ITEMS,
        "{counts}"
    );
    scene.later_bundles_count_and_older_ones_do_not(&bundle).await
}
