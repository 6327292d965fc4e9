//! A node that is ended again and again, by a bad power line or by a person: each time a new life of its log begins. It starts as on the
//! first day, and takes no more memory. `PARIKSHA_STOPS=1000` for a long run.

use std::{path::Path, time::Duration};

use anyhow::{Context, ensure};
use local::teacher::{Given, any_response, submission_id};
use protocol::ids::SittingId;
use rand::{SeedableRng, rngs::StdRng};
use tests::{
    cluster::{Cluster, PATIENCE, eventually},
    crowd::{self, Memories, RETRY_LIMIT, SignIn},
    exam::Exam,
    process,
};
use tokio::time::Instant;

const NODE: &str = "aurangabad-1";

/// Less than what a small machine gives a node.
const MEMORY_KIB_MAX: u64 = 512 * 1024;

/// Starts that are compared: the first of them and the last.
const COMPARED: usize = 5;

/// From so many on, the last starts are compared with the first: fewer say nothing.
const MANY: usize = 200;

/// Logs that are kept as they are while they are written, which takes memory and time at each start.
fn databases(answers: &Path) -> anyhow::Result<usize> {
    let logs: Vec<_> = std::fs::read_dir(answers)?.collect::<Result<_, _>>()?;
    Ok(logs.iter().filter(|log| log.path().join("sled").is_dir()).count())
}

/// Ends a node again and again while one of its candidates answers in between; gives what the candidate was told.
pub(super) async fn ends_a_node(
    cluster: &Cluster,
    sitting: SittingId,
    exam: &Exam,
    sign_in: &SignIn,
) -> anyhow::Result<Memories> {
    let stops = std::env::var("PARIKSHA_STOPS").map_or(Ok(8), |stops| stops.parse())?;
    let node = cluster.plan.nodes().into_iter().find(|node| node.name == NODE);
    let node = node.context("it is planned")?;
    let mut client = crowd::client(crowd::addresses(cluster, sign_in), sign_in)?;
    client.sign_in_with_retry(RETRY_LIMIT).await?;
    let started = client.start_with_retry(sitting, RETRY_LIMIT).await?;
    let (item, known) = exam.items.iter().next().context("an item")?;
    let mut random = StdRng::seed_from_u64(1);
    let (mut starts, mut peak) = (Vec::new(), 0);
    for stop in 0..stops {
        let given = Given {
            item: *item,
            seq: started.next_seq + stop as u32,
            response: Some(any_response(&known.kind, &mut random)),
            marked: false,
        };
        client.save_with_retry(&[given], RETRY_LIMIT).await?;
        cluster.kill(NODE).await?;
        let begun = Instant::now();
        cluster.start_again(NODE).await?;
        eventually("the node is up", PATIENCE, || async {
            cluster
                .node_status(&node)
                .await
                .map(drop)
                .map_err(|error| error.to_string())
        })
        .await?;
        starts.push(begun.elapsed());
        peak = process::peak_kb(*cluster.process_ids().await?.get(NODE).context("it runs")?)?;
        ensure!(peak < MEMORY_KIB_MAX, "after {stop} stops it takes {peak} KiB");
    }
    let submission = submission_id(&mut random);
    client.submit_with_retry(&submission, RETRY_LIMIT).await?;
    let middle = |some: &[Duration]| {
        let mut some = some.to_vec();
        some.sort_unstable();
        some.get(some.len() / 2).copied().unwrap_or_default()
    };
    let (first, last) = (
        middle(&starts[..COMPARED.min(stops)]),
        middle(&starts[stops.saturating_sub(COMPARED)..]),
    );
    println!("{stops} stops: the first starts took {first:?}, the last {last:?}, at most {peak} KiB");
    ensure!(stops < MANY || last < first * 2, "{last:?} after {first:?}");
    let databases = databases(&node.data.join("answers"))?;
    ensure!(databases <= 2, "{databases} logs are not in plain files");
    Ok([(sign_in.candidate, client.memory)].into())
}
