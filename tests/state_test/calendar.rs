//! Lets days pass at once for this program and all that it starts, with libfaketime. Durations are still measured by the real clock.

use std::{
    env, fs,
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

use anyhow::{Context, Result, ensure};

const OFFSET_FILE: &str = "FAKETIME_TIMESTAMP_FILE";

/// Replaces this process by one that runs under libfaketime, unless it does already. The clock's offset is kept in `folder`.
pub(crate) fn install(folder: &Path) -> Result<()> {
    if env::var_os(OFFSET_FILE).is_some() {
        return Ok(());
    }
    let library = format!(
        "/usr/lib/{}-linux-gnu/faketime/libfaketime.so.1",
        env::consts::ARCH
    );
    ensure!(
        Path::new(&library).exists(),
        "{library} is missing; install Debian's package faketime"
    );
    fs::create_dir_all(folder)?;
    let file = folder.canonicalize()?.join("days");
    fs::write(&file, "+0d")?;
    Err(Command::new(env::current_exe()?)
        .args(env::args_os().skip(1))
        .env(
            "LD_PRELOAD",
            format!("{library} {}", env::var("LD_PRELOAD").unwrap_or_default()),
        )
        .env(OFFSET_FILE, file)
        .env("FAKETIME_CACHE_DURATION", "1")
        .env("FAKETIME_DONT_FAKE_MONOTONIC", "1")
        .env("PARIKSHA_NODE_RETENTION__NEW_LOG_AT_NIGHT", "false")
        .exec()
        .into())
}

/// Sets the clock so many days ahead of the real one, and waits until running processes have read that.
pub(crate) async fn set_day(day: u32) -> Result<()> {
    let file = PathBuf::from(env::var_os(OFFSET_FILE).context("the calendar is not installed")?);
    fs::write(file.with_extension("new"), format!("+{day}d"))?;
    fs::rename(file.with_extension("new"), file)?;
    tokio::time::sleep(Duration::from_secs(2)).await;
    Ok(())
}
