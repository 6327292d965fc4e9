//! The start of a server's container. At the first start it waits for an invitation and joins. At every start it then
//! replaces itself with the ordinary server, which so gets the container's signals.

use std::{
    env,
    ffi::OsString,
    fs,
    io::ErrorKind,
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::Command,
    time::Duration,
};

use anyhow::{Context, Result, anyhow, ensure};
use daemon::{CancellationToken, telemetry};
use protocol::wire::invitation::Invitation;
use store::whole_file;
use tokio::time::{Instant, sleep};

use super::{
    address::{self, PublicUrl},
    volume::{self, CERTIFICATE_KEY_FILE, CHAIN_FILE, Contents, LOOK_EVERY, Volume},
};
use crate::{
    preflight::make_private_directory,
    provision,
    role::{Role, own_program},
};

/// The invitation of a server that has no setup container on its host.
const SECRET_INVITATION: &str = "/run/secrets/invitation";

const NODE_LINK_PORT: u16 = 7411;

/// The pause before an invitation that failed is tried again.
const TRY_AGAIN: Duration = Duration::from_secs(10);

/// How long a join may go on after SIGTERM. One that is cut off may have used up its invitation.
const FINISH_WITHIN: Duration = Duration::from_secs(5);

#[derive(Debug, clap::Subcommand)]
pub(crate) enum Kind {
    /// Run one machine of the main server.
    MainServer {
        /// The name at which the other servers reach it
        #[arg(long, env = "PARIKSHA_HOST")]
        host: String,
        /// The console's address, if it has another name
        #[arg(long, env = "PARIKSHA_URL")]
        url: Option<PublicUrl>,
    },
    /// Run an exam server.
    ExamServer {
        /// The address that candidates type. The server listens at its port
        #[arg(long, env = "PARIKSHA_URL")]
        url: PublicUrl,
        /// The name at which the other exam server reaches it [default: the host of --url]
        #[arg(long, env = "PARIKSHA_HOST")]
        host: Option<String>,
    },
    /// Run a portal.
    Portal {
        /// The address that candidates type. The portal listens at its port
        #[arg(long, env = "PARIKSHA_URL")]
        url: PublicUrl,
    },
}

/// Returns only on failure, or if it was stopped before the server began.
pub(super) async fn run(kind: &Kind, stop: &CancellationToken) -> Result<()> {
    let volume = Volume::own();
    if volume.contents()? != Contents::Server {
        volume.require_lasting()?;
        first_start(kind, &volume, stop).await?;
    }
    if stop.is_cancelled() {
        return Ok(());
    }
    // The rename of the data directory must be durable before the invitation goes, and both before the server runs.
    whole_file::sync_parent(&volume.data())?;
    volume::delete(&volume.invitation())?;
    // A publication is written to a temporary file, and can be larger than the container's memory.
    let temporary = volume.0.join("tmp");
    make_private_directory(&temporary)?;
    telemetry::flush();
    let mut server = Command::new(own_program());
    server
        .args([kind.role().argument(), "run", "--data"])
        .arg(volume.data());
    Err(server.env("TMPDIR", temporary).exec()).context("the server cannot be started")
}

/// Returns when the volume has a server, or when `stop` is cancelled.
async fn first_start(kind: &Kind, volume: &Volume, stop: &CancellationToken) -> Result<()> {
    telemetry::say(format_args!(
        "This volume has no server yet. Waiting for the service `setup`, or for an invitation in {SECRET_INVITATION} …"
    ));
    let mut failed: Option<(String, Instant)> = None;
    while let Some(lock) = stop.run_until_cancelled(volume.lock()).await {
        let lock = lock?;
        if volume.contents()? == Contents::Server {
            break;
        }
        let is_due = |(_, text): &(PathBuf, String)| {
            failed
                .as_ref()
                .is_none_or(|(last, at)| last != text || at.elapsed() >= TRY_AGAIN)
        };
        if let Some((file, text)) = invitation(volume)?.filter(is_due) {
            let cut_off = async {
                stop.cancelled().await;
                sleep(FINISH_WITHIN).await;
            };
            let joined = tokio::select! {
                joined = kind.join(volume, &file, &text) => joined,
                () = cut_off => break,
            };
            let Err(error) = joined else { break };
            telemetry::say(format_args!(
                "The invitation in {} has not worked, and is tried again: {error:#}",
                file.display()
            ));
            failed = Some((text, Instant::now()));
        }
        drop(lock);
        sleep(LOOK_EVERY).await;
    }
    Ok(())
}

