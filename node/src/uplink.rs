//! The uplink: one connection to any coordinator, which is redialled whenever it ends. The shipper, the feed's follower
//! and others share it, each on their own streams. No exam request waits for it.
//!
//! A coordinator that does not answer soon is not abandoned while the next ones are dialled: over a satellite, a live
//! coordinator takes longer than one should wait for a dead one. The first to answer is used.
//!
//! A connection that stalls repeatedly, or is slow while a transfer is waiting, is replaced by one on the other carrier
//! (UDP or TCP).

mod carrier_choice;
pub mod coordinators;
pub mod replaced;

use std::{net::SocketAddr, time::Duration};

use daemon::{CancellationToken, Tasks};
use futures::{FutureExt, StreamExt, future::BoxFuture, stream::FuturesUnordered};
use link::{Backoff, Carrier, Closed, Connection, Endpoint, Expect, Limits};
use serde::{Deserialize, Serialize};
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};

use self::{
    carrier_choice::CarrierChoice,
    replaced::{Refusal, ReplacedHistories},
};
use crate::uplink::coordinators::Coordinators;

/// How long a connection must last to count as a success, which resets the backoff.
const STABLE_AFTER: Duration = Duration::from_secs(5);

/// The maximum backoff between two dials. Together with the dial's timeout, it bounds how late a restored WAN is
/// noticed.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// How long a removed node waits before it dials again. It keeps trying, because the centre may be restored from a
/// backup in which it is a member.
const AFTER_DISMISSAL: Duration = Duration::from_mins(1);

/// When TCP is preferred, how long it is dialled before UDP is tried too. TCP, TLS and the link's own handshake take
/// five round trips.
const HEAD_START: Duration = Duration::from_secs(6);

/// How many times per `rate_window_ms` the dialler checks that a transfer is still waiting.
const LOOKS_PER_WINDOW: u32 = 15;

/// How long a replaced centre is reported after it last answered. Dialling all addresses in turn takes less.
const REFUSAL_SHOWN_FOR: Duration = Duration::from_mins(1);

/// The reason with which the connection to a replaced centre is closed. That centre logs it.
const REPLACED: &str = "a restore has replaced this main server, so exam servers refuse it; stop it";

/// The `[link]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The UDP address of this node's endpoint. The node dials the centre from it, and its peers connect to it.
    pub address: SocketAddr,
    /// The coordinators' addresses, each as `host:port`. They are tried in turn, and any one is enough.
    pub coordinators: Vec<String>,
    /// Whether also to dial the coordinator addresses that the centre lists in the feed. Turn it off behind a relay,
    /// whose addresses the centre does not list.
    pub follow_directory: bool,
    /// How long one coordinator is dialled alone before the next is dialled too, in milliseconds.
    pub dial_timeout_ms: u64,
    /// How long a transfer's rate is measured before a slow connection is retried on the other carrier (UDP or TCP), in
    /// milliseconds.
    pub rate_window_ms: u64,
    /// The limits and timeouts of all of this node's connections.
    pub limits: Limits,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            address: SocketAddr::from(([0, 0, 0, 0], 7411)),
            coordinators: Vec::new(),
            follow_directory: true,
            dial_timeout_ms: 3_000,
            rate_window_ms: 15_000,
            limits: Limits::default(),
        }
    }
}

/// The handle to the current connection to the centre. Clones share their state.
#[derive(Debug, Clone)]
pub struct Uplink {
    current: watch::Receiver<Option<Connection>>,
    dismissals: watch::Receiver<u64>,
    /// The reason why the last dial failed or the last connection ended.
    failure: watch::Receiver<String>,
    /// The address of a replaced centre that was refused since the last connection began, and when it last answered.
    refused: watch::Receiver<Option<(String, Instant)>>,
    is_cut: watch::Sender<bool>,
    /// A channel that is used only as a counter: it has one receiver for each [`Transfer`].
    transfers: watch::Sender<()>,
    /// Signalled when a caller closes the connection because it has stalled.
    stalls: watch::Sender<()>,
}

/// A guard that marks the connection as saturated. While one exists, a caller has more data to move, so the measured
/// rate is the line's capacity.
#[derive(Debug)]
pub struct Transfer {
    _counted: watch::Receiver<()>,
}

