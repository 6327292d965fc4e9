//! Running the machine's own programs, and waiting.

use std::{
    process::{Command, Stdio},
    time::Duration,
};

use anyhow::{Context, Result, ensure};

/// How often a condition is looked at.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// What a program prints; an error with its words where it fails.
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

/// Does a command's asynchronous work. A look-up at a name server that does not answer is not waited for afterwards.
pub fn block_on<T>(work: impl Future<Output = T>) -> Result<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.context("the runtime cannot be started")?;
    let done = runtime.block_on(work);
    runtime.shutdown_background();
    Ok(done)
}

/// Whether something comes true within a time.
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
