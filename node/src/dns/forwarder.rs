//! Asks upstream servers for the names that are not ours. It caches nothing.
//!
//! Askers with the same question share one exchange. That also ends a loop: a question that comes back through a router waits for
//! itself, and is not sent again.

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

/// How long upstream servers have in all. Askers must hear from us before they give up: glibc waits 3 s at least, systemd-resolved 5 s.
const ANSWER_WITHIN: Duration = Duration::from_secs(2);

/// How long a server has before the next is asked too, and before a datagram is sent again.
const RETRY_AFTER: Duration = Duration::from_millis(700);

/// Different questions that are under way at once.
pub(super) const EXCHANGES_MAX: usize = 128;

/// What makes two queries the same.
type Question = (Transport, Vec<u8>);

type Exchange = BoxFuture<'static, Option<Bytes>>;

#[derive(Default)]
pub(super) struct Forwarder {
    /// An exchange ends when nobody waits for it any more.
    under_way: Mutex<HashMap<Question, WeakShared<Exchange>>>,
}

impl Forwarder {
    /// The reply for the asker: an empty one where no server has an answer in time, or too many questions are under way.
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

/// In their order, because an office's first server may know names that the others do not.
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

/// From a random port and with a random id, against forged answers (RFC 5452).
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
