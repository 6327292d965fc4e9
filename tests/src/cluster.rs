//! A real cluster on this machine: the program that a newcomer starts, in a directory and on ports of the test's own,
//! commanded through its control socket and `parikshactl`. It ends with the test.

mod builder;
pub mod ports;
pub(crate) mod process;

use std::{
    collections::BTreeMap,
    ffi::OsStr,
    io::ErrorKind,
    path::{Path, PathBuf},
    process::{Child, Output, Stdio},
    time::Duration,
};

use anyhow::{Context, bail};
use local::{
    demo::{
        control::{self, Answer, Command as Control},
        plan::{NodePlan, Plan, Topology},
        relay::Line,
    },
    process::ProcessState,
    teacher::Client,
};
use protocol::ids::CandidateId;
use serde_json::Value;
use tokio::time::Instant;

pub use self::builder::Builder;
use self::{
    ports::PortLease,
    process::{START_TIMEOUT, keep_logs, spawn, terminate, wait_until_up},
};
use crate::binary::pariksha;

/// A running cluster.
pub struct Cluster {
    /// None where somebody else started it.
    child: Option<Child>,
    /// Who there is.
    pub plan: Plan,
    /// What starts it and gives its commands.
    pub program: PathBuf,
    settings: Vec<(String, String)>,
    /// Removed with everything in it, unless the test panics or `PARIKSHA_KEEP` is set.
    directory: Option<tempfile::TempDir>,
    _ports: Option<PortLease>,
}

/// How long a test waits for a condition. It only ends a hang: no machine is too slow for it.
pub const PATIENCE: Duration = Duration::from_mins(2);

/// The file of the named token that tests add together with two officers, because the operators' token is then only an engineer's.
pub const SCRIPT_TOKEN: &str = "script.token";

/// The centre evicts exams from four hours before their end on: nothing that it says may depend on it.
pub const EVICT_EARLY: [(&str, &str); 1] = [("PARIKSHA_COORDINATOR_RAFT__REST_AFTER_MS", "-14400000")];

/// For tests that need an answer to be on both nodes once it is confirmed. By default a node waits only 250 ms for a stalled peer.
pub const PATIENT_PEERS: [(&str, &str); 3] = [
    ("PARIKSHA_NODE_ANSWER_LOG__PEER_WAIT_MS", "8000"),
    ("PARIKSHA_NODE_PEERS__UNCONFIRMED_MAX_MS", "8000"),
    ("PARIKSHA_NODE_PEERS__SILENCE_MAX_MS", "8000"),
];

impl Cluster {
    /// Starts the smallest cluster that is worth a test: one coordinator, and Mumbai's two nodes.
    pub async fn start() -> anyhow::Result<Self> {
        Self::builder().start().await
    }

