//! Assembles the node: builds every component in order, owns their handles and stops them in order. Called by `run`.
//! This is the only module that knows all components.
//!
//! Start-up order:
//! 1. Bind the candidates' ports, so that a port in use is reported at once.
//! 2. Load the time and the feed from disk.
//! 3. Replay the log and the copies of peers' logs into the attempt table.
//! 4. Start the links to the centre and the peers.
//! 5. Serve the operator port, and then the candidates' ports.
//!
//! On shutdown, listeners and links see the cancellation token first. The log is closed when the last request has
//! ended, and the QUIC endpoint after that.

pub mod config;
mod erasure;
mod introduction;
mod log_lifecycle;
mod maintenance;
mod network;
mod readmission;
mod storage;
#[cfg(test)]
mod tests;

use std::{net::SocketAddr, path::PathBuf, sync::Arc, time::Duration};

use anyhow::{Result, bail};
use daemon::{CancellationToken, Clock, LivenessProbe, Metrics, ShutdownOutcome, Tasks};
use ed25519_dalek::SigningKey;
use link::{Endpoint, Guests, Identity, PeerName, TimeSource};
use protocol::ids::{NodeId, Sequence};
use store::protected_files::ProtectedFiles;

use self::{
    log_lifecycle::{LogLifecycle, RestartCauses},
    network::Network,
    storage::Storage,
};
use crate::{
    admin,
    app::config::{DataDirectory, NodeSettings},
    attempts::{Attempts, amended, entitled, expiry, ordered},
    clock::DistrictTime,
    disk_work::disk_work,
    feed::Feed,
    http::{Backend, HttpServer},
    identity::{join, renewal},
    log::{ForkMark, Log, LogFiles, on_disk::LogsOnDisk},
    peers::requests,
    photos::Photos,
    service::{self, Service},
    storage::{
        export::{ExportSigner, Exporter},
        refetch::Refetch,
    },
    uplink,
};

pub use self::log_lifecycle::NewDay;

/// The timeout for the whole shutdown, in which requests drain first and then the log closes.
const STOP_GRACE: Duration = Duration::from_secs(15);

/// How often the node checks for deleted files that it must restore.
const PUT_BACK_EVERY: Duration = Duration::from_secs(1);

/// How long a start with an empty log waits to fetch this node's earlier logs from the centre before it serves
/// candidates.
const REFETCH_GRACE: Duration = Duration::from_secs(3);

pub struct App {
    tasks: Tasks,
    endpoint: Endpoint,
    addresses: Addresses,
    log: Log,
    ends: RestartCauses,
    service: Service,
    diagnostics: admin::DiagnosticsDeps,
}

/// The addresses that the node has actually bound.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Addresses {
    /// HTTPS for candidates.
    pub https: Option<SocketAddr>,
    /// Plain HTTP on loopback.
    pub plain: Option<SocketAddr>,
    pub operator: SocketAddr,
    /// The QUIC address to which the site's other nodes connect.
    pub link: SocketAddr,
}

struct Own {
    node: NodeId,
    identity: Identity,
    signing_key: SigningKey,
    /// Signs exported logs. `None` if the node joined before the centre began to endorse nodes' signing keys.
    maker: Option<ExportSigner>,
}

impl Addresses {
    fn of(http: &HttpServer, operator: SocketAddr, link: SocketAddr) -> Self {
        Self {
            https: http.https_address(),
            plain: http.plain_address(),
            operator,
            link,
        }
    }

    fn log(self) {
        let Self {
            https,
            plain,
            operator,
            link,
        } = self;
        tracing::info!(?https, ?plain, %operator, %link, "the node is up");
    }
}

// === impl App ===

