//! Every district answers while its line is cut. Then the lines come back, each at another rate.

use std::{fmt::Write, time::Duration};

use anyhow::{Context, ensure};
use futures::{StreamExt, TryStreamExt, future::try_join_all, stream};
use local::{demo::line::Line, teacher::Given};
use protocol::{
    frame::Frame,
    ids::{ItemNo, OptionId, SittingId},
    response::Response,
    wire::{centre::Up, chain::Chain},
};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use serde_json::Value;
use tests::{
    cluster::{Cluster, eventually},
    crowd::{self, Memories, RETRY_LIMIT, SignIn},
    oracle::{self, CentralLogs},
};
use tokio::time::{Instant, sleep};

use super::{is_full_size, offered_bytes, patience, slow_down, traffic, until_status};
use crate::campaign::seed;

/// Each candidate ticks so many questions and writes one essay.
const TICKS: u16 = 40;

/// District, kbit/s, and candidates in the short form. In the full one each has 500. Mumbai's two nodes share their line.
const LINES: [(&str, u32, usize); 5] = [
    ("pune", 16, 12),
    ("nagpur", 64, 40),
    ("nashik", 256, 40),
    ("aurangabad", 2_000, 40),
    ("mumbai", 64, 60),
];

/// How often the short form may send its backlog once a link stands. Headers and reports take about 1.2; sending it twice takes over 2.
///
/// What comes before the link is left out. At 16 kbit/s a handshake waits in the line's queue for longer than QUIC and the node wait for
/// its answer, so it is repeated, also to the other coordinators. That can cost as much as the short backlog.
const SHORT_TIMES_MAX: f64 = 1.6;

/// The same for the full size, with handshakes and with what the queue dropped.
const FULL_TIMES_MAX: f64 = 1.2;

