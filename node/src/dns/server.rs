//! The DNS server's sockets, and the rule for which clients get which replies. A query for a node's name never waits
//! behind a forwarded query.

use std::{
    io,
    net::{IpAddr, SocketAddr},
    sync::Once,
    time::Duration,
};

use futures::{StreamExt, stream::FuturesUnordered};
use tokio::{
    net::{TcpListener, TcpStream, UdpSocket},
    sync::watch,
    time::{sleep, timeout},
};

use super::{
    forwarder::Forwarder,
    message::{DATAGRAM_BYTES_MAX, Query, Transport, read_framed, write_framed},
    view::View,
};

/// The maximum number of UDP queries that wait for an upstream server. Further queries get an empty answer at once.
const WAITING_MAX: usize = 1024;

/// The maximum number of open TCP connections. Further connections are closed.
const CONNECTIONS_MAX: usize = 64;

/// How long a TCP client has to send a question and read its answer.
const QUESTION_WITHIN: Duration = Duration::from_secs(10);

/// The pause after a socket error, which usually means that the system is out of memory or file descriptors.
const ERROR_PAUSE: Duration = Duration::from_millis(100);

pub(super) struct Server {
    udp: UdpSocket,
    /// The listener for answers that do not fit into a datagram. `None` if the bind failed, which is tolerable because
    /// the answers for the nodes' names always fit.
    tcp: Option<TcpListener>,
    forwarder: Forwarder,
    first_refusal: Once,
}

enum Action {
    Ignore,
    Reply(Vec<u8>),
    Forward(Query, Vec<SocketAddr>),
}

impl Server {
    pub(super) async fn bind(address: SocketAddr) -> io::Result<Self> {
        let udp = UdpSocket::bind(address).await?;
        let tcp = TcpListener::bind(address).await;
        let tcp =
            tcp.inspect_err(|error| tracing::warn!(%error, %address, "names are answered by UDP alone"));
        Ok(Self {
            udp,
            tcp: tcp.ok(),
            forwarder: Forwarder::default(),
            first_refusal: Once::new(),
        })
    }

    /// Serves UDP and TCP until the future is dropped.
    pub(super) async fn run(&self, view: watch::Receiver<View>) {
        tokio::join!(self.serve_udp(&view), self.serve_tcp(&view));
    }

    fn decide(
        &self,
        message: &[u8],
        transport: Transport,
        asker: IpAddr,
        view: &watch::Receiver<View>,
    ) -> Action {
        let query = match Query::parse(message, transport) {
            Ok(query) => query,
            Err(reply) => return reply.map_or(Action::Ignore, Action::Reply),
        };
        let view = view.borrow();
        if let Some((_, address)) = view.names.iter().find(|(name, _)| query.is_for(name)) {
            return Action::Reply(query.answer(*address));
        }
        if view.hall.iter().any(|network| network.contains(&asker)) {
            return Action::Forward(query, view.upstreams.clone());
        }
        self.first_refusal.call_once(|| {
            tracing::info!(%asker, "a question for another name was refused: see names.networks and names.forward");
        });
        Action::Reply(query.refusal())
    }

    async fn serve_udp(&self, view: &watch::Receiver<View>) {
        let mut message = vec![0; DATAGRAM_BYTES_MAX];
        let mut waiting = FuturesUnordered::new();
        loop {
            let (reply, asker) = tokio::select! {
                Some(forwarded) = waiting.next() => forwarded,
                received = self.udp.recv_from(&mut message) => {
                    let Ok((length, asker)) = received else {
                        sleep(ERROR_PAUSE).await;
                        continue;
                    };
                    match self.decide(&message[..length], Transport::Udp, asker.ip(), view) {
                        Action::Ignore => continue,
                        Action::Reply(reply) => (reply, asker),
                        Action::Forward(query, _) if waiting.len() >= WAITING_MAX => (query.empty(), asker),
                        Action::Forward(query, upstreams) => {
                            waiting.push(async move { (self.forwarder.forward(&query, upstreams).await, asker) });
                            continue;
                        }
                    }
                }
            };
            // If the send fails, the client retries.
            let _ = self.udp.send_to(&reply, asker).await;
        }
    }

    async fn serve_tcp(&self, view: &watch::Receiver<View>) {
        let Some(listener) = &self.tcp else { return };
        let mut connections = FuturesUnordered::new();
        loop {
            tokio::select! {
                Some(()) = connections.next() => {}
                accepted = listener.accept() => match accepted {
                    Ok((mut stream, asker)) if connections.len() < CONNECTIONS_MAX => connections.push(async move {
                        while let Ok(Ok(())) = timeout(QUESTION_WITHIN, self.answer_next(&mut stream, asker.ip(), view)).await {}
                    }),
                    Ok(_) => {}
                    Err(_) => sleep(ERROR_PAUSE).await,
                },
            }
        }
    }

    async fn answer_next(
        &self,
        stream: &mut TcpStream,
        asker: IpAddr,
        view: &watch::Receiver<View>,
    ) -> io::Result<()> {
        let reply = match self.decide(&read_framed(stream).await?, Transport::Tcp, asker, view) {
            Action::Ignore => return Err(io::ErrorKind::InvalidData.into()),
            Action::Reply(reply) => reply,
            Action::Forward(query, upstreams) => self.forwarder.forward(&query, upstreams).await,
        };
        write_framed(stream, &reply).await
    }
}
