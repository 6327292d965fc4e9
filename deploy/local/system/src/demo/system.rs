//! The running system. It owns the child processes, the lines and the control socket, from start to shutdown.
//! [`crate::demo::setup`] and [`crate::demo::commands`] operate on it.

use std::{ffi::OsString, fs, time::Duration};

use anyhow::bail;
use daemon::{CancellationToken, Tasks};
use tokio::sync::mpsc;

use crate::{
    ctl::Ctl,
    demo::{
        control::{self, Asked},
        plan::{PORTAL, Plan},
        ports,
        relay::{self, Lines},
    },
    preflight,
    process::{Job, ProcessState, Processes},
    role::Role,
};

/// The number of tries, about a minute in total, to reach the centre while it starts.
const ASK_RETRY_LIMIT: usize = 240;
const ASK_PAUSE: Duration = Duration::from_millis(250);

/// The maximum number of times that a node is polled for readiness. `READY_TIMEOUT`, below, is the timeout of each
/// poll.
const READY_POLLS_MAX: usize = 480;
const READY_TIMEOUT: Duration = Duration::from_secs(2);

/// How long relays and the control socket may take to stop.
const STOP_GRACE: Duration = Duration::from_secs(5);

pub struct System {
    pub plan: Plan,
    ctl: Ctl,
    pub(crate) processes: Processes,
    pub(crate) lines: Lines,
    /// Owns the tasks of the relays, the control socket and the simulation.
    pub tasks: Tasks,
    pub(crate) asked: mpsc::Receiver<Asked>,
}

impl System {
    /// Checks the data directory, disk space and ports, and starts the relays and the control socket. It starts no
    /// child process yet.
    pub async fn prepare(plan: Plan, stop: CancellationToken) -> anyhow::Result<Self> {
        preflight::make_private_directory(&plan.data)?;
        preflight::enough_space(&plan.data)?;
        let (listener, sender, asked) = control::listen(&plan).await?;
        ports::await_free(&plan).await?;
        let tasks = Tasks::new(stop);
        let lines = Lines::of(&plan);
        for way in plan.all_relays() {
            relay::start(way, &lines, &tasks).await?;
        }
        tasks.spawn("control", control::serve(listener, sender, tasks.child_token()));
        let ctl = Ctl::new(plan.ops_context());
        Ok(Self {
            plan,
            ctl,
            processes: Processes::default(),
            lines,
            tasks,
            asked,
        })
    }

    pub fn start_coordinator(&mut self, name: &str) -> anyhow::Result<()> {
        // Pass the key's path explicitly. The settings have its original path, and the directory may have been moved
        // since.
        let key = ["--cluster-key".into(), self.plan.cluster_key().into()];
        self.start_role(name, Role::Coordinator, key.to_vec())
    }

    pub fn start_node(&mut self, name: &str) -> anyhow::Result<()> {
        self.start_role(name, Role::Node, Vec::new())
    }

    pub fn start_portal(&mut self) -> anyhow::Result<()> {
        self.start_role(PORTAL, Role::Portal, Vec::new())
    }

    fn start_role(&mut self, name: &str, role: Role, flags: Vec<OsString>) -> anyhow::Result<()> {
        let data = self.plan.data.join(name);
        let run = ["run".into(), "--data".into(), data.into()];
        let arguments = run.into_iter().chain(flags).collect();
        let coordinator = self
            .plan
            .coordinators()
            .into_iter()
            .filter(|one| one.name == name);
        self.processes.start(Job {
            settings: coordinator
                .map(|one| {
                    (
                        "PARIKSHA_COORDINATOR_CONSOLE__PLAIN_ADDRESS",
                        one.console.to_string(),
                    )
                })
                .collect(),
            name: name.to_owned(),
            role,
            arguments,
            log: self.plan.log_of(name),
        })
    }

    /// Runs a `parikshactl` command and returns its JSON output. It retries while the centre is not up yet, but fails
    /// if a child process has exited.
    pub async fn ask(&mut self, arguments: &[&str]) -> anyhow::Result<serde_json::Value> {
        for _ in 0..ASK_RETRY_LIMIT {
            if let Some(answer) = self.ctl.ask_once(arguments).await? {
                return Ok(answer);
            }
            self.none_has_ended()?;
            tokio::time::sleep(ASK_PAUSE).await;
        }
        bail!(
            "the main server did not answer `{}`; see the files coordinator-*.log",
            arguments.join(" ")
        )
    }

    /// Waits until every node reports that it is ready, and also the portal if it was started.
    pub async fn wait_until_ready(&mut self) -> anyhow::Result<()> {
        let http = reqwest::Client::builder()
            .tls_certs_only([])
            .no_proxy()
            .timeout(READY_TIMEOUT)
            .build()?;
        let nodes = self.plan.all_nodes().into_iter();
        let mut all: Vec<_> = nodes
            .map(|node| (node.name, format!("http://{}/readyz", node.operator)))
            .collect();
        if self.processes.life(PORTAL) != ProcessState::Stopped {
            all.push((PORTAL.to_owned(), format!("{}/healthz", self.plan.portal().url())));
        }
        for (name, url) in all {
            for tries in 0.. {
                let last = match http.get(&url).send().await {
                    Ok(answer) if answer.status().is_success() => break,
                    Ok(answer) => answer.text().await.unwrap_or_default(),
                    Err(error) => error.to_string(),
                };
                self.none_has_ended()?;
                if tries == READY_POLLS_MAX {
                    let log = self.plan.log_of(&name);
                    bail!("{name} is not ready: {last}; its log is {}", log.display());
                }
                tokio::time::sleep(ASK_PAUSE).await;
            }
        }
        Ok(())
    }

    /// Fails if any child process has exited by itself, quoting the last line of its log.
    pub(crate) fn none_has_ended(&mut self) -> anyhow::Result<()> {
        for (name, life) in self.processes.lives() {
            if let ProcessState::Ended(how) = life {
                let words = fs::read_to_string(self.plan.log_of(&name)).unwrap_or_default();
                bail!(
                    "{name} ended by itself ({how}): {}",
                    words.lines().last().unwrap_or("it said nothing")
                );
            }
        }
        Ok(())
    }

    /// Stops the child processes, and then the relays and the control socket.
    pub async fn stop(mut self) {
        // Drop the queue first, because a queued command would keep the control socket's task from ending.
        drop(self.asked);
        self.processes.stop_all().await;
        // Remove the socket while it is still ours: later the path may belong to the next system. It may already be
        // gone if the directory was deleted.
        let _ = fs::remove_file(self.plan.control_socket());
        let outcome = self.tasks.stop(STOP_GRACE).await;
        if !outcome.is_clean() {
            tracing::warn!(?outcome, "not everything stopped in order");
        }
    }
}
