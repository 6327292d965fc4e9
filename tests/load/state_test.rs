//! The state's test at a five-hundredth of its size: every step runs, and the oracle agrees. No speed is judged.
//! The full figures come from `tests/run state-test`.

use std::process::Stdio;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

#[tokio::test]
async fn every_step_of_the_states_test_agrees_with_the_oracle() -> Result<()> {
    let out = tests::binary::workspace().join("target/test-logs/state_test");
    let status = tokio::process::Command::new(env!("CARGO_BIN_EXE_state-test"))
        .args(["--scale", "0.002", "--no-tenth", "--out"])
        .arg(&out)
        .stdin(Stdio::null())
        .status()
        .await?;
    ensure!(status.success(), "it ended with {status}");
    let report: Value = serde_json::from_slice(&std::fs::read(out.join("0.002/figures.json"))?)?;
    let steps = report["steps"].as_array().context("steps are listed")?;
    let figures = |name: &str| &steps.iter().find(|step| step["name"] == name).expect(name)["figures"];
    assert_eq!(steps.len(), 30);
    assert_eq!(figures("oracle")["found"], report["answers"]);
    assert_eq!(figures("close")["sheets"], 545);
    assert!(figures("restart live")["answers_meanwhile"].as_u64() > Some(0));
    assert_eq!(figures("restart live")["snapshots_to_catch_up"], 0);
    assert!(figures("restart")["restarted_peak_bytes"].as_u64() > Some(0));
    assert_eq!(figures("replace")["same_results"], 545);
    assert_eq!(figures("results final")["rows"], 545);
    assert!(figures("preview")["lose"].as_u64() > Some(0));
    assert_eq!(figures("verify")["withheld"], 13);
    assert!(figures("verify")["qualified"].as_u64() > Some(0));
    Ok(())
}

#[tokio::test]
async fn a_day_at_venues_with_their_own_nodes_agrees_with_the_oracle() -> Result<()> {
    let out = tests::binary::workspace().join("target/test-logs/state_test");
    let status = tokio::process::Command::new(env!("CARGO_BIN_EXE_state-test"))
        .args(["--venues", "--scale", "0.001", "--out"])
        .arg(&out)
        .stdin(Stdio::null())
        .status()
        .await?;
    ensure!(status.success(), "it ended with {status}");
    let report: Value = serde_json::from_slice(&std::fs::read(out.join("venues/0.001/figures.json"))?)?;
    let steps = report["steps"].as_array().context("steps are listed")?;
    let figures = |name: &str| &steps.iter().find(|step| step["name"] == name).expect(name)["figures"];
    assert_eq!(steps.len(), 19);
    assert!(figures("begin")["starts"].as_u64() > Some(0));
    assert!(figures("begin")["acknowledged"].as_u64() > Some(0));
    assert_eq!(figures("invite")["nodes"], 16);
    assert_eq!(figures("live")["venues_cut_off"], 2);
    assert!(figures("live")["acknowledged"].as_u64() > Some(0));
    assert!(figures("oracle")["found"].as_u64() > figures("live")["acknowledged"].as_u64());
    Ok(())
}

#[tokio::test]
async fn two_rounds_of_a_programme_get_their_marks_and_their_gain() -> Result<()> {
    let output = tokio::process::Command::new(env!("CARGO_BIN_EXE_state-test"))
        .args(["--programme", "80"])
        .stdin(Stdio::null())
        .stderr(Stdio::inherit())
        .output()
        .await?;
    let printed = String::from_utf8(output.stdout)?;
    ensure!(
        output.status.success() && printed.contains("all 160 marks and the gain are right"),
        "{printed}"
    );
    Ok(())
}
