//! Two officers release, schedule and withdraw papers: how soon every district has it, that a node remembers it over a
//! restart with the WAN cut, and that a change of leader loses nothing.

use std::{collections::BTreeMap, time::Duration};

use anyhow::Context;
use jiff::Timestamp;
use local::demo::relay::Line;
use protocol::ids::SittingId;
use serde_json::Value;
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, SignIn},
    exam::Exam,
    speed,
};
use tokio::time::Instant;

use crate::staff::{Person, ops, refused};

/// Releases that are timed.
const RUNS: usize = 8;
/// What docs/guides/release.md promises. The median is held to it.
const PROMISED: Duration = Duration::from_secs(2);

type Officers<'a> = [Person<'a>; 2];

/// One after the other says yes. Returns the time at which the second began to.
async fn both([first, second]: &Officers<'_>, command: &str) -> anyhow::Result<Instant> {
    let asked = first.ctl(command).await?;
    anyhow::ensure!(asked["done"] == false, "{asked}");
    let begun = Instant::now();
    let approved = second.ctl(command).await?;
    anyhow::ensure!(approved["done"] == true, "{approved}");
    Ok(begun)
}

/// Creates so many exams, from `exam-0` on. All have the same candidate in each district.
async fn enrol(cluster: &Cluster, exams: usize) -> anyhow::Result<Vec<SignIn>> {
    let applicants = crowd::applicants(cluster, 1);
    let sign_ins = crowd::register(cluster, "exam-0", &applicants).await?;
    for number in 1..exams {
        crowd::register(cluster, &format!("exam-{number}"), &applicants).await?;
    }
    Ok(sign_ins)
}

/// Imports a paper for the exam with this number, and plans its sitting after those of the exams before it.
async fn planned(cluster: &Cluster, number: usize, flags: &str) -> anyhow::Result<(String, SittingId)> {
    let paper = crowd::import_paper(cluster, &format!("paper-{number}.csv"), &Exam::made(3).csv).await?;
    let opens = if number == 0 {
        "now".to_owned()
    } else {
        format!("+{}h", number * 3)
    };
    let create = format!(
        "sitting create --exam exam-{number} --paper {paper} --title Morning --opens {opens} --closes +2h --duration 60m {flags}"
    );
    let id = ops(cluster, create.trim_end()).await?["id"].take();
    Ok((paper, serde_json::from_value(id)?))
}

