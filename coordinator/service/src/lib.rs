//! The centre's operations, for people and programs. Each operation of [`ops_api::operations`] has a [`Handler`] here:
//! a function from a caller and a request to a result or a [`ServiceError`]. Handlers read the state and propose
//! commands.
//!
//! The modules follow an exam's life cycle: `prepare`, `exam_day`, [`close`], [`mark`] and `publish`. There are also
//! `access` and `machines`. The crates `ops_api`, `ctl` and the console use the same names. The remaining
//! modules are shared by all of these. Among them, `verdicts` withholds whatever depends on a sealed answer key,
//! `attempt_counts` counts candidates without reading any attempt, and `attempt_scan` reads the attempts for the few
//! queries that need them.
//!
//! No operation knows about HTTP or terminals, and only `publish::portal_client` calls another server. An error carries
//! its [`Remedy`] as a value, which each adapter (the API or the console) words in its own way.

mod access;
mod attempt_counts;
mod attempt_scan;
pub mod blocking;
mod cache;
mod caller;
pub mod close;
mod dispatch;
mod dry_run;
mod error;
mod exam_day;
mod lookup;
mod machines;
pub mod mark;
mod prepare;
mod programmes;
mod publish;
pub mod query;
mod titles;
mod verdicts;

use std::{
    sync::{Arc, Mutex, OnceLock, atomic::AtomicBool},
    time::Duration,
};

use cluster::{
    backup::ContinuousBackup,
    clock::CentreClock,
    gateway::Gateway,
    keys::{cluster_key::ClusterKey, own_certificates::OwnCertificates},
    raft::{Centre, disk_nearly_full},
};
use daemon::{Clock, Metrics, Tasks};
use link::https::InUse;
use ops_api::Operation;
use protocol::time::Instant;
use state::{Command, Outcome, State};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

pub use self::{
    access::acting::Work,
    access::authentication::{BrowserSession, Credentials, host_token},
    caller::Caller,
    close::endings::patience::TestSettings,
    error::{ErrorKind, Remedy, ServiceError},
    exam_day::status::alarms::RECOMMENDED_COORDINATORS,
};
use self::{
    close::sheets::Sheets,
    exam_day::status::metrics::Gauges,
    publish::{portal::PortalSync, results::ResultCaches},
};

/// How long a coordinator waits to apply a change that it forwarded to the leader, so that the caller's next request
/// here sees the change. A coordinator that is catching up keeps waiting while entries arrive.
const APPLIED_WITHIN: Duration = Duration::from_secs(5);

/// The dependencies from which a [`Service`] is built.
pub struct Deps {
    /// Reads the state, and proposes commands.
    pub centre: Centre,
    /// The gateway, which knows the nodes that are connected to this coordinator.
    pub gateway: Gateway,
    pub backup: Arc<ContinuousBackup>,
    /// Decrypts the secrets in the state.
    pub cluster_key: ClusterKey,
    /// The time that the coordinators agree on.
    pub clock: CentreClock,
    /// This coordinator's certificates, which an operation can renew.
    pub certificates: OwnCertificates,
    /// The registry to which the service adds its gauges.
    pub metrics: Metrics,
    /// The maximum number of large files that may be in memory at once.
    pub uploads_max: usize,
    pub tests: TestSettings,
    /// The URL of this coordinator's ops API.
    pub own_url: String,
    /// Gives the seeds of the draws of seats. Nobody may be able to predict it.
    pub seat_seeds: rand::rngs::StdRng,
}

/// The shared context of all handlers. Clones are handles to the same state.
#[derive(Clone)]
pub struct Service {
    centre: Centre,
    gateway: Gateway,
    backup: Arc<ContinuousBackup>,
    cluster_key: ClusterKey,
    clock: CentreClock,
    certificates: OwnCertificates,
    metrics: Metrics,
    gauges: Gauges,
    uploads: Arc<Semaphore>,
    uploads_max: usize,
    tests: TestSettings,
    caches: Arc<cache::Caches>,
    result_caches: Arc<ResultCaches>,
    people_caches: Arc<prepare::namesakes::PeopleCaches>,
    limits: Arc<access::authentication::limits::Limits>,
    own_url: Arc<str>,
    seat_seeds: Arc<Mutex<rand::rngs::StdRng>>,
    /// Whether `pariksha serve` has reported that no other computer has reached the exam page yet.
    is_lan_untried: Arc<AtomicBool>,
    /// Set only in a dry run. The first proposed command is stored here instead of being sent to Raft.
    intercepted: Option<Arc<OnceLock<Command>>>,
}

