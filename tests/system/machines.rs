//! Machines over the years: a node is wiped, one retires, one gets another address; coordinators are replaced, move, and are lost but for
//! one. After each, an exam is sat and the oracle is content. At last two lost coordinators come back, and the nodes refuse them.

use std::{fs, path::Path, sync::Arc, time::Duration};

use anyhow::{Context, ensure};
use local::demo::plan::{CoordinatorPlan, NodePlan};
use protocol::ids::SittingId;
use tests::{
    binary::pariksha,
    cluster::{Cluster, PATIENCE, eventually, until},
    crowd::{self, Memories, Pace, SignIn},
    exam::Exam,
    folder::copy_folder,
    oracle,
    portal::sample::ctl,
};

use crate::care;

const PACE: Pace = Pace {
    arrive_within: Duration::ZERO,
    think_at_most: Duration::from_millis(20),
    change_percent: 10,
};

/// People who each sit one exam, with what it is.
struct Season {
    exam: Arc<Exam>,
    /// The paper and the candidates of each exam, from `exam-1` on.
    exams: Vec<(String, Vec<SignIn>)>,
    /// A district whose node is not where it was, and where that is.
    moved: Option<(String, String)>,
    /// Where a node was that serves nobody.
    retired: Option<String>,
}

/// An exam that was sat, with what the candidates were told.
type Sat = (SittingId, Memories);

/// Candidates of each exam: one in each district.
const DISTRICTS: [&str; 5] = ["mumbai", "pune", "nagpur", "nashik", "aurangabad"];

impl Season {
    async fn prepare(cluster: &Cluster, count: usize) -> anyhow::Result<Self> {
        let (exam, mut exams) = (Arc::new(Exam::made(6)), Vec::new());
        for number in 1..=count {
            let row = |(number, district)| format!("{number},Resident {number},{district}\n");
            let rows: String = (number * 100..).zip(DISTRICTS).map(row).collect();
            let (name, list) = (format!("exam-{number}"), format!("number,name,district\n{rows}"));
            let paper = crowd::import_paper(cluster, &format!("{name}.csv"), &exam.csv).await?;
            exams.push((paper, crowd::register(cluster, &name, &list).await?));
        }
        Ok(Self {
            exams,
            exam,
            moved: None,
            retired: None,
        })
    }

    /// The exam with this number is planned, sat and judged.
    async fn is_sat(&self, cluster: &Cluster, number: usize, after: &str) -> anyhow::Result<()> {
        let sat = self.sit(cluster, number, after).await?;
        self.judge(cluster, &sat, after).await
    }

    async fn judge(&self, cluster: &Cluster, sat: &Sat, after: &str) -> anyhow::Result<()> {
        let counts = oracle::judge(cluster, &self.exam, &sat.1, sat.0).await;
        println!(
            "after {after}: {}",
            counts.with_context(|| format!("after {after}"))?
        );
        Ok(())
    }

    async fn sit(&self, cluster: &Cluster, number: usize, after: &str) -> anyhow::Result<Sat> {
        let (name, (paper, sign_ins)) = (format!("exam-{number}"), &self.exams[number - 1]);
        let create = format!(
            "sitting create --exam {name} --paper {paper} --title Morning --opens now --closes +3h --duration 60m"
        );
        // Coordinators that have just started name their last leader before it leads again. A command may then fail and still take effect.
        let sitting = until(&name, async || {
            let listed = cluster.ctl(&["sitting", "list"]).await?;
            let mut all = listed.as_array().into_iter().flatten();
            match all.find(|one| one["exam"] == name) {
                Some(planned) => Ok(serde_json::from_value(planned["id"].clone())?),
                None => Ok(serde_json::from_value(ctl(cluster, &create).await?["id"].take())?),
            }
        })
        .await?;
        cluster.ctl_with_retry(&["paper", "release", paper]).await?;
        let sat = sign_ins.iter().map(|sign_in| async {
            let nodes = match &self.moved {
                Some((district, url)) if *district == sign_in.district => vec![url.clone()],
                _ => crowd::addresses(cluster, sign_in),
            };
            for node in nodes.iter().filter(|node| self.retired.as_ref() != Some(*node)) {
                crowd::until_startable_at(node, sign_in, sitting).await?;
            }
            let (client, seed) = (crowd::client(nodes, sign_in)?, u64::from(sign_in.candidate.0));
            let exam = Arc::clone(&self.exam);
            let memory = crowd::sit(client, sitting, exam, PACE, seed, Arc::default()).await?;
            anyhow::Ok((sign_in.candidate, memory))
        });
        let memories = futures::future::try_join_all(sat).await;
        let memories = memories.with_context(|| format!("after {after}"))?;
        Ok((sitting, memories.into_iter().collect()))
    }
}