    /// Describes that cluster, for a test that needs more or something else.
    pub fn builder() -> Builder<'static> {
        Self::whole().coordinators(1).districts(&["mumbai"])
    }

    /// Describes all nine processes: three coordinators, and six nodes in five districts.
    pub fn whole() -> Builder<'static> {
        Builder::default()
    }

    /// The cluster that somebody else started in `data`; it goes on when this value is dropped.
    pub async fn running_in(data: &Path) -> anyhow::Result<Self> {
        let socket = Plan::of_directory(data, 0).control_socket();
        let Answer::Status {
            port_base, topology, ..
        } = control::send(socket, &Control::Status).await?
        else {
            bail!("the system in {} did not say where its ports are", data.display())
        };
        Ok(Self {
            child: None,
            program: pariksha().clone(),
            plan: Plan::of_directory(data, port_base).with(topology),
            settings: Vec::new(),
            directory: None,
            _ports: None,
        })
    }

    /// The installation that `pariksha serve` runs in `data`. It takes only `ctl`, and its plan has no nodes.
    pub fn served_in(data: &Path) -> Self {
        let topology = Topology {
            coordinators: 1,
            districts: Vec::new(),
        };
        Self {
            child: None,
            program: pariksha().clone(),
            plan: Plan::of_directory(data, 0).with(topology),
            settings: Vec::new(),
            directory: None,
            _ports: None,
        }
    }

    /// Returns a handle that gives this cluster's commands with another version's program.
    #[must_use]
    pub fn with_program(&self, program: &Path) -> Self {
        Self {
            child: None,
            program: program.to_owned(),
            plan: self.plan.clone(),
            settings: self.settings.clone(),
            directory: None,
            _ports: None,
        }
    }

    /// Stops the whole cluster and starts it again on the same directory.
    pub async fn restart(&mut self) -> anyhow::Result<()> {
        self.restart_after(|_| Ok(())).await
    }

    /// The same, with something done meanwhile to what lies in the directory.
    pub async fn restart_after(
        &mut self,
        meanwhile: impl FnOnce(&Path) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        self.stop()?;
        meanwhile(&self.plan.data)?;
        self.start_stopped(&["--empty"]).await
    }

    /// Stops the whole cluster, moves its directory and starts it there, as somebody does who says nothing but where it is.
    pub async fn restart_elsewhere(&mut self) -> anyhow::Result<()> {
        self.stop()?;
        let elsewhere = tempfile::Builder::new().prefix("pariksha-test-").tempdir()?;
        let data = elsewhere.path().join("moved here");
        std::fs::rename(&self.plan.data, &data)?;
        self.plan.data = data;
        self.directory = Some(elsewhere);
        self.start_stopped(&[]).await
    }

    async fn start_stopped(&mut self, arguments: &[&str]) -> anyhow::Result<()> {
        let mut child = spawn(&self.program, &self.plan, arguments, &self.settings)?;
        let up = wait_until_up(&mut child, &self.plan).await;
        self.child = Some(child);
        up
    }

    fn stop(&mut self) -> anyhow::Result<()> {
        let mut child = self
            .child
            .take()
            .context("only who started a system may stop it")?;
        terminate(&child);
        let status = child.wait()?;
        anyhow::ensure!(status.success(), "the system ended with {status}");
        Ok(())
    }

    /// Sends a command to the running system.
    pub async fn control(&self, command: Control) -> anyhow::Result<String> {
        match control::send(self.plan.control_socket(), &command).await? {
            Answer::Done(words) => Ok(words),
            Answer::Failed(why) => bail!(why),
            Answer::Status { .. } => Ok(String::new()),
        }
    }

    /// Cuts or heals the WAN of a district, or of `all`.
    pub async fn wan(&self, district: &str, line: Line) -> anyhow::Result<()> {
        self.control(Control::Wan {
            district: district.to_owned(),
            line,
        })
        .await
        .map(drop)
    }

    /// Spoils or heals the link between a district's nodes.
    pub async fn peers(&self, district: &str, line: Line) -> anyhow::Result<()> {
        self.control(Control::Peer {
            district: district.to_owned(),
            line,
        })
        .await
        .map(drop)
    }

    /// The process ids of those that run.
    pub async fn process_ids(&self) -> anyhow::Result<BTreeMap<String, u32>> {
        let Answer::Status { processes, .. } =
            control::send(self.plan.control_socket(), &Control::Status).await?
        else {
            bail!("the system did not say which processes run")
        };
        let running = |(name, life)| match life {
            ProcessState::Running(pid) => Some((name, pid)),
            ProcessState::Stopped | ProcessState::Ended(_) => None,
        };
        Ok(processes.into_iter().filter_map(running).collect())
    }

    /// Sends a signal to one of the system's processes.
    pub async fn signal(&self, name: &str, signal: rustix::process::Signal) -> anyhow::Result<()> {
        let pid = self.process_ids().await?.get(name).copied();
        let pid = pid
            .and_then(|pid| rustix::process::Pid::from_raw(i32::try_from(pid).ok()?))
            .with_context(|| format!("{name} does not run"))?;
        Ok(rustix::process::kill_process(pid, signal)?)
    }

    /// Ends the named process with SIGKILL.
    pub async fn kill(&self, name: &str) -> anyhow::Result<()> {
        self.control(Control::Kill(name.to_owned())).await.map(drop)
    }

    /// Starts again what was killed.
    pub async fn start_again(&self, name: &str) -> anyhow::Result<()> {
        self.control(Control::Start(name.to_owned())).await.map(drop)
    }

    /// Deletes all that lies in a folder of one of the system's programs, as somebody does who wants room.
    pub fn empty(&self, name: &str, folder: &str) -> anyhow::Result<()> {
        let folder = self.plan.data.join(name).join(folder);
        for entry in std::fs::read_dir(&folder).with_context(|| folder.display().to_string())? {
            let path = entry?.path();
            let deleted = if path.is_dir() {
                std::fs::remove_dir_all(&path)
            } else {
                std::fs::remove_file(&path)
            };
            // The program may have deleted it a moment before, or be writing it anew.
            if let Err(error) = deleted
                && !matches!(error.kind(), ErrorKind::NotFound | ErrorKind::DirectoryNotEmpty)
            {
                return Err(error).with_context(|| path.display().to_string());
            }
        }
        Ok(())
    }

    /// The nodes of a district.
    pub fn nodes_of(&self, district: &str) -> Vec<NodePlan> {
        self.plan
            .nodes()
            .into_iter()
            .filter(|node| node.district == district)
            .collect()
    }

    /// Runs `parikshactl --json` and gives its answer; fails when it fails.
    pub async fn ctl(&self, arguments: &[&str]) -> anyhow::Result<Value> {
        let output = self.ctl_output(arguments).await?;
        anyhow::ensure!(
            output.status.success(),
            "`parikshactl {}` ended with {}: {}",
            arguments.join(" "),
            output.status,
            String::from_utf8_lossy(&output.stderr)
        );
        serde_json::from_slice(&output.stdout).with_context(|| {
            format!(
                "`parikshactl {}` printed no JSON: {}",
                arguments.join(" "),
                String::from_utf8_lossy(&output.stdout)
            )
        })
    }

    /// Gives a command again until the centre takes it: for those that wait for all machines.
    pub async fn ctl_with_retry(&self, arguments: &[&str]) -> anyhow::Result<()> {
        let given = || async {
            self.ctl(arguments)
                .await
                .map(drop)
                .map_err(|error| format!("{error:#}"))
        };
        eventually(&arguments.join(" "), START_TIMEOUT, given).await
    }

    /// The name of the coordinator that leads, once one does.
    pub async fn leader(&self) -> anyhow::Result<String> {
        until("a coordinator leads", async || {
            let id = self.ctl(&["status"]).await?["leader"]
                .as_u64()
                .context("nobody leads")?;
            Ok(format!("coordinator-{id}"))
        })
        .await
    }

    /// Waits until a command gets into Raft's log. Coordinators that have just started name their last leader before one leads.
    pub async fn takes_commands(&self) -> anyhow::Result<()> {
        until("the centre takes commands", async || {
            // Only an entry in the log gets this refusal, of a name that is taken in another spelling.
            let refused = format!("{:?}", self.ctl(&["district", "add", "PUNE"]).await);
            anyhow::ensure!(refused.contains("exists already"), "{refused}");
            Ok(())
        })
        .await
    }

    /// Returns the cluster's program with its settings, which may include a shifted clock.
    pub(crate) fn command(&self) -> tokio::process::Command {
        let mut command = tokio::process::Command::new(&self.program);
        command.envs(self.settings.iter().cloned()).stdin(Stdio::null());
        command
    }

    /// Runs `parikshactl --json` and gives all that it said. It acts with [`SCRIPT_TOKEN`] once that file exists.
    pub async fn ctl_output(&self, arguments: &[&str]) -> anyhow::Result<Output> {
        let (mut command, token) = (self.command(), self.path(SCRIPT_TOKEN));
        if token.exists() {
            command.env("PARIKSHA_TOKEN_FILE", token);
        }
        command
            .arg("--data")
            .arg(&self.plan.data)
            .args(["ctl", "--json"])
            .args(arguments);
        Ok(command.output().await?)
    }

    /// Runs `pariksha` itself against this system.
    pub async fn local(&self, arguments: &[&str]) -> anyhow::Result<Output> {
        let mut command = tokio::process::Command::new(&self.program);
        command
            .arg("--data")
            .arg(&self.plan.data)
            .args(arguments)
            .stdin(Stdio::null());
        Ok(command.output().await?)
    }

    /// Waits until every node of a district says that it confirms answers so: `district` or `node`.
    pub async fn has_durability(&self, district: &str, durability: &str) -> anyhow::Result<()> {
        let what = format!("the nodes of {district} say `durability {durability}`");
        eventually(&what, PATIENCE, || async {
            for node in self.nodes_of(district) {
                let status = self.node_status(&node).await;
                let status = status.map_err(|error| error.to_string())?;
                if status["durability"] != durability {
                    return Err(format!("{}: {}", node.name, status["durability"]));
                }
            }
            Ok(())
        })
        .await
    }

    /// What a node says of itself on its operator port.
    pub async fn node_status(&self, node: &NodePlan) -> anyhow::Result<Value> {
        let url = format!("http://{}/status", node.operator);
        Ok(Client::http(None)?
            .get(url)
            .timeout(PATIENCE)
            .send()
            .await?
            .json()
            .await?)
    }

    /// What an invigilator at a node has it do with candidates' exams: `attempt` and so on.
    pub async fn attempt(&self, node: &NodePlan, arguments: &[&str]) -> anyhow::Result<Output> {
        let mut command = Self::at_node(node, ["attempt", arguments[0]]);
        Ok(command.args(&arguments[1..]).output().await?)
    }

    /// A command at a running node.
    pub fn at_node(node: &NodePlan, what: [&str; 2]) -> tokio::process::Command {
        let mut command = tokio::process::Command::new(pariksha());
        command
            .arg("as-node")
            .args(what)
            .arg("--data")
            .arg(&node.data)
            .args(["--operator-address", &node.operator.to_string()])
            .stdin(Stdio::null());
        command
    }

    /// An invigilator at a node lets another device go on with a candidate's exam; gives what the command printed.
    pub async fn unlock(&self, node: &NodePlan, candidate: CandidateId) -> anyhow::Result<String> {
        let output = self.attempt(node, &["unlock", &candidate.to_string()]).await?;
        anyhow::ensure!(
            output.status.success(),
            "candidate {candidate} was not unlocked: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// A file of the test's in the cluster's directory.
    pub fn file(&self, name: &str, content: impl AsRef<[u8]>) -> anyhow::Result<String> {
        let path = self.plan.data.join(name);
        std::fs::write(&path, content)?;
        Ok(path.to_string_lossy().into_owned())
    }

    /// Keeps the data and logs of a cluster that was started here, for a look, and says where they are.
    pub fn keep_directory(&mut self) -> Option<PathBuf> {
        self.directory.take().map(tempfile::TempDir::keep)
    }

    /// A path in the cluster's directory.
    pub fn path(&self, name: impl AsRef<OsStr>) -> PathBuf {
        self.plan.data.join(Path::new(name.as_ref()))
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if let Some(child) = &mut self.child {
            terminate(child);
            // Nothing to be done when it is gone already.
            let _ = child.wait();
        }
        if let Err(error) = self
            .directory
            .as_ref()
            .map_or(Ok(()), |own| keep_logs(own.path()))
        {
            eprintln!("the logs of the test cannot be kept: {error}");
        }
        let is_wanted = std::env::var_os("PARIKSHA_KEEP").is_some();
        if (std::thread::panicking() || is_wanted)
            && let Some(directory) = self.directory.take()
        {
            eprintln!(
                "the logs and data of the test are in {}",
                directory.keep().display()
            );
        }
    }
}

/// Waits until a condition holds; fails with what was seen last.
pub async fn eventually<T, F, Fut>(what: &str, limit: Duration, mut condition: F) -> anyhow::Result<T>
where
    F: FnMut() -> Fut,
    Fut: Future<Output = Result<T, String>>,
{
    let begun = Instant::now();
    loop {
        let seen = match condition().await {
            Ok(found) => return Ok(found),
            Err(seen) => seen,
        };
        anyhow::ensure!(
            begun.elapsed() < limit,
            "{what} did not come true within {limit:?}; seen last: {seen}"
        );
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

/// [`eventually`] with any error, for [`PATIENCE`].
pub async fn until<T>(what: &str, condition: impl AsyncFn() -> anyhow::Result<T>) -> anyhow::Result<T> {
    eventually(what, PATIENCE, || async {
        condition().await.map_err(|error| format!("{error:#}"))
    })
    .await
}
