//! The process of the program under test: its start, its end, and the logs that it leaves.

use std::{
    ffi::OsStr,
    path::Path,
    process::{Child, Command, Stdio},
    time::Duration,
};

use anyhow::{Context, bail};
use local::demo::{
    control::{self, Answer, Command as Control},
    plan::{Plan, Topology},
};
use tokio::time::Instant;

use crate::binary::workspace;

/// How long a cluster may take to come up on a noisy machine.
pub(super) const START_TIMEOUT: Duration = Duration::from_mins(3);

/// Copies the logs to `target/test-logs/MODULE.TEST`, replacing those of the test's last run. This is done for every test, because
/// a test that returns an error drops its cluster before the failure is known.
pub(crate) fn keep_logs(data: &Path) -> std::io::Result<()> {
    let thread = std::thread::current();
    // The thread of a test has the test's name.
    let Some(test) = thread.name().filter(|name| name.contains("::")) else {
        return Ok(());
    };
    // GitHub's `upload-artifact` refuses paths with a colon.
    let kept = workspace().join("target/test-logs").join(test.replace("::", "."));
    std::fs::create_dir_all(&kept)?;
    for entry in std::fs::read_dir(data)? {
        let entry = entry?;
        if entry.file_type()?.is_file() && entry.path().extension() == Some(OsStr::new("log")) {
            std::fs::copy(entry.path(), kept.join(entry.file_name()))?;
        }
    }
    Ok(())
}

pub(super) fn spawn(
    program: &Path,
    plan: &Plan,
    arguments: &[&str],
    settings: &[(String, String)],
) -> anyhow::Result<Child> {
    let words = std::fs::OpenOptions::new()
        .create(true)
        .append(true)
        .open(plan.data.join("system.log"))?;
    Command::new(program)
        .arg("--data")
        .arg(&plan.data)
        .args(arguments)
        .args(topology_flags(&plan.topology))
        // A new system takes its machine's time zone, and the tests expect India's.
        .env("TZ", "UTC")
        .envs(settings.iter().map(|(key, value)| (key, value)))
        .stdin(Stdio::null())
        .stdout(words.try_clone()?)
        .stderr(words)
        .spawn()
        .context("the program under test cannot be started")
}

/// None for the whole cluster, so that older programs start too.
fn topology_flags(topology: &Topology) -> Vec<String> {
    if *topology == Topology::default() {
        return Vec::new();
    }
    vec![
        format!("--coordinators={}", topology.coordinators),
        format!("--districts={}", topology.districts.join(",")),
    ]
}

pub(super) async fn wait_until_up(child: &mut Child, plan: &Plan) -> anyhow::Result<()> {
    let begun = Instant::now();
    loop {
        // Answered only once everything is up: commands wait until then.
        let asked = control::send(plan.control_socket(), &Control::Status);
        if let Ok(Ok(Answer::Status { .. })) = tokio::time::timeout(START_TIMEOUT, asked).await {
            return Ok(());
        }
        if child.try_wait()?.is_some() {
            bail!(
                "{}",
                std::fs::read_to_string(plan.data.join("system.log")).unwrap_or_default()
            );
        }
        anyhow::ensure!(begun.elapsed() < START_TIMEOUT, "not up after {START_TIMEOUT:?}");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

pub(super) fn terminate(child: &Child) {
    let pid = i32::try_from(child.id())
        .ok()
        .and_then(rustix::process::Pid::from_raw);
    if let Some(pid) = pid {
        let _ = rustix::process::kill_process(pid, rustix::process::Signal::TERM);
    }
}