impl App {
    /// Builds and starts the node. Cancelling `shutdown` stops it.
    pub async fn start(
        data: &DataDirectory,
        settings: &NodeSettings,
        clock: Arc<dyn Clock>,
        shutdown: CancellationToken,
    ) -> Result<Self> {
        let own = Own::load(data)?;
        tracing::info!(node = %own.node, version = env!("CARGO_PKG_VERSION"), "the node starts");
        let tasks = Tasks::new(shutdown);
        let metrics = Metrics::new("pariksha_node");
        let http = HttpServer::bind(&settings.http, &data.identity()).await?;
        let time = open_time(data, settings, clock)?;
        let endpoint = bind_link(&settings.link, &own.identity, &time)?;
        let closing = CancellationToken::new();
        let storage = Storage::open(data, settings, &own, time, &tasks, closing.clone())?;
        let (time, feed) = (storage.time.clone(), storage.feed.clone());
        let (attempts, on_disk) = (storage.attempts.clone(), storage.on_disk.clone());
        let (asked, peer_requests) = tokio::sync::mpsc::channel(requests::REQUESTS_MAX);
        let network = Network::start(data, settings, &own, &endpoint, storage, asked, &tasks)?;
        let maintenance = maintenance::Maintenance {
            endpoint: &endpoint,
            network: &network,
            served: http.tls(),
            known: (&feed, &attempts, &time),
            on_disk: &on_disk,
            peer_requests,
        };
        watch_forks(attempts.log(), &network, &tasks);
        await_refetch(&settings.link, attempts.log(), &network.refetch).await;
        put_files_back(data, feed.clone(), &tasks)?;
        watch_attempts(&attempts, settings, &feed, &tasks);
        let lifecycle = LogLifecycle::over(&own, (&feed, &on_disk, &time), &attempts, &network.ship);
        let (retention, ends) = lifecycle.start(&settings.retention, &tasks);
        let backend = backend_of(&own, &attempts, &feed, &on_disk, &network, &metrics, settings)
            .with_photos(Photos::at(data.photos()));

        let (renewal, relocator, diagnostics, web) = maintenance.start(data, settings, &tasks)?;

        let state = service::Deps {
            node: own.node,
            exporter: exporter_of(own.maker, &on_disk, &time),
            exchange: Some(diagnostics.exchange.clone()),
            photos: Photos::at(data.photos()),
            presence: network.presence,
            attempts: attempts.clone(),
            feed,
            time,
            ship: network.ship,
            on_disk,
            peers: network.peers,
            gossip: network.gossip,
            retention,
            renewal,
            web,
        };
        let service = Service::new(state, tasks.clone());
        let deps = admin::Deps {
            service: service.clone(),
            relocator: Some(relocator),
            diagnostics: Some(diagnostics.clone()),
            metrics,
        };
        let operator = admin::start(&settings.operator, deps, &tasks).await?;
        let addresses = Addresses::of(&http, operator, endpoint.local_addr()?);
        // Serve candidates last, so that every component is running before their first request.
        http.start(&backend.with_hall(service.clone()), &tasks, closing.drop_guard());
        addresses.log();
        Ok(Self {
            tasks,
            endpoint,
            addresses,
            log: attempts.log().clone(),
            ends,
            service,
            diagnostics,
        })
    }

    pub fn service(&self) -> &Service {
        &self.service
    }

    /// Starts the task in which the node runs the checks of the `doctor` command on itself.
    pub fn start_checkups<F>(&self, checkups: impl FnOnce(Service, admin::DiagnosticsDeps) -> F)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let checkups = checkups(self.service.clone(), self.diagnostics.clone());
        self.tasks.spawn_endless("checkups", checkups);
    }

    pub fn addresses(&self) -> Addresses {
        self.addresses
    }

    /// Returns the flag that is set when the centre or a peer has a conflicting history of this log. The node must then
    /// be restarted, and begins a new incarnation. The flag can still be read after [`Self::run`] returns.
    pub fn fork(&self) -> ForkMark {
        self.log.fork()
    }

    /// Returns a probe that detects a stuck log writer.
    pub fn pulse(&self) -> LivenessProbe {
        self.log.pulse()
    }

    /// Returns the flag that is set when the node must be restarted to begin a new day's log. It can still be read
    /// after [`Self::run`] returns.
    pub fn new_day(&self) -> NewDay {
        self.ends.new_day.clone()
    }

    /// Returns the handle with which the caller restores deleted log files after the node has stopped.
    pub fn files(&self) -> LogFiles {
        self.ends.files.clone()
    }

    /// Runs until shutdown is requested or one of the node's tasks ends, then stops the remaining tasks and the
    /// endpoint.
    pub async fn run(self) -> ShutdownOutcome {
        let outcome = self.tasks.join(STOP_GRACE).await;
        self.endpoint.shutdown().await;
        outcome
    }
}

fn open_time(
    data: &DataDirectory,
    settings: &NodeSettings,
    clock: Arc<dyn Clock>,
) -> Result<DistrictTime, crate::clock::TimeError> {
    let time = DistrictTime::open(&data.district_time(), clock)?;
    if settings.one_pc {
        time.set_one_pc();
    }
    Ok(time)
}

/// Binds the QUIC endpoint. It validates certificates against district time, because this machine's clock may be wrong.
fn bind_link(settings: &uplink::Settings, identity: &Identity, time: &DistrictTime) -> Result<Endpoint> {
    let judge = time.clone();
    let times = TimeSource::by(move || judge.may_be().into_iter().map(renewal::system_time).collect());
    let limits = settings.limits.clone();
    Ok(Endpoint::bind_by(
        settings.address,
        identity,
        Guests::Refused,
        times,
        limits,
    )?)
}

