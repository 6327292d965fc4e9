//! Compares `parikshactl capacity` with the memory of a real node.

use std::{fs, path::Path, process::Command};

use anyhow::{Context, Result, bail, ensure};
use protocol::ids::LogId;
use serde_json::Value;
use store::frames::{FrameLog, OpenOutcome};
use tests::{binary, cores::Cores, process};

use super::{history::WholeSitting, log_of};
use crate::fixture::Fixture;

const CANDIDATES: u32 = 5_000;
const ITEMS: u16 = 150;

/// What the plan gives a node for one attempt.
fn planned_bytes() -> Result<f64> {
    let output = Command::new(binary::pariksha())
        .args("as-ctl --json capacity --candidates 1 --districts 1 --questions 1".split(' '))
        .output()?;
    let plan: Value = serde_json::from_slice(&output.stdout).with_context(|| format!("{output:?}"))?;
    let figure = |name: &str| {
        let mut figures = plan["figures"].as_array()?.iter();
        figures.find(|figure| figure["name"] == name)?["value"].as_f64()
    };
    let (attempt, answer) = figure("memory of an attempt at a node")
        .zip(figure("memory of an answer at a node"))
        .context("the plan names a node's figures")?;
    Ok(attempt + answer * f64::from(ITEMS))
}

/// The node's heap once it serves. It has one core and no other machine to talk to, so the figure does not depend on timing.
async fn heap_bytes(fixture: &Fixture) -> Result<f64> {
    let status = fs::read_to_string("/proc/self/status")?;
    let (_, allowed) = status
        .split_once("Cpus_allowed_list:")
        .context("the kernel lists the cores")?;
    let core = allowed
        .split([',', '-', '\n'])
        .next()
        .unwrap_or_default()
        .trim()
        .parse()?;
    let node = fixture
        .start(Cores {
            server: core,
            client: core,
            is_shared: false,
        })
        .await?;
    let kilobytes = |name| process::kilobytes(node.server.pid(), "status", name);
    let heap_kb = kilobytes("RssAnon:")? + kilobytes("VmSwap:")?;
    node.server.stop()?;
    Ok(heap_kb as f64 * 1024.0)
}

/// Makes the log a plain file, as the end of its day does. What sled caches varies, and is a fixed cost in the plan.
fn end_day(data: &Path, log: LogId) -> Result<()> {
    let directory = data.join(format!("answers/{:016x}", log.incarnation.0));
    match FrameLog::open(
        &directory,
        Some(log),
        &store::Settings::default(),
        &mut |_| {},
        &mut |_| {},
    )? {
        OpenOutcome::Opened { log, .. } => drop(log.complete()),
        OpenOutcome::Doubt { reason } => bail!("the log is in doubt: {reason}"),
    }
    Ok(fs::write(directory.with_extension("sealed"), "")?)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_needs_the_memory_that_the_plan_says() -> Result<()> {
    let fixture = Fixture::with_candidates(1).await?;
    let log = log_of(&fixture)?;
    let sitting = WholeSitting {
        id: fixture.sitting,
        candidates: CANDIDATES,
        items: ITEMS,
        records_per_frame: 8,
        seed: 1,
    };
    sitting.write(&fixture.node.data, log)?;
    end_day(&fixture.node.data, log)?;
    let answers = fixture.node.data.join("answers");
    let full = heap_bytes(&fixture).await?;
    // Both starts begin a new log.
    fs::remove_dir_all(answers)?;
    let measured = (full - heap_bytes(&fixture).await?) / f64::from(CANDIDATES);
    let planned = planned_bytes()?;
    println!("an attempt of {ITEMS} answers: {measured:.0} bytes measured, {planned:.0} planned");
    ensure!(
        planned <= 100.0 * f64::from(ITEMS),
        "an answer may take 100 bytes"
    );
    ensure!((0.5 * planned..=planned).contains(&measured), "the plan is wrong");
    Ok(())
}
