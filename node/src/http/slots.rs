//! Shares the node's connections among its clients. A client for which the node waits holds its connection's slot and
//! nothing else, so it delays nobody. When slots are scarce, the slowest connections of the addresses with the most are
//! closed. No address has a limit of its own, because a district or a carrier's phones may share one.
//!
//! The table is locked when a connection opens or ends, and by the sweep. A request touches only its own [`Slot`].

use std::{
    cmp::Reverse,
    collections::HashMap,
    future::poll_fn,
    net::IpAddr,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    task::Poll,
    time::Duration,
};

use futures::task::AtomicWaker;
use tokio::time::Instant;

use super::{Settings, limiter::rate_limit_address, metrics::HttpMetrics};
use crate::service::Stalling;

/// A handshake or a transfer that has lasted this long is stalled.
const STALLED_AFTER_MS: u64 = 3_000;

/// The number of stalled connections from which the alarm is raised.
const STALLED_ALARM: usize = 500;

/// How long the alarm outlasts its cause. This bridges the pause in which a client replaces connections that timed out.
const ALARM_LASTS: Duration = Duration::from_secs(10);

const SWEEP_EVERY: Duration = Duration::from_millis(500);

/// A full table frees its size divided by this at once, so that one search serves many new connections.
const FREED_DIVISOR: usize = 64;

/// The file descriptors that connections leave for logs, papers and links.
const OWN_FILES: u64 = 256;

/// What the node awaits from a client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Wait {
    Handshake,
    /// The rest of a request's body, or that the client reads a streamed reply.
    Transfer,
    /// The next request's head, or that the client reads an ordinary reply.
    Request,
}

/// One connection's entry in [`Slots`]. The connection's task sets the flags that say what it is doing.
#[derive(Debug)]
pub(super) struct Slot {
    network: IpAddr,
    opened: Instant,
    /// When the present wait began, counted from `opened`.
    since_ms: AtomicU64,
    pub(super) is_handshaking: AtomicBool,
    pub(super) is_answering: AtomicBool,
    is_transferring: AtomicBool,
    must_close: AtomicBool,
    task: AtomicWaker,
}

/// Marks a connection as waiting for a transfer until it is dropped.
#[derive(Debug)]
pub(super) struct Transfer(Arc<Slot>);

/// The open connections of all the candidates' ports.
pub(super) struct Slots {
    table: Mutex<Table>,
    connections_max: usize,
    handshakes_max: usize,
    transfers_max: usize,
    metrics: HttpMetrics,
}

#[derive(Default)]
struct Table {
    open: HashMap<u64, Arc<Slot>>,
    last_id: u64,
}

/// Keeps a connection in the table until it is dropped.
pub(super) struct Ticket {
    pub(super) slot: Arc<Slot>,
    id: u64,
    slots: Arc<Slots>,
}

/// A connection whose client the node waits for.
struct Waiting {
    id: u64,
    network: IpAddr,
    wait: Wait,
    waited_ms: u64,
}

// === impl Slot ===

impl Slot {
    pub(super) fn new(address: IpAddr, opened: Instant) -> Self {
        Self {
            network: rate_limit_address(address),
            opened,
            since_ms: AtomicU64::default(),
            is_handshaking: AtomicBool::default(),
            is_answering: AtomicBool::default(),
            is_transferring: AtomicBool::default(),
            must_close: AtomicBool::default(),
            task: AtomicWaker::new(),
        }
    }

    /// Begins a new wait. Bytes from the client never do that, or it could keep its slot by sending them one by one.
    pub(super) fn restart_wait(&self) {
        self.since_ms
            .store(self.age_ms(Instant::now()), Ordering::Relaxed);
    }

    pub(super) fn transfer(self: &Arc<Self>) -> Transfer {
        self.restart_wait();
        self.is_transferring.store(true, Ordering::Relaxed);
        Transfer(Arc::clone(self))
    }

    /// Completes when the connection has lost its slot, but never while a handler works on a complete request. The
    /// connection's task must poll it after each poll of the connection.
    pub(super) fn lost(&self) -> impl Future<Output = ()> {
        poll_fn(move |cx| {
            self.task.register(cx.waker());
            if self.must_close.load(Ordering::Acquire) && self.wait().is_some() {
                Poll::Ready(())
            } else {
                Poll::Pending
            }
        })
    }

    fn wait(&self) -> Option<Wait> {
        if self.is_handshaking.load(Ordering::Relaxed) {
            Some(Wait::Handshake)
        } else if self.is_transferring.load(Ordering::Relaxed) {
            Some(Wait::Transfer)
        } else {
            (!self.is_answering.load(Ordering::Relaxed)).then_some(Wait::Request)
        }
    }

    fn age_ms(&self, now: Instant) -> u64 {
        now.saturating_duration_since(self.opened).as_millis() as u64
    }
}

impl Drop for Transfer {
    fn drop(&mut self) {
        self.0.is_transferring.store(false, Ordering::Relaxed);
    }
}

// === impl Slots ===

