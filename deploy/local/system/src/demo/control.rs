//! The control socket, through which other terminals command the running system. Each request and reply is one line of
//! JSON over a Unix socket in the data directory. File permissions are the only authentication, and the socket is
//! private to its user.

use std::{
    collections::BTreeMap,
    io::ErrorKind,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, bail};
use serde::{Deserialize, Serialize};
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader},
    net::{UnixListener, UnixStream},
    sync::{mpsc, oneshot},
};

use crate::{
    demo::{
        line::{Conditions, Traffic},
        plan::{Plan, Topology},
        ports::another_system,
        relay::Line,
    },
    invocation::to_type,
    process::ProcessState,
};

/// The maximum length of a command or an answer.
const LINE_BYTES_MAX: u64 = 64 * 1024;

const WAITING_MAX: usize = 16;

/// The time that a client has to send its command after connecting.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Command {
    /// Degrades or heals a district's WAN line.
    Wan {
        /// The district's name, or `all`.
        district: String,
        line: Line,
    },
    /// Degrades or heals the link between the nodes of a district.
    Peer {
        district: String,
        line: Line,
    },
    /// Kills the named process with `kill -9`.
    Kill(String),
    /// Restarts the named process.
    Start(String),
    /// Deletes the named coordinator's data, and joins it again under a new id.
    Wipe(String),
    Status,
}

/// The running system's reply to a [`Command`], sent as one line of JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Answer {
    /// The command succeeded. The text describes what was done.
    Done(String),
    /// The command failed. The text explains why, and what to do.
    Failed(String),
    /// The state of the system's processes and lines.
    Status {
        processes: BTreeMap<String, ProcessState>,
        wan: BTreeMap<String, Conditions>,
        /// The traffic that each WAN line has carried since the start.
        #[serde(default)]
        carried: BTreeMap<String, Traffic>,
        port_base: u16,
        #[serde(default)]
        topology: Topology,
    },
}

/// A command, with the channel for its answer.
pub type Asked = (Command, oneshot::Sender<Answer>);

/// Binds the control socket, replacing a stale one. Fails if a system is already running in this directory.
pub async fn listen(
    plan: &Plan,
) -> anyhow::Result<(UnixListener, mpsc::Sender<Asked>, mpsc::Receiver<Asked>)> {
    let socket = plan.control_socket();
    if UnixStream::connect(&socket).await.is_ok() {
        bail!("{}", runs_already(plan));
    }
    match std::fs::remove_file(&socket) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            return Err(error).context("the old control socket cannot be removed");
        }
        _ => {}
    }
    let listener = UnixListener::bind(&socket).with_context(|| {
        format!(
            "cannot listen on {}; a long path may be the reason: choose a directory nearer to the root with --data",
            socket.display()
        )
    })?;
    std::fs::set_permissions(&socket, std::fs::Permissions::from_mode(0o600))?;
    let (sender, receiver) = mpsc::channel(WAITING_MAX);
    Ok((listener, sender, receiver))
}

/// Builds the error message for starting a system twice, which explains how to reach the running one.
fn runs_already(plan: &Plan) -> String {
    let mut sites = plan.nodes().into_iter().map(|node| node.plain.port());
    let site = sites.next().unwrap_or_default();
    format!(
        "the system in {data} runs already. Candidates sit the exam at http://localhost:{site}\n\
         \x20 how it is:              {status}\n\
         \x20 to stop it:             Ctrl-C in its terminal\n\
         \x20 another one beside it:  {another}",
        data = plan.data.display(),
        status = to_type(&plan.data, "status"),
        another = another_system(&plan.data)
    )
}

/// Accepts commands and forwards them to `asked`, until `stop` is cancelled.
pub async fn serve(
    listener: UnixListener,
    asked: mpsc::Sender<Asked>,
    stop: daemon::CancellationToken,
) -> anyhow::Result<()> {
    loop {
        let stream = tokio::select! {
            () = stop.cancelled() => return Ok(()),
            accepted = listener.accept() => accepted.context("the control socket failed")?.0,
        };
        // Handle one at a time: commands change the system, and a person waits for each.
        if let Err(error) = answer_one(stream, &asked).await {
            tracing::warn!(%error, "a command was not answered");
        }
    }
}

async fn answer_one(stream: UnixStream, asked: &mpsc::Sender<Asked>) -> anyhow::Result<()> {
    let (read, mut write) = stream.into_split();
    let mut line = String::new();
    tokio::time::timeout(
        COMMAND_TIMEOUT,
        BufReader::new(read.take(LINE_BYTES_MAX)).read_line(&mut line),
    )
    .await??;
    if line.is_empty() {
        return Ok(()); // Somebody looked whether a system runs here.
    }
    let answer = match serde_json::from_str(&line) {
        Ok(command) => {
            let (back, answer) = oneshot::channel();
            asked
                .send((command, back))
                .await
                .context("the system is stopping")?;
            answer.await.context("the system is stopping")?
        }
        Err(error) => Answer::Failed(format!("not a command of this version: {error}")),
    };
    write
        .write_all(serde_json::to_string(&answer)?.as_bytes())
        .await?;
    Ok(write.write_all(b"\n").await?)
}

/// Builds the error message for a command to a directory in which no system is running.
pub(crate) fn none_runs(data: &Path) -> String {
    format!(
        "no system runs from {}; start it with `{}`, or name the directory of one that runs with --data",
        data.display(),
        to_type(data, "")
    )
}

pub async fn send(socket: PathBuf, command: &Command) -> anyhow::Result<Answer> {
    let data = socket.parent().unwrap_or(&socket);
    let Ok(stream) = UnixStream::connect(&socket).await else {
        bail!(none_runs(data));
    };
    let (read, mut write) = stream.into_split();
    write
        .write_all(format!("{}\n", serde_json::to_string(command)?).as_bytes())
        .await?;
    let mut line = String::new();
    BufReader::new(read.take(LINE_BYTES_MAX))
        .read_line(&mut line)
        .await?;
    serde_json::from_str(&line)
        .context("the running system answered in another form; it is of another version")
}
