//! Invites a coordinator or a node through its volume, and waits until its container has joined.
//!
//! A member whose volume was lost is never replaced here. Its disk may have the only copy of an answer, or may only be
//! mounted in the wrong place, so a person must remove that member first.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use daemon::telemetry::say;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::{
    address::LINK_PORT,
    volume::{Contents, Volume},
};
use crate::{ctl::Ctl, retry::with_retry};

/// How long the setup waits for one server's container.
pub(super) const JOIN_WITHIN: Duration = Duration::from_mins(5);
const ASK_EVERY: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy)]
pub(super) enum Member<'a> {
    Coordinator { host: &'a str },
    Node { name: &'a str, district: &'a str },
}

pub(super) async fn admit(ctl: &Ctl, member: Member<'_>, volume: &Volume) -> Result<()> {
    if volume.contents()? == Contents::Server {
        return Ok(());
    }
    let name = member.name();
    timeout(JOIN_WITHIN, until_joined(ctl, member, volume))
        .await
        .with_context(|| format!("{name} has not joined; see its container's log"))?
        .with_context(|| name.to_owned())?;
    if let Member::Coordinator { .. } = member {
        // Coordinators join one at a time. The list also teaches `ops.json` the new one's address.
        let votes = with_retry(async || {
            let row = member.row(ctl).await?;
            ensure!(
                row.is_some_and(|row| row["voter"] == true),
                "it does not vote yet"
            );
            Ok(())
        });
        votes
            .await
            .with_context(|| format!("{name} has joined, and is still catching up"))?;
    }
    say(format_args!("{name} has joined."));
    Ok(())
}

async fn until_joined(ctl: &Ctl, member: Member<'_>, volume: &Volume) -> Result<()> {
    // Each run asks for the invitation again, because that of an earlier run may have expired.
    let mut is_invited = false;
    loop {
        let lock = volume.lock().await?;
        let contents = volume.contents()?;
        if contents == Contents::Server {
            return Ok(());
        }
        if let Some(row) = with_retry(async || member.row(ctl).await).await? {
            let (noun, id) = (member.noun(), member.id(&row));
            if contents == Contents::Nothing {
                bail!(
                    "its volume is empty, but it has joined before. Mount its own volume. If that is lost, run \
                     `parikshactl {noun} remove {id}`, and it joins as a new server"
                );
            }
            // The lock shows that no join is under way. So one was cut off after the centre had taken its invitation,
            // and its keys are gone.
            say(format_args!(
                "{} was stopped while it joined, and begins again.",
                member.name()
            ));
            ctl.ask_now(&[noun, "remove", &id]).await?;
            is_invited = false;
        } else if !is_invited {
            volume.write(&volume.invitation(), &member.invite(ctl).await?)?;
            is_invited = true;
        }
        drop(lock);
        sleep(ASK_EVERY).await;
    }
}

// === impl Member ===

impl<'a> Member<'a> {
    fn name(self) -> &'a str {
        match self {
            Self::Coordinator { host } => host,
            Self::Node { name, .. } => name,
        }
    }

    /// Returns the group of `parikshactl`'s commands for this member.
    fn noun(self) -> &'static str {
        match self {
            Self::Coordinator { .. } => "coordinator",
            Self::Node { .. } => "node",
        }
    }

    /// Returns what `remove` takes for the member in `row`.
    fn id(self, row: &Value) -> String {
        match self {
            Self::Coordinator { .. } => row["id"].to_string(),
            Self::Node { name, .. } => name.to_owned(),
        }
    }

    /// Returns the member's row in the centre's list, if it has joined.
    async fn row(self, ctl: &Ctl) -> Result<Option<Value>> {
        let listed = ctl.ask_now(&[self.noun(), "list"]).await?;
        let is_own = |row: &&Value| match self {
            Self::Coordinator { host } => row["link_address"] == format!("{host}:{LINK_PORT}"),
            Self::Node { name, .. } => {
                row["name"]
                    .as_str()
                    .is_some_and(|own| own.eq_ignore_ascii_case(name))
                    && row["link_address"] != ""
            }
        };
        Ok(listed.as_array().into_iter().flatten().find(is_own).cloned())
    }

    async fn invite(self, ctl: &Ctl) -> Result<String> {
        let invited = match self {
            Self::Coordinator { host } => ctl.ask_now(&["coordinator", "invite", "--host", host]).await?,
            Self::Node { name, district } => {
                ctl.ask_now(&["district", "add", district]).await?;
                ctl.ask_now(&["node", "invite", name, "--district", district])
                    .await?
            }
        };
        invitation_in(&invited)
    }
}

/// Returns the invitation in the JSON of an `invite` command.
pub(super) fn invitation_in(invited: &Value) -> Result<String> {
    let invitation = invited["invitation"].as_str().filter(|text| !text.is_empty());
    Ok(invitation
        .context("the main server gave no invitation")?
        .to_owned())
}