/// How a backlog went through.
struct Drained {
    since_healed: Duration,
    since_linked: Duration,
    offered_bytes: u64,
    /// Offered before any node had a link.
    handshake_bytes: u64,
    /// Carried from then on, without what the queue dropped.
    linked_bytes: u64,
    /// The last `wan.backlog` of the first node that had a rate and a remaining time.
    forecast: Option<Value>,
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backlog_goes_through_every_slow_line_once() -> anyhow::Result<()> {
    let seed = seed("slow_lines");
    let rates = [("PARIKSHA_NODE_HTTP__RATES__SIGN_IN_PER_ADDRESS", "100000")];
    let cluster = Cluster::whole().settings(&rates).start().await?;
    let sign_ins = crowd::register(&cluster, crowd::EXAM, &applicants()).await?;
    let sitting = crowd::open_exam(&cluster, crowd::EXAM, &paper(), "120m").await?;
    crowd::wait_until_startable(&cluster, &sign_ins, sitting).await?;
    let before = oracle::all_is_delivered(&cluster).await?;
    cluster.wan("all", Line::Cut).await?;
    let answering = stream::iter(&sign_ins).map(|sign_in| answer(&cluster, sign_in, sitting, seed));
    let memories: Memories = answering.buffer_unordered(40).try_collect().await?;
    for node in cluster.plan.nodes() {
        until_status(&cluster, &node, "it sees the cut", |status| {
            status["wan"]["state"] == "cut"
        })
        .await?;
    }

    let draining = try_join_all(LINES.map(|(district, kbit, _)| drain(&cluster, district, kbit)));
    let (drained, ()) = tokio::try_join!(draining, centre_shows_a_slow_line(&cluster))?;

    let counts = oracle::acknowledged_is_there(&cluster, &memories, sitting).await?;
    assert_eq!(counts.acknowledged, sign_ins.len() * usize::from(TICKS + 1));
    let after = oracle::central_logs(&cluster).await?;
    let mut misses = String::new();
    for ((district, kbit, _), drained) in LINES.into_iter().zip(drained) {
        let needed = needed_bytes(&cluster, district, &before, &after).await?;
        let sent = drained.offered_bytes as f64 / needed as f64;
        let sent_linked = drained.linked_bytes as f64 / needed as f64;
        let share = needed as f64 * 8.0 / drained.since_linked.as_secs_f64() / f64::from(kbit * 1_000);
        println!(
            "{district}, {kbit} kbit/s: {needed} bytes in {:.1?} ({:.1?} since the line came back), {:.0} % of the rate, \
             sent {sent:.2} times: {} bytes of handshakes, then {sent_linked:.2} times; {}",
            drained.since_linked,
            drained.since_healed,
            share * 100.0,
            drained.handshake_bytes,
            drained.forecast.as_ref().unwrap_or(&Value::Null)
        );
        let is_missed = if is_full_size() {
            sent > FULL_TIMES_MAX || share < 0.7
        } else {
            sent_linked > SHORT_TIMES_MAX
        };
        if is_missed {
            write!(misses, " {district}")?;
        }
        if kbit <= 64 {
            let rate = drained
                .forecast
                .and_then(|forecast| forecast["rate_kbit"].as_u64());
            let rate = rate.with_context(|| format!("{district} never showed its rate and the time left"))?;
            ensure!(
                (1..=u64::from(kbit) * 3 / 2).contains(&rate),
                "{district} showed {rate} kbit/s"
            );
        }
    }
    ensure!(misses.is_empty(), "sent too often or too slowly:{misses}");
    println!("slow_lines: {counts}");
    Ok(())
}

fn applicants() -> String {
    let districts = (1..).zip(LINES).flat_map(|(place, (district, _, short))| {
        let numbers = (place * 1_000..).take(if is_full_size() { 500 } else { short });
        numbers.map(move |number| format!("{number},Resident {number},R-{number},{district}\n"))
    });
    "number,name,roll,district\n".to_owned() + &districts.collect::<String>()
}

fn paper() -> String {
    let ticks = (1..=TICKS).map(|no| format!("choice,B,Which is {no} b?,{no} a,{no} b,{no} c,{no} d\n"));
    format!(
        "kind,key,stem,a,b,c,d\n{}long,,Describe a lesson.,,,,\n",
        ticks.collect::<String>()
    )
}

/// Some 4,000 characters of Devanagari, from a vocabulary that all share.
fn essay(random: &mut StdRng) -> String {
    let mut shared = StdRng::seed_from_u64(1);
    let mut word = || -> String {
        let letters = shared.random_range(3..9);
        (0..letters).map(|_| shared.random_range('क'..='ह')).collect()
    };
    let words: Vec<String> = (0..5_000).map(|_| word()).collect();
    let chosen = (0..600).filter_map(|_| words.choose(random).map(String::as_str));
    chosen.collect::<Vec<_>>().join(" ")
}

/// Each answer is saved by itself, as the page does.
async fn answer(
    cluster: &Cluster,
    sign_in: &SignIn,
    sitting: SittingId,
    seed: u64,
) -> anyhow::Result<(protocol::ids::CandidateId, local::teacher::Memory)> {
    let mut random = StdRng::seed_from_u64(seed ^ u64::from(sign_in.candidate.0));
    let mut client = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    let started = client.start_with_retry(sitting, RETRY_LIMIT).await?;
    for (seq, no) in (started.next_seq..).zip(1..=TICKS + 1) {
        let response = if no > TICKS {
            Response::Text(essay(&mut random))
        } else {
            Response::Choice(OptionId(random.random_range(1..=4)))
        };
        let given = Given {
            item: ItemNo(no),
            seq,
            response: Some(response),
            marked: false,
        };
        let saved = client.save_with_retry(&[given], RETRY_LIMIT).await?;
        ensure!(saved.refused.is_empty(), "{:?}", saved.refused);
    }
    Ok((sign_in.candidate, client.memory))
}

/// Brings the line back and watches the district's nodes until the centre has all of their logs.
async fn drain(cluster: &Cluster, district: &str, kbit: u32) -> anyhow::Result<Drained> {
    let before = traffic(cluster, district).await?.from_home;
    slow_down(cluster, district, kbit).await?;
    let healed = Instant::now();
    let (mut linked, mut forecast) = (None, None);
    let mut unlinked = before;
    loop {
        // Read before the nodes are asked, so that it cannot hold an answer if they have no link yet.
        let so_far = traffic(cluster, district).await?.from_home;
        let nodes = cluster.nodes_of(district);
        let all = try_join_all(nodes.iter().map(|node| cluster.node_status(node))).await?;
        if all.iter().any(|status| status["wan"]["state"] == "connected") {
            linked.get_or_insert_with(Instant::now);
        } else if linked.is_none() {
            unlinked = so_far;
        }
        let backlog = &all[0]["wan"]["backlog"];
        if backlog["rate_kbit"].as_u64() > Some(0) && backlog["seconds_left"].is_u64() {
            forecast = Some(backlog.clone());
        }
        if all
            .iter()
            .all(|status| status["log"]["delivered"] == status["log"]["head"])
        {
            let after = traffic(cluster, district).await?.from_home;
            return Ok(Drained {
                since_healed: healed.elapsed(),
                since_linked: linked.unwrap_or(healed).elapsed(),
                offered_bytes: offered_bytes(after) - offered_bytes(before),
                handshake_bytes: offered_bytes(unlinked) - offered_bytes(before),
                linked_bytes: offered_bytes(after)
                    - offered_bytes(unlinked)
                    - (after.dropped_bytes - unlinked.dropped_bytes),
                forecast,
            });
        }
        ensure!(healed.elapsed() < patience(), "{district} is stuck: {all:?}");
        // Often enough for the time to be right within a percent.
        sleep(Duration::from_millis((16_000 / u64::from(kbit)).clamp(50, 500))).await;
    }
}

async fn centre_shows_a_slow_line(cluster: &Cluster) -> anyhow::Result<()> {
    eventually("the centre shows a slow line", patience(), || async {
        // Seldom: each look is a process, and takes the machine from those that are timed.
        sleep(Duration::from_secs(2)).await;
        let output = cluster
            .local(&["ctl", "status"])
            .await
            .map_err(|error| error.to_string())?;
        let status = String::from_utf8_lossy(&output.stdout);
        let mut lines = status.lines().filter(|line| line.starts_with("slow line: "));
        if lines.any(|line| line.contains(" kbit/s they are through in about ")) {
            Ok(())
        } else {
            Err(status.into_owned())
        }
    })
    .await
}

/// The least that the district's backlog could have on the line: the centre's own copy of it, compressed in one piece, without any
/// header, report or handshake.
async fn needed_bytes(
    cluster: &Cluster,
    district: &str,
    before: &CentralLogs,
    after: &CentralLogs,
) -> anyhow::Result<u64> {
    let mut needed = 0;
    for node in cluster.nodes_of(district) {
        let status = cluster.node_status(&node).await?;
        let log = status["log"]["id"].as_str().context("a node names its log")?;
        let held = before.get(log).map_or(0, |log| log.frames.len());
        let frames: &[Frame] = &after[log].frames[held..];
        let mut messages = Vec::new();
        for batch in frames.chunks(200) {
            let chain = Chain::of(batch).context("frames of one log are a chain")?;
            messages.extend(protocol::codec::encode(&Up::Chain(chain))?);
        }
        // The level that links use.
        needed += zstd::bulk::compress(&messages, 5)?.len() as u64;
    }
    Ok(needed)
}
