//! What all set-up commands share, so that a tool such as Ansible can repeat them. A command that finds things as asked
//! changes nothing and succeeds. One that finds them otherwise, and may not change them, names each difference.

use std::{fmt::Display, path::Path};

use anyhow::{Result, ensure};
use daemon::{stdout, telemetry};
use link::{Identity, PeerName};
use protocol::wire::join::{JoinToken, Newcomer};

/// What a set-up command says if it had nothing to do.
pub const UNCHANGED: &str = "Nothing was changed: it is as asked already.";

/// Whether a set-up command had something to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Outcome {
    Changed,
    Unchanged,
}

// A set-up command's own flags, and `--json`. clap would show a doc comment here as the command's help.
#[derive(Debug, clap::Args)]
pub struct Repeatable<Flags: clap::Args> {
    #[command(flatten)]
    pub flags: Flags,
    /// Print only JSON, whose field `changed` is false if all was as asked already
    #[arg(long)]
    json: bool,
}

/// The ways in which a machine that is set up differs from what a command asks for.
#[derive(Debug, Default)]
pub struct Differences(Vec<String>);

// === impl Outcome ===

impl Outcome {
    pub fn changed_if(is_changed: bool) -> Self {
        if is_changed {
            Self::Changed
        } else {
            Self::Unchanged
        }
    }

    pub fn is_changed(self) -> bool {
        self == Self::Changed
    }

    /// Returns the outcome of two steps together.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self::changed_if(self.is_changed() || other.is_changed())
    }
}

// === impl Repeatable ===

impl<Flags: clap::Args> Repeatable<Flags> {
    /// Runs `command`, and reports its outcome. With `--json`, the lines that it prints go to stderr.
    pub fn run<E: From<anyhow::Error>>(
        &self,
        command: impl FnOnce(&Flags) -> Result<Outcome, E>,
    ) -> Result<(), E> {
        if self.json {
            stdout::divert_lines();
        }
        let outcome = command(&self.flags)?;
        if outcome == Outcome::Unchanged {
            telemetry::say(format_args!("{UNCHANGED}"));
        }
        if self.json {
            let json = serde_json::json!({ "changed": outcome.is_changed() });
            stdout::bytes(format!("{json:#}\n").as_bytes()).map_err(anyhow::Error::from)?;
        }
        Ok(())
    }
}

// === impl Differences ===

impl Differences {
    pub fn add(&mut self, sentence: impl Display) {
        self.0.push(format!("\n  {sentence}"));
    }

    /// Notes a difference unless the value that `flag` asks for is the one that is in force.
    pub fn compare(&mut self, flag: &str, held: impl Display, asked: impl Display) {
        let (held, asked) = (held.to_string(), asked.to_string());
        if held != asked {
            self.add(format_args!("{flag} is {held} here, and not {asked}"));
        }
    }

    /// Notes the `asked` host names and addresses that the PEM certificate in `file` is not for.
    pub fn compare_hosts(&mut self, file: &Path, asked: &[String]) -> Result<()> {
        let held = link::https_names(&std::fs::read_to_string(file)?)?;
        let lacking = asked
            .iter()
            .filter(|name| !held.iter().any(|one| one.eq_ignore_ascii_case(name)));
        for name in lacking {
            self.add(format_args!(
                "its certificate is for {}, and not for {name}",
                held.join(", ")
            ));
        }
        Ok(())
    }

    /// Notes a difference unless `token` was made for the machine that has `identity`. The token may be used or expired.
    pub fn compare_token(&mut self, identity: &Identity, token: &JoinToken) {
        let invited = match token.newcomer {
            Newcomer::Node(id) => PeerName::Node(id.0),
            Newcomer::Coordinator(id) => PeerName::Coordinator(id.0),
        };
        if identity.authorities().fingerprint() != token.ca_fingerprint.0.into() {
            self.add(
                "it belongs to another main server than the invitation. If its main server has only replaced its CA, leave the invitation out",
            );
        } else if identity.name() != invited {
            self.add(format_args!(
                "it is {}, and the invitation is for {invited}",
                identity.name()
            ));
        }
    }

    /// Fails if there is a difference. `remedy` says how to change what was set up in `data`.
    pub fn refuse(self, data: &Path, remedy: &str) -> Result<Outcome> {
        ensure!(
            self.0.is_empty(),
            "nothing was changed: {} is set up already, and otherwise than asked:{}\n{remedy}",
            data.display(),
            self.0.concat()
        );
        Ok(Outcome::Unchanged)
    }
}