impl Uplink {
    /// Waits until there is a connection. Cancel-safe.
    pub async fn connection(&self) -> Connection {
        let mut current = self.current.clone();
        loop {
            let live = current.borrow_and_update().clone();
            match live {
                Some(connection) if connection.close_reason().is_none() => return connection,
                _ => {}
            }
            if current.changed().await.is_err() {
                // The dialler has stopped, so the process is stopping. The caller watches for that itself.
                std::future::pending::<()>().await;
            }
        }
    }

    /// Returns the current connection, or `None` if there is none.
    pub fn linked(&self) -> Option<Connection> {
        let current = self.current.borrow().clone();
        current.filter(|connection| connection.close_reason().is_none())
    }

    /// Marks a transfer as waiting for the line until the returned guard is dropped.
    pub fn transfer(&self) -> Transfer {
        Transfer {
            _counted: self.transfers.subscribe(),
        }
    }

    /// Closes a connection on which the centre has gone silent. The stall counts towards a switch between UDP and TCP.
    pub fn close_stalled(&self, connection: &Connection, reason: &str) {
        if connection.close_reason().is_none() {
            self.stalls.send_replace(());
            connection.close(reason);
        }
    }

    /// Simulates an outage for a drill: closes the connection, and stops dialling until [`Self::heal`].
    pub fn cut(&self) {
        self.is_cut.send_replace(true);
    }

    /// Ends a [`Self::cut`], so that coordinators are dialled again.
    pub fn heal(&self) {
        self.is_cut.send_replace(false);
    }

    /// Returns whether the uplink is down because of a certificate. It matches the error's text, because the other end
    /// reports this only in words.
    pub fn is_certificate_refused(&self) -> bool {
        self.current.borrow().is_none() && self.failure.borrow().contains("certificate")
    }

    /// Returns the address of a centre that answers while the uplink is down, but that a restore has replaced.
    pub fn refused(&self) -> Option<String> {
        let (address, at) = self.refused.borrow().clone()?;
        (self.linked().is_none() && at.elapsed() < REFUSAL_SHOWN_FOR).then_some(address)
    }

    /// Waits for the centre's next notice that this node has been removed. Cancel-safe.
    pub async fn dismissed(&mut self) {
        if self.dismissals.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
    }
}

pub fn start(
    settings: &Settings,
    coordinators: Coordinators,
    replaced: ReplacedHistories,
    endpoint: Endpoint,
    tasks: &Tasks,
) -> Uplink {
    let (sender, current) = watch::channel(None);
    let (dismissed, dismissals) = watch::channel(0);
    let (failed, failure) = watch::channel(String::new());
    let (refusing, refused) = watch::channel(None);
    let shutdown = tasks.shutdown_token();
    let is_cut = watch::Sender::new(false);
    let (transfers, stalls) = (watch::Sender::new(()), watch::Sender::new(()));
    let dialler = Dialler {
        rate_window: Duration::from_millis(settings.rate_window_ms.max(1)),
        transfers: transfers.clone(),
        stalls: stalls.clone(),
        next_after: Duration::from_millis(settings.dial_timeout_ms),
        coordinators,
        replaced,
        endpoint,
        current: sender,
        dismissed,
        failed,
        refusing,
    };
    tasks.spawn("uplink", dialler.run(is_cut.subscribe(), shutdown));
    Uplink {
        current,
        dismissals,
        failure,
        refused,
        is_cut,
        transfers,
        stalls,
    }
}

struct Dialler {
    rate_window: Duration,
    transfers: watch::Sender<()>,
    stalls: watch::Sender<()>,
    next_after: Duration,
    coordinators: Coordinators,
    replaced: ReplacedHistories,
    endpoint: Endpoint,
    current: watch::Sender<Option<Connection>>,
    dismissed: watch::Sender<u64>,
    failed: watch::Sender<String>,
    refusing: watch::Sender<Option<(String, Instant)>>,
}

