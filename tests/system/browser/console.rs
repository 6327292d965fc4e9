//! The pages for staff in a real browser. The scripts are in `tests/browser/console` and `tests/browser/invigilator`.

use std::process::Stdio;

use anyhow::{Result, ensure};
use tests::{binary::workspace, cluster::Cluster};

/// It begins with what a newcomer has: the sample, and the links that the start prints.
async fn run(script: &str) -> Result<()> {
    if !super::is_ready() {
        return Ok(());
    }
    let cluster = Cluster::whole().sample().start().await?;
    let ran = tokio::process::Command::new("node")
        .args(["--test-reporter=spec", script])
        .current_dir(workspace().join("tests/browser/console"))
        .env("PARIKSHA_PROGRAM", &cluster.program)
        .env("PARIKSHA_LOCAL_DATA", &cluster.plan.data)
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .status();
    ensure!(ran.await?.success(), "{script} failed");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_runs_a_whole_exam_from_the_console() -> Result<()> {
    run("day.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "measures speed, and needs an optimised program: tests/run console"]
async fn browser_watches_forty_thousand_from_the_console() -> Result<()> {
    run("scale.mjs").await
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_runs_a_day_from_the_hall_page() -> Result<()> {
    run("../invigilator/day.mjs").await
}
