//! Chooses the system's ports, and checks that they are free. The programs know each other by address, so a system
//! keeps the ports with which it was created. They are read back from its coordinators' settings, and need not be given
//! again.

use std::{
    io::ErrorKind,
    net::{SocketAddr, TcpListener, UdpSocket},
    path::Path,
    time::Duration,
};

use anyhow::bail;
use tokio::time::Instant;

use crate::{
    demo::plan::{PORT_BASE, PORT_BASE_MAX, Plan, Transport},
    invocation::to_type,
};

const CONFIG_FILE: &str = "coordinator.toml";

/// How long to wait for the processes of a killed system to exit and release their ports.
const LEAVING_MAX: Duration = Duration::from_secs(15);
const LEAVING_PAUSE: Duration = Duration::from_millis(100);

/// The step between the port bases that are tried when suggesting a free range.
const PROPOSED_STEP: usize = 1000;

/// Returns the first port for the system in `data`: the one that it already has, or else `wanted`, or else the default.
/// Fails if `wanted` differs from the one that it has.
pub(crate) fn first(data: &Path, wanted: Option<u16>) -> anyhow::Result<u16> {
    match (first_of_system(data), wanted) {
        (Some(own), Some(wanted)) if own != wanted => bail!(
            "the system in {} keeps the ports with which it was made, from {own} on: leave out --port-base and \
             PARIKSHA_LOCAL_PORT_BASE. Another system beside it is started with: {}",
            data.display(),
            another_system(data)
        ),
        (own, wanted) => Ok(own.or(wanted).unwrap_or(PORT_BASE)),
    }
}

/// Reads the first port of an existing system from a coordinator's settings. Returns `None` if no coordinator has
/// settings yet.
fn first_of_system(data: &Path) -> Option<u16> {
    let coordinators = Plan::of_directory(data, 0).coordinators();
    coordinators.iter().find_map(|coordinator| {
        let text = std::fs::read_to_string(coordinator.data.join(CONFIG_FILE)).ok()?;
        let settings: toml::Table = text.parse().ok()?;
        let link: SocketAddr = settings.get("link")?.get("address")?.as_str()?.parse().ok()?;
        // This plan has base 0, so its ports are offsets from the first port.
        link.port().checked_sub(coordinator.link.port())
    })
}

/// Fails if another program uses one of the ports. For an existing system it first waits a while, because the system's
/// own processes may still be exiting.
pub(crate) async fn await_free(plan: &Plan) -> anyhow::Result<()> {
    let mut waiting_since = None;
    while let Some(taken) = taken(plan) {
        if first_of_system(&plan.data).is_none() {
            bail!("{taken}; take other ports: {}", on_free_ports(&plan.data));
        }
        let since = *waiting_since.get_or_insert_with(|| {
            daemon::telemetry::say(format_args!("{taken}; waiting a moment for it to end"));
            Instant::now()
        });
        if since.elapsed() > LEAVING_MAX {
            bail!(
                "{taken}. The system in {} keeps its ports: end that program, or start another system with: {}",
                plan.data.display(),
                another_system(&plan.data)
            );
        }
        tokio::time::sleep(LEAVING_PAUSE).await;
    }
    Ok(())
}

/// Describes the first port that cannot be bound, or returns `None` if all are free.
fn taken(plan: &Plan) -> Option<String> {
    plan.addresses()
        .into_iter()
        .find_map(|(address, transport, purpose)| {
            let bound = match transport {
                Transport::Udp => UdpSocket::bind(address).map(drop),
                Transport::Tcp => TcpListener::bind(address).map(drop),
            };
            let port = address.port();
            bound.err().map(|error| match error.kind() {
                ErrorKind::AddrInUse => format!("port {port}, for {purpose}, is in use by another program"),
                _ => format!("port {port}, for {purpose}, cannot be used: {error}"),
            })
        })
}

/// Returns the command that starts a second system beside the one in `data`.
pub(crate) fn another_system(data: &Path) -> String {
    let mut name = data.file_name().unwrap_or_default().to_owned();
    name.push("-2");
    on_free_ports(&data.with_file_name(name))
}

fn on_free_ports(data: &Path) -> String {
    if first_of_system(data).is_some() {
        return to_type(data, "");
    }
    let is_free = |first: &u16| taken(&Plan::of_directory(data, *first)).is_none();
    let free = (PORT_BASE..PORT_BASE_MAX).step_by(PROPOSED_STEP).find(is_free);
    match free {
        Some(PORT_BASE) | None => to_type(data, ""),
        Some(free) => to_type(data, &format!("--port-base {free}")),
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::demo::plan::PORTS;

    /// Creates a data directory with a coordinator's settings as `init` writes them, for a system whose first port is
    /// `first`.
    fn system_from(first: u16) -> tempfile::TempDir {
        let directory = tempfile::tempdir().unwrap();
        // Use the second coordinator, because the first may have been wiped.
        let coordinator = Plan::of_directory(directory.path(), first).coordinator(2);
        fs::create_dir(&coordinator.data).unwrap();
        let settings = format!(
            "cluster_key_file = \"/elsewhere/cluster.key\"\n[link]\naddress = \"{}\"\n",
            coordinator.link
        );
        fs::write(coordinator.data.join(CONFIG_FILE), settings).unwrap();
        directory
    }

    #[test]
    fn a_system_keeps_its_ports_whatever_is_usual() {
        let directory = system_from(20_000);
        assert_eq!(first(directory.path(), None).unwrap(), 20_000);
        assert_eq!(first(directory.path(), Some(20_000)).unwrap(), 20_000);
        let refused = first(directory.path(), Some(21_000)).unwrap_err().to_string();
        assert!(refused.contains("from 20000 on"), "{refused}");
    }

    #[test]
    fn a_new_system_takes_the_ports_that_are_wanted() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(first(directory.path(), None).unwrap(), PORT_BASE);
        assert_eq!(first(directory.path(), Some(20_000)).unwrap(), 20_000);
    }

    /// Returns the first port of a free range. Checking a range binds its ports, so each test searches from its own
    /// `from`, below the ports of the system tests.
    fn free_range(from: u16) -> u16 {
        const RANGES: u32 = 20;
        let ranges = (0..RANGES).map(|tries| (std::process::id() + tries) % RANGES);
        let mut firsts = ranges.map(|range| from + range as u16 * PORTS);
        let is_free = |first: &u16| taken(&Plan::of_directory(Path::new(""), *first)).is_none();
        firsts.find(is_free).unwrap()
    }

    #[tokio::test]
    async fn a_taken_port_is_named_with_what_to_do() {
        let directory = tempfile::tempdir().unwrap();
        let plan = Plan::of_directory(directory.path(), free_range(2_000));
        let port = plan.coordinator(1).link;
        let _other = UdpSocket::bind(port).unwrap();
        let refused = await_free(&plan).await.unwrap_err().to_string();
        let words = [
            &port.port().to_string(),
            "is in use by another program",
            "take other ports",
        ];
        assert!(words.iter().all(|word| refused.contains(word)), "{refused}");
    }

    #[tokio::test]
    async fn a_system_waits_for_what_is_left_of_its_last_run() {
        let first = free_range(4_000);
        let directory = system_from(first);
        let plan = Plan::of_directory(directory.path(), first);
        let left = TcpListener::bind(plan.coordinator(1).ops).unwrap();
        let (free, ()) = tokio::join!(await_free(&plan), async {
            tokio::time::sleep(LEAVING_PAUSE * 3).await;
            drop(left);
        });
        free.unwrap();
    }
}