/// Carries out one operation. Adapters go through [`Service::call`], which checks the caller's permission first.
pub trait Handler: Operation {
    /// Runs the operation. The caller's permission has already been checked.
    fn run(
        self,
        service: Service,
        caller: Caller,
    ) -> impl Future<Output = Result<Self::Output, ServiceError>> + Send;
}

impl Service {
    /// Builds the service, and starts its tasks: maintaining caches, syncing the portals, confirming deliveries and writing answer sheets.
    pub fn start(deps: Deps, tasks: &Tasks) -> Self {
        let sheets = Sheets {
            centre: deps.centre.clone(),
            cluster_key: deps.cluster_key.clone(),
        };
        let service = Self {
            gauges: Gauges::register(&deps.metrics),
            centre: deps.centre,
            gateway: deps.gateway,
            backup: deps.backup,
            cluster_key: deps.cluster_key,
            clock: deps.clock,
            certificates: deps.certificates,
            metrics: deps.metrics,
            uploads: Arc::new(Semaphore::new(deps.uploads_max)),
            uploads_max: deps.uploads_max,
            tests: deps.tests,
            caches: Arc::default(),
            result_caches: Arc::default(),
            people_caches: Arc::default(),
            limits: Arc::default(),
            own_url: deps.own_url.into(),
            seat_seeds: Arc::new(Mutex::new(deps.seat_seeds)),
            is_lan_untried: Arc::default(),
            intercepted: None,
        };
        let caches = service.result_caches.clone();
        tasks.spawn_periodic("result-caches", Duration::from_mins(1), move |_| {
            caches.evict_idle();
        });
        let portals = PortalSync::new(service.clone());
        tasks.spawn("portal-sync", portals.run(tasks.child_token()));
        tasks.spawn_endless("evidence-copier", publish::portal::copy_evidence(service.clone()));
        tasks.spawn_endless(
            "overview-refresher",
            exam_day::status::overview::refresh(service.clone()),
        );
        let confirmer = exam_day::deliveries::confirmer::run(service.clone(), tasks.child_token());
        tasks.spawn("delivery-confirmer", confirmer);
        tasks.spawn(
            "paper-dealer",
            prepare::banks::dealer::run(service.clone(), tasks.child_token()),
        );
        let closer = close::endings::closer::run(service.clone(), tasks.child_token());
        tasks.spawn("test-closer", closer);
        let keeper = publish::results::held_marks::keeper::run(service.clone(), tasks.child_token());
        tasks.spawn("held-marks", keeper);
        let writer = mark::rulings::writer::run(service.clone(), tasks.child_token());
        tasks.spawn("ruling-writer", writer);
        let planner = programmes::rounds::planner::run(service.clone(), tasks.child_token());
        tasks.spawn("round-planner", planner);
        let issuer = programmes::certificates::issuer::run(service.clone(), tasks.child_token());
        tasks.spawn("certificate-issuer", issuer);
        tasks.spawn_endless("totals", mark::totals::run(service.clone()));
        tasks.spawn("sheet-writer", sheets.run(tasks.child_token()));
        service
    }

    /// Acquires a permit to keep one large file in memory, or fails at once if none is free.
    pub fn upload_permit(&self) -> Result<OwnedSemaphorePermit, ServiceError> {
        let permit = self.uploads.clone().try_acquire_owned();
        permit.map_err(|_| ServiceError::unavailable("other large files are under way; try again"))
    }

    /// Returns the maximum number of [`Self::upload_permit`] permits that can be held at once.
    pub fn uploads_max(&self) -> usize {
        self.uploads_max
    }

