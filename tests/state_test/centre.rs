//! The cluster as an operator reaches it: by commands, and by the API and console of one chosen coordinator.
//! Nothing here has a timeout; [`crate::meter`] bounds each step as a whole.

use std::{cell::Cell, pin::pin, process::Stdio, time::Duration};

use anyhow::{Context, Result, ensure};
use serde::Deserialize;
use serde_json::Value;
use tests::{cluster::Cluster, process};
use tokio::{
    process::Command,
    time::{sleep, timeout},
};

use crate::model::Model;

const POLL_EVERY: Duration = Duration::from_millis(200);

/// Of a failed command's output, which may name every candidate.
const SHOWN_CHARS_MAX: usize = 1_500;

pub(crate) struct Centre {
    pub cluster: Cluster,
    /// The most memory that a command had since this was last taken.
    pub command_peak_kb: Cell<u64>,
    http: reqwest::Client,
    context: OpsContext,
}

#[derive(Deserialize)]
struct OpsContext {
    ca: String,
    token: String,
}

/// How far a coordinator has a log.
#[derive(Debug, PartialEq, Eq, Deserialize)]
pub(crate) struct LogRow {
    pub log: String,
    pub sequence: u64,
    pub hash: String,
    pub answered: u64,
}

impl Centre {
    /// Raft's log is shortened in proportion, so that a newcomer needs a snapshot at every scale. The full size has the defaults.
    pub(crate) async fn start(model: Model, further: &[(&'static str, &'static str)]) -> Result<Self> {
        let after = model.scaled(2_000).max(40);
        let (after, kept) = (after.to_string(), (after / 4).to_string());
        let settings = [
            (
                "PARIKSHA_COORDINATOR_RAFT__SNAPSHOT_AFTER_ENTRIES",
                after.as_str(),
            ),
            ("PARIKSHA_COORDINATOR_RAFT__ENTRIES_KEPT", kept.as_str()),
        ];
        let settings = [if model.scale < 1.0 { &settings[..] } else { &[] }, further].concat();
        let cluster = Cluster::whole().settings(&settings).start().await?;
        let context: OpsContext = serde_json::from_slice(&std::fs::read(cluster.plan.ops_context())?)?;
        let http = reqwest::Client::builder()
            .tls_certs_only(reqwest::Certificate::from_pem_bundle(context.ca.as_bytes())?)
            .no_proxy()
            // An idle connection may be to a process that is gone.
            .pool_max_idle_per_host(0)
            .build()?;
        Ok(Self {
            cluster,
            command_peak_kb: Cell::new(0),
            http,
            context,
        })
    }

    /// The CA's certificate, as PEM.
    pub(crate) fn authority(&self) -> &str {
        &self.context.ca
    }

    /// A path in the cluster's directory, for a command line.
    pub(crate) fn path(&self, name: &str) -> String {
        self.cluster.path(name).to_string_lossy().into_owned()
    }

    /// Runs `parikshactl --json`, and returns what it prints.
    pub(crate) async fn ctl(&self, arguments: &[&str]) -> Result<String> {
        self.command(
            &[
                &["as-ctl", "--json", "--context", &self.path("ops.json")],
                arguments,
            ]
            .concat(),
        )
        .await
    }

    pub(crate) async fn command(&self, arguments: &[&str]) -> Result<String> {
        self.run(Command::new(&self.cluster.program).args(arguments))
            .await
    }

    /// On the first core that this process may use.
    pub(crate) async fn command_on_one_core(&self, arguments: &[&str]) -> Result<String> {
        let status = std::fs::read_to_string("/proc/self/status")?;
        let cores = status
            .lines()
            .find_map(|line| line.strip_prefix("Cpus_allowed_list:"));
        let core = cores.and_then(|cores| cores.trim().split(['-', ',']).next());
        let mut command = Command::new("taskset");
        command.args(["--cpu-list", core.context("/proc names no core")?]);
        self.run(command.arg(&self.cluster.program).args(arguments)).await
    }

    async fn run(&self, command: &mut Command) -> Result<String> {
        let child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let pid = child.id();
        let mut ended = pin!(child.wait_with_output());
        let output = loop {
            if let Ok(output) = timeout(POLL_EVERY / 4, &mut ended).await {
                break output?;
            }
            let peak = pid.and_then(|pid| process::peak_kb(pid).ok()).unwrap_or_default();
            self.command_peak_kb.set(self.command_peak_kb.get().max(peak));
        };
        let (stdout, stderr) = (
            String::from_utf8(output.stdout)?,
            String::from_utf8(output.stderr)?,
        );
        ensure!(
            output.status.success(),
            "{}: {stderr:.SHOWN_CHARS_MAX$} {stdout:.SHOWN_CHARS_MAX$}",
            output.status
        );
        Ok(stdout)
    }

    /// Asks the coordinator with this index, from 1, and no other.
    pub(crate) async fn get(&self, coordinator: u16, path: &str) -> Result<reqwest::Response> {
        let url = format!(
            "https://{}/api/v1/{path}",
            self.cluster.plan.coordinator(coordinator).ops
        );
        let response = self.http.get(url).bearer_auth(&self.context.token).send().await?;
        ensure!(
            response.status().is_success(),
            "{path}: {}",
            response.text().await?
        );
        Ok(response)
    }

    pub(crate) async fn json(&self, coordinator: u16, path: &str) -> Result<Value> {
        Ok(self.get(coordinator, path).await?.json().await?)
    }

    /// The logs that hold answers.
    pub(crate) async fn logs(&self, coordinator: u16) -> Result<Vec<LogRow>> {
        let mut logs: Vec<LogRow> = self.get(coordinator, "logs").await?.json().await?;
        logs.retain(|log| log.answered > 0);
        Ok(logs)
    }

    pub(crate) async fn console_page(&self, path: &str) -> Result<String> {
        let address = self.cluster.plan.coordinator(1).console;
        let cookie = format!("pariksha-{}={}", address.port(), self.context.token);
        let request = self
            .http
            .get(format!("http://{address}{path}"))
            .header("cookie", cookie);
        Ok(request.send().await?.error_for_status()?.text().await?)
    }

    /// Polls a coordinator until a condition holds, or its process ends. An error counts as "not yet".
    pub(crate) async fn wait_for(
        &self,
        coordinator: u16,
        condition: impl AsyncFn() -> Result<bool>,
    ) -> Result<()> {
        let name = self.cluster.plan.coordinator(coordinator).name;
        while !condition().await.unwrap_or(false) {
            ensure!(
                self.cluster.process_ids().await?.contains_key(&name),
                "{name} has ended"
            );
            sleep(POLL_EVERY).await;
        }
        Ok(())
    }
}
