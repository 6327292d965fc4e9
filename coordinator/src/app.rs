//! Starts and stops one coordinator. Called by `pariksha-coordinator run` and by tests.
//!
//! The startup order is: identity and keys, the endpoint, Raft (which loads the state from the disk), maintenance, the
//! accept loop, the ops API, and the leader's tasks. At shutdown the shutdown token ends all tasks. The endpoint is
//! closed last, so that peers are notified.

mod backup_watch;
mod boot_time;
mod clock_watch;
mod lan_certificates;
mod leader_tasks;
mod maintenance;
mod session_store;
#[cfg(test)]
mod tests;
mod upgrade_finisher;

use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use anyhow::{Context, Result};
use cluster::{
    backup::Checker,
    clock::CentreClock,
    gateway::Gateway,
    keys::{
        authority,
        cluster_key::ClusterKey,
        own_certificates::{HTTPS_CERTIFICATE_FILE, HTTPS_KEY_FILE, IDENTITY_DIRECTORY, OwnCertificates},
    },
    raft::{self, Centre, Founding, RaftFiles, Start},
};
use daemon::{CancellationToken, Clock, Metrics, ShutdownOutcome, Tasks};
use export::preview::PageFiles;
use link::{Endpoint, Guests, Identity, PeerName, TimeSource, https::InUse};
use ops_http::Listener;
use protocol::{ids::CoordinatorId, time::Instant};
use service::Service;
use store::{
    disk::{Disk, TEND_EVERY},
    protected_files::ProtectedFiles,
};

use self::{leader_tasks::LeaderTasks, maintenance::Maintenance, upgrade_finisher::UpgradeFinisher};
use crate::{
    config::{self, CoordinatorSettings},
    data_dir::{founding_file, lost_file, members_file::MembersFile},
};

/// How long tasks may take to end at shutdown.
const GRACE: Duration = Duration::from_secs(10);

/// What the program that runs a coordinator gives it.
pub struct Program {
    pub page: PageFiles,
    /// Without one, the backup's trial restores run in this process.
    pub checker: Option<Checker>,
}

pub struct Running {
    tasks: Tasks,
    endpoint: Endpoint,
    centre: Centre,
    protected: Arc<ProtectedFiles>,
    link_address: SocketAddr,
    ops_address: SocketAddr,
    gateway: Gateway,
}

/// Starts a coordinator on the data directory `data`. An error's message says what to change.
pub async fn start(
    settings: &CoordinatorSettings,
    data: &Path,
    program: Program,
    clock: Arc<dyn Clock>,
    shutdown: CancellationToken,
) -> Result<Running> {
    let identity_directory = data.join(IDENTITY_DIRECTORY);
    let (identity, id) = load_identity(&identity_directory)?;
    // Read these files now, so that they can be restored if somebody deletes them during startup, which can take
    // minutes.
    let protected = ProtectedFiles::of(&[identity_directory.clone(), data.join(config::CONFIG_FILE)])?;
    let protected = Arc::new(protected);
    let cluster_key = ClusterKey::read(&settings.cluster_key_file)?;
    // From here on, only this `CentreClock` reads the machine's clock.
    let clock = CentreClock::new(CoordinatorId(id), clock);
    boot_time::restore(&clock, data);
    // Open the disk first. If it is almost full, that deletes the ballast file, so that the other files can be opened.
    let disk = Disk::open(data, settings.disk.reserve());
    let tasks = Tasks::new(shutdown);
    let (listener, served) = listener(settings, &identity_directory).await?;
    let ops_address = listener.local_address()?;

    let address = settings
        .link
        .address
        .parse()
        .with_context(|| format!("link.address `{}` is not an ip:port", settings.link.address))?;
    let times = time_source(clock.clone());
    let endpoint = Endpoint::bind_by(address, &identity, Guests::Welcome, times, settings.link.limits())?;
    let link_address = endpoint.local_addr()?;
    answer_tcp(settings, &endpoint, link_address, &tasks);
    check_pending_work(data)?;
    let founding = founding(data)?;
    let advertised = advertised(settings, link_address, &founding).await;
    let centre = raft::start(
        Start {
            id: CoordinatorId(id),
            data: data.to_owned(),
            settings: settings.raft.clone(),
            founding,
            endpoint: endpoint.clone(),
            link_address: advertised.clone(),
            clock: Arc::new(clock.clone()),
            disk: disk.clone(),
            backup: cluster::backup::frames_on_drive(data, &cluster_key),
        },
        &tasks,
    )
    .await?;

    let core = Core {
        centre: centre.clone(),
        cluster_key,
        clock: clock.clone(),
        own_url: authority::reachable_url(&public_url(settings, ops_address), &advertised),
        link_address: advertised,
        certificates: OwnCertificates {
            endpoint: endpoint.clone(),
            directory: identity_directory.clone(),
            served,
            clock,
        },
    };
    start_maintenance(&core, data, &tasks).await;
    let gateway = serve(core, settings, data, program, endpoint.clone(), listener, &tasks)?;
    tend(disk, protected.clone(), &tasks);
    tracing::info!(coordinator = id, %link_address, %ops_address, "the coordinator runs");
    Ok(Running {
        tasks,
        endpoint,
        centre,
        protected,
        link_address,
        ops_address,
        gateway,
    })
}

