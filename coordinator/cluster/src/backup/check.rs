//! Checks the backup with a trial restore into a folder within the data directory. The restored data is not encrypted,
//! so it must not be written to the backup's drive. If the coordinator's disk has no room for it, the backup is only
//! read and authenticated.
//!
//! The check runs in a child process, because a second state would share sled's global lock and the memory with the
//! live one. The child reads one line of JSON from stdin, writes its verdict to stdout, and stops when stdin is closed.

use std::{
    ffi::OsString,
    fs,
    io::{self, Read, Write},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread,
};

use anyhow::{Context, Result, anyhow, bail, ensure};
use daemon::CancellationToken;
use ops_api::machines::backups::BackupCheck;
use serde::{Deserialize, Serialize};
use upkeep::drives;

use super::{full::Full, series::Series};
use crate::{
    keys::cluster_key::ClusterKey,
    raft::{self, RaftSettings},
};

const TRIAL: &str = "backup-check";
/// The free space that a trial restore needs for each byte of backup. A restored state takes up to three times its
/// backup's size, and the trial must leave as much again free, plus `RESERVE_BYTES`.
const FREE_PER_BYTE: u64 = 6;
const RESERVE_BYTES: u64 = 1 << 30;
/// The trial restore evicts sittings from memory a year before their end (in effect, at once), so that it does not keep
/// a second copy of the open attempts.
const EVICT_AFTER_MS: i64 = -365 * 86_400_000;

/// How often the parent looks whether the child has ended.
const POLL: std::time::Duration = std::time::Duration::from_millis(50);
/// The verdict is cut to this many characters, so that it fits into the pipe while the parent waits.
const VERDICT_CHARS_MAX: usize = 2000;

/// A command line that calls [`check_for_parent`].
#[derive(Debug, Clone)]
pub struct Checker {
    pub program: PathBuf,
    pub arguments: Vec<OsString>,
}

/// A check that the full backup in the folder `full`, and the changes after it, restore every entry up to the index
/// `written`. Archive files that the backup names as missing are no fault.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Check {
    pub(super) data: PathBuf,
    pub(super) full: PathBuf,
    pub(super) written: u64,
}

/// The child's side of [`Check::run_in_child`].
pub fn check_for_parent() -> Result<()> {
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    let (check, key): (Check, String) =
        serde_json::from_str(&line).context("only the main server runs this command")?;
    let key = ClusterKey::parse(&key).context("the key is malformed")?;
    // If memory runs out, the kernel should end this process and not the server. The check works without that too.
    let _ = fs::write("/proc/self/oom_score_adj", "1000");
    let stop = CancellationToken::new();
    let parent_is_gone = stop.clone();
    // This thread ends with the process.
    thread::Builder::new()
        .name("parent-watch".into())
        .spawn(move || {
            let _ = io::stdin().read_to_end(&mut Vec::new());
            parent_is_gone.cancel();
        })?;
    let verdict = check
        .run(&key, &stop)
        .map_err(|error| format!("{:.VERDICT_CHARS_MAX$}", format!("{error:#}")));
    Ok(serde_json::to_writer(io::stdout(), &verdict)?)
}

impl Check {
    /// Like [`Self::run`], in a child process.
    pub(super) fn run_in_child(
        &self,
        checker: &Checker,
        key: &ClusterKey,
        stop: &CancellationToken,
    ) -> Result<BackupCheck> {
        let mut command = Command::new(&checker.program);
        command
            .args(&checker.arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        // The other variables are meant for the server, and one of them has it read stdin itself.
        command
            .env_clear()
            .envs(std::env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"LD_")));
        let mut child = command.spawn().context("its check cannot be started")?;
        let verdict = self.talk_to(&mut child, key, stop);
        // This fails only if the child has ended.
        let _ = child.kill();
        child.wait()?;
        remove_trial(&self.data);
        verdict
    }

    fn talk_to(&self, child: &mut Child, key: &ClusterKey, stop: &CancellationToken) -> Result<BackupCheck> {
        let (mut input, output) = child
            .stdin
            .take()
            .zip(child.stdout.take())
            .context("its check has no pipes")?;
        writeln!(input, "{}", serde_json::to_string(&(self, key.to_file()))?)?;
        let status = loop {
            ensure!(!stop.is_cancelled(), "its check was stopped");
            match child.try_wait()? {
                Some(status) => break status,
                None => thread::sleep(POLL),
            }
        };
        let verdict: Result<BackupCheck, String> =
            serde_json::from_reader(output).with_context(|| format!("its check has ended with {status}"))?;
        verdict.map_err(|why| anyhow!(why))
    }

    /// Checks the backup, and returns how it was checked.
    pub(super) fn run(&self, key: &ClusterKey, stop: &CancellationToken) -> Result<BackupCheck> {
        let full = &Full::parse(self.full.clone()).context("it is no full backup")?;
        let series = Series::list(self.full.parent().unwrap_or(&self.full))?;
        let pieces = full.pieces(key)?.take_while(|_| !stop.is_cancelled());
        let mut reader = series.changes_after(full, key);
        let changes = reader.by_ref().take_while(|_| !stop.is_cancelled());
        let needed = (full.bytes()? + series.bytes_after(full)?) * FREE_PER_BYTE + RESERVE_BYTES;
        let done = if drives::free_bytes(&self.data)? >= needed {
            let (trial, settings) = (
                self.data.join(TRIAL),
                RaftSettings {
                    rest_after_ms: EVICT_AFTER_MS,
                    ..RaftSettings::default()
                },
            );
            fs::create_dir_all(&trial)?;
            let restored = raft::take_back_with_changes(&trial, &settings, pieces, changes);
            remove_trial(&self.data);
            let raft::Restored {
                warnings, incomplete, ..
            } = restored?;
            if let Some(warning) = warnings
                .into_iter()
                .find(|warning| Some(warning) != incomplete.as_ref())
            {
                bail!(warning);
            }
            BackupCheck::TrialRestore
        } else {
            tracing::warn!(
                needed,
                "this disk has no room to restore the backup as a check, so it is only read"
            );
            raft::check_whole(pieces)?;
            changes.for_each(drop);
            BackupCheck::Reading
        };
        ensure!(
            reader.reached >= self.written,
            reader
                .damage
                .unwrap_or_else(|| "its newest changes are damaged".into())
        );
        Ok(done)
    }
}

pub(super) fn remove_trial(data: &Path) {
    let trial = data.join(TRIAL);
    if trial.exists()
        && let Err(error) = fs::remove_dir_all(&trial)
    {
        tracing::warn!(%error, "the backup's trial restore cannot be deleted");
    }
}