impl Dialler {
    async fn run(self, is_cut: watch::Receiver<bool>, shutdown: CancellationToken) {
        tokio::select! {
            () = shutdown.cancelled() => {}
            () = self.dial_unless(is_cut) => {}
        }
        self.current.send_replace(None);
    }

    async fn dial_unless(&self, mut is_cut: watch::Receiver<bool>) {
        loop {
            tokio::select! {
                () = self.dial_loop() => {}
                true = async { is_cut.wait_for(|is_cut| *is_cut).await.is_ok() } => {}
            }
            if let Some(connection) = self.current.send_replace(None) {
                connection.close("a drill cuts the line");
            }
            // If the sender has been dropped, nobody can heal the cut, so resume dialling.
            let _ = is_cut.wait_for(|is_cut| !*is_cut).await;
        }
    }

    /// Dials the coordinators in turn, holds the first connection that succeeds, and redials with backoff when it ends.
    ///
    /// Known gap: a working link is never moved. After all coordinators restart, most nodes can end up linked to the
    /// same one. Papers then arrive later, because each coordinator limits the rate at which it sends them.
    async fn dial_loop(&self) {
        let mut backoff = Backoff::new(Duration::from_millis(50), Duration::from_millis(250), WAIT_MAX);
        let mut turn: usize = rand::random_range(0..usize::MAX);
        let mut dials = Dials::new();
        let mut has_said = false;
        let mut choice = CarrierChoice::default();
        loop {
            let addresses = self.coordinators.addresses();
            if addresses.is_empty() && !has_said {
                has_said = true;
                tracing::warn!(
                    "no coordinator is known (link.coordinators): this node works, but delivers nothing"
                );
            }
            let address = addresses.get(turn % addresses.len().max(1));
            turn = turn.wrapping_add(1);
            let mut linked = None;
            if let Some(address) = address.filter(|_| choice.prefers_tcp(Instant::now())) {
                let mut by_tcp = Dials::from_iter([self.dial(address.clone(), Some(Carrier::Tcp)).boxed()]);
                linked = first_of(&mut by_tcp, HEAD_START, DialWait::WhileDialling).await;
                dials.extend(by_tcp);
            }
            if linked.is_none() {
                dials.extend(address.map(|address| self.dial(address.clone(), None).boxed()));
                linked = first_of(&mut dials, self.next_after, DialWait::WhileDialling).await;
            }
            if linked.is_none() {
                let wait = backoff.next(rand::random());
                linked = first_of(&mut dials, wait, DialWait::ToTheEnd).await;
            }
            let Some((address, connection)) = linked else {
                continue;
            };
            dials.clear();
            tracing::info!(coordinator = %connection.peer(), address, by = ?connection.carrier(), "linked to the centre");
            if self.hold(&address, connection, &mut choice).await {
                backoff.reset();
            }
            sleep(backoff.next(rand::random())).await;
        }
    }

