//! Slow lines: a backlog goes up, and a new node gets its candidates and paper. `PARIKSHA_FULL_SIZE=1` runs the sizes of
//! docs/developing/testing.md, which take a quarter of an hour, and also judges the rate.

mod backlog;
mod new_node;

use std::time::Duration;

use anyhow::{Context, bail};
use local::demo::{
    control::{self, Answer, Command},
    line::{Carried, HEADER_BYTES, Line, Traffic},
    plan::NodePlan,
};
use serde_json::Value;
use tests::cluster::{Cluster, eventually};

/// The delay in each direction.
const DELAY_MS: u16 = 300;

fn is_full_size() -> bool {
    std::env::var_os("PARIKSHA_FULL_SIZE").is_some()
}

/// Far more than any transfer here needs.
fn patience() -> Duration {
    Duration::from_secs(if is_full_size() { 1_800 } else { 240 })
}

async fn slow_down(cluster: &Cluster, district: &str, kbit: u32) -> anyhow::Result<()> {
    cluster.wan(district, Line::Rate(kbit)).await?;
    cluster.wan(district, Line::Delay(DELAY_MS)).await
}

async fn traffic(cluster: &Cluster, district: &str) -> anyhow::Result<Traffic> {
    let Answer::Status { carried, .. } =
        control::send(cluster.plan.control_socket(), &Command::Status).await?
    else {
        bail!("the system did not say what its lines carried")
    };
    carried.get(district).copied().context("the district has a line")
}

/// All that was sent into a line: with the headers of IP and UDP, and with what its queue dropped.
fn offered_bytes(carried: Carried) -> u64 {
    carried.bytes + carried.datagrams * HEADER_BYTES + carried.dropped_bytes
}

async fn until_status(
    cluster: &Cluster,
    node: &NodePlan,
    what: &str,
    is_so: impl Fn(&Value) -> bool,
) -> anyhow::Result<()> {
    eventually(&format!("{}: {what}", node.name), patience(), || async {
        let status = cluster
            .node_status(node)
            .await
            .map_err(|error| error.to_string())?;
        if is_so(&status) {
            Ok(())
        } else {
            Err(status.to_string())
        }
    })
    .await
}
