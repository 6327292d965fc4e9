//! The sample's officers and its programme's manager. They are ordinary accounts whose passwords and authenticator secrets are
//! stored in the data directory, so that this program can sign them in, act as them, and print their links.

use std::{
    fmt::Write,
    fs,
    path::PathBuf,
    process::{Output, Stdio},
    time::Duration,
};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use tokio::{io::AsyncWriteExt, process::Command};
use totp_rs::Totp;

use crate::{demo::plan::Plan, role::Role};

pub(crate) const NAMES: [&str; 2] = ["Controller", "Secretary"];
pub(crate) const MANAGER: &str = "Manager";

#[derive(Serialize, Deserialize)]
struct Secrets {
    password: String,
    /// The manager has no authenticator.
    totp_uri: Option<String>,
    /// The start of the authenticator's last step whose code this program has used, in seconds since 1970.
    #[serde(default)]
    used_step_seconds: u64,
}

impl Secrets {
    fn read(plan: &Plan, name: &str) -> Result<Self> {
        Ok(serde_json::from_slice(&fs::read(file(plan, name, "json"))?)?)
    }

    fn write(&self, plan: &Plan, name: &str) -> Result<()> {
        Ok(fs::write(file(plan, name, "json"), serde_json::to_vec(self)?)?)
    }

    fn app(&self) -> Result<Option<Totp>> {
        Ok(self.totp_uri.as_deref().map(Totp::from_url).transpose()?)
    }
}

/// Sets the password of an invited account, and an officer's authenticator.
pub(crate) async fn activate(plan: &Plan, name: &str, invitation: &str) -> Result<()> {
    let password = format!("{:032x}", rand::random::<u128>());
    let (command, typed) = (
        ["account", "activate", name],
        format!("{invitation}\n{password}\n"),
    );
    let first = ctl(plan, name, &command, &typed).await?;
    let asked = String::from_utf8_lossy(&first.stderr);
    let totp_uri = asked
        .lines()
        .find(|line| line.starts_with("otpauth:"))
        .map(str::to_owned);
    let secrets = Secrets {
        password,
        totp_uri,
        used_step_seconds: 0,
    };
    secrets.write(plan, name)?;
    if secrets.totp_uri.is_none() {
        return succeeded(&first);
    }
    let code = fresh_code(plan, name).await?;
    succeeded(&ctl(plan, name, &command, &format!("{typed}{code}\n")).await?)
}

/// Returns the file with the first officer's session, once there is one.
pub(crate) fn first_session(plan: &Plan) -> Option<PathBuf> {
    Some(file(plan, NAMES[0], "token")).filter(|path| path.exists())
}

/// Runs `command` under the account `name`, and returns the JSON that it prints.
pub(crate) async fn ask(plan: &Plan, name: &str, command: &[&str]) -> Result<serde_json::Value> {
    Ok(serde_json::from_slice(&run(plan, name, command).await?)?)
}

/// Runs `command` under the account `name`, and returns what it prints.
pub(crate) async fn run(plan: &Plan, name: &str, command: &[&str]) -> Result<Vec<u8>> {
    let mut output = ctl(plan, name, command, "").await?;
    if !output.status.success() {
        session(plan, name).await?;
        output = ctl(plan, name, command, "").await?;
    }
    succeeded(&output)?;
    Ok(output.stdout)
}

/// Runs `command` as each of the two officers, for an action that needs both approvals.
pub(crate) async fn both(plan: &Plan, command: &[&str]) -> Result<()> {
    for name in NAMES {
        session(plan, name).await?;
        approve(plan, name, command, "").await?;
    }
    Ok(())
}

/// Runs `command` as each of `officers`, for an action that needs their fresh codes. It may wait for those.
pub(crate) async fn both_with_codes(plan: &Plan, officers: [&str; 2], command: &[&str]) -> Result<()> {
    for name in officers {
        session(plan, name).await?;
        let code = fresh_code(plan, name).await?;
        approve(plan, name, command, &format!("{code}\n")).await?;
    }
    Ok(())
}

