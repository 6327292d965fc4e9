//! The centre's endpoint for nodes. It receives frames, serves the feed, blobs and frames, and lets new machines join.
//! Nodes always dial the centre, never the reverse.
//!
//! Each kind of stream has its own module, and each stream its own task. A node is authorised by the name in its
//! certificate and by its site in the state, never by what it claims.

pub mod access;
mod blob;
pub mod bundle;
mod feed;
mod frames;
mod heads;
mod history;
mod introduction;
mod join;
mod log_ends;
mod lost;
mod metrics;
mod place;
mod pool;
mod probe;
mod renewal;
mod ship;
mod throttle;
mod ticks;
mod totals;
mod web;
mod whereabouts;

use std::{net::SocketAddr, path::PathBuf, sync::Arc, time::Duration};

use daemon::{CancellationToken, Clock, Metrics, rate_limiter::RateLimiter};
use futures::{FutureExt, future::BoxFuture};
use link::{Connection, FramedStream, Guest, Silent, StreamError};
use protocol::{
    ids::{NodeId, Revision},
    time::Instant,
    wire::centre::Open,
};
use serde::{Deserialize, Serialize};
use tokio::{
    sync::{Mutex, Semaphore, watch},
    task::JoinSet,
    time::interval_at,
};

use crate::{
    clock::{CentreClock, ClockReading},
    keys::cluster_key::ClusterKey,
    raft::Centre,
    sessions::{
        NodeCheckup, NodeHealth, NodePreparation, NodeReasons, NodeSession, Sessions, visitors::Visitors,
    },
};
use metrics::{Counted, GatewayMetrics};
pub use ship::entries;
pub use totals::TotalsRequest;

const STILL_MEMBER_EVERY: Duration = Duration::from_secs(1);

/// How long to wait for a node's first stream, which the node opens as soon as it learns that it is admitted.
const ADMITTED_WITHIN: Duration = Duration::from_secs(2);

/// The close reason for a node that has been removed.
const REMOVED: &str = "this exam server was removed; join the machine with a new token";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GatewaySettings {
    /// The maximum number of concurrent streams on one link. A node uses a handful. Default 32.
    pub streams_max: usize,
    /// How long a link may make no progress while the gateway waits for a stream's first message, or for the node to
    /// accept a message. Default 10 s.
    pub stream_timeout_ms: u64,
    /// The interval between heartbeats on an idle feed. Default 2 s.
    pub feed_idle_ms: u64,
    /// The maximum number of one stream's batches of frames that may wait for Raft. Further batches are refused as
    /// "busy". Default 16.
    pub batches_max: usize,
    /// The bandwidth limit for sealed papers from this coordinator to all nodes together. 0 means no limit. Default 50.
    pub paper_mbit_per_second: u32,
}

impl Default for GatewaySettings {
    fn default() -> Self {
        Self {
            streams_max: 32,
            stream_timeout_ms: 10_000,
            feed_idle_ms: 2_000,
            batches_max: 16,
            paper_mbit_per_second: 50,
        }
    }
}

/// Serves nodes and machines that want to join. Clones share their state.
#[derive(Clone)]
pub struct Gateway {
    inner: Arc<Inner>,
}

struct Inner {
    centre: Centre,
    sessions: Sessions,
    delivered_until: log_ends::DeliveredUntil,
    runs: log_ends::Runs,
    cluster_key: ClusterKey,
    /// The directory that stores the certificates issued for nodes' former addresses.
    identity_directory: PathBuf,
    clock: CentreClock,
    settings: GatewaySettings,
    metrics: GatewayMetrics,
    pool: pool::Pool,
    pieces: blob::Pieces,
    throttle: throttle::Throttle,
    ticks: ticks::Ticks,
    totals: totals::Queue,
    /// Rate-limits each node's [`whereabouts`] queries.
    questions: RateLimiter<NodeId>,
    bundle_requests: RateLimiter<NodeId>,
    bundle_places: Semaphore,
    /// The state's revision. Feeds wait for this instead of each Raft entry, because most entries are frames, which
    /// concern no feed.
    revision: watch::Sender<Revision>,
    /// When this coordinator last checked that it is up to date, and the result.
    proved: Mutex<Option<(tokio::time::Instant, bool)>>,
}

