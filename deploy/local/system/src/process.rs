//! Starts, kills and stops the child processes, each of which has its own log file. Only processes that were started
//! here are ever signalled.

use std::{
    collections::BTreeMap,
    ffi::OsString,
    fs::{File, OpenOptions},
    path::PathBuf,
    process::Stdio,
    time::Duration,
};

use anyhow::{Context, bail};
use tokio::process::{Child, Command};

use crate::role::{PIPE_VARIABLE, Role, own_program};

/// How long a child may take to stop when asked, before it is killed.
const STOP_GRACE: Duration = Duration::from_secs(15);

#[derive(Debug, Clone)]
pub struct Job {
    /// The name that commands use, such as `mumbai-1`.
    pub name: String,
    pub role: Role,
    pub arguments: Vec<OsString>,
    /// The environment variables that override the program's settings.
    pub settings: Vec<(&'static str, String)>,
    /// The file to which the child's stdout and stderr are appended.
    pub log: PathBuf,
}

#[derive(Debug, Default)]
pub struct Processes {
    jobs: BTreeMap<String, Job>,
    running: BTreeMap<String, Child>,
}

#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ProcessState {
    /// The child is running with this process id.
    Running(u32),
    /// The child was killed or stopped on purpose, or was never started.
    Stopped,
    /// The child exited by itself, with this status.
    Ended(String),
}

impl Processes {
    /// Starts a job. Fails if a child with its name is already running.
    pub fn start(&mut self, job: Job) -> anyhow::Result<()> {
        const FOLLOWS: &str = "PARIKSHA_NODE_LINK__FOLLOW_DIRECTORY";
        if matches!(self.life(&job.name), ProcessState::Running(_)) {
            bail!("{} runs already", job.name);
        }
        let log = log_file(&job.log)?;
        let child = Command::new(own_program())
            .arg(job.role.argument())
            .args(&job.arguments)
            .env(PIPE_VARIABLE, "1")
            .env_remove("NOTIFY_SOCKET")
            .env_remove("WATCHDOG_PID")
            // By default, nodes ignore the coordinators' addresses that the centre advertises, and dial only the
            // relays. Otherwise no line could be cut.
            .env(FOLLOWS, std::env::var_os(FOLLOWS).unwrap_or_else(|| "false".into()))
            .envs(job.settings.clone())
            .envs(own_clock(&job.log))
            .stdin(Stdio::piped())
            .stdout(log.try_clone().context("the log file cannot be shared")?)
            .stderr(log)
            .process_group(0)
            .kill_on_drop(true)
            .spawn()
            .with_context(|| format!("{} cannot be started", job.name))?;
        self.running.insert(job.name.clone(), child);
        self.jobs.insert(job.name.clone(), job);
        Ok(())
    }

    /// Restarts the job that was last started under `name`.
    pub fn start_again(&mut self, name: &str) -> anyhow::Result<()> {
        let job = self.jobs.get(name).cloned().with_context(|| self.unknown(name))?;
        self.start(job)
    }

    /// Kills a child with SIGKILL, to simulate a power cut, and waits for it to exit.
    pub async fn kill(&mut self, name: &str) -> anyhow::Result<()> {
        let Some(mut child) = self.running.remove(name) else {
            if self.jobs.contains_key(name) {
                bail!("{name} does not run; start it again with: start {name}");
            }
            bail!(self.unknown(name));
        };
        child
            .kill()
            .await
            .with_context(|| format!("{name} cannot be killed"))
    }

    /// Sends SIGKILL without waiting, because a child that is stuck in the kernel may not die soon. The child is later
    /// reported as [`ProcessState::Ended`].
    pub fn start_kill(&mut self, name: &str) -> anyhow::Result<()> {
        let sent = self.running.get_mut(name).map_or(Ok(()), Child::start_kill);
        sent.with_context(|| format!("{name} cannot be killed"))
    }

    /// Sends a child SIGTERM and waits for it to exit. Kills it after [`STOP_GRACE`].
    pub async fn stop(&mut self, name: &str) -> anyhow::Result<()> {
        let Some(mut child) = self.running.remove(name) else {
            return Ok(());
        };
        // Keep stdin open. `wait` would close it, and the child would treat that as a second signal and exit without
        // shutting down cleanly.
        let _pipe = child.stdin.take();
        terminate(&child);
        if tokio::time::timeout(STOP_GRACE, child.wait()).await.is_err() {
            child
                .kill()
                .await
                .with_context(|| format!("{name} did not stop and cannot be killed"))?;
        }
        Ok(())
    }

    /// Stops all children concurrently.
    pub async fn stop_all(&mut self) {
        self.running.values().for_each(terminate);
        let names: Vec<String> = self.running.keys().cloned().collect();
        for name in names {
            if let Err(error) = self.stop(&name).await {
                daemon::telemetry::say(format_args!("{error:#}"));
            }
        }
    }

    pub fn life(&mut self, name: &str) -> ProcessState {
        match self.running.get_mut(name) {
            None => ProcessState::Stopped,
            Some(child) => match child.try_wait() {
                Ok(Some(status)) => ProcessState::Ended(status.to_string()),
                Ok(None) => child.id().map_or(ProcessState::Stopped, ProcessState::Running),
                Err(error) => ProcessState::Ended(error.to_string()),
            },
        }
    }

    /// Returns the state of every child that was ever started, by name.
    pub fn lives(&mut self) -> BTreeMap<String, ProcessState> {
        let names: Vec<String> = self.jobs.keys().cloned().collect();
        names
            .into_iter()
            .map(|name| (name.clone(), self.life(&name)))
            .collect()
    }

    fn unknown(&self, name: &str) -> String {
        let known: Vec<&str> = self.jobs.keys().map(String::as_str).collect();
        format!("there is no {name} here; there are: {}", known.join(", "))
    }
}

/// Returns the environment that gives a child its own wall clock, for tests. It is empty unless
/// `PARIKSHA_LOCAL_FAKETIME` has the path of libfaketime. The file `<name>.clock` beside the child's log sets that
/// clock. The monotonic clock is not affected.
fn own_clock(log: &std::path::Path) -> Vec<(&'static str, OsString)> {
    let Some(library) = std::env::var_os("PARIKSHA_LOCAL_FAKETIME") else {
        return Vec::new();
    };
    vec![
        ("LD_PRELOAD", library),
        ("FAKETIME_TIMESTAMP_FILE", log.with_extension("clock").into()),
        ("FAKETIME_CACHE_DURATION", "1".into()),
        ("FAKETIME_DONT_FAKE_MONOTONIC", "1".into()),
        ("NO_FAKE_STAT", "1".into()),
    ]
}

fn terminate(child: &Child) {
    let pid = child
        .id()
        .and_then(|id| i32::try_from(id).ok())
        .and_then(rustix::process::Pid::from_raw);
    if let Some(pid) = pid {
        // The child may have just exited, in which case there is nothing to stop.
        let _ = rustix::process::kill_process(pid, rustix::process::Signal::TERM);
    }
}

fn log_file(path: &PathBuf) -> anyhow::Result<File> {
    OpenOptions::new()
        .create(true)
        .append(true)
        .open(path)
        .with_context(|| {
            format!(
                "the log file {} cannot be written; check space and permissions",
                path.display()
            )
        })
}
