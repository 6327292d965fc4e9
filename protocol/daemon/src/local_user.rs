//! Finds the local Linux user at the other end of a TCP connection. Used by listeners on loopback, where every local
//! user can connect and nobody signs in.

use std::{
    fs, io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
};

/// The kernel's tables of TCP sockets. Each line includes the id of the user who owns the socket.
pub(crate) const TABLES: [&str; 2] = ["/proc/net/tcp", "/proc/net/tcp6"];

/// The state `TCP_ESTABLISHED`. Other states are ignored, because a closed socket stays in the table for a while and is
/// listed as root's.
const ESTABLISHED: &str = "01";

/// Returns the id of the user whose process connected from `client` to our `port`, or `None` if no local process has
/// that connection open.
pub fn of_connection(client: SocketAddr, port: u16) -> io::Result<Option<u32>> {
    for table in TABLES {
        let text = match fs::read_to_string(table) {
            // A machine without IPv6 has no `tcp6` table.
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            read => read?,
        };
        if let Some(user) = text.lines().find_map(|line| user_of(line, client, port)) {
            return Ok(Some(user));
        }
    }
    Ok(None)
}

/// Returns whether `user` is root or the effective user of this process, and so may do whatever this process may.
pub fn is_trusted(user: u32) -> bool {
    user == 0 || user == rustix::process::geteuid().as_raw()
}

/// Returns the name of this process's effective user, or `#` and the user id if `/etc/passwd` has no name for it.
pub fn own_name() -> String {
    let own = rustix::process::geteuid().as_raw().to_string();
    let users = fs::read_to_string("/etc/passwd").unwrap_or_default();
    let named = users.lines().find_map(|line| {
        let mut fields = line.split(':');
        let name = fields.next()?;
        (fields.nth(1)? == own).then(|| name.to_owned())
    });
    named.unwrap_or_else(|| format!("#{own}"))
}

fn user_of(line: &str, client: SocketAddr, port: u16) -> Option<u32> {
    let mut fields = line.split_ascii_whitespace().skip(1);
    let (own, other) = (address(fields.next()?)?, address(fields.next()?)?);
    let is_it = own.port() == client.port()
        && own.ip().to_canonical() == client.ip().to_canonical()
        && other.port() == port
        && fields.next()? == ESTABLISHED;
    // Skip the queue, timer and retransmission columns to reach the user id.
    is_it.then(|| fields.nth(3)?.parse().ok()).flatten()
}

/// Parses an address such as `0100007F:1CF4`. Each group of four bytes of the host is in native byte order.
pub(crate) fn address(text: &str) -> Option<SocketAddr> {
    let (host, port) = text.split_once(':')?;
    let groups = host.as_bytes().chunks(8).map(|group| {
        let number = u32::from_str_radix(std::str::from_utf8(group).ok()?, 16).ok()?;
        Some(number.to_ne_bytes())
    });
    let bytes: Vec<u8> = groups.collect::<Option<Vec<_>>>()?.concat();
    let ip = match (
        <[u8; 4]>::try_from(bytes.as_slice()),
        <[u8; 16]>::try_from(bytes.as_slice()),
    ) {
        (Ok(four), _) => IpAddr::V4(Ipv4Addr::from(four)),
        (_, Ok(sixteen)) => IpAddr::V6(Ipv6Addr::from(sixteen)),
        _ => return None,
    };
    Some(SocketAddr::new(ip, u16::from_str_radix(port, 16).ok()?))
}

#[cfg(test)]
mod tests {
    use std::net::{Shutdown, TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_connection_is_its_users() {
        for own in ["127.0.0.1:0", "[::1]:0"] {
            let Ok(listener) = TcpListener::bind(own) else {
                continue;
            };
            let port = listener.local_addr().unwrap().port();
            let client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
            let (_kept, from) = listener.accept().unwrap();
            assert_eq!(from, client.local_addr().unwrap());
            let user = of_connection(from, port).unwrap().expect("this test's");
            assert_eq!(user, rustix::process::geteuid().as_raw());
            assert!(is_trusted(user) && !is_trusted(user + 1));
            assert_eq!(of_connection(from, port ^ 1).unwrap(), None);
            client.shutdown(Shutdown::Both).unwrap();
            drop(client);
            assert_eq!(of_connection(from, port).unwrap(), None, "it is closed");
        }
    }

    #[test]
    fn a_line_is_read_as_linux_writes_it() {
        let line = "   2: 0100007F:1CF4 0100007F:9C40 01 00000000:00000000 00:00000000 00000000  1000        0 41372 1 0000000000000000 20 4 30 10 -1";
        let client = "127.0.0.1:7412".parse().unwrap();
        if cfg!(target_endian = "little") {
            assert_eq!(user_of(line, client, 40_000), Some(1_000));
        }
        // FIN_WAIT1, FIN_WAIT2, TIME_WAIT, CLOSE_WAIT
        for state in [" 04 ", " 05 ", " 06 ", " 08 "] {
            assert_eq!(user_of(&line.replace(" 01 ", state), client, 40_000), None);
        }
        assert_eq!(
            user_of("  sl  local_address rem_address   st", client, 40_000),
            None
        );
    }
}