    /// Returns a handle to the ops API's HTTPS certificate. The handle stays current when the certificate is renewed.
    pub fn certificate(&self) -> InUse {
        self.certificates.served.clone()
    }

    /// Returns a fingerprint of the CA certificates that clients should trust, or `None` if the cluster's first CA was
    /// never replaced.
    pub fn ca_mark(&self) -> Option<String> {
        self.centre.read(|state| {
            let cluster = state.authorities_before().and(state.cluster())?;
            Some(ops_api::ca_mark(&cluster.ca_certificate))
        })
    }

    /// Returns whether an earlier version has left sittings outside any exam.
    pub fn has_sittings_by_batch(&self) -> bool {
        self.centre.read(|state| state.sittings_in(None).next().is_some())
    }

    /// Returns whether there is an examiner, or a test that a former one has left.
    pub fn has_examiners(&self) -> bool {
        self.centre.read(|state| {
            let mut accounts = state.accounts().filter(|one| !one.is_removed);
            accounts.any(|one| one.profile.is_examiner()) || state.has_examiners_tests()
        })
    }

    /// Returns whether any sitting is too old to appear in lists of recent sittings.
    pub fn has_older_sittings(&self) -> bool {
        self.centre.read(|state| {
            let listed = query::Listed::for_board(state);
            let recent = query::Recent::new(state, listed, self.now());
            listed.sittings().any(|one| !recent.has_sitting(one))
        })
    }

    /// Returns whether a leader is known and a majority is reachable. Otherwise nothing can be changed.
    pub fn has_leader(&self) -> bool {
        self.centre.leader().is_some() && self.centre.hears_majority()
    }

    /// Returns the current time that the coordinators agree on.
    pub fn now(&self) -> Instant {
        Instant(self.clock.wall_ms())
    }

    /// Returns the known URLs of all coordinators' ops APIs, this coordinator's first.
    pub fn urls(&self) -> Vec<String> {
        let mut urls = vec![self.own_url.to_string()];
        self.centre.read(|state| {
            let serving = state
                .coordinators()
                .filter(|(id, row)| !row.removed && *id != self.centre.id());
            urls.extend(serving.filter_map(|(id, _)| state.ops_url(id)));
        });
        urls
    }

    fn is_dry_run(&self) -> bool {
        self.intercepted.is_some()
    }

    async fn propose(&self, caller: &Caller, command: Command) -> Result<Outcome, ServiceError> {
        if let Some(intercepted) = &self.intercepted {
            intercepted.get_or_init(|| command);
            // The error ends the handler, and `Service::dry_run` discards it.
            return Err(ServiceError::conflict("a dry run changes nothing"));
        }
        Ok(self.centre.propose(&caller.audit_name(), command).await?)
    }

    /// Fails if any coordinator's disk is nearly full, because every coordinator stores all uploads.
    fn has_room(&self) -> Result<(), ServiceError> {
        match self.centre.short_of_room().first() {
            Some((id, space)) => Err(ServiceError::new(
                ErrorKind::DiskFull,
                format!(
                    "nothing was taken: {}, then send it again",
                    disk_nearly_full(*id, space)
                ),
            )),
            None => Ok(()),
        }
    }

    /// Waits until `look` returns `Some` on this coordinator's state. A change that was forwarded to the leader is
    /// applied here shortly after the leader's reply.
    async fn wait_until_applied<T>(&self, look: impl Fn(&State) -> Option<T>) -> Result<T, ServiceError> {
        let mut applied = self.centre.applied();
        let seen = async {
            loop {
                applied.borrow_and_update();
                if let Some(found) = self.centre.read(&look) {
                    return Some(found);
                }
                applied.changed().await.ok()?;
            }
        };
        let found = if let Ok(found) = tokio::time::timeout(APPLIED_WITHIN, seen).await {
            found
        } else {
            self.centre.catch_up(APPLIED_WITHIN).await;
            self.centre.read(&look)
        };
        found.ok_or_else(|| {
            ServiceError::unavailable(
                "the change was made, but this machine of the main server lags behind; ask again",
            )
        })
    }
}
