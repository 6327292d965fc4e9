//! The sample's two officers. They are ordinary accounts whose passwords and authenticator secrets are stored in the
//! data directory, so that this program can sign them in and print a link for each.

use std::{
    fmt::Write,
    fs,
    path::PathBuf,
    process::{Output, Stdio},
};

use anyhow::{Context, Result, ensure};
use serde::{Deserialize, Serialize};
use tokio::{io::AsyncWriteExt, process::Command};
use totp_rs::Totp;

use crate::{demo::plan::Plan, role::Role};

pub(crate) const NAMES: [&str; 2] = ["Controller", "Secretary"];

#[derive(Serialize, Deserialize)]
struct Secrets {
    password: String,
    totp_uri: String,
}

/// Sets the password and the authenticator of an invited officer.
pub(crate) async fn activate(plan: &Plan, name: &str, invitation: &str) -> Result<()> {
    let password = format!("{:032x}", rand::random::<u128>());
    let (command, typed) = (
        ["account", "activate", name],
        format!("{invitation}\n{password}\n"),
    );
    let asked = String::from_utf8(ctl(plan, name, &command, &typed).await?.stderr)?;
    let totp_uri = asked
        .lines()
        .find(|line| line.starts_with("otpauth:"))
        .with_context(|| asked.clone())?
        .to_owned();
    let code = Totp::from_url(&totp_uri)?.generate_current();
    fs::write(
        file(plan, name, "json"),
        serde_json::to_vec(&Secrets { password, totp_uri })?,
    )?;
    succeeded(&ctl(plan, name, &command, &format!("{typed}{code}\n")).await?)
}

/// Runs `command` as each of the two officers, for an action that needs both approvals.
pub(crate) async fn both(plan: &Plan, command: &[&str]) -> Result<()> {
    for name in NAMES {
        session(plan, name).await?;
        if let Err(refusal) = succeeded(&ctl(plan, name, command, "").await?) {
            let listed = ctl(plan, name, &["approval", "list"], "").await?;
            unless_asked(
                refusal,
                name,
                &serde_json::from_slice(&listed.stdout).unwrap_or_default(),
            )?;
        }
    }
    Ok(())
}

/// Returns `refusal` as an error, unless `requests` already has a pending approval request by `officer`. An interrupted
/// start can leave such a request behind, and it still counts as the first approval. A refusal with any other cause
/// will recur for the second officer.
pub(crate) fn unless_asked(
    refusal: anyhow::Error,
    officer: &str,
    requests: &serde_json::Value,
) -> Result<()> {
    let mut requests = requests.as_array().into_iter().flatten();
    if requests.any(|request| request["by"] == officer) {
        Ok(())
    } else {
        Err(refusal)
    }
}

/// Returns the console's address and a sign-in link for each sample officer. Each link uses a different coordinator, so
/// one browser can be signed in as both.
pub(crate) async fn links(plan: &Plan) -> Result<String> {
    let mut text = format!(
        "The board's console is at http://localhost:{}\n",
        plan.coordinator(1).console.port()
    );
    let officers = NAMES
        .into_iter()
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
        let Secrets { totp_uri, .. } = serde_json::from_slice(&fs::read(file(plan, name, "json"))?)?;
        let app = Totp::from_url(&totp_uri)?;
        let code = app.generate(app.next_step_current());
        write!(text, "\n  code of {name:<13}  {code} (for a minute, and once)")?;
    }
    Ok(text)
}

async fn session(plan: &Plan, name: &str) -> Result<String> {
    if !ctl(plan, name, &["whoami"], "").await?.status.success() {
        let Secrets { password, totp_uri } = serde_json::from_slice(&fs::read(file(plan, name, "json"))?)?;
        let app = Totp::from_url(&totp_uri)?;
        // Use the next code, because the activation may have used up the current one.
        succeeded(
            &ctl(
                plan,
                name,
                &["login", name],
                &format!("{password}\n{}\n", app.generate(app.next_step_current())),
            )
            .await?,
        )?;
    }
    Ok(fs::read_to_string(file(plan, name, "token"))?.trim().to_owned())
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

/// Runs `parikshactl` as the officer `name`, with `typed` on its stdin.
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