/// Why a node's stream ended. The link stays open, and the node opens another stream.
#[derive(Debug, thiserror::Error)]
enum ServeError {
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error("the exam server took or sent nothing for too long")]
    Timeout(#[from] Silent),
    #[error("the exam server ended the stream before it said what it is for")]
    Nothing,
}

impl Gateway {
    pub fn new(
        centre: Centre,
        cluster_key: ClusterKey,
        identity_directory: PathBuf,
        clock: CentreClock,
        settings: GatewaySettings,
        metrics: &Metrics,
    ) -> Self {
        let sessions = Sessions::default();
        let inner = Inner {
            delivered_until: log_ends::DeliveredUntil::default(),
            runs: log_ends::Runs::default(),
            centre,
            sessions,
            cluster_key,
            identity_directory,
            clock,
            throttle: throttle::Throttle::new(settings.paper_mbit_per_second),
            settings,
            metrics: GatewayMetrics::register(metrics),
            pool: pool::Pool::new(),
            ticks: ticks::Ticks::new(tokio::time::Instant::now()),
            totals: totals::Queue::new(),
            pieces: blob::Pieces::default(),
            questions: RateLimiter::new(60_000),
            bundle_requests: RateLimiter::new(60_000),
            bundle_places: Semaphore::new(bundle::BUNDLES_MAX),
            revision: watch::Sender::default(),
            proved: Mutex::default(),
        };
        Self {
            inner: Arc::new(inner),
        }
    }

    /// Runs the work that all links share until `stop` is cancelled. No frames are accepted unless this is running.
    pub async fn run(self, stop: CancellationToken) {
        let inner = &self.inner;
        let follow_revision = async {
            let mut applied = inner.centre.applied();
            while applied.changed().await.is_ok() {
                let now = inner.centre.read(state::State::revision);
                inner
                    .revision
                    .send_if_modified(|known| std::mem::replace(known, now) != now);
            }
        };
        stop.run_until_cancelled(futures::future::join(
            follow_revision,
            inner.pool.run(&inner.centre),
        ))
        .await;
    }

    /// Returns the table in which the gateway records nodes' sessions and reports.
    pub fn book(&self) -> Sessions {
        self.inner.sessions.clone()
    }

    fn now(&self) -> Instant {
        Instant(self.inner.clock.wall_ms())
    }

    fn stream_timeout(&self) -> Duration {
        Duration::from_millis(self.inner.settings.stream_timeout_ms)
    }

    async fn serve_node(self, node: NodeId, connection: Connection) {
        let history = self.send_history(&connection).await;
        if access::was_removed(&self.inner.centre, node) {
            tracing::warn!(%node, remote = %connection.remote_address(), "a node that was removed is sent away");
            // Wait until the node has learnt that it is admitted. If the close arrived first, the node would see a
            // failed dial and never learn of its removal.
            let _ = tokio::time::timeout(ADMITTED_WITHIN, connection.accept_stream()).await;
            return connection.dismiss(REMOVED);
        }
        let is_unknown = access::district_of(&self.inner.centre, node).is_none();
        let opened = if is_unknown {
            self.take_back(node, &connection).await
        } else {
            Some(Vec::new())
        };
        let Some(opened) = opened else {
            tracing::warn!(%node, "a node that is not registered here is sent away");
            connection.close(
                "this exam server is not registered at the main server yet; dial again, or join it with a new token",
            );
            return;
        };
        let _open = self.inner.sessions.opened(node, self.now());
        let _counted = Counted::one(&self.inner.metrics.links);
        tracing::info!(%node, remote = %connection.remote_address(), "a node is linked");
        let mut streams = JoinSet::new();
        for (open, stream) in opened {
            streams.spawn(
                self.clone()
                    .serve_opened(node, connection.remote_address(), open, stream),
            );
        }
        let mut looks = interval_at(self.inner.ticks.next(STILL_MEMBER_EVERY), STILL_MEMBER_EVERY);
        let mut traffic = connection.progress().traffic();
        loop {
            tokio::select! {
                Some(_ended) = streams.join_next() => {}
                _ = looks.tick() => {
                    if access::district_of(&self.inner.centre, node).is_none() {
                        tracing::warn!(%node, "a node was removed");
                        return connection.dismiss(REMOVED);
                    }
                    if history != self.inner.centre.read(state::State::history_id) {
                        return connection.close("the main server has begun a new history; dial again");
                    }
                    // Count a running transfer as a sign of life, because on a slow line the node's reports queue
                    // behind its frames.
                    let before = std::mem::replace(&mut traffic, connection.progress().traffic());
                    if traffic.since(before).is_transfer() {
                        self.inner.sessions.transferred(node, self.now());
                    }
                }
                stream = connection.accept_stream() => match stream {
                    Ok(stream) if streams.len() < self.inner.settings.streams_max => {
                        streams.spawn(self.clone().serve_stream(node, connection.remote_address(), stream));
                    }
                    Ok(_refused_by_dropping) => {
                        tracing::warn!(%node, "a node has too many streams open; one is refused");
                    }
                    Err(reason) => {
                        tracing::info!(%node, %reason, "a node's link ended");
                        return;
                    }
                },
            }
        }
    }