async fn run(role: &str, arguments: &[&str]) -> anyhow::Result<()> {
    let mut command = tokio::process::Command::new(pariksha());
    let output = command.arg(role).args(arguments).output().await?;
    ensure!(
        output.status.success(),
        "{role} {arguments:?}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(())
}

async fn centre_is_whole(cluster: &Cluster) -> anyhow::Result<()> {
    eventually("three coordinators are up and one leads", PATIENCE, || async {
        let status = cluster
            .ctl(&["status"])
            .await
            .map_err(|error| format!("{error:#}"))?;
        let all = status["coordinators"].as_array().cloned().unwrap_or_default();
        let is_whole = all.len() == 3 && all.iter().all(|one| one["up"] == true && one["voter"] == true);
        (is_whole && !status["leader"].is_null())
            .then_some(())
            .ok_or_else(|| status["coordinators"].to_string())
    })
    .await
}

/// The id of the coordinator at each place, in the places' order.
async fn ids(cluster: &Cluster) -> anyhow::Result<Vec<u64>> {
    let listed = cluster.ctl(&["coordinator", "list"]).await?;
    let at = |link: &str| {
        let mut all = listed.as_array().into_iter().flatten();
        all.find(|one| one["link_address"] == link)?["id"].as_u64()
    };
    let places = cluster.plan.coordinators();
    let ids = places.iter().map(|place| at(&place.link.to_string()));
    ids.collect::<Option<_>>()
        .with_context(|| format!("not all are listed: {listed}"))
}

async fn nodes_come_and_go(cluster: &mut Cluster, season: &mut Season) -> anyhow::Result<()> {
    let wiped = cluster.nodes_of("pune")[0].clone();
    cluster.kill(&wiped.name).await?;
    fs::remove_dir_all(&wiped.data)?;
    cluster.ctl(&["node", "remove", &wiped.name]).await?;
    // It joins again under its name, as the first start does.
    cluster.restart().await?;
    season.is_sat(cluster, 1, "a node was wiped").await?;

    let retired = cluster.nodes_of("mumbai")[1].clone();
    cluster.ctl(&["node", "remove", &retired.name]).await?;
    eventually("the retired node serves nobody", PATIENCE, || async {
        let status = cluster
            .node_status(&retired)
            .await
            .map_err(|error| error.to_string())?;
        let reasons = status["reasons"].to_string();
        reasons.contains("was removed").then_some(()).ok_or(reasons)
    })
    .await?;
    season.retired = Some(format!("http://localhost:{}", retired.plain.port()));
    let sat = season.sit(cluster, 2, "a node retired").await?;
    // Its machine is of use again: it joins with a new token.
    cluster.kill(&retired.name).await?;
    fs::remove_dir_all(&retired.data)?;
    cluster.restart().await?;
    season.retired = None;
    season.judge(cluster, &sat, "a node retired").await?;

    let moved = cluster.nodes_of("nashik")[0].clone();
    let port = cluster.plan.port_base + 89;
    let (settings, url) = (moved.data.join("node.toml"), format!("http://localhost:{port}"));
    change(&settings, &moved.plain.to_string(), &format!("127.0.0.1:{port}"))?;
    cluster.kill(&moved.name).await?;
    cluster.start_again(&moved.name).await?;
    season.moved = Some((moved.district.to_owned(), url.clone()));
    let (data, operator) = (moved.data.to_string_lossy(), moved.operator.to_string());
    let said = [
        "move",
        "--data",
        &data,
        "--operator-address",
        &operator,
        "--public-url",
        &url,
    ];
    eventually("the node can tell where it is", PATIENCE, || async {
        run("as-node", &said).await.map_err(|error| format!("{error:#}"))
    })
    .await?;
    until("the centre lists the new address", async || {
        let nodes = cluster.ctl(&["node", "list"]).await?;
        let mut nodes = nodes.as_array().into_iter().flatten();
        let listed = nodes
            .find(|node| node["name"] == moved.name)
            .context("it is listed")?;
        ensure!(listed["candidate_url"] == url, "{listed}");
        Ok(())
    })
    .await?;
    season.is_sat(cluster, 3, "a node moved").await
}

fn change(path: &Path, from: &str, to: &str) -> anyhow::Result<()> {
    let text = fs::read_to_string(path)?;
    ensure!(text.contains(from), "{from} is not in {text}");
    Ok(fs::write(path, text.replace(from, to))?)
}

/// Where a coordinator moves to, with where it stood: its link, and its ops API. Nobody's file names these.
fn addresses(cluster: &Cluster, place: &CoordinatorPlan) -> [(String, String); 2] {
    [(place.link, 90), (place.ops, 93)].map(|(planned, offset)| {
        let port = cluster.plan.port_base + offset + place.index;
        (planned.to_string(), format!("127.0.0.1:{port}"))
    })
}

/// Afterwards each address in the nodes' files, and each that `ops.json` had, is dead.
async fn coordinators_move_one_by_one(cluster: &Cluster) -> anyhow::Result<()> {
    for place in cluster.plan.coordinators() {
        cluster.kill(&place.name).await?;
        let moves = addresses(cluster, &place);
        for (planned, new) in &moves {
            change(&place.data.join("coordinator.toml"), planned, new)?;
        }
        cluster.start_again(&place.name).await?;
        centre_is_whole(cluster).await?;
        eventually("ops.json has the new address", PATIENCE, || async {
            cluster
                .ctl(&["status"])
                .await
                .map_err(|error| format!("{error:#}"))?;
            let context =
                fs::read_to_string(cluster.plan.ops_context()).map_err(|error| error.to_string())?;
            context
                .contains(&moves[1].1[9..])
                .then_some(())
                .ok_or_else(|| "it lacks it".to_owned())
        })
        .await?;
        for node in cluster.plan.nodes() {
            eventually("each node has the new address", PATIENCE, || async {
                let is_there = has_text(&node.data.join("feed"), &moves[0].1).unwrap_or(false);
                is_there.then_some(()).ok_or_else(|| node.name.clone())
            })
            .await?;
        }
    }
    // One that starts now has only its disk to tell it.
    let node = &cluster.nodes_of("nagpur")[0];
    cluster.kill(&node.name).await?;
    cluster.start_again(&node.name).await
}

/// Whether a file in or below a folder has a text.
fn has_text(path: &Path, text: &str) -> std::io::Result<bool> {
    if path.is_file() {
        return Ok(fs::read(path)?
            .windows(text.len())
            .any(|part| part == text.as_bytes()));
    }
    fs::read_dir(path)?.try_fold(false, |is_found, entry| {
        Ok(is_found || has_text(&entry?.path(), text)?)
    })
}

/// A coordinator's settings get the addresses of the plan again.
fn move_back(cluster: &Cluster, place: &CoordinatorPlan) -> anyhow::Result<()> {
    let mut moves = addresses(cluster, place).into_iter();
    moves.try_for_each(|(planned, new)| change(&place.data.join("coordinator.toml"), &new, &planned))
}

/// All are stopped, and start at other addresses than the others know: those that the nodes' files name.
async fn all_coordinators_move(cluster: &Cluster, ids: &[u64]) -> anyhow::Result<()> {
    let places = cluster.plan.coordinators();
    for place in &places {
        move_back(cluster, place)?;
    }
    let where_is = |index: usize| format!("{}={}", ids[index], places[index].link);
    let data = places[0].data.to_string_lossy().into_owned();
    let (second, third) = (where_is(1), where_is(2));
    let others = [
        "moved",
        "--data",
        &data,
        "--coordinator",
        &second,
        "--coordinator",
        &third,
    ];
    run("as-coordinator", &others).await?;
    for place in &places {
        cluster.start_again(&place.name).await?;
    }
    centre_is_whole(cluster).await
}

/// All are lost but what lies in the first one's directory; two new ones join it.
async fn one_makes_the_centre_again(cluster: &mut Cluster) -> anyhow::Result<()> {
    let places = cluster.plan.coordinators();
    for place in &places[1..] {
        if place.data.exists() {
            fs::remove_dir_all(&place.data)?;
        }
    }
    let data = places[0].data.to_string_lossy().into_owned();
    let key = cluster.plan.cluster_key().to_string_lossy().into_owned();
    let recover = ["recover", "--data", &data, "--cluster-key", &key];
    let asked = run("as-coordinator", &recover).await;
    let asked = asked.expect_err("nothing is done yet").to_string();
    ensure!(asked.contains("--yes"), "it says first what it costs: {asked}");
    run("as-coordinator", &[&recover[..], &["--yes"]].concat()).await?;
    cluster.restart().await?;
    centre_is_whole(cluster).await
}

#[tokio::test(flavor = "multi_thread")]
async fn exams_go_on_whatever_becomes_of_the_machines() -> anyhow::Result<()> {
    // As on real machines. The local system's nodes keep to their relays otherwise.
    let follows = [("PARIKSHA_NODE_LINK__FOLLOW_DIRECTORY", "true")];
    let mut cluster = Cluster::whole().settings(&follows).start().await?;
    let mut season = Season::prepare(&cluster, 8).await?;
    nodes_come_and_go(&mut cluster, &mut season).await?;

    for place in cluster.plan.coordinators() {
        let wiped = cluster.local(&["wipe", &place.name]).await?;
        ensure!(
            wiped.status.success(),
            "{}",
            String::from_utf8_lossy(&wiped.stderr)
        );
    }
    centre_is_whole(&cluster).await?;
    season
        .is_sat(&cluster, 4, "all coordinators were replaced")
        .await?;

    let (places, ids) = (cluster.plan.coordinators(), ids(&cluster).await?);
    let context = fs::read(cluster.plan.ops_context())?;
    coordinators_move_one_by_one(&cluster).await?;
    season
        .is_sat(&cluster, 5, "coordinators moved one by one")
        .await?;

    for place in &places {
        cluster.kill(&place.name).await?;
    }
    let backup = cluster.path("backup");
    copy_folder(&places[0].data, &backup)?;
    fs::write(cluster.plan.ops_context(), context)?;
    all_coordinators_move(&cluster, &ids).await?;
    let after = "all coordinators moved at once";
    let moved = season.sit(&cluster, 6, after).await?;
    season.judge(&cluster, &moved, after).await?;
    ctl(&cluster, "exam close exam-6 --out @exam-6").await?;

    for place in &places {
        cluster.kill(&place.name).await?;
    }
    for place in &places[1..] {
        fs::rename(&place.data, place.data.with_extension("lost"))?;
    }
    one_makes_the_centre_again(&mut cluster).await?;
    let after = "two coordinators of three were lost";
    let survived = season.sit(&cluster, 7, after).await?;
    season.judge(&cluster, &survived, after).await?;
    ctl(&cluster, "exam close exam-7 --out @exam-7").await?;

    // The copy lacks the sittings and closings of those two exams, and was made at other addresses.
    for place in &places {
        cluster.kill(&place.name).await?;
        fs::remove_dir_all(&place.data)?;
    }
    copy_folder(&backup, &places[0].data)?;
    move_back(&cluster, &places[0])?;
    one_makes_the_centre_again(&mut cluster).await?;
    comes_back(&cluster, moved.0, "exam-6").await?;
    comes_back(&cluster, survived.0, "exam-7").await?;
    let after = "the main server was put back from a copy";
    season.is_sat(&cluster, 8, after).await?;
    season.judge(&cluster, &moved, after).await?;
    season.judge(&cluster, &survived, after).await?;
    two_lost_coordinators_are_refused(&cluster).await
}

/// The main server is off, and the two machines that it was recovered without form a second one.
async fn two_lost_coordinators_are_refused(cluster: &Cluster) -> anyhow::Result<()> {
    let (places, nodes) = (cluster.plan.coordinators(), cluster.plan.nodes());
    for place in &places {
        cluster.kill(&place.name).await?;
    }
    for place in &places[1..] {
        fs::remove_dir_all(&place.data)?;
        fs::rename(place.data.with_extension("lost"), &place.data)?;
        cluster.start_again(&place.name).await?;
    }
    cluster.takes_commands().await?;
    let refuses = async |node: &NodePlan| {
        let wan = cluster.node_status(node).await?["wan"].take();
        ensure!(wan["refused"].is_string() && wan["state"] != "connected", "{wan}");
        Ok(())
    };
    for node in &nodes {
        until("the node refuses them", async || refuses(node).await).await?;
    }
    let node = &nodes[0];
    let advice = ["was replaced by a restore", "pariksha-node forget-restores"];
    care::says(async || care::at_node(node, "doctor --json").await, &advice).await?;
    care::says(async || care::at_node(node, "status").await, &["is refused"]).await?;

    run(
        "as-node",
        &["forget-restores", "--data", &node.data.to_string_lossy()],
    )
    .await?;
    until("the node accepts them again", async || {
        let wan = cluster.node_status(node).await?["wan"].take();
        ensure!(wan["refused"].is_null() && wan["state"] == "connected", "{wan}");
        Ok(())
    })
    .await?;
    refuses(&nodes[1]).await
}

/// The nodes have the sitting still, and the observer has the closing.
async fn comes_back(cluster: &Cluster, lost: SittingId, exam: &str) -> anyhow::Result<()> {
    let number = lost.to_string();
    eventually("the nodes show the lost sitting", PATIENCE, || async {
        let listed = cluster.ctl(&["sitting", "lost"]).await;
        let listed = listed.map_err(|error| format!("{error:#}"))?;
        (listed[0]["id"] == lost.0)
            .then_some(())
            .ok_or_else(|| listed.to_string())
    })
    .await?;
    let status = cluster.ctl(&["status"]).await?;
    ensure!(status["alarms"].to_string().contains("take-back"), "{status}");
    let again = cluster.ctl(&["sitting", "take-back", &number]).await?;
    ensure!(again["id"] == lost.0, "{again}");
    cluster
        .ctl(&["paper", "release", again["paper"].as_str().context("a paper")?])
        .await?;
    ctl(cluster, &format!("exam take-back {exam} @{exam}"))
        .await
        .map(drop)
}
