//! Checks the backup with a trial restore into a folder within the data directory. The restored data is not encrypted,
//! so it must not be written to the backup's drive. A trial that this machine cannot finish, as for lack of room or
//! memory, says nothing about the drive. The backup is then only read and authenticated, and that decides.
//!
//! The trial runs in a child process, because a second state would share sled's global lock and the memory with the
//! live one. The child reads one line of JSON from stdin, writes its verdict to stdout, and stops when stdin is closed.

use std::{
    ffi::OsString,
    fs,
    io::{self, Read, Write},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread,
};

use anyhow::{Context, Result, bail, ensure};
use daemon::CancellationToken;
use ops_api::machines::backups::BackupCheck;
use serde::{Deserialize, Serialize};
use upkeep::drives;

use super::{
    full::Full,
    series::{ChangeReader, Series},
};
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

/// The outcome of a trial restore.
#[derive(Debug, Serialize, Deserialize)]
enum Verdict {
    Passed,
    /// The backup does not restore, for this reason.
    Failed(String),
    /// The trial did not come to an end, for this reason.
    Inconclusive(String),
}

/// The child's side of [`Check::run`].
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
    Ok(serde_json::to_writer(io::stdout(), &check.trial(&key, &stop))?)
}

impl Check {
    /// Checks the backup, and returns how it was checked. An error is a fault of the backup or its drive, unless `stop`
    /// is cancelled. Without a `checker`, the trial runs in this process.
    pub(super) fn run(
        &self,
        checker: Option<&Checker>,
        key: &ClusterKey,
        stop: &CancellationToken,
    ) -> Result<BackupCheck> {
        let verdict = match checker {
            Some(checker) => self
                .trial_in_child(checker, key, stop)
                .unwrap_or_else(|error| Verdict::Inconclusive(format!("{error:#}"))),
            None => self.trial(key, stop),
        };
        ensure!(!stop.is_cancelled(), "its check was stopped");
        match verdict {
            Verdict::Passed => Ok(BackupCheck::TrialRestore),
            Verdict::Failed(why) => bail!(why),
            Verdict::Inconclusive(why) => {
                tracing::warn!(
                    why,
                    "the backup cannot be restored as a check, so it is only read"
                );
                self.read(key, stop)
            }
        }
    }

    /// Checks the backup by reading and authenticating every byte.
    pub(super) fn read(&self, key: &ClusterKey, stop: &CancellationToken) -> Result<BackupCheck> {
        let (full, series) = self.files()?;
        raft::check_whole(full.pieces(key)?.take_while(|_| !stop.is_cancelled()))?;
        let mut reader = series.changes_after(&full, key);
        reader
            .by_ref()
            .take_while(|_| !stop.is_cancelled())
            .for_each(drop);
        self.check_reached(reader)?;
        Ok(BackupCheck::Reading)
    }

    /// Fails if the child gives no verdict, as when the kernel has killed it.
    fn trial_in_child(
        &self,
        checker: &Checker,
        key: &ClusterKey,
        stop: &CancellationToken,
    ) -> Result<Verdict> {
        let mut command = Command::new(&checker.program);
        command
            .args(&checker.arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped());
        // The other variables are meant for the server, and one of them has it read stdin itself.
        command
            .env_clear()
            .envs(std::env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"LD_")));
        let mut child = command.spawn().context("the trial cannot be started")?;
        let verdict = self.talk_to(&mut child, key, stop);
        // This fails only if the child has ended.
        let _ = child.kill();
        child.wait()?;
        remove_trial(&self.data);
        verdict
    }

    fn talk_to(&self, child: &mut Child, key: &ClusterKey, stop: &CancellationToken) -> Result<Verdict> {
        let (mut input, output) = child
            .stdin
            .take()
            .zip(child.stdout.take())
            .context("the trial has no pipes")?;
        writeln!(input, "{}", serde_json::to_string(&(self, key.to_file()))?)?;
        let status = loop {
            ensure!(!stop.is_cancelled(), "the trial was stopped");
            match child.try_wait()? {
                Some(status) => break status,
                None => thread::sleep(POLL),
            }
        };
        serde_json::from_reader(output).with_context(|| format!("the trial has ended with {status}"))
    }

    fn trial(&self, key: &ClusterKey, stop: &CancellationToken) -> Verdict {
        let verdict = self.restore(key, stop).map_or_else(
            |error| {
                let why = format!("{:.VERDICT_CHARS_MAX$}", format!("{error:#}"));
                // An I/O error may be this machine's or the drive's, and reading the backup tells which. The stores
                // report a full disk in their own types, so the disk is measured too.
                let is_io = error.chain().any(<dyn std::error::Error>::is::<io::Error>);
                if is_io || !drives::free_bytes(&self.data).is_ok_and(|free| free >= RESERVE_BYTES) {
                    Verdict::Inconclusive(why)
                } else {
                    Verdict::Failed(why)
                }
            },
            |()| Verdict::Passed,
        );
        remove_trial(&self.data);
        verdict
    }

    fn restore(&self, key: &ClusterKey, stop: &CancellationToken) -> Result<()> {
        let (full, series) = self.files()?;
        let needed = (full.bytes()? + series.bytes_after(&full)?) * FREE_PER_BYTE + RESERVE_BYTES;
        if drives::free_bytes(&self.data)? < needed {
            let why = format!("it needs {} MiB free on this machine's disk", needed >> 20);
            bail!(io::Error::new(io::ErrorKind::StorageFull, why));
        }
        let pieces = full.pieces(key)?.take_while(|_| !stop.is_cancelled());
        let mut reader = series.changes_after(&full, key);
        let changes = reader.by_ref().take_while(|_| !stop.is_cancelled());
        let settings = RaftSettings {
            rest_after_ms: EVICT_AFTER_MS,
            ..RaftSettings::default()
        };
        let trial = self.data.join(TRIAL);
        fs::create_dir_all(&trial)?;
        let raft::Restored {
            warnings, incomplete, ..
        } = raft::take_back_with_changes(&trial, &settings, pieces, changes)?;
        if let Some(warning) = warnings
            .into_iter()
            .find(|warning| Some(warning) != incomplete.as_ref())
        {
            bail!(warning);
        }
        self.check_reached(reader)
    }

    fn files(&self) -> Result<(Full, Series)> {
        let full = Full::parse(self.full.clone()).context("it is no full backup")?;
        Ok((full, Series::list(self.full.parent().unwrap_or(&self.full))?))
    }

    fn check_reached(&self, reader: ChangeReader<'_>) -> Result<()> {
        ensure!(
            reader.reached >= self.written,
            reader
                .damage
                .unwrap_or_else(|| "its newest changes are damaged".into())
        );
        Ok(())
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