/// Waits until a number of every node's feed is this; gives when the last one said so.
async fn all_nodes(cluster: &Cluster, what: &str, count: usize) -> anyhow::Result<Instant> {
    let client = reqwest::Client::new();
    let begun = Instant::now();
    let mut missing: BTreeMap<String, String> = cluster
        .plan
        .nodes()
        .into_iter()
        .map(|node| (node.name, format!("http://{}/status", node.operator)))
        .collect();
    while !missing.is_empty() {
        anyhow::ensure!(begun.elapsed() < PATIENCE, "{missing:?} have no {count} {what}");
        let mut still = BTreeMap::new();
        for (name, url) in missing {
            let status: Value = client.get(&url).send().await?.json().await?;
            if status["feed"][what] != count {
                still.insert(name, url);
            }
        }
        missing = still;
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    Ok(Instant::now())
}

fn figures(what: &str, mut times: Vec<Duration>) -> anyhow::Result<()> {
    times.sort_unstable();
    let (median, worst) = (times[times.len() / 2], times[times.len() - 1]);
    println!("{what}: the worst of {} took {worst:?}", times.len());
    let what = format!(
        "{what}, the median until every node of 5 districts has it, the command's own start included"
    );
    speed::promised(&what, median, PROMISED)
}

#[tokio::test(flavor = "multi_thread")]
async fn two_officers_release_and_withdraw_within_two_seconds_everywhere() -> anyhow::Result<()> {
    let cluster = Cluster::whole().start().await?;
    let sign_ins = enrol(&cluster, RUNS + 2).await?;
    let officers = Person::officers(&cluster).await?;
    let mut papers = Vec::new();
    for number in 0..RUNS {
        papers.push(planned(&cluster, number, "").await?);
    }
    all_nodes(&cluster, "papers", RUNS).await?;
    refused(cluster.ctl(&["paper", "release", &papers[0].0]).await, "officer")?;

    let mut times = Vec::new();
    for (number, (paper, _)) in papers.iter().enumerate() {
        let begun = both(&officers, &format!("paper release {paper}")).await?;
        times.push(all_nodes(&cluster, "released", number + 1).await? - begun);
    }
    figures("release by two officers", times)?;
    remembered(&cluster).await?;
    withdrawn(&cluster, &officers, &papers, &sign_ins).await?;
    version_gate(&cluster).await
}

/// A node that is killed and started with the WAN cut has the keys.
async fn remembered(cluster: &Cluster) -> anyhow::Result<()> {
    cluster.wan("nashik", Line::Cut).await?;
    let node = cluster.nodes_of("nashik").swap_remove(0);
    cluster.kill(&node.name).await?;
    cluster.start_again(&node.name).await?;
    eventually("the node remembers", PATIENCE, || async {
        let status = cluster
            .node_status(&node)
            .await
            .map_err(|error| error.to_string())?;
        let is_so = status["feed"]["released"] == RUNS && status["wan"]["state"] == "cut";
        if is_so { Ok(()) } else { Err(status.to_string()) }
    })
    .await?;
    cluster.wan("nashik", Line::Whole).await
}

/// The first paper is being sat; all are withdrawn one after the other.
async fn withdrawn(
    cluster: &Cluster,
    officers: &Officers<'_>,
    papers: &[(String, SittingId)],
    sign_ins: &[SignIn],
) -> anyhow::Result<()> {
    let (_, sitting) = papers[0];
    let one = sign_ins
        .iter()
        .find(|one| one.district == "pune")
        .context("a candidate")?;
    let mut client = crowd::client(crowd::addresses(cluster, one), one)?;
    client.sign_in_with_retry(crowd::RETRY_LIMIT).await?;
    let started = client.start_with_retry(sitting, crowd::RETRY_LIMIT).await?;
    let given = [local::teacher::Given {
        item: started.order[0].item,
        seq: started.next_seq,
        response: None,
        marked: true,
    }];
    client.save(&given).await?;
    let mut times = Vec::new();
    for (number, (paper, _)) in papers.iter().enumerate() {
        let begun = both(officers, &format!("paper withdraw {paper} --reason misprinted")).await?;
        times.push(all_nodes(cluster, "withdrawn", number + 1).await? - begun);
        if number == 0 {
            let saved: Value = client
                .call(
                    reqwest::Method::POST,
                    "attempt/responses",
                    Some(serde_json::json!({ "responses": [
                        { "item": given[0].item, "seq": given[0].seq + 1, "response": null, "marked": false }
                    ] })),
                )
                .await?;
            assert_eq!(saved["withdrawn"], "misprinted", "the running page is told");
            let attempt = client.attempt().await?;
            assert_eq!(
                attempt["responses"].as_array().map(Vec::len),
                Some(1),
                "what was given stays"
            );
            let again = client
                .start(sitting)
                .await
                .expect_err("it is not given out any more");
            assert_eq!(again.slug(), "withdrawn", "{again}");
            let paper = client
                .paper(&paper.replace('v', "/"))
                .await
                .expect_err("nor the sealed bytes");
            assert_eq!(paper.slug(), "withdrawn", "{paper}");
        }
    }
    figures("withdrawal by two officers", times)
}

/// What each node says itself.
async fn reasons_of_all(cluster: &Cluster) -> anyhow::Result<Vec<String>> {
    let mut reasons = Vec::new();
    for node in cluster.plan.nodes() {
        let said = cluster.node_status(&node).await?;
        reasons.push(format!("{}: {} of {}", node.name, said["reasons"], said["feed"]));
    }
    Ok(reasons)
}

/// A sitting for older programs only: the nodes and the centre say why they are not ready.
async fn version_gate(cluster: &Cluster) -> anyhow::Result<()> {
    let node = cluster.nodes_of("pune").swap_remove(0);
    let ready = cluster.node_status(&node).await?;
    assert_eq!(ready["ready"], true, "{ready}");
    let (_, sitting) = planned(cluster, RUNS, "--node-max 0.0.1").await?;
    let why = format!("sitting {sitting}: this program is");
    let begun = Instant::now();
    eventually("node and centre say why", PATIENCE, || async {
        let node = cluster
            .node_status(&node)
            .await
            .map_err(|error| error.to_string())?;
        let centre = cluster
            .ctl(&["status"])
            .await
            .map_err(|error| error.to_string())?;
        let nodes: Vec<&Value> = centre["districts"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|district| district["nodes"].as_array())
            .flatten()
            .collect();
        let all_say = nodes
            .iter()
            .all(|node| node["not_ready"].to_string().contains(&why));
        if node["ready"] == false && node["reasons"].to_string().contains(&why) && all_say {
            Ok(())
        } else {
            let nodes = reasons_of_all(cluster).await.map_err(|error| error.to_string())?;
            Err(format!("{nodes:?} / {centre}"))
        }
    })
    .await?;
    println!(
        "a version out of range: node and centre said so after {:?}",
        begun.elapsed()
    );
    nobody_sits_two_exams_at_once(cluster, sitting).await
}

async fn nobody_sits_two_exams_at_once(cluster: &Cluster, last: SittingId) -> anyhow::Result<()> {
    let paper = crowd::import_paper(cluster, "again.csv", &Exam::made(3).csv).await?;
    let (exam, minutes) = (RUNS + 1, RUNS * 180 + 30);
    let create = format!(
        "sitting create --exam exam-{exam} --paper {paper} --title Again --opens +{minutes}m --closes +2h --duration 60m --districts pune"
    );
    refused(
        ops(cluster, &create).await,
        &format!("may write in sitting {last}, "),
    )
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scheduled_release_happens_once_at_its_time_though_the_leader_is_killed() -> anyhow::Result<()> {
    let cluster = Cluster::builder()
        .coordinators(3)
        .districts(&["pune"])
        .start()
        .await?;
    enrol(&cluster, 1).await?;
    let officers = Person::officers(&cluster).await?;
    let (paper, _) = planned(&cluster, 0, "").await?;
    all_nodes(&cluster, "papers", 1).await?;
    let due = schedule(&officers, &paper).await?;
    let leader = cluster.leader().await?;
    cluster.kill(&leader).await?;
    println!("{leader}, who led, is killed; the release is due at {due}");
    all_nodes(&cluster, "released", 1).await?;
    let late = Timestamp::now().duration_since(due);
    assert!(
        !late.is_negative(),
        "the key was given out {late:#} before its time"
    );
    println!("scheduled release: every node {late:#} after its time");
    Ok(())
}

/// Schedules the release as soon as this machine gets both approvals in before it is due.
async fn schedule(officers: &Officers<'_>, paper: &str) -> anyhow::Result<Timestamp> {
    for lead_seconds in [8, 30, 120] {
        let due = Timestamp::from_second(Timestamp::now().as_second() + lead_seconds)?;
        match both(officers, &format!("paper schedule {paper} --at {due}")).await {
            Err(error) if error.to_string().contains("has passed") => {}
            approved => return approved.map(|_| due),
        }
    }
    anyhow::bail!("every time of release had passed")
}