/// Loads this machine's identity, and returns it with its coordinator's id.
fn load_identity(directory: &Path) -> Result<(Identity, u64)> {
    let identity = Identity::load(directory)?;
    let PeerName::Coordinator(id) = identity.name() else {
        let path = directory.display();
        anyhow::bail!("{path} is an exam server's identity; give a data directory of the main server");
    };
    Ok((identity, id))
}

/// Returns the time source with which the link validates certificates: the coordinator's time, not the machine's.
fn time_source(clock: CentreClock) -> TimeSource {
    TimeSource::by(move || vec![authority::system_time(Instant(clock.wall_ms()))])
}

/// Starts the link's TCP fallback. Failing to bind its port is only a warning, because most nodes connect over UDP.
fn answer_tcp(settings: &CoordinatorSettings, endpoint: &Endpoint, udp: SocketAddr, tasks: &Tasks) {
    let Some(address) = settings.link.limits().tcp_address(udp) else {
        return;
    };
    match link::socket::listen(address) {
        Ok(listener) => tasks.spawn_endless("link-tcp", endpoint.clone().answer_tcp(listener)),
        Err(error) => {
            tracing::warn!(%error, %address, "nodes whose network drops UDP cannot reach this coordinator (link.tcp_port)");
        }
    }
}

/// Periodically measures the free disk space, maintains the ballast file (reserved disk space), and restores deleted
/// files that the next startup needs. At shutdown it wakes any writer that is waiting for space.
fn tend(disk: Disk, protected: Arc<ProtectedFiles>, tasks: &Tasks) {
    tasks.spawn_periodic("disk-space", TEND_EVERY, move |is_last| {
        disk.tend();
        if let Err(error) = protected.put_back() {
            tracing::warn!(%error, "deleted files cannot be written anew yet");
        }
        if is_last {
            disk.close();
        }
    });
}

/// The shared dependencies of the components that are built on top of Raft.
struct Core {
    centre: Centre,
    cluster_key: ClusterKey,
    clock: CentreClock,
    own_url: String,
    link_address: String,
    certificates: OwnCertificates,
}

/// Starts the tasks for maintenance, the boot time and an upgrade's finish. Returns once their first steps have made the state ready to serve.
async fn start_maintenance(core: &Core, data: &Path, tasks: &Tasks) {
    let maintenance = Maintenance {
        centre: core.centre.clone(),
        cluster_key: core.cluster_key.clone(),
        data: data.to_owned(),
        hosts: hosts(data, &[&core.link_address, &core.own_url]),
        link_address: core.link_address.clone(),
        own_url: core.own_url.clone(),
        certificates: core.certificates.clone(),
    };
    Box::pin(maintenance.bootstrap(&tasks.shutdown_token())).await;
    let watch = Box::pin(boot_time::Watch::start(
        core.clock.clone(),
        core.centre.clone(),
        data,
    ))
    .await;
    tasks.spawn("boot-time", watch.run(tasks.child_token()));
    tasks.spawn("own-duties", maintenance.run(tasks.child_token()));
    let finisher = UpgradeFinisher {
        centre: core.centre.clone(),
        cluster_key: core.cluster_key.clone(),
        clock: core.clock.clone(),
        data: data.to_owned(),
        stop: tasks.child_token(),
    };
    tasks.spawn("upgrade-finisher", finisher.run());
}