    /// Dials one coordinator, and returns its address with the connection, or `None` on failure or if a restore
    /// has replaced its centre. Only the handshake's own timeout applies. `only_by` restricts the carrier.
    fn dial(
        &self,
        address: String,
        only_by: Option<Carrier>,
    ) -> impl Future<Output = Option<Linked>> + Send + 'static {
        let endpoint =
            only_by.map_or_else(|| self.endpoint.clone(), |carrier| self.endpoint.only_by(carrier));
        let (failed, refusing, replaced) =
            (self.failed.clone(), self.refusing.clone(), self.replaced.clone());
        async move {
            let reason = match endpoint.connect_to(&address, Expect::AnyCoordinator).await {
                Err(reason) => reason,
                Ok(connection) => match replaced.admit(&connection).await {
                    Ok(()) => return Some((address, connection)),
                    Err(Refusal::Silent(reason)) => reason,
                    Err(Refusal::Replaced) => {
                        connection.close(REPLACED);
                        if refusing
                            .send_replace(Some((address.clone(), Instant::now())))
                            .is_none()
                        {
                            tracing::error!(
                                address,
                                "a main server that a restore has replaced runs again, and is refused; stop it"
                            );
                        }
                        REPLACED.to_owned()
                    }
                },
            };
            tracing::debug!(address, reason, "no link to this coordinator");
            failed.send_replace(reason);
            None
        }
    }

    /// Publishes `connection` until it ends, switching the carrier if it is slow. Returns whether it lasted at least
    /// [`STABLE_AFTER`].
    async fn hold(&self, address: &str, mut connection: Connection, choice: &mut CarrierChoice) -> bool {
        let began = Instant::now();
        let stalls = self.stalls.subscribe();
        self.refusing.send_replace(None);
        self.current.send_replace(Some(connection.clone()));
        let reason = loop {
            tokio::select! {
                reason = connection.closed() => break reason,
                other = self.by_other_carrier(address, &connection, choice) => {
                    tracing::info!(address, by = ?other.carrier(), "the link was slow; it goes on by the other carrier");
                    choice.changed_to(other.carrier(), Instant::now());
                    self.current.send_replace(Some(other.clone()));
                    std::mem::replace(&mut connection, other).close("the other carrier takes over");
                }
            }
        };
        if reason == Closed::TimedOut || stalls.has_changed().unwrap_or(false) {
            choice.stalled(connection.carrier(), began, Instant::now());
        }
        self.failed.send_replace(reason.to_string());
        self.current.send_replace(None);
        if matches!(reason, Closed::Dismissed(_)) {
            self.dismissed.send_modify(|times| *times += 1);
            sleep(AFTER_DISMISSAL).await;
        }
        tracing::warn!(coordinator = %connection.peer(), %reason, "the link to the centre ended");
        began.elapsed() >= STABLE_AFTER
    }

    /// Waits until `present` is so slow that the other carrier is worth a try, and returns a connection to the same
    /// coordinator on that carrier.
    async fn by_other_carrier(
        &self,
        address: &str,
        present: &Connection,
        choice: &mut CarrierChoice,
    ) -> Connection {
        loop {
            let rate = self.rate_of_transfers(present).await;
            if choice.should_change(present.carrier(), rate, Instant::now())
                && let Some((_, other)) = self
                    .dial(address.to_owned(), Some(present.carrier().other()))
                    .await
            {
                return other;
            }
        }
    }

    /// Returns the bytes per second that the connection moves in both directions. It first waits for a whole
    /// `rate_window` during which a [`Transfer`] keeps the line saturated.
    async fn rate_of_transfers(&self, connection: &Connection) -> u64 {
        let progress = connection.progress();
        let (mut since, mut before) = (Instant::now(), progress.traffic());
        while since.elapsed() < self.rate_window {
            sleep(self.rate_window / LOOKS_PER_WINDOW).await;
            if self.transfers.receiver_count() == 0 {
                (since, before) = (Instant::now(), progress.traffic());
            }
        }
        let moved = progress.traffic().since(before);
        ((moved.acknowledged_bytes + moved.received_bytes) as f64 / since.elapsed().as_secs_f64()) as u64
    }
}

/// The address that answered, and its connection.
type Linked = (String, Connection);

type Dials = FuturesUnordered<BoxFuture<'static, Option<Linked>>>;

/// Whether [`first_of`] returns early when all dials have failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DialWait {
    /// Return as soon as every dial has failed.
    WhileDialling,
    /// Wait for the full time, even if every dial has failed.
    ToTheEnd,
}

/// Returns the first dial that succeeds within `wait`. Dials that are still pending stay in `dials`.
async fn first_of(dials: &mut Dials, wait: Duration, until: DialWait) -> Option<Linked> {
    let mut over = std::pin::pin!(sleep(wait));
    loop {
        tokio::select! {
            Some(answered) = dials.next() => {
                if answered.is_some() {
                    return answered;
                }
                if dials.is_empty() && until == DialWait::WhileDialling {
                    return None;
                }
            }
            () = &mut over => return None,
        }
    }
}

/// Connects to `address`, which may be a host name, with the timeout `limit`. The error is a sentence for the log.
pub(crate) async fn dial(
    endpoint: &Endpoint,
    address: &str,
    expect: Expect,
    limit: Duration,
) -> Result<Connection, String> {
    timeout(limit, endpoint.connect_to(address, expect))
        .await
        .unwrap_or_else(|_| Err(format!("no answer within {} ms", limit.as_millis())))
}
