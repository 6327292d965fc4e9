//! The address and ports of `serve`. The programs listen on that one address, so they cannot be reached from this PC's
//! other networks.

use std::{
    io::ErrorKind,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    time::Duration,
};

use anyhow::{Context, Result, bail, ensure};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use super::interfaces::{Interfaces, is_own};

const HTTP: u16 = 80;
const HTTPS: u16 = 443;
const HTTPS_WITHOUT_ROOT: u16 = 8443;

const LOOK_EVERY: Duration = Duration::from_secs(1);

/// How long to wait for the children of a killed `serve` to release their ports.
const LEAVING_MAX: Duration = Duration::from_secs(20);

/// Where the installation listens. This is the content of `serve.toml`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ListenSettings {
    /// The address of the first start, or of the last `--address`. Its network is taken to be the candidates' network.
    pub(super) chosen_address: IpAddr,
    /// The address that the servers listen on now. It can differ from `chosen_address` after a change of network.
    pub(super) address: IpAddr,
    pub(super) ports: Ports,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Ports {
    pub(super) exam: u16,
    pub(super) console: u16,
    pub(super) ops: u16,
    pub(super) operator: u16,
    pub(super) coordinator_link: u16,
    pub(super) node_link: u16,
}

impl ListenSettings {
    /// Chooses the address and ports for a new installation. Fails if a port is in use.
    pub(super) fn new(address: Option<IpAddr>, port: Option<u16>) -> Result<Self> {
        let own = Interfaces::read();
        let address = address
            .or_else(|| own.likeliest().map(|one| one.address))
            .with_context(|| own.advice())?;
        ensure!(
            is_own(address),
            "{address} is not an address of this PC. {}",
            own.advice()
        );
        let usual = if TcpListener::bind((address, HTTPS)).is_ok() {
            HTTPS
        } else {
            HTTPS_WITHOUT_ROOT
        };
        let [exam, console, ops, operator, coordinator_link, node_link] = match port.unwrap_or(usual) {
            HTTPS => [HTTPS, 7501, 7500, 7412, 7400, 7411],
            first => [0, 1, 2, 3, 4, 5].map(|step| first + step),
        };
        let ports = Ports {
            exam,
            console,
            ops,
            operator,
            coordinator_link,
            node_link,
        };
        let place = Self {
            chosen_address: address,
            address,
            ports,
        };
        match place.taken_port() {
            Some(why) => bail!("{why}; take other ports, as with --port 9443"),
            None => Ok(place),
        }
    }

    pub(super) fn at(self, port: u16) -> String {
        SocketAddr::new(self.address, port).to_string()
    }

    pub(super) fn operator(self) -> String {
        SocketAddr::from((Ipv4Addr::LOCALHOST, self.ports.operator)).to_string()
    }

    pub(super) fn url(self, port: u16) -> String {
        format!("https://{}", self.at(port).trim_end_matches(":443"))
    }

    /// Returns the address of port 80, for a plain HTTP landing page, if the exam page is on port 443 and port 80 is
    /// free.
    pub(super) fn landing(self) -> Option<String> {
        (self.ports.exam == HTTPS && TcpListener::bind((self.address, HTTP)).is_ok()).then(|| self.at(HTTP))
    }

    pub(super) async fn wait_for_free_ports(self) -> Result<()> {
        let end = Instant::now() + LEAVING_MAX;
        while let Some(why) = self.taken_port() {
            ensure!(
                Instant::now() < end,
                "{why}; free it, or change it in the data folder's serve.toml"
            );
            sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    fn taken_port(self) -> Option<String> {
        let Ports {
            exam,
            console,
            ops,
            coordinator_link,
            node_link,
            ..
        } = self.ports;
        let tcp = [self.at(exam), self.at(console), self.at(ops), self.operator()];
        let tcp = tcp.map(|address| (TcpListener::bind(&address).err(), "TCP", address));
        let udp = [self.at(coordinator_link), self.at(node_link)];
        let udp = udp.map(|address| (UdpSocket::bind(&address).err(), "UDP", address));
        tcp.into_iter().chain(udp).find_map(|(error, kind, address)| {
            error.map(|error| match error.kind() {
                ErrorKind::AddrInUse => format!("another program uses {kind} {address}"),
                ErrorKind::PermissionDenied => format!("only root may use {kind} {address}"),
                _ => format!("{kind} {address} cannot be used: {error}"),
            })
        })
    }
}
