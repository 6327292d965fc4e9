//! Helpers for running system programs and for waiting.

use std::{
    process::{Command, Stdio},
    time::Duration,
};

use anyhow::{Context, Result, ensure};

const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Runs a program and returns its trimmed stdout. If it fails, the error includes its stderr.
pub(crate) fn run(program: &str, arguments: &[&str]) -> Result<String> {
    let line = || format!("{program} {}", arguments.join(" "));
    let mut command = Command::new(program);
    command
        .args(arguments)
        .env("LC_ALL", "C.UTF-8")
        .stdin(Stdio::null());
    let output = command
        .output()
        .with_context(|| format!("`{}` cannot be run", line()))?;
    let said = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "`{}` failed: {}", line(), said.trim());
    Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// Runs a command's asynchronous work on a new runtime. Afterwards it does not wait for DNS lookups that are still
/// hanging.
pub fn block_on<T>(work: impl Future<Output = T>) -> Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.context("the runtime cannot be started")?;
    let done = runtime.block_on(work);
    runtime.shutdown_background();
    Ok(done)
}

/// Polls `is_so` until it is true or `limit` has passed, and returns whether it became true.
pub fn within(limit: Duration, mut is_so: impl FnMut() -> bool) -> bool {
    let began = tokio::time::Instant::now();
    while !is_so() {
        if began.elapsed() >= limit {
            return false;
        }
        std::thread::sleep(LOOK_EVERY);
    }
    true
}
