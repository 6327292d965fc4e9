//! Forwards queries to upstream servers, for every name other than the nodes' own. It caches nothing.
//!
//! Clients with the same question share one upstream exchange. That also breaks forwarding loops: a question that comes
//! back through a router joins its own exchange, and is not sent again.

use std::{
    collections::HashMap,
    io,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr},
    sync::{Mutex, PoisonError},
    time::Duration,
};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, Shared, WeakShared},
    stream::FuturesUnordered,
};
use tokio::{
    net::{TcpStream, UdpSocket},
    time::{sleep, timeout},
};

use super::message::{DATAGRAM_BYTES_MAX, Query, Response, Transport, read_framed, write_framed};

/// The total timeout for the upstream servers. Clients must get a reply before they give up: glibc waits at least 3 s,
/// and systemd-resolved 5 s.
const ANSWER_WITHIN: Duration = Duration::from_secs(2);

/// How long to wait for a server before also querying the next, and before resending a datagram.
const RETRY_AFTER: Duration = Duration::from_millis(700);

/// The maximum number of different questions in flight.
pub(super) const EXCHANGES_MAX: usize = 128;

/// The key by which identical queries are deduplicated: the transport and the normalised message.
type Question = (Transport, Vec<u8>);

type Exchange = BoxFuture<'static, Option<Bytes>>;

#[derive(Default)]
pub(super) struct Forwarder {
    /// The exchanges in flight. The references are weak, so an exchange is dropped when no client waits for it.
    under_way: Mutex<HashMap<Question, WeakShared<Exchange>>>,
}

impl Forwarder {
    /// Forwards `query` and returns the reply for the client. The reply is empty if no server answers in time, or if
    /// too many questions are in flight.
    pub(super) async fn forward(&self, query: &Query, upstreams: Vec<SocketAddr>) -> Vec<u8> {
        let answer = match self.exchange_for(query, upstreams) {
            Some(exchange) => exchange.await,
            None => None,
        };
        answer.map_or_else(|| query.empty(), |answer| query.relay(&answer))
    }

    fn exchange_for(&self, query: &Query, upstreams: Vec<SocketAddr>) -> Option<Shared<Exchange>> {
        let mut under_way = self.under_way.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (query.transport, query.for_upstream(0));
        if let Some(exchange) = under_way.get(&key).and_then(WeakShared::upgrade) {
            return Some(exchange);
        }
        under_way.retain(|_, exchange| exchange.upgrade().is_some());
        if under_way.len() >= EXCHANGES_MAX {
            return None;
        }
        let asked = timeout(ANSWER_WITHIN, ask_in_turn(query.clone(), upstreams));
        let exchange = asked.map(|answer| answer.ok().flatten()).boxed().shared();
        under_way.insert(key, exchange.downgrade()?);
        Some(exchange)
    }
}

/// Queries `upstreams` one after another, and returns the first answer. The order matters, because an office's first
/// server may know names that the others do not.
async fn ask_in_turn(query: Query, upstreams: Vec<SocketAddr>) -> Option<Bytes> {
    let mut upstreams = upstreams.into_iter();
    let mut asked = FuturesUnordered::new();
    loop {
        asked.extend(upstreams.next().map(|upstream| ask(&query, upstream)));
        tokio::select! {
            outcome = asked.next() => if let Ok(Some(answer)) = outcome? {
                return Some(answer.into());
            },
            () = sleep(RETRY_AFTER) => {}
        }
    }
}

/// Queries one server, from a random port and with a random id to resist forged answers (RFC 5452). Returns `None` if
/// the server gives no usable answer.
async fn ask(query: &Query, upstream: SocketAddr) -> io::Result<Option<Vec<u8>>> {
    let id = rand::random();
    let message = query.for_upstream(id);
    if query.transport == Transport::Tcp {
        let mut stream = TcpStream::connect(upstream).await?;
        write_framed(&mut stream, &message).await?;
        let response = read_framed(&mut stream).await?;
        return Ok((query.judge(id, &response) == Response::Answer).then_some(response));
    }
    let any: IpAddr = match upstream {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let socket = UdpSocket::bind((any, 0)).await?;
    socket.connect(upstream).await?;
    let mut response = vec![0; DATAGRAM_BYTES_MAX];
    socket.send(&message).await?;
    loop {
        let Ok(length) = timeout(RETRY_AFTER, socket.recv(&mut response)).await else {
            socket.send(&message).await?;
            continue;
        };
        let response = &response[..length?];
        match query.judge(id, response) {
            Response::Answer => return Ok(Some(response.to_vec())),
            Response::Failure => return Ok(None),
            Response::Unrelated => {}
        }
    }
}
