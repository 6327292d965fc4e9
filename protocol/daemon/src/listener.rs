//! Finds the local process that listens at a TCP address, and the files that it has open. It asks Linux and not the
//! process, so it works with a server of any version.

use std::{
    fs::{self, File},
    io::{BufRead, BufReader},
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket},
    path::PathBuf,
};

use crate::local_user::{self, TABLES};

/// The state `TCP_LISTEN`. The kernel's tables begin with the sockets in this state.
const LISTENING: &str = "0A";

/// A process that listens at an address.
pub(crate) struct Listener {
    process: u32,
}

pub(crate) struct OpenFile {
    /// The link in `/proc`, which leads to the file even from another mount namespace.
    pub(crate) link: PathBuf,
    /// The file's path as the process sees it. It ends with ` (deleted)` if the file was deleted.
    pub(crate) path: PathBuf,
}

impl Listener {
    /// Returns the process that a connection to `address` would reach, trying the process id `likely` first. Returns
    /// `None` if there is none on this machine, or if Linux hides it from this user or this container.
    pub(crate) fn at(address: SocketAddr, likely: Option<u32>) -> Option<Self> {
        let socket = PathBuf::from(format!("socket:[{}]", socket_inode(address)?));
        let all = fs::read_dir("/proc").ok()?.flatten();
        let all = all.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
        likely
            .into_iter()
            .chain(all)
            .map(|process| Self { process })
            .find(|listener| listener.files().any(|file| file.path == socket))
    }

    pub(crate) fn files(&self) -> impl Iterator<Item = OpenFile> + use<> {
        let entries = fs::read_dir(format!("/proc/{}/fd", self.process));
        entries.into_iter().flatten().filter_map(|entry| {
            let link = entry.ok()?.path();
            let path = fs::read_link(&link).ok()?;
            Some(OpenFile { link, path })
        })
    }
}

/// Returns the inode of the listening socket that Linux would choose for a connection to `address`.
fn socket_inode(address: SocketAddr) -> Option<u64> {
    let ip = match address.ip().to_canonical() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    let bound_to = |ip: IpAddr| {
        let is_it = |own: &SocketAddr| own.port() == address.port() && own.ip().to_canonical() == ip;
        listening().find_map(|(own, inode)| is_it(&own).then_some(inode))
    };
    bound_to(ip).or_else(|| {
        // A socket that listens on every address gets only the connections to this machine's addresses.
        UdpSocket::bind((ip, 0)).ok()?;
        let ipv4 = ip.is_ipv4().then(|| bound_to(Ipv4Addr::UNSPECIFIED.into()));
        ipv4.flatten().or_else(|| bound_to(Ipv6Addr::UNSPECIFIED.into()))
    })
}

/// Lists the address and inode of each listening socket, without reading the lines of the many connections.
fn listening() -> impl Iterator<Item = (SocketAddr, u64)> {
    let tables = TABLES.into_iter().filter_map(|table| File::open(table).ok());
    tables.flat_map(|table| {
        let lines = BufReader::new(table).lines().skip(1);
        lines.map_while(|line| parse_listening(&line.ok()?))
    })
}

fn parse_listening(line: &str) -> Option<(SocketAddr, u64)> {
    let mut fields = line.split_ascii_whitespace();
    let own = local_user::address(fields.nth(1)?)?;
    let is_listening = fields.nth(1)? == LISTENING;
    // Skip the queue, timer, retransmission, user and timeout columns to reach the inode.
    let inode = fields.nth(5)?.parse().ok()?;
    is_listening.then_some((own, inode))
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_listener_is_found_at_the_addresses_that_reach_it() {
        for (bound, asked, is_reached) in [
            ("127.0.0.1", "127.0.0.1", true),
            ("127.0.0.1", "0.0.0.0", true),
            ("127.0.0.1", "127.0.0.2", false),
            ("0.0.0.0", "127.0.0.2", true),
            ("0.0.0.0", "::1", false),
            ("::1", "::1", true),
            ("::", "::1", true),
        ] {
            // The machine may have no IPv6.
            let Ok(socket) = TcpListener::bind((bound, 0)) else {
                continue;
            };
            let address = SocketAddr::new(asked.parse().unwrap(), socket.local_addr().unwrap().port());
            if address.is_ipv6() && UdpSocket::bind((address.ip(), 0)).is_err() {
                continue;
            }
            let found = Listener::at(address, None).map(|listener| listener.process);
            assert_eq!(found == Some(std::process::id()), is_reached, "{bound} {asked}");
        }
    }
}
