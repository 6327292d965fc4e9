//! Runs this binary as a short-lived child process: `parikshactl --json` for queries and commands, and the programs'
//! `init` and `join` for setup.

use std::{
    ffi::OsString,
    path::PathBuf,
    process::{Output, Stdio},
};

use anyhow::{Context, bail};
use serde_json::Value;
use tokio::process::Command;

use crate::role::{Role, own_program};

/// The exit code with which `parikshactl` reports that it reached no coordinator.
const NOT_REACHABLE: i32 = 3;

#[derive(Debug, Clone)]
pub(crate) struct Ctl {
    context: PathBuf,
}

impl Ctl {
    pub(crate) fn new(context: PathBuf) -> Self {
        Self { context }
    }

    /// Runs a command once, and fails if no coordinator answers.
    pub(crate) async fn ask_now(&self, arguments: &[&str]) -> anyhow::Result<Value> {
        self.ask_once(arguments)
            .await?
            .context("no machine of the main server answers")
    }

    /// Runs a command once and parses its JSON output. Returns `None` if no coordinator answers.
    pub(crate) async fn ask_once(&self, arguments: &[&str]) -> anyhow::Result<Option<Value>> {
        let context = [
            OsString::from("--context"),
            self.context.clone().into(),
            "--json".into(),
        ];
        let all: Vec<OsString> = context
            .into_iter()
            .chain(arguments.iter().map(OsString::from))
            .collect();
        let output = role_output(Role::Ctl, &all, None).await?;
        if output.status.code() == Some(NOT_REACHABLE) {
            return Ok(None);
        }
        if !output.status.success() {
            bail!(
                "`{}` failed: {}",
                arguments.join(" "),
                String::from_utf8_lossy(&output.stderr).trim()
            );
        }
        serde_json::from_slice(&output.stdout)
            .map(Some)
            .context("parikshactl did not answer in JSON")
    }
}

async fn role_output(role: Role, arguments: &[OsString], token: Option<&str>) -> anyhow::Result<Output> {
    let mut command = Command::new(own_program());
    command
        .arg(role.argument())
        .args(arguments)
        // Any user of the machine can read a program's arguments, but not its environment.
        .envs(token.map(|token| ("PARIKSHA_JOIN_TOKEN", token)))
        .stdin(Stdio::null())
        .kill_on_drop(true);
    command.output().await.context("this program cannot run itself")
}

/// Runs the program `role` with `arguments` until it exits. If it fails, the error includes its stderr.
pub(crate) async fn run_role(role: Role, arguments: Vec<OsString>) -> anyhow::Result<()> {
    role_stdout(role, arguments, None).await.map(drop)
}

/// Like [`run_role`], and returns what the command printed. `token` is the invitation for a `join`.
pub(crate) async fn role_stdout(
    role: Role,
    arguments: Vec<OsString>,
    token: Option<&str>,
) -> anyhow::Result<String> {
    let output = role_output(role, &arguments, token).await?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    bail!(
        "`{}` failed: {}",
        arguments[0].to_string_lossy(),
        String::from_utf8_lossy(&output.stderr).trim()
    )
}