impl Slots {
    pub(super) fn new(settings: &Settings, metrics: HttpMetrics) -> Self {
        let files = daemon::machine::open_files().map_or(u64::MAX, |(_, max)| max);
        Self {
            table: Mutex::default(),
            connections_max: settings
                .connections_max
                .min(files.saturating_sub(OWN_FILES).max(files / 2) as usize),
            handshakes_max: settings.handshakes_max,
            transfers_max: settings.requests_max,
            metrics,
        }
    }

    /// Gives a new connection a slot, and closes others if none is free. Returns `None` only if a handler is working on
    /// every connection.
    pub(super) fn take(self: &Arc<Self>, address: IpAddr, now: Instant) -> Option<Ticket> {
        let slot = Arc::new(Slot::new(address, now));
        let mut table = self.lock();
        if table.open.len() >= self.connections_max {
            let waiting = table.waiting(now).collect();
            self.close_slowest(&mut table, waiting, self.connections_max.div_ceil(FREED_DIVISOR));
        }
        if table.open.len() >= self.connections_max {
            return None;
        }
        table.last_id += 1;
        let (id, slots) = (table.last_id, Arc::clone(self));
        table.open.insert(id, Arc::clone(&slot));
        Some(Ticket { slot, id, slots })
    }

    /// Sweeps for ever, and passes the alarm or its end to `report`.
    pub(super) async fn watch(self: Arc<Self>, report: impl Fn(Option<Stalling>)) {
        let mut last_seen = None;
        loop {
            tokio::time::sleep(SWEEP_EVERY).await;
            let now = Instant::now();
            if let Some(stalling) = self.sweep(now) {
                if last_seen.replace(now).is_none() {
                    tracing::warn!("{stalling}");
                }
                report(Some(stalling));
            } else if last_seen.take_if(|seen| now - *seen >= ALARM_LASTS).is_some() {
                tracing::info!("connections no longer stall");
                report(None);
            }
        }
    }

    /// Closes the stalled connections beyond their limits, which bounds their memory. Returns the alarm if many are
    /// stalled, or the table is nearly full.
    fn sweep(&self, now: Instant) -> Option<Stalling> {
        let mut table = self.lock();
        let is_stalled = |one: &Waiting| one.wait != Wait::Request && one.waited_ms >= STALLED_AFTER_MS;
        let stalled: Vec<_> = table.waiting(now).filter(is_stalled).collect();
        self.metrics.stalled.set(stalled.len() as i64);
        let nearly_full = self.connections_max - self.connections_max / (FREED_DIVISOR / 2);
        let counts = if table.open.len() >= nearly_full {
            count_by_network(table.open.values().map(|slot| slot.network))
        } else if stalled.len() >= STALLED_ALARM {
            count_by_network(stalled.iter().map(|one| one.network))
        } else {
            HashMap::new()
        };
        let (handshakes, transfers): (Vec<_>, Vec<_>) =
            stalled.into_iter().partition(|one| one.wait == Wait::Handshake);
        for (waiting, max) in [(handshakes, self.handshakes_max), (transfers, self.transfers_max)] {
            if let Some(excess @ 1..) = waiting.len().checked_sub(max) {
                self.close_slowest(&mut table, waiting, excess);
            }
        }
        let connections = counts.values().sum();
        let (address, from_address) = counts.into_iter().max_by_key(|(_, count)| *count)?;
        Some(Stalling {
            connections,
            address,
            from_address,
        })
    }

    /// Closes `count` of the `waiting` connections. Each weighs its address's number of them, times the square of its
    /// wait. Without the square, a stranger with many addresses would push out the fresh connections of a shared one.
    ///
    /// An address with more than half of the table goes first, or it could keep its waits short with cheap requests, and
    /// push out a hall whose pages pause between answers.
    fn close_slowest(&self, table: &mut Table, mut waiting: Vec<Waiting>, count: usize) {
        let counts = count_by_network(waiting.iter().map(|one| one.network));
        waiting.sort_by_cached_key(|one| {
            let own = counts[&one.network];
            let weight = u128::from(one.waited_ms + 1).pow(2) * own as u128;
            (Reverse((own > self.connections_max / 2, weight)), one.id)
        });
        let slowest = waiting.iter().take(count);
        for slot in slowest.filter_map(|one| table.open.remove(&one.id)) {
            slot.must_close.store(true, Ordering::Release);
            slot.task.wake();
            self.metrics.dropped.inc();
        }
    }

    fn lock(&self) -> MutexGuard<'_, Table> {
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Table {
    fn waiting(&self, now: Instant) -> impl Iterator<Item = Waiting> {
        self.open.iter().filter_map(move |(id, slot)| {
            let since_ms = slot.since_ms.load(Ordering::Relaxed);
            Some(Waiting {
                id: *id,
                network: slot.network,
                wait: slot.wait()?,
                waited_ms: slot.age_ms(now).saturating_sub(since_ms),
            })
        })
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        self.slots.lock().open.remove(&self.id);
    }
}

fn count_by_network(networks: impl Iterator<Item = IpAddr>) -> HashMap<IpAddr, usize> {
    let mut counts = HashMap::new();
    for network in networks {
        *counts.entry(network).or_default() += 1;
    }
    counts
}

#[cfg(test)]
mod tests;
