//! A browser's connection to a node, from an address of this machine.

use std::{
    io,
    net::{IpAddr, SocketAddr},
    sync::Arc,
};

use rustls::ClientConfig;
use rustls_pki_types::ServerName;
use tests::http;
use tokio::net::{TcpSocket, TcpStream};
use tokio_rustls::{TlsConnector, client::TlsStream};

use super::request_error::RequestError;

/// A connection over TLS, as browsers make them.
pub(crate) type Connection = http::Connection<TlsStream<TcpStream>>;

/// Connects; resumes an earlier session where it can.
pub(crate) async fn open(
    from: IpAddr,
    to: SocketAddr,
    tls: Arc<ClientConfig>,
) -> Result<Connection, RequestError> {
    let socket = TcpSocket::new_v4().map_err(RequestError::Exhausted)?;
    socket
        .bind(SocketAddr::new(from, 0))
        .map_err(RequestError::Exhausted)?;
    let stream = socket.connect(to).await.map_err(|error| match error.kind() {
        io::ErrorKind::AddrNotAvailable | io::ErrorKind::AddrInUse => RequestError::Exhausted(error),
        _ => RequestError::Unreachable(error),
    })?;
    // Small requests go out at once.
    stream.set_nodelay(true).map_err(RequestError::Unreachable)?;
    let name = ServerName::try_from("localhost").expect("localhost is a name");
    let connecting = TlsConnector::from(tls).connect(name, stream);
    Ok(Connection::new(
        connecting.await.map_err(RequestError::Handshake)?,
    ))
}

/// Whether the handshake resumed an earlier session.
pub(crate) fn is_resumed(connection: &Connection) -> bool {
    connection.stream.get_ref().1.handshake_kind() == Some(rustls::HandshakeKind::Resumed)
}
