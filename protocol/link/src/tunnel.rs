//! Tunnels a link's QUIC packets through TLS over TCP, for networks that drop UDP (`docs/decisions/0023`).
//!
//! Each packet is prefixed with its length (two bytes, big-endian). The outer TLS is only there to pass firewalls and
//! authenticates nobody: the QUIC handshake inside does that. Each tunnel is the socket of its own quinn endpoint, and
//! ends with that endpoint.

use std::io::{self, IoSliceMut};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use quinn::udp::{RecvMeta, Transmit};
use quinn::{AsyncUdpSocket, UdpPoller};
use rustls_pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, mpsc, watch};
use tokio::task::JoinSet;
use tokio_rustls::{TlsAcceptor, TlsConnector, TlsStream};

use crate::tls;

/// The maximum number of packets queued in each direction. Further outgoing packets are dropped, as a router would drop
/// them, and QUIC slows down.
const PACKETS_MAX: usize = 256;

/// The maximum number of packets in one write, which is about one TLS record.
const WRITTEN_MAX: usize = 12;

/// The delay before the link learns that its tunnel has ended, so that it first reads the peer's last packet with the
/// close reason.
const LINGER: Duration = Duration::from_secs(1);

/// A flag that becomes `true` when all tunnels of an endpoint must end.
pub(crate) type Closing = watch::Receiver<bool>;

#[derive(Debug)]
struct Tunnel {
    local: SocketAddr,
    remote: SocketAddr,
    to_send: mpsc::Sender<Vec<u8>>,
    received: Mutex<mpsc::Receiver<Vec<u8>>>,
    _pump: JoinSet<()>,
    _place: Option<OwnedSemaphorePermit>,
}

#[derive(Debug)]
struct AlwaysWritable;

/// Opens a tunnel to a coordinator.
pub(crate) async fn open(address: SocketAddr, closing: Option<Closing>) -> io::Result<quinn::Endpoint> {
    let connector = TlsConnector::from(tls::tunnel_client_config().map_err(io::Error::other)?);
    let stream = TcpStream::connect(address).await?;
    let stream = connector.connect(ServerName::from(address.ip()), stream).await?;
    endpoint(stream.into(), None, closing, None)
}

/// Accepts a tunnel on an incoming TCP connection. The tunnel keeps the permit `place` until it ends.
pub(crate) async fn take(
    stream: TcpStream,
    (around, mut inside): (Arc<rustls::ServerConfig>, quinn::ServerConfig),
    closing: Closing,
    place: OwnedSemaphorePermit,
) -> io::Result<quinn::Endpoint> {
    let stream = TlsAcceptor::from(around).accept(stream).await?;
    // A tunnel carries one link, so do not buffer the packets of a second incoming link.
    inside.max_incoming(1).incoming_buffer_size_total(64 << 10);
    endpoint(stream.into(), Some(inside), Some(closing), Some(place))
}

fn endpoint(
    stream: TlsStream<TcpStream>,
    server: Option<quinn::ServerConfig>,
    closing: Option<Closing>,
    place: Option<OwnedSemaphorePermit>,
) -> io::Result<quinn::Endpoint> {
    let tcp = stream.get_ref().0;
    tcp.set_nodelay(true)?;
    let (local, remote) = (tcp.local_addr()?, tcp.peer_addr()?);
    let (to_send, sent) = mpsc::channel(PACKETS_MAX);
    let (arrived, received) = mpsc::channel(PACKETS_MAX);
    let mut pump = JoinSet::new();
    pump.spawn(async move {
        let (reading, writing) = tokio::io::split(stream);
        let why = tokio::select! {
            Err(error) = read(reading, &arrived) => error,
            Err(error) = write(writing, sent) => error,
            Some(()) = closed(closing) => return,
            else => return,
        };
        tracing::debug!(%remote, %why, "a link's TCP connection ended");
        tokio::time::sleep(LINGER).await;
    });
    let tunnel = Tunnel {
        local,
        remote,
        to_send,
        received: Mutex::new(received),
        _pump: pump,
        _place: place,
    };
    let (config, runtime) = (quinn::EndpointConfig::default(), Arc::new(quinn::TokioRuntime));
    quinn::Endpoint::new_with_abstract_socket(config, server, Arc::new(tunnel), runtime)
}

async fn closed(closing: Option<Closing>) -> Option<()> {
    closing?.wait_for(|is_closing| *is_closing).await.ok().map(drop)
}

async fn read(mut stream: impl AsyncRead + Unpin, arrived: &mpsc::Sender<Vec<u8>>) -> io::Result<()> {
    loop {
        let mut packet = vec![0; stream.read_u16().await?.into()];
        stream.read_exact(&mut packet).await?;
        if arrived.send(packet).await.is_err() {
            return Ok(());
        }
    }
}

async fn write(mut stream: impl AsyncWrite + Unpin, mut sent: mpsc::Receiver<Vec<u8>>) -> io::Result<()> {
    let mut packets = Vec::new();
    while sent.recv_many(&mut packets, WRITTEN_MAX).await > 0 {
        stream.write_all(&packets.concat()).await?;
        stream.flush().await?;
        packets.clear();
    }
    Ok(())
}

impl AsyncUdpSocket for Tunnel {
    fn create_io_poller(self: Arc<Self>) -> Pin<Box<dyn UdpPoller>> {
        Box::pin(AlwaysWritable)
    }

    fn try_send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        let length = u16::try_from(transmit.contents.len()).map_err(io::Error::other)?;
        // If the queue is full the packet is dropped, and QUIC retransmits it.
        let _ = self
            .to_send
            .try_send([&length.to_be_bytes(), transmit.contents].concat());
        Ok(())
    }

    fn poll_recv(
        &self,
        context: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        metas: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        let mut received = self.received.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(packet) = ready!(received.poll_recv(context)) else {
            return Poll::Ready(Err(io::Error::other("the TCP connection under a link has ended")));
        };
        let length = packet.len().min(buffers[0].len());
        buffers[0][..length].copy_from_slice(&packet[..length]);
        metas[0] = RecvMeta {
            addr: self.remote,
            len: length,
            stride: length,
            ..RecvMeta::default()
        };
        Poll::Ready(Ok(1))
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.local)
    }
}

impl UdpPoller for AlwaysWritable {
    fn poll_writable(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
