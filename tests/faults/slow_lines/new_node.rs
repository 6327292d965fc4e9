//! The way down: a machine joins at 16 kbit/s and gets candidates and paper at 64 kbit/s. Beside it, a district whose UDP is throttled
//! changes to TCP.

use std::{fmt::Write, process::Stdio};

use anyhow::{Context, ensure};
use local::demo::{line::Line, plan::NodePlan};
use rand::Rng;
use serde_json::Value;
use tests::{cluster::Cluster, crowd};
use tokio::time::Instant;

use super::{is_full_size, offered_bytes, slow_down, traffic, until_status};

#[tokio::test(flavor = "multi_thread")]
async fn a_new_node_gets_candidates_and_paper_over_a_slow_line() -> anyhow::Result<()> {
    let (candidates, picture_bytes) = if is_full_size() {
        (12_000, 2_000_000)
    } else {
        (600, 120_000)
    };
    // TCP passes by the local system's relays.
    let tcp_port = std::net::TcpListener::bind("127.0.0.1:0")?
        .local_addr()?
        .port()
        .to_string();
    let settings = [("PARIKSHA_COORDINATOR_LINK__TCP_PORT", tcp_port.as_str())];
    let cluster = Cluster::builder()
        .districts(&["pune", "nashik"])
        .settings(&settings)
        .start()
        .await?;
    let (new, throttled) = (
        cluster.nodes_of("nashik").remove(0),
        cluster.nodes_of("pune").remove(0),
    );
    cluster.kill(&new.name).await?;
    std::fs::remove_dir_all(&new.data)?;
    cluster.kill(&throttled.name).await?;
    at_node(&throttled, &["config", "set", "link.limits.tcp_port", &tcp_port]).await?;
    at_node(&throttled, &["config", "set", "link.rate_window_ms", "3000"]).await?;
    cluster.start_again(&throttled.name).await?;
    until_status(&cluster, &throttled, "it is linked", |status| {
        status["wan"]["state"] == "connected"
    })
    .await?;
    cluster.wan("pune", Line::Rate(64)).await?;

    let mut list = String::from("number,name,roll,district\n");
    for number in 1..=candidates {
        writeln!(list, "{number},Resident {number},R-{number},nashik")?;
    }
    crowd::register(&cluster, crowd::EXAM, &list).await?;
    crowd::open_paper(
        &cluster,
        crowd::EXAM,
        &paper(&cluster, picture_bytes).await?,
        "60m",
    )
    .await?;
    let has_paper = |status: &Value| status["feed"]["released"] == 1 && status["feed"]["blobs_missing"] == 0;

    slow_down(&cluster, "nashik", 16).await?;
    let began = Instant::now();
    join(&cluster, &new).await?;
    println!("joined at 16 kbit/s in {:.1?}", began.elapsed());
    slow_down(&cluster, "nashik", 64).await?;
    let before = traffic(&cluster, "nashik").await?.to_home;
    cluster.start_again(&new.name).await?;
    let began = Instant::now();
    let has_all = |status: &Value| has_paper(status) && status["candidates"]["known"] == candidates;
    until_status(&cluster, &new, "it has candidates and paper", has_all).await?;
    let sent = offered_bytes(traffic(&cluster, "nashik").await?.to_home) - offered_bytes(before);
    println!(
        "{candidates} candidates and a picture of {picture_bytes} bytes at 64 kbit/s: {:.1?}, {sent} bytes sent",
        began.elapsed()
    );

    until_status(&cluster, &throttled, "it has the paper, by TCP", |status| {
        has_paper(status) && status["wan"]["carrier"] == "tcp"
    })
    .await?;
    ensure!(cluster.node_status(&new).await?["wan"]["carrier"] == "udp");
    Ok(())
}

/// Imports a paper with a picture that cannot be compressed.
async fn paper(cluster: &Cluster, picture_bytes: usize) -> anyhow::Result<String> {
    let mut picture = vec![0; picture_bytes];
    rand::rng().fill_bytes(&mut picture);
    let header = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\x03\0\0\0\x03\0\x08\x02\0\0\0";
    picture[..header.len()].copy_from_slice(header);
    let folder = cluster.path("paper");
    std::fs::create_dir(&folder)?;
    std::fs::write(folder.join("map.png"), picture)?;
    let questions = "key,stem,a,b\nA,Which river is shown? [map.png: a map],Mula,Tapi\n";
    std::fs::write(folder.join("paper.csv"), questions)?;
    let import = ["paper", "import", &folder.to_string_lossy(), "--title", "Maps"];
    let imported = cluster.ctl(&import).await?;
    Ok(imported["paper"]
        .as_str()
        .context("the paper has a name")?
        .to_owned())
}

/// Joins an empty machine in the place of `node`, through the district's line.
async fn join(cluster: &Cluster, node: &NodePlan) -> anyhow::Result<()> {
    let token = cluster
        .ctl(&["node", "invite", "new", "--district", node.district])
        .await?;
    let mut flags = vec![
        format!(
            "--token={}",
            token["invitation"].as_str().context("a token is text")?
        ),
        format!("--link-address={}", node.link),
        format!("--https-address={}", node.https),
        format!("--plain-address={}", node.plain),
        format!("--operator-address={}", node.operator),
        format!("--public-url=http://localhost:{}", node.plain.port()),
    ];
    let relays = cluster.plan.relays(node);
    flags.extend(
        relays
            .iter()
            .map(|relay| format!("--main-server={}", relay.listen)),
    );
    let join: Vec<&str> = std::iter::once("join")
        .chain(flags.iter().map(String::as_str))
        .collect();
    at_node(node, &join).await
}

async fn at_node(node: &NodePlan, arguments: &[&str]) -> anyhow::Result<()> {
    let mut command = tokio::process::Command::new(tests::binary::pariksha());
    command
        .arg("as-node")
        .args(arguments)
        .arg("--data")
        .arg(&node.data);
    let output = command.stdin(Stdio::null()).output().await?;
    ensure!(
        output.status.success(),
        "{arguments:?}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(())
}