/// Starts serving: first the link, then the ops API and the console. Also starts the backup and the remaining
/// background tasks.
fn serve(
    core: Core,
    settings: &CoordinatorSettings,
    data: &Path,
    Program { page, checker }: Program,
    endpoint: Endpoint,
    listener: Listener,
    tasks: &Tasks,
) -> Result<Gateway> {
    let Core {
        centre,
        cluster_key,
        clock,
        own_url,
        certificates,
        ..
    } = core;
    let metrics = Metrics::new("pariksha_coordinator");
    let gateway = Gateway::new(
        centre.clone(),
        cluster_key.clone(),
        data.join(IDENTITY_DIRECTORY),
        clock.clone(),
        settings.gateway.clone(),
        &metrics,
    );
    let store = session_store::SessionStore::open(data, gateway.book(), centre.clone(), clock.clone());
    tasks.spawn("last-heard", store.run(tasks.child_token()));
    let watch = clock_watch::run(clock.clone(), centre.clone(), tasks.child_token());
    tasks.spawn("clock-watch", watch);
    tasks.spawn("gateway", gateway.clone().run(tasks.child_token()));
    cluster::accept::spawn(tasks, endpoint, centre.clone(), Arc::new(gateway.clone()));
    let deps = service::Deps {
        backup: cluster::backup::start(
            centre.clone(),
            cluster_key.clone(),
            data,
            (settings.backup.clone(), checker),
            tasks,
        )?,
        centre: centre.clone(),
        gateway: gateway.clone(),
        cluster_key: cluster_key.clone(),
        clock: clock.clone(),
        certificates,
        metrics,
        uploads_max: settings.ops.uploads_max,
        tests: settings.tests,
        own_url,
        seat_seeds: seat_seeds(),
    };
    let service = Service::start(deps, tasks);
    serve_http(&service, settings, data, page, listener, tasks);
    tasks.spawn(
        "backup-watch",
        backup_watch::run(centre.clone(), data.to_owned(), tasks.child_token()),
    );
    let leader_tasks = LeaderTasks {
        retire_every: settings.raft.archive_pause(leader_tasks::RETIRE_EVERY),
        centre,
        cluster_key,
        clock,
    };
    tasks.spawn("leader-duties", leader_tasks.run(tasks.child_token()));
    Ok(gateway)
}

impl Running {
    pub fn gateway(&self) -> &Gateway {
        &self.gateway
    }

    pub fn ops_address(&self) -> SocketAddr {
        self.ops_address
    }

    pub fn link_address(&self) -> SocketAddr {
        self.link_address
    }

    /// Returns the handle to the state, for tests that inspect it.
    pub fn centre(&self) -> &Centre {
        &self.centre
    }

    /// Returns the files of Raft's log and of the state, so that the caller can rewrite them after shutdown if somebody
    /// deleted them.
    pub fn files(&self) -> RaftFiles {
        self.centre.files()
    }

    /// Returns the identity and configuration files, which the next startup needs.
    pub fn protected_files(&self) -> Arc<ProtectedFiles> {
        self.protected.clone()
    }

    /// Waits until shutdown is requested or a task fails, and then stops the tasks and the endpoint.
    pub async fn join(self) -> ShutdownOutcome {
        self.tasks.shutdown_token().cancelled().await;
        let outcome = self.tasks.join(GRACE).await;
        self.endpoint.shutdown().await;
        outcome
    }
}

/// Starts the ops API on `listener`, and the console.
fn serve_http(
    service: &Service,
    settings: &CoordinatorSettings,
    data: &Path,
    page: PageFiles,
    listener: Listener,
    tasks: &Tasks,
) {
    let (read_timeout, proxies) = (
        Duration::from_millis(settings.ops.read_timeout_ms),
        &settings.http.trusted_proxies,
    );
    let router = ops_http::router(service, read_timeout).merge(ops_http::probes(service));
    tasks.spawn(
        "ops",
        listener
            .behind(proxies.clone())
            .serve(router, tasks.child_token()),
    );
    let pages = lan_certificates::console_settings(&settings.console, &data.join(IDENTITY_DIRECTORY));
    console::start(service, &pages, &settings.ops, proxies, page, tasks);
}

