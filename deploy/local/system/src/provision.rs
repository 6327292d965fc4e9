//! Creates the data directory of a coordinator, a node or a portal, and chooses a free name for a node. `serve`,
//! `container` and the demonstration use it.

use std::{ffi::OsString, fs, io::ErrorKind, path::Path};

use anyhow::Context;
use serde_json::Value;

use crate::{ctl::role_stdout, preflight::make_private_directory, role::Role};

/// Runs the `command` that creates a program's data directory, and returns what it printed. The directory is built
/// under a temporary name and renamed once it is complete, so an interrupted run starts afresh. An existing directory,
/// which may be a mount point, is filled in place.
pub(crate) async fn make(
    role: Role,
    data: &Path,
    command: &str,
    flags: Vec<OsString>,
) -> anyhow::Result<String> {
    make_with(role, data, command, flags, None).await
}

/// Like [`make`] with the command `join`, which gets `invitation` in its environment.
pub(crate) async fn join(
    role: Role,
    data: &Path,
    flags: Vec<OsString>,
    invitation: &str,
) -> anyhow::Result<()> {
    make_with(role, data, "join", flags, Some(invitation))
        .await
        .map(drop)
}

async fn make_with(
    role: Role,
    data: &Path,
    command: &str,
    flags: Vec<OsString>,
    token: Option<&str>,
) -> anyhow::Result<String> {
    let run = |place: &Path| {
        let arguments = [command.into(), "--data".into(), place.into()];
        role_stdout(role, arguments.into_iter().chain(flags).collect(), token)
    };
    if data.is_dir() {
        return run(data).await;
    }
    let unfinished = data.with_extension("unfinished");
    match fs::remove_dir_all(&unfinished) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            return Err(error).with_context(|| format!("{} cannot be removed", unfinished.display()));
        }
        _ => make_private_directory(&unfinished)?,
    }
    let printed = run(&unfinished).await?;
    fs::rename(&unfinished, data).map(|()| printed).with_context(|| {
        format!(
            "{} holds something else than the data of a program that has joined; move it away",
            data.display()
        )
    })
}

/// Returns `name`, with a number appended if a node in `listed` already has it. A node that lost its disk needs a new
/// name, because the centre keeps the old node's log.
pub(crate) fn free_name(listed: &Value, name: &str) -> String {
    let is_taken = |name: &str| {
        let mut nodes = listed.as_array().into_iter().flatten();
        nodes.any(|node| node["name"] == name)
    };
    let further = (2..).map(|number| format!("{name}-{number}"));
    let mut names = std::iter::once(name.to_owned()).chain(further);
    names
        .find(|name| !is_taken(name))
        .unwrap_or_else(|| name.to_owned())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_node_that_lost_its_disk_gets_a_name_that_nobody_had() {
        let listed = json!([{ "name": "pune-1" }, { "name": "mumbai-1" }, { "name": "mumbai-1-2" }]);
        assert_eq!(free_name(&listed, "nashik-1"), "nashik-1");
        assert_eq!(free_name(&listed, "pune-1"), "pune-1-2");
        assert_eq!(free_name(&listed, "mumbai-1"), "mumbai-1-3");
    }
}