/// Returns the invitation's file and text, if there is one yet.
fn invitation(volume: &Volume) -> Result<Option<(PathBuf, String)>> {
    for file in [volume.invitation(), SECRET_INVITATION.into()] {
        match fs::read_to_string(&file) {
            Ok(text) => return Ok(Some((file, text))),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => {
                return Err(error).with_context(|| {
                    format!(
                        "{} must be a file that this container's user can read",
                        file.display()
                    )
                });
            }
        }
    }
    Ok(None)
}

// === impl Kind ===

impl Kind {
    fn role(&self) -> Role {
        match self {
            Self::MainServer { .. } => Role::Coordinator,
            Self::ExamServer { .. } => Role::Node,
            Self::Portal { .. } => Role::Portal,
        }
    }

    /// Makes the data directory with the invitation `text`, which is in `file`.
    async fn join(&self, volume: &Volume, file: &Path, text: &str) -> Result<()> {
        let data = volume.data();
        match self {
            Self::MainServer { host, url } => {
                // `join` takes one address, and that machine may be the one that this one replaces.
                let mut outcome = Ok(());
                for other in main_servers(text)? {
                    let mut flags = address::coordinator_flags(host, url.as_ref());
                    flags.push(other);
                    let Err(error) = provision::join(Role::Coordinator, &data, flags, text).await else {
                        return Ok(());
                    };
                    outcome = outcome.and(Err(error));
                }
                outcome
            }
            Self::ExamServer { url, host } => {
                let host = host.as_ref().unwrap_or(&url.host);
                let own = [
                    format!("--link-address=0.0.0.0:{NODE_LINK_PORT}"),
                    format!("--advertise-link-address={host}:{NODE_LINK_PORT}"),
                    format!("--https-address=0.0.0.0:{}", url.port),
                    format!("--public-url={}", url.text),
                ];
                let mut flags = main_servers(text)?;
                flags.extend(own.map(OsString::from));
                provision::join(Role::Node, &data, flags, text).await
            }
            Self::Portal { url } => {
                let mut flags = portal_https_flags(volume);
                flags.extend([
                    format!("--listen=0.0.0.0:{}", url.port).into(),
                    "--invitation".into(),
                    file.into(),
                ]);
                provision::make(Role::Portal, &data, "setup", flags)
                    .await
                    .map(drop)
            }
        }
    }
}

/// Returns a flag `--main-server` for each coordinator that `invitation` names, and at least one.
fn main_servers(invitation: &str) -> Result<Vec<OsString>> {
    let Invitation { coordinators, .. } = invitation.parse().map_err(|why| anyhow!("{why}"))?;
    ensure!(
        !coordinators.is_empty(),
        "it names no main server; give the whole word that `parikshactl` printed"
    );
    Ok(coordinators
        .iter()
        .map(|address| format!("--main-server={address}").into())
        .collect())
}

/// Returns the flags of the portal's `setup` that agree with its settings in the environment.
fn portal_https_flags(volume: &Volume) -> Vec<OsString> {
    if env::var_os("PARIKSHA_PORTAL_HTTP__BEHIND_PROXY").is_some_and(|value| value == "true") {
        return vec!["--behind-proxy".into()];
    }
    let file = |variable, made| env::var_os(variable).unwrap_or_else(|| volume.0.join(made).into());
    vec![
        "--certificate".into(),
        file("PARIKSHA_PORTAL_HTTP__CERTIFICATE_FILE", CHAIN_FILE),
        "--key".into(),
        file("PARIKSHA_PORTAL_HTTP__KEY_FILE", CERTIFICATE_KEY_FILE),
    ]
}