/// Runs `command` as `officer`. A refusal is no error if that officer has a pending request. An interrupted start can
/// leave such a request behind, and it still counts as the first approval. A refusal with any other cause will recur
/// for the second officer.
async fn approve(plan: &Plan, officer: &str, command: &[&str], typed: &str) -> Result<()> {
    let Err(refusal) = succeeded(&ctl(plan, officer, command, typed).await?) else {
        return Ok(());
    };
    let requests = ask(plan, officer, &["approval", "list"])
        .await
        .unwrap_or_default();
    let mut requests = requests.as_array().into_iter().flatten();
    ensure!(requests.any(|request| request["by"] == officer), refusal);
    Ok(())
}

/// Returns the console's address and a sign-in link for each sample officer and the manager. Each link uses a different
/// coordinator, so one browser can be signed in as all.
pub(crate) async fn links(plan: &Plan) -> Result<String> {
    let mut text = format!(
        "The board's console is at http://localhost:{}\n",
        plan.coordinator(1).console.port()
    );
    let officers = NAMES
        .into_iter()
        .chain([MANAGER])
        .zip(plan.coordinators())
        .filter(|(name, _)| file(plan, name, "json").exists());
    for (name, coordinator) in officers {
        match session(plan, name).await {
            Ok(token) => write!(
                text,
                "\n  sign in as {name:<10}  http://localhost:{}/sign-in#session={token}",
                coordinator.console.port()
            )?,
            // Somebody may have reset this account while trying out the system.
            Err(error) => write!(text, "\n  {name} cannot be signed in: {error}")?,
        }
    }
    Ok(text.trim_end().to_owned())
}

/// Returns the one-time codes that the officers' authenticator apps would show. Closing an exam asks for them.
pub(crate) fn codes(plan: &Plan) -> Result<String> {
    let mut text = String::new();
    for name in NAMES.into_iter().filter(|name| file(plan, name, "json").exists()) {
        let app = Secrets::read(plan, name)?.app()?;
        // This is the next code, because the current one may be used up.
        let code = app.map_or_default(|app| app.generate(app.next_step_current()).to_string());
        write!(text, "\n  code of {name:<13}  {code} (for a minute, and once)")?;
    }
    Ok(text)
}

async fn session(plan: &Plan, name: &str) -> Result<String> {
    if !ctl(plan, name, &["whoami"], "").await?.status.success() {
        let password = Secrets::read(plan, name)?.password;
        let typed = format!("{password}\n{}\n", fresh_code(plan, name).await?);
        succeeded(&ctl(plan, name, &["login", name], &typed).await?)?;
    }
    Ok(fs::read_to_string(file(plan, name, "token"))?.trim().to_owned())
}

/// Returns a code that this program has not used. It is empty without an authenticator. The centre accepts the current
/// step's code and the next one, so this waits up to 30 seconds if both are used.
async fn fresh_code(plan: &Plan, name: &str) -> Result<String> {
    let mut secrets = Secrets::read(plan, name)?;
    let Some(app) = secrets.app()? else {
        return Ok(String::new());
    };
    while app.next_step_current() == secrets.used_step_seconds {
        tokio::time::sleep(Duration::from_secs(app.ttl())).await;
    }
    let next = app.next_step_current();
    secrets.used_step_seconds = (secrets.used_step_seconds + app.step()).clamp(next - app.step(), next);
    secrets.write(plan, name)?;
    Ok(app.generate(secrets.used_step_seconds).to_string())
}

fn file(plan: &Plan, name: &str, extension: &str) -> PathBuf {
    plan.data.join(name.to_lowercase()).with_extension(extension)
}

fn succeeded(output: &Output) -> Result<()> {
    ensure!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr).trim()
    );
    Ok(())
}

/// Runs `parikshactl` under the account `name`, with `typed` on its stdin.
async fn ctl(plan: &Plan, name: &str, command: &[&str], typed: &str) -> Result<Output> {
    let mut child = Command::new(std::env::current_exe()?)
        .args([Role::Ctl.argument(), "--json", "--context"])
        .arg(plan.ops_context())
        .arg("--token-file")
        .arg(file(plan, name, "token"))
        .args(command)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true)
        .spawn()?;
    child
        .stdin
        .take()
        .context("stdin is a pipe")?
        .write_all(typed.as_bytes())
        .await?;
    Ok(child.wait_with_output().await?)
}
