//! A network on loopback in which one coordinator is behind a slow line, which all its links share.
//!
//! Each coordinator is known to the others by a socket of the relay. A datagram leaves by its sender's socket, so answers come back
//! through the relay too.

use std::{
    collections::BTreeMap,
    net::{Ipv4Addr, SocketAddr},
    sync::{Arc, Mutex},
    time::Duration,
};

use tokio::{
    net::UdpSocket,
    sync::mpsc,
    task::JoinSet,
    time::{Instant, sleep_until},
};

/// The speed of the relayed line: 1 Mbit/s.
const BYTES_PER_SECOND: u32 = 125_000;

/// The delay in each direction.
const DELAY: Duration = Duration::from_millis(20);

/// The router's queue; what would wait longer is lost.
const QUEUE_TIME: Duration = Duration::from_millis(500);

const IP_AND_UDP_BYTES: u32 = 28;

pub(super) struct Relay {
    network: Arc<Mutex<Network>>,
    tasks: JoinSet<()>,
}

struct Network {
    /// Where each really is, and the socket that stands for it.
    machines: BTreeMap<u64, (SocketAddr, Arc<UdpSocket>)>,
    slow: Option<u64>,
    down: Direction,
    up: Direction,
}

struct Direction {
    queue: mpsc::Sender<(Instant, Datagram)>,
    free_at: Instant,
    /// All that was sent, lost datagrams too.
    bytes: u64,
}

struct Datagram {
    by: Arc<UdpSocket>,
    to: SocketAddr,
    bytes: Vec<u8>,
}

impl Relay {
    pub(super) fn new() -> Self {
        let mut tasks = JoinSet::new();
        let network = Network {
            machines: BTreeMap::new(),
            slow: None,
            down: Direction::new(&mut tasks),
            up: Direction::new(&mut tasks),
        };
        Self {
            network: Arc::new(Mutex::new(network)),
            tasks,
        }
    }

    /// Connects the coordinator that binds `real`; gives the address by which the others reach it.
    pub(super) fn connect(&mut self, id: u64, real: SocketAddr) -> SocketAddr {
        let socket = std::net::UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        socket.set_nonblocking(true).unwrap();
        let socket = Arc::new(UdpSocket::from_std(socket).unwrap());
        let (address, network) = (socket.local_addr().unwrap(), self.network.clone());
        let machine = (real, socket.clone());
        network.lock().unwrap().machines.insert(id, machine);
        self.tasks.spawn(async move {
            let mut buffer = vec![0; 65_535];
            loop {
                let (length, from) = socket.recv_from(&mut buffer).await.unwrap();
                network.lock().unwrap().route(from, id, &buffer[..length]);
            }
        });
        address
    }

    pub(super) fn slow_down(&self, id: u64) {
        self.network.lock().unwrap().slow = Some(id);
    }

    /// Bytes that were sent into the slow line, both ways together.
    pub(super) fn bytes(&self) -> u64 {
        let network = self.network.lock().unwrap();
        network.down.bytes + network.up.bytes
    }
}

impl Network {
    fn route(&mut self, from: SocketAddr, receiver: u64, bytes: &[u8]) {
        let Some((sender, (_, by))) = self.machines.iter().find(|(_, (real, _))| *real == from) else {
            return;
        };
        let datagram = Datagram {
            by: by.clone(),
            to: self.machines[&receiver].0,
            bytes: bytes.to_vec(),
        };
        if self.slow == Some(receiver) {
            self.down.take(datagram);
        } else if self.slow == Some(*sender) {
            self.up.take(datagram);
        } else {
            datagram.send();
        }
    }
}

impl Direction {
    fn new(tasks: &mut JoinSet<()>) -> Self {
        let (queue, mut waiting) = mpsc::channel::<(Instant, Datagram)>(4096);
        tasks.spawn(async move {
            while let Some((due, datagram)) = waiting.recv().await {
                sleep_until(due).await;
                datagram.send();
            }
        });
        Self {
            queue,
            free_at: Instant::now(),
            bytes: 0,
        }
    }

    fn take(&mut self, datagram: Datagram) {
        let (now, bytes) = (Instant::now(), datagram.bytes.len() as u32 + IP_AND_UDP_BYTES);
        self.bytes += u64::from(bytes);
        if self.free_at <= now + QUEUE_TIME {
            self.free_at = self.free_at.max(now) + Duration::from_secs(1) * bytes / BYTES_PER_SECOND;
            let _ = self.queue.try_send((self.free_at + DELAY, datagram));
        }
    }
}

impl Datagram {
    /// What cannot be sent is lost, as on any line.
    fn send(self) {
        let _ = self.by.try_send_to(&self.bytes, self.to);
    }
}
