//! Dual-stack sockets. A wildcard address binds both IPv4 and IPv6, whether it is written `0.0.0.0` or `[::]`. If IPv6
//! is unavailable, the socket is IPv4 only. Any other address is bound as given.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use socket2::{Domain, Socket, Type};
use tokio::net::TcpListener;

/// The length of the kernel's accept queue. Thousands of connections can arrive within a second, and one that finds the
/// queue full tries again only a second later.
const BACKLOG: i32 = 4096;

/// The UDP receive buffer, for datagrams that arrive while the process is busy. Linux grants at most
/// `net.core.rmem_max`. With the usual 208 KiB, coordinators with 568 links each dropped thousands of datagrams,
/// including Raft's.
const RECEIVE_BUFFER_BYTES: usize = 4 << 20;

/// Binds a TCP listener. Must be called within a tokio runtime.
pub fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = dual_stack(address, |address| {
        let socket = open(address, Type::STREAM)?;
        // After a restart, bind without waiting for the previous process's connections to time out.
        socket.set_reuse_address(true)?;
        socket.bind(&address.into())?;
        socket.listen(BACKLOG)?;
        Ok(socket)
    })?;
    socket.set_nonblocking(true)?;
    TcpListener::from_std(socket.into())
}

pub(crate) fn bind_udp(address: SocketAddr) -> io::Result<UdpSocket> {
    dual_stack(address, |address| {
        let socket = open(address, Type::DGRAM)?;
        if let Err(error) = socket.set_recv_buffer_size(RECEIVE_BUFFER_BYTES) {
            tracing::debug!(%error, "the socket keeps the system's receive buffer");
        }
        socket.bind(&address.into())?;
        Ok(socket.into())
    })
}

/// Returns whether a socket bound to `own` can send to `other`.
pub(crate) fn can_dial(own: SocketAddr, other: SocketAddr) -> bool {
    own.ip() == Ipv6Addr::UNSPECIFIED || own.is_ipv4() == other.is_ipv4()
}

/// Converts an IPv4-mapped address to plain IPv4. A dual-stack socket reports IPv4 peers as `::ffff:a.b.c.d`.
pub fn canonical(mut address: SocketAddr) -> SocketAddr {
    address.set_ip(address.ip().to_canonical());
    address
}

/// Returns the local address from which this machine would send to `towards`, without sending anything. Fails if there
/// is no route.
pub fn source_address(towards: SocketAddr) -> io::Result<IpAddr> {
    let socket = open(towards, Type::DGRAM)?;
    socket.connect(&towards.into())?;
    Ok(UdpSocket::from(socket).local_addr()?.ip())
}

fn open(address: SocketAddr, kind: Type) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), kind, None)?;
    if address.is_ipv6() {
        // Set this explicitly, because the default depends on `net.ipv6.bindv6only`.
        socket.set_only_v6(false)?;
    }
    Ok(socket)
}

/// Calls `bind` for `address`. For a wildcard address, it tries dual-stack IPv6 first and falls back to IPv4 after any
/// error: the kernel may lack IPv6, or another program may have bound the port for IPv6 only.
fn dual_stack<T>(address: SocketAddr, bind: impl Fn(SocketAddr) -> io::Result<T>) -> io::Result<T> {
    if !address.ip().is_unspecified() {
        return bind(address);
    }
    let port = address.port();
    bind((Ipv6Addr::UNSPECIFIED, port).into()).or_else(|error| {
        let bound = bind((Ipv4Addr::UNSPECIFIED, port).into())?;
        tracing::info!(%error, port, "IPv6 is not available: this port is open for IPv4 alone");
        Ok(bound)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(text: &str) -> SocketAddr {
        text.parse().unwrap()
    }

    #[test]
    fn a_links_socket_has_more_room_than_the_systems_default() {
        let room = |socket: UdpSocket| Socket::from(socket).recv_buffer_size().unwrap();
        let own = bind_udp(address("127.0.0.1:0")).unwrap();
        // Linux doubles the size that it grants, so this is true even if `rmem_max` equals the default size.
        assert!(room(own) > room(UdpSocket::bind("127.0.0.1:0").unwrap()));
    }

    #[test]
    fn every_address_is_both_families_unless_the_kernel_lacks_ipv6() {
        let without_ipv6 = |address: SocketAddr| match address {
            SocketAddr::V4(_) => Ok(address),
            SocketAddr::V6(_) => Err(io::ErrorKind::Unsupported.into()),
        };
        for every in ["0.0.0.0:7411", "[::]:7411"].map(address) {
            assert_eq!(dual_stack(every, Ok).unwrap(), address("[::]:7411"));
            assert_eq!(dual_stack(every, without_ipv6).unwrap(), address("0.0.0.0:7411"));
        }
        let one = address("10.0.0.7:7411");
        assert_eq!(dual_stack(one, Ok).unwrap(), one);
        assert!(dual_stack(address("[fd00::7]:7411"), without_ipv6).is_err());
    }

    #[tokio::test]
    async fn a_port_that_is_taken_for_ipv4_is_an_error_and_not_half_a_socket() {
        let udp = UdpSocket::bind("127.0.0.1:0").unwrap();
        let tcp = listen(address("127.0.0.1:0")).unwrap();
        let every = |taken: SocketAddr| SocketAddr::from((Ipv4Addr::UNSPECIFIED, taken.port()));
        let errors = [
            bind_udp(every(udp.local_addr().unwrap())).unwrap_err(),
            listen(every(tcp.local_addr().unwrap())).unwrap_err(),
        ];
        assert_eq!(errors.map(|error| error.kind()), [io::ErrorKind::AddrInUse; 2]);
    }

    #[test]
    fn only_a_dual_stack_socket_dials_the_other_family() {
        let (four, six) = (address("10.0.0.1:7400"), address("[fd00::1]:7400"));
        let dials = |own| [four, six].map(|other| can_dial(address(own), other));
        assert_eq!(dials("[::]:7411"), [true, true]);
        assert_eq!(dials("0.0.0.0:7411"), [true, false]);
        assert_eq!(dials("[fd00::7]:7411"), [false, true]);
        assert_eq!(canonical(address("[::ffff:10.0.0.1]:7400")), four);
        assert_eq!(canonical(six), six);
    }
}
