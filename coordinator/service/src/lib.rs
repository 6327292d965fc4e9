//! What people and programs can do at the centre. Each operation of [`ops_api::operations`] has a [`Handler`] here: a function from a
//! caller and a request to a result or a [`ServiceError`]. Handlers read the state and propose commands.
//!
//! The subjects are grouped by an exam's life: `prepare`, `exam_day`, [`close`], [`mark`] and `publish`. Beside those are `access`,
//! `machines` and `by_batch`. The crates `ops_api`, `ctl` and the console use the same names. The other modules here serve all groups.
//!
//! No operation knows of HTTP or terminals; only `publish::portal_client` calls another server. An error names its [`Remedy`] as a value,
//! and each adapter puts that in its own words.

mod access;
pub mod blocking;
mod by_batch;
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
mod publish;
pub mod query;

use std::{
    sync::{Arc, OnceLock, atomic::AtomicBool},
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
    access::authentication::{BrowserSession, Credentials, host_token},
    caller::Caller,
    error::{ErrorKind, Remedy, ServiceError},
    exam_day::status::alarms::RECOMMENDED_COORDINATORS,
};
use self::{
    close::sheets::Sheets,
    exam_day::status::metrics::Gauges,
    mark::scoring::staleness::Staleness,
    publish::{portal::PortalSync, results::ResultCaches},
};

/// How long a coordinator that forwarded a change waits until it has applied it itself, so that the caller's next
/// request here sees it. One that is catching up waits for as long as entries come.
const APPLIED_WITHIN: Duration = Duration::from_secs(5);

/// What a [`Service`] is built from.
pub struct Deps {
    /// Reads the state, and proposes commands.
    pub centre: Centre,
    /// Knows the nodes that are linked to this coordinator.
    pub gateway: Gateway,
    /// This coordinator's continuous backup.
    pub backup: Arc<ContinuousBackup>,
    /// Decrypts the secrets in the state.
    pub cluster_key: ClusterKey,
    /// The time that the coordinators agree on.
    pub clock: CentreClock,
    /// This coordinator's certificates, which an operation can renew.
    pub certificates: OwnCertificates,
    /// The registry to which the service adds its gauges.
    pub metrics: Metrics,
    /// The most large files that may be in memory at once.
    pub uploads_max: usize,
    /// This coordinator's own address for operators.
    pub own_url: String,
}

/// What every handler has. Clones share everything.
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
    staleness: Staleness,
    uploads: Arc<Semaphore>,
    uploads_max: usize,
    caches: Arc<cache::Caches>,
    result_caches: Arc<ResultCaches>,
    people_caches: Arc<prepare::namesakes::PeopleCaches>,
    limits: Arc<access::authentication::limits::Limits>,
    /// This coordinator's own address for operators.
    own_url: Arc<str>,
    /// `pariksha serve` has said that no other computer has reached the exam page yet.
    is_lan_untried: Arc<AtomicBool>,
    /// In a dry run, this takes the first command instead of Raft.
    intercepted: Option<Arc<OnceLock<Command>>>,
}

/// Carries out one operation. Adapters go through [`Service::call`], which checks the caller's permission first.
pub trait Handler: Operation {
    /// Does the work for a caller who has the permission.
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
            staleness: Staleness::new(deps.centre.clone(), deps.cluster_key.clone()),
            centre: deps.centre,
            gateway: deps.gateway,
            backup: deps.backup,
            cluster_key: deps.cluster_key,
            clock: deps.clock,
            certificates: deps.certificates,
            metrics: deps.metrics,
            uploads: Arc::new(Semaphore::new(deps.uploads_max)),
            uploads_max: deps.uploads_max,
            caches: Arc::default(),
            result_caches: Arc::default(),
            people_caches: Arc::default(),
            limits: Arc::default(),
            own_url: deps.own_url.into(),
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
        tasks.spawn("sheet-writer", sheets.run(tasks.child_token()));
        service
    }

    /// A place among the large files that may be in memory at once. It is free again when the permit is dropped.
    pub fn upload_permit(&self) -> Result<OwnedSemaphorePermit, ServiceError> {
        let permit = self.uploads.clone().try_acquire_owned();
        permit.map_err(|_| ServiceError::unavailable("other large files are under way; try again"))
    }

    /// How many permits [`Self::upload_permit`] gives out at once.
    pub fn uploads_max(&self) -> usize {
        self.uploads_max
    }

    /// The HTTPS certificate of the ops API. The handle follows renewals.
    pub fn certificate(&self) -> InUse {
        self.certificates.served.clone()
    }

    /// The mark of the CA that clients should trust, once the first one has been replaced.
    pub fn ca_mark(&self) -> Option<String> {
        self.centre.read(|state| {
            let cluster = state.authorities_before().and(state.cluster())?;
            Some(ops_api::ca_mark(&cluster.ca_certificate))
        })
    }

    /// Whether the cluster has a roster, or a sitting outside any exam. Only then does the console offer sittings by batch.
    pub fn has_batches(&self) -> bool {
        self.centre
            .read(|state| state.candidate_count() > 0 || state.sittings_in(None).next().is_some())
    }

    /// Whether lists of what is recent leave anything out.
    pub fn has_older_sittings(&self) -> bool {
        self.centre.read(|state| {
            let recent = query::Recent::new(state, self.now());
            state.sittings().any(|one| !recent.has_sitting(one))
        })
    }

    /// Without a leader, nothing can be changed.
    pub fn has_leader(&self) -> bool {
        self.centre.leader().is_some() && self.centre.hears_majority()
    }

    /// The time that the coordinators agree on.
    pub fn now(&self) -> Instant {
        Instant(self.clock.wall_ms())
    }

    /// Where the ops APIs of all coordinators are, as far as it is known; this one's first.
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

    /// Refuses what needs accounts, changes or the audit log, before anybody reads a preview of it.
    fn require_upgrade(&self) -> Result<(), ServiceError> {
        if self.centre.read(State::has_accounts) {
            return Ok(());
        }
        Err(
            ServiceError::conflict("this is possible once the upgrade of the main server is finished")
                .remedy(Remedy::FinishUpgrade),
        )
    }

    /// Refuses something that a coordinator below this command level would misread. `what` names it.
    fn require_level(&self, level: u16, what: &str) -> Result<(), ServiceError> {
        if self.centre.read(State::level) >= level {
            return Ok(());
        }
        let why = format!("{what} is possible once the upgrade of the main server is finished");
        Err(ServiceError::conflict(why).remedy(Remedy::FinishUpgrade))
    }

    /// Refuses what would fill a disk of the centre: every coordinator keeps all of it.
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

    /// Waits until this coordinator's own state shows something: a change that was forwarded is applied here a moment
    /// after its answer.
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
