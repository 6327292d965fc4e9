//! People at the board who use `parikshactl` under their own accounts.

use std::process::{Output, Stdio};

use anyhow::{Context, ensure};
use serde_json::Value;
use tests::cluster::{Cluster, SCRIPT_TOKEN};
use tokio::io::AsyncWriteExt;
use totp_rs::Totp;

pub(crate) const PASSWORD: &str = "four unrelated words here";

pub(crate) struct Person<'a> {
    cluster: &'a Cluster,
    pub(crate) name: &'a str,
    pub(crate) app: Option<Totp>,
}

impl<'a> Person<'a> {
    pub(crate) fn new(cluster: &'a Cluster, name: &'a str) -> Self {
        Self {
            cluster,
            name,
            app: None,
        }
    }

    /// Adds the first two officers, Asha and Balu, and signs them in. They confirm what the engineer made before, including a
    /// named token that [`Cluster::ctl`] uses from then on.
    pub(crate) async fn officers(cluster: &'a Cluster) -> anyhow::Result<[Self; 2]> {
        let token = cluster.path("new.token");
        let add = format!(
            "token add script --roles officer,engineer --out {}",
            token.display()
        );
        ops(cluster, &add).await?;
        let officers = [
            Self::add(cluster, "Asha", "officer").await?,
            Self::add(cluster, "Balu", "officer").await?,
        ];
        both(&officers, "account confirm").await?;
        std::fs::rename(token, cluster.path(SCRIPT_TOKEN))?;
        Ok(officers)
    }

    /// Adds and activates an account with the operators' token, which works until there are two officers.
    async fn add(cluster: &'a Cluster, name: &'a str, roles: &str) -> anyhow::Result<Self> {
        ops(cluster, &format!("account add {name} --roles {roles}")).await?;
        let invitation = ops(cluster, &format!("account invitation {name}")).await?;
        let code = invitation["code"].as_str().context("there is no invitation")?;
        let mut person = Self::new(cluster, name);
        person.activate(code).await?;
        Ok(person)
    }

    pub(crate) async fn activate(&mut self, invitation: &str) -> anyhow::Result<()> {
        let (command, typed) = (
            format!("account activate {}", self.name),
            format!("{invitation}\n{PASSWORD}\n"),
        );
        let mut output = self.typing(&command, &typed).await?;
        if let Some(uri) = stderr(&output).lines().find(|line| line.starts_with("otpauth:")) {
            let app = self.app.insert(Totp::from_url(uri)?);
            let typed = format!("{typed}{}\n", app.generate_current());
            output = self.typing(&command, &typed).await?;
        }
        ensure!(output.status.success(), "{}", stderr(&output));
        Ok(())
    }

    /// Runs a command of words without blanks, with lines on its stdin.
    pub(crate) async fn typing(&self, command: &str, typed: &str) -> anyhow::Result<Output> {
        let mut child = tokio::process::Command::new(&self.cluster.program)
            .arg("--data")
            .arg(&self.cluster.plan.data)
            .args(["ctl", "--json", "--token-file"])
            .arg(self.cluster.path(self.name))
            .args(command.split(' '))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        child
            .stdin
            .take()
            .context("a pipe")?
            .write_all(typed.as_bytes())
            .await?;
        Ok(child.wait_with_output().await?)
    }

    pub(crate) async fn ctl(&self, command: &str) -> anyhow::Result<Value> {
        let output = self.typing(command, "").await?;
        ensure!(
            output.status.success(),
            "{}: {command}: {}",
            self.name,
            stderr(&output)
        );
        Ok(serde_json::from_slice(&output.stdout)?)
    }

    /// Returns the authenticator's next code, because the activation has used up the present one.
    pub(crate) fn fresh_code(&self) -> anyhow::Result<String> {
        let app = self.app.as_ref().context("an officer has an app")?;
        Ok(app.generate(app.next_step_current()).to_string())
    }

    pub(crate) fn token(&self) -> anyhow::Result<String> {
        Ok(std::fs::read_to_string(self.cluster.path(self.name))?
            .trim()
            .to_owned())
    }
}

/// The first officer asks, and the second approves.
pub(crate) async fn both([first, second]: &[Person<'_>; 2], command: &str) -> anyhow::Result<()> {
    let asked = first.ctl(command).await?;
    let request = asked["request"].as_str().or(asked["waits"]["request"].as_str());
    let request = request.with_context(|| format!("one officer did `{command}` alone: {asked}"))?;
    ensure!(second.ctl(&format!("approval approve {request}")).await?["done"] == true);
    Ok(())
}

/// Both officers close an exam whose sittings are over. It uses up their [fresh codes](Person::fresh_code).
pub(crate) async fn close(officers: &[Person<'_>; 2], exam: &str) -> anyhow::Result<()> {
    for officer in officers {
        let code = officer.fresh_code()?;
        officer.ctl(&format!("exam close {exam} --code {code}")).await?;
    }
    Ok(())
}

/// The accounts that [`add_holders`] makes.
pub(crate) const HOLDERS: [&str; 3] = ["chitra", "dev", "esha"];

/// Makes accounts that can hold the shares of a key, and signs them in. There must be no officers yet.
pub(crate) async fn add_holders(cluster: &Cluster) -> anyhow::Result<()> {
    for name in HOLDERS {
        Person::add(cluster, name, "viewer").await?;
    }
    Ok(())
}

/// Has each holder fetch their share of a paper's key into a folder of the cluster, and returns the files.
pub(crate) async fn fetch_shares(
    cluster: &Cluster,
    paper: &str,
    folder: &str,
) -> anyhow::Result<Vec<String>> {
    let (out, mut files) = (cluster.path(folder).display().to_string(), Vec::new());
    for name in HOLDERS {
        let fetch = format!("paper fetch-share {paper} --out {out}");
        let number = &Person::new(cluster, name).ctl(&fetch).await?["share"];
        files.push(format!("{out}/paper-{paper}-share-{number}.txt"));
    }
    Ok(files)
}

/// Deals a paper's key to three new holders, of whom two are needed, where there are no officers. The shares are in
/// the cluster's folder `shares`.
pub(crate) async fn deal_shares(cluster: &Cluster, paper: &str) -> anyhow::Result<Vec<String>> {
    add_holders(cluster).await?;
    ops(
        cluster,
        &format!("paper deal {paper} --to {} --need 2", HOLDERS.join(",")),
    )
    .await?;
    fetch_shares(cluster, paper, "shares").await
}

/// Runs a command of words without blanks with the operators' token, or with the named token of [`Person::officers`].
pub(crate) async fn ops(cluster: &Cluster, command: &str) -> anyhow::Result<Value> {
    cluster.ctl(&command.split(' ').collect::<Vec<_>>()).await
}

/// Fails unless it failed with these words.
pub(crate) fn refused<T: std::fmt::Debug>(outcome: anyhow::Result<T>, words: &str) -> anyhow::Result<()> {
    let outcome = outcome.map_err(|error| format!("{error:#}"));
    ensure!(
        outcome.as_ref().is_err_and(|why| why.contains(words)),
        "not refused with `{words}`: {outcome:?}"
    );
    Ok(())
}

pub(crate) fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

pub(crate) fn rows(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
