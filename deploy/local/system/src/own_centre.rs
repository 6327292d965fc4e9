//! Keeps `pariksha --data DIR ctl` from acting on another centre than the one that runs from `DIR`. An old disk's
//! `ops.json` has the address, the CA and the token of the centre that was restored in its place.

use std::{
    ffi::OsString,
    fs,
    net::SocketAddr,
    path::{Path, PathBuf},
};

use daemon::own_server::{self, NotOwnServer};

use crate::role::{CONTEXT_FILE, take_data};

const SETTINGS_FILE: &str = "coordinator.toml";

/// Returns the directory that the last `--data` in `arguments` names.
pub(crate) fn named_directory(arguments: &[OsString]) -> Option<PathBuf> {
    let mut arguments = arguments.to_vec();
    std::iter::from_fn(|| take_data(&mut arguments)).last()
}

/// Returns why the centre that `data` names must not be asked, if so. `stopped` returns the advice for a system that
/// does not run. A directory without a coordinator is only a place for `ops.json`, and is never refused.
pub(crate) fn refusal(data: &Path, stopped: impl FnOnce() -> Option<String>) -> Option<String> {
    let coordinators = coordinators(data);
    let mut is_running = false;
    for (folder, address) in &coordinators {
        match own_server::check(folder, *address) {
            Ok(()) => is_running = true,
            Err(NotOwnServer::Stopped { .. }) => {}
            Err(NotOwnServer::Another { other, .. }) => {
                // Name the other system's directory at the level at which this one was given.
                let system = other.parent().filter(|_| folder != data).unwrap_or(&other);
                let refusal = NotOwnServer::Another {
                    data: data.to_owned(),
                    address: *address,
                    other: system.to_owned(),
                };
                return Some(refusal.to_string());
            }
        }
    }
    if is_running || coordinators.is_empty() {
        return None;
    }
    let stopped = if data.join(SETTINGS_FILE).exists() {
        let data = data.display();
        format!("no server runs from {data}; `pariksha-coordinator doctor` says why")
    } else {
        stopped()?
    };
    Some(format!(
        "{stopped}\nIf the main server runs on another machine now, give the command there, or add --context {}",
        data.join(CONTEXT_FILE).display()
    ))
}

/// Lists the coordinators' data directories, which are `data` itself or those in it, each with its ops address.
fn coordinators(data: &Path) -> Vec<(PathBuf, SocketAddr)> {
    let with_address = |folder: PathBuf| {
        let text = fs::read_to_string(folder.join(SETTINGS_FILE)).ok()?;
        let settings: toml::Table = text.parse().ok()?;
        let address = settings.get("ops")?.get("address")?.as_str()?.parse().ok()?;
        Some((folder, address))
    };
    // A folder that somebody has put aside, such as `coordinator.old`, is not one of the system's.
    let is_current = |folder: &PathBuf| {
        let name = folder.file_name().unwrap_or_default().to_string_lossy();
        let number = name.strip_prefix("coordinator-");
        name == "coordinator" || number.is_some_and(|number| number.parse::<u32>().is_ok())
    };
    let inside = fs::read_dir(data).into_iter().flatten().flatten();
    let inside = inside.map(|entry| entry.path()).filter(is_current);
    let all = std::iter::once(data.to_owned()).chain(inside);
    all.filter_map(with_address).collect()
}

#[cfg(test)]
mod tests {
    use daemon::machine::OwnData;

    use super::*;

    #[test]
    fn a_system_is_asked_only_while_it_runs() {
        let data = tempfile::tempdir().unwrap();
        let refused = || refusal(data.path(), || Some("start it".to_owned()));
        assert_eq!(refused(), None, "it has no coordinator");
        let folder = data.path().join("coordinator-2");
        fs::create_dir(&folder).unwrap();
        fs::write(folder.join(SETTINGS_FILE), "ops.address = \"127.0.0.1:0\"").unwrap();
        assert!(refused().unwrap().starts_with("start it\n"));
        assert_eq!(
            refusal(data.path(), || None),
            None,
            "its coordinator is restarting"
        );
        let _own = OwnData::take(&folder, "test").unwrap();
        assert_eq!(refused(), None);
    }
}