/// Starts the background tasks that submit expired attempts, grant the extra time that the registration or the board allows,
/// and reopen attempts on the centre's order.
fn watch_attempts(attempts: &Attempts, settings: &NodeSettings, feed: &Feed, tasks: &Tasks) {
    expiry::start(attempts.clone(), &settings.attempts, tasks);
    entitled::start(attempts.clone(), feed.clone(), tasks);
    amended::start(attempts.clone(), feed.clone(), tasks);
    ordered::start(attempts.clone(), feed.clone(), tasks);
}

/// Starts a task that rewrites deleted files: the identity and configuration, which the next start needs, and the
/// feed's documents.
fn put_files_back(data: &DataDirectory, feed: Feed, tasks: &Tasks) -> Result<()> {
    let kept = ProtectedFiles::of(&[data.identity(), data.configuration()])?;
    tasks.spawn_periodic("kept-files", PUT_BACK_EVERY, move |_| {
        if let Err(error) = kept.put_back().and_then(|_| feed.put_back()) {
            tracing::warn!(%error, "deleted files cannot be written anew yet");
        }
    });
    Ok(())
}

/// Starts a task that seals the log and shuts the node down if the centre or a peer has a conflicting history of it.
fn watch_forks(log: &Log, network: &Network, tasks: &Tasks) {
    let (mut ship, mut peers) = (network.ship.status(), network.peers.fork());
    let (id, mark, shutdown) = (log.id(), log.fork(), tasks.shutdown_token());
    tasks.spawn("fork-watch", async move {
        let by_centre = async { ship.wait_for(|status| status.fork.is_some()).await.ok()?.fork };
        let by_peer = async { *peers.wait_for(Option::is_some).await.ok()? };
        let at = tokio::select! {
            () = shutdown.cancelled() => return,
            Some(at) = by_centre => at,
            Some(at) = by_peer => at,
            else => return shutdown.cancelled().await,
        };
        tracing::error!(log = %id, %at, "another history of this node's log exists: its disk was set back or copied; nothing more is acknowledged under it, and a new one begins");
        if let Err(error) = disk_work(move || mark.seal(at)).await {
            tracing::error!(%error, "the log's mark cannot be written; it is asked for again after the start");
        }
        shutdown.cancel();
    });
}

/// Waits up to [`REFETCH_GRACE`] for the centre's copies of this node's earlier logs, if the current log is empty. An
/// empty log may replace one that the disk lost, whose answers should be back before candidates are served.
async fn await_refetch(link: &uplink::Settings, log: &Log, refetch: &Refetch) {
    let is_new = log.head().borrow().sequence == Sequence(0);
    if is_new
        && !link.coordinators.is_empty()
        && tokio::time::timeout(REFETCH_GRACE, refetch.rounds(1))
            .await
            .is_err()
    {
        tracing::warn!(
            "the centre does not answer: what it may hold of this node's earlier logs comes later"
        );
    }
}

impl Own {
    fn load(data: &DataDirectory) -> Result<Self> {
        let identity = Identity::load(&data.identity())?;
        let PeerName::Node(node) = identity.name() else {
            bail!(
                "the identity in {} is the main server's, not an exam server's",
                data.0.display()
            );
        };
        Ok(Self {
            node: NodeId(node),
            signing_key: join::load_signing_key(&data.identity())?,
            maker: ExportSigner::load(&data.identity())?,
            identity,
        })
    }
}

fn backend_of(
    own: &Own,
    attempts: &Attempts,
    feed: &Feed,
    on_disk: &LogsOnDisk,
    network: &Network,
    metrics: &Metrics,
    settings: &NodeSettings,
) -> Backend {
    let backend = Backend::new(
        attempts.clone(),
        feed.clone(),
        network.ship.clone(),
        on_disk.clone(),
        network.gossip.clone(),
        metrics,
        settings.http.clone(),
    )
    .with_uplink(network.uplink.clone())
    .with_contacts(network.peers.contacts().clone());
    match &own.maker {
        Some(maker) => backend.endorsed(maker.credentials().endorsement.clone()),
        None => backend,
    }
}

/// Builds the log exporter, or returns `None` if the centre has not endorsed this node's signing key.
fn exporter_of(maker: Option<ExportSigner>, on_disk: &LogsOnDisk, time: &DistrictTime) -> Option<Exporter> {
    maker.map(|maker| Exporter::new(maker, on_disk.clone(), time.clone()))
}

impl DataDirectory {
    fn district_time(&self) -> PathBuf {
        self.0.join("district-time")
    }

    fn generation(&self) -> PathBuf {
        self.0.join("generation")
    }
}
