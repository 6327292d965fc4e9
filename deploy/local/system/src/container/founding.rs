//! Founds the installation, but only if no volume has a trace of an earlier one.

use std::{fs, path::Path};

use anyhow::{Context, Result, bail};
use daemon::telemetry::say;
use protocol::zone::Zone;
use store::whole_file;

use super::{
    address::{self, KEY_FILE, PublicUrl},
    volume::{self, Contents, Volume},
};
use crate::{
    provision::make,
    role::{CONTEXT_FILE, Role},
};

/// The file in the first coordinator's volume that marks a founding as unfinished. It tells the key of such a founding
/// from that of a lost installation.
const UNFINISHED: &str = "founding";

pub(super) struct Founder<'a> {
    pub(super) name: &'a str,
    pub(super) zone: &'a Zone,
    pub(super) console: &'a PublicUrl,
}

/// What the volumes have of an installation.
#[derive(Debug, Clone, Copy)]
struct Traces {
    has_coordinator: bool,
    /// Whether there is an `ops.json`, another server or an invitation.
    has_others: bool,
    key: Key,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Key {
    Missing,
    OfUnfinishedFounding,
    Present,
}

/// Founds the installation in the first of `mains` if it is new, and leaves its `ops.json` in `operator`.
pub(super) async fn ensure_founded(
    founder: &Founder<'_>,
    operator: &Volume,
    mains: &[(String, Volume)],
    others: Vec<&Volume>,
) -> Result<()> {
    let (host, first) = mains
        .first()
        .context("mount the volume of the main server's first machine at /servers/main/ITS-HOST-NAME")?;
    let (key, context, marker) = (
        Path::new(KEY_FILE),
        operator.0.join(CONTEXT_FILE),
        first.0.join(UNFINISHED),
    );
    let of_mains = mains
        .iter()
        .map(|(_, volume)| volume.contents())
        .collect::<Result<Vec<_>>>()?;
    let of_others = others
        .into_iter()
        .map(Volume::contents)
        .collect::<Result<Vec<_>>>()?;
    let traces = Traces {
        has_coordinator: of_mains.contains(&Contents::Server),
        has_others: context.exists()
            || of_mains
                .iter()
                .chain(&of_others)
                .any(|one| *one != Contents::Nothing),
        key: match (key.exists(), marker.exists()) {
            (false, _) => Key::Missing,
            (true, true) => Key::OfUnfinishedFounding,
            (true, false) => Key::Present,
        },
    };
    if is_new(traces)? {
        for volume in [first, operator, &Volume(key.with_file_name(""))] {
            volume.require_lasting()?;
        }
        let _lock = first.lock().await?;
        first.write(&marker, "")?;
        // The key of an unfinished founding has encrypted nothing, and may be half written.
        volume::delete(key)?;
        let mut flags = address::coordinator_flags(host, Some(founder.console));
        flags.extend([
            format!("--cluster={}", founder.name).into(),
            format!("--zone={}", founder.zone).into(),
        ]);
        make(Role::Coordinator, &first.data(), "init", flags).await?;
        whole_file::sync_parent(&first.data())?;
    }
    if !context.exists() {
        let text = fs::read_to_string(first.data().join(CONTEXT_FILE))
            .with_context(|| format!("{} is lost; put the copy from the safe there", context.display()))?;
        operator.write(&context, &text)?;
    }
    if marker.exists() {
        say(format_args!(
            "A NEW installation is founded. Copy {KEY_FILE} and {} to a safe now; no backup holds them.",
            context.display()
        ));
    }
    volume::delete(&marker)
}

/// Returns whether an installation must be founded. Fails if there was one that cannot go on.
fn is_new(traces: Traces) -> Result<bool> {
    if traces.has_coordinator {
        if traces.key == Key::Missing {
            bail!("{KEY_FILE} is lost; put the copy from the safe there");
        }
        return Ok(false);
    }
    if traces.has_others || traces.key == Key::Present {
        bail!(
            "nothing was founded: the volumes are an installation's, but none has its main server's data. Mount that volume, or restore \
             the backup: see \"A volume is lost\" in the manual. To begin anew and lose everything, delete all its volumes"
        );
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_trace_of_an_installation_prevents_a_second_one() {
        let founds = |has_coordinator, has_others, key| {
            is_new(Traces {
                has_coordinator,
                has_others,
                key,
            })
            .ok()
        };
        assert_eq!(founds(false, false, Key::Missing), Some(true));
        assert_eq!(founds(false, false, Key::OfUnfinishedFounding), Some(true));
        assert_eq!(founds(false, false, Key::Present), None);
        for key in [Key::Missing, Key::OfUnfinishedFounding, Key::Present] {
            assert_eq!(founds(false, true, key), None, "{key:?}");
            assert_eq!(
                founds(true, true, key),
                (key != Key::Missing).then_some(false),
                "{key:?}"
            );
        }
    }
}
