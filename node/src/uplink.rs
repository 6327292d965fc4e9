//! The node's link to the centre: one connection to any coordinator, dialled again whenever it ends. Shipper and feed follower share
//! it, each on streams of their own. Nothing that a candidate waits for stands on it.
//!
//! A coordinator that does not answer soon is still waited for while the next ones are dialled: over a satellite an answer takes
//! longer than anybody should lose on one that is dead. Who answers first is taken.
//!
//! A link that stalls again and again, or that is slow while a transfer waits, is replaced by one on the other carrier.

mod carrier_choice;
pub mod coordinators;

use std::{net::SocketAddr, time::Duration};

use daemon::{CancellationToken, Tasks};
use futures::{FutureExt, StreamExt, future::BoxFuture, stream::FuturesUnordered};
use link::{Backoff, Carrier, Closed, Connection, Endpoint, Expect, Limits};
use serde::{Deserialize, Serialize};
use tokio::{
    sync::watch,
    time::{Instant, sleep, timeout},
};

use self::carrier_choice::CarrierChoice;
use crate::uplink::coordinators::Coordinators;

/// A connection that held for so long was a success: the back-off begins anew.
const HELD: Duration = Duration::from_secs(5);

/// The longest wait between two dials: with the dial's own time-out it bounds how late a healed WAN is noticed.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// A node that was removed asks again so seldom: the centre may be put back from a copy in which it is a member.
const AFTER_DISMISSAL: Duration = Duration::from_mins(1);

/// How long TCP has for itself where it is preferred. TCP, TLS and the link's own handshake take five round trips.
const HEAD_START: Duration = Duration::from_secs(6);

/// How often in `rate_window_ms` it is checked that a transfer still waits.
const LOOKS_PER_WINDOW: u32 = 15;

/// The `[link]` part of the configuration.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// The UDP address on which this node links: it dials the centre from there and its peers reach it there.
    pub address: SocketAddr,
    /// Where the coordinators are, `host:port` each. Tried in turn; any one is enough.
    pub coordinators: Vec<String>,
    /// Whether the coordinators that the centre's directory lists are dialled too. Not where a relay stands between, whose addresses
    /// the directory does not have.
    pub follow_directory: bool,
    /// How long one coordinator has for itself before the next is dialled too, in milliseconds.
    pub dial_timeout_ms: u64,
    /// How long a transfer is watched before a slow link is tried by the other carrier (UDP or TCP), in milliseconds.
    pub rate_window_ms: u64,
    /// Bounds and times of every link of this node.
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

/// The current connection to the centre. Clones are the same.
#[derive(Debug, Clone)]
pub struct Uplink {
    current: watch::Receiver<Option<Connection>>,
    dismissals: watch::Receiver<u64>,
    /// Why the last dial or link ended.
    failure: watch::Receiver<String>,
    is_cut: watch::Sender<bool>,
    /// Has one receiver for each [`Transfer`].
    transfers: watch::Sender<()>,
    /// Changes when a user closes the link because it fell silent.
    stalls: watch::Sender<()>,
}

/// While one lives, somebody has more to move than the link has moved: the link's rate is then the line's.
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
                // The dialler has stopped, so the process is stopping; whoever waits here watches for that too.
                std::future::pending::<()>().await;
            }
        }
    }

    /// The connection, if there is one just now.
    pub fn linked(&self) -> Option<Connection> {
        let current = self.current.borrow().clone();
        current.filter(|connection| connection.close_reason().is_none())
    }

    /// Announces a transfer.
    pub fn transfer(&self) -> Transfer {
        Transfer {
            _counted: self.transfers.subscribe(),
        }
    }

    /// Closes a link on which the centre fell silent.
    pub fn close_stalled(&self, connection: &Connection, reason: &str) {
        if connection.close_reason().is_none() {
            self.stalls.send_replace(());
            connection.close(reason);
        }
    }

    /// For a drill: ends the connection, and dials nobody until [`Self::heal`].
    pub fn cut(&self) {
        self.is_cut.send_replace(true);
    }

    /// Ends a [`Self::cut`], so that coordinators are dialled again.
    pub fn heal(&self) {
        self.is_cut.send_replace(false);
    }

    /// Whether there is no link because of a certificate. The other end tells that in words alone.
    pub fn is_certificate_refused(&self) -> bool {
        self.current.borrow().is_none() && self.failure.borrow().contains("certificate")
    }

    /// Waits until the centre says that this node is no member any more; again each time that it says so. Cancel-safe.
    pub async fn dismissed(&mut self) {
        if self.dismissals.changed().await.is_err() {
            std::future::pending::<()>().await;
        }
    }
}

/// Starts the dialler.
pub fn start(settings: &Settings, coordinators: Coordinators, endpoint: Endpoint, tasks: &Tasks) -> Uplink {
    let (sender, current) = watch::channel(None);
    let (dismissed, dismissals) = watch::channel(0);
    let (failed, failure) = watch::channel(String::new());
    let shutdown = tasks.shutdown_token();
    let is_cut = watch::Sender::new(false);
    let (transfers, stalls) = (watch::Sender::new(()), watch::Sender::new(()));
    let dialler = Dialler {
        rate_window: Duration::from_millis(settings.rate_window_ms.max(1)),
        transfers: transfers.clone(),
        stalls: stalls.clone(),
        next_after: Duration::from_millis(settings.dial_timeout_ms),
        coordinators,
        endpoint,
        current: sender,
        dismissed,
        failed,
    };
    tasks.spawn("uplink", dialler.run(is_cut.subscribe(), shutdown));
    Uplink {
        current,
        dismissals,
        failure,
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
    endpoint: Endpoint,
    current: watch::Sender<Option<Connection>>,
    dismissed: watch::Sender<u64>,
    failed: watch::Sender<String>,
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
            // With nobody left to heal it, it is dialled again.
            let _ = is_cut.wait_for(|is_cut| !*is_cut).await;
        }
    }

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

    /// Ends with the handshake's own time. Which coordinator it was, and its link.
    fn dial(
        &self,
        address: String,
        only_by: Option<Carrier>,
    ) -> impl Future<Output = Option<Linked>> + Send + 'static {
        let endpoint =
            only_by.map_or_else(|| self.endpoint.clone(), |carrier| self.endpoint.only_by(carrier));
        let failed = self.failed.clone();
        async move {
            match endpoint.connect_to(&address, Expect::AnyCoordinator).await {
                Ok(connection) => Some((address, connection)),
                Err(reason) => {
                    tracing::debug!(address, reason, "no link to this coordinator");
                    failed.send_replace(reason);
                    None
                }
            }
        }
    }

    /// Publishes the connection until it ends; says whether it held for a while.
    async fn hold(&self, address: &str, mut connection: Connection, choice: &mut CarrierChoice) -> bool {
        let began = Instant::now();
        let stalls = self.stalls.subscribe();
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
        began.elapsed() >= HELD
    }

    /// A link to the same coordinator, once the present one is so slow that the other carrier is worth a try.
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

    /// Bytes a second that the link moved, both ways, in the next window during all of which a transfer waited.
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

/// Which address answered, and the link.
type Linked = (String, Connection);

type Dials = FuturesUnordered<BoxFuture<'static, Option<Linked>>>;

/// How long somebody waits for dials.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum DialWait {
    /// Until all have failed.
    WhileDialling,
    /// Until the time is up, even if every dial has failed.
    ToTheEnd,
}

/// The first that answers within `wait`. Those that have not stay in `dials`.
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

/// Dials whoever answers first under a name, within `limit`. The error is a sentence for the log.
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
