//! Keeps the coordinator, the node and the portal running. A program that exits or hangs is restarted, while the others
//! keep running.

use std::{collections::BTreeMap, convert::Infallible, fs, io, path::Path, time::Duration};

use anyhow::Result;
use daemon::telemetry::say;
use tokio::time::{Instant, sleep};

use super::{
    folder::Folder,
    portal,
    watchdog::{SILENCE_MAX, Watchdog},
};
use crate::{
    process::{Job, ProcessState, Processes},
    role::Role,
};

const LOOK_EVERY: Duration = Duration::from_millis(250);
const RESTART_AFTER: Duration = Duration::from_secs(2);

/// A log file that exceeds this size is rotated to `NAME.old.log`, replacing the previous one.
const LOG_BYTES_MAX: u64 = 16 << 20;

#[derive(Default)]
pub(super) struct Children {
    processes: Processes,
    watchdogs: BTreeMap<String, Watchdog>,
}

impl Children {
    /// Starts the coordinator, and the node and portal once they are set up, and then keeps them running. Fails only if
    /// a program cannot be started for the first time.
    pub(super) async fn supervise(&mut self, folder: &Folder) -> Result<Infallible> {
        folder.configure_coordinator()?;
        self.start(job(folder, "coordinator", Role::Coordinator))?;
        loop {
            if self.processes.life("node") == ProcessState::Stopped && folder.has_node() {
                folder.configure_node()?;
                self.start(node_job(folder))?;
            }
            if self.processes.life("portal") == ProcessState::Stopped && portal::is_set_up(folder) {
                self.start(job(folder, "portal", Role::Portal))?;
            }
            for (name, title) in [
                ("node", "exam server"),
                ("coordinator", "main server"),
                ("portal", "page of marks"),
            ] {
                let log = folder.path.join(name).with_extension("log");
                if let Err(error) = self.keep_running(name, title, &log).await {
                    say(format_args!("{error:#}"));
                }
                // A failed rotation is retried in the next round.
                let _ = rotate(&log);
            }
            sleep(LOOK_EVERY).await;
        }
    }

    fn start(&mut self, mut job: Job) -> Result<()> {
        match Watchdog::new() {
            Ok(watchdog) => {
                job.settings.extend(watchdog.environment());
                self.watchdogs.insert(job.name.clone(), watchdog);
            }
            Err(error) => say(format_args!(
                "WARNING: a server that hangs will not be restarted: {error}. Make room in {}, or set TMPDIR to another folder.",
                std::env::temp_dir().display()
            )),
        }
        self.processes.start(job)
    }

    async fn keep_running(&mut self, name: &str, title: &str, log: &Path) -> Result<()> {
        let watchdog = self.watchdogs.get_mut(name);
        if let ProcessState::Ended(how) = self.processes.life(name) {
            let text = fs::read_to_string(log).unwrap_or_default();
            let last = text.lines().last().unwrap_or_default();
            say(format_args!(
                "The {title} has ended ({how}), and starts again. {} ends with: {last}",
                log.display()
            ));
            if let Some(watchdog) = watchdog {
                watchdog.reset();
            }
            sleep(RESTART_AFTER).await;
            self.processes.start_again(name)?;
        } else if watchdog.is_some_and(|watchdog| watchdog.has_expired(Instant::now())) {
            say(format_args!(
                "The {title} hangs: it has not answered for {} seconds.",
                SILENCE_MAX.as_secs()
            ));
            self.processes.start_kill(name)?;
        }
        Ok(())
    }

    /// Stops all three programs. The node goes first, so that it can still deliver its answers to the coordinator.
    pub(super) async fn stop(&mut self) {
        for name in ["node", "coordinator", "portal"] {
            if let Err(error) = self.processes.stop(name).await {
                say(format_args!("{error:#}"));
            }
        }
    }
}

fn job(folder: &Folder, name: &str, role: Role) -> Job {
    let data = folder.path.join(name);
    Job {
        name: name.to_owned(),
        role,
        log: data.with_extension("log"),
        arguments: vec!["run".into(), "--data".into(), data.into()],
        settings: Vec::new(),
    }
}

/// Builds the node's job. Its extra settings are passed in the environment, because an older program would refuse them
/// in `node.toml` after a rollback.
fn node_job(folder: &Folder) -> Job {
    Job {
        settings: vec![
            // Unlike in the demonstration there are no relays, so let the node also dial coordinators that join later.
            ("PARIKSHA_NODE_LINK__FOLLOW_DIRECTORY", "true".to_owned()),
            (
                "PARIKSHA_NODE_HTTP__PORTAL_ADDRESS",
                portal::address(folder).to_string(),
            ),
            ("PARIKSHA_NODE_HTTP__INSTITUTION", folder.name()),
        ],
        ..job(folder, "node", Role::Node)
    }
}

/// Rotates `log` if it is too large. The child has the file open, so it is copied and truncated rather than renamed.
fn rotate(log: &Path) -> io::Result<()> {
    if fs::metadata(log)?.len() > LOG_BYTES_MAX {
        let copied = fs::copy(log, log.with_extension("old.log"));
        fs::File::create(log)?;
        copied?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_beyond_its_bound_is_set_aside() {
        let folder = tempfile::tempdir().unwrap();
        let log = folder.path().join("node.log");
        for (before, after) in [(LOG_BYTES_MAX, LOG_BYTES_MAX), (LOG_BYTES_MAX + 1, 0)] {
            fs::File::create(&log).unwrap().set_len(before).unwrap();
            rotate(&log).unwrap();
            assert_eq!(fs::metadata(&log).unwrap().len(), after);
        }
        assert!(folder.path().join("node.old.log").exists());
    }
}