async fn listener(settings: &CoordinatorSettings, identity: &Path) -> Result<(Listener, InUse)> {
    let read = |name: &str| -> Result<String> {
        let path: PathBuf = identity.join(name);
        std::fs::read_to_string(&path)
            .with_context(|| format!("{} cannot be read; was the identity moved?", path.display()))
    };
    let tls = link::https::server_config(&read(HTTPS_CERTIFICATE_FILE)?, &read(HTTPS_KEY_FILE)?)?;
    let served = InUse::with(tls);
    let header_within = Duration::from_millis(settings.ops.read_timeout_ms);
    let listener = Listener::bind(
        &settings.ops.address,
        served.clone(),
        settings.ops.connections_max,
        header_within,
    );
    Ok((listener.await?, served))
}

/// Returns this coordinator's host names: those in its HTTPS certificate, and the hosts of the advertised `addresses`.
fn hosts(data: &Path, addresses: &[&str]) -> Vec<String> {
    let path = data.join(IDENTITY_DIRECTORY).join(HTTPS_CERTIFICATE_FILE);
    let read = std::fs::read_to_string(&path).map(|pem| link::https_names(&pem));
    let mut given = match read {
        Ok(Ok(names)) => names,
        // The listener has already read this file, and reported any error.
        Ok(Err(_)) | Err(_) => Vec::new(),
    };
    if authority::https_names(&given, addresses).len() > link::HTTPS_NAMES_MAX {
        // Each change of this machine's address adds a name to the certificate. Drop the most recently added names to
        // make room for the current ones.
        given.truncate(link::HTTPS_NAMES_MAX - addresses.len());
    }
    authority::https_names(&given, addresses)
}

/// Fails if a file that [`Maintenance`] needs is unreadable. That would end the coordinator after Raft has written.
fn check_pending_work(data: &Path) -> Result<()> {
    founding_file::read(data).context("founding.bin cannot be read")?;
    founding_file::read_zone(data).context("founding-zone.json cannot be read")?;
    lost_file::read(data).context("lost.json cannot be read")?;
    cluster::history::pending(data).context("history.json cannot be read")?;
    Ok(())
}

fn founding(data: &Path) -> Result<Founding> {
    if let Some(members) =
        MembersFile::read(data).context("the list of the main server's machines cannot be read")?
    {
        return Ok(Founding::Joined(members.coordinators));
    }
    let has_founded = raft::has_begun(data) || founding_file::read(data)?.is_some();
    anyhow::ensure!(
        has_founded,
        "{} holds an identity and nothing else: what this machine knew is gone. Take the directory away and join the machine with a new token; the other machines have everything",
        data.display()
    );
    Ok(Founding::First)
}

/// Returns the link address to advertise: the configured address, or the bound address if the configured port is 0. A
/// wildcard host is replaced by the address of the interface through which another coordinator is reached.
async fn advertised(settings: &CoordinatorSettings, bound: SocketAddr, founding: &Founding) -> String {
    let configured = settings.link.advertised();
    let advertised = if configured.ends_with(":0") {
        bound.to_string()
    } else {
        configured.to_owned()
    };
    let others: Vec<String> = match founding {
        Founding::First => Vec::new(),
        Founding::Joined(others) => others.iter().map(|(_, address)| address.clone()).collect(),
    };
    if let Some(dialable) = link::dialable(&advertised, &others).await {
        return dialable;
    }
    tracing::warn!(
        told = advertised,
        "nobody can reach this coordinator there: set link.advertise in coordinator.toml"
    );
    advertised
}

fn public_url(settings: &CoordinatorSettings, bound: SocketAddr) -> String {
    let configured = settings.ops.public_url();
    if configured.ends_with(":0") {
        format!("https://{bound}")
    } else {
        configured
    }
}

/// Returns the source of the seeds for draws of seats. In this crate's tests it is fixed, so that a generated test can
/// be repeated and shrunk.
fn seat_seeds() -> rand::rngs::StdRng {
    let key = if cfg!(test) { [0; 32] } else { rand::random() };
    rand::SeedableRng::from_seed(key)
}