    /// Reads a stream's first message and serves the stream.
    async fn serve_stream(self, node: NodeId, remote: SocketAddr, mut stream: FramedStream) {
        match self.first_message(&mut stream).await {
            Ok(open) => self.serve_opened(node, remote, open, stream).await,
            Err(error) => tracing::debug!(%node, %error, "a node's stream ended"),
        }
    }

    async fn serve_opened(self, node: NodeId, remote: SocketAddr, open: Open, stream: FramedStream) {
        let served = match open {
            Open::Ship => self.ship(node, stream).await,
            Open::Follow(held) => self.follow(node, held, stream).await,
            Open::Blob { hash, offset } => self.blob(hash, offset, stream).await,
            Open::Frames { log, from } => self.frames(node, log, from, stream).await,
            Open::Logs => self.logs(node, stream).await,
            Open::Bundle => self.bundle(node, stream).await,
            // The node is already registered, so an introduction needs no action.
            Open::Introduce(_) | Open::IntroduceAt(_) | Open::Unused => Ok(()),
            Open::Whereabouts { candidate, code_hash } => {
                self.whereabouts(node, (candidate, code_hash), stream).await
            }
            Open::Totals(attempts) => self.totals(node, attempts, stream).await,
            Open::Move(place) => self.move_node(node, remote, *place, stream).await,
            Open::Certificates(used) => self.note_certificates(node, used, stream).await,
            Open::WebRequest(request) => self.note_web_request(node, request, stream).await,
            Open::LostChange(change) => self.note_lost_change(node, *change, stream).await,
            Open::Lost(sittings) => {
                self.note_lost(node, sittings).await;
                Ok(())
            }
        };
        match served {
            Ok(()) | Err(ServeError::Stream(StreamError::Closed(_))) => {}
            Err(error) => tracing::debug!(%node, %error, "a node's stream ended"),
        }
    }

    async fn first_message(&self, stream: &mut FramedStream) -> Result<Open, ServeError> {
        let first = stream
            .progress()
            .timeout(self.stream_timeout(), stream.recv_message())
            .await??;
        first.ok_or(ServeError::Nothing)
    }

    /// Sends a message to a node. The timeout runs only while the link makes no progress, so a stalled node ties up
    /// nothing, and a node on a slow line gets all the time it needs.
    async fn send(&self, stream: &mut FramedStream, message: &impl Serialize) -> Result<(), ServeError> {
        Ok(stream
            .progress()
            .timeout(self.stream_timeout(), stream.send_message(message))
            .await??)
    }
}

impl Visitors for Gateway {
    fn node(&self, node: NodeId, connection: Connection) -> BoxFuture<'static, ()> {
        self.clone().serve_node(node, connection).boxed()
    }

    fn guest(&self, guest: Guest) -> BoxFuture<'static, ()> {
        self.clone().serve_guest(guest).boxed()
    }

    fn sessions(&self) -> Vec<NodeSession> {
        self.inner.sessions.list()
    }

    fn clock(&self) -> ClockReading {
        self.inner.clock.reading()
    }

    fn not_ready(&self) -> Vec<NodeReasons> {
        self.inner.sessions.reasons()
    }

    fn health(&self) -> Vec<NodeHealth> {
        self.inner.sessions.health()
    }

    fn preparations(&self) -> Vec<NodePreparation> {
        self.inner.sessions.preparations()
    }

    fn checkups(&self) -> Vec<NodeCheckup> {
        self.inner.sessions.checkups()
    }
}
